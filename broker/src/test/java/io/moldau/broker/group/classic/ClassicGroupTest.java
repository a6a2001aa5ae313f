package io.moldau.broker.group.classic;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.GroupCoordinatorSettings;
import io.moldau.broker.group.classic.ClassicGroupFixture.RecordingCaller;
import io.moldau.broker.group.classic.GroupEvent.LeavingMember;
import io.moldau.broker.group.classic.GroupResponse.JoinedMember;
import io.moldau.broker.group.history.RebalanceReason;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class ClassicGroupTest {
    private final ClassicGroupFixture fixture = ClassicGroupFixture.withoutInitialDelay();

    @Nested
    class Joining {
        @Test
        void aNewMemberGetsItsIdFirstAndJoinsWithTheSecondRequest() {
            // given
            var a = fixture.client("a");

            // when
            var first = a.sendJoin();
            a.adoptMemberId();
            var second = a.sendJoin();

            // then
            assertThat(first.error()).isEqualTo(Errors.MEMBER_ID_REQUIRED);
            assertThat(a.memberId).isEqualTo("a-1");
            assertThat(second.error()).isEqualTo(Errors.NONE);
            assertThat(second.as(GroupResponse.JoinGroupResult.class).memberId()).isEqualTo("a-1");
        }

        @Test
        void anOldClientJoinsWithItsFirstRequest() {
            // given
            var a = fixture.client("a");
            a.requiresKnownMemberId = false;

            // when
            a.sendJoin();

            // then
            assertThat(a.join.error()).isEqualTo(Errors.NONE);
            assertThat(a.generation()).isEqualTo(1);
        }

        @Test
        void anUnusedMemberIdExpires() {
            // given
            var a = fixture.client("a");
            a.sendJoin();
            a.adoptMemberId();

            // when
            fixture.advance(ClassicGroupFixture.SESSION_MS);
            a.sendJoin();

            // then
            assertThat(a.join.error()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        }

        @Test
        void theFirstMemberIsTheLeaderAndReceivesAllMembers() {
            // when
            var a = fixture.client("a").joins();

            // then
            assertThat(a.isLeader()).isTrue();
            assertThat(a.joined().protocolName()).contains("range");
            assertThat(a.joined().members())
                    .containsExactly(
                            new JoinedMember(
                                    "a-1",
                                    Optional.empty(),
                                    ClassicGroupFixture.subscription("t")));
        }

        @Test
        void aFollowerDoesNotReceiveTheMembers() {
            // given
            var a = fixture.client("a");
            var b = fixture.client("b");

            // when
            fixture.stable(a, b);

            // then
            assertThat(b.isLeader()).isFalse();
            assertThat(b.joined().leaderId()).isEqualTo(a.memberId);
            assertThat(b.joined().members()).isEmpty();
            assertThat(a.joined().members()).hasSize(2);
        }

        @Test
        void anUnknownMemberIdIsRejected() {
            // given
            var a = fixture.client("a");
            a.memberId = "made-up";

            // when
            a.sendJoin();

            // then
            assertThat(a.join.error()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
            assertThat(a.joined().memberId()).isEqualTo("made-up");
        }

        @Test
        void aSessionTimeoutOutOfBoundsIsRejected() {
            // given
            var tooShort = fixture.client("hasty");
            tooShort.sessionMs = 5_999;
            var tooLong = fixture.client("slow");
            tooLong.sessionMs = 1_800_001;

            // when
            tooShort.sendJoin();
            tooLong.sendJoin();

            // then
            assertThat(tooShort.join.error()).isEqualTo(Errors.INVALID_SESSION_TIMEOUT);
            assertThat(tooLong.join.error()).isEqualTo(Errors.INVALID_SESSION_TIMEOUT);
        }

        @Test
        void aMemberWithoutACommonProtocolIsRejected() {
            // given
            fixture.stable(fixture.client("a").withProtocols("range"));
            var other = fixture.client("other").withProtocols("sticky");
            var connect = fixture.client("connect").withProtocols("range");
            connect.protocolType = "connect";

            // when
            other.sendJoin();
            connect.sendJoin();

            // then
            assertThat(other.join.error()).isEqualTo(Errors.INCONSISTENT_GROUP_PROTOCOL);
            assertThat(connect.join.error()).isEqualTo(Errors.INCONSISTENT_GROUP_PROTOCOL);
        }

        @Test
        void aMemberWithoutAnyProtocolIsRejected() {
            // given
            var a = fixture.client("a").withProtocols();

            // when
            a.sendJoin();

            // then
            assertThat(a.join.error()).isEqualTo(Errors.INCONSISTENT_GROUP_PROTOCOL);
        }

        @Test
        void aGroupWithoutMembersMayChangeItsProtocolType() {
            // given
            var a = fixture.client("a");
            fixture.stable(a);
            a.leaves("");
            var worker = fixture.client("worker").withProtocols("eager");
            worker.protocolType = "connect";

            // when
            worker.joins();

            // then
            assertThat(worker.joined().protocolType()).contains("connect");
        }

        @Test
        void aFullGroupRejectsNewMembers() {
            // given
            var small =
                    new ClassicGroupFixture(
                            GroupCoordinatorSettings.defaults()
                                    .withInitialRebalanceDelayMs(0)
                                    .withMaxSize(1));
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
        void oversizedMetadataIsRejected() {
            // given
            var a = fixture.client("a");
            a.protocols.put("range", ByteString.copyFrom(new byte[2_000_000]));

            // when
            a.sendJoin();

            // then
            assertThat(a.join.error()).isEqualTo(Errors.MESSAGE_TOO_LARGE);
        }
    }

    @Nested
    class SelectedProtocol {
        @Test
        void isSupportedByAllMembers() {
            // given
            var spring = fixture.client("spring").withProtocols("range", "cooperative-sticky");
            var python = fixture.client("python").withProtocols("roundrobin", "range");

            // when
            fixture.stable(spring, python);

            // then
            assertThat(spring.joined().protocolName()).contains("range");
            assertThat(python.joined().protocolName()).contains("range");
        }

        @Test
        void isPreferredByMostMembers() {
            // given
            var a = fixture.client("a").withProtocols("range", "sticky");
            var b = fixture.client("b").withProtocols("sticky", "range");
            var c = fixture.client("c").withProtocols("sticky", "range");

            // when
            fixture.stable(a, b, c);

            // then
            assertThat(a.joined().protocolName()).contains("sticky");
        }

        @Test
        void determinesTheMetadataThatTheLeaderReceives() {
            // given
            var a = fixture.client("a").withProtocols("range", "sticky");
            a.protocols.put(
                    "sticky", ClassicGroupFixture.subscription("t", "only in sticky metadata"));
            var b = fixture.client("b").withProtocols("sticky");

            // when
            fixture.stable(a, b);

            // then
            assertThat(a.joined().members().getFirst().metadata())
                    .isEqualTo(a.protocols.get("sticky"));
        }
    }

    @Nested
    class InitialDelay {
        private final ClassicGroupFixture delayed =
                new ClassicGroupFixture(GroupCoordinatorSettings.defaults()); // 3 s

        @Test
        void theFirstGenerationWaitsForMoreMembers() {
            // given
            var a = delayed.client("a").joins();

            // when
            delayed.advance(2_999);
            boolean waitedBefore = a.join.isPending();
            delayed.advance(1);

            // then
            assertThat(waitedBefore).isTrue();
            assertThat(a.join.error()).isEqualTo(Errors.NONE);
        }

        @Test
        void aNewMemberExtendsTheDelay() {
            // given
            var a = delayed.client("a").joins();
            delayed.advance(2_000);
            var b = delayed.client("b").joins();

            // when
            delayed.advance(3_999);
            boolean waitedBefore = a.join.isPending();
            delayed.advance(1);

            // then
            assertThat(waitedBefore).isTrue();
            assertThat(a.generation()).isEqualTo(1);
            assertThat(b.generation()).isEqualTo(1);
        }

        @Test
        void newMembersDoNotExtendTheDelayBeyondTheRebalanceTimeout() {
            // given
            var a = delayed.client("a").withRebalanceMs(7_000).joins();

            // when
            for (int i = 0; i < 6; i++) {
                delayed.advance(1_000);
                delayed.client("b" + i).joins();
            }
            boolean waitedBefore = a.join.isPending();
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
        void aMemberThatLeavesDuringTheDelayIsNotInTheGeneration() {
            // given
            var a = delayed.client("a");
            a.sendJoin();
            a.adoptMemberId();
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

    @Nested
    class Sessions {
        @Test
        void heartbeatsKeepAMemberAlive() {
            // given
            var a = fixture.client("a");
            fixture.stable(a);

            // when
            for (int i = 0; i < 10; i++) {
                fixture.advance(ClassicGroupFixture.SESSION_MS - 1);
                a.heartbeats();
            }

            // then
            assertThat(a.heartbeats()).isEqualTo(Errors.NONE);
        }

        @Test
        void commitsKeepAMemberAlive() {
            // given
            var a = fixture.client("a");
            fixture.stable(a);

            // when
            for (int i = 0; i < 10; i++) {
                fixture.advance(ClassicGroupFixture.SESSION_MS - 1);
                a.commits();
            }

            // then
            assertThat(a.heartbeats()).isEqualTo(Errors.NONE);
        }

        @Test
        void aSessionTimeoutRemovesTheMember() {
            // given
            var a = fixture.client("a");
            var b = fixture.client("b");
            b.sessionMs = 60_000;
            fixture.stable(a, b);

            // when
            fixture.advance(ClassicGroupFixture.SESSION_MS);

            // then
            assertThat(a.heartbeats()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
            assertThat(b.heartbeats()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
        }

        @Test
        void aSessionTimeoutIsReportedAsTheReason() {
            // given
            var a = fixture.client("a");
            fixture.stable(a);

            // when
            fixture.advance(ClassicGroupFixture.SESSION_MS);

            // then
            assertThat(fixture.rebalances.getLast().reasons())
                    .extracting(RebalanceReason::text)
                    .containsExactly(
                            "a-1 (client a /127.0.0.1) timed out: no heartbeat for 10000 ms");
        }

        @Test
        void aMemberWithAPendingJoinDoesNotTimeOut() {
            // given
            var a = fixture.client("a");
            var b = fixture.client("b");
            b.sessionMs = 50_000;
            fixture.stable(a, b);
            a.subscribedTo("t", "u").joins();

            // when
            fixture.advance(ClassicGroupFixture.SESSION_MS * 4);

            // then
            assertThat(a.join.isPending()).isTrue();
        }

        @Test
        void aNewMemberMustRejoinAfterFiveMinutes() {
            // given
            var slow = fixture.client("slow").withRebalanceMs(3_000_000);
            slow.sessionMs = 1_800_000;
            fixture.stable(slow);
            var b = fixture.client("b").joins();

            // when
            fixture.advance(5 * 60_000);

            // then
            assertThat(b.join.error()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        }

        @Test
        void twoSimultaneousTimeoutsCauseOneRebalance() {
            // given
            fixture.stable(fixture.client("a"), fixture.client("b"));
            int before = fixture.group.generation();

            // when
            fixture.advance(ClassicGroupFixture.SESSION_MS);

            // then
            assertThat(fixture.group.stateName()).isEqualTo("Empty");
            assertThat(fixture.group.generation()).isEqualTo(before + 1);
        }

        @Test
        void aHeartbeatWithAWrongGenerationIsRejected() {
            // given
            var a = fixture.client("a");
            fixture.stable(a);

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
            var a = fixture.client("a").joins();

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
        void aMemberThatLeavesWithAPendingJoinDoesNotBlockTheRebalance() {
            // given
            var a = fixture.client("a");
            var b = fixture.client("b");
            fixture.stable(a, b);
            var c = fixture.client("c");
            c.sendJoin();
            c.adoptMemberId();
            c.sendJoin();

            // when
            c.leaves("");
            a.joins();
            b.joins();

            // then
            assertThat(a.join.isPending()).isFalse();
            assertThat(b.generation()).isEqualTo(a.generation()).isGreaterThan(1);
        }

        @Test
        void triggersARebalanceOfTheRemainingMembers() {
            // given
            var a = fixture.client("a");
            var b = fixture.client("b");
            fixture.stable(a, b);

            // when
            var error = a.leaves("done");

            // then
            assertThat(error).isEqualTo(Errors.NONE);
            assertThat(b.heartbeats()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
            b.joins();
            assertThat(b.isLeader()).isTrue();
            assertThat(fixture.rebalances.getLast().reasons())
                    .extracting(RebalanceReason::text)
                    .contains("a-1 (client a /127.0.0.1) left: done");
        }

        @Test
        void theEmptyGroupIsSavedWhenTheLastMemberLeaves() {
            // given
            var a = fixture.client("a");
            fixture.stable(a);

            // when
            a.leaves("");

            // then
            assertThat(fixture.group.stateName()).isEqualTo("Empty");
            assertThat(fixture.saved.getLast().members()).isEmpty();
            assertThat(fixture.saved.getLast().generation()).isEqualTo(2);
            assertThat(fixture.saved.getLast().stateTimestampMs()).isEqualTo(fixture.nowMs);
        }

        @Test
        void anUnknownMemberCannotLeave() {
            // given
            var a = fixture.client("a");
            fixture.stable(a);
            a.memberId = "made-up";

            // when
            var error = a.leaves("");

            // then
            assertThat(error).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        }

        @Test
        void aBatchLeaveReturnsAnErrorCodePerMember() {
            // given
            var a = fixture.client("a");
            var b = fixture.staticClient("b");
            fixture.stable(a, b);
            var request = new RecordingCaller();

            // when
            fixture.step(
                    new GroupEvent.Leave(
                            request,
                            List.of(
                                    new LeavingMember(a.memberId, Optional.empty(), ""),
                                    new LeavingMember("", Optional.of("b"), ""),
                                    new LeavingMember("made-up", Optional.empty(), ""),
                                    new LeavingMember("", Optional.of("made-up"), ""))));

            // then
            assertThat(request.as(GroupResponse.LeaveGroupResult.class).members())
                    .extracting(GroupResponse.MemberLeaveResult::error)
                    .containsExactly(
                            Errors.NONE,
                            Errors.NONE,
                            Errors.UNKNOWN_MEMBER_ID,
                            Errors.UNKNOWN_MEMBER_ID);
            assertThat(fixture.group.stateName()).isEqualTo("Empty");
        }

        @Test
        void aPendingMemberCanLeave() {
            // given
            var a = fixture.client("a");
            a.sendJoin();
            a.adoptMemberId();

            // when
            var error = a.leaves("");

            // then
            assertThat(error).isEqualTo(Errors.NONE);
            assertThat(a.sendJoin().error()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        }

        @Test
        void leavingDuringARebalanceCompletesTheJoinPhase() {
            // given
            var a = fixture.client("a");
            var b = fixture.client("b");
            fixture.stable(a, b);
            var c = fixture.client("c").joins();
            a.joins();

            // when
            b.leaves("");

            // then
            assertThat(c.join.error()).isEqualTo(Errors.NONE);
            assertThat(fixture.group.members()).hasSize(2);
        }
    }

    @Nested
    class Committing {
        @Test
        void requiresAMemberOfTheCurrentGeneration() {
            // given
            var a = fixture.client("a");
            fixture.stable(a);

            // then
            assertThat(a.commits()).isEqualTo(Errors.NONE);
            assertThat(commit("made-up", 1)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
            assertThat(commit(a.memberId, 7)).isEqualTo(Errors.ILLEGAL_GENERATION);
            assertThat(commit("", -1)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        }

        @Test
        void isAllowedDuringTheJoinPhase() {
            // given
            var a = fixture.client("a");
            fixture.stable(a);
            fixture.client("b").joins();

            // when
            var error = a.commits();

            // then
            assertThat(error).isEqualTo(Errors.NONE);
        }

        @Test
        void inATransactionDoesNotWaitForTheAssignment() {
            // given
            var a = fixture.client("a").joins();
            var commit =
                    new CommitOffsets(fixture.group.groupId(), fixture.nowMs, -1, List.of(), -1);

            // when
            var error =
                    fixture.group.validateTransactionalCommit(
                            commit, a.memberId, Optional.empty(), a.generation(), fixture.nowMs);

            // then
            assertThat(error).isEqualTo(Errors.NONE);
        }

        @Test
        void isRejectedDuringTheSyncPhase() {
            // given
            var a = fixture.client("a").joins();

            // when
            var error = a.commits();

            // then
            assertThat(error).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
        }

        @Test
        void isAllowedWithoutAGenerationInAnEmptyGroup() {
            // then
            assertThat(commit("", -1)).isEqualTo(Errors.NONE);
            assertThat(commit("somebody", -1)).isEqualTo(Errors.NONE);
            assertThat(commit("somebody", 1)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        }

        private Errors commit(String memberId, int generation) {
            return fixture.group.validateCommit(
                    memberId, Optional.empty(), generation, fixture.nowMs);
        }
    }

    @Nested
    class Deleting {
        @Test
        void requiresAnEmptyGroup() {
            // given
            var a = fixture.client("a");
            fixture.stable(a);

            // when
            var withMembers = fixture.group.delete();
            a.leaves("");
            var empty = fixture.group.delete();

            // then
            assertThat(withMembers).isEqualTo(Errors.NON_EMPTY_GROUP);
            assertThat(empty).isEqualTo(Errors.NONE);
            assertThat(fixture.group.delete()).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
        }

        @Test
        void failsLaterRequestsWithCoordinatorNotAvailable() {
            // given
            var a = fixture.client("a");
            fixture.stable(a);
            a.leaves("");
            fixture.group.delete();

            // then
            assertThat(a.heartbeats(1)).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
            assertThat(a.sendJoin().error()).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
        }

        @Test
        void keepsOffsetsOfSubscribedTopics() {
            // given
            fixture.stable(
                    fixture.client("a").subscribedTo("t"), fixture.client("b").subscribedTo("u"));

            // then
            assertThat(fixture.group.validateOffsetDelete()).isEqualTo(Errors.NONE);
            assertThat(fixture.group.isSubscribedTo("t")).isTrue();
            assertThat(fixture.group.isSubscribedTo("u")).isTrue();
            assertThat(fixture.group.isSubscribedTo("v")).isFalse();
        }

        @Test
        void keepsOffsetsIfTheMembersAreNotConsumers() {
            // given
            var worker = fixture.client("worker");
            worker.protocolType = "connect";
            fixture.stable(worker);

            // then
            assertThat(fixture.group.validateOffsetDelete()).isEqualTo(Errors.NON_EMPTY_GROUP);
        }
    }

    @Nested
    class AfterCoordinatorRestart {
        @Test
        void membersContinueWithoutARebalance() {
            // given
            var a = fixture.client("a");
            var b = fixture.client("b");
            fixture.stable(a, b);

            // when
            fixture.restart();

            // then
            assertThat(a.heartbeats()).isEqualTo(Errors.NONE);
            assertThat(b.commits()).isEqualTo(Errors.NONE);
            b.syncs();
            assertThat(b.assignment()).isEqualTo("assignment of " + b.memberId);
            assertThat(fixture.group.leaderId()).contains(a.memberId);
        }

        @Test
        void sessionsRestart() {
            // given
            var a = fixture.client("a");
            fixture.stable(a);
            fixture.advance(9_000);
            fixture.restart();

            // when
            fixture.advance(9_999);
            var beforeTimeout = a.heartbeats();
            fixture.advance(10_000);

            // then
            assertThat(beforeTimeout).isEqualTo(Errors.NONE);
            assertThat(fixture.group.stateName()).isEqualTo("Empty");
        }

        @Test
        void pendingRequestsFailWithNotCoordinator() {
            // given
            var a = fixture.client("a");
            fixture.stable(a);
            var b = fixture.client("b").joins();

            // when
            fixture.step(new GroupEvent.Resign());

            // then
            assertThat(b.join.error()).isEqualTo(Errors.NOT_COORDINATOR);
        }
    }
}
