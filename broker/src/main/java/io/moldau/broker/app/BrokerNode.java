package io.moldau.broker.app;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ConfigService;
import io.moldau.broker.console.NodeView;
import io.moldau.broker.disk.DiskWatch;
import io.moldau.broker.group.GroupCoordinator;
import io.moldau.broker.group.GroupSettings;
import io.moldau.broker.limits.LimitedStore;
import io.moldau.broker.metrics.ClusterChanges;
import io.moldau.broker.metrics.Collector;
import io.moldau.broker.metrics.MetricsPush;
import io.moldau.broker.net.BindFailedException;
import io.moldau.broker.net.BoundListener;
import io.moldau.broker.net.Endpoint;
import io.moldau.broker.partition.GroupLags;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.quota.ClientQuotas;
import io.moldau.broker.quota.QuotaWindows;
import io.moldau.broker.replica.ReplicationQuotas;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.storage.Cleaner;
import io.moldau.broker.storage.CleanerLimits;
import io.moldau.broker.storage.Maintenance;
import io.moldau.broker.storage.Scrubber;
import io.moldau.broker.txn.TransactionCoordinator;
import io.moldau.broker.txn.TransactionLimits;
import io.moldau.env.Clock;
import io.moldau.metadata.NodeEndpoint;
import io.moldau.metadata.PartitionRules;
import io.moldau.metadata.UserImage;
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
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final CompletableFuture<String> failure = new CompletableFuture<>();

    private BrokerConfig config;
    private ClusterPart cluster;
    private MetadataQuorum quorum;
    private ClusterDuties duties;
    private Endpoint endpoint;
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
    /// @param answers runs just before the client listeners are bound
    public static BrokerNode start(
            BrokerConfig config, List<UserImage> users, Clock clock, Runnable answers) {
        var node = new BrokerNode(config, clock);
        try {
            node.open(answers);
            if (node.isFirstStart) {
                FirstUsers.seed(node.quorum, config.initialUsers());
            }
            FirstUsers.ensure(node.quorum, users);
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

    private void open(Runnable answers) {
        // Runs first, so that an invalid certificate is reported before anything else is opened.
        boolean isKnown = ClusterPart.isKnown(config);
        var security = opened(ClientSecurity.open(config, () -> quorum.image(), isKnown, clock));
        accessPlugins = opened(new AccessPlugins(config));
        var plan = StartPlan.of(config);
        var directories = DataDirectories.open(config, plan.data(), clock);
        opened.push(directories);
        isFirstStart = directories.identity().isEmpty();
        boolean clean =
                LastStop.keptAll(config.metadataDir(), directories.closedInOrder())
                        && directories.areTheSame();
        var admin = opened(AdminPort.open(config));
        cluster =
                opened(ClusterPart.start(config, plan.cluster(), directories.identity(), failure));
        config = cluster.config().withNodeId(cluster.nodeId());
        quorum = cluster.quorum();
        directories.claim(clusterId(), nodeId(), config.metadataDir(), cluster.directoryId());
        RoleEnforcement.checkReplicas(nodeId(), config.role(), quorum.image());
        var settings = new ConfigService(config);
        quorum.follow(settings::start, settings);
        security.follow(settings);

        var shards = opened(Shards.start(config.getInt("num.io.threads"), "shard", clock));
        var partitions = openPartitions(directories, shards, settings);
        startMaintenance(partitions, shards);
        startScrubber(partitions);
        watchDisks(directories, partitions);
        startCleaner(partitions, shards, settings);

        duties = opened(new ClusterDuties(config, settings, quorum, partitions, failure));
        cluster.link().ifPresent(duties::begin);
        var coordinators = opened(Shards.start(1, "coordinator", clock));
        var groups = startGroups(settings, coordinators);
        var transactions =
                new TransactionCoordinator(
                        new LimitedStore(quorum, settings::current),
                        partitions,
                        () -> TransactionLimits.read(settings.current()::getLong),
                        coordinators.all().getFirst(),
                        clock);
        quorum.onPublished(transactions);
        TokenSweep.begin(
                quorum,
                nodeId(),
                config.getLong("delegation.token.expiry.check.interval.ms"),
                coordinators.all().getFirst(),
                clock);
        var changes = new ClusterChanges(nodeId());
        quorum.onPublished(changes);
        var handlers =
                new Handlers(
                        settings,
                        clock,
                        quorum,
                        partitions,
                        groups,
                        transactions,
                        duties.visibility(),
                        new QuorumVoters(cluster),
                        security,
                        accessPlugins);
        if (quorum.image().brokers().isEmpty()) {
            quorum.submit(settings.founding()).join();
        }
        answers.run();
        endpoint =
                opened(
                        Endpoint.bind(
                                Listening.netConfig(config, security.listeners()),
                                handlers.router(),
                                openQuotas(settings)));
        duties.register(
                Registrations.of(
                        config,
                        endpoint.listeners(),
                        cluster.directoryId(),
                        cluster.address(),
                        clean,
                        RoleEnforcement.beforeSession(
                                nodeId(),
                                config.role(),
                                cluster.summary().votes(),
                                quorum.image())));
        report(settings);
        LastStop.forget(config.metadataDir());
        directories.onRegistered();
        groups.start();
        transactions.start();
        var view =
                new OperatorView(
                        quorum,
                        partitions,
                        shards,
                        settings,
                        directories,
                        endpoint,
                        handlers.denials(),
                        changes,
                        handlers.telemetry(),
                        groups,
                        new GroupLags(partitions, quorum.offsets()),
                        security.certificates(),
                        new PeerPortView(plan.peers().policy(), cluster::link, clock),
                        failure);
        opened(admin.serve(view));
        pushMetrics(view);
        if (cluster.link().isEmpty()) {
            openToOthersLater();
        }
    }

    /// Opens the port between nodes in the background. A standalone node already serves its clients
    /// and does not need that port to do so.
    private void openToOthersLater() {
        var opening =
                Thread.ofPlatform()
                        .name("cluster-port")
                        .daemon(true)
                        .start(() -> cluster.openToOthers().ifPresent(duties::begin));
        // A concurrent shutdown must wait for the thread, or it would leak what the thread opens.
        opened.push(opening::join);
    }

    private void pushMetrics(NodeView view) {
        Collector.of(config)
                .ifPresent(collector ->
                        opened(
                                MetricsPush.start(
                                        view,
                                        collector,
                                        config.getInt("otel.metric.export.interval"))));
    }

    private <T extends AutoCloseable> T opened(T part) {
        opened.push(part);
        return part;
    }

    private Partitions openPartitions(
            DataDirectories directories, Shards shards, ConfigService settings) {
        var store = opened(directories.openStore());
        var partitions =
                new Partitions(
                        nodeId(),
                        shards,
                        store,
                        clock,
                        settings::logConfig,
                        (topic, image) -> PartitionRules.of(topic, image).minIsr());
        partitions.bound(
                new ReplicationQuotas(
                        settings::overridesOf,
                        () -> settings.current().getLong("leader.replication.throttled.rate"),
                        () -> settings.current().getLong("follower.replication.throttled.rate")));
        partitions.recoverWith(settings.current().getInt("num.recovery.threads.per.data.dir"));
        settings.onTopicConfigChanged(partitions::reconfigure);
        settings.onBrokerConfigChanged(_ -> partitions.reconfigureAll());
        quorum.follow(partitions::start, partitions::onPublished);
        return partitions;
    }

    private void startMaintenance(Partitions partitions, Shards shards) {
        opened(
                Maintenance.start(
                        partitions.all(),
                        partitions.store(),
                        shards,
                        clock,
                        config.getLong("log.retention.check.interval.ms"),
                        config.getLong("log.flush.offset.checkpoint.interval.ms")));
    }

    private void startScrubber(Partitions partitions) {
        opened(
                Scrubber.start(
                        partitions.all(),
                        partitions.store(),
                        clock,
                        config.getLong("log.scrub.interval.ms"),
                        config.getLong("log.scrub.bytes.per.second")));
    }

    private void watchDisks(DataDirectories directories, Partitions partitions) {
        var descriptors = new DescriptorAlarm(Descriptors.limit());
        opened(
                DiskWatch.start(
                        directories.watched(),
                        clock,
                        () -> partitions.image().nodes().size() <= 1,
                        directory -> {
                            partitions.onDisk(directory);
                            directories.fatal(directory).ifPresent(failure::complete);
                        },
                        () -> descriptors.look(Descriptors.used())));
    }

    private void startCleaner(Partitions partitions, Shards shards, ConfigService settings) {
        if (config.getBoolean("log.cleaner.enable")) {
            var cleaner =
                    new Cleaner(
                            partitions.all(),
                            partitions.store(),
                            shards,
                            clock,
                            () ->
                                    CleanerLimits.read(
                                            settings.current()::getLong,
                                            settings.current()::getDouble));
            opened(cleaner).start();
        }
    }

    private ClientQuotas openQuotas(ConfigService settings) {
        var quotas = new ClientQuotas(clock, QuotaWindows.read(config::getInt));
        limitNewcomers(quotas, settings.current());
        settings.onBrokerConfigChanged(changed -> limitNewcomers(quotas, changed));
        quorum.follow(quotas::start, quotas);
        return quotas;
    }

    private static void limitNewcomers(ClientQuotas quotas, BrokerConfig settings) {
        quotas.limitNewcomers(settings.getInt("max.connection.creation.rate"));
        for (var listener : settings.listeners()) {
            quotas.limitNewcomers(listener.name(), settings.connectionRateOf(listener));
        }
    }

    private GroupCoordinator startGroups(ConfigService settings, Shards shards) {
        var now = groupSettings(settings);
        var groups = opened(new GroupCoordinator(nodeId(), shards, quorum, now, clock));
        settings.onBrokerConfigChanged(_ -> groups.obey(groupSettings(settings)));
        settings.onTopicConfigChanged(topic -> {
            if (topic.equals(Topic.GROUP_METADATA_TOPIC_NAME)) {
                groups.obey(groupSettings(settings));
            }
        });
        groups.obey(groupSettings(settings)); // The settings may have changed meanwhile.
        quorum.onPublished(groups);
        return groups;
    }

    private static GroupSettings groupSettings(ConfigService settings) {
        var config = settings.current();
        return GroupSettings.read(
                        config::getLong,
                        config.getString("group.consumer.migration.policy"),
                        config.getList("group.consumer.assignors"))
                .withMaxMessageBytes(
                        settings.logConfig(Topic.GROUP_METADATA_TOPIC_NAME).maxMessageBytes());
    }

    /// Reports the node's static settings to the cluster. If this fails, the cluster ignores them
    /// when it determines the common settings, until the node's next start.
    private void report(ConfigService settings) {
        for (var command : settings.reports()) {
            var _ =
                    quorum.submit(command)
                            .exceptionally(failed -> {
                                LOGGER.atWarn()
                                        .setCause(failed)
                                        .log("failed to report this node's settings to the cluster");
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
    public ClusterSummary cluster() {
        return cluster.summary();
    }

    public BrokerConfig config() {
        return config;
    }

    public List<Path> dataDirs() {
        return config.logDirs();
    }

    /// Returns the listeners with their actual ports.
    public List<BoundListener> listeners() {
        return endpoint.listeners();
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
        if (duties != null) {
            duties.handOver(endpoint != null && endpoint.connectionCount() > 0);
        }
        closeParts();
    }

    /// Stops so that other nodes observe a crash: the port between nodes closes first, and no
    /// leadership is transferred.
    public void vanish() {
        cluster.link().ifPresent(peers -> peers.server().close());
        closeParts();
    }

    private void closeParts() {
        while (!opened.isEmpty()) {
            var part = opened.pop();
            try {
                part.close();
            } catch (Exception e) {
                LOGGER.atError().setCause(e).log("failed to close a component");
            }
        }
    }
}
