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
    private final ConsumerRig rig = ConsumerRig.settled(4, "anne");
    private final ConsumerRig.Client anne = rig.clients.getFirst();

    private Errors commit(int epoch, Set<PartitionId> partitions) {
        return rig.group.offsetFencing().validateCommit("anne", epoch, partitions);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOldEpochCommitsOnlyPartitionsOwnedWithoutInterruption(boolean failsOver) {
        int first = anne.epoch;
        var bert = rig.client("bert");
        rig.settle();
        var kept = Set.copyOf(anne.owned);
        var regained = Set.copyOf(bert.owned);
        int second = anne.epoch;
        bert.leaves();
        rig.settle();

        if (failsOver) {
            rig.takeOver();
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
        var other = rig.client("other");
        other.topics = List.of("missing");
        rig.settle();
        rig.client("bert").reports();

        anne.reports();

        assertThat(anne.owned).hasSize(2);
        assertThat(anne.epoch).isGreaterThan(first);
        assertThat(commit(first, all)).isEqualTo(Errors.NONE);
        assertThat(rig.group.view().members().getFirst().known().partitions()).isEqualTo(all);
    }

    @Test
    void anOffsetFetchNeedsTheCurrentEpoch() {
        int first = anne.epoch;
        rig.client("bert");
        rig.settle();

        var fencing = rig.group.offsetFencing();

        assertThat(fencing.validateFetch("anne", first)).isEqualTo(Errors.STALE_MEMBER_EPOCH);
        assertThat(fencing.validateFetch("anne", anne.epoch)).isEqualTo(Errors.NONE);
    }

    @Test
    void everyChangeIncrementsTheGroupEpochAndAnEmptyGroupIsAssigned() {
        var bert = rig.client("bert").reports();

        anne.leaves();
        bert.leaves();

        assertThat(rig.group.view().epoch()).isEqualTo(5);
        assertThat(rig.group.view().assignmentEpoch()).isEqualTo(5);
        assertThat(rig.client("carl").reports().epoch).isEqualTo(6);
    }

    @Test
    void aPendingRevocationCompletesAlthoughTheTargetChangesBack() {
        int first = anne.epoch;
        var bert = rig.client("bert").reports();
        anne.keepsAll = true;
        anne.tellsAll = true;
        var assigned = new HashSet<>(anne.send(first).assignment().orElseThrow());
        bert.leaves();

        var response = anne.send(first);

        assertThat(response.memberEpoch()).isEqualTo(first);
        assertThat(response.assignment()).contains(assigned);
        assertThat(assigned).hasSize(2);
    }

    @Test
    void anUnsubscribedTopicIsRevokedBeforeTheNextAssignment() {
        rig.settings = ConsumerGroupSettings.defaults();
        anne.topics = List.of("u");
        anne.tellsAll = true;

        anne.reports();

        assertThat(rig.group.stateName()).isEqualTo("Assigning");
        assertThat(anne.owned).isEmpty();
    }

    @Test
    void aGroupIsReconcilingWhileAStaticMemberIsAway() {
        var bert = rig.staticClient("bert", "static");
        rig.settle();

        bert.leavesForAWhile();

        assertThat(rig.group.stateName()).isEqualTo("Reconciling");
    }

    @Test
    void aNewCoordinatorDescribesTargetsAndSubscriptionsBeforeTheFirstHeartbeat() {
        rig.takeOver();

        assertThat(rig.group.view().members().getFirst().target()).isEqualTo(anne.owned);
        assertThat(rig.group.subscribed()).contains(Set.of("t"));
    }
}
