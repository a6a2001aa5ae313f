package io.moldau.broker.admin.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.cluster.NodeQueries.EarlierOffsets;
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

/// The cases that resemble another cause. `LagVerdictTest` has one plain case of each.
class LagDiagnosisTest {
    private static final long NOW_MS = 1_800_000_000_000L;

    private final List<PartitionFacts> partitions = new ArrayList<>();
    private final List<Rebalance> rebalances = new ArrayList<>();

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
                                NOW_MS,
                                null,
                                null),
                        new PartitionFacts.Log(0, end, end),
                        new EarlierOffsets("orders", index, 70_000, committedThen, endThen),
                        member == null ? null : member(member),
                        null,
                        null));
    }

    private void uncommittedPartition(String member) {
        partitions.add(
                new PartitionFacts(
                        new TopicPartition("orders", partitions.size()),
                        null,
                        new PartitionFacts.Log(0, 50, 50),
                        null,
                        member(member),
                        null,
                        null));
    }

    private static GroupMember member(String name) {
        return new GroupMember(name, null, name, "/127.0.0.1", List.of());
    }

    private void rebalanced(long ageMs, String... types) {
        for (var type : types) {
            var cause = new RebalanceCause(type, "", "", "", "");
            rebalances.add(
                    new Rebalance(1, NOW_MS - ageMs, 1, 1, 0, 0, List.of(), List.of(cause), 0));
        }
    }

    private List<String> causes() {
        return new LagDiagnosis("Stable", rebalances, partitions, _ -> partitions.size(), NOW_MS)
                .findings().stream().map(LagFinding::cause).toList();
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

    @Test
    void aMemberWithoutAnyOffsetDoesNotCommit() {
        uncommittedPartition("anne");

        assertThat(causes()).containsExactly("stuck_member");
    }

    @Test
    void anIdlePartitionOfAMemberThatCommitsNeedsNoOffset() {
        partition("anne", 990, 1_000, 2_000, 2_000);
        uncommittedPartition("anne");

        assertThat(causes()).containsExactly("none");
    }

    @Test
    void theCauseWithTheMostLagIsTheVerdict() {
        partition(null, 0, 10, 0, 10);
        partition("anne", 0, 1_000, 0, 2_000);

        assertThat(causes()).containsExactly("stuck_member", "no_member");
    }
}
