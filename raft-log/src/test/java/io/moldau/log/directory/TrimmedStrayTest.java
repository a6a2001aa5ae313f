package io.moldau.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.Clock;
import io.moldau.env.Disk;
import io.moldau.log.LogConfig;
import io.moldau.log.layout.OffsetCheckpoint;
import io.moldau.log.layout.StrayRecords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A log has one segment with the offsets 0 to 2, of which the first two are deleted.
class TrimmedStrayTest {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final Uuid TOPIC_ID = new Uuid(1, 2);

    @TempDir Path root;
    @AutoClose private LogDirectory directory;

    @BeforeEach
    void createTheLog() throws IOException {
        try (var first = LogDirectory.open(root, Clock.system(), 8)) {
            first.openLog(PARTITION, TOPIC_ID, LogConfig.defaults());
        }
        var record = new SimpleRecord(1_000, new byte[1]);
        var batch = MemoryRecords.withRecords(Compression.NONE, record, record, record);
        Files.write(
                root.resolve("orders-0/00000000000000000000.log"), Utils.toArray(batch.buffer()));
        CleanShutdown.deleteMarker(Disk.system(), root);
        OffsetCheckpoint.write(
                Disk.system(),
                root.resolve(OffsetCheckpoint.LOG_STARTS),
                Map.of(PARTITION, 2L),
                true);
        directory = LogDirectory.open(root, Clock.system(), 8);
    }

    private List<Long> offsetsInTheStray() throws IOException {
        var offsets = new ArrayList<Long>();
        var _ =
                StrayRecords.read(
                        directory.strays().getFirst().path(),
                        0,
                        (record, _) -> offsets.add(record.offset()));
        return offsets;
    }

    @Test
    void openLogLosesItsDeletedRecords() throws IOException {
        var log = directory.openLog(PARTITION, TOPIC_ID, LogConfig.defaults());
        log.updateHighWatermark(3);
        log.advanceLogStart(3);

        directory.markAsStray(log, "a test");

        assertThat(offsetsInTheStray()).isEmpty();
    }

    @Test
    void closedLogLosesItsDeletedRecords() throws IOException {
        directory.markAsStray(PARTITION, "a test");

        assertThat(offsetsInTheStray()).containsExactly(2L);
    }

    @Test
    void displacedLogLosesItsDeletedRecords() throws IOException {
        var other = directory.openLog(PARTITION, new Uuid(3, 4), LogConfig.defaults());

        assertThat(offsetsInTheStray()).containsExactly(2L);
        assertThat(other.logStartOffset()).isZero();
    }

    @Test
    void logInTheTrashLosesItsDeletedRecords() throws IOException {
        directory.moveToTrash(PARTITION, TOPIC_ID);

        directory.trash().markAsStray(new LogTrash.Entry(TOPIC_ID, 0), "a test");

        assertThat(offsetsInTheStray()).containsExactly(2L);
    }

    @Test
    void strayThatIsRenamedBackKeepsItsStartOffset() throws IOException {
        directory.markAsStray(PARTITION, "a test");
        var stray = directory.strays().getFirst().path();
        directory.close();

        Files.move(stray, root.resolve("orders-0"));

        for (int start = 0; start < 2; start++) {
            directory.close();
            directory = LogDirectory.open(root, Clock.system(), 8);
            var log = directory.openLog(PARTITION, TOPIC_ID, LogConfig.defaults());
            assertThat(log.logStartOffset()).isEqualTo(2);
            assertThat(log.logEndOffset()).isEqualTo(3);
        }
    }
}
