package io.moldau.broker.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.PartitionId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Epochs, and the state of a member between two assignments, as in Kafka 4.4.0.
class AssignmentEpochTest {
    private final ConsumerGroupFixture fixture = ConsumerGroupFixture.stable(4, "anne");
    private final ConsumerGroupFixture.Client anne = fixture.clients.getFirst();

    private Errors commit(int epoch, Set<PartitionId> partitions) {
        return fixture.group.offsetFencing().validateCommit("anne", epoch, partitions);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOldEpochCommitsOnlyPartitionsOwnedWithoutInterruption(boolean failsOver) {
        int first = anne.epoch;
        var bert = fixture.client("bert");
        fixture.reconcileAll();
        var kept = Set.copyOf(anne.owned);
        var regained = Set.copyOf(bert.owned);
        int second = anne.epoch;
        bert.leaves();
        fixture.reconcileAll();

        if (failsOver) {
            fixture.failOver();
        }

        assertThat(anne.epoch).isEqualTo(first + 2);
        assertThat(commit(first, kept)).isEqualTo(Errors.NONE);
        assertThat(commit(first, regained)).isEqualTo(Errors.STALE_MEMBER_EPOCH);
        assertThat(commit(second, regained)).isEqualTo(Errors.STALE_MEMBER_EPOCH);
        assertThat(commit(anne.epoch, regained)).isEqualTo(Errors.NONE);
        assertThat(commit(anne.epoch + 1, kept)).isEqualTo(Errors.STALE_MEMBER_EPOCH);
    }

    @Test
    void aPartitionPendingRevocationIsDescribedAndCanBeCommitted() {
        int first = anne.epoch;
        var all = Set.copyOf(anne.owned);
        var other = fixture.client("other");
        other.topics = List.of("missing");
        fixture.reconcileAll();
        fixture.client("bert").heartbeats();

        anne.heartbeats();

        assertThat(anne.owned).hasSize(2);
        assertThat(anne.epoch).isGreaterThan(first);
        assertThat(commit(first, all)).isEqualTo(Errors.NONE);
        assertThat(fixture.group.view().members().getFirst().image().partitions()).isEqualTo(all);
    }

    @Test
    void anOffsetFetchNeedsTheCurrentEpoch() {
        int first = anne.epoch;
        fixture.client("bert");
        fixture.reconcileAll();

        var fencing = fixture.group.offsetFencing();

        assertThat(fencing.validateFetch("anne", first)).isEqualTo(Errors.STALE_MEMBER_EPOCH);
        assertThat(fencing.validateFetch("anne", anne.epoch)).isEqualTo(Errors.NONE);
    }

    @Test
    void everyChangeIncrementsTheGroupEpochAndAnEmptyGroupIsAssigned() {
        var bert = fixture.client("bert").heartbeats();

        anne.leaves();
        bert.leaves();

        assertThat(fixture.group.view().epoch()).isEqualTo(5);
        assertThat(fixture.group.view().assignmentEpoch()).isEqualTo(5);
        assertThat(fixture.client("carl").heartbeats().epoch).isEqualTo(6);
    }

    @Test
    void aPendingRevocationCompletesAlthoughTheTargetChangesBack() {
        int first = anne.epoch;
        var bert = fixture.client("bert").heartbeats();
        anne.ignoresAssignments = true;
        anne.sendsFullRequest = true;
        var assigned = new HashSet<>(anne.send(first).assignment().orElseThrow());
        bert.leaves();

        var response = anne.send(first);

        assertThat(response.memberEpoch()).isEqualTo(first);
        assertThat(response.assignment()).contains(assigned);
        assertThat(assigned).hasSize(2);
    }

    @Test
    void anUnsubscribedTopicIsRevokedBeforeTheNextAssignment() {
        fixture.settings = ConsumerGroupSettings.defaults();
        anne.topics = List.of("u");
        anne.sendsFullRequest = true;

        anne.heartbeats();

        assertThat(fixture.group.stateName()).isEqualTo("Assigning");
        assertThat(anne.owned).isEmpty();
    }

    @Test
    void aGroupIsReconcilingWhileAStaticMemberHasLeftTemporarily() {
        var bert = fixture.staticClient("bert", "static");
        fixture.reconcileAll();

        bert.leavesTemporarily();

        assertThat(fixture.group.stateName()).isEqualTo("Reconciling");
    }

    @Test
    void aNewCoordinatorDescribesTargetsAndSubscriptionsBeforeTheFirstHeartbeat() {
        fixture.failOver();

        assertThat(fixture.group.view().members().getFirst().target()).isEqualTo(anne.owned);
        assertThat(fixture.group.subscribedTopics()).contains(Set.of("t"));
    }
}
