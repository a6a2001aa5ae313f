package io.moldau.broker.admin.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.cluster.NodeQueries.EarlierOffsets;
import io.moldau.broker.admin.cluster.NodeQueries.Fetcher;
import io.moldau.broker.admin.model.GroupModel.AssignedPartitions;
import io.moldau.broker.admin.model.GroupModel.GroupMember;
import io.moldau.broker.admin.model.GroupModel.GroupOffset;
import io.moldau.broker.admin.model.GroupModel.Rebalance;
import io.moldau.broker.admin.model.GroupModel.RebalanceCause;
import io.moldau.broker.admin.model.LagModel.LagFinding;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The cases that resemble another cause. `LagVerdictTest` has one plain case of each.
class LagDiagnosisTest {
    private static final long NOW_MS = 1_800_000_000_000L;

    private final List<PartitionFacts> partitions = new ArrayList<>();
    private final List<Rebalance> rebalances = new ArrayList<>();
    private long commitAgeMs = 600_000;
    private boolean mayBeReset;

    /// @param committedThen the committed offset 70 s ago, when the end was `endThen`
    private void partition(
            @Nullable String member, long committedThen, long endThen, long committed, long end) {
        int index = partitions.size();
        partitions.add(
                new PartitionFacts(
                        new TopicPartition("orders", index),
                        new GroupOffset(
                                "orders",
                                index,
                                committed,
                                end,
                                end - committed,
                                3_600.0,
                                NOW_MS - commitAgeMs,
                                null,
                                null),
                        null,
                        new PartitionFacts.Log(0, end, end, false),
                        new EarlierOffsets(
                                "orders", index, 70_000, committedThen, endThen, mayBeReset),
                        member == null ? null : member(member),
                        null,
                        null));
    }

    private void uncommittedPartition(
            String member, boolean hasFetchedRecords, boolean hasLateRecords) {
        partitions.add(
                new PartitionFacts(
                        new TopicPartition("orders", partitions.size()),
                        null,
                        null,
                        new PartitionFacts.Log(0, 50, 50, hasLateRecords),
                        null,
                        member(member),
                        new Fetcher(member, "127.0.0.1", true, hasFetchedRecords, 0, 0),
                        null));
    }

    private static GroupMember member(String name) {
        return new GroupMember(
                name,
                null,
                name,
                "/127.0.0.1",
                List.of(new AssignedPartitions("orders", List.of(0, 1))));
    }

    private void rebalanced(long ageMs, String... types) {
        for (var type : types) {
            var cause = new RebalanceCause(type, "", "", "", "");
            rebalances.add(
                    new Rebalance(1, NOW_MS - ageMs, 1, 1, 0, 0, List.of(), List.of(cause), 0));
        }
    }

    private List<LagFinding> findings() {
        return new LagDiagnosis("Stable", rebalances, partitions, _ -> partitions.size(), NOW_MS)
                .findings();
    }

    private List<String> causes() {
        return findings().stream().map(LagFinding::cause).toList();
    }

    @ParameterizedTest
    @CsvSource({
        "16000, 60000, none",
        "31000, 60000, open_transaction",
        "60000, 900000, none",
        "71000, 900000, open_transaction"
    })
    void onlyALongTransactionIsACause(long ageMs, long timeoutMs, String cause) {
        partitions.add(
                new PartitionFacts(
                        new TopicPartition("orders", 0),
                        new GroupOffset(
                                "orders", 0, 100, 120L, 20L, ageMs / 1000.0, NOW_MS, null, null),
                        null,
                        new PartitionFacts.Log(0, 100, 120, false),
                        new EarlierOffsets("orders", 0, 70_000, 50, 60, false),
                        member("anne"),
                        null,
                        new PartitionFacts.Transaction("job", ageMs, timeoutMs)));

        assertThat(causes()).containsExactly(cause);
    }

    @Test
    void aMemberThatKeepsLeavingBeforeItsFirstCommitIsACause() {
        rebalanced(3_000, "joined", "left", "restarted", "left", "restarted", "left");

        assertThat(causes()).containsExactly("rebalances");
    }

    @Test
    void aPausedPartitionWithoutAnOffsetIsStuck() {
        partition("anne", 990, 1_000, 2_000, 2_000);
        uncommittedPartition("anne", true, true);

        assertThat(causes()).containsExactly("stuck_member");
    }

    @Test
    void aNewConsumerAtTheEndOfAnIdleTopicIsNotStuck() {
        uncommittedPartition("anne", false, false);

        assertThat(causes()).containsExactly("none");
    }

