package io.moldau.broker.group.consumer;

import static io.moldau.broker.group.consumer.MigrationPolicy.BIDIRECTIONAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.classic.GroupEvent.LeavingMember;
import io.moldau.broker.group.history.RebalanceEvent;
import io.moldau.broker.group.history.RebalanceReason;
import io.moldau.metadata.PartitionId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ConsumerGroupTest {

    @Test
    void theFirstMemberIsAssignedAllPartitionsImmediately() {
        var fixture = new ConsumerGroupFixture();
        fixture.store.withTopic("t", 3);

        var anne = fixture.client("anne").heartbeats();

        assertThat(anne.ownedPartitions()).containsExactly(0, 1, 2);
        assertThat(anne.epoch).isEqualTo(2);
        assertThat(fixture.group.stateName()).isEqualTo("Stable");
    }

    @Test
    void aPartitionIsReassignedOnlyAfterItsOwnerRevokesIt() {
        var fixture = ConsumerGroupFixture.stable(4, "anne");
        var anne = fixture.clients.getFirst();
        var bert = fixture.client("bert").heartbeats();
        assertThat(bert.ownedPartitions()).isEmpty();
        anne.ignoresAssignments = true; // It delays the revocation.

        anne.heartbeats();
        anne.heartbeats();
        bert.heartbeats();
        assertThat(bert.ownedPartitions()).isEmpty();
        assertThat(fixture.group.stateName()).isEqualTo("Reconciling");

        anne.ignoresAssignments = false;
        anne.sendsFullRequest = true;
        anne.heartbeats().heartbeats();
        bert.heartbeats();

        assertThat(anne.ownedPartitions()).hasSize(2);
        assertThat(bert.ownedPartitions()).hasSize(2);
    }

    @Test
    void aMemberThatWaitsForPartitionsGetsAShortHeartbeatInterval() {
        var fixture = ConsumerGroupFixture.stable(4, "anne");

        var bert = fixture.client("bert").heartbeats();

        assertThat(bert.lastResponse.heartbeatIntervalMs()).isEqualTo(500);
        fixture.reconcileAll();
        assertThat(bert.lastResponse.heartbeatIntervalMs()).isEqualTo(5_000);
    }

    @Test
    void anUnchangedAssignmentIsOmittedFromTheResponse() {
        var fixture = ConsumerGroupFixture.stable(4, "anne", "bert");

        assertThat(fixture.clients.getFirst().heartbeats().lastResponse.assignment()).isEmpty();
    }

    @Test
    void partitionsOfATimedOutMemberAreReassigned() {
        var fixture = ConsumerGroupFixture.stable(4, "anne", "bert");
        var bert = fixture.clients.removeLast();
        bert.owned.clear();
        fixture.advance(40_000);
        fixture.reconcileAll();
        assertThat(fixture.clients.getFirst().ownedPartitions()).hasSize(2);

        fixture.advance(5_000);
        fixture.reconcileAll();

        assertThat(fixture.clients.getFirst().ownedPartitions()).hasSize(4);
        assertThat(bert.send(bert.epoch).error()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    }

    @Test
    void aMemberThatDoesNotRevokeIsRemovedAfterItsRebalanceTimeout() {
        var fixture = ConsumerGroupFixture.stable(2, "anne");
        var anne = fixture.clients.getFirst();
        var bert = fixture.client("bert").heartbeats();
        anne.ignoresAssignments = true;
        for (int i = 0; i < 6; i++) {
            anne.heartbeats();
            bert.heartbeats();
            fixture.advance(10_000);
        }

        assertThat(anne.send(anne.epoch).error()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    }

    @Test
    void membersKeepTheirEpochsAfterAFailover() {
        var fixture = ConsumerGroupFixture.stable(7, "anne", "bert", "carl");
        var before = fixture.clients.stream().map(client -> client.ownedPartitions()).toList();
        int epoch = fixture.clients.getFirst().epoch;

        fixture.failOver();
        fixture.reconcileAll();

        assertThat(fixture.clients)
                .extracting(client -> client.ownedPartitions())
                .isEqualTo(before);
        assertThat(fixture.clients).allMatch(client -> client.epoch == epoch);
    }

    @Test
    void aMemberWithAnUnchangedAssignmentIsNotFencedAfterAFailover() {
        var fixture = ConsumerGroupFixture.stable(2, "anne", "bert");
        fixture.client("carl"); // It gets no partition, but all members get a new epoch.
        fixture.reconcileAll();

        fixture.failOver();

        assertThat(fixture.clients)
                .allMatch(client -> client.send(client.epoch).error() == Errors.NONE);
    }

    @Test
    void aNewCoordinatorCompletesAReconciliation() {
        var fixture = ConsumerGroupFixture.stable(6, "anne", "bert");
        var carl = fixture.client("carl").heartbeats();
        fixture.clients.getFirst().heartbeats();

        fixture.failOver();
        fixture.reconcileAll();

        assertThat(carl.ownedPartitions()).hasSize(2);
        assertThat(fixture.group.stateName()).isEqualTo("Stable");
    }

    /// Found by [ConsumerGroupPropertyTest].
    @Test
    void aNewCoordinatorResendsTheAssignmentAfterACancelledRevocation() {
        var fixture = ConsumerGroupFixture.stable(4, "anne");
        var anne = fixture.clients.getFirst();
        var bert = fixture.client("bert").heartbeats();
        anne.heartbeats();
        assertThat(anne.ownedPartitions()).hasSize(2);

        fixture.failOver();
        bert.leaves();
        fixture.reconcileAll();

        assertThat(anne.ownedPartitions()).hasSize(4);
    }

    @Test
    void theAssignmentIsResentAfterALostResponse() {
        var fixture = ConsumerGroupFixture.stable(4, "anne");
        var anne = fixture.clients.getFirst();
        fixture.store.withTopic("u", 2);
        anne.topics = List.of("t", "u");
        anne.sendsFullRequest = true;

        anne.heartbeatsAndLosesResponse();
        anne.heartbeats();

        assertThat(anne.owned).hasSize(6);
    }

    /// This happens if saves fail for a while and other members join meanwhile.
    @Test
    void aMemberThatMissedSeveralEpochsIsNotFenced() {
        var fixture = ConsumerGroupFixture.stable(2, "anne", "bert");
        var anne = fixture.clients.getFirst();
        for (var name : List.of("carl", "dora", "emil")) {
            fixture.client(name).heartbeats();
            anne.heartbeatsAndLosesResponse();
        }

        anne.heartbeats();

        assertThat(anne.lastResponse.error()).isEqualTo(Errors.NONE);
        assertThat(anne.ownedPartitions()).hasSize(1);
    }

    @Test
    void aMemberWithAWrongEpochIsFenced() {
        var fixture = ConsumerGroupFixture.stable(4, "anne");

        var response = fixture.clients.getFirst().send(99);

        assertThat(response.error()).isEqualTo(Errors.FENCED_MEMBER_EPOCH);
    }

    @Test
    void aStaticMemberRegainsItsPartitionsWithoutARebalance() {
        var fixture = ConsumerGroupFixture.stable(4, "anne");
        var bert = fixture.staticClient("bert", "static");
        fixture.reconcileAll();
        var before = bert.ownedPartitions();
        int epoch = bert.epoch;
        bert.leavesTemporarily();
        fixture.reconcileAll();

        var restarted = fixture.staticClient("bert-2", "static").heartbeats();

        assertThat(restarted.ownedPartitions()).isEqualTo(before);
        assertThat(restarted.epoch).isEqualTo(epoch);
    }

    /// Found by the simulation, seed 90696365: the member received `UNKNOWN_SERVER_ERROR`.
    @Test
    void aStaticMemberRejoinsWhileTheTargetAssignmentIsStillEmpty() {
        // given
        var fixture = ConsumerGroupFixture.stable(4, "anne");
        fixture.clients.removeFirst().send(ConsumerHeartbeat.LEAVING);
        var late = new ClassicMemberIdentity("gone", Optional.empty(), 1);
        fixture.group.classicHeartbeat(
                late, TopicsSnapshot.of(fixture.store.image()), fixture.settings, fixture.nowMs);
        fixture.settings = ConsumerGroupSettings.defaults(); // The assignment interval is 1 s.
        fixture.staticClient("bert", "static").heartbeats().leavesTemporarily();

        // when
        var response = fixture.staticClient("bert-2", "static").send(ConsumerHeartbeat.JOINING);

        // then
        assertThat(response.error()).isEqualTo(Errors.NONE);
    }

    @Test
    void aMemberThatWaitsForAnAbsentStaticMemberIsAssignedPartitionsAfterAFailover() {
        // given
        var fixture = ConsumerGroupFixture.stable(4);
        fixture.staticClient("anne", "static").heartbeats().leavesTemporarily();
        var bert = fixture.client("bert").heartbeats();
        fixture.failOver();

        // when
        fixture.staticClient("anne-2", "static");
        fixture.reconcileAll();

        // then
        assertThat(bert.owned).hasSize(2);
    }

    @Test
    void twoProcessesCannotUseTheSameInstanceId() {
        var fixture = ConsumerGroupFixture.stable(4);
        var first = fixture.staticClient("anne", "static").heartbeats();

        var second = fixture.staticClient("bert", "static");

        assertThat(second.send(0).error()).isEqualTo(Errors.UNRELEASED_INSTANCE_ID);
        first.leavesTemporarily();
        second.heartbeats();
        assertThat(first.send(first.epoch).error()).isEqualTo(Errors.FENCED_INSTANCE_ID);
    }

    @Test
    void leaveGroupOfAReplacedStaticMemberIsFenced() {
        var fixture = ConsumerGroupFixture.stable(4);
        var current = fixture.staticClient("anne", "static").heartbeats();

        var error = leave(fixture, "replaced", "static");

        assertThat(error).isEqualTo(Errors.FENCED_INSTANCE_ID);
        assertThat(current.send(current.epoch).error()).isEqualTo(Errors.NONE);
    }

    @Test
    void leaveGroupOfAnUnknownMemberKeepsTheEpochAfterATopicHasChanged() {
        var fixture = ConsumerGroupFixture.stable(4);
        var anne = fixture.client("anne");
        anne.topics = List.of("later");
        anne.heartbeats();
        int epoch = fixture.group.epoch();
        fixture.store.withTopic("later", 3);

        var error = leave(fixture, "", "unknown");

        assertThat(error).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(fixture.group.epoch()).isEqualTo(epoch);
    }

    private static Errors leave(ConsumerGroupFixture fixture, String memberId, String instanceId) {
        var member = new LeavingMember(memberId, Optional.of(instanceId), "");
        var topics = TopicsSnapshot.of(fixture.store.image());
        return fixture.group.leave(List.of(member), topics, fixture.nowMs).getFirst().error();
    }

    @Test
    void newTopicsThatMatchARegexAreAssigned() {
        var fixture = ConsumerGroupFixture.stable(1);
        var anne = fixture.client("anne");
        anne.topics = List.of();
        anne.regex = Optional.of("t|new-.*");
        anne.heartbeats();
        assertThat(anne.owned).hasSize(1);

        fixture.store.withTopic("new-one", 3);
        fixture.store.withTopic("a-new-one", 3);
        anne.heartbeats();

        assertThat(anne.owned).hasSize(4);
    }

    @Test
    void rejectsAnInvalidRegex() {
        var fixture = ConsumerGroupFixture.stable(1);
        var anne = fixture.client("anne");
        anne.regex = Optional.of("(?=a)");

        assertThat(anne.send(0).error()).isEqualTo(Errors.INVALID_REGULAR_EXPRESSION);
        assertThat(fixture.group.isEmpty()).isTrue();
    }

    @Test
    void commitsRequireAValidMemberEpoch() {
        var fixture = ConsumerGroupFixture.stable(4, "anne");
        var anne = fixture.clients.getFirst();
        int before = anne.epoch;
        var all = new HashSet<>(anne.owned);
        fixture.client("bert");
        fixture.reconcileAll();
        var lost = new HashSet<>(all);
        lost.removeAll(anne.owned);

        assertThat(commit(fixture, "anne", anne.epoch, anne.owned)).isEqualTo(Errors.NONE);
        // This commit was in flight when the epoch changed.
        assertThat(commit(fixture, "anne", before, anne.owned)).isEqualTo(Errors.NONE);
        assertThat(commit(fixture, "anne", before, lost)).isEqualTo(Errors.STALE_MEMBER_EPOCH);
        assertThat(commit(fixture, "anne", before - 1, anne.owned))
                .isEqualTo(Errors.STALE_MEMBER_EPOCH);
        assertThat(commit(fixture, "carl", 1, Set.of())).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(commit(fixture, "", -1, Set.of())).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    }

    private static Errors commit(
            ConsumerGroupFixture fixture, String memberId, int epoch, Set<PartitionId> partitions) {
        return fixture.group.offsetFencing().validateCommit(memberId, epoch, partitions);
    }

    @Test
    void recordsRebalanceReasonsAndMovedPartitions() {
        var fixture = ConsumerGroupFixture.stable(2, "anne");
        fixture.group.takeRebalanceEvents();
        fixture.client("bert");
        fixture.reconcileAll();
        fixture.clients.removeLast();
        fixture.advance(45_000);
        fixture.reconcileAll();

        var events = fixture.group.takeRebalanceEvents();

        assertThat(events)
                .flatExtracting(RebalanceEvent::reasons)
                .extracting(RebalanceReason::text)
                .startsWith(
                        "bert (client client /127.0.0.1) joined",
                        "anne (client client /127.0.0.1) timed out: no heartbeat for 45000 ms");
        assertThat(events.getFirst().moved().names()).containsExactly("t-1");
        assertThat(events.getFirst().pausedMs()).isZero();
    }

    @Test
    void aFullGroupRejectsNewMembers() {
        var fixture = ConsumerGroupFixture.stable(4, "anne");
        fixture.settings =
                new ConsumerGroupSettings(45_000, 5_000, 0, 1, BIDIRECTIONAL, Assignors.ALL);

        assertThat(fixture.client("bert").send(0).error()).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
    }

    @Test
    void joinsWithinTheAssignmentIntervalCauseOneAssignment() {
        var fixture = ConsumerGroupFixture.stable(8, "anne");
        fixture.settings =
                new ConsumerGroupSettings(45_000, 5_000, 1_000, 100, BIDIRECTIONAL, Assignors.ALL);
        int epoch = fixture.group.epoch();
        fixture.client("bert").heartbeats();

        fixture.client("carl").heartbeats();
        fixture.client("dora").heartbeats();
        assertThat(fixture.group.view().assignmentEpoch()).isEqualTo(epoch);
        fixture.advance(1_000);
        fixture.reconcileAll();
        assertThat(fixture.group.takeRebalanceEvents().getLast().reasons()).hasSize(3);
        assertThat(fixture.group.view().assignmentEpoch()).isEqualTo(epoch + 3);
        assertThat(fixture.clients).allMatch(client -> client.owned.size() == 2);
    }

    @Test
    void theFirstConfiguredAssignorIsTheDefault() {
        var rangeFirst =
                Assignors.of(
                        List.of(
                                "org.apache.kafka.coordinator.group.assignor.RangeAssignor",
                                "uniform"));
        var fixture = new ConsumerGroupFixture();
        fixture.settings =
                new ConsumerGroupSettings(45_000, 5_000, 0, 100, BIDIRECTIONAL, rangeFirst);

        fixture.client("anne").heartbeats();

        assertThat(fixture.group.view().assignorName()).isEqualTo("range");
    }

    /// Found by the simulation: the offsets from which the new member would have resumed had
    /// expired by then.
    @Test
    void subscriptionsAreKnownBeforeTheAssignmentIsComputed() {
        // given
        var fixture = ConsumerGroupFixture.stable(4);
        fixture.settings =
                new ConsumerGroupSettings(45_000, 5_000, 1_000, 100, BIDIRECTIONAL, Assignors.ALL);
        var anne = fixture.client("anne");
        anne.topics = List.of("u");
        anne.heartbeats();

        // when
        fixture.client("bert").heartbeats();

        // then
        assertThat(fixture.group.stateName()).isEqualTo("Assigning");
        assertThat(fixture.group.subscribedTopics()).contains(Set.of("t", "u"));
    }
}
