package io.moldau.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemDiskTest {
    private final Disk disk = Disk.system();

    @TempDir Path root;

    @Test
    void aSyncOfTheFileSystemDoesNotCoverALinkToAnotherOne() throws IOException {
        var local = Files.createDirectory(root.resolve("orders-0"));
        var linked = Files.createSymbolicLink(root.resolve("orders-1"), Path.of("/dev"));

        assertThat(disk.syncFileSystem(root, List.of(local, linked))).isFalse();
        assertThat(disk.syncFileSystem(root, List.of(local)))
                .isEqualTo(disk.syncFileSystem(root, List.of()));
    }
}
