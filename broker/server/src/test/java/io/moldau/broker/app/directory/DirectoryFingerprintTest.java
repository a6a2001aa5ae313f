package io.moldau.broker.app.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectoryFingerprintTest {
    @TempDir Path root;

    private String fingerprintOfAutomounted(String type) throws IOException {
        var lock = Files.createFile(root.resolve("lock"));
        var device = DirectoryFingerprint.deviceName((long) Files.getAttribute(lock, "unix:dev"));
        var mounts =
                List.of(
                        "30 1 0:0 / /data rw - autofs systemd-1 rw",
                        "31 30 %s / /data rw shared:7 - %s source rw".formatted(device, type));
        return DirectoryFingerprint.of(lock, Files.write(root.resolve("mountinfo"), mounts));
    }

    @ParameterizedTest
    @ValueSource(strings = {"smb3", "cifs", "fuse.sshfs", "virtiofs", "9p", "nfs4"})
    void fileSystemThatMayHideARollbackIsUnknown(String type) throws IOException {
        assertThat(fingerprintOfAutomounted(type)).isEqualTo("unknown");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ext4", "xfs"})
    void localFileSystemIsIdentified(String type) throws IOException {
        assertThat(fingerprintOfAutomounted(type))
                .contains("inode=")
                .doesNotContain(DirectoryFingerprint.HIDES_ROLLBACKS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"btrfs", "zfs"})
    void localFileSystemWithSnapshotsIsIdentifiedButMayHideARollback(String type)
            throws IOException {
        assertThat(fingerprintOfAutomounted(type))
                .contains("inode=")
                .endsWith(DirectoryFingerprint.HIDES_ROLLBACKS);
    }
}
