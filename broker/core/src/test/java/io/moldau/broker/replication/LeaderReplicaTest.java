package io.moldau.broker.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.election.LogComparison;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests the leader state machine with transcripts; see [LeaderTranscript].
class LeaderReplicaTest {
    @Test
    void commitsRecordsThatAllInSyncReplicasHave() {
        LeaderTranscript.with(ListLog.of(""), 1, 2, 3)
                .check(
                        """
                        > open 2
                          accept 2 from 0
                        > ack 2 0 1
                        > open 3
                          accept 3 from 0
                        > ack 3 0 2
                        > append 3
                        > ack 2 3 1
                        > ack 3 2 2
                          committed 2
                        > ack 3 3 2
                          committed 3
                        """);
    }

    @Test
    void anElectableFollowerMayDifferUntilItHasAcknowledgedInThisEpoch() {
        LeaderTranscript.with(ListLog.of(""), 1, 2)
                .check(
                        """
                        > successors
                          may differ
                        > open 2
                          accept 2 from 0
                        > successors
                          may differ
                        > ack 2 0
                        > successors
                          truncated
                        > elr 3
                        > successors
                          may differ
                        """);
    }

    @Test
    void theTimeWithoutTicksIsNotLag() {
        LeaderTranscript.with(ListLog.of(""), 1, 2)
                .check(
                        """
                        > open 2
                          accept 2 from 0
                        > ack 2 0
                        > wait 1000
                        > overloaded 50000
                        > wait 100000
                        > lost 2
                        > wait 30000
                        > wait 1
                          propose [1] in 0
                        """);
    }

    @Test
    void aSoleInSyncReplicaCommitsImmediately() {
        LeaderTranscript.with(ListLog.of(""), 1)
                .minIsr(1)
                .check(
                        """
                        > append 3
                          committed 3
                        """);
    }

    @Test
    void commitsNothingBelowMinInsyncReplicas() {
        LeaderTranscript.with(ListLog.of(""), 1, 2, 3)
                .check(
                        """
                        > isr 1
                        > append 1
                        > open 2
                          accept 2 from 0
                        > ack 2 1
                          propose [1, 2] in 1
                        > accepted
                        > isr 1,2
                          committed 1
                        """);
    }

    @Test
    void commitsOnlyUpToItsOwnAckableEndOffset() {
        LeaderTranscript.with(ListLog.of("").flushingLater(), 1)
                .minIsr(1)
                .check(
                        """
                        > append 3
                        > flush
                          committed 3
                        """);
    }

    /// Classic bug 10: the response to an accepted ISR change may be lost, and a rejection may
    /// refer to a duplicate of a change that was accepted.
    @Test
    void waitsForProposedReplicasUntilThePartitionEpochChanges() {
        LeaderTranscript.with(ListLog.of("1"), 1, 2)
                .check(
                        """
                        > open 2 at 1 after 1
                          accept 2 from 1
                        > ack 2 1 1
                          committed 1
                        > open 3 at 1 after 1
                          accept 3 from 1
                        > ack 3 1 2
                          propose [1, 2, 3] in 0
                        > rejected
                        > append 1
                        > ack 2 2 1
                        > fence 3
                        > wait 50
                          propose [1, 2] in 0
                        > accepted
                        > isr 1,2
                          committed 2
                        """);
    }

    /// If it were elected, it would bring the records back. So would a replica that is already
    /// proposed when they are deleted.
    @Test
    void doesNotProposeAReplicaThatStillHasDeletedRecords() {
        LeaderTranscript.with(ListLog.of("1 1 1"), 1)
                .minIsr(1)
                .check(
                        """
                        > delete 2
                        > open 2 at 3 after 1
                          accept 2 from 3
                        > ack 2 3 from 0
                        > wait 50
                        > electable
                          electable []
                        > ack 2 3 from 2
                          propose [1, 2] in 0
                        > electable
                          electable [2]
                        """);
    }

    @Test
    void proposesOneChangeAtATime() {
        LeaderTranscript.with(ListLog.of(""), 1)
                .minIsr(1)
                .check(
                        """
                        > open 2
                          accept 2 from 0
                        > ack 2 0 1
                          propose [1, 2] in 0
                        > open 3
                          accept 3 from 0
                        > ack 3 0 2
                        > wait 1000
                        > accepted
                        > isr 1,2
                          propose [1, 2, 3] in 1
                        """);
    }