    @Test
    void theSecondRoundsOfCooperativeJoinsAreNoRepeatedRebalance() {
        partition("anne", 0, 1_000, 100, 2_000);
        rebalanced(
                3_000,
                "joined",
                "subscription",
                "joined",
                "subscription",
                "joined",
                "subscription");

        assertThat(causes()).containsExactly("slow_member");
    }

    @Test
    void oneNewRecordBetweenTheCommitsOfAConsumerOutsideTheGroupIsNoLag() {
        partition(null, 10, 10, 10, 11);

        assertThat(causes()).containsExactly("none");
    }

    @Test
    void aConsumerOutsideTheGroupThatRepeatsItsOffsetIsStuck() {
        commitAgeMs = 1_000;
        partition(null, 0, 10, 0, 11);

        assertThat(causes()).containsExactly("stuck_member");
    }

    @Test
    void advisesMoreMembersIfTheSlowOneHasOtherPartitions() {
        partition("anne", 0, 1_000, 100, 2_000);

        assertThat(findings().getFirst().advice()).contains("add members");
    }

    @Test
    void oldTimestampsAndRareCommitsAreNoLag() {
        partition("anne", 100, 1_000, 1_000, 7_000);

        assertThat(causes()).containsExactly("none");
    }

    @Test
    void aPartitionThatWaitsForItsTurnAtASlowMemberIsNotStuck() {
        partition("anne", 0, 1_000, 100, 2_000);
        partition("anne", 0, 1_000, 0, 2_000);

        assertThat(causes()).containsExactly("slow_member");
    }

    @Test
    void onePartitionOfAMemberThatKeepsUpOnTheOthersIsStuck() {
        partition("anne", 990, 1_000, 1_990, 2_000);
        partition("anne", 0, 1_000, 0, 2_000);

        assertThat(causes()).containsExactly("stuck_member");
    }

    @Test
    void oneSlowMemberIsNoHotPartition() {
        partition("anne", 990, 1_000, 1_990, 2_000);
        partition("bert", 0, 1_000, 100, 2_000);

        assertThat(causes()).containsExactly("slow_member");
    }

    @Test
    void aMemberThatHasJustJoinedIsNotStuck() {
        partition("anne", 0, 1_000, 0, 2_000);
        rebalanced(3_000, "joined");

        assertThat(causes()).containsExactly("unknown");
    }

    @Test
    void aChangeOfTheCoordinatorDoesNotHideAStuckMember() {
        partition("anne", 0, 1_000, 0, 2_000);
        rebalanced(3_000, "coordinator");

        assertThat(causes()).containsExactly("stuck_member");
    }

    @Test
    void membersThatLeaveOneByOneAreNoRepeatedRebalance() {
        partition(null, 0, 1_000, 500, 2_000);
        rebalanced(3_000, "left", "left", "left", "left");

        assertThat(causes()).containsExactly("no_member");
    }

    @Test
    void rebalancesAreNoCauseWhileTheGroupKeepsUp() {
        partition("anne", 990, 1_000, 1_990, 2_000);
        rebalanced(3_000, "left", "restarted", "left", "restarted", "left", "restarted");

        assertThat(causes()).containsExactly("none");
    }

    @Test
    void anApplicationThatAssignsPartitionsToItselfNeedsNoMember() {
        partition(null, 0, 10_000, 6_000, 11_000);

        assertThat(causes()).containsExactly("catching_up");
    }

    @ParameterizedTest
    @CsvSource({"1", "990"})
    void aResetIsNoProgressOfAGroupWithoutMembers(long newOffset) {
        commitAgeMs = 1_000;
        mayBeReset = true;
        partition(null, 0, 1_000, newOffset, 1_000);

        assertThat(causes()).containsExactly("no_member");
    }

    @Test
    void aMemberThatHasStartedAfterASkipIsNotYetSlow() {
        mayBeReset = true;
        partition("anne", 0, 1_000, 1, 1_000);
        rebalanced(3_000, "joined");

        assertThat(causes()).containsExactly("unknown");
    }

    @Test
    void aMemberWithoutAnyOffsetDoesNotCommit() {
        uncommittedPartition("anne", true, false);

        assertThat(causes()).containsExactly("stuck_member");
    }

    @Test
    void anIdlePartitionOfAMemberThatCommitsNeedsNoOffset() {
        partition("anne", 990, 1_000, 2_000, 2_000);
        uncommittedPartition("anne", true, false);

        assertThat(causes()).containsExactly("none");
    }

    @Test
    void theCauseWithTheMostLagIsTheVerdict() {
        partition(null, 0, 10, 0, 10);
        partition("anne", 0, 1_000, 0, 2_000);

        assertThat(causes()).containsExactly("stuck_member", "no_member");
    }
}
