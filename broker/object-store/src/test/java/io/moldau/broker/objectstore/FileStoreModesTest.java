package io.moldau.broker.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileStoreModesTest {
    @TempDir Path root;

    private void put(String key) throws IOException {
        try (var store = new FileStore(root, 60_000, new StoreStats())) {
            store.put(key, ObjectContent.of(new byte[] {1}));
        }
    }

    private int mode(String name) throws IOException {
        return (int) Files.getAttribute(root.resolve(name), "unix:mode") & 07777;
    }

    @Test
    void aWriteClosesTheDirectoryOfItsClusterAndNoOther() throws IOException {
        for (var name : new String[] {"", "cluster", "other"}) {
            Files.setAttribute(Files.createDirectories(root.resolve(name)), "unix:mode", 0755);
        }

        put("cluster/topic/segment");

        assertThat(mode("cluster")).isEqualTo(0750);
        assertThat(mode(".tmp") & 027).isZero();
        assertThat(mode("other")).isEqualTo(0755);
        assertThat(mode("")).isEqualTo(0755);
    }

    @Test
    void aStoreThatAGroupMayWriteStaysWritableForThatGroup() throws IOException {
        Files.setAttribute(root, "unix:mode", 02775);

        put("cluster/topic/segment");

        for (var directory : new String[] {".tmp", "cluster", "cluster/topic"}) {
            assertThat(mode(directory)).as(directory).isEqualTo(02770);
        }
        assertThat(mode("cluster/topic/segment")).isEqualTo(0640);
        assertThat(root.resolve(".tmp")).isEmptyDirectory();
    }
}
