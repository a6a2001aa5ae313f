package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.shard.Shards;
import io.moldau.broker.storage.AssignedReplicas;
import io.moldau.broker.storage.DataDirs;
import io.moldau.broker.storage.LogManager;
import io.moldau.env.Clock;
import io.moldau.env.sim.SimDisk;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import io.moldau.log.directory.LogDirectory;
import io.moldau.log.segment.LogCorruption;
import io.moldau.metadata.PartitionImage;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// A replica that has lost records must not lead on the strength of an election that assumed it had
/// them.
class ReplicaFailureHandlerTest implements ReplicaLogHandle.Listener {
    private static final int SELF = 2;
    private static final int OTHER = 1;

    private PartitionImage image = image(OTHER, 7);
    private final ReplicaFailureHandler failureHandler = newFailureHandler();

    private static PartitionImage image(int leader, int leaderEpoch) {
        var both = List.of(OTHER, SELF);
        return new PartitionImage(leader, leaderEpoch, 0, both, both, List.of(), List.of());
    }

    private static PartitionImage ledAlone(int leaderEpoch, List<Integer> elr) {
        return new PartitionImage(
                SELF, leaderEpoch, 0, List.of(OTHER, SELF), List.of(SELF), elr, List.of());
    }

    private ReplicaFailureHandler newFailureHandler() {
        var disk = new SimDisk(1);
        var directory = LogDirectory.open(Path.of("/logs"), disk, Clock.system(), 8);
        var logManager =
                new LogManager(List.of(DataDirs.of(directory)), AssignedReplicas.inMemory());
        var context =
                new ReplicaContext(
                        SELF,
                        new TopicPartition("orders", 0),
                        new Uuid(7, 7),
                        Shards.driven(1, "retreat", Clock.system()).all().getFirst(),
                        Clock.system(),
                        () -> ReplicationPeers.NONE);
        var logHandle = new ReplicaLogHandle(context, logManager, LogConfig::defaults, this);
        return new ReplicaFailureHandler(
                context,
                logHandle,
                () -> new PartitionView(image, _ -> 1, 1, false, null, 0, null));
    }

    @Test
    void aCorruptFollowerDoesNotLeadBeforeTheQuorumKnowsOfTheCorruption() {
        // given
        failureHandler.onCorrupted();

        // when
        image = image(SELF, 8);

        // then
        assertThat(failureHandler.mustStayOffline(image)).isTrue();
    }

    @Test
    void aCorruptReplicaLeadsInANewEpochIfNoOtherIsEligible() {
        // given
        failureHandler.onCorrupted();
        image = image(SELF, 8);
        failureHandler.tick(new ReplicaRole.Offline(8));
        assertThat(failureHandler.mustStayOffline(image)).isTrue();

        // when
        image = ledAlone(9, List.of());

        // then
        assertThat(failureHandler.mustStayOffline(image)).isFalse();
    }

    /// The node was fenced and elected from the ELR, so the quorum rejected its report as stale.
    @Test
    void aCorruptLeaderDoesNotLeadInANewEpochWhileAnotherReplicaIsEligible() {
        // given
        image = ledAlone(6, List.of(OTHER));
        failureHandler.onCorrupted();

        // when
        image = ledAlone(8, List.of(OTHER));

        // then
        assertThat(failureHandler.mustStayOffline(image)).isTrue();
    }

    /// A reassignment or another replica's report has changed the epoch first.
    @Test
    void aCorruptLeaderDoesNotLeadInANewEpochWhileAnotherReplicaIsInSync() {
        // given
        image = image(SELF, 6);
        failureHandler.onCorrupted();

        // when
        image = image(SELF, 7);

        // then
        assertThat(failureHandler.mustStayOffline(image)).isTrue();
    }

    @Override
    public void onAsyncOpenFinished() {}

    @Override
    public void onOpened(PartitionLog log) {}

    @Override
    public void onFlushed() {}

    @Override
    public void onLogStartStored() {}

    @Override
    public void onFailed(RuntimeException cause, boolean mayHaveLostRecords) {}

    @Override
    public void onCorrupted(LogCorruption corruption, boolean truncated) {}
}