    @Test
    void retriesAProposalThatTimesOut() {
        LeaderTranscript.with(ListLog.of(""), 1)
                .minIsr(1)
                .check(
                        """
                        > open 2
                          accept 2 from 0
                        > ack 2 0
                          propose [1, 2] in 0
                        > wait 15001
                        > wait 50
                          propose [1, 2] in 0
                        """);
    }

    @Test
    void doesNotProposeFencedOrRestartedNodes() {
        LeaderTranscript.with(ListLog.of(""), 1)
                .minIsr(1)
                .check(
                        """
                        > fence 2
                        > open 2
                          accept 2 from 0
                        > ack 2 0
                        > unfence 2
                          propose [1, 2] in 0
                        > open 3 nodeEpoch 29
                          reject 3: STALE_BROKER_EPOCH
                        > ack 3 0
                        """);
    }

    @Test
    void proposesAnImpairedFollowerOnlyAfterItHasRecovered() {
        LeaderTranscript.with(ListLog.of(""), 1, 2)
                .check(
                        """
                        > impair 3
                        > open 3
                          accept 3 from 0
                        > ack 3 0
                        > recover 3
                          propose [1, 2, 3] in 0
                        """);
    }

    @Test
    void proposesAnImpairedFollowerIfTheIsrIsBelowItsMinimum() {
        LeaderTranscript.with(ListLog.of(""), 1)
                .check(
                        """
                        > impair 3
                        > open 3
                          accept 3 from 0
                        > ack 3 0
                          propose [1, 3] in 0
                        """);
    }

    /// Earlier leaders may have committed more than this leader knows of, but all of it is below
    /// the start offset of its epoch.
    @Test
    void doesNotProposeAFollowerBelowTheEpochStartOffset() {
        LeaderTranscript.with(ListLog.of("1 1 1 1"), 1)
                .check(
                        """
                        > open 2 at 2 after 1
                          accept 2 from 2
                        > ack 2 3
                        > ack 2 4
                          propose [1, 2] in 0
                        """);
    }

    @Test
    void aLaggingFollowerLeavesTheIsrAndCanRejoin() {
        LeaderTranscript.with(ListLog.of(""), 1, 2)
                .check(
                        """
                        > open 2
                          accept 2 from 0
                        > ack 2 0
                        > append 1
                        > wait 30000
                        > wait 1
                          propose [1] in 0
                        > accepted
                        > isr 1
                        > ack 2 1
                          propose [1, 2] in 1
                        > isr 1,2
                          committed 1
                        """);
    }

    @Test
    void theTimeThatTheLeaderWaitsForItsDiskCountsAQuarterAsLag() {
        LeaderTranscript.with(ListLog.of(""), 1, 2)
                .check(
                        """
                        > open 2
                          accept 2 from 0
                        > ack 2 0
                        > append 1
                        > delayed 40000
                        > wait 40000
                        > wait 20000
                        > wait 1
                          propose [1] in 0
                        """);
    }

    @Test
    void theTimeThatTheLeadersShardIsLateDoesNotCountAsLag() {
        LeaderTranscript.with(ListLog.of(""), 1, 2)
                .check(
                        """
                        > open 2
                          accept 2 from 0
                        > ack 2 0
                        > append 1
                        > overloaded 400000
                        > wait 400000
                        > wait 30000
                        > wait 1
                          propose [1] in 0
                        """);
    }

    @Test
    void aFollowerThatKeepsUpWithASteadyLoadStaysInTheIsr() {
        LeaderTranscript.with(ListLog.of(""), 1, 2)
                .check(
                        """
                        > open 2
                          accept 2 from 0
                        > append 2
                        > ack 2 1
                          committed 1
                        > wait 14000
                        > append 2
                        > ack 2 3
                          committed 3
                        > wait 14000
                        > append 2
                        > ack 2 5
                          committed 5
                        > wait 14000
                        """);
    }

    @Test
    void anIdleFollowerStaysInTheIsrIndefinitely() {
        LeaderTranscript.with(ListLog.of(""), 1, 2)
                .check(
                        """
                        > open 2
                          accept 2 from 0
                        > ack 2 0
                        > wait 100000
                        > append 1
                        > wait 30000
                        """);
    }

