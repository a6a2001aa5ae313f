package io.moldau.broker.group.classic;

import static io.moldau.broker.group.GroupSettingsVariants.withInitialRebalanceDelayMs;
import static io.moldau.broker.group.GroupSettingsVariants.withMaxSize;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.GroupCoordinatorSettings;
import io.moldau.broker.group.classic.GroupResponse.JoinedMember;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/// JoinGroup requests of a classic group.
class ClassicJoinTest {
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
                            withMaxSize(
                                    withInitialRebalanceDelayMs(
                                            GroupCoordinatorSettings.defaults(), 0),
                                    1));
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
        // 3 s
        private final ClassicGroupFixture delayed =
                new ClassicGroupFixture(GroupCoordinatorSettings.defaults());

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
}
