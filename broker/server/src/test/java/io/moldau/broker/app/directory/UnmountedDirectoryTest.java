package io.moldau.broker.app.directory;

import static io.moldau.broker.app.DataFixture.config;
import static io.moldau.broker.app.DataFixture.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.app.check.MissingMounts;
import io.moldau.broker.app.exit.ExitReason;
import io.moldau.broker.app.exit.StartupException;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.env.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Opens a node's directories while a file system of the test's own `fstab` is not mounted.
class UnmountedDirectoryTest {
    @TempDir Path root;
    private Path local;
    private Path disk;
    private MissingMounts mounts;

    @BeforeEach
    void writeTables() throws IOException {
        local = root.resolve("local");
        disk = Files.createDirectory(root.resolve("disk"));
        mounts =
                new MissingMounts(
                        Files.writeString(
                                root.resolve("fstab"), "/dev/sdb %s xfs nofail".formatted(disk)),
                        Files.writeString(
                                root.resolve("mountinfo"), "1 0 8:1 / / rw - ext4 /dev/sda1 rw"));
    }

    private DataDirectories open(BrokerConfig config) {
        return DataDirectories.open(
                config, DataInspection.of(config, Set.of(), mounts), Clock.system());
    }

    private void assertRejected(BrokerConfig config) {
        assertThatThrownBy(() -> open(config).close())
                .isInstanceOfSatisfying(
                        StartupException.class,
                        e -> assertThat(e.reason()).isEqualTo(ExitReason.DATA_DIRECTORY))
                .hasMessageContainingAll("/dev/sdb", disk.toString(), "not mounted");
        assertThat(disk).isEmptyDirectory();
    }

    @Test
    void aNewNodeNeedsAllOfItsFileSystems() {
        assertRejected(config(Map.of(), disk.resolve("moldau")));
        assertRejected(config(Map.of(), local, disk));
        assertRejected(config(Map.of("metadata.log.dir", disk.toString()), local));
        assertThat(local).doesNotExist();
    }

    @Test
    void aNodeRunsWithoutItsSecondDiskAndLeavesTheMountPointEmpty() throws IOException {
        start(local, disk).close();
        Files.move(disk, root.resolve("unmounted"));
        Files.createDirectory(disk);

        try (var directories = open(config(Map.of(), local, disk))) {
            assertThat(directories.all().getFirst().isOnline()).isTrue();
            assertThat(directories.all().getLast().problem()).contains("/dev/sdb", "not mounted");
        }
        assertThat(disk).isEmptyDirectory();
    }

    @Test
    void aDirectoryThatHoldsANodeIsUsed() {
        start(disk).close();

        try (var directories = open(config(Map.of(), disk))) {
            assertThat(directories.identity()).isPresent();
        }
    }
}
