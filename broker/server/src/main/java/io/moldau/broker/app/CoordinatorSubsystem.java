package io.moldau.broker.app;

import io.moldau.broker.admin.DiagnosticPages;
import io.moldau.broker.admin.Route;
import io.moldau.broker.admin.resource.LimitProblems;
import io.moldau.broker.admin.resource.ProblemSource;
import io.moldau.broker.api.Futures;
import io.moldau.broker.api.HandlerDependencies;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.group.GroupHandlers;
import io.moldau.broker.api.group.LogStartPeers;
import io.moldau.broker.api.txn.TransactionHandlers;
import io.moldau.broker.config.ConfigService;
import io.moldau.broker.config.definition.GroupSettings;
import io.moldau.broker.config.definition.TokenSettings;
import io.moldau.broker.group.GroupCoordinator;
import io.moldau.broker.group.GroupCoordinatorSettings;
import io.moldau.broker.group.StoredRebalances;
import io.moldau.broker.group.StreamsGroupCoordinator;
import io.moldau.broker.group.UpcomingOffsetExpiry;
import io.moldau.broker.group.common.GroupView;
import io.moldau.broker.group.streams.StreamsGroupSettings;
import io.moldau.broker.limits.ExpiredOffsetsEvictor;
import io.moldau.broker.limits.MetadataMemory;
import io.moldau.broker.metrics.MetricSource;
import io.moldau.broker.metrics.StreamsGroupMetrics;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.shard.Shard;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.txn.TransactionCoordinator;
import io.moldau.broker.txn.TransactionLimits;
import io.moldau.env.MemoryUse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.internals.Topic;

/// The group coordinator and the transaction coordinator, which share the coordinator threads.
///
/// @param shard one of those threads
record CoordinatorSubsystem(
        NodeContext node,
        ReplicaManager replicaManager,
        GroupCoordinator groups,
        TransactionCoordinator transactions,
        LogStartPeers logStarts,
        Shard shard)
        implements Subsystem {

    /// Creates the coordinators. They are inactive until [#start()].
    static CoordinatorSubsystem open(NodeContext node, ReplicaManager replicaManager) {
        var settings = node.settings();
        int threads = node.config().getInt(GroupSettings.COORDINATOR_THREADS);
        var shards = node.components().add(Shards.start(threads, "coordinator", node.clock()));
        var groups = openGroups(node, shards);
        var transactions =
                new TransactionCoordinator(
                        node.limitedStore(),
                        replicaManager,
                        () -> TransactionLimits.read(settings.current()),
                        shards.all().getLast(),
                        node.clock());
        node.quorum().onPublished(transactions);
        var tokens = new ExpiredTokenRemover(node.quorum(), node.clock());
        long tokenCheckMs = node.config().getLong(TokenSettings.EXPIRY_CHECK_INTERVAL_MS);
        shards.all().getFirst().repeat(() -> tokenCheckMs, tokens::removeExpired);
        shards.all().getFirst().repeat(() -> MetadataMemory.TICK_MS, node.metadataMemory()::tick);
        var evictor =
                new ExpiredOffsetsEvictor(
                        node.quorum(),
                        settings::current,
                        node.metadataMemory(),
                        Futures.BACKGROUND_EXECUTOR,
                        node.clock());
        shards.all()
                .getFirst()
                .repeat(
                        () -> MetadataMemory.TICK_MS,
                        () -> node.quorum().controllerRole().ifPresent(evictor::tick));
        return new CoordinatorSubsystem(
                node,
                replicaManager,
                groups,
                transactions,
                new LogStartPeers(replicaManager),
                shards.all().getFirst());
    }

    private static GroupCoordinator openGroups(NodeContext node, Shards shards) {
        var settings = node.settings();
        var initial = groupSettings(settings);
        var groups =
                new GroupCoordinator(
                        node.nodeId(), shards, node.gatedStore(), initial, node.clock());
        node.components().add(groups);
        settings.onBrokerConfigChanged(_ -> groups.reconfigure(groupSettings(settings)));
        settings.onTopicConfigChanged(topic -> {
            if (topic.equals(Topic.GROUP_METADATA_TOPIC_NAME)) {
                groups.reconfigure(groupSettings(settings));
            }
        });
        groups.reconfigure(groupSettings(settings)); // The settings may have changed meanwhile.
        var streams = new StreamsGroupCoordinator(groups);
        streams.countTaskOffsetsIn(node.memory().account(MemoryUse.TASK_OFFSETS));
        settings.onBrokerConfigChanged(
                _ -> streams.reconfigure(StreamsGroupSettings.read(settings.current())));
        streams.reconfigure(StreamsGroupSettings.read(settings.current()));
        node.quorum().onPublished(groups);
        return groups;
    }

    private static GroupCoordinatorSettings groupSettings(ConfigService settings) {
        return GroupCoordinatorSettings.read(settings.current())
                .withMaxMessageBytes(
                        settings.logConfig(Topic.GROUP_METADATA_TOPIC_NAME).maxMessageBytes());
    }

    @Override
    public List<ProblemSource> problems() {
        return List.of(new LimitProblems(node.quorum(), node.settings()::current));
    }

    @Override
    public void connect(PeerLink link) {
        logStarts.connect(link.server(), link.channels()::to);
    }

    @Override
    public void start() {
        node.metadataMemory().tick();
        rebalances().start();
        groups.start();
        transactions.start();
    }

    @Override
    public List<RequestHandler<?, ?>> handlers(
            HandlerDependencies shared, AuthorizationSetup access) {
        var handlers =
                new ArrayList<>(
                        GroupHandlers.create(shared, groups, logStarts, access::topicAuthorizer));
        handlers.addAll(TransactionHandlers.create(shared, transactions, groups, replicaManager));
        return handlers;
    }

    @Override
    public List<MetricSource> metrics() {
        var streams = new StreamsGroupCoordinator(groups);
        return List.of(
                new StreamsGroupMetrics(
                        () -> Subsystem.await(streams.describeActive()), streams::rebalanceCount));
    }

    @Override
    public List<Route> routes() {
        var quorum = node.quorum();
        return List.of(
                DiagnosticPages.rebalances(
                        node.nodeId(), group -> Subsystem.await(rebalances().of(group))),
                DiagnosticPages.offsetHistory(
                        node.nodeId(),
                        quorum::image,
                        group -> quorum.offsets().offsetHistory(group)),
                DiagnosticPages.expiringOffsets(node.nodeId(), this::expiringOffsets));
    }

    StoredRebalances rebalances() {
        return new StoredRebalances(node.nodeId(), node.quorum(), groups);
    }

    Map<String, Integer> memberCounts() {
        return Subsystem.await(groups.list()).stream()
                .collect(Collectors.toMap(GroupView::groupId, group -> group.members().size()));
    }

    List<UpcomingOffsetExpiry> expiringOffsets() {
        return Subsystem.await(groups.expiringOffsets());
    }
}
