package io.moldau.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CacheDirectoryTest {
    @TempDir Path directory;

    @Test
    void onlyOneLivingProcessCreatesACache() throws Exception {
        var file = directory.resolve("moldau/new.aot");
        var holder =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-cp",
                                System.getProperty("java.class.path"),
                                Holder.class.getName(),
                                file.toString())
                        .start();
        try {
            assertThat(holder.inputReader().readLine()).isEqualTo("locked");
            assertThat(CacheDirectory.tryLock(file)).isEmpty();
        } finally {
            holder.destroyForcibly().waitFor();
        }

        assertThat(CacheDirectory.tryLock(file)).isPresent();
    }

    static final class Holder {
        public static void main(String[] args) throws IOException {
            try (var _ = CacheDirectory.tryLock(Path.of(args[0])).orElseThrow()) {
                System.out.println("locked");
                System.in.transferTo(System.out);
            }
        }
    }

    @Test
    void aNewCacheReplacesTheOldestAndNoOtherFile() throws IOException {
        create("notes.txt", 0);
        for (int i = 1; i <= CacheDirectory.FILES_MAX; i++) {
            create(i + (i % 2 == 0 ? ".aot" : ".jsa"), i * 1000L);
        }

        CacheDirectory.tryLock(directory.resolve("new.aot")).orElseThrow().close();

        assertThat(directory.toFile().list())
                .contains("notes.txt", "2.aot", "3.jsa")
                .doesNotContain("1.jsa");
    }

    private void create(String name, long modifiedMs) throws IOException {
        Files.setLastModifiedTime(
                Files.createFile(directory.resolve(name)), FileTime.fromMillis(modifiedMs));
    }
}
