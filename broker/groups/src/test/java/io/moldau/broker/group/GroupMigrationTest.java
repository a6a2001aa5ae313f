package io.moldau.broker.group;

import static io.moldau.broker.group.ClassicGroupClient.resultOf;
import static io.moldau.broker.group.GroupSettingsVariants.withConsumers;
import static io.moldau.broker.group.GroupSettingsVariants.withInitialRebalanceDelayMs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.group.consumer.Assignors;
import io.moldau.broker.group.consumer.ConsumerGroupSettings;
import io.moldau.broker.group.consumer.ConsumerHeartbeat;
import io.moldau.broker.group.consumer.ConsumerHeartbeatResult;
import io.moldau.broker.group.consumer.MigrationPolicy;
import io.moldau.broker.group.history.RebalanceReason;
import io.moldau.broker.group.history.RebalanceReason.Kind;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Online migration between the protocols, during which a group has members of both.
class GroupMigrationTest {
    @AutoClose private final GroupCoordinatorFixture fixture = new GroupCoordinatorFixture(2, 4);
    private final InMemoryMetadataStore store = fixture.store;
    private final Uuid topicId = fixture.topicId;
    private final GroupCoordinator first = fixture.start(1, settings());
    private final GroupCoordinator second = fixture.start(2, settings());
    private GroupCoordinator groups = first;

    private static GroupCoordinatorSettings settings() {
        return settings(MigrationPolicy.BIDIRECTIONAL);
    }

    private static GroupCoordinatorSettings settings(MigrationPolicy policy) {
        var consumers =
                new ConsumerGroupSettings(
                        45_000, 5_000, 0, Integer.MAX_VALUE, policy, Assignors.ALL);
        return withConsumers(
                withInitialRebalanceDelayMs(GroupCoordinatorSettings.defaults(), 0), consumers);
    }

    private void setPolicy(MigrationPolicy policy) {
        groups.reconfigure(settings(policy));
        fixture.awaitTasks();
    }

    private String type() {
        return resultOf(groups.describe("orders")).orElseThrow().type();
    }

    private ConsumerHeartbeatResult heartbeat(String id, int epoch, Integer... owned) {
        return heartbeat(id, epoch, "t", owned);
    }

    private ConsumerHeartbeatResult heartbeat(
            String id, int epoch, String topic, Integer... owned) {
        var partitions =
                List.of(owned).stream()
                        .map(number -> new PartitionId(topicId, number))
                        .collect(Collectors.toUnmodifiableSet());
        return resultOf(
                groups.heartbeat(
                        "orders",
                        new ConsumerHeartbeat(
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
                                "/127.0.0.1",
                                Optional.empty()),
                        TopicAuthorizer.ALLOW_ALL));
    }

    private ConsumerHeartbeatResult joinAsInstanceOne(String id) {
        return resultOf(
                groups.heartbeat(
                        "orders",
                        new ConsumerHeartbeat(
                                id,
                                ConsumerHeartbeat.JOINING,
                                Optional.of("one"),
                                Optional.empty(),
                                60_000,
                                Optional.of(List.of("t")),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.of(Set.of()),
                                "client",
                                "/127.0.0.1",
                                Optional.empty()),
                        TopicAuthorizer.ALLOW_ALL));
    }

