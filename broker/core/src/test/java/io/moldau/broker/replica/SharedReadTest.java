package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replication.stream.ReadRecords;
import io.moldau.broker.shard.Shard;
import io.moldau.broker.shard.Shards;
import io.moldau.env.Clock;
import io.moldau.log.AppendMode;
import io.moldau.log.LogConfig;
import io.moldau.log.batch.TestBatches;
import io.moldau.log.directory.LogDirectory;
import java.nio.file.Path;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedReadTest {
    private final Shard shard = Shards.driven(1, "shard", Clock.system()).all().getFirst();
    private final SharedRead shared = new SharedRead(shard);
    private LogDirectory directory;
    private ReadRecords read;

    @BeforeEach
    void keepARead(@TempDir Path root) {
        directory = LogDirectory.open(root, Clock.system(), 16);
        var log =
                directory.openLog(
                        new TopicPartition("t", 0), Uuid.randomUuid(), LogConfig.defaults());
        log.append(TestBatches.batchOf(3), AppendMode.CLIENT, 0, Clock.system().wallMs());
        read = ReadRecords.of(log.readWhole(0, 1_000), _ -> {});
        shared.keep(0, read);
    }

    @AfterEach
    void close() {
        shard.runDue();
        directory.close();
    }

    @Test
    void servesAFollowerAtTheSameOffset() {
        assertThat(shared.find(0, read.sizeBytes())).isSameAs(read);
    }

    @Test
    void doesNotServeAnotherOffset() {
        assertThat(shared.find(3, read.sizeBytes())).isNull();
    }

    @Test
    void doesNotExceedAFollowersLimit() {
        assertThat(shared.find(0, read.sizeBytes() - 1)).isNull();
    }

    @Test
    void holdsNothingAfterTheQueuedTasks() {
        shard.runDue();

        assertThat(shared.find(0, Integer.MAX_VALUE)).isNull();
    }
}
