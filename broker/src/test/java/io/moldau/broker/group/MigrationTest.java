package io.moldau.broker.group;

import static io.moldau.broker.group.GroupCalls.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.GroupAnswer.Alive;
import io.moldau.broker.group.GroupAnswer.Joined;
import io.moldau.broker.group.GroupAnswer.Left;
import io.moldau.broker.group.GroupAnswer.Synced;
import io.moldau.broker.group.consumer.Answer;
import io.moldau.broker.group.consumer.Assignors;
import io.moldau.broker.group.consumer.ConsumerGroupSettings;
import io.moldau.broker.group.consumer.Heartbeat;
import io.moldau.broker.group.consumer.MigrationPolicy;
import io.moldau.broker.group.story.Cause;
import io.moldau.broker.group.story.Cause.Kind;
import io.moldau.broker.shard.Shards;
import io.moldau.env.Clock;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerProtocolAssignment;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Online migration between the protocols, during which a group has members of both.
class MigrationTest {
    private final Shards shards = Shards.start(2, "test-migration", Clock.system());
    private final MemoryGroupStore store = new MemoryGroupStore();
    private final GroupCoordinator first = coordinator(1);
    private final GroupCoordinator second = coordinator(2);
    private GroupCoordinator groups = first;
    private Uuid topicId;

    private GroupCoordinator coordinator(int node) {
        var coordinator = new GroupCoordinator(node, shards, store, settings(), Clock.system());
        store.onPublished(coordinator);
        return coordinator;
    }

    private static GroupSettings settings() {
        return settings(MigrationPolicy.BIDIRECTIONAL);
    }

    private static GroupSettings settings(MigrationPolicy policy) {
        var consumers =
                new ConsumerGroupSettings(
                        45_000, 5_000, 0, Integer.MAX_VALUE, policy, Assignors.ALL);
        return GroupSettings.defaults().withInitialRebalanceDelayMs(0).withConsumers(consumers);
    }

    @BeforeEach
    void start() {
        store.withNode(2).withOffsetsTopic(1, 2);
        topicId = store.withTopic("t", 4);
        first.start();
        second.start();
    }

    @AfterEach
    void close() {
        first.close();
        second.close();
        shards.close();
    }

    private void obey(MigrationPolicy policy) {
        groups.obey(settings(policy));
        shards.all().forEach(shard -> done(CompletableFuture.runAsync(() -> {}, shard)));
    }

    private String type() {
        return done(groups.describe("orders")).orElseThrow().type();
    }

    private Answer reports(String id, int epoch, Integer... owned) {
        return reports(id, epoch, "t", owned);
    }

    private Answer reports(String id, int epoch, String topic, Integer... owned) {
        var partitions =
                List.of(owned).stream()
                        .map(number -> new PartitionId(topicId, number))
                        .collect(Collectors.toUnmodifiableSet());
        return done(
                groups.heartbeat(
                        "orders",
                        new Heartbeat(
                                id,
                                epoch,
                                Optional.empty(),
                                Optional.empty(),
                                60_000,
                                Optional.of(List.of(topic)),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.of(partitions),
                                "client",
                                "/127.0.0.1")));
    }

