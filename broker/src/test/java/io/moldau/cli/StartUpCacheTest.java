package io.moldau.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartUpCacheTest {
    @TempDir Path folder;

    @Test
    void nothingIsLeftOfARehearsalWhoseBrokerHasEnded() throws Exception {
        // given
        var broker = new ProcessBuilder("sleep", "600").start();
        var begun = folder.resolve("begun");
        var rehearsal =
                executable("touch \"$2.config\"; echo $$ > %s; sleep 600; true".formatted(begun));
        var making = StartUpCache.make(rehearsal, folder.resolve("aot"), broker.pid());
        await().until(() -> Files.exists(begun) && Files.size(begun) > 0);
        var process = ProcessHandle.of(Long.parseLong(Files.readString(begun).strip()));
        var descendants = making.descendants().toList();

        // when
        broker.destroyForcibly().waitFor();

        // then
        assertThat(making.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThat(process).isPresent();
        assertThat(descendants).isNotEmpty();
        // A killed process counts as alive until it is reaped.
        await().until(() -> descendants.stream().noneMatch(ProcessHandle::isAlive));
        assertThat(folder.toFile().list()).containsExactlyInAnyOrder("begun", "moldau");
    }

    @Test
    void theFileIsThereOnceItIsWhole() throws Exception {
        // given
        var rehearsal = executable("echo whole > \"$2\"");

        // when
        StartUpCache.make(rehearsal, folder.resolve("aot"), ProcessHandle.current().pid())
                .waitFor();

        // then
        assertThat(folder.resolve("aot")).hasContent("whole");
        assertThat(folder.toFile().list()).containsExactlyInAnyOrder("aot", "moldau");
    }

    private String executable(String script) throws IOException {
        var file = folder.resolve("moldau");
        Files.writeString(file, "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
        return file.toString();
    }
}
