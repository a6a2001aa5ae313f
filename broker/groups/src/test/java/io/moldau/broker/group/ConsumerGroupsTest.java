package io.moldau.broker.group;

import static io.moldau.broker.group.ClassicGroupClient.resultOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.group.consumer.ConsumerHeartbeat;
import io.moldau.broker.group.consumer.ConsumerHeartbeatResult;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.MetadataCommand.CreatePartitions;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.Role;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Consumer groups on two nodes that share one metadata store. Node 1 is the coordinator until it
/// is fenced, then node 2.
class ConsumerGroupsTest {
    @AutoClose private final GroupCoordinatorFixture fixture = new GroupCoordinatorFixture(2, 3);
    private final InMemoryMetadataStore store = fixture.store;
    private final Uuid topicId = fixture.topicId;
    private final GroupCoordinator first = fixture.start(1);
    private final GroupCoordinator second = fixture.start(2);

    private static CompletableFuture<ConsumerHeartbeatResult> heartbeat(
            GroupCoordinator coordinator, String id, int epoch) {
        boolean isJoining = epoch == ConsumerHeartbeat.JOINING;
        return coordinator.heartbeat(
                "orders",
                new ConsumerHeartbeat(
                        id,
                        epoch,
                        Optional.empty(),
                        Optional.empty(),
                        isJoining ? 60_000 : -1,
                        isJoining ? Optional.of(List.of("t")) : Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        isJoining ? Optional.of(Set.of()) : Optional.empty(),
                        "client",
                        "/127.0.0.1",
                        Optional.empty()),
                TopicAuthorizer.ALLOW_ALL);
    }

    @Test
    void assignsPartitionsThatAreCreatedWhileTheCoordinatorStarts() {
        // given
        first.close();
        var racing = new InterceptingStore(store);
        var restarted =
                new GroupCoordinator(
                        1, fixture.shards, racing, GroupCoordinatorFixture.SETTINGS, fixture.clock);
        store.onPublished(restarted);
        racing.afterNextImageRead = () -> store.apply(new CreatePartitions("t", 4, List.of(), 1));

        // when
        restarted.start();

        // then
        assertThat(resultOf(heartbeat(restarted, "anne", 0)).assignment().orElseThrow()).hasSize(4);
    }

    /// Runs an action between a read of the image and the use of its result, as another thread can.
    private static final class InterceptingStore implements MetadataStore {
        private final MetadataStore store;
        volatile Runnable afterNextImageRead = () -> {};

        InterceptingStore(MetadataStore store) {
            this.store = store;
        }

        @Override
        public ClusterImage image() {
            var image = store.image();
            var action = afterNextImageRead;
            afterNextImageRead = () -> {};
            action.run();
            return image;
        }

        @Override
        public CommittedOffsets offsets() {
            return store.offsets();
        }

        @Override
        public CompletableFuture<?> barrier() {
            return store.barrier();
        }

        @Override
        public CompletableFuture<Outcome> submit(Role role, MetadataCommand command) {
            return store.submit(role, command);
        }
    }

    private Set<PartitionId> allPartitions() {
        return Set.of(
                new PartitionId(topicId, 0),
                new PartitionId(topicId, 1),
                new PartitionId(topicId, 2));
    }

    @Test
    void aResponseIsSentOnlyAfterTheMemberIsSaved() {
        store.hold();
        var joined = heartbeat(first, "anne", ConsumerHeartbeat.JOINING);
        assertThat(joined).isNotDone();

        store.release();

        assertThat(resultOf(joined).assignment()).contains(allPartitions());
        assertThat(store.image().consumerGroup("orders").members().get("anne").partitions())
                .isEqualTo(allPartitions());
    }

    @Test
    void aSaveWithUnknownOutcomeFailsTheHeartbeatWithARetriableError() {
        store.hold();
        var joined = heartbeat(first, "anne", ConsumerHeartbeat.JOINING);
        await().until(() -> store.heldCount() > 0);

        store.dropInFlight();

        assertThatThrownBy(() -> resultOf(joined))
                .hasCauseInstanceOf(CoordinatorNotAvailableException.class);
        store.release();
        assertThat(resultOf(heartbeat(first, "anne", ConsumerHeartbeat.JOINING)).assignment())
                .contains(allPartitions());
    }

    @Test
    void groupConfigsApplyFromTheNextHeartbeat() {
        int epoch = resultOf(heartbeat(first, "anne", ConsumerHeartbeat.JOINING)).memberEpoch();

        store.apply(
                new AlterConfigs(
                        new ConfigResource(ConfigResource.Type.GROUP, "orders"),
                        List.of(ConfigChange.set("consumer.heartbeat.interval.ms", "7000")),
                        false));

        assertThat(resultOf(heartbeat(first, "anne", epoch)).heartbeatIntervalMs())
                .isEqualTo(7_000);
    }

