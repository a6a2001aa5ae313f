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
    void onlyOneProcessCreatesACache() throws IOException {
        var file = directory.resolve("moldau/new.aot");

        assertThat(CacheDirectory.tryLock(file)).isTrue();
        assertThat(CacheDirectory.tryLock(file)).isFalse();
    }

    @Test
    void aNewCacheReplacesTheOldestAndNoOtherFile() throws IOException {
        create("notes.txt", 0);
        for (int i = 1; i <= CacheDirectory.FILES_MAX; i++) {
            create(i + (i % 2 == 0 ? ".aot" : ".jsa"), i * 1000L);
        }

        CacheDirectory.tryLock(directory.resolve("new.aot"));

        assertThat(directory.toFile().list())
                .contains("notes.txt", "2.aot", "3.jsa")
                .doesNotContain("1.jsa");
    }

    private void create(String name, long modifiedMs) throws IOException {
        Files.setLastModifiedTime(
                Files.createFile(directory.resolve(name)), FileTime.fromMillis(modifiedMs));
    }
}
