package io.moldau.broker.group.classic;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.classic.ClassicGroupFixture.RecordingCaller;
import io.moldau.broker.group.classic.GroupEvent.LeavingMember;
import io.moldau.broker.group.history.RebalanceReason;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/// Session timeouts and LeaveGroup requests of a classic group.
class ClassicMemberRemovalTest {
    private final ClassicGroupFixture fixture = ClassicGroupFixture.withoutInitialDelay();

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
}
