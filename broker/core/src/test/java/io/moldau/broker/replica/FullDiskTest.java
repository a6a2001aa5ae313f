package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskSpaceThresholds;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.storage.AssignedReplicas;
import io.moldau.broker.storage.LogManager;
import io.moldau.env.Clock;
import io.moldau.env.sim.SimDisk;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import io.moldau.log.directory.LogDirectory;
import io.moldau.log.segment.LogCorruption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Test;

/// A full disk must not be treated as data loss.
class FullDiskTest implements ReplicaLogHandle.Listener {
    private static final TopicPartition NAME = new TopicPartition("orders", 0);
    private static final Uuid TOPIC = new Uuid(7, 7);

    private final SimDisk disk = new SimDisk(1);
    private final LogDirectory directory =
            LogDirectory.open(Path.of("/logs"), disk, Clock.system(), 8);
    private final List<Boolean> losses = new ArrayList<>();
    private boolean opened;

    /// A replica that reports possible data loss is no longer eligible for a clean election.
    @Test
    void anOpenThatFailsOnAFullDiskReportsNoDataLoss() {
        // given
        var logHandle = logHandle();

        // when
        disk.setFreeBytes(0);

        // then
        assertThatThrownBy(logHandle::log).isInstanceOf(KafkaStorageException.class);
        assertThat(losses).containsExactly(false);
        assertThat(opened).isFalse();
    }

    /// The log may have been opened asynchronously since, and would conflict with the next topic of
    /// the same name.
    @Test
    void aRecentlyFailedLogIsDeletedWithItsTopic() {
        // given
        var logHandle = logHandle();
        disk.setFreeBytes(0);
        assertThatThrownBy(logHandle::log).isInstanceOf(KafkaStorageException.class);
        disk.setFreeBytes(Long.MAX_VALUE);
        directory.openLog(NAME, TOPIC, LogConfig.defaults());

        // when
        logHandle.delete(new LogRemoval.Delete()).join();

        // then
        var successor = new Uuid(7, 8);
        assertThat(directory.openLog(NAME, successor, LogConfig.defaults()).topicId())
                .isEqualTo(successor);
    }

    private ReplicaLogHandle logHandle() {
        var shard = Shards.driven(1, "full", Clock.system()).all().getFirst();
        var logManager =
                new LogManager(
                        List.of(DataDir.of(directory, disk, DiskSpaceThresholds.NONE, 0)),
                        AssignedReplicas.inMemory());
        var context =
                new ReplicaContext(
                        1, NAME, TOPIC, shard, Clock.system(), () -> ReplicationPeers.NONE);
        return new ReplicaLogHandle(context, logManager, LogConfig::defaults, this);
    }

    @Override
    public void onAsyncOpenFinished() {
        throw new AssertionError("unexpected asynchronous open");
    }

    @Override
    public void onOpened(PartitionLog log) {
        opened = true;
    }

    @Override
    public void onFlushed() {
        throw new AssertionError("unexpected flush");
    }

    @Override
    public void onLogStartStored() {
        throw new AssertionError("unexpected checkpoint of the log start offset");
    }

    @Override
    public void onCorrupted(LogCorruption corruption, boolean truncated) {
        throw new AssertionError(corruption.toString());
    }

    @Override
    public void onFailed(RuntimeException cause, boolean mayHaveLostRecords) {
        losses.add(mayHaveLostRecords);
    }
}
