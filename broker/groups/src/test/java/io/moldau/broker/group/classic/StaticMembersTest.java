package io.moldau.broker.group.classic;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// Members with a `group.instance.id` (KIP-345).
class StaticMembersTest {
    private final ClassicGroupFixture fixture = ClassicGroupFixture.withoutInitialDelay();

    @Test
    void joinWithTheirFirstRequest() {
        // given
        var a = fixture.staticClient("a");

        // when
        a.sendJoin();

        // then
        assertThat(a.join.error()).isEqualTo(Errors.NONE);
    }

    @Test
    void rejoinAfterARestartWithoutARebalance() {
        // given
        var a = fixture.staticClient("a");
        var b = fixture.staticClient("b");
        fixture.stable(a, b);
        int generation = a.generation();
        var idBefore = b.memberId;

        // when
        b.restarts().syncs();

        // then
        assertThat(b.memberId).isNotEqualTo(idBefore);
        assertThat(b.generation()).isEqualTo(generation);
        assertThat(b.assignment()).isEqualTo("assignment of " + idBefore);
        assertThat(a.heartbeats()).isEqualTo(Errors.NONE);
    }

    @Test
    void receiveTheirNewIdOnlyOnceItIsSaved() {
        // given
        var a = fixture.staticClient("a");
        fixture.stable(a);
        fixture.holdSaves = true;

        // when
        a.restarts();
        boolean waited = a.join.isPending();
        fixture.completeSaves();

        // then
        assertThat(waited).isTrue();
        assertThat(fixture.saved.getLast().members().getFirst().memberId())
                .isEqualTo(a.joined().memberId());
    }

    @Test
    void fenceTheirPreviousMemberId() {
        // given
        var old = fixture.staticClient("a");
        fixture.stable(old);
        var restarted = fixture.staticClient("a");

        // when
        restarted.joins();

        // then
        assertThat(old.heartbeats()).isEqualTo(Errors.FENCED_INSTANCE_ID);
        assertThat(old.commits()).isEqualTo(Errors.FENCED_INSTANCE_ID);
        assertThat(old.leaves("")).isEqualTo(Errors.FENCED_INSTANCE_ID);
        assertThat(old.sendJoin().error()).isEqualTo(Errors.FENCED_INSTANCE_ID);
        assertThat(restarted.heartbeats()).isEqualTo(Errors.NONE);
    }

    @Test
    void fenceAPendingJoinOfTheirPreviousMemberId() {
        // given
        var a = fixture.client("a");
        fixture.stable(a);
        var old = fixture.staticClient("b").joins();
        var restarted = fixture.staticClient("b");

        // when
        restarted.joins();

        // then
        assertThat(old.join.error()).isEqualTo(Errors.FENCED_INSTANCE_ID);
        assertThat(restarted.join.isPending()).isTrue();
    }

    @Test
    void aRestartedLeaderSkipsTheAssignment() {
        // given
        var a = fixture.staticClient("a");
        var b = fixture.staticClient("b");
        fixture.stable(a, b);

        // when
        a.restarts();

        // then
        assertThat(a.isLeader()).isTrue();
        assertThat(a.joined().skipAssignment()).isTrue();
        assertThat(a.joined().members()).hasSize(2);
    }

    @Test
    void aRestartedLeaderWithoutSkipAssignmentReceivesTheOldLeaderId() {
        // given
        var a = fixture.staticClient("a");
        a.supportsSkipAssignment = false;
        fixture.stable(a);
        var idBefore = a.memberId;

        // when
        a.restarts();

        // then
        assertThat(a.joined().leaderId()).isEqualTo(idBefore);
        assertThat(a.isLeader()).isFalse();
        assertThat(a.joined().members()).isEmpty();
    }

