package io.moldau.cli.dev.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalStoreTest {
    @TempDir Path directory;

    @Test
    void kafkasSwitchSelectsAndCreatesADirectory() {
        var settings = LocalStore.prepare(Map.of(LocalStore.ENABLE, "true"), directory);

        assertThat(settings.get("remote.storage.url"))
                .isEqualTo("file://" + directory.resolve("store"));
        assertThat(directory.resolve("store")).isDirectory();
    }

    @Test
    void createsTheDirectoryOfAGivenUrlOnly() {
        LocalStore.prepare(
                Map.of("remote.storage.url", directory.resolve("a/b").toUri().toString()),
                directory);

        assertThat(directory.resolve("a/b")).isDirectory();
        assertThat(directory.resolve("store")).doesNotExist();
    }
}
