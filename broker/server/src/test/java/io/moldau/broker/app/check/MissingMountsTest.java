package io.moldau.broker.app.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// In the tables, `@` is the temporary directory and `;` ends a line.
class MissingMountsTest {
    private static final String ROOT = "1 0 8:1 / / rw - ext4 /dev/sda1 rw;";
    private static final String DISK = "/dev/sdb @/disk xfs defaults 0 2";

    @TempDir Path root;

    private String expand(String text) throws IOException {
        return text.replace("@", root.toRealPath().toString()).replace(';', '\n');
    }

    private Optional<String> find(String directory, String fstab, String mounts)
            throws IOException {
        return new MissingMounts(
                        Files.writeString(root.resolve("fstab"), expand(fstab)),
                        Files.writeString(root.resolve("mountinfo"), expand(mounts)))
                .find(Path.of(expand(directory)));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    the mount point | @/disk | /dev/sdb @/disk xfs defaults 0 2 | ''
                    a subdirectory | @/disk/a/b | /dev/sda1 / ext4 defaults;;/dev/sdb  @/disk/\txfs | ''
                    a path with dots | @/other/../disk/a | /dev/sdb @/disk xfs nofail | ''
                    an escape | @/my disk/a | /dev/sdb @/my\\040disk xfs defaults | ''
                    noauto | @/disk | /dev/sdb @/disk xfs noauto | ''
                    a failed automount | @/disk/a | /dev/sdb @/disk xfs x-systemd.automount | 2 1 0:40 / @/disk rw - autofs systemd-1 rw
                    systemd's ReadWritePaths | @/disk/a | /dev/sdb @/disk xfs defaults | 2 1 8:1 @/disk @/disk rw - ext4 /dev/sda1 rw
                    below a mounted disk | @/disk/a | /dev/sdc @ xfs defaults;/dev/sdb @/disk xfs defaults | 2 1 8:32 / @ rw - xfs /dev/sdc rw
                    the source of a bind | @/data | /dev/sdb @/disk xfs nofail;@/disk/a @/data none bind | 2 1 8:1 @/disk/a @/data rw - ext4 /dev/sda1 rw
                    """)
    void namesTheMissingDisk(String name, String directory, String fstab, String mounts)
            throws IOException {
        assertThat(find(directory, fstab, ROOT + mounts).orElseThrow())
                .contains("file system /dev/sdb,", "not mounted");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    a mounted disk | @/disk/a | /dev/sdb @/disk/ xfs defaults | 2 1 8:16 / @/disk rw - xfs /dev/sdb rw
                    an escape | @/my disk | /dev/sdb @/my\\040disk xfs defaults | 2 1 8:16 / @/my\\040disk rw - xfs /dev/sdb rw
                    a longer name | @/disk2 | /dev/sdb @/disk xfs defaults | ''
                    a mount in the directory | @/disk | /dev/sdb @/disk/a xfs defaults | ''
                    comments and fragments | @/disk | ;#/dev/sdb @/disk xfs defaults;/dev/sdb;/swap none swap sw | ''
                    a file system in memory | @/disk | tmpfs @/disk tmpfs defaults | ''
                    an automount | @/disk | /dev/sdb @/disk xfs x-systemd.automount | 2 1 0:40 / @/disk rw - autofs systemd-1 rw;3 2 8:16 / @/disk rw - xfs /dev/sdb rw
                    a volume below the entry | @/disk/a | /dev/sdb @/disk xfs defaults | 2 1 8:32 / @/disk/a rw - xfs /dev/sdc rw
                    a bind | @/data | @/disk/a @/data none bind | 2 1 8:1 @/disk/a @/data rw - ext4 /dev/sda1 rw
                    a bind on itself | @/data | @/data @/data none bind,noexec | 2 1 8:1 @/data @/data rw - ext4 /dev/sda1 rw
                    """)
    void accepts(String name, String directory, String fstab, String mounts) throws IOException {
        assertThat(find(directory, fstab, ROOT + mounts)).isEmpty();
    }

    /// As in SUSE without snapshots, the subvolume is mounted where the root has it anyway.
    @ParameterizedTest
    @CsvSource({
        "subvol=/top@/var, false",
        "'noatime,subvol=top@/var/', false",
        "subvolid=258, false",
        "subvol=/other, true",
        "defaults, true"
    })
    void tellsANestedSubvolumeFromAPlaceholder(String options, boolean isMissing)
            throws IOException {
        var mounts =
                "1 0 0:29 /top / rw - btrfs /dev/sda2 rw;2 1 0:29 /top@/var @/var rw - btrfs /dev/sda2 rw;"
                        + "3 2 0:29 /top@/var/moldau @/var/moldau rw - btrfs /dev/sda2 rw";
        var fstab = "UUID=1 @/var btrfs " + options;

        assertThat(find("@/var/a", fstab, mounts).isPresent()).isEqualTo(isMissing);
        assertThat(find("@/var/moldau", fstab, mounts).isPresent()).isEqualTo(isMissing);
    }

    @Test
    void namesAMissingBindMount() throws IOException {
        assertThat(find("@/data", "/srv/a @/data none bind", ROOT).orElseThrow())
                .contains("/srv/a");
    }

    @Test
    void followsALinkWhoseTargetIsOnTheMissingDisk() throws IOException {
        Files.createSymbolicLink(root.resolve("link"), Path.of("disk/moldau"));

        assertThat(find("@/link/data", DISK, ROOT)).isPresent();
    }

    @Test
    void followsALinkInTheEntry() throws IOException {
        Files.createSymbolicLink(root.resolve("disk"), Path.of("real"));

        assertThat(find("@/real", DISK, ROOT)).isPresent();
        assertThat(find("@/disk", DISK, ROOT + "2 1 8:16 / @/real rw - xfs /dev/sdb rw")).isEmpty();
    }

    @Test
    void endsAtACycleOfLinks() throws IOException {
        Files.createSymbolicLink(root.resolve("loop"), Path.of("loop/loop"));

        assertThat(find("@/loop", DISK, ROOT)).isEmpty();
    }

    @Test
    void ignoresTheFileOfTheHostInAContainer() throws IOException {
        var container = "1 0 0:50 / / rw - overlay overlay rw";

        assertThat(find("@/disk", "/dev/sda1 / ext4 defaults;" + DISK, container)).isEmpty();
        assertThat(find("@/disk", "overlay / overlay defaults;" + DISK, container)).isPresent();
    }

    @Test
    void findsNothingWithoutTheFiles() {
        assertThat(new MissingMounts(root.resolve("a"), root.resolve("b")).find(root)).isEmpty();
    }
}
