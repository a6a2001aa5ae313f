package io.moldau.broker.group;

import static io.moldau.broker.group.ClassicGroupClient.resultOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.group.classic.GroupResponse.HeartbeatResult;
import io.moldau.broker.group.classic.GroupResponse.JoinGroupResult;
import io.moldau.broker.group.classic.GroupResponse.LeaveGroupResult;
import io.moldau.broker.group.classic.GroupResponse.SyncGroupResult;
import io.moldau.broker.group.common.GroupView;
import io.moldau.broker.group.consumer.ConsumerGroupSettings;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.TopicPartitions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.protocol.Errors;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class GroupCoordinatorTest {
    private static final long WEEK_MS = TimeUnit.DAYS.toMillis(7);

    @AutoClose private final GroupCoordinatorFixture fixture = new GroupCoordinatorFixture(1, 3);
    private final InMemoryMetadataStore store = fixture.store;

    private GroupCoordinator groups = fixture.start(1);

    /// Restarts the coordinator from the state in the store.
    private void restart() {
        groups.close();
        groups = fixture.start(1);
    }

    // ---- members ----

    @Test
    void membersReceiveAnAssignmentOnceItIsDurable() {
        // given
        var joined = resultOf(join("orders", 10_000));
        store.hold();

        // when
        var synced = sync("orders", joined);
        await().until(() -> store.heldCount() == 1);
        boolean respondedBefore = synced.isDone();
        store.release();

        // then
        assertThat(respondedBefore).isFalse();
        assertThat(resultOf(synced).assignment().toStringUtf8()).isEqualTo("all partitions");
        assertThat(store.image().group("orders").members()).hasSize(1);
    }

    @Test
    void membersContinueAfterARestart() {
        // given
        var joined = resultOf(join("orders", 10_000));
        resultOf(sync("orders", joined));

        // when
        restart();

        // then
        assertThat(resultOf(heartbeat("orders", joined)).error()).isEqualTo(Errors.NONE);
    }

    @Test
    void membersThatDoNotReconnectAfterARestartExpire() {
        // given
        var settings =
                new GroupCoordinatorSettings(
                        1,
                        10_000,
                        0,
                        10,
                        4_096,
                        WEEK_MS,
                        true,
                        WEEK_MS,
                        ConsumerGroupSettings.defaults(),
                        GroupCoordinatorSettings.defaults().maxBytes());
        groups = fixture.create(1, settings);
        groups.start();
        resultOf(sync("orders", resultOf(join("orders", 300))));
        groups.close();

        // when
        groups = fixture.create(1, settings);
        groups.start();

        // then
        await().atMost(Duration.ofSeconds(10))
                .until(() -> store.image().group("orders").members().isEmpty());
    }

    @Test
    void pendingRequestsFailOnShutdown() {
        // given
        var joined = resultOf(join("orders", 10_000));
        resultOf(sync("orders", joined));
        var second = join("orders", 10_000);
        awaitState("orders", "PreparingRebalance");

        // when
        groups.close();

        // then
        assertThat(resultOf(second).error()).isEqualTo(Errors.NOT_COORDINATOR);
        assertThatThrownBy(() -> resultOf(heartbeat("orders", joined)))
                .hasCauseInstanceOf(CoordinatorNotAvailableException.class);
    }

    /// The group's state in the store is stale while a save is in flight.
    @Test
    void aGroupIsNotReloadedWhileASaveIsInFlight() {
        // given
        var joined = resultOf(join("orders", 10_000));
        resultOf(sync("orders", joined));
        store.hold();

        // when
        resultOf(leave("orders", joined.memberId()));
        var described = resultOf(groups.describe("orders")).orElseThrow();
        store.release();

        // then
        assertThat(described.state()).isEqualTo("Empty");
    }

    /// Found by the simulation, seed 3001496: after a save with an unknown outcome the coordinator
    /// reloaded the older state from the store, and the generation decreased.
    @Test
    void aGroupIsNotReloadedAfterASaveWithUnknownOutcome() {
        // given
        var joined = resultOf(join("orders", 10_000));
        resultOf(sync("orders", joined));
        store.hold();
        resultOf(leave("orders", joined.memberId()));

        // when
        store.failInFlight();
        fixture.awaitTasks();
        var described = resultOf(groups.describe("orders")).orElseThrow();
        store.release();

        // then
        assertThat(described.state()).isEqualTo("Empty");
    }

    /// Found by the simulation, seed 30015231: the coordinator reloaded the members that were still
    /// in the store, and they committed offsets to a group that was deleted a moment later.
    @Test
    void membersAreNotRestoredAfterADeletionWithUnknownOutcome() {
        // given
        var joined = resultOf(join("orders", 10_000));
        resultOf(sync("orders", joined));
        store.hold();
        resultOf(leave("orders", joined.memberId()));
        var deleted = groups.delete("orders");
        await().until(() -> store.heldCount() == 2);

        // when
        store.failInFlight();
        resultOf(deleted);
        var response = resultOf(heartbeat("orders", joined));
        store.release();

        // then
        assertThat(response.error()).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
        await().atMost(Duration.ofSeconds(10))
                .until(() -> resultOf(groups.describe("orders")).isEmpty());
        assertThat(resultOf(join("orders", 10_000)).generation()).isEqualTo(1);
    }

    @Test
    void aLostSaveIsRetried() {
        // given
        var joined = resultOf(join("orders", 10_000));
        resultOf(sync("orders", joined));
        store.hold();
        resultOf(leave("orders", joined.memberId()));
        await().until(() -> store.heldCount() == 1);

        // when
        store.dropInFlight();
        store.release();

        // then
        await().atMost(Duration.ofSeconds(10))
                .until(() -> store.image().group("orders").members().isEmpty());
        assertThat(store.image().group("orders").generation()).isEqualTo(2);
    }

    @Test
    void groupsAreIndependent() {
        // given
        var members =
                List.of("a", "b", "c", "d").stream()
                        .map(group -> Map.entry(group, resultOf(join(group, 10_000))))
                        .toList();

        // when
        members.forEach(member -> resultOf(sync(member.getKey(), member.getValue())));

        // then
        assertThat(members)
                .allSatisfy(member ->
                        assertThat(resultOf(heartbeat(member.getKey(), member.getValue())))
                                .isEqualTo(new HeartbeatResult(Errors.NONE)));
    }

    // ---- commits ----

    @Test
    void aCommitIsAcknowledgedOnceItIsApplied() {
        // given
        resultOf(commit("simple", 41, "", -1));
        store.hold();

        // when
        var committed = commit("simple", 42, "", -1);
        await().until(() -> store.heldCount() == 1);
        boolean respondedBefore = committed.isDone();
        store.release();

        // then
        assertThat(respondedBefore).isFalse();
        assertThat(resultOf(committed)).isInstanceOf(Outcome.Accepted.class);
        assertThat(store.offsets().get("simple", "t", 0).offset()).isEqualTo(42);
    }

    @Test
    void aCommitWithAGenerationIsRejectedForAnUnknownGroup() {
        // when
        var outcome = resultOf(commit("unknown", 42, "member", 3));

        // then
        assertThat(error(outcome)).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
        assertThat(store.offsets().all("unknown")).isEmpty();
    }

    @Test
    void anUnknownMemberCannotCommitToAGroupThatOnlyHasOffsets() {
        // given
        resultOf(commit("simple", 42, "", -1));

        // when
        var outcome = resultOf(commit("simple", 43, "member", 3));

        // then
        assertThat(error(outcome)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    }

    @Test
    void committedOffsetsOutliveMembersAndRestarts() {
        // given
        var joined = resultOf(join("orders", 10_000));
        resultOf(sync("orders", joined));
        resultOf(commit("orders", 42, joined.memberId(), joined.generation()));
        resultOf(leave("orders", joined.memberId()));

        // when
        restart();

        // then
        assertThat(store.offsets().get("orders", "t", 0).offset()).isEqualTo(42);
        assertThat(resultOf(groups.describe("orders")).orElseThrow().state()).isEqualTo("Empty");
    }

    /// It has unloaded its groups with commands in flight, so it would decide from stale metadata.
    @Test
    void aClosedCoordinatorExpiresNothing() {
        // given
        var joined = resultOf(join("orders", 10_000));
        resultOf(sync("orders", joined));
        resultOf(commit("orders", 42, joined.memberId(), joined.generation()));
        resultOf(leave("orders", joined.memberId()));
        groups.close();

        // when
        fixture.expireOffsets(2 * WEEK_MS, groups);

        // then
        assertThat(store.offsets().get("orders", "t", 0)).isNotNull();
    }

    // ---- administration ----

    @Test
    void listsEveryGroupThatHasMembersStateOrOffsets() {
        // given
        resultOf(sync("stable", resultOf(join("stable", 10_000))));
        var gone = resultOf(join("gone", 10_000));
        resultOf(sync("gone", gone));
        resultOf(leave("gone", gone.memberId()));
        await().until(() -> store.image().group("gone").members().isEmpty());
        resultOf(commit("simple", 1, "", -1));

        // when
        var listed = resultOf(groups.list());

        // then
        assertThat(listed)
                .extracting(GroupView::groupId, GroupView::state, GroupView::protocolType)
                .containsExactlyInAnyOrder(
                        Tuple.tuple("stable", "Stable", "consumer"),
                        Tuple.tuple("gone", "Empty", "consumer"),
                        Tuple.tuple("simple", "Empty", ""));
    }

    @Test
    void aHeartbeatDoesNotCreateAGroup() {
        // given
        resultOf(heartbeat("unknown", JoinGroupResult.rejected(Errors.NONE, "x")));

        // when
        var described = resultOf(groups.describe("unknown"));

        // then
        assertThat(described).isEmpty();
        assertThat(resultOf(groups.list())).isEmpty();
    }

    @Test
    void deletesAnEmptyGroupWithItsOffsets() {
        // given
        var joined = resultOf(join("orders", 10_000));
        resultOf(sync("orders", joined));
        resultOf(commit("orders", 42, joined.memberId(), joined.generation()));

        // when
        var withMembers = resultOf(groups.delete("orders"));
        resultOf(leave("orders", joined.memberId()));
        var empty = resultOf(groups.delete("orders"));

        // then
        assertThat(withMembers).isEqualTo(Errors.NON_EMPTY_GROUP);
        assertThat(empty).isEqualTo(Errors.NONE);
        assertThat(store.image().group("orders")).isNull();
        assertThat(store.offsets().all("orders")).isEmpty();
        assertThat(resultOf(groups.delete("orders"))).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
    }

    @Test
    void aDeletedGroupCanBeCreatedAgain() {
        // given
        resultOf(commit("orders", 42, "", -1));
        resultOf(groups.delete("orders"));

        // when
        var joined = resultOf(join("orders", 10_000));

        // then
        assertThat(joined.error()).isEqualTo(Errors.NONE);
        assertThat(joined.generation()).isEqualTo(1);
    }

    @Test
    void offsetsOfASubscribedTopicAreNotDeleted() {
        // given
        store.withTopic("u", 1);
        var joined = resultOf(join("orders", 10_000));
        resultOf(sync("orders", joined));
        resultOf(commit("orders", 42, joined.memberId(), joined.generation()));

        // when
        var errors =
                resultOf(
                        groups.deleteOffsets(
                                "orders",
                                List.of(
                                        new TopicPartitions("t", List.of(0)),
                                        new TopicPartitions("u", List.of(0)))));

        // then
        assertThat(errors)
                .containsEntry("t", Errors.GROUP_SUBSCRIBED_TO_TOPIC)
                .containsEntry("u", Errors.NONE);
        assertThat(store.offsets().get("orders", "t", 0).offset()).isEqualTo(42);
    }

    // ---- requests ----

    private void awaitState(String group, String state) {
        await().until(() -> resultOf(groups.describe(group)).orElseThrow().state().equals(state));
    }

    private ClassicGroupClient client() {
        return fixture.client(groups);
    }

    private CompletableFuture<JoinGroupResult> join(String group, int sessionMs) {
        return client().join(group, sessionMs);
    }

    private CompletableFuture<SyncGroupResult> sync(String group, JoinGroupResult joined) {
        return client().sync(group, joined);
    }

    private CompletableFuture<HeartbeatResult> heartbeat(String group, JoinGroupResult joined) {
        return client().heartbeat(group, joined);
    }

    private CompletableFuture<LeaveGroupResult> leave(String group, String memberId) {
        return client().leave(group, memberId);
    }

    private CompletableFuture<Outcome> commit(
            String group, long offset, String memberId, int generation) {
        return client().commit(group, offset, -1, memberId, generation);
    }

    private static Errors error(Outcome outcome) {
        return ((Outcome.Rejected) outcome).error();
    }
}