    private static Set<Integer> assignedPartitions(ConsumerHeartbeatResult response) {
        return response.assignment().orElseThrow().stream()
                .map(PartitionId::partition)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private MigratingClassicMember classicClient() {
        return new MigratingClassicMember(() -> groups, null);
    }

    /// Creates a stable classic group with one member that owns all partitions.
    private MigratingClassicMember stableClassicMember() {
        var classic = classicClient().joins();
        classic.syncs(0, 1, 2, 3);
        return classic;
    }

    /// Adds a consumer protocol member and reconciles until each of the two members owns half of
    /// the partitions.
    private int addConsumerMember(MigratingClassicMember classic) {
        int epoch = heartbeat("anne", 0).memberEpoch();
        classic.joins();
        classic.syncs();
        assertThat(assignedPartitions(heartbeat("anne", epoch))).hasSize(2);
        return epoch;
    }

    @Test
    void theFirstConsumerProtocolMemberUpgradesTheGroup() {
        var classic = stableClassicMember();

        var joined = heartbeat("anne", 0);

        assertThat(joined.error()).isEqualTo(Errors.NONE);
        assertThat(joined.memberEpoch()).isGreaterThan(classic.generation);
        // The classic member still owns all partitions.
        assertThat(assignedPartitions(joined)).isEmpty();
        assertThat(type()).isEqualTo("consumer");
        assertThat(store.image().group("orders")).isNull();
        assertThat(store.image().consumerGroup("orders").members())
                .containsOnlyKeys("anne", classic.id);
    }

    @Test
    void aClassicMemberCanCommitUntilItRejoins() {
        var classic = stableClassicMember();
        heartbeat("anne", 0);
        var client = fixture.client(groups);

        var committed = client.commit("orders", 5, 0, classic.id, classic.generation);

        assertThat(resultOf(committed)).isInstanceOf(Outcome.Accepted.class);
        assertThat(classic.heartbeats()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
        assertThat(classic.syncs().error()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
    }

    @Test
    void bothProtocolsShareTheTopic() {
        // given
        var classic = stableClassicMember();
        int epoch = heartbeat("anne", 0).memberEpoch();

        // when
        classic.joins(); // It has revoked all partitions before the join.
        var ofClassic = classic.partitionsOf(classic.syncs());
        var ofAnne = assignedPartitions(heartbeat("anne", epoch));

        // then
        assertThat(ofClassic).hasSize(2).doesNotContainAnyElementsOf(ofAnne);
        assertThat(ofAnne).hasSize(2);
        assertThat(classic.heartbeats()).isEqualTo(Errors.NONE);
    }

    @Test
    void aCooperativeClassicMemberMustRevokePartitionsFirst() {
        // given
        var classic = stableClassicMember();
        int epoch = heartbeat("anne", 0).memberEpoch();

        // when
        classic.joins(0, 1, 2, 3);
        var kept = classic.partitionsOf(classic.syncs());
        var early = assignedPartitions(heartbeat("anne", epoch));
        var heartbeatError = classic.heartbeats();
        classic.joins(kept.toArray(Integer[]::new));
        classic.syncs();

        // then
        assertThat(kept).hasSize(2);
        assertThat(early).isEmpty();
        assertThat(heartbeatError).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
        assertThat(assignedPartitions(heartbeat("anne", epoch)))
                .hasSize(2)
                .doesNotContainAnyElementsOf(kept);
    }

    @Test
    void aClassicMemberWithAnUnchangedAssignmentDoesNotRejoin() {
        // given
        store.withTopic("u", 1);
        var classic = stableClassicMember();
        addConsumerMember(classic);

        // when
        int epoch = heartbeat("bert", 0, "u").memberEpoch();

        // then
        assertThat(epoch).isGreaterThan(classic.generation);
        assertThat(classic.heartbeats()).isEqualTo(Errors.NONE);
        assertThat(resultOf(groups.describeConsumerGroup("orders")).orElseThrow().state())
                .isEqualTo("Reconciling"); // "anne" has not sent a heartbeat yet.
        heartbeat("anne", epoch - 1, 2, 3);
        assertThat(resultOf(groups.describeConsumerGroup("orders")).orElseThrow().state())
                .isEqualTo("Stable");
    }

    /// Found by the simulation: the member was accepted again and kept consuming partitions that
    /// another member owned by then.
    @Test
    void aRemovedClassicMemberCannotRejoinWithOwnedPartitions() {
        // given
        var classic = stableClassicMember();
        addConsumerMember(classic);
        classic.leaves(); // Removed by an admin client, unknown to the member.

        // when
        var joined = classic.joins(0, 1).joined;

        // then
        assertThat(joined.error()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(classic.joins().joined.error()).isEqualTo(Errors.NONE);
    }

    @Test
    void theGroupIsDowngradedWhenTheLastConsumerProtocolMemberLeaves() {
        // given
        var classic = stableClassicMember();
        addConsumerMember(classic);

        // when
        var left = heartbeat("anne", ConsumerHeartbeat.LEAVING);

        // then
        assertThat(left.error()).isEqualTo(Errors.NONE);
        assertThat(type()).isEqualTo("classic");
        assertThat(store.image().consumerGroups()).isEmpty();
        assertThat(classic.heartbeats()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
        assertThat(classic.joins().joined.leaderId()).isEqualTo(classic.id);
        assertThat(classic.partitionsOf(classic.syncs(0, 1, 2, 3))).hasSize(4);
    }

    /// Kafka fences such members, which then consume the same records again.
    @Test
    void aMemberWithAnOlderEpochCanCommitAfterADowngrade() {
        // given
        var classic = stableClassicMember();
        heartbeat("anne", 0);
        var client = fixture.client(groups);

        // when
        heartbeat("anne", ConsumerHeartbeat.LEAVING);

        // then
        assertThat(type()).isEqualTo("classic");
        assertThat(classic.heartbeats()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
        assertThat(resultOf(client.commit("orders", 5, 0, classic.id, classic.generation)))
                .isInstanceOf(Outcome.Accepted.class);
    }

    @Test
    void aDowngradeContinuesAtTheNewCoordinator() {
        var classic = stableClassicMember();
        addConsumerMember(classic);
        heartbeat("anne", ConsumerHeartbeat.LEAVING);

        store.fence(1);
        groups = second;

        assertThat(classic.heartbeats()).isNotEqualTo(Errors.NONE);
        assertThat(classic.joins().joined.leaderId()).isEqualTo(classic.id);
    }

    /// The downgrade records the member's target assignment, which it has not received.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUpgradeDoesNotEndTheRebalanceOfADowngrade(boolean changesCoordinator) {
        // given a classic member that waits for the partitions of "anne"
        joinAsInstanceOne("anne");
        var classic = classicClient().joins();
        assertThat(classic.partitionsOf(classic.syncs())).isEmpty();
        new MigratingClassicMember(() -> groups, "one").joins();
        assertThat(type()).isEqualTo("classic");

        // when
        var ofBert = assignedPartitions(joinAsInstanceOne("bert"));
        if (changesCoordinator) {
            store.fence(1);
            groups = second;
        }

        // then
        assertThat(classic.heartbeats()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
        assertThat(classic.partitionsOf(classic.joins().syncs()))
                .hasSize(2)
                .doesNotContainAnyElementsOf(ofBert);
        assertThat(classic.heartbeats()).isEqualTo(Errors.NONE);
    }

    @Test
    void aMixedGroupContinuesAtTheNewCoordinator() {
        var classic = stableClassicMember();
        int epoch = addConsumerMember(classic);

        store.fence(1);
        groups = second;

        assertThat(classic.heartbeats()).isEqualTo(Errors.NONE);
        assertThat(heartbeat("anne", epoch).memberEpoch()).isEqualTo(epoch);
    }

    @Test
    void aStaticMemberKeepsItsPartitionsWhenItRestartsWithTheConsumerProtocol() {
        // given
        var classic = new MigratingClassicMember(() -> groups, "one").joins();
        classic.syncs(0, 1, 2, 3);

        // when
        var replacement = joinAsInstanceOne("anne");

        // then
        assertThat(assignedPartitions(replacement)).hasSize(4);
        assertThat(classic.heartbeats()).isEqualTo(Errors.FENCED_INSTANCE_ID);
    }

    @Test
    void aClassicMemberCanLeaveAMixedGroup() {
        var classic = stableClassicMember();
        int epoch = addConsumerMember(classic);

        assertThat(classic.leaves()).isEqualTo(Errors.NONE);

        var next = heartbeat("anne", epoch, 0, 1);
        assertThat(heartbeat("anne", next.memberEpoch()).assignment().orElseThrow()).hasSize(4);
        assertThat(classic.heartbeats()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(type()).isEqualTo("consumer");
    }

    @Test
    void aRejectedJoinDoesNotUpgradeTheGroup() {
        var classic = stableClassicMember();

        var rejected =
                resultOf(
                        groups.heartbeat(
                                "orders",
                                new ConsumerHeartbeat(
                                        "anne",
                                        ConsumerHeartbeat.JOINING,
                                        Optional.empty(),
                                        Optional.empty(),
                                        60_000,
                                        Optional.of(List.of("t")),
                                        Optional.of("(nonsense"),
                                        Optional.empty(),
                                        Optional.of(Set.of()),
                                        "client",
                                        "/127.0.0.1",
                                        Optional.empty()),
                                TopicAuthorizer.ALLOW_ALL));

        assertThat(rejected.error()).isEqualTo(Errors.INVALID_REGULAR_EXPRESSION);
        assertThat(type()).isEqualTo("classic");
        assertThat(classic.heartbeats()).isEqualTo(Errors.NONE);
    }

    @Test
    void theRebalanceHistoryRecordsUpgradeAndDowngrade() {
        var classic = stableClassicMember();
        addConsumerMember(classic);
        heartbeat("anne", ConsumerHeartbeat.LEAVING);
        classic.joins();
        classic.syncs(0, 1, 2, 3);

        var migrations =
                resultOf(groups.rebalanceHistory("orders")).stream()
                        .flatMap(event -> event.reasons().stream())
                        .filter(reason -> reason.kind() == Kind.PROTOCOL)
                        .map(RebalanceReason::text)
                        .toList();

        assertThat(migrations)
                .containsExactly(
                        "upgraded to a consumer group: the first consumer protocol member joined",
                        "downgraded to a classic group: the last consumer protocol member left");
    }

    /// Found by the simulation: the group changed its type before its empty state was saved, was
    /// unloaded, and was reloaded with the members that had left.
    @Test
    void aTypeChangeDoesNotRestoreMembersThatLeft() {
        // given
        int epoch = heartbeat("anne", 0).memberEpoch();
        store.hold();
        groups.heartbeat("orders", leaveHeartbeat("anne"), TopicAuthorizer.ALLOW_ALL)
                .exceptionally(_ -> null);
        var late = classicClient();
        late.id = "c-unknown";

        // when
        var tooEarly = late.joins().joined;
        store.release();

        // then
        assertThat(tooEarly.error()).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
        assertThat(heartbeat("anne", epoch).error()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        await().until(() -> classicClient().joins().joined.error() == Errors.NONE);
        assertThat(type()).isEqualTo("classic");
    }

    private static ConsumerHeartbeat leaveHeartbeat(String id) {
        return new ConsumerHeartbeat(
                id,
                ConsumerHeartbeat.LEAVING,
                Optional.empty(),
                Optional.empty(),
                -1,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                "client",
                "/127.0.0.1",
                Optional.empty());
    }

    @Test
    void theMigrationPolicyLimitsTheDirection() {
        setPolicy(MigrationPolicy.DOWNGRADE);
        var classic = stableClassicMember();
        assertThat(heartbeat("anne", 0).error()).isEqualTo(Errors.GROUP_ID_NOT_FOUND);

        setPolicy(MigrationPolicy.UPGRADE);
        addConsumerMember(classic);
        heartbeat("anne", ConsumerHeartbeat.LEAVING);
        assertThat(type()).isEqualTo("consumer");

        setPolicy(MigrationPolicy.DISABLED);
        assertThat(classicClient().joins().joined.error())
                .isEqualTo(Errors.INCONSISTENT_GROUP_PROTOCOL);
    }
}