    @Test
    void aDisconnectedFollowerLeavesTheIsrEvenWithoutAppends() {
        LeaderTranscript.with(ListLog.of(""), 1, 2)
                .check(
                        """
                        > open 2
                          accept 2 from 0
                        > ack 2 0
                        > lost 2
                        > wait 30001
                          propose [1] in 0
                        """);
    }

    @Test
    void ignoresAcksOfAnEarlierSession() {
        LeaderTranscript.with(ListLog.of(""), 1, 2)
                .check(
                        """
                        > append 5
                        > open 2
                          accept 2 from 0
                        > open 2
                          accept 2 from 0
                        > ack 2 5 1
                        > ack 2 3 2
                          committed 3
                        """);
    }

    /// Classic bug 6, KIP-320: a fetch with an older or a newer leader epoch.
    @Test
    void rejectsFollowersOfOtherEpochs() {
        LeaderTranscript.with(ListLog.of(""), 1, 2)
                .check(
                        """
                        > open 2 in 4
                          reject 2: FENCED_LEADER_EPOCH
                        > open 2 in 6
                          reject 2: UNKNOWN_LEADER_EPOCH
                        > open 7
                          reject 7: REPLICA_NOT_AVAILABLE
                        """);
    }

    @Test
    void returnsTheEpochEndOffsetToADivergedFollower() {
        LeaderTranscript.with(ListLog.of("1 1 3 3"), 1, 2)
                .check(
                        """
                        > open 2 at 6 after 3
                          truncate 2: epoch 3 ends at 4
                        > open 2 at 3 after 2
                          truncate 2: epoch 1 ends at 2
                        > open 2 at 2 after 1
                          accept 2 from 2
                        """);
    }

    /// Classic bug 5, KAFKA-13141: a diverging fetch must not update the follower's progress.
    @Test
    void ignoresAcksOfADivergedFollower() {
        LeaderTranscript.with(ListLog.of("1 1 3 3"), 1, 2)
                .check(
                        """
                        > open 2 at 4 after 2
                          truncate 2: epoch 1 ends at 2
                        > ack 2 4
                        > append 1
                        > wait 1
                        """);
    }

    @Test
    void movesAFollowerBelowTheLogStartToTheLogStart() {
        LeaderTranscript.with(ListLog.of("1 1 1 3 3").startingAt(3), 1)
                .check(
                        """
                        > open 2 at 2 after 1
                          accept 2 from 3
                        > ack 2 3
                        > ack 2 5
                          propose [1, 2] in 0
                        """);
    }

    /// Records were deleted up to the middle of a batch. A new replica, or one whose log started at
    /// that offset, can only append the whole batch.
    @Test
    void aNewReplicaStartsAtABatchBoundary() {
        LeaderTranscript.with(ListLog.of("1 1 1 1 1 1").inBatchesOf(3).startingAt(4), 1)
                .check(
                        """
                        > open 2
                          accept 2 from 3
                        > open 2 at 3 after -1
                          accept 2 from 3
                        > open 2 at 3 after 1
                          truncate 2: epoch -1 ends at 3
                        > open 2 at 4 after -1
                          truncate 2: epoch -1 ends at 3
                        > open 2 at 5 after -1
                          truncate 2: epoch -1 ends at 3
                        > open 2 at 6 after 1
                          accept 2 from 6
                        """);
    }

    /// Otherwise the follower could keep divergent records below the log start offset, where they
    /// cannot be compared. Once elected, it would serve them or treat their producer's retry as a
    /// duplicate.
    @Test
    void aFollowerWhoseLastEpochIsDeletedOnTheLeaderTruncatesFully() {
        LeaderTranscript.with(ListLog.of("1 2 2 2").startingAt(2), 1)
                .check(
                        """
                        > open 2 at 4 after 1
                          truncate 2: epoch -1 ends at 2
                        > open 2 at 2 after 1
                          truncate 2: epoch -1 ends at 2
                        > open 2 at 2 after -1
                          accept 2 from 2
                        > open 2 at 3 after 2
                          accept 2 from 3
                        """);
    }

