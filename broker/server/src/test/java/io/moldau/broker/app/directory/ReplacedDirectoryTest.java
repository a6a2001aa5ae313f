package io.moldau.broker.app.directory;

import static io.moldau.broker.app.DataFixture.config;
import static io.moldau.broker.app.DataFixture.contents;
import static io.moldau.broker.app.DataFixture.copy;
import static io.moldau.broker.app.DataFixture.start;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DirectoryStamp;
import io.moldau.env.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// The directories of a single node are replaced while it runs, or after it was killed.
class ReplacedDirectoryTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long HOUR_MS = 3_600_000;

    @TempDir Path root;
    private Path a;
    private Path b;
    private Path backup;

    @BeforeEach
    void runOnce() {
        a = root.resolve("a");
        b = root.resolve("b");
        backup = root.resolve("backup");
        start(a, b).close();
    }

    private static DataDirectories open(Path... logDirs) {
        var config = config(Map.of(), logDirs);
        return DataDirectories.open(config, DataInspection.of(config), Clock.system());
    }

    private static boolean areUpToDate(Path... logDirs) {
        try (var directories = open(logDirs)) {
            return directories.verdict().isUpToDate();
        }
    }

    private void startAndKill() {
        open(a, b).all().forEach(DataDir::abandon);
    }

    /// Restores the stamp as `rsync --inplace` does: into the same file, with its old time.
    private static void restoreStamp(Path source, Path target) throws IOException {
        var stamp = target.resolve(DirectoryStamp.FILE);
        Files.write(stamp, Files.readAllBytes(source.resolve(DirectoryStamp.FILE)));
        Files.setLastModifiedTime(stamp, FileTime.fromMillis(0));
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "the node reads /proc")
    void trustsTheDirectoriesThatAKilledProcessHasLeft() throws IOException {
        startAndKill();

        assertThat(areUpToDate(a, Files.move(b, root.resolve("moved")))).isTrue();
    }

    @Test
    void doesNotTrustTheDirectoriesAfterAMachineCrash() throws IOException {
        startAndKill();

        Files.writeString(a.resolve("boot.id"), "an earlier boot\n");

        assertThat(areUpToDate(a, b)).isFalse();
    }

    @Test
    void trustsACopyOfAStoppedNode() throws IOException {
        copy(a, backup.resolve("a"));
        copy(b, backup.resolve("b"));

        assertThat(areUpToDate(backup.resolve("a"), backup.resolve("b"))).isTrue();
    }

    @Test
    void doesNotTrustACopyFromTheRunThatWasKilled() throws IOException {
        startAndKill();
        copy(b, backup);

        assertThat(areUpToDate(a, backup)).isFalse();
    }

    @Test
    void doesNotTrustADirectoryWhoseChangedFilesWereRestored() throws IOException {
        startAndKill();
        copy(b, backup);
        restoreStamp(backup, b);

        assertThat(areUpToDate(a, b)).isFalse();
    }

    @Test
    void remembersALossUntilTheNodeHasRegistered() throws IOException {
        startAndKill();
        copy(b, backup);
        open(a, backup).close();

        assertThat(areUpToDate(a, backup)).isFalse();
        start(a, backup).close();
        assertThat(areUpToDate(a, backup)).isTrue();
    }

    @Test
    void aDirectoryIsOfflineUntilTheSameOneIsBack() throws IOException {
        try (var directories = open(a, b)) {
            var directory = directories.all().getLast();
            var away = Files.move(b, root.resolve("away"));
            copy(away, b);
            var before = contents(b);

            directory.check(0);
            directory.check(HOUR_MS);

            assertThat(directory.problem()).contains("unmounted, moved or replaced");
            assertThat(contents(b)).isEqualTo(before);
            Files.move(b, backup);
            Files.move(away, b);
            directory.check(2 * HOUR_MS);
            assertThat(directory.isOnline()).isTrue();
        }
    }

    @Test
    void aDirectoryThatIsRolledBackInPlaceStaysOffline() throws IOException {
        try (var directories = open(a, b)) {
            var directory = directories.all().getLast();
            copy(b, backup);
            directory.check(0);
            restoreStamp(backup, b);

            directory.check(1);
            directory.check(HOUR_MS);

            assertThat(directory.problem()).contains("rolled back");
        }
    }

    @Test
    void aCopyThatReplacesADirectoryJustBeforeTheShutdownIsNotMarkedAsCurrent() throws IOException {
        copy(b, backup);
        try (var _ = start(a, b)) {
            Files.move(b, root.resolve("away"));
            Files.move(backup, b);
        }

        assertThat(areUpToDate(a, b)).isFalse();
    }

    @Test
    void theNodeStopsIfItsMetadataIsReplaced() throws IOException {
        var quorum = a.resolve("quorum");
        copy(quorum, backup);
        try (var node = start(a, b)) {
            Files.move(quorum, root.resolve("away"));
            Files.move(backup, quorum);

            assertThat(node.failure())
                    .succeedsWithin(TIMEOUT)
                    .asString()
                    .contains("It holds the cluster metadata");
        }
    }
}
