package io.moldau.broker.group.classic;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.history.RebalanceReason;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/// The join phase and the sync phase of a classic group.
class ClassicRebalanceTest {
    private final ClassicGroupFixture fixture = ClassicGroupFixture.withoutInitialDelay();

    @Nested
    class Rebalancing {
        @Test
        void heartbeatsReturnRebalanceInProgress() {
            // given
            var a = fixture.client("a");
            fixture.stable(a);

            // when
            var b = fixture.client("b").joins();

            // then
            assertThat(a.heartbeats()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
            assertThat(b.join.isPending()).isTrue();
        }

        @Test
        void theJoinPhaseCompletesWhenAllMembersHaveRejoined() {
            // given
            var a = fixture.client("a");
            fixture.stable(a);
            var b = fixture.client("b").joins();

            // when
            a.joins();

            // then
            assertThat(a.generation()).isEqualTo(2);
            assertThat(b.generation()).isEqualTo(2);
            assertThat(fixture.group.stateName()).isEqualTo("CompletingRebalance");
        }

        @Test
        void aMemberThatDoesNotRejoinInTimeIsRemoved() {
            // given
            var a = fixture.client("a");
            a.sessionMs = 120_000;
            fixture.stable(a);
            var b = fixture.client("b").joins();

            // when
            fixture.advance(ClassicGroupFixture.REBALANCE_MS);

            // then
            b.adoptMemberId();
            assertThat(b.generation()).isEqualTo(2);
            assertThat(b.isLeader()).isTrue();
            assertThat(a.heartbeats()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        }

        @Test
        void theLongestRebalanceTimeoutApplies() {
            // given
            var patient = fixture.client("patient").withRebalanceMs(300_000);
            patient.sessionMs = 600_000;
            fixture.stable(patient);
            var b = fixture.client("b").withRebalanceMs(1_000).joins();

            // when
            fixture.advance(299_999);

            // then
            assertThat(b.join.isPending()).isTrue();
        }

        @Test
        void waitsForAPendingMember() {
            // given
            var a = fixture.client("a");
            fixture.stable(a);
            var b = fixture.client("b").joins();
            var c = fixture.client("c");
            c.sendJoin();
            c.adoptMemberId();

            // when
            a.joins();
            boolean waitedForC = b.join.isPending();
            c.sendJoin();

            // then
            assertThat(waitedForC).isTrue();
            assertThat(b.generation()).isEqualTo(2);
            assertThat(c.generation()).isEqualTo(2);
        }

        @Test
        void aJoinDuringTheSyncPhaseStartsANewRebalance() {
            // given
            var a = fixture.client("a").joins();
            var b = fixture.client("b");

            // when
            b.joins();

            // then
            assertThat(fixture.group.stateName()).isEqualTo("PreparingRebalance");
            assertThat(a.heartbeats()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
        }

        @Test
        void aFollowerThatRejoinsUnchangedReceivesTheCurrentGeneration() {
            // given
            var a = fixture.client("a");
            var b = fixture.client("b");
            fixture.stable(a, b);

            // when
            b.joins();

            // then
            assertThat(b.generation()).isEqualTo(a.generation());
            assertThat(fixture.group.isStable()).isTrue();
        }

        @Test
        void aFollowerThatRejoinsWithAnotherSubscriptionTriggersARebalance() {
            // given
            var a = fixture.client("a");
            var b = fixture.client("b");
            fixture.stable(a, b);

            // when
            b.subscribedTo("t", "u").joins();

            // then
            assertThat(b.join.isPending()).isTrue();
            assertThat(fixture.group.stateName()).isEqualTo("PreparingRebalance");
        }

        @Test
        void aLeaderThatRejoinsUnchangedTriggersARebalance() {
            // given
            var a = fixture.client("a");
            var b = fixture.client("b");
            fixture.stable(a, b);

            // when
            a.joins();

            // then
            assertThat(a.join.isPending()).isTrue();
            assertThat(b.heartbeats()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
        }

        @Test
        void aLostJoinResponseIsResentDuringTheSyncPhase() {
            // given
            var a = fixture.client("a").joins();
            int generation = a.generation();

            // when
            a.joins();

            // then
            assertThat(a.generation()).isEqualTo(generation);
            assertThat(a.joined().members()).hasSize(1);
        }

        @Test
        void aSecondJoinOfTheSameMemberFailsTheFirst() {
            // given
            var a = fixture.client("a");
            fixture.stable(a);
            var b = fixture.client("b");
            b.sendJoin();
            b.adoptMemberId();
            var first = b.sendJoin();

            // when
            var second = b.sendJoin();

            // then
            assertThat(first.error()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
            assertThat(second.isPending()).isTrue();
        }

        @Test
        void isReportedWithItsReasons() {
            // given
            var a = fixture.client("a");
            fixture.stable(a);
            var b = fixture.client("b");
            b.reason = "scaled out";
            b.joins();

            // when
            a.joins();

            // then
            var rebalance = fixture.rebalances.getLast();
            assertThat(rebalance.generation()).isEqualTo(2);
            assertThat(rebalance.memberCount()).isEqualTo(2);
            assertThat(rebalance.reasons())
                    .extracting(RebalanceReason::text)
                    .containsExactly(
                            "b-3 (client b /127.0.0.1) joined: scaled out",
                            "a-1 (client a /127.0.0.1) rejoined");
        }
    }

    @Nested
    class Syncing {
        @Test
        void noMemberReceivesAnAssignmentBeforeItIsSaved() {
            // given
            fixture.holdSaves = true;
            var a = fixture.client("a").joins();

            // when
            a.syncs();
            boolean waitedForTheSave = a.sync.isPending();
            fixture.completeSaves();

            // then
            assertThat(waitedForTheSave).isTrue();
            assertThat(a.assignment()).isEqualTo("assignment of a-1");
            assertThat(fixture.group.stateName()).isEqualTo("Stable");
        }

        @Test
        void followersWaitForTheLeader() {
            // given
            var a = fixture.client("a");
            fixture.stable(a);
            var b = fixture.client("b").joins();
            a.joins();

            // when
            b.syncs();
            boolean waited = b.sync.isPending();
            a.syncs();

            // then
            assertThat(waited).isTrue();
            assertThat(b.assignment()).isEqualTo("assignment of " + b.memberId);
        }

        @Test
        void aFollowerThatSyncsAfterTheLeaderReceivesItsAssignmentImmediately() {
            // given
            var a = fixture.client("a");
            fixture.stable(a);
            var b = fixture.client("b").joins();
            a.joins();
            a.syncs();

            // when
            b.syncs();

            // then
            assertThat(b.assignment()).isEqualTo("assignment of " + b.memberId);
        }

        @Test
        void aMemberThatTheLeaderOmitsReceivesAnEmptyAssignment() {
            // given
            var a = fixture.client("a").joins();

            // when
            a.syncs(Map.of());

            // then
            assertThat(a.assignment()).isEmpty();
            assertThat(a.sync.error()).isEqualTo(Errors.NONE);
        }

        @Test
        void aWrongGenerationIsRejected() {
            // given
            var a = fixture.client("a").joins();

            // when
            var sync =
                    a.sendSync(s ->
                            new GroupEvent.Sync(
                                    s.caller(),
                                    s.memberId(),
                                    s.instanceId(),
                                    s.generation() + 1,
                                    s.protocolType(),
                                    s.protocolName(),
                                    s.assignments()));

            // then
            assertThat(sync.error()).isEqualTo(Errors.ILLEGAL_GENERATION);
        }

        @Test
        void anUnknownMemberIsRejected() {
            // given
            var a = fixture.client("a").joins();
            a.memberId = "made-up";

            // when
            a.syncs(Map.of());

            // then
            assertThat(a.sync.error()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        }

        @Test
        void aWrongProtocolNameIsRejected() {
            // given
            var a = fixture.client("a").joins();

            // when
            var sync =
                    a.sendSync(s ->
                            new GroupEvent.Sync(
                                    s.caller(),
                                    s.memberId(),
                                    s.instanceId(),
                                    s.generation(),
                                    s.protocolType(),
                                    Optional.of("sticky"),
                                    s.assignments()));

            // then
            assertThat(sync.error()).isEqualTo(Errors.INCONSISTENT_GROUP_PROTOCOL);
        }

        @Test
        void aPendingSyncFailsWhenAnotherMemberJoins() {
            // given
            var a = fixture.client("a");
            fixture.stable(a);
            var b = fixture.client("b").joins();
            a.joins();
            b.syncs();

            // when
            fixture.client("c").joins();

            // then
            assertThat(b.sync.error()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
        }

        @Test
        void aSaveThatCompletesDuringTheNextRebalanceIsIgnored() {
            // given
            fixture.holdSaves = true;
            var a = fixture.client("a").joins();
            a.syncs();
            fixture.client("b").joins();

            // when
            fixture.completeSaves();

            // then
            assertThat(a.sync.error()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
            assertThat(fixture.group.stateName()).isEqualTo("PreparingRebalance");
        }

        @Test
        void aFailedSaveFailsTheSyncAndStartsANewRebalance() {
            // given
            fixture.holdSaves = true;
            var a = fixture.client("a").joins();
            a.syncs();

            // when
            fixture.failSaves(Errors.COORDINATOR_NOT_AVAILABLE);

            // then
            assertThat(a.sync.error()).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
            assertThat(fixture.group.stateName()).isEqualTo("PreparingRebalance");
        }

        @Test
        void aMemberThatNeverSyncsIsRemoved() {
            // given
            var a = fixture.client("a");
            fixture.stable(a);
            var b = fixture.client("b").joins();
            a.joins();
            a.syncs();

            // when
            for (int i = 0; i < 12; i++) {
                fixture.advance(5_000);
                a.heartbeats();
                b.heartbeats();
            }

            // then
            assertThat(b.heartbeats()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
            assertThat(a.heartbeats()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
        }

        @Test
        void anOversizedAssignmentIsRejected() {
            // given
            var a = fixture.client("a").joins();

            // when
            a.syncs(Map.of(a.memberId, ByteString.copyFrom(new byte[1_100_000])));

            // then
            assertThat(a.sync.error()).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
            assertThat(fixture.saved).isEmpty();
        }
    }
}
