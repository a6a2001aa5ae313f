package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.Watermarks;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.storage.LogStore;
import io.moldau.env.Clock;
import io.moldau.env.sim.SimDisk;
import io.moldau.log.LogConfig;
import io.moldau.log.LogDirectory;
import io.moldau.log.PartitionLog;
import io.moldau.log.segment.LogDamage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Test;

/// A full disk must not be treated as data loss.
class FullDiskTest implements LogKeeper.Owner {
    private static final TopicPartition NAME = new TopicPartition("orders", 0);
    private static final Uuid TOPIC = new Uuid(7, 7);

    private final SimDisk disk = new SimDisk(1);
    private final LogDirectory directory =
            LogDirectory.open(Path.of("/logs"), disk, Clock.system(), 8);
    private final List<Boolean> losses = new ArrayList<>();
    private boolean opened;

    /// A replica that reports possible data loss is no longer eligible for a clean election.
    @Test
    void aLogThatCannotBeOpenedForWantOfRoomHasLostNothing() {
        // given
        var keeper = keeper();

        // when
        disk.setFreeBytes(0);

        // then
        assertThatThrownBy(keeper::log).isInstanceOf(KafkaStorageException.class);
        assertThat(losses).containsExactly(false);
        assertThat(opened).isFalse();
    }

    /// The log may have been opened asynchronously since, and would conflict with the next topic of
    /// the same name.
    @Test
    void aLogThatWasRefusedAMomentAgoGoesWithItsTopic() {
        // given
        var keeper = keeper();
        disk.setFreeBytes(0);
        assertThatThrownBy(keeper::log).isInstanceOf(KafkaStorageException.class);
        disk.setFreeBytes(Long.MAX_VALUE);
        directory.openLog(NAME, TOPIC, LogConfig.defaults());

        // when
        keeper.delete();

        // then
        var successor = new Uuid(7, 8);
        assertThat(directory.openLog(NAME, successor, LogConfig.defaults()).topicId())
                .isEqualTo(successor);
    }

    private LogKeeper keeper() {
        var shard = Shards.driven(1, "full", Clock.system()).all().getFirst();
        var store = new LogStore(List.of(DataDir.of(directory, disk, Watermarks.NONE, 0)));
        var context = new ReplicaContext(1, NAME, TOPIC, shard, Clock.system(), () -> Peers.NONE);
        return new LogKeeper(context, store, LogConfig::defaults, this);
    }

    @Override
    public void onAwaited() {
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
    public void onDamaged(LogDamage damage, boolean cut) {
        throw new AssertionError(damage.toString());
    }

    @Override
    public void onFailed(RuntimeException cause, boolean lost) {
        losses.add(lost);
    }
}
