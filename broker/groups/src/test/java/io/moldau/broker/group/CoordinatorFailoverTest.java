package io.moldau.broker.group;

import static io.moldau.broker.group.ClassicGroupClient.resultOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.group.common.GroupView;
import io.moldau.metadata.MetadataCommand.FenceNode;
import io.moldau.metadata.Outcome;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Two nodes that share one metadata store. Node 1 leads every partition of `__consumer_offsets`
/// until it is fenced, then node 2.
class CoordinatorFailoverTest {
    private static final long WEEK_MS = TimeUnit.DAYS.toMillis(7);

    @AutoClose private final GroupCoordinatorFixture fixture = new GroupCoordinatorFixture(2, 3);
    private final InMemoryMetadataStore store = fixture.store;

    private final GroupCoordinator first = fixture.start(1);
    private final GroupCoordinator second = fixture.start(2);

    private ClassicGroupClient atFirst() {
        return fixture.client(first);
    }

    private ClassicGroupClient atSecond() {
        return fixture.client(second);
    }

    @Test
    void membersKeepGenerationAndAssignment() {
        // given
        var member = atFirst().joinAndSync("orders");

        // when
        store.fence(1);
        var heartbeat = resultOf(atSecond().heartbeat("orders", member));
        var synced = resultOf(atSecond().sync("orders", member));

        // then
        assertThat(heartbeat.error()).isEqualTo(Errors.NONE);
        assertThat(synced.error()).isEqualTo(Errors.NONE);
        assertThat(synced.assignment().toStringUtf8()).isEqualTo("all partitions");
        assertThat(resultOf(second.describe("orders")).orElseThrow().state()).isEqualTo("Stable");
    }

    @Test
    void membersThatDoNotReconnectExpireAtTheNewCoordinator() {
        // given
        var joined = resultOf(atFirst().join("orders", 6_000));
        resultOf(atFirst().sync("orders", joined));

        // when
        store.fence(1);

        // then
        await().atMost(20, TimeUnit.SECONDS)
                .until(() -> store.image().group("orders").members().isEmpty());
    }

    @Test
    void pendingRequestsFailImmediately() {
        // given
        atFirst().joinAndSync("orders");
        var pendingJoin = atFirst().join("orders", 10_000);
        await().until(() -> state(first, "orders").equals("PreparingRebalance"));

        // when
        store.fence(1);

        // then
        assertThat(resultOf(pendingJoin).error()).isEqualTo(Errors.NOT_COORDINATOR);
    }

    @Test
    void aDeposedCoordinatorServesNoRequests() {
        // given
        var member = atFirst().joinAndSync("orders");

        // when
        store.fence(1);

        // then
        assertThatThrownBy(() -> resultOf(atFirst().heartbeat("orders", member)))
                .hasCauseInstanceOf(NotCoordinatorException.class);
        assertThat(first.coordinates("orders")).isFalse();
        assertThat(resultOf(first.list())).isEmpty();
        assertThatThrownBy(() -> resultOf(first.delete("orders")))
                .hasCauseInstanceOf(NotCoordinatorException.class);
        assertThat(resultOf(second.list()))
                .extracting(GroupView::groupId)
                .containsExactly("orders");
    }

    /// The commit is in flight during the leader change. The member must retry it at the new
    /// coordinator.
    @Test
    void aValidatedCommitOfADeposedCoordinatorIsRejected() {
        // given
        var member = atFirst().joinAndSync("orders");
        store.hold();
        var commit = atFirst().commit("orders", 42, -1, member.memberId(), member.generation());
        await().until(() -> store.heldCount() == 1);

        // when
        store.apply(new FenceNode(1, store.image().node(1).nodeEpoch()));
        store.release();

        // then
        assertThat(((Outcome.Rejected) resultOf(commit)).error()).isEqualTo(Errors.NOT_COORDINATOR);
        assertThat(store.offsets().all("orders")).isEmpty();
    }