    /// An in-sync follower has all committed records, so it has no divergent records below the log
    /// start offset. If elected, it needs their producer state to detect retries.
    @Test
    void anIsrMemberNeverFullyTruncatesACommittedLog() {
        LeaderTranscript.with(ListLog.of("1 1 1").startingAt(3).committedTo(3), 1, 2)
                .check(
                        """
                        > open 2 at 3 after 1
                          accept 2 from 3
                        > open 2 at 5 after 1
                          truncate 2: epoch 1 ends at 3
                        > open 3 at 3 after 1
                          truncate 3: epoch -1 ends at 3
                        """);
    }

    @Test
    void anElrMemberNeverFullyTruncatesACommittedLog() {
        LeaderTranscript.with(ListLog.of("1 1 1").startingAt(3).committedTo(3), 1)
                .check(
                        """
                        > elr 2
                        > open 2 at 3 after 1
                          accept 2 from 3
                        > open 3 at 3 after 1
                          truncate 3: epoch -1 ends at 3
                        """);
    }

    @Test
    void aFollowerThatLacksOnlyDeletedRecordsStaysInSync() {
        LeaderTranscript.with(ListLog.of("1 1 1").startingAt(3).committedTo(3), 1, 2, 3)
                .check(
                        """
                        > open 2 at 2 after 1
                          accept 2 from 3
                        """);
    }

    /// DeleteRecords waits for such a node.
    @Test
    void aFormerMemberOfTheIsrWithAPossibleLossMayBeElected() {
        var image =
                new PartitionImage(
                        1,
                        2,
                        0,
                        List.of(1, 2, 3),
                        List.of(1),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        LogComparison.of(List.of(2)),
                        null,
                        Map.of());

        var leader =
                new LeaderReplica(
                        1, image, ListLog.of("1").inEpoch(2), ReplicationSettings.DEFAULT, 0);

        assertThat(leader.mayBeElected(2)).isTrue();
        assertThat(leader.mayBeElected(3)).isFalse();
    }

    @Test
    void aLeaderWithAnEmptyLogTruncatesItsFollowers() {
        LeaderTranscript.with(ListLog.of(""), 1)
                .check(
                        """
                        > open 2 at 3 after 2
                          truncate 2: epoch 2 ends at 0
                        > open 2 at 3 after -1
                          truncate 2: epoch 5 ends at 0
                        """);
    }

    /// Its disk lost records while it was in sync, so it must not be elected.
    @Test
    void aFollowerThatLostCommittedRecordsLeavesTheIsrImmediately() {
        LeaderTranscript.with(ListLog.of("1 1 1").committedTo(3), 1, 2, 3)
                .check(
                        """
                        > open 2 at 1 after 1
                          accept 2 from 1
                          propose [1, 3] in 0
                        > isr 1,3
                        > ack 2 3
                          propose [1, 2, 3] in 1
                        """);
    }

    @Test
    void newReplicasJoinWhenTheyHaveCaughtUp() {
        LeaderTranscript.with(ListLog.of("1 1"), 1, 2)
                .check(
                        """
                        > open 4
                          reject 4: REPLICA_NOT_AVAILABLE
                        > replicas 1,2,3,4 1,2
                        > open 4
                          accept 4 from 0
                        > ack 4 2
                          propose [1, 2, 4] in 1
                        > replicas 1,4 1,4
                          committed 2
                        """);
    }

    @Test
    void rejectsAReplicaThatWasRemoved() {
        LeaderTranscript.with(ListLog.of(""), 1, 2)
                .check(
                        """
                        > open 3
                          accept 3 from 0
                        > replicas 1,2 1,2
                          reject 3: REPLICA_NOT_AVAILABLE
                        """);
    }

    @Test
    void aDeposedLeaderCommitsNothing() {
        LeaderTranscript.with(ListLog.of(""), 1, 2)
                .check(
                        """
                        > open 2
                          accept 2 from 0
                        > append 1
                        > deposed
                        > ack 2 1
                        > open 2
                          reject 2: NOT_LEADER_OR_FOLLOWER
                        > wait 100000
                        """);
    }

    /// Classic bug 11, KAFKA-15021: the high watermark waits only for ISR members.
    @Test
    void doesNotWaitForCaughtUpReplicasThatAreNotEligible() {
        LeaderTranscript.with(ListLog.of(""), 1, 2)
                .check(
                        """
                        > open 2
                          accept 2 from 0
                        > fence 3
                        > open 3
                          accept 3 from 0
                        > ack 3 0
                        > append 1
                        > ack 2 1 1
                          committed 1
                        """);
    }
}
