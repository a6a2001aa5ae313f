package io.moldau.broker.app;

import io.moldau.broker.admin.NodeView;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ConfigService;
import io.moldau.broker.disk.DiskMonitor;
import io.moldau.broker.group.GroupCoordinator;
import io.moldau.broker.group.GroupCoordinatorSettings;
import io.moldau.broker.limits.LimitedStore;
import io.moldau.broker.metrics.OtlpCollector;
import io.moldau.broker.metrics.OtlpExporter;
import io.moldau.broker.metrics.PartitionChangeCounters;
import io.moldau.broker.net.BindFailedException;
import io.moldau.broker.net.BoundListener;
import io.moldau.broker.net.SocketServer;
import io.moldau.broker.partition.GroupLagCalculator;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.quota.ClientQuotas;
import io.moldau.broker.quota.QuotaWindows;
import io.moldau.broker.replica.ReplicationQuotas;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.storage.CleanerLimits;
import io.moldau.broker.storage.LogCleanerManager;
import io.moldau.broker.storage.MaintenanceScheduler;
import io.moldau.broker.storage.ScrubScheduler;
import io.moldau.broker.txn.TransactionCoordinator;
import io.moldau.broker.txn.TransactionLimits;
import io.moldau.env.Clock;
import io.moldau.metadata.NodeEndpoint;
import io.moldau.metadata.UserImage;
import io.moldau.metadata.decision.PartitionRules;
import io.moldau.peer.DnsCache;
import io.moldau.quorum.MetadataQuorum;
import io.moldau.quorum.QuorumStartException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.internals.Topic;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One running node.
///
/// Components start in dependency order (directories, quorum, partitions, groups, sockets) and stop
/// in reverse order, so that none calls a component that is not running.
public final class BrokerNode implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(BrokerNode.class);

    private final Clock clock;
    private final Deque<AutoCloseable> components = new ArrayDeque<>();
    private final CompletableFuture<String> failure = new CompletableFuture<>();

    private BrokerConfig config;
    private ClusterMembership membership;
    private MetadataQuorum quorum;
    private ClusterServices clusterServices;
    private SocketServer socketServer;
    private AccessPlugins accessPlugins;
    private boolean isFirstStart;

    private BrokerNode(BrokerConfig config, Clock clock) {
        this.config = config;
        this.clock = clock;
    }

    /// Starts a node and returns when it serves requests.
    ///
    /// @throws StartupException if the node cannot start; nothing is left open
    public static BrokerNode start(BrokerConfig config, Clock clock) {
        return start(config, List.of(), clock, () -> {});
    }

    /// @param users the users to create if they do not exist
    /// @param beforeServing runs just before the client listeners are bound
    public static BrokerNode start(
            BrokerConfig config, List<UserImage> users, Clock clock, Runnable beforeServing) {
        DnsCache.configure();
        var node = new BrokerNode(config, clock);
        try {
            node.open(beforeServing);
            if (node.isFirstStart) {
                InitialUserCreator.seed(node.quorum, config.initialUsers());
            }
            InitialUserCreator.ensure(node.quorum, users);
            node.accessPlugins.start(node.config, node.clusterId(), node.listeners());
            return node;
        } catch (QuorumStartException e) {
            node.close();
            throw new StartupException(ExitReason.DATA_DIRECTORY, e.getMessage(), e);
        } catch (BindFailedException e) {
            node.close();
            throw new StartupException(ExitReason.ADDRESS_IN_USE, e.getMessage(), e);
        } catch (RuntimeException e) {
            node.close();
            throw e;
        }
    }

    private void open(Runnable beforeServing) {
        // Runs first, so that an invalid certificate is reported before anything else is opened.
        boolean hasStartedBefore = ClusterMembership.hasStartedBefore(config);
        var security =
                addComponent(
                        ClientSecurity.open(config, () -> quorum.image(), hasStartedBefore, clock));
        accessPlugins = addComponent(new AccessPlugins(config));
        var plan = StartPlan.of(config);
        var directories = DataDirectories.open(config, plan.data(), clock);
        components.push(directories);
        isFirstStart = directories.identity().isEmpty();
        boolean clean =
                UncleanShutdownDetector.isDataIntact(
                                config.metadataDir(), directories.hadCleanShutdown())
                        && directories.areUpToDate();
        var admin = addComponent(AdminEndpoint.open(config));
        membership =
                addComponent(
                        ClusterMembership.start(
                                config, plan, directories.identity(), failure));
        config = membership.config().withNodeId(membership.nodeId());
        quorum = membership.quorum();
        directories.writeIdentity(
                clusterId(), nodeId(), config.metadataDir(), membership.directoryId());
        RoleEnforcement.checkReplicas(nodeId(), config.role(), quorum.image());
        var settings = new ConfigService(config);
        quorum.follow(settings::start, settings);
        security.subscribe(settings);

        var shards = addComponent(Shards.start(config.getInt("num.io.threads"), "shard", clock));
        var replicaManager = openReplicaManager(directories, shards, settings);
        startMaintenance(replicaManager, shards);
        startScrubber(replicaManager);
        watchDisks(directories, replicaManager);
        startCleaner(replicaManager, shards, settings);

        clusterServices =
                addComponent(
                        new ClusterServices(config, settings, quorum, replicaManager, failure));
        membership.link().ifPresent(clusterServices::start);
        var coordinators = addComponent(Shards.start(1, "coordinator", clock));
        var groups = startGroups(settings, coordinators);
        var transactions =
                new TransactionCoordinator(
                        new LimitedStore(quorum, settings::current),
                        replicaManager,
                        () -> TransactionLimits.read(settings.current()::getLong),
                        coordinators.all().getFirst(),
                        clock);
        quorum.onPublished(transactions);
        ExpiredTokenRemover.start(
                quorum,
                nodeId(),
                config.getLong("delegation.token.expiry.check.interval.ms"),
                coordinators.all().getFirst(),
                clock);
        var changes = new PartitionChangeCounters(nodeId());
        quorum.onPublished(changes);
        var handlers =
                new RequestHandlers(
                        settings,
                        clock,
                        quorum,
                        replicaManager,
                        groups,
                        transactions,
                        clusterServices.metadataPropagation(),
                        new QuorumVoterChanges(membership),
                        security,
                        accessPlugins);
        if (quorum.image().brokers().isEmpty()) {
            quorum.submit(settings.bootstrapCommand()).join();
        }
        beforeServing.run();
        socketServer =
                addComponent(
                        SocketServer.bind(
                                NetConfigFactory.netConfig(config, security.listeners()),
                                handlers.router(),
                                openQuotas(settings)));
        clusterServices.register(
                NodeRegistrations.of(
                        config,
                        socketServer.listeners(),
                        membership.directoryId(),
                        membership.address(),
                        clean,
                        RoleEnforcement.beforeSession(
                                nodeId(),
                                config.role(),
                                membership.summary().isVoter(),
                                quorum.image())));
        reportSettings(settings);
        UncleanShutdownDetector.recordBootId(config.metadataDir());
        directories.onRegistered();
        groups.start();
        transactions.start();
        var view =
                new AdminNodeView(
                        quorum,
                        replicaManager,
                        shards,
                        settings,
                        directories,
                        socketServer,
                        handlers.denials(),
                        changes,
                        handlers.telemetry(),
                        groups,
                        new GroupLagCalculator(replicaManager, quorum.offsets()),
                        security.certificates(),
                        new PeerPortView(plan.peers().policy(), membership::link, clock),
                        failure);
        addComponent(admin.serve(view));
        startMetricsExport(view);
        if (membership.link().isEmpty()) {
            openPeerPortAsync();
        }
    }

    /// Opens the port between nodes in the background. A standalone node already serves its clients
    /// and does not need that port to do so.
    private void openPeerPortAsync() {
        var opening =
                Thread.ofPlatform()
                        .name("cluster-port")
                        .daemon(true)
                        .start(() -> membership.openToPeers().ifPresent(clusterServices::start));
        // A concurrent shutdown must wait for the thread, or it would leak what the thread opens.
        components.push(opening::join);
    }

    private void startMetricsExport(NodeView view) {
        OtlpCollector.of(config)
                .ifPresent(collector ->
                        addComponent(
                                OtlpExporter.start(
                                        view,
                                        collector,
                                        config.getInt("otel.metric.export.interval"))));
    }

    private <T extends AutoCloseable> T addComponent(T component) {
        components.push(component);
        return component;
    }

    private ReplicaManager openReplicaManager(
            DataDirectories directories, Shards shards, ConfigService settings) {
        var logManager = addComponent(directories.openLogManager());
        var replicaManager =
                new ReplicaManager(
                        nodeId(),
                        shards,
                        logManager,
                        clock,
                        settings::logConfig,
                        (topic, image) -> PartitionRules.of(topic, image).minIsr());
        replicaManager.setQuotas(
                new ReplicationQuotas(
                        settings::overridesOf,
                        () -> settings.current().getLong("leader.replication.throttled.rate"),
                        () -> settings.current().getLong("follower.replication.throttled.rate")));
        replicaManager.setRecoveryThreads(
                settings.current().getInt("num.recovery.threads.per.data.dir"));
        settings.onTopicConfigChanged(replicaManager::reconfigure);
        settings.onBrokerConfigChanged(_ -> replicaManager.reconfigureAll());
        quorum.follow(replicaManager::start, replicaManager::onPublished);
        return replicaManager;
    }

    private void startMaintenance(ReplicaManager replicaManager, Shards shards) {
        addComponent(
                MaintenanceScheduler.start(
                        replicaManager.all(),
                        replicaManager.logManager(),
                        shards,
                        clock,
                        config.getLong("log.retention.check.interval.ms"),
                        config.getLong("log.flush.offset.checkpoint.interval.ms")));
    }

    private void startScrubber(ReplicaManager replicaManager) {
        addComponent(
                ScrubScheduler.start(
                        replicaManager.all(),
                        replicaManager.logManager(),
                        clock,
                        config.getLong("log.scrub.interval.ms"),
                        config.getLong("log.scrub.bytes.per.second")));
    }

    private void watchDisks(DataDirectories directories, ReplicaManager replicaManager) {
        var descriptors = new FileDescriptorWarning(FileDescriptors.limit());
        addComponent(
                DiskMonitor.start(
                        directories.watched(),
                        clock,
                        () -> replicaManager.image().nodes().size() <= 1,
                        directory -> {
                            replicaManager.onDiskStateChanged(directory);
                            directories.fatalError(directory).ifPresent(failure::complete);
                        },
                        () -> descriptors.check(FileDescriptors.used())));
    }

    private void startCleaner(
            ReplicaManager replicaManager, Shards shards, ConfigService settings) {
        if (config.getBoolean("log.cleaner.enable")) {
            var cleaner =
                    new LogCleanerManager(
                            replicaManager.all(),
                            replicaManager.logManager(),
                            shards,
                            clock,
                            () ->
                                    CleanerLimits.read(
                                            settings.current()::getLong,
                                            settings.current()::getDouble));
            addComponent(cleaner).start();
        }
    }

    private ClientQuotas openQuotas(ConfigService settings) {
        var quotas = new ClientQuotas(clock, QuotaWindows.read(config::getInt));
        applyConnectionCreationRates(quotas, settings.current());
        settings.onBrokerConfigChanged(changed -> applyConnectionCreationRates(quotas, changed));
        quorum.follow(quotas::start, quotas);
        return quotas;
    }

    private static void applyConnectionCreationRates(ClientQuotas quotas, BrokerConfig settings) {
        quotas.setConnectionCreationRate(settings.getInt("max.connection.creation.rate"));
        for (var listener : settings.listeners()) {
            quotas.setConnectionCreationRate(listener.name(), settings.connectionRateOf(listener));
        }
    }

    private GroupCoordinator startGroups(ConfigService settings, Shards shards) {
        var initial = groupSettings(settings);
        var groups = addComponent(new GroupCoordinator(nodeId(), shards, quorum, initial, clock));
        settings.onBrokerConfigChanged(_ -> groups.reconfigure(groupSettings(settings)));
        settings.onTopicConfigChanged(topic -> {
            if (topic.equals(Topic.GROUP_METADATA_TOPIC_NAME)) {
                groups.reconfigure(groupSettings(settings));
            }
        });
        groups.reconfigure(groupSettings(settings)); // The settings may have changed meanwhile.
        quorum.onPublished(groups);
        return groups;
    }

    private static GroupCoordinatorSettings groupSettings(ConfigService settings) {
        var config = settings.current();
        return GroupCoordinatorSettings.read(
                        config::getLong,
                        config.getString("group.consumer.migration.policy"),
                        config.getList("group.consumer.assignors"))
                .withMaxMessageBytes(
                        settings.logConfig(Topic.GROUP_METADATA_TOPIC_NAME).maxMessageBytes());
    }

    /// Reports the node's static settings to the cluster. If this fails, the cluster ignores them
    /// when it determines the common settings, until the node's next start.
    private void reportSettings(ConfigService settings) {
        for (var command : settings.reportCommands()) {
            var _ =
                    quorum.submit(command)
                            .exceptionally(error -> {
                                LOGGER.atWarn()
                                        .setCause(error)
                                        .log(
                                                "failed to report this node's settings to the"
                                                        + " cluster");
                                return null;
                            });
        }
    }

    public String clusterId() {
        return quorum.image().clusterId();
    }

    public int nodeId() {
        return config.nodeId();
    }

    /// Returns the current members of the cluster and this node's role in it.
    public ClusterSummary clusterSummary() {
        return membership.summary();
    }

    public BrokerConfig config() {
        return config;
    }

    public List<Path> dataDirs() {
        return config.logDirs();
    }

    /// Returns the listeners with their actual ports.
    public List<BoundListener> listeners() {
        return socketServer.listeners();
    }

    /// Returns the advertised endpoint of each listener. The host is empty if a client is given the
    /// address that it connected to.
    public List<NodeEndpoint> addresses() {
        return quorum.image().nodes().get(nodeId()).endpoints();
    }

    /// Returns a future that completes with a message when a fatal error requires the process to
    /// stop.
    public CompletableFuture<String> failure() {
        return failure;
    }

    /// Performs a clean shutdown. Acknowledged records are as durable as their topic's settings
    /// require.
    @Override
    public void close() {
        if (clusterServices != null) {
            clusterServices.controlledShutdown(
                    socketServer != null && socketServer.connectionCount() > 0);
        }
        closeComponents();
    }

    /// Stops so that other nodes observe a crash: the port between nodes closes first, and no
    /// leadership is transferred.
    public void closeAbruptly() {
        membership.link().ifPresent(peers -> peers.server().close());
        closeComponents();
    }

    private void closeComponents() {
        while (!components.isEmpty()) {
            var component = components.pop();
            try {
                component.close();
            } catch (Exception e) {
                LOGGER.atError().setCause(e).log("failed to close a component");
            }
        }
    }
}