    @Test
    void membersContinueAtTheNewCoordinator() {
        int epoch = resultOf(heartbeat(first, "anne", ConsumerHeartbeat.JOINING)).memberEpoch();

        store.fence(1);
        var response = resultOf(heartbeat(second, "anne", epoch));

        assertThat(response.error()).isEqualTo(Errors.NONE);
        assertThat(response.memberEpoch()).isEqualTo(epoch);
    }

    /// Clients treat `GROUP_ID_NOT_FOUND` as fatal.
    @Test
    void aStaleCoordinatorDoesNotReturnGroupIdNotFound() {
        // given
        store.hold();
        var response = heartbeat(first, "anne", 3); // It joined at the new coordinator.

        // when
        store.fence(1);
        store.release();

        // then
        assertThatThrownBy(() -> resultOf(response))
                .hasCauseInstanceOf(NotCoordinatorException.class);
    }

    /// Found by the simulation, seed 91138364: the new coordinator had assigned the partitions to
    /// another member.
    @Test
    void aStaleCoordinatorDoesNotAssignPartitionsToARejoiningMember() {
        // given
        resultOf(heartbeat(first, "anne", ConsumerHeartbeat.JOINING));
        store.hold();
        // The new coordinator removed it.
        var rejoined = heartbeat(first, "anne", ConsumerHeartbeat.JOINING);

        // when
        store.fence(1);
        store.release();

        // then
        assertThatThrownBy(() -> resultOf(rejoined))
                .hasCauseInstanceOf(NotCoordinatorException.class);
    }

    @Test
    void aRemovedMemberCannotCommitOrFetchOffsets() {
        int epoch = resultOf(heartbeat(first, "anne", ConsumerHeartbeat.JOINING)).memberEpoch();
        var client = fixture.client(first);
        assertThat(resultOf(client.commit("orders", 5, 0, "anne", epoch)))
                .isInstanceOf(Outcome.Accepted.class);
        assertThat(resultOf(first.validateOffsetFetch("orders", "anne", epoch)))
                .isEqualTo(Errors.NONE);

        resultOf(heartbeat(first, "anne", ConsumerHeartbeat.LEAVING));
        resultOf(heartbeat(first, "bert", ConsumerHeartbeat.JOINING));

        assertThat(
                        ((Outcome.Rejected) resultOf(client.commit("orders", 1, 0, "anne", epoch)))
                                .error())
                .isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(resultOf(first.validateOffsetFetch("orders", "anne", epoch)))
                .isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(store.offsets().get("orders", "t", 0).offset()).isEqualTo(5);
    }

    @Test
    void anEmptyGroupChangesItsType() {
        var client = fixture.client(first);
        var classic = client.joinAndSync("orders");
        resultOf(client.leave("orders", classic.memberId()));

        assertThat(resultOf(heartbeat(first, "anne", ConsumerHeartbeat.JOINING)).error())
                .isEqualTo(Errors.NONE);
        assertThat(resultOf(first.describe("orders")).orElseThrow().type()).isEqualTo("consumer");
        resultOf(heartbeat(first, "anne", ConsumerHeartbeat.LEAVING));

        client.joinAndSync("orders");
        assertThat(resultOf(first.describe("orders")).orElseThrow().type()).isEqualTo("classic");
        assertThat(store.image().consumerGroups()).isEmpty();
    }

    @Test
    void onlyAGroupWithoutMembersIsDeleted() {
        resultOf(heartbeat(first, "anne", ConsumerHeartbeat.JOINING));
        assertThat(resultOf(first.delete("orders"))).isEqualTo(Errors.NON_EMPTY_GROUP);
        resultOf(heartbeat(first, "anne", ConsumerHeartbeat.LEAVING));

        assertThat(resultOf(first.delete("orders"))).isEqualTo(Errors.NONE);

        assertThat(store.image().consumerGroups()).isEmpty();
        assertThat(resultOf(first.describe("orders"))).isEmpty();
    }

    /// Found by the simulation: a deletion with an unknown outcome was retried, and deleted a group
    /// that had members by then, together with its offsets.
    @Test
    void aJoinIsRejectedWhileTheDeletionIsInFlight() {
        // given
        resultOf(heartbeat(first, "anne", ConsumerHeartbeat.JOINING));
        resultOf(heartbeat(first, "anne", ConsumerHeartbeat.LEAVING));
        store.hold();
        var deleted = first.delete("orders");
        await().until(() -> store.heldCount() > 0);
        store.dropInFlight();
        assertThat(resultOf(deleted)).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);

        // when
        store.release();
        var tooEarly = resultOf(heartbeat(first, "bert", ConsumerHeartbeat.JOINING));
        await().until(() ->
                resultOf(heartbeat(first, "bert", ConsumerHeartbeat.JOINING)).error()
                        == Errors.NONE);

        // then
        assertThat(tooEarly.error()).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
        assertThat(store.image().consumerGroup("orders").members()).containsOnlyKeys("bert");
    }
}
