package io.moldau.broker.group.consumer;

import static io.moldau.broker.group.consumer.MigrationPolicy.BIDIRECTIONAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.story.Cause;
import io.moldau.broker.group.story.Episode;
import io.moldau.metadata.PartitionId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ConsumerGroupTest {

    @Test
    void theFirstMemberIsGivenEverythingAtOnce() {
        var rig = new ConsumerRig();
        rig.store.withTopic("t", 3);

        var anne = rig.client("anne").reports();

        assertThat(anne.reads()).containsExactly(0, 1, 2);
        assertThat(anne.epoch).isEqualTo(2);
        assertThat(rig.group.stateName()).isEqualTo("Stable");
    }

    @Test
    void aPartitionIsGivenOnOnlyWhenItsOwnerHasLetItGo() {
        var rig = ConsumerRig.settled(4, "anne");
        var anne = rig.clients.getFirst();
        var bert = rig.client("bert").reports();
        assertThat(bert.reads()).isEmpty();
        anne.keepsAll = true; // It delays the revocation.

        anne.reports();
        anne.reports();
        bert.reports();
        assertThat(bert.reads()).isEmpty();
        assertThat(rig.group.stateName()).isEqualTo("Reconciling");

        anne.keepsAll = false;
        anne.tellsAll = true;
        anne.reports().reports();
        bert.reports();

        assertThat(anne.reads()).hasSize(2);
        assertThat(bert.reads()).hasSize(2);
    }

    @Test
    void whoWaitsForPartitionsIsAskedToReportSoon() {
        var rig = ConsumerRig.settled(4, "anne");

        var bert = rig.client("bert").reports();

        assertThat(bert.last.heartbeatIntervalMs()).isEqualTo(500);
        rig.settle();
        assertThat(bert.last.heartbeatIntervalMs()).isEqualTo(5_000);
    }

    @Test
    void nobodyIsToldWhatHasNotChanged() {
        var rig = ConsumerRig.settled(4, "anne", "bert");

        assertThat(rig.clients.getFirst().reports().last.assignment()).isEmpty();
    }

    @Test
    void partitionsOfASilentMemberGoToTheOthers() {
        var rig = ConsumerRig.settled(4, "anne", "bert");
        var bert = rig.clients.removeLast();
        bert.owned.clear();
        rig.advance(40_000);
        rig.settle();
        assertThat(rig.clients.getFirst().reads()).hasSize(2);

        rig.advance(5_000);
        rig.settle();

        assertThat(rig.clients.getFirst().reads()).hasSize(4);
        assertThat(bert.send(bert.epoch).error()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    }

    @Test
    void whoKeepsWhatIsAnothersIsPutOutAfterItsRebalanceTimeout() {
        var rig = ConsumerRig.settled(2, "anne");
        var anne = rig.clients.getFirst();
        var bert = rig.client("bert").reports();
        anne.keepsAll = true;
        for (int i = 0; i < 6; i++) {
            anne.reports();
            bert.reports();
            rig.advance(10_000);
        }

        assertThat(anne.send(anne.epoch).error()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    }

    @Test
    void membersGoOnInTheirEpochsWithANewCoordinator() {
        var rig = ConsumerRig.settled(7, "anne", "bert", "carl");
        var before = rig.clients.stream().map(client -> client.reads()).toList();
        int epoch = rig.clients.getFirst().epoch;

        rig.takeOver();
        rig.settle();

        assertThat(rig.clients).extracting(client -> client.reads()).isEqualTo(before);
        assertThat(rig.clients).allMatch(client -> client.epoch == epoch);
    }

    @Test
    void whoseShareStayedIsNotFencedByANewCoordinatorEither() {
        var rig = ConsumerRig.settled(2, "anne", "bert");
        rig.client("carl"); // It gets no partition, but all members get a new epoch.
        rig.settle();

        rig.takeOver();

        assertThat(rig.clients)
                .allMatch(client -> client.send(client.epoch).error() == Errors.NONE);
    }

    @Test
    void aNewCoordinatorBringsAHandoverToItsEnd() {
        var rig = ConsumerRig.settled(6, "anne", "bert");
        var carl = rig.client("carl").reports();
        rig.clients.getFirst().reports();

        rig.takeOver();
        rig.settle();

        assertThat(carl.reads()).hasSize(2);
        assertThat(rig.group.stateName()).isEqualTo("Stable");
    }

    /// Found by [ConsumerGroupPropertyTest].
    @Test
    void whoWasToLetGoOfAPartitionHearsFromTheNextCoordinatorThatItKeepsIt() {
        var rig = ConsumerRig.settled(4, "anne");
        var anne = rig.clients.getFirst();
        var bert = rig.client("bert").reports();
        anne.reports();
        assertThat(anne.reads()).hasSize(2);

        rig.takeOver();
        bert.leaves();
        rig.settle();

        assertThat(anne.reads()).hasSize(4);
    }

    @Test
    void whoMissedAnAnswerIsToldAgain() {
        var rig = ConsumerRig.settled(4, "anne");
        var anne = rig.clients.getFirst();
        rig.store.withTopic("u", 2);
        anne.topics = List.of("t", "u");
        anne.tellsAll = true;

        anne.reportsInVain();
        anne.reports();

        assertThat(anne.owned).hasSize(6);
    }

    /// This happens if saves fail for a while and other members join meanwhile.
    @Test
    void whoMissedTheNewsOfSeveralEpochsIsNotFenced() {
        var rig = ConsumerRig.settled(2, "anne", "bert");
        var anne = rig.clients.getFirst();
        for (var name : List.of("carl", "dora", "emil")) {
            rig.client(name).reports();
            anne.reportsInVain();
        }

        anne.reports();

        assertThat(anne.last.error()).isEqualTo(Errors.NONE);
        assertThat(anne.reads()).hasSize(1);
    }

    @Test
    void whoIsInAnotherEpochIsFenced() {
        var rig = ConsumerRig.settled(4, "anne");

        var answer = rig.clients.getFirst().send(99);

        assertThat(answer.error()).isEqualTo(Errors.FENCED_MEMBER_EPOCH);
    }

    @Test
    void aStaticMemberComesBackToItsPartitionsAndNobodyElseNotices() {
        var rig = ConsumerRig.settled(4, "anne");
        var bert = rig.staticClient("bert", "static");
        rig.settle();
        var before = bert.reads();
        int epoch = bert.epoch;
        bert.leavesForAWhile();
        rig.settle();

        var heir = rig.staticClient("bert-2", "static").reports();

        assertThat(heir.reads()).isEqualTo(before);
        assertThat(heir.epoch).isEqualTo(epoch);
    }

    /// Found by the simulation, seed 90696365: the member received `UNKNOWN_SERVER_ERROR`.
    @Test
    void aStaticMemberComesBackWhileTheSharesAreStillThoseOfAnEmptyGroup() {
        // given
        var rig = ConsumerRig.settled(4, "anne");
        rig.clients.removeFirst().send(Heartbeat.LEAVING);
        var late = new GenerationMember("gone", Optional.empty(), 1);
        rig.group.classicHeartbeat(late, Topics.of(rig.store.image()), rig.settings, rig.nowMs);
        rig.settings =
                ConsumerGroupSettings.defaults(); // The assignment interval is 1 s.
        rig.staticClient("bert", "static").reports().leavesForAWhile();

        // when
        var answer = rig.staticClient("bert-2", "static").send(Heartbeat.JOINING);

        // then
        assertThat(answer.error()).isEqualTo(Errors.NONE);
    }

    @Test
    void twoProcessesCannotBeOneStaticMember() {
        var rig = ConsumerRig.settled(4);
        var first = rig.staticClient("anne", "static").reports();

        var second = rig.staticClient("bert", "static");

        assertThat(second.send(0).error()).isEqualTo(Errors.UNRELEASED_INSTANCE_ID);
        first.leavesForAWhile();
        second.reports();
        assertThat(first.send(first.epoch).error()).isEqualTo(Errors.FENCED_INSTANCE_ID);
    }

    @Test
    void newPartitionsAndTopicsOfAPatternAreGivenOut() {
        var rig = ConsumerRig.settled(1);
        var anne = rig.client("anne");
        anne.topics = List.of();
        anne.regex = Optional.of("t|new-.*");
        anne.reports();
        assertThat(anne.owned).hasSize(1);

        rig.store.withTopic("new-one", 3);
        rig.store.withTopic("a-new-one", 3);
        anne.reports();

        assertThat(anne.owned).hasSize(4);
    }

    @Test
    void refusesAPatternThatIsNone() {
        var rig = ConsumerRig.settled(1);
        var anne = rig.client("anne");
        anne.regex = Optional.of("(?=a)");

        assertThat(anne.send(0).error()).isEqualTo(Errors.INVALID_REGULAR_EXPRESSION);
        assertThat(rig.group.isEmpty()).isTrue();
    }

    @Test
    void onlyMembersOfThisEpochCommit() {
        var rig = ConsumerRig.settled(4, "anne");
        var anne = rig.clients.getFirst();
        int before = anne.epoch;
        var all = new HashSet<>(anne.owned);
        rig.client("bert");
        rig.settle();
        var lost = new HashSet<>(all);
        lost.removeAll(anne.owned);

        assertThat(commit(rig, "anne", anne.epoch, anne.owned)).isEqualTo(Errors.NONE);
        // This commit was in flight when the epoch changed.
        assertThat(commit(rig, "anne", before, anne.owned)).isEqualTo(Errors.NONE);
        assertThat(commit(rig, "anne", before, lost)).isEqualTo(Errors.STALE_MEMBER_EPOCH);
        assertThat(commit(rig, "anne", before - 1, anne.owned))
                .isEqualTo(Errors.STALE_MEMBER_EPOCH);
        assertThat(commit(rig, "carl", 1, Set.of())).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(commit(rig, "", -1, Set.of())).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    }

    private static Errors commit(
            ConsumerRig rig, String memberId, int epoch, Set<PartitionId> partitions) {
        return rig.group.offsetFencing().validateCommit(memberId, epoch, partitions);
    }

    @Test
    void tellsWhyPartitionsMovedAndWhich() {
        var rig = ConsumerRig.settled(2, "anne");
        rig.group.takeEpisodes();
        rig.client("bert");
        rig.settle();
        rig.clients.removeLast();
        rig.advance(45_000);
        rig.settle();

        var episodes = rig.group.takeEpisodes();

        assertThat(episodes)
                .flatExtracting(Episode::causes)
                .extracting(Cause::text)
                .startsWith(
                        "bert (client client /127.0.0.1) joined",
                        "anne (client client /127.0.0.1) timed out: no heartbeat for 45000 ms");
        assertThat(episodes.getFirst().moved().first()).containsExactly("t-1");
        assertThat(episodes.getFirst().stoodStillMs()).isZero();
    }

    @Test
    void aGroupThatIsFullTakesNobodyElse() {
        var rig = ConsumerRig.settled(4, "anne");
        rig.settings = new ConsumerGroupSettings(45_000, 5_000, 0, 1, BIDIRECTIONAL, Assignors.ALL);

        assertThat(rig.client("bert").send(0).error()).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
    }

    @Test
    void manyWhoJoinTogetherAreSharedAmongTogether() {
        var rig = ConsumerRig.settled(8, "anne");
        rig.settings =
                new ConsumerGroupSettings(45_000, 5_000, 1_000, 100, BIDIRECTIONAL, Assignors.ALL);
        int epoch = rig.group.epoch();
        rig.client("bert").reports();

        rig.client("carl").reports();
        rig.client("dora").reports();
        assertThat(rig.group.view().assignmentEpoch()).isEqualTo(epoch);
        rig.advance(1_000);
        rig.settle();
        assertThat(rig.group.takeEpisodes().getLast().causes()).hasSize(3);
        assertThat(rig.group.view().assignmentEpoch()).isEqualTo(epoch + 3);
        assertThat(rig.clients).allMatch(client -> client.owned.size() == 2);
    }

    @Test
    void theBrokersSayHowAGroupMaySharePartitionsOut() {
        var ranges =
                Assignors.of(
                        List.of(
                                "org.apache.kafka.coordinator.group.assignor.RangeAssignor",
                                "uniform"));
        var rig = new ConsumerRig();
        rig.settings = new ConsumerGroupSettings(45_000, 5_000, 0, 100, BIDIRECTIONAL, ranges);

        rig.client("anne").reports();

        assertThat(rig.group.view().assignorName()).isEqualTo("range");
    }

    /// Found by the simulation: the offsets from which the new member would have resumed had
    /// expired by then.
    @Test
    void subscriptionsCountBeforeThereIsAnAssignment() {
        // given
        var rig = ConsumerRig.settled(4);
        rig.settings =
                new ConsumerGroupSettings(45_000, 5_000, 1_000, 100, BIDIRECTIONAL, Assignors.ALL);
        var anne = rig.client("anne");
        anne.topics = List.of("u");
        anne.reports();

        // when
        rig.client("bert").reports();

        // then
        assertThat(rig.group.stateName()).isEqualTo("Assigning");
        assertThat(rig.group.subscribed()).contains(Set.of("t", "u"));
    }
}
