package io.moldau.broker.app;

import io.moldau.broker.admin.DiagnosticPages;
import io.moldau.broker.admin.Route;
import io.moldau.broker.api.Futures;
import io.moldau.broker.api.HandlerDependencies;
import io.moldau.broker.api.ReadableTopics;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.share.ShareHandlers;
import io.moldau.broker.api.share.ShareRequests;
import io.moldau.broker.api.topic.TopicCreator;
import io.moldau.broker.config.definition.LimitSettings;
import io.moldau.broker.config.definition.ShareSettings;
import io.moldau.broker.group.ShareGroupCoordinator;
import io.moldau.broker.group.share.ShareGroupSettings;
import io.moldau.broker.metrics.MetricSource;
import io.moldau.broker.metrics.ShareMetrics;
import io.moldau.broker.share.DeadLetterMemory;
import io.moldau.broker.share.DeadLetterTopics;
import io.moldau.broker.share.SharePartitionManager;
import io.moldau.broker.share.SharePeers;
import io.moldau.broker.share.ShareSessions;
import io.moldau.broker.share.core.SharePartitionSettings;
import io.moldau.env.MemoryUse;
import io.moldau.metadata.share.ShareGroupImage;
import io.moldau.proto.share.SharePartitionStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Share groups: their coordinator, and the share partitions that this node leads.
record ShareSubsystem(
        NodeContext node, ShareGroupCoordinator groups, ShareRequests requests, SharePeers peers)
        implements Subsystem {

    /// Creates the parts. Their maintenance is inactive until [#start()].
    static ShareSubsystem open(
            NodeContext node,
            CoordinatorSubsystem coordinators,
            HandlerDependencies shared,
            ReadableTopics readable) {
        var config = node.config();
        var settings = node.settings();
        var partitions = coordinators.replicaManager();
        var groups = new ShareGroupCoordinator(coordinators.groups());
        Runnable reconfigure =
                () -> groups.reconfigure(ShareGroupSettings.read(settings.current()));
        settings.onBrokerConfigChanged(_ -> reconfigure.run());
        reconfigure.run();

        var peers = new SharePeers(partitions);
        var creator = new TopicCreator(shared.metadata(), shared.settings(), shared.policies());
        var deadLetters =
                new DeadLetterTopics(
                        node.quorum()::image,
                        peers,
                        () -> settings.current().getString(ShareSettings.DEAD_LETTER_PREFIX),
                        () -> settings.current().getBoolean(ShareSettings.DEAD_LETTER_AUTO_CREATE),
                        creator::createWithDefaults,
                        topic -> settings.logConfig(topic).maxMessageBytes());
        var defaults =
                SharePartitionSettings.of(
                        config.getInt(ShareSettings.RECORD_LOCK_DURATION_MS),
                        config.getInt(ShareSettings.DELIVERY_COUNT_LIMIT),
                        config.getInt(ShareSettings.PARTITION_MAX_RECORD_LOCKS));
        var manager =
                new SharePartitionManager(
                        partitions,
                        node.gatedStore(),
                        defaults,
                        deadLetters,
                        DeadLetterMemory.of(node.memory()),
                        Futures.BACKGROUND_EXECUTOR,
                        node.clock());
        node.components().add(manager);
        var sessions =
                new ShareSessions(
                        config.getInt(ShareSettings.MAX_SHARE_SESSIONS),
                        config.getInt(LimitSettings.FETCH_SESSION_PARTITIONS),
                        config.getInt(LimitSettings.MAX_REQUEST_ENTRIES),
                        node.memory().account(MemoryUse.SESSIONS),
                        manager::release);
        return new ShareSubsystem(
                node,
                groups,
                new ShareRequests(partitions, manager, sessions, shared.addresses(), readable),
                peers);
    }

    @Override
    public void start() {
        requests.manager().start();
    }

    @Override
    public void connect(PeerLink link) {
        peers.connect(link.server(), link.channels()::to, requests.manager());
    }

    @Override
    public List<RequestHandler<?, ?>> handlers(
            HandlerDependencies shared, AuthorizationSetup access) {
        return ShareHandlers.create(shared, groups, requests, this::describe);
    }

    private CompletableFuture<List<SharePartitionStatus>> describe(ShareGroupImage group) {
        return peers.describe(group, requests.manager());
    }

    @Override
    public List<MetricSource> metrics() {
        var manager = requests.manager();
        return List.of(
                new ShareMetrics(
                        () -> Subsystem.await(manager.describeAll()),
                        manager.stats(),
                        requests.sessions()::size));
    }

    @Override
    public List<Route> routes() {
        return List.of(
                DiagnosticPages.sharePartitions(
                        node.nodeId(),
                        groupId -> {
                            var group = node.quorum().image().shareGroups().group(groupId);
                            return group == null ? List.of() : Subsystem.await(describe(group));
                        }));
    }
}
