package io.moldau.broker.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replication.FollowerEffect.Open;
import io.moldau.broker.replication.FollowerEffect.TruncateTo;
import io.moldau.broker.replication.LeaderEffect.Accept;
import io.moldau.broker.replication.LeaderEffect.Truncate;
import io.moldau.metadata.PartitionImage;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Reproduces known bugs of other systems with a leader and a follower state machine that exchange
/// messages.
///
/// Each of these bugs is also injected into the simulator, which must detect it. Bugs that involve
/// only one replica are in [LeaderReplicaTest] and [FollowerReplicaTest], labelled with their
/// numbers.
class ClassicBugsTest {
    private static final int LEADER = 1;
    private static final int FOLLOWER = 2;

    /// Classic bug 1, KIP-101: a follower restarts with a stale high watermark and is elected
    /// before it has fetched again. It must still have all its records.
    @Test
    void aRestartedFollowerKeepsRecordsAboveItsHighWatermark() {
        // given
        var restarted = ListLog.of("1 1 1").committedTo(1);

        // when
        converge(ListLog.of("1 1 1").inEpoch(2), restarted, 2);

        // then
        assertThat(restarted.logEndOffset()).isEqualTo(3);
    }

    /// Classic bug 2, KAFKA-6361, KIP-279: the leader changed twice in quick succession, and the
    /// two logs diverge before the last epoch of either.
    @Test
    void logsConvergeAfterTwoQuickChangesOfTheLeader() {
        // given
        var leaderLog = ListLog.of("0 0 1 1 4 4").inEpoch(5);
        var follower = ListLog.of("0 0 0 0 2 2 2 3");

        // when
        int truncations = converge(leaderLog, follower, 5);

        // then
        assertThat(follower.logEndOffset()).isEqualTo(2);
        assertThat(truncations).isGreaterThan(1);
    }

    /// Classic bug 3, KAFKA-10706, KAFKA-15608: both replicas have gone through many elections with
    /// no records in between.
    @Test
    void anIdleFollowerIsAcceptedAfterElectionsWithoutRecords() {
        // given
        var follower = ListLog.of("1 1").inEpoch(7);

        // when
        int truncations = converge(ListLog.of("1 1").inEpoch(9), follower, 9);

        // then
        assertThat(truncations).isZero();
        assertThat(follower.logEndOffset()).isEqualTo(2);
    }

    /// Classic bug 8, KIP-966: the last replica standing lost its tail and is now a follower. It
    /// keeps its remaining records of an epoch that is longer on the leader.
    @Test
    void aReplicaThatLostItsTailKeepsTheRest() {
        // given
        var survivor = ListLog.of("1 1 2 2 2").inEpoch(3);
        var lost = ListLog.of("1 1 2");

        // when
        int truncations = converge(survivor, lost, 3);

        // then
        assertThat(truncations).isZero();
        assertThat(lost.logEndOffset()).isEqualTo(3);
    }

    /// Classic bug 17: a minority's log had a flipped bit or was truncated. Recovery has removed
    /// the corrupt part, and the peers have the rest.
    @Test
    void aCorruptFollowerResumesAtTheEndOfItsIntactLog() {
        // given
        var corruptLog = ListLog.of("").committedTo(0);

        // when
        int truncations = converge(ListLog.of("1 1 2 2").inEpoch(3), corruptLog, 3);

        // then
        assertThat(truncations).isZero();
        assertThat(corruptLog.logEndOffset()).isZero();
    }

    /// Repeats the follower's open request until the leader accepts it. Returns the number of
    /// truncations.
    private static int converge(ListLog leaderLog, ListLog followerLog, int epoch) {
        var all = List.of(LEADER, FOLLOWER);
        var image =
                new PartitionImage(
                        LEADER, epoch, epoch, all, List.of(LEADER), List.of(), List.of());
        var settings = ReplicationSettings.DEFAULT;
        var leader = new LeaderReplica(LEADER, image, leaderLog, settings, 0);
        leader.step(new LeaderEvent.MetadataChanged(image, _ -> 1, 1), 0);
        var follower = new FollowerReplica(image, followerLog, settings, 0);

        var open = (Open) follower.step(new FollowerEvent.Connected(1), 0).getFirst();
        for (int truncations = 0; truncations < 10; truncations++) {
            var opened =
                    new LeaderEvent.FollowerOpened(
                            FOLLOWER,
                            1,
                            truncations,
                            open.leaderEpoch(),
                            open.fetchOffset(),
                            open.lastFetchedEpoch());
            switch (leader.step(opened, 0).getFirst()) {
                case Accept _ -> {
                    return truncations;
                }
                case Truncate(_, _, var lastEpoch, var endOffset) ->
                        open = truncateAndReopen(follower, followerLog, lastEpoch, endOffset);
                default -> throw new AssertionError("expected Accept or Truncate");
            }
        }
        throw new AssertionError("the logs do not converge");
    }

    private static Open truncateAndReopen(
            FollowerReplica follower, ListLog log, int epoch, long endOffset) {
        var effects = follower.step(new FollowerEvent.Diverged(1, epoch, endOffset), 0);
        log.truncateTo(((TruncateTo) effects.getFirst()).offset());
        return (Open) effects.getLast();
    }
}
