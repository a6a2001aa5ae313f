package io.moldau.broker.group.classic;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.MetadataCommand.CommitOffsets;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class ClassicGroupTest {
    private final ClassicGroupFixture fixture = ClassicGroupFixture.withoutInitialDelay();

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
            assertThat(fixture.group.image().leaderId()).isEqualTo(a.memberId);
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
