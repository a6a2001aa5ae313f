package io.moldau.log;

import static io.moldau.log.LogFixture.ORDERS;
import static io.moldau.log.LogFixture.ORDERS_ID;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.env.Disk;
import io.moldau.log.batch.TestBatches;
import io.moldau.log.directory.LogDirectory;
import io.moldau.log.layout.OffsetCheckpoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that new records at offsets that were once compacted do not count as compacted after a
/// kill. Otherwise a tombstone among them expires without removing the values of its key.
class CleanerCheckpointTest {
    private static final LogConfig CONFIG =
            LogConfig.defaults()
                    .with("cleanup.policy", "compact")
                    .with("segment.bytes", "500")
                    .with("delete.retention.ms", "0");

    @TempDir private Path root;
    private LogFixture fixture;

    @BeforeEach
    void compact() {
        fixture = LogFixture.on(root, CONFIG);
        putUniqueKeys();
        CompactionTestUtils.clean(fixture);
        assertThat(fixture.log.cleaning().cleanedUpTo()).isGreaterThan(10);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void keyStaysDeletedAfterATruncation() {
        fixture.log.truncateTo(3);

        assertThat(recordsOfAKeyDeletedBeforeAKill()).isEmpty();
    }

    @Test
    void keyStaysDeletedAfterTheLossOfSegmentsAndTheRecoveryPoint() throws IOException {
        closeAndKeepOneSegment();
        Files.delete(root.resolve(OffsetCheckpoint.RECOVERY_POINTS));
        fixture.open();

        assertThat(recordsOfAKeyDeletedBeforeAKill()).isEmpty();
    }

    @Test
    void aFailedCheckpointAfterALossIsRepeated() throws IOException {
        closeAndKeepOneSegment();
        var directory = LogDirectory.open(root, fixture.clock, 16);
        Files.delete(root.resolve(OffsetCheckpoint.CLEANED + ".tmp"));
        var temporary = Files.createDirectory(root.resolve(OffsetCheckpoint.CLEANED + ".tmp"));
        var obstacle = Files.createFile(temporary.resolve("file"));
        assertThatThrownBy(() -> directory.openLog(ORDERS, ORDERS_ID, CONFIG))
                .isInstanceOf(UncheckedIOException.class);
        Files.delete(obstacle);

        var log = directory.openLog(ORDERS, ORDERS_ID, CONFIG);

        var stored = OffsetCheckpoint.read(Disk.system(), root.resolve(OffsetCheckpoint.CLEANED));
        directory.close();
        assertThat(stored.getOrDefault(ORDERS, 0L)).isLessThanOrEqualTo(log.logEndOffset());
    }

    /// A kill has interrupted the checkpoint that followed the deletion, before its last file.
    @Test
    void keyStaysDeletedInANewLogWithTheNameOfADeletedOne() throws IOException {
        var checkpoint = root.resolve(OffsetCheckpoint.CLEANED);
        var outdated = Files.readAllBytes(checkpoint);
        fixture.directory().deleteLog(fixture.log);
        fixture.close();
        Files.write(checkpoint, outdated);
        fixture.open();

        assertThat(recordsOfAKeyDeletedBeforeAKill()).isEmpty();
    }

    private void closeAndKeepOneSegment() throws IOException {
        fixture.close();
        var segments = fixture.files(".log");
        for (var name : segments.subList(1, segments.size())) {
            Files.delete(fixture.partitionDirectory().resolve(name));
        }
    }

    private List<String> recordsOfAKeyDeletedBeforeAKill() {
        put("deleted", "value");
        put("deleted", null);
        putUniqueKeys();
        fixture.reopenAfterKill();
        for (int round = 0; round < 3; round++) {
            putUniqueKeys();
            CompactionTestUtils.clean(fixture);
        }
        return CompactionTestUtils.texts(fixture.log).stream()
                .filter(text -> text.contains("deleted"))
                .toList();
    }

    private void putUniqueKeys() {
        for (int i = 0; i < 30; i++) {
            put("key-" + fixture.log.logEndOffset(), "value");
        }
    }

    private void put(String key, String value) {
        fixture.append(TestBatches.batch().record(fixture.clock.wallMs(), key, value).build());
    }
}