    @Test
    void aDeposedCoordinatorDoesNotSendItsAssignment() {
        // given
        var joined = resultOf(atFirst().join("orders", 10_000));
        store.hold();
        var sync = atFirst().sync("orders", joined);
        await().until(() -> store.heldCount() == 1);

        // when
        store.apply(new FenceNode(1, store.image().node(1).nodeEpoch()));
        store.release();

        // then
        assertThat(resultOf(sync).error()).isEqualTo(Errors.NOT_COORDINATOR);
        assertThat(store.image().group("orders").members()).isEmpty();
    }

    /// Found by the simulation, seed 6071883: a node that was partitioned during the failover did
    /// not know the members that had joined at the new coordinator, and fenced them when they
    /// reached it.
    @Test
    void aStaleCoordinatorFencesNoMember() {
        // given
        var member = atFirst().joinAndSync("orders");
        store.hold();
        var heartbeat = atFirst().heartbeat("elsewhere", member);
        var commit = atFirst().commit("orders", 42, -1, member.memberId(), member.generation() + 1);
        await().until(() -> store.heldCount() == 2);

        // when
        store.apply(new FenceNode(1, store.image().node(1).nodeEpoch()));
        store.release();

        // then
        assertThatThrownBy(() -> resultOf(heartbeat))
                .hasCauseInstanceOf(NotCoordinatorException.class);
        assertThat(((Outcome.Rejected) resultOf(commit)).error()).isEqualTo(Errors.NOT_COORDINATOR);
    }

    /// Classic bug 14, redpanda#17260: the new coordinator returned offsets without their leader
    /// epoch, so consumers did not detect log truncation.
    @Test
    void committedOffsetsKeepTheirLeaderEpoch() {
        // given
        var member = atFirst().joinAndSync("orders");
        resultOf(atFirst().commit("orders", 42, 7, member.memberId(), member.generation()));

        // when
        store.fence(1);

        // then
        assertThat(second.coordinates("orders")).isTrue();
        assertThat(store.offsets().get("orders", "t", 0).offset()).isEqualTo(42);
        assertThat(store.offsets().get("orders", "t", 0).leaderEpoch()).isEqualTo(7);
    }

    /// Classic bug 15, KAFKA-13636, at a coordinator whose knowledge of the group predates a
    /// failover.
    @Test
    void offsetsDoNotExpireWhileTheGroupRebalancesElsewhere() {
        // given
        var member = atFirst().joinAndSync("orders");
        resultOf(atFirst().commit("orders", 42, -1, member.memberId(), member.generation()));
        store.fence(1);
        var newMember = atSecond().join("orders", 10_000);
        await().until(() -> state(second, "orders").equals("PreparingRebalance"));

        // when
        fixture.expireOffsets(2 * WEEK_MS, second, first);

        // then
        assertThat(newMember).isNotDone();
        assertThat(store.offsets().all("orders")).hasSize(1);
    }

    @Test
    void aReelectedCoordinatorReloadsTheGroup() {
        // given
        var member = atFirst().joinAndSync("orders");
        store.fence(1);
        resultOf(atSecond().leave("orders", member.memberId()));
        await().until(() -> store.image().group("orders").members().isEmpty());

        // when
        store.restoreLeader(1, 2);

        // then
        assertThat(resultOf(atFirst().heartbeat("orders", member)).error())
                .isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(state(first, "orders")).isEqualTo("Empty");
    }

    @Test
    void aRestartedNodeCoordinatesNoGroupBeforeItRegisters() {
        // given
        atFirst().joinAndSync("orders");

        // when
        var restarted = fixture.create(1, GroupCoordinatorFixture.SETTINGS);

        // then
        assertThat(restarted.coordinates("orders")).isFalse();
        assertThatThrownBy(() -> resultOf(restarted.describe("orders")))
                .hasCauseInstanceOf(NotCoordinatorException.class);
        restarted.close();
    }

    private static String state(GroupCoordinator groups, String group) {
        return resultOf(groups.describe(group)).map(GroupView::state).orElse("");
    }
}