    private static Set<Integer> read(Answer answer) {
        return answer.assignment().orElseThrow().stream()
                .map(PartitionId::partition)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /// A member that uses the classic protocol.
    private final class Veteran {
        final Optional<String> instance;
        String id = "";
        int generation;
        Joined joined;

        Veteran(String instance) {
            this.instance = Optional.ofNullable(instance);
        }

        Veteran joins(Integer... owned) {
            var subscription = new ConsumerProtocolSubscription().setTopics(List.of("t"));
            subscription
                    .ownedPartitions()
                    .add(
                            new ConsumerProtocolSubscription.TopicPartition()
                                    .setTopic("t")
                                    .setPartitions(List.of(owned)));
            var said = MessageUtil.toVersionPrefixedByteBuffer((short) 3, subscription);
            joined =
                    done(
                            groups.ask(
                                    "orders",
                                    Joined.class,
                                    caller ->
                                            new GroupEvent.Join(
                                                    caller,
                                                    id,
                                                    "c-" + UUID.randomUUID(),
                                                    instance,
                                                    "c",
                                                    "/127.0.0.1",
                                                    10_000,
                                                    30_000,
                                                    "consumer",
                                                    List.of(
                                                            new GroupEvent.Protocol(
                                                                    "range",
                                                                    ByteString.copyFrom(said))),
                                                    false,
                                                    true,
                                                    "")));
            id = joined.memberId();
            generation = joined.generation();
            return this;
        }

        /// @param all the partitions that it assigns to itself if it is the leader and only member
        Synced syncs(Integer... all) {
            var assignment = new ConsumerProtocolAssignment();
            assignment
                    .assignedPartitions()
                    .add(
                            new ConsumerProtocolAssignment.TopicPartition()
                                    .setTopic("t")
                                    .setPartitions(List.of(all)));
            var bytes = MessageUtil.toVersionPrefixedByteBuffer((short) 3, assignment);
            return done(
                    groups.ask(
                            "orders",
                            Synced.class,
                            caller ->
                                    new GroupEvent.Sync(
                                            caller,
                                            id,
                                            instance,
                                            generation,
                                            Optional.of("consumer"),
                                            Optional.of("range"),
                                            Map.of(id, ByteString.copyFrom(bytes)))));
        }

        Set<Integer> reads(Synced synced) {
            assertThat(synced.error()).isEqualTo(Errors.NONE);
            return Assignments.read(synced.assignment()).stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .collect(Collectors.toCollection(TreeSet::new));
        }

        Errors beats() {
            return done(groups.ask(
                            "orders",
                            Alive.class,
                            caller -> new GroupEvent.Heartbeat(caller, id, instance, generation)))
                    .error();
        }

        Errors leaves() {
            var leaver = new GroupEvent.Leaver(id, instance, "");
            return done(groups.ask(
                            "orders",
                            Left.class,
                            caller -> new GroupEvent.Leave(caller, List.of(leaver))))
                    .outcomes()
                    .getFirst()
                    .error();
        }
    }

    private Veteran veteran() {
        return new Veteran(null);
    }

    /// Creates a stable classic group with one member that owns all partitions.
    private Veteran settled() {
        var veteran = veteran().joins();
        veteran.syncs(0, 1, 2, 3);
        return veteran;
    }

    /// Adds a consumer protocol member and reconciles until each of the two members owns half of
    /// the partitions.
    private int mixWith(Veteran veteran) {
        int epoch = reports("anne", 0).memberEpoch();
        veteran.joins();
        veteran.syncs();
        assertThat(read(reports("anne", epoch))).hasSize(2);
        return epoch;
    }

    @Test
    void theFirstMemberOfTheNewProtocolTakesTheGroupAlong() {
        var veteran = settled();

        var joined = reports("anne", 0);

        assertThat(joined.error()).isEqualTo(Errors.NONE);
        assertThat(joined.memberEpoch()).isGreaterThan(veteran.generation);
        assertThat(read(joined)).isEmpty(); // The classic member still owns all partitions.
        assertThat(type()).isEqualTo("consumer");
        assertThat(store.image().group("orders")).isNull();
        assertThat(store.image().consumerGroup("orders").members())
                .containsOnlyKeys("anne", veteran.id);
    }

    @Test
    void whoHasThePartitionsCommitsUntilItJoinsAgain() {
        var veteran = settled();
        reports("anne", 0);
        var calls = new GroupCalls(groups, Clock.system(), topicId);

        var committed = calls.commit("orders", 5, 0, veteran.id, veteran.generation);

        assertThat(done(committed)).isInstanceOf(Outcome.Accepted.class);
        assertThat(veteran.beats()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
        assertThat(veteran.syncs().error()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
    }

    @Test
    void bothProtocolsShareTheTopic() {
        // given
        var veteran = settled();
        int epoch = reports("anne", 0).memberEpoch();

        // when
        veteran.joins(); // It has revoked all partitions before the join.
        var ofVeteran = veteran.reads(veteran.syncs());
        var ofAnne = read(reports("anne", epoch));

        // then
        assertThat(ofVeteran).hasSize(2).doesNotContainAnyElementsOf(ofAnne);
        assertThat(ofAnne).hasSize(2);
        assertThat(veteran.beats()).isEqualTo(Errors.NONE);
    }

    @Test
    void aVeteranThatReadsOnWhileItJoinsIsAskedToLetGoFirst() {
        // given
        var veteran = settled();
        int epoch = reports("anne", 0).memberEpoch();

        // when
        veteran.joins(0, 1, 2, 3);
        var kept = veteran.reads(veteran.syncs());
        var early = read(reports("anne", epoch));
        var told = veteran.beats();
        veteran.joins(kept.toArray(Integer[]::new));
        veteran.syncs();

        // then
        assertThat(kept).hasSize(2);
        assertThat(early).isEmpty();
        assertThat(told).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
        assertThat(read(reports("anne", epoch))).hasSize(2).doesNotContainAnyElementsOf(kept);
    }

    @Test
    void whoseShareStaysIsNotStoppedForOthers() {
        // given
        store.withTopic("u", 1);
        var veteran = settled();
        mixWith(veteran);

        // when
        int epoch = reports("bert", 0, "u").memberEpoch();

        // then
        assertThat(epoch).isGreaterThan(veteran.generation);
        assertThat(veteran.beats()).isEqualTo(Errors.NONE);
        assertThat(done(groups.describeConsumers("orders")).orElseThrow().state())
                .isEqualTo("Reconciling"); // "anne" has not sent a heartbeat yet.
        reports("anne", epoch - 1, 2, 3);
        assertThat(done(groups.describeConsumers("orders")).orElseThrow().state())
                .isEqualTo("Stable");
    }

    /// Found by the simulation: the member was accepted again and kept consuming partitions that
    /// another member owned by then.
    @Test
    void aVeteranThatWasPutOutAndReadsOnIsToStopFirst() {
        // given
        var veteran = settled();
        mixWith(veteran);
        veteran.leaves(); // Removed by an admin client, unknown to the member.

        // when
        var joined = veteran.joins(0, 1).joined;

        // then
        assertThat(joined.error()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(veteran.joins().joined.error()).isEqualTo(Errors.NONE);
    }

    @Test
    void whenTheLastOfTheNewProtocolLeavesTheOthersAgreeAmongThemselves() {
        // given
        var veteran = settled();
        mixWith(veteran);

        // when
        var left = reports("anne", Heartbeat.LEAVING);

        // then
        assertThat(left.error()).isEqualTo(Errors.NONE);
        assertThat(type()).isEqualTo("classic");
        assertThat(store.image().consumerGroups()).isEmpty();
        assertThat(veteran.beats()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
        assertThat(veteran.joins().joined.leaderId()).isEqualTo(veteran.id);
        assertThat(veteran.reads(veteran.syncs(0, 1, 2, 3))).hasSize(4);
    }

    /// Kafka fences such members, which then consume the same records again.
    @Test
    void whoWasABitBehindWhenTheGroupMovedBackMayFinish() {
        // given
        var veteran = settled();
        reports("anne", 0);
        var calls = new GroupCalls(groups, Clock.system(), topicId);

        // when
        reports("anne", Heartbeat.LEAVING);

        // then
        assertThat(type()).isEqualTo("classic");
        assertThat(veteran.beats()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
        assertThat(done(calls.commit("orders", 5, 0, veteran.id, veteran.generation)))
                .isInstanceOf(Outcome.Accepted.class);
    }

    @Test
    void aGroupThatHasJustMovedBackDoesSoAtTheNextCoordinatorAsWell() {
        var veteran = settled();
        mixWith(veteran);
        reports("anne", Heartbeat.LEAVING);

        store.fence(1);
        groups = second;

        assertThat(veteran.beats()).isNotEqualTo(Errors.NONE);
        assertThat(veteran.joins().joined.leaderId()).isEqualTo(veteran.id);
    }

    @Test
    void aMixedGroupGoesOnAtTheNextCoordinator() {
        var veteran = settled();
        int epoch = mixWith(veteran);

        store.fence(1);
        groups = second;

        assertThat(veteran.beats()).isEqualTo(Errors.NONE);
        assertThat(reports("anne", epoch).memberEpoch()).isEqualTo(epoch);
    }

    @Test
    void aStaticMemberComesBackWithTheNewProtocolAndHasWhatItHad() {
        // given
        var veteran = new Veteran("one").joins();
        veteran.syncs(0, 1, 2, 3);

        // when
        var heir =
                done(
                        groups.heartbeat(
                                "orders",
                                new Heartbeat(
                                        "anne",
                                        Heartbeat.JOINING,
                                        Optional.of("one"),
                                        Optional.empty(),
                                        60_000,
                                        Optional.of(List.of("t")),
                                        Optional.empty(),
                                        Optional.empty(),
                                        Optional.of(Set.of()),
                                        "client",
                                        "/127.0.0.1")));

        // then
        assertThat(read(heir)).hasSize(4);
        assertThat(veteran.beats()).isEqualTo(Errors.FENCED_INSTANCE_ID);
    }

    @Test
    void membersOfTheClassicProtocolLeaveAGroupOfBoth() {
        var veteran = settled();
        int epoch = mixWith(veteran);

        assertThat(veteran.leaves()).isEqualTo(Errors.NONE);

        var next = reports("anne", epoch, 0, 1);
        assertThat(reports("anne", next.memberEpoch()).assignment().orElseThrow()).hasSize(4);
        assertThat(veteran.beats()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(type()).isEqualTo("consumer");
    }

    @Test
    void whoeverCannotJoinLeavesTheGroupAsItIs() {
        var veteran = settled();

        var refused =
                done(
                        groups.heartbeat(
                                "orders",
                                new Heartbeat(
                                        "anne",
                                        Heartbeat.JOINING,
                                        Optional.empty(),
                                        Optional.empty(),
                                        60_000,
                                        Optional.of(List.of("t")),
                                        Optional.empty(),
                                        Optional.of("nonsense"),
                                        Optional.of(Set.of()),
                                        "client",
                                        "/127.0.0.1")));

        assertThat(refused.error()).isEqualTo(Errors.UNSUPPORTED_ASSIGNOR);
        assertThat(type()).isEqualTo("classic");
        assertThat(veteran.beats()).isEqualTo(Errors.NONE);
    }

    @Test
    void theStoryOfAGroupTellsWhenItMoved() {
        var veteran = settled();
        mixWith(veteran);
        reports("anne", Heartbeat.LEAVING);
        veteran.joins();
        veteran.syncs(0, 1, 2, 3);

        var moves =
                done(groups.storyOf("orders")).stream()
                        .flatMap(episode -> episode.causes().stream())
                        .filter(cause -> cause.kind() == Kind.PROTOCOL)
                        .map(Cause::text)
                        .toList();

        assertThat(moves)
                .containsExactly(
                        "upgraded to a consumer group: the first consumer protocol member joined",
                        "downgraded to a classic group: the last consumer protocol member left");
    }

    /// Found by the simulation: the group changed its type before its empty state was saved, was
    /// unloaded, and was reloaded with the members that had left.
    @Test
    void nobodyComesBackWithAGroupThatTakesTheOtherProtocol() {
        // given
        int epoch = reports("anne", 0).memberEpoch();
        store.hold();
        groups.heartbeat("orders", goodbye("anne")).exceptionally(_ -> null);
        var late = veteran();
        late.id = "c-unknown";

        // when
        var tooEarly = late.joins().joined;
        store.release();

        // then
        assertThat(tooEarly.error()).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
        assertThat(reports("anne", epoch).error()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        await().until(() -> veteran().joins().joined.error() == Errors.NONE);
        assertThat(type()).isEqualTo("classic");
    }

    private static Heartbeat goodbye(String id) {
        return new Heartbeat(
                id,
                Heartbeat.LEAVING,
                Optional.empty(),
                Optional.empty(),
                -1,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                "client",
                "/127.0.0.1");
    }

    @Test
    void thePolicySaysInWhichDirectionAGroupMoves() {
        obey(MigrationPolicy.DOWNGRADE);
        var veteran = settled();
        assertThat(reports("anne", 0).error()).isEqualTo(Errors.GROUP_ID_NOT_FOUND);

        obey(MigrationPolicy.UPGRADE);
        mixWith(veteran);
        reports("anne", Heartbeat.LEAVING);
        assertThat(type()).isEqualTo("consumer");

        obey(MigrationPolicy.DISABLED);
        assertThat(veteran().joins().joined.error()).isEqualTo(Errors.INCONSISTENT_GROUP_PROTOCOL);
    }
}
