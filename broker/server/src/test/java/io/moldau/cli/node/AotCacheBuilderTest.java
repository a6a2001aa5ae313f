package io.moldau.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AotCacheBuilderTest {
    @TempDir Path directory;

    @Test
    void cancelsTheBuildAndCleansUpWhenTheBrokerExits() throws Exception {
        // given
        var broker = new ProcessBuilder("sleep", "600").start();
        var begun = directory.resolve("begun");
        var training =
                executable("touch \"$2.config\"; echo $$ > %s; sleep 600; true".formatted(begun));
        var build = AotCacheBuilder.build(training, directory.resolve("aot"), broker.pid());
        await().until(() -> Files.exists(begun) && Files.size(begun) > 0);
        var process = ProcessHandle.of(Long.parseLong(Files.readString(begun).strip()));
        var descendants = build.descendants().toList();

        // when
        broker.destroyForcibly().waitFor();

        // then
        assertThat(build.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThat(process).isPresent();
        assertThat(descendants).isNotEmpty();
        // A killed process counts as alive until it is reaped.
        await().until(() -> descendants.stream().noneMatch(ProcessHandle::isAlive));
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("begun", "moldau");
    }

    @Test
    void publishesTheCacheFileWhenItIsComplete() throws Exception {
        // given
        var training = executable("echo whole > \"$2\"; echo tools > \"${2%.aot}-tools.aot\"");

        // when
        AotCacheBuilder.build(training, directory.resolve("aot"), ProcessHandle.current().pid())
                .waitFor();

        // then
        assertThat(directory.resolve("aot")).hasContent("whole");
        assertThat(directory.toFile().list())
                .containsExactlyInAnyOrder("aot", "aot-tools.aot", "moldau");
    }

    private String executable(String script) throws IOException {
        var file = directory.resolve("moldau");
        Files.writeString(file, "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
        return file.toString();
    }
}