    @Test
    void rebalanceWhenTheyRestartWithAnotherSubscription() {
        // given
        var a = fixture.staticClient("a");
        var b = fixture.staticClient("b");
        fixture.stable(a, b);

        // when
        b.subscribedTo("t", "u").restarts();

        // then
        assertThat(b.join.isPending()).isTrue();
        assertThat(a.heartbeats()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
    }

    @Test
    void doNotRebalanceWhenOnlyUserDataChanges() {
        // given
        var a = fixture.staticClient("a");
        a.protocols.put(
                "range",
                ClassicGroupFixture.subscription(ByteString.copyFromUtf8("owned t-0"), "t"));
        fixture.stable(a);
        a.protocols.put("range", ClassicGroupFixture.subscription("t"));

        // when
        a.restarts();

        // then
        assertThat(fixture.group.isStable()).isTrue();
    }

    @Test
    void rebalanceWhenTheyRestartWithAnotherProtocol() {
        // given
        var a = fixture.staticClient("a").withProtocols("range");
        fixture.stable(a);

        // when
        a.withProtocols("sticky", "range").restarts();

        // then
        assertThat(a.joined().protocolName()).contains("sticky");
        assertThat(a.generation()).isEqualTo(2);
    }

    @Test
    void rebalanceWhenTheyRestartDuringTheSyncPhase() {
        // given
        var a = fixture.staticClient("a");
        fixture.stable(a);
        var b = fixture.staticClient("b").joins();
        a.joins();

        // when
        b.restarts();

        // then
        assertThat(b.join.isPending()).isTrue();
        assertThat(fixture.group.stateName()).isEqualTo("PreparingRebalance");
    }

    @Test
    void remainMembersWhenTheyMissARebalance() {
        // given
        var a = fixture.staticClient("a");
        a.sessionMs = 600_000;
        fixture.stable(a);
        var b = fixture.client("b").joins();

        // when
        fixture.advance(ClassicGroupFixture.REBALANCE_MS);

        // then
        b.adoptMemberId();
        assertThat(b.isLeader()).isTrue();
        assertThat(b.joined().members()).hasSize(2);
    }

    @Test
    void areNotExpectedToSyncAGenerationThatTheyMissed() {
        // given
        var a = fixture.staticClient("a");
        a.sessionMs = 600_000;
        fixture.stable(a);
        var b = fixture.client("b");
        b.sessionMs = 600_000;
        b.joins();
        fixture.advance(ClassicGroupFixture.REBALANCE_MS);
        b.syncs();

        // when
        fixture.advance(ClassicGroupFixture.REBALANCE_MS);

        // then
        assertThat(b.heartbeats()).isEqualTo(Errors.NONE);
        assertThat(fixture.group.members()).hasSize(2);
    }

    @Test
    void areNotRemovedForAMissingSyncOfThePreviousGeneration() {
        // given
        var a = fixture.staticClient("a");
        a.sessionMs = 600_000;
        a.joins(); // It never sends SyncGroup.
        var b = fixture.client("b");
        b.sessionMs = 600_000;
        b.joins();
        fixture.advance(ClassicGroupFixture.REBALANCE_MS);
        b.syncs();

        // when
        fixture.advance(ClassicGroupFixture.REBALANCE_MS);

        // then
        assertThat(fixture.group.members()).hasSize(2);
    }

    @Test
    void remainLeaderAfterACoordinatorRestart() {
        // given
        var a = fixture.staticClient("a");
        fixture.stable(a, fixture.staticClient("b"));
        a.restarts();

        // when
        fixture.restart();

        // then
        assertThat(fixture.group.image().leaderId()).isEqualTo(a.memberId);
    }

    @Test
    void areRemovedWhenTheirSessionExpires() {
        // given
        var a = fixture.staticClient("a");
        fixture.stable(a);

        // when
        fixture.advance(ClassicGroupFixture.SESSION_MS);

        // then
        assertThat(fixture.group.stateName()).isEqualTo("Empty");
    }

    @Test
    void extendTheJoinPhaseIfNoMemberHasRejoined() {
        // given
        var a = fixture.staticClient("a");
        a.sessionMs = 600_000;
        var b = fixture.staticClient("b");
        fixture.stable(a, b);

        // when
        fixture.advance(ClassicGroupFixture.REBALANCE_MS + ClassicGroupFixture.SESSION_MS);

        // then
        assertThat(fixture.group.stateName()).isEqualTo("PreparingRebalance");
        assertThat(fixture.group.members()).hasSize(1);
    }

    @Test
    void anUnknownInstanceIsAnUnknownMember() {
        // given
        var a = fixture.client("a");
        fixture.stable(a);
        var unknown = fixture.staticClient("s");
        unknown.memberId = "made-up";

        // when
        unknown.sendJoin();

        // then
        assertThat(unknown.join.error()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    }
}
