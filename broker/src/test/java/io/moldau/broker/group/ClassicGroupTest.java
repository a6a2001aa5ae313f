package io.moldau.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.GroupAnswer.JoinedMember;
import io.moldau.broker.group.GroupEvent.Leaver;
import io.moldau.broker.group.GroupRig.Ticket;
import io.moldau.broker.group.story.Cause;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class ClassicGroupTest {
    private final GroupRig rig = GroupRig.undelayed();

    @Nested
    class Joining {
        @Test
        void aNewMemberGetsItsIdFirstAndJoinsWithTheSecondCall() {
            // given
            var a = rig.client("a");

            // when
            var first = a.sendJoin();
            a.takeId();
            var second = a.sendJoin();

            // then
            assertThat(first.error()).isEqualTo(Errors.MEMBER_ID_REQUIRED);
            assertThat(a.memberId).isEqualTo("a-1");
            assertThat(second.error()).isEqualTo(Errors.NONE);
            assertThat(second.as(GroupAnswer.Joined.class).memberId()).isEqualTo("a-1");
        }

        @Test
        void anOldClientIsTakenInWithItsFirstCall() {
            // given
            var a = rig.client("a");
            a.idRoundTrip = false;

            // when
            a.sendJoin();

            // then
            assertThat(a.join.error()).isEqualTo(Errors.NONE);
            assertThat(a.generation()).isEqualTo(1);
        }

        @Test
        void anIdThatIsNotUsedInTimeIsForgotten() {
            // given
            var a = rig.client("a");
            a.sendJoin();
            a.takeId();

            // when
            rig.advance(GroupRig.SESSION_MS);
            a.sendJoin();

            // then
            assertThat(a.join.error()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        }

        @Test
        void theFirstMemberLeadsAndIsToldOfEverybody() {
            // when
            var a = rig.client("a").joins();

            // then
            assertThat(a.leads()).isTrue();
            assertThat(a.joined().protocolName()).contains("range");
            assertThat(a.joined().members())
                    .containsExactly(
                            new JoinedMember("a-1", Optional.empty(), GroupRig.subscription("t")));
        }

        @Test
        void aFollowerIsNotToldOfTheOthers() {
            // given
            var a = rig.client("a");
            var b = rig.client("b");

            // when
            rig.stable(a, b);

            // then
            assertThat(b.leads()).isFalse();
            assertThat(b.joined().leaderId()).isEqualTo(a.memberId);
            assertThat(b.joined().members()).isEmpty();
            assertThat(a.joined().members()).hasSize(2);
        }

        @Test
        void aStrangerWithAnIdIsUnknown() {
            // given
            var a = rig.client("a");
            a.memberId = "made-up";

            // when
            a.sendJoin();

            // then
            assertThat(a.join.error()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
            assertThat(a.joined().memberId()).isEqualTo("made-up");
        }

        @Test
        void aSessionTimeoutOutOfBoundsIsRefused() {
            // given
            var hasty = rig.client("hasty");
            hasty.sessionMs = 5_999;
            var slow = rig.client("slow");
            slow.sessionMs = 1_800_001;

            // when
            hasty.sendJoin();
            slow.sendJoin();

            // then
            assertThat(hasty.join.error()).isEqualTo(Errors.INVALID_SESSION_TIMEOUT);
            assertThat(slow.join.error()).isEqualTo(Errors.INVALID_SESSION_TIMEOUT);
        }

        @Test
        void aMemberThatSharesNoProtocolIsRefused() {
            // given
            rig.stable(rig.client("a").offering("range"));
            var other = rig.client("other").offering("sticky");
            var connect = rig.client("connect").offering("range");
            connect.protocolType = "connect";

            // when
            other.sendJoin();
            connect.sendJoin();

            // then
            assertThat(other.join.error()).isEqualTo(Errors.INCONSISTENT_GROUP_PROTOCOL);
            assertThat(connect.join.error()).isEqualTo(Errors.INCONSISTENT_GROUP_PROTOCOL);
        }

        @Test
        void aMemberWithoutAnyProtocolIsRefused() {
            // given
            var a = rig.client("a").offering();

            // when
            a.sendJoin();

            // then
            assertThat(a.join.error()).isEqualTo(Errors.INCONSISTENT_GROUP_PROTOCOL);
        }

        @Test
        void aGroupWithoutMembersMayChangeItsProtocolType() {
            // given
            var a = rig.client("a");
            rig.stable(a);
            a.leaves("");
            var worker = rig.client("worker").offering("eager");
            worker.protocolType = "connect";

            // when
            worker.joins();

            // then
            assertThat(worker.joined().protocolType()).contains("connect");
        }

        @Test
        void aFullGroupTakesNobodyElse() {
            // given
            var small =
                    new GroupRig(
                            GroupSettings.defaults().withInitialRebalanceDelayMs(0).withMaxSize(1));
            var a = small.client("a");
            small.stable(a);
            var b = small.client("b");

            // when
            b.sendJoin();

            // then
            assertThat(b.join.error()).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
            assertThat(b.joined().memberId()).isEmpty();
            assertThat(a.heartbeats()).isEqualTo(Errors.NONE);
        }

        @Test
        void metadataBeyondWhatAGroupMayHoldIsRefused() {
            // given
            var a = rig.client("a");
            a.protocols.put("range", ByteString.copyFrom(new byte[2_000_000]));

            // when
            a.sendJoin();

            // then
            assertThat(a.join.error()).isEqualTo(Errors.MESSAGE_TOO_LARGE);
        }
    }

    @Nested
    class TheProtocol {
        @Test
        void isOneThatAllOffer() {
            // given
            var spring = rig.client("spring").offering("range", "cooperative-sticky");
            var python = rig.client("python").offering("roundrobin", "range");

            // when
            rig.stable(spring, python);

            // then
            assertThat(spring.joined().protocolName()).contains("range");
            assertThat(python.joined().protocolName()).contains("range");
        }

        @Test
        void isTheOneThatMostWouldRatherHave() {
            // given
            var a = rig.client("a").offering("range", "sticky");
            var b = rig.client("b").offering("sticky", "range");
            var c = rig.client("c").offering("sticky", "range");

            // when
            rig.stable(a, b, c);

            // then
            assertThat(a.joined().protocolName()).contains("sticky");
        }

        @Test
        void carriesEachMembersMetadataForIt() {
            // given
            var a = rig.client("a").offering("range", "sticky");
            a.protocols.put("sticky", GroupRig.subscription("t", "only in sticky metadata"));
            var b = rig.client("b").offering("sticky");

            // when
            rig.stable(a, b);

            // then
            assertThat(a.joined().members().getFirst().metadata())
                    .isEqualTo(a.protocols.get("sticky"));
        }
    }

    @Nested
    class Gathering {
        private final GroupRig delayed = new GroupRig(GroupSettings.defaults()); // 3 s

        @Test
        void theFirstGenerationWaitsForMoreMembers() {
            // given
            var a = delayed.client("a").joins();

            // when
            delayed.advance(2_999);
            boolean waitedBefore = a.join.waits();
            delayed.advance(1);

            // then
            assertThat(waitedBefore).isTrue();
            assertThat(a.join.error()).isEqualTo(Errors.NONE);
        }

        @Test
        void aNewcomerProlongsTheWait() {
            // given
            var a = delayed.client("a").joins();
            delayed.advance(2_000);
            var b = delayed.client("b").joins();

            // when
            delayed.advance(3_999);
            boolean waitedBefore = a.join.waits();
            delayed.advance(1);

            // then
            assertThat(waitedBefore).isTrue();
            assertThat(a.generation()).isEqualTo(1);
            assertThat(b.generation()).isEqualTo(1);
        }

        @Test
        void newcomersDoNotProlongItBeyondTheRebalanceTimeout() {
            // given
            var a = delayed.client("a").withRebalanceMs(7_000).joins();

            // when
            for (int i = 0; i < 6; i++) {
                delayed.advance(1_000);
                delayed.client("b" + i).joins();
            }
            boolean waitedBefore = a.join.waits();
            delayed.advance(1_000);

            // then
            assertThat(waitedBefore).isTrue();
            assertThat(a.join.error()).isEqualTo(Errors.NONE);
        }

        @Test
        void aLaterGenerationIsNotDelayed() {
            // given
            var a = delayed.client("a").joins();
            delayed.advance(3_000);
            a.syncs();
            var b = delayed.client("b").joins();

            // when
            a.joins();

            // then
            assertThat(b.generation()).isEqualTo(2);
        }

        @Test
        void aMemberThatLeavesMeanwhileIsNotInTheGeneration() {
            // given
            var a = delayed.client("a");
            a.sendJoin();
            a.takeId();
            a.sendJoin();
            delayed.client("b").joins();

            // when
            a.leaves("");
            delayed.advance(6_000);

            // then
            assertThat(delayed.group.members()).hasSize(1);
            assertThat(a.join.error()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        }
    }

    @Nested
    class Rebalancing {
        @Test
        void membersAreCalledBackByTheirHeartbeats() {
            // given
            var a = rig.client("a");
            rig.stable(a);

            // when
            var b = rig.client("b").joins();

            // then
            assertThat(a.heartbeats()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
            assertThat(b.join.waits()).isTrue();
        }

        @Test
        void theGenerationFormsWhenAllAreBack() {
            // given
            var a = rig.client("a");
            rig.stable(a);
            var b = rig.client("b").joins();

            // when
            a.joins();

            // then
            assertThat(a.generation()).isEqualTo(2);
            assertThat(b.generation()).isEqualTo(2);
            assertThat(rig.group.stateName()).isEqualTo("CompletingRebalance");
        }

        @Test
        void whoDoesNotComeBackInTimeIsOut() {
            // given
            var a = rig.client("a");
            a.sessionMs = 120_000;
            rig.stable(a);
            var b = rig.client("b").joins();

            // when
            rig.advance(GroupRig.REBALANCE_MS);

            // then
            b.takeId();
            assertThat(b.generation()).isEqualTo(2);
            assertThat(b.leads()).isTrue();
            assertThat(a.heartbeats()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        }

        @Test
        void theSlowestMembersRebalanceTimeoutCounts() {
            // given
            var patient = rig.client("patient").withRebalanceMs(300_000);
            patient.sessionMs = 600_000;
            rig.stable(patient);
            var b = rig.client("b").withRebalanceMs(1_000).joins();

            // when
            rig.advance(299_999);

            // then
            assertThat(b.join.waits()).isTrue();
        }

        @Test
        void waitsForAMemberThatWasGivenItsIdAndMeansToJoin() {
            // given
            var a = rig.client("a");
            rig.stable(a);
            var b = rig.client("b").joins();
            var c = rig.client("c");
            c.sendJoin();
            c.takeId();

            // when
            a.joins();
            boolean waitedForC = b.join.waits();
            c.sendJoin();

            // then
            assertThat(waitedForC).isTrue();
            assertThat(b.generation()).isEqualTo(2);
            assertThat(c.generation()).isEqualTo(2);
        }

        @Test
        void aJoinDuringAssignmentBeginsAnew() {
            // given
            var a = rig.client("a").joins();
            var b = rig.client("b");

            // when
            b.joins();

            // then
            assertThat(rig.group.stateName()).isEqualTo("PreparingRebalance");
            assertThat(a.heartbeats()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
        }

        @Test
        void aFollowerThatRejoinsUnchangedIsToldTheGenerationAgain() {
            // given
            var a = rig.client("a");
            var b = rig.client("b");
            rig.stable(a, b);

            // when
            b.joins();

            // then
            assertThat(b.generation()).isEqualTo(a.generation());
            assertThat(rig.group.isStable()).isTrue();
        }

        @Test
        void aFollowerThatRejoinsWithAnotherSubscriptionSetsOffARebalance() {
            // given
            var a = rig.client("a");
            var b = rig.client("b");
            rig.stable(a, b);

            // when
            b.reading("t", "u").joins();

            // then
            assertThat(b.join.waits()).isTrue();
            assertThat(rig.group.stateName()).isEqualTo("PreparingRebalance");
        }

        @Test
        void aLeaderThatRejoinsSetsOffARebalanceEvenUnchanged() {
            // given
            var a = rig.client("a");
            var b = rig.client("b");
            rig.stable(a, b);

            // when
            a.joins();

            // then
            assertThat(a.join.waits()).isTrue();
            assertThat(b.heartbeats()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
        }

        @Test
        void aMemberWhoseAnswerWasLostGetsItAgainWhileTheLeaderAssigns() {
            // given
            var a = rig.client("a").joins();
            int generation = a.generation();

            // when
            a.joins();

            // then
            assertThat(a.generation()).isEqualTo(generation);
            assertThat(a.joined().members()).hasSize(1);
        }

        @Test
        void aSecondCallOfTheSameMemberEndsTheFirst() {
            // given
            var a = rig.client("a");
            rig.stable(a);
            var b = rig.client("b");
            b.sendJoin();
            b.takeId();
            var first = b.sendJoin();

            // when
            var second = b.sendJoin();

            // then
            assertThat(first.error()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
            assertThat(second.waits()).isTrue();
        }

        @Test
        void isToldWithItsCauses() {
            // given
            var a = rig.client("a");
            rig.stable(a);
            var b = rig.client("b");
            b.reason = "scaled out";
            b.joins();

            // when
            a.joins();

            // then
            var told = rig.rebalances.getLast();
            assertThat(told.generation()).isEqualTo(2);
            assertThat(told.memberCount()).isEqualTo(2);
            assertThat(told.causes())
                    .extracting(Cause::text)
                    .containsExactly(
                            "b-3 (client b /127.0.0.1) joined: scaled out",
                            "a-1 (client a /127.0.0.1) rejoined");
        }
    }

    @Nested
    class Syncing {
        @Test
        void nobodyGetsAnAssignmentBeforeItIsSaved() {
            // given
            rig.holdSaves = true;
            var a = rig.client("a").joins();

            // when
            a.syncs();
            boolean waitedForTheSave = a.sync.waits();
            rig.completeSaves();

            // then
            assertThat(waitedForTheSave).isTrue();
            assertThat(a.assignment()).isEqualTo("assignment of a-1");
            assertThat(rig.group.stateName()).isEqualTo("Stable");
        }

        @Test
        void followersWaitForTheLeader() {
            // given
            var a = rig.client("a");
            rig.stable(a);
            var b = rig.client("b").joins();
            a.joins();

            // when
            b.syncs();
            boolean waited = b.sync.waits();
            a.syncs();

            // then
            assertThat(waited).isTrue();
            assertThat(b.assignment()).isEqualTo("assignment of " + b.memberId);
        }

        @Test
        void aFollowerThatComesLaterGetsItsShareAtOnce() {
            // given
            var a = rig.client("a");
            rig.stable(a);
            var b = rig.client("b").joins();
            a.joins();
            a.syncs();

            // when
            b.syncs();

            // then
            assertThat(b.assignment()).isEqualTo("assignment of " + b.memberId);
        }

        @Test
        void aMemberThatTheLeaderForgotGetsNothing() {
            // given
            var a = rig.client("a").joins();

            // when
            a.syncs(Map.of());

            // then
            assertThat(a.assignment()).isEmpty();
            assertThat(a.sync.error()).isEqualTo(Errors.NONE);
        }

        @Test
        void anotherGenerationIsRefused() {
            // given
            var a = rig.client("a").joins();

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
        void aStrangerIsRefused() {
            // given
            var a = rig.client("a").joins();
            a.memberId = "made-up";

            // when
            a.syncs(Map.of());

            // then
            assertThat(a.sync.error()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        }

        @Test
        void aMemberThatMeansAnotherProtocolIsRefused() {
            // given
            var a = rig.client("a").joins();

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
        void whoWaitsWhenAnotherJoinsIsCalledBack() {
            // given
            var a = rig.client("a");
            rig.stable(a);
            var b = rig.client("b").joins();
            a.joins();
            b.syncs();

            // when
            rig.client("c").joins();

            // then
            assertThat(b.sync.error()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
        }

        @Test
        void aSaveThatComesBackAfterTheNextRebalanceBeganChangesNothing() {
            // given
            rig.holdSaves = true;
            var a = rig.client("a").joins();
            a.syncs();
            rig.client("b").joins();

            // when
            rig.completeSaves();

            // then
            assertThat(a.sync.error()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
            assertThat(rig.group.stateName()).isEqualTo("PreparingRebalance");
        }

        @Test
        void aFailedSaveIsToldAndBeginsAnew() {
            // given
            rig.holdSaves = true;
            var a = rig.client("a").joins();
            a.syncs();

            // when
            rig.failSaves(Errors.COORDINATOR_NOT_AVAILABLE);

            // then
            assertThat(a.sync.error()).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
            assertThat(rig.group.stateName()).isEqualTo("PreparingRebalance");
        }

        @Test
        void aMemberThatNeverAsksForItsShareIsOut() {
            // given
            var a = rig.client("a");
            rig.stable(a);
            var b = rig.client("b").joins();
            a.joins();
            a.syncs();

            // when
            for (int i = 0; i < 12; i++) {
                rig.advance(5_000);
                a.heartbeats();
                b.heartbeats();
            }

            // then
            assertThat(b.heartbeats()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
            assertThat(a.heartbeats()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
        }

        @Test
        void anAssignmentBeyondWhatAGroupMayHoldIsRefused() {
            // given
            var a = rig.client("a").joins();

            // when
            a.syncs(Map.of(a.memberId, ByteString.copyFrom(new byte[1_100_000])));

            // then
            assertThat(a.sync.error()).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
            assertThat(rig.saved).isEmpty();
        }
    }

    @Nested
    class Sessions {
        @Test
        void heartbeatsKeepAMemberAlive() {
            // given
            var a = rig.client("a");
            rig.stable(a);

            // when
            for (int i = 0; i < 10; i++) {
                rig.advance(GroupRig.SESSION_MS - 1);
                a.heartbeats();
            }

            // then
            assertThat(a.heartbeats()).isEqualTo(Errors.NONE);
        }

        @Test
        void commitsKeepAMemberAlive() {
            // given
            var a = rig.client("a");
            rig.stable(a);

            // when
            for (int i = 0; i < 10; i++) {
                rig.advance(GroupRig.SESSION_MS - 1);
                a.commits();
            }

            // then
            assertThat(a.heartbeats()).isEqualTo(Errors.NONE);
        }

        @Test
        void silenceEndsAMembership() {
            // given
            var a = rig.client("a");
            var b = rig.client("b");
            b.sessionMs = 60_000;
            rig.stable(a, b);

            // when
            rig.advance(GroupRig.SESSION_MS);

            // then
            assertThat(a.heartbeats()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
            assertThat(b.heartbeats()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
        }

        @Test
        void silenceIsToldAsTheCause() {
            // given
            var a = rig.client("a");
            rig.stable(a);

            // when
            rig.advance(GroupRig.SESSION_MS);

            // then
            assertThat(rig.rebalances.getLast().causes())
                    .extracting(Cause::text)
                    .containsExactly("a-1 (client a /127.0.0.1) timed out: no heartbeat for 10000 ms");
        }

        @Test
        void aMemberWhoseJoinWaitsHereIsAlive() {
            // given
            var a = rig.client("a");
            var b = rig.client("b");
            b.sessionMs = 50_000;
            rig.stable(a, b);
            a.reading("t", "u").joins();

            // when
            rig.advance(GroupRig.SESSION_MS * 4);

            // then
            assertThat(a.join.waits()).isTrue();
        }

        @Test
        void aNewMemberIsAskedToJoinAgainAfterFiveMinutes() {
            // given
            var slow = rig.client("slow").withRebalanceMs(3_000_000);
            slow.sessionMs = 1_800_000;
            rig.stable(slow);
            var b = rig.client("b").joins();

            // when
            rig.advance(5 * 60_000);

            // then
            assertThat(b.join.error()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        }

        @Test
        void twoWhoFallSilentTogetherMakeOneRebalance() {
            // given
            rig.stable(rig.client("a"), rig.client("b"));
            int before = rig.group.generation();

            // when
            rig.advance(GroupRig.SESSION_MS);

            // then
            assertThat(rig.group.stateName()).isEqualTo("Empty");
            assertThat(rig.group.generation()).isEqualTo(before + 1);
        }

        @Test
        void anotherGenerationsHeartbeatIsRefused() {
            // given
            var a = rig.client("a");
            rig.stable(a);

            // when
            var next = a.heartbeats(a.generation() + 1);
            var none = a.heartbeats(Integer.MIN_VALUE);

            // then
            assertThat(next).isEqualTo(Errors.ILLEGAL_GENERATION);
            assertThat(none).isEqualTo(Errors.ILLEGAL_GENERATION);
        }

        @Test
        void membersMayHeartbeatWhileTheLeaderAssigns() {
            // given
            var a = rig.client("a").joins();

            // when
            var error = a.heartbeats();

            // then
            assertThat(error).isEqualTo(Errors.NONE);
        }
    }

    @Nested
    class Leaving {
        /// Found by the simulation, seed 270: the rejoined count was decremented twice, so later
        /// join phases never saw all members as rejoined.
        @Test
        void whoseJoinWaitsHoldsUpNobodyByLeaving() {
            // given
            var a = rig.client("a");
            var b = rig.client("b");
            rig.stable(a, b);
            var c = rig.client("c");
            c.sendJoin();
            c.takeId();
            c.sendJoin();

            // when
            c.leaves("");
            a.joins();
            b.joins();

            // then
            assertThat(a.join.waits()).isFalse();
            assertThat(b.generation()).isEqualTo(a.generation()).isGreaterThan(1);
        }

        @Test
        void theOthersShareWhatItHad() {
            // given
            var a = rig.client("a");
            var b = rig.client("b");
            rig.stable(a, b);

            // when
            var error = a.leaves("done");

            // then
            assertThat(error).isEqualTo(Errors.NONE);
            assertThat(b.heartbeats()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
            b.joins();
            assertThat(b.leads()).isTrue();
            assertThat(rig.rebalances.getLast().causes())
                    .extracting(Cause::text)
                    .contains("a-1 (client a /127.0.0.1) left: done");
        }

        @Test
        void theLastOneLeavesAnEmptyGroupThatIsSaved() {
            // given
            var a = rig.client("a");
            rig.stable(a);

            // when
            a.leaves("");

            // then
            assertThat(rig.group.stateName()).isEqualTo("Empty");
            assertThat(rig.saved.getLast().members()).isEmpty();
            assertThat(rig.saved.getLast().generation()).isEqualTo(2);
            assertThat(rig.saved.getLast().stateTimestampMs()).isEqualTo(rig.nowMs);
        }

        @Test
        void aStrangerCannotLeave() {
            // given
            var a = rig.client("a");
            rig.stable(a);
            a.memberId = "made-up";

            // when
            var error = a.leaves("");

            // then
            assertThat(error).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        }

        @Test
        void severalLeaveAtOnceAndEachHearsItsOwn() {
            // given
            var a = rig.client("a");
            var b = rig.staticClient("b");
            rig.stable(a, b);
            var ticket = new Ticket();

            // when
            rig.step(
                    new GroupEvent.Leave(
                            ticket,
                            List.of(
                                    new Leaver(a.memberId, Optional.empty(), ""),
                                    new Leaver("", Optional.of("b"), ""),
                                    new Leaver("made-up", Optional.empty(), ""),
                                    new Leaver("", Optional.of("made-up"), ""))));

            // then
            assertThat(ticket.as(GroupAnswer.Left.class).outcomes())
                    .extracting(GroupAnswer.LeaverOutcome::error)
                    .containsExactly(
                            Errors.NONE,
                            Errors.NONE,
                            Errors.UNKNOWN_MEMBER_ID,
                            Errors.UNKNOWN_MEMBER_ID);
            assertThat(rig.group.stateName()).isEqualTo("Empty");
        }

        @Test
        void aMemberThatOnlyHasItsIdCanGiveItBack() {
            // given
            var a = rig.client("a");
            a.sendJoin();
            a.takeId();

            // when
            var error = a.leaves("");

            // then
            assertThat(error).isEqualTo(Errors.NONE);
            assertThat(a.sendJoin().error()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        }

        @Test
        void leavingDuringARebalanceLetsTheOthersGoOn() {
            // given
            var a = rig.client("a");
            var b = rig.client("b");
            rig.stable(a, b);
            var c = rig.client("c").joins();
            a.joins();

            // when
            b.leaves("");

            // then
            assertThat(c.join.error()).isEqualTo(Errors.NONE);
            assertThat(rig.group.members()).hasSize(2);
        }
    }

    @Nested
    class Committing {
        @Test
        void isForMembersOfTheGeneration() {
            // given
            var a = rig.client("a");
            rig.stable(a);

            // then
            assertThat(a.commits()).isEqualTo(Errors.NONE);
            assertThat(commit("made-up", 1)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
            assertThat(commit(a.memberId, 7)).isEqualTo(Errors.ILLEGAL_GENERATION);
            assertThat(commit("", -1)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        }

        @Test
        void goesOnWhileMembersAreCalledBack() {
            // given
            var a = rig.client("a");
            rig.stable(a);
            rig.client("b").joins();

            // when
            var error = a.commits();

            // then
            assertThat(error).isEqualTo(Errors.NONE);
        }

        @Test
        void inATransactionDoesNotWaitForTheAssignment() {
            // given
            var a = rig.client("a").joins();
            var commit = new CommitOffsets(rig.group.groupId(), rig.nowMs, -1, List.of(), -1);

            // when
            var error =
                    rig.group.admitTransactionalCommit(
                            commit, a.memberId, Optional.empty(), a.generation(), rig.nowMs);

            // then
            assertThat(error).isEqualTo(Errors.NONE);
        }

        @Test
        void waitsUntilTheLeaderHasAssigned() {
            // given
            var a = rig.client("a").joins();

            // when
            var error = a.commits();

            // then
            assertThat(error).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
        }

        @Test
        void isForAnyoneWithoutAGenerationWhileNobodyIsAMember() {
            // then
            assertThat(commit("", -1)).isEqualTo(Errors.NONE);
            assertThat(commit("somebody", -1)).isEqualTo(Errors.NONE);
            assertThat(commit("somebody", 1)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        }

        private Errors commit(String memberId, int generation) {
            return rig.group.admitCommit(memberId, Optional.empty(), generation, rig.nowMs);
        }
    }

    @Nested
    class Deleting {
        @Test
        void isForGroupsWithoutMembers() {
            // given
            var a = rig.client("a");
            rig.stable(a);

            // when
            var whileMembers = rig.group.delete();
            a.leaves("");
            var empty = rig.group.delete();

            // then
            assertThat(whileMembers).isEqualTo(Errors.NON_EMPTY_GROUP);
            assertThat(empty).isEqualTo(Errors.NONE);
            assertThat(rig.group.delete()).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
        }

        @Test
        void sendsLateCallersToLookTheGroupUpAgain() {
            // given
            var a = rig.client("a");
            rig.stable(a);
            a.leaves("");
            rig.group.delete();

            // then
            assertThat(a.heartbeats(1)).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
            assertThat(a.sendJoin().error()).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
        }

        @Test
        void offsetsOfTopicsThatAreReadStay() {
            // given
            rig.stable(rig.client("a").reading("t"), rig.client("b").reading("u"));

            // then
            assertThat(rig.group.admitOffsetDelete()).isEqualTo(Errors.NONE);
            assertThat(rig.group.reads("t")).isTrue();
            assertThat(rig.group.reads("u")).isTrue();
            assertThat(rig.group.reads("v")).isFalse();
        }

        @Test
        void offsetsOfMembersThatAreNoConsumersStay() {
            // given
            var worker = rig.client("worker");
            worker.protocolType = "connect";
            rig.stable(worker);

            // then
            assertThat(rig.group.admitOffsetDelete()).isEqualTo(Errors.NON_EMPTY_GROUP);
        }
    }

    @Nested
    class AfterARestartOfTheCoordinator {
        @Test
        void membersGoOnWithoutARebalance() {
            // given
            var a = rig.client("a");
            var b = rig.client("b");
            rig.stable(a, b);

            // when
            rig.restart();

            // then
            assertThat(a.heartbeats()).isEqualTo(Errors.NONE);
            assertThat(b.commits()).isEqualTo(Errors.NONE);
            b.syncs();
            assertThat(b.assignment()).isEqualTo("assignment of " + b.memberId);
            assertThat(rig.group.leaderId()).contains(a.memberId);
        }

        @Test
        void sessionsBeginAnew() {
            // given
            var a = rig.client("a");
            rig.stable(a);
            rig.advance(9_000);
            rig.restart();

            // when
            rig.advance(9_999);
            var stillThere = a.heartbeats();
            rig.advance(10_000);

            // then
            assertThat(stillThere).isEqualTo(Errors.NONE);
            assertThat(rig.group.stateName()).isEqualTo("Empty");
        }

        @Test
        void callsThatWaitWhenItStopsAreSentAway() {
            // given
            var a = rig.client("a");
            rig.stable(a);
            var b = rig.client("b").joins();

            // when
            rig.step(new GroupEvent.Resign());

            // then
            assertThat(b.join.error()).isEqualTo(Errors.NOT_COORDINATOR);
        }
    }
}
