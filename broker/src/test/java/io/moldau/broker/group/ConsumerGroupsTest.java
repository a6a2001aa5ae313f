package io.moldau.broker.group;

import static io.moldau.broker.group.GroupCalls.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.group.consumer.Answer;
import io.moldau.broker.group.consumer.Heartbeat;
import io.moldau.broker.shard.Shards;
import io.moldau.env.Clock;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Consumer groups on two nodes that share one metadata store. Node 1 is the coordinator until it
/// is fenced, then node 2.
class ConsumerGroupsTest {
    private final Shards shards = Shards.start(2, "test-consumers", Clock.system());
    private final MemoryGroupStore store = new MemoryGroupStore();
    private final GroupCoordinator first = coordinator(1);
    private final GroupCoordinator second = coordinator(2);
    private Uuid topicId;

    private GroupCoordinator coordinator(int node) {
        var settings = GroupSettings.defaults().withInitialRebalanceDelayMs(0);
        var coordinator = new GroupCoordinator(node, shards, store, settings, Clock.system());
        store.onPublished(coordinator);
        return coordinator;
    }

    @BeforeEach
    void start() {
        store.withNode(2).withOffsetsTopic(1, 2);
        topicId = store.withTopic("t", 3);
        first.start();
        second.start();
    }

    @AfterEach
    void close() {
        first.close();
        second.close();
        shards.close();
    }

    private static CompletableFuture<Answer> report(GroupCoordinator at, String id, int epoch) {
        boolean joins = epoch == Heartbeat.JOINING;
        return at.heartbeat(
                "orders",
                new Heartbeat(
                        id,
                        epoch,
                        Optional.empty(),
                        Optional.empty(),
                        joins ? 60_000 : -1,
                        joins ? Optional.of(List.of("t")) : Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        joins ? Optional.of(Set.of()) : Optional.empty(),
                        "client",
                        "/127.0.0.1"));
    }

    private Set<PartitionId> all() {
        return Set.of(
                new PartitionId(topicId, 0),
                new PartitionId(topicId, 1),
                new PartitionId(topicId, 2));
    }

    @Test
    void aMemberIsToldOnlyWhatANewCoordinatorWouldKnow() {
        store.hold();
        var joined = report(first, "anne", Heartbeat.JOINING);
        assertThat(joined).isNotDone();

        store.release();

        assertThat(done(joined).assignment()).contains(all());
        assertThat(store.image().consumerGroup("orders").members().get("anne").partitions())
                .isEqualTo(all());
    }

    @Test
    void whoseChangeNobodyKnowsTheFateOfIsToAskAgain() {
        store.hold();
        var joined = report(first, "anne", Heartbeat.JOINING);
        await().until(() -> store.waiting() > 0);

        store.lose();

        assertThatThrownBy(() -> done(joined))
                .hasCauseInstanceOf(CoordinatorNotAvailableException.class);
        store.release();
        assertThat(done(report(first, "anne", Heartbeat.JOINING)).assignment()).contains(all());
    }

    @Test
    void aGroupGoesByItsOwnSettingsFromTheNextReportOn() {
        int epoch = done(report(first, "anne", Heartbeat.JOINING)).memberEpoch();

        store.apply(
                new AlterConfigs(
                        new ConfigResource(ConfigResource.Type.GROUP, "orders"),
                        List.of(ConfigChange.set("consumer.heartbeat.interval.ms", "7000")),
                        false));

        assertThat(done(report(first, "anne", epoch)).heartbeatIntervalMs()).isEqualTo(7_000);
    }

    @Test
    void membersGoOnAtTheNextCoordinator() {
        int epoch = done(report(first, "anne", Heartbeat.JOINING)).memberEpoch();

        store.fence(1);
        var alive = done(report(second, "anne", epoch));

        assertThat(alive.error()).isEqualTo(Errors.NONE);
        assertThat(alive.memberEpoch()).isEqualTo(epoch);
    }

    /// Clients treat `GROUP_ID_NOT_FOUND` as fatal.
    @Test
    void aCoordinatorThatHasNotHeardOfItsSuccessorMissesNoGroup() {
        // given
        store.hold();
        var reported = report(first, "anne", 3); // It joined at the new coordinator.

        // when
        store.fence(1);
        store.release();

        // then
        assertThatThrownBy(() -> done(reported)).hasCauseInstanceOf(NotCoordinatorException.class);
    }

    /// Found by the simulation, seed 91138364: the new coordinator had assigned the partitions to
    /// another member.
    @Test
    void aCoordinatorThatHasNotHeardOfItsSuccessorGivesNobodyTheirPartitionsBack() {
        // given
        done(report(first, "anne", Heartbeat.JOINING));
        store.hold();
        var again = report(first, "anne", Heartbeat.JOINING); // The new coordinator removed it.

        // when
        store.fence(1);
        store.release();

        // then
        assertThatThrownBy(() -> done(again)).hasCauseInstanceOf(NotCoordinatorException.class);
    }

    @Test
    void whoWasPutOutNeitherCommitsNorFetches() {
        int epoch = done(report(first, "anne", Heartbeat.JOINING)).memberEpoch();
        var calls = new GroupCalls(first, Clock.system(), topicId);
        assertThat(done(calls.commit("orders", 5, 0, "anne", epoch)))
                .isInstanceOf(Outcome.Accepted.class);
        assertThat(done(first.admitFetch("orders", "anne", epoch))).isEqualTo(Errors.NONE);

        done(report(first, "anne", Heartbeat.LEAVING));
        done(report(first, "bert", Heartbeat.JOINING));

        assertThat(((Outcome.Refused) done(calls.commit("orders", 1, 0, "anne", epoch))).error())
                .isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(done(first.admitFetch("orders", "anne", epoch)))
                .isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(store.offsets().get("orders", "t", 0).offset()).isEqualTo(5);
    }

    @Test
    void aGroupWithoutMembersBecomesOneOfTheOtherKind() {
        var calls = new GroupCalls(first, Clock.system(), topicId);
        var classic = calls.settled("orders");
        done(calls.leave("orders", classic.memberId()));

        assertThat(done(report(first, "anne", Heartbeat.JOINING)).error()).isEqualTo(Errors.NONE);
        assertThat(done(first.describe("orders")).orElseThrow().type()).isEqualTo("consumer");
        done(report(first, "anne", Heartbeat.LEAVING));

        calls.settled("orders");
        assertThat(done(first.describe("orders")).orElseThrow().type()).isEqualTo("classic");
        assertThat(store.image().consumerGroups()).isEmpty();
    }

    @Test
    void onlyAGroupWithoutMembersIsDeleted() {
        done(report(first, "anne", Heartbeat.JOINING));
        assertThat(done(first.delete("orders"))).isEqualTo(Errors.NON_EMPTY_GROUP);
        done(report(first, "anne", Heartbeat.LEAVING));

        assertThat(done(first.delete("orders"))).isEqualTo(Errors.NONE);

        assertThat(store.image().consumerGroups()).isEmpty();
        assertThat(done(first.describe("orders"))).isEmpty();
    }

    /// Found by the simulation: a deletion with an unknown outcome was retried, and deleted a group
    /// that had members by then, together with its offsets.
    @Test
    void nobodyJoinsAGroupWhoseDeletionIsUnderWay() {
        // given
        done(report(first, "anne", Heartbeat.JOINING));
        done(report(first, "anne", Heartbeat.LEAVING));
        store.hold();
        var deleted = first.delete("orders");
        await().until(() -> store.waiting() > 0);
        store.lose();
        assertThat(done(deleted)).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);

        // when
        store.release();
        var tooEarly = done(report(first, "bert", Heartbeat.JOINING));
        await().until(() -> done(report(first, "bert", Heartbeat.JOINING)).error() == Errors.NONE);

        // then
        assertThat(tooEarly.error()).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
        assertThat(store.image().consumerGroup("orders").members()).containsOnlyKeys("bert");
    }
}
