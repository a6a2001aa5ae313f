package io.moldau.broker.app;

import io.moldau.broker.admin.AdminServer;
import io.moldau.broker.api.ClientGate;
import io.moldau.broker.api.Futures;
import io.moldau.broker.api.HandlerDependencies;
import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.MinimumLevelGate;
import io.moldau.broker.api.RequestRouter;
import io.moldau.broker.app.backup.BackupSetup;
import io.moldau.broker.app.backup.ClusterRestore;
import io.moldau.broker.app.backup.OtherStores;
import io.moldau.broker.app.backup.RestoreProgress;
import io.moldau.broker.app.backup.RestoreStage;
import io.moldau.broker.app.directory.DataDirectories;
import io.moldau.broker.app.directory.StartupDiskCheck;
import io.moldau.broker.app.exit.ExitReason;
import io.moldau.broker.app.exit.StartupException;
import io.moldau.broker.app.remote.AwsConventions;
import io.moldau.broker.app.remote.ObjectStoreSetup;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ConfigService;
import io.moldau.broker.config.HttpEndpoint;
import io.moldau.broker.config.definition.TransactionSettings;
import io.moldau.broker.kafkaimport.ImportException;
import io.moldau.broker.kafkaimport.ImportLoader;
import io.moldau.broker.kafkaimport.PendingImport;
import io.moldau.broker.limits.ClusterMemory;
import io.moldau.broker.limits.MetadataMemory;
import io.moldau.broker.metrics.RemoteStats;
import io.moldau.broker.net.BindFailedException;
import io.moldau.broker.net.BoundListener;
import io.moldau.broker.net.SocketServer;
import io.moldau.broker.pair.WriteGate;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.stall.StalledDiskHandler;
import io.moldau.broker.storage.LogManager;
import io.moldau.broker.storage.OverloadCause;
import io.moldau.broker.telemetry.ClientTelemetry;
import io.moldau.broker.trash.TrashPeers;
import io.moldau.env.Clock;
import io.moldau.env.Disk;
import io.moldau.env.MemoryBudget;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MinimumLevel;
import io.moldau.metadata.UserImage;
import io.moldau.peer.DnsCache;
import io.moldau.quorum.MetadataQuorum;
import io.moldau.quorum.common.QuorumStartException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One running node.
///
/// Components start in dependency order (directories, quorum, partitions, groups, sockets) and stop
/// in reverse order, so that none calls a component that is not running.
public final class BrokerNode implements AutoCloseable {

    /// Below the 10 s after which librdkafka assumes that a broker does not support ApiVersions.
    private static final long FIRST_ACCEPT_DELAY_MS_MAX = 5_000;

    private final Clock clock;
    private final List<UserImage> users;
    private final StartOptions options;
    private final Components components = new Components();
    private final List<Subsystem> subsystems = new ArrayList<>();
    private final CompletableFuture<String> failure = new CompletableFuture<>();
    private final CompletableFuture<Void> stopping = new CompletableFuture<>();

    private BrokerConfig config;
    private ClusterMembership membership;
    private MetadataQuorum quorum;
    private ConfigService dynamicSettings;
    private final MemoryBudget memory = ProcessMemory.budget();
    private StorageSubsystem storage;
    private ClusterServices clusterServices;
    private SocketServer socketServer;
    private AdminEndpoint admin;
    private AdminApi adminApi;
    private Optional<String> registryUrl = Optional.empty();
    private Optional<String> httpProduceUrl = Optional.empty();
    private AccessPlugins accessPlugins;
    private AuditSubsystem audit;
    private BalancerSubsystem balancer;
    private @Nullable BackupSubsystem backups;
    private @Nullable ClusterRestore restore;
    private GroupsTopicCreator groupsTopic;
    private InitialNodes initialNodes;
    private BooleanSupplier isReady;
    private boolean isFirstStart;
    private boolean continuesRestore;
    private volatile boolean isStarted;
    private volatile boolean isRegistered;
    private volatile boolean isCreatingUsers = true;

    private BrokerNode(
            BrokerConfig config, List<UserImage> users, Clock clock, StartOptions options) {
        this.config = config;
        this.users = users;
        this.options = options;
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
        return start(config, users, clock, StartOptions.of(beforeServing));
    }

    /// @param users the users to create if they do not exist
    public static BrokerNode start(
            BrokerConfig config, List<UserImage> users, Clock clock, StartOptions options) {
        var node = open(config, users, clock, options);
        try {
            var _ = node.awaitServing();
            return node;
        } catch (RuntimeException e) {
            node.close();
            throw e;
        }
    }

    /// Runs the first half of [#start], and returns when the node is registered. The caller must
    /// call [#awaitServing()], and may meanwhile stop the node from another thread.
    public static BrokerNode open(
            BrokerConfig config, List<UserImage> users, Clock clock, StartOptions options) {
        DnsCache.configure();
        var node = new BrokerNode(config, users, clock, options);
        try {
            node.open();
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

    private void open() {
        var hung = StartupDiskCheck.findHung(config, Disk.system());
        // Runs next, so that an invalid certificate is reported before anything else is opened.
        boolean hasStartedBefore = ClusterMembership.hasStartedBefore(config);
        var authentication =
                components.add(
                        ClientSecurity.open(config, () -> quorum.image(), hasStartedBefore, clock));
        accessPlugins = components.add(new AccessPlugins(config));
        BackupSetup.check(config);
        var plan = StartPlan.of(config, hung);
        StartProtectionCheck.beforeOpening(plan);
        var directories = components.add(DataDirectories.open(config, plan.data(), clock));
        isFirstStart = directories.identity().isEmpty();
        var intent = new RestoreIntent(config);
        continuesRestore = options.restore() == null && intent.isContinued();
        if (options.restore() != null) {
            intent.write();
        }
        audit = components.add(new AuditSubsystem(config));
        admin = components.add(AdminEndpoint.open(config, authentication, memory));

        var node =
                joinCluster(
                        plan,
                        directories,
                        options.restore() != null || continuesRestore,
                        options.onWaiting());
        dynamicSettings = node.settings();
        authentication.subscribe(config, node.settings());

        // The subsystems, in the order in which they are opened, connected and started.
        add(audit.begin(node, authentication.tokens()));
        storage = add(StorageSubsystem.start(node, directories));
        var replicas = storage.replicaManager();
        var remoteStats = openStores(node);
        if (options.restore() != null) {
            restore =
                    new ClusterRestore(
                            options.restore(),
                            quorum,
                            node.settings(),
                            backups == null ? null : backups.service(),
                            clock);
        }
        clusterServices =
                new ClusterServices(
                        config, membership.link(), node.settings(), quorum, replicas, failure);
        add(components.add(clusterServices));
        var coordinators = add(CoordinatorSubsystem.open(node, replicas));
        var cluster = add(ClusterSubsystem.start(node, storage, this::clusterProblem));
        isReady = () -> cluster.health().isReady();
        var shared = handlerDependencies(node);
        groupsTopic = new GroupsTopicCreator(quorum, shared.groupsTopic());
        coordinators.shard().repeat(() -> MetadataMemory.TICK_MS, groupsTopic::tick);
        var security = add(openSecurity(node, authentication, shared.metadata(), plan));
        var access = security.authorization();
        var telemetry = NetworkSubsystem.openTelemetry(node);
        var trash =
                new TrashPeers(node.nodeId(), quorum, replicas.logManager(), Futures.DISK_EXECUTOR);
        add(
                new CoreApiSubsystem(
                        node,
                        membership,
                        storage,
                        trash,
                        coordinators,
                        authentication,
                        telemetry,
                        admin));
        add(new LinkSubsystem(node, replicas, shared.metadata()));
        var shareGroups =
                add(ShareSubsystem.open(node, coordinators, shared, access.readableTopics()));
        balancer = add(BalancerSubsystem.open(node, storage));
        add(new OffsetsTopicSubsystem(node, replicas));

        var router =
                RequestHandlers.router(
                        subsystems,
                        shared,
                        access,
                        audit,
                        coordinators.groups(),
                        node.metadataMemory(),
                        node.writeGate());
        var report = SettingsReport.send(node, membership);
        commitClusterDefaults(node);
        report.await();
        node.settings().enableWarnings();
        initialNodes =
                new InitialNodes(quorum, isFirstStart ? membership.summary().nodeIds().size() : 0);
        var network = add(bindListeners(node, authentication, router, telemetry));
        add(new GroupLagSubsystem(coordinators, network));
        add(JmxSubsystem.open(cluster, coordinators, shareGroups, network, remoteStats));
        register(node, directories, replicas.logManager(), report);

        var registry =
                HttpEndpoint.Service.REGISTRY
                        .endpointIn(config)
                        .map(endpoint -> new SchemaRegistryPort(node, endpoint));
        registry.ifPresent(this::add);
        var httpProduce =
                HttpEndpoint.Service.PRODUCE
                        .endpointIn(config)
                        .map(endpoint -> add(new HttpProducePort(node, endpoint)));
        var monitoring = new Monitoring(List.copyOf(subsystems));
        adminApi =
                new AdminApi(
                        membership,
                        coordinators,
                        shareGroups,
                        security,
                        network,
                        router,
                        monitoring,
                        new LocalHealth(
                                node,
                                storage.directories(),
                                storage.watchdog(),
                                storage.producerMemory()),
                        remoteStats,
                        backups,
                        registry.isPresent() ? registry.get().api() : null);
        membership.link().ifPresent(adminApi::connect);
        registryUrl = registry.map(port -> port.open(security, adminApi, admin));
        httpProduceUrl = httpProduce.map(port -> port.open(security, adminApi, network, admin));
        monitoring.start(node, admin, adminApi);
    }

    /// Waits for the [MinimumLevel], starts everything that needs it, and returns when the node
    /// serves clients.
    ///
    /// @return false if the node was stopped first
    /// @throws StartupException if the node cannot start; it must then be closed
    public boolean awaitServing() {
        if (!MinimumLevel.isReached(image())) {
            // An operator may have to remove a node, which the authorizer must allow.
            accessPlugins.beginStart(config, clusterId(), listeners());
            MinimumLevelWait.await(
                    quorum, CompletableFuture.anyOf(failure, stopping), options.onWaiting());
        }
        synchronized (stopping) {
            if (stopping.isDone()) {
                return false;
            }
            if (!MinimumLevel.isReached(image())) {
                throw new StartupException(ExitReason.FAILURE, failure.join());
            }
            startServing();
            return true;
        }
    }

    private void startServing() {
        subsystems.forEach(Subsystem::start);
        initialNodes.await(failure);
        if (continuesRestore) {
            continueRestore(new RestoreIntent(config));
        }
        isStarted = true;
        if (membership.link().isEmpty() && options.acceptsNewNodes()) {
            openInterNodePortAsync();
        }
        if (isFirstStart) {
            InitialUserCreator.seed(quorum, config.initialUsers());
        }
        InitialUserCreator.rejectMisspelled(users, quorum.image());
        InitialUserCreator.ensure(quorum, users);
        isCreatingUsers = false;
        socketServer.startAccepting();
        accessPlugins.start(config, clusterId(), listeners());
    }

    private boolean mayLackInitialUser() {
        return isCreatingUsers
                && InitialUserCreator.isAnyMissing(
                        users, isFirstStart ? config.initialUsers() : List.of(), quorum.image());
    }

    private String clusterProblem() {
        var noMajority = admin.quorumProblem();
        return isStarted || !noMajority.isEmpty()
                ? noMajority
                : MinimumLevel.problem(image()).orElse(AdminServer.STARTING);
    }

    private void commitClusterDefaults(NodeContext node) {
        var commands = new StartupCommands(quorum::submit, failure);
        int newNodes = node.expectsRestore() ? 0 : membership.summary().nodeIds().size();
        commands.commit(() ->
                quorum.image().brokers().isEmpty()
                        ? Optional.of(node.settings().bootstrapCommand(newNodes))
                        : Optional.empty());
        commands.commit(node.settings()::minIsrCommand);
    }

    /// Takes part in a restore that an earlier process has compared with its options.
    private void continueRestore(RestoreIntent intent) {
        quorum.follow(
                image -> intent.failureIn(image).ifPresent(failure::complete),
                (_, image) -> intent.failureIn(image).ifPresent(failure::complete));
        if (backups != null) {
            backups.service().start();
        }
    }

    private <S extends Subsystem> S add(S subsystem) {
        subsystems.add(subsystem);
        membership.link().ifPresent(subsystem::connect);
        return subsystem;
    }

    /// Opens tiered storage and backups, and loads none of their classes without their settings.
    /// Returns null unless this is a broker with a store.
    private @Nullable Supplier<RemoteStats> openStores(NodeContext node) {
        if (!BackupSetup.isConfigured(config)) {
            add(new NoBackupSubsystem(node));
            return null;
        }
        var others = components.add(new OtherStores(config, quorum::image));
        var tiering =
                ObjectStoreSetup.storeConfig(config)
                        .map(store -> add(TieringSubsystem.open(node, storage, store, others)))
                        .orElse(null);
        backups =
                add(
                        BackupSubsystem.open(
                                node,
                                storage,
                                tiering == null ? null : tiering.owner(),
                                others,
                                id -> balancer.service().freeBytesOf(id)));
        return tiering == null ? null : tiering.status()::snapshot;
    }

    private NetworkSubsystem bindListeners(
            NodeContext node,
            ClientSecurity authentication,
            RequestRouter router,
            ClientTelemetry telemetry) {
        var replicas = storage.replicaManager();
        var clientRouter =
                ClientGate.wrap(
                        MinimumLevelGate.wrap(
                                options.routerDecorator().apply(router, quorum::image),
                                quorum::image),
                        replicas::hasStaleMetadata,
                        () ->
                                (isFirstStart && !isRegistered)
                                        || initialNodes.areAwaited()
                                        || node.isRestoring(),
                        this::mayLackInitialUser);
        options.beforeServing().run();
        var network =
                NetworkSubsystem.bind(
                        node,
                        replicas.shards(),
                        authentication,
                        clientRouter,
                        telemetry,
                        audit.auditor());
        socketServer = network.server();
        scheduleAccepting(replicas.shards());
        var stalledDisks = new StalledDiskHandler(replicas, socketServer, config.stallTimeoutMs());
        storage.watchdog().onMeasured(stalledDisks::check);
        storage.watchdog()
                .watchQueue(
                        OverloadCause.CLIENT_MEMORY,
                        () -> network.server().connectionsWaitingForMemory() > 0);
        return network;
    }

    /// A new node can serve nothing until it has started, and some clients exit if [ClientGate]
    /// closes their only connection. So its connections wait, unless the start takes long.
    private void scheduleAccepting(Shards shards) {
        if (isFirstStart) {
            var _ =
                    shards.all()
                            .getFirst()
                            .schedule(FIRST_ACCEPT_DELAY_MS_MAX, socketServer::startAccepting);
        } else {
            socketServer.startAccepting();
        }
    }

    /// Returns when the node belongs to a cluster and has caught up with its metadata.
    private NodeContext joinCluster(
            StartPlan plan,
            DataDirectories directories,
            boolean expectsRestore,
            Consumer<String> onWaiting) {
        membership =
                components.add(
                        ClusterMembership.start(
                                config,
                                plan,
                                directories,
                                failure,
                                admin::onQuorumProblem,
                                onWaiting));
        config = membership.config().withNodeId(membership.nodeId());
        quorum = membership.quorum();
        directories.writeIdentity(
                clusterId(), nodeId(), config.metadataDir(), membership.directoryId());
        plan.data().pendingImport().ifPresent(this::completeImport);
        StartProtectionCheck.run(config, quorum.image());
        directories.checkAgainst(quorum.image(), nodeId());
        RoleEnforcement.checkReplicas(nodeId(), config.role(), quorum.image());
        if (expectsRestore && RestoreStage.of(quorum.image()) == RestoreStage.IN_USE) {
            new RestoreIntent(config).clear();
            throw StartupException.dataDirectory(RestoreStage.rejection(clusterId()));
        }
        if (BackupSetup.isConfigured(config)) {
            AwsConventions.check(config, quorum.image(), System.getenv());
        }
        var settings = new ConfigService(config);
        quorum.follow(settings::start, settings);

        var clusterMemory = new ClusterMemory(nodeId(), memory, quorum::image);
        settings.onBrokerConfigChanged(clusterMemory::reconfigure);
        clusterMemory.reconfigure(settings.current());
        return new NodeContext(
                config,
                settings,
                quorum,
                clock,
                memory,
                new MetadataMemory(quorum, clusterMemory, Futures.BACKGROUND_EXECUTOR, clock),
                new WriteGate(clock),
                components,
                failure,
                expectsRestore);
    }

    private void completeImport(PendingImport pending) {
        // The only controller starts standalone, and would open the port only after the import.
        if (pending.offer().requiresOtherNodes()
                && membership.link().isEmpty()
                && membership.openToPeers().isEmpty()) {
            throw new StartupException(
                    ExitReason.ADDRESS_IN_USE,
                    "the import from Kafka needs the other nodes, but the port between nodes %s cannot be opened: free it, or set cluster.listen"
                            .formatted(config.cluster().listen()));
        }
        try {
            ImportLoader.load(
                    pending,
                    quorum,
                    clock,
                    config.getList(TransactionSettings.IMPORT_OUTCOMES),
                    failure);
        } catch (ImportException e) {
            throw new StartupException(ExitReason.DATA_DIRECTORY, e.getMessage(), e);
        }
    }

    /// Configures the authorizer and policy plug-ins, which the handlers call.
    private HandlerDependencies handlerDependencies(NodeContext node) {
        var settings = node.settings();
        accessPlugins.configure(settings.current());
        var metadata =
                new MetadataAccess(node.limitedStore(), clusterServices.metadataPropagation());
        return HandlerDependencies.of(
                nodeId(), settings::current, quorum, metadata, accessPlugins.policies(), clock);
    }

    private SecuritySubsystem openSecurity(
            NodeContext node,
            ClientSecurity authentication,
            MetadataAccess metadata,
            StartPlan plan) {
        var interNodePort = new InterNodePortView(plan.peers().policy(), membership::link, clock);
        return new SecuritySubsystem(
                node,
                authentication,
                new AuthorizationSetup(
                        node.settings(), quorum, metadata, accessPlugins.authorizer(), clock),
                interNodePort,
                audit.auditor(),
                new NodeCheck(
                        node, interNodePort, storage.replicaManager().logManager().directories()));
    }

    /// Registers the node and its bound listeners with the controller.
    private void register(
            NodeContext node, DataDirectories directories, LogManager logs, SettingsReport report) {
        var incarnation = directories.newIncarnation();
        clusterServices.register(
                NodeRegistrations.of(
                        config,
                        socketServer.listeners(),
                        incarnation,
                        membership.directoryId(),
                        membership.address(),
                        directories.verdict(),
                        logs::wasMissingAtStart,
                        report.beforeSession(incarnation)),
                directories.restartFiles(),
                socketServer,
                node.metadataMemory().cluster());
        finalizeIfNewAndAlone();
        ProtectionReporter.start(node, incarnation);
        isRegistered = true;
        directories.onRegistered();
        storage.syncedTopics().start();
    }

    /// Gives a new single-node cluster all features before it reports that it is ready. Otherwise
    /// they would be unavailable until the controller's next tick, which still finalizes the level
    /// if this command fails.
    private void finalizeIfNewAndAlone() {
        if (quorum.image().isNew() && membership.summary().nodeIds().size() == 1) {
            quorum.submit(new RaiseFeatureLevel(clusterId(), FeatureLevel.NEWEST))
                    .exceptionally(_ -> null)
                    .join();
        }
    }

    /// Opens the inter-node port in the background. A standalone node already serves its clients
    /// and does not need that port to do so.
    private void openInterNodePortAsync() {
        var opening =
                Thread.ofPlatform()
                        .name("cluster-port")
                        .daemon(true)
                        .start(() ->
                                membership
                                        .openToPeers()
                                        .ifPresent(link -> {
                                            subsystems.forEach(each -> each.connect(link));
                                            adminApi.connect(link);
                                        }));
        // A concurrent shutdown must wait for the thread, or it would leak what the thread opens.
        components.<AutoCloseable>add(opening::join);
    }

    /// Returns when the cluster is restored. The node must have been started with
    /// [StartOptions#restore].
    ///
    /// @param checkedId the backup that the caller has checked; null if it has checked none
    /// @throws StartupException if the restore fails; the node must then be closed
    public void restore(@Nullable String checkedId, RestoreProgress progress) {
        try {
            Objects.requireNonNull(restore).run(checkedId, progress, failure);
        } catch (IOException e) {
            throw new StartupException(ExitReason.FAILURE, e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartupException(ExitReason.FAILURE, "The restore was interrupted.", e);
        }
        new RestoreIntent(config).clear();
        groupsTopic.createIfNeeded().join();
    }

    /// Restores a credential that the admin user has lost. A failure is only logged.
    public void restoreLogin(AdminLogin login) {
        login.restore(quorum);
    }

    public String clusterId() {
        return quorum.image().clusterId();
    }

    /// Returns the metadata that this node has applied.
    public ClusterImage image() {
        return quorum.image();
    }

    /// Package-private for tests.
    MetadataQuorum quorum() {
        return quorum;
    }

    /// Package-private for tests.
    MemoryBudget memory() {
        return memory;
    }

    /// Package-private for tests.
    long overdueRequests() {
        return socketServer.overdueRequests();
    }

    /// Package-private for tests.
    StorageSubsystem storage() {
        return storage;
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

    /// Returns the settings in effect, with those of the cluster and the dynamic changes.
    public BrokerConfig currentConfig() {
        return dynamicSettings.current();
    }

    public List<Path> dataDirs() {
        return config.logDirs();
    }

    /// Returns the listeners with their actual ports.
    public List<BoundListener> listeners() {
        return socketServer.listeners();
    }

    /// Returns the URL of the admin endpoint, such as `http://127.0.0.1:9644`; empty if the node
    /// has none. The default port is bound in the background, so this may wait for that.
    public Optional<String> adminUrl() {
        return admin.url();
    }

    /// Returns the URL of the schema registry; empty if the node does not serve it.
    public Optional<String> schemaRegistryUrl() {
        return registryUrl;
    }

    /// Returns the URL at which clients produce over HTTP; empty if the node does not serve it.
    public Optional<String> httpProduceUrl() {
        return httpProduceUrl;
    }

    /// Returns the path templates that the admin endpoint serves besides the admin API.
    List<String> adminPaths() {
        return admin.paths();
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
        var _ = shutDown();
    }

    /// Like [#close()]. Returns false if a disk does not respond, so that the shutdown is
    /// incomplete and the process must exit.
    public boolean shutDown() {
        synchronized (stopping) {
            stopping.complete(null);
        }
        if (storage == null) {
            components.close();
            return true;
        }
        return storage.runShutdown(this::transferRolesAndClose, this::closePorts);
    }

    private void closePorts() {
        if (socketServer != null) {
            socketServer.closeAbruptly();
        }
        membership.link().ifPresent(peers -> peers.server().close());
    }

    private void transferRolesAndClose() {
        if (clusterServices != null) {
            clusterServices.controlledShutdown(
                    socketServer != null && socketServer.connectionCount() > 0);
        }
        components.close();
    }

    /// Stops so that other nodes observe a crash: the inter-node port closes first, and no
    /// leadership is transferred.
    public void closeAbruptly() {
        membership.link().ifPresent(peers -> peers.server().close());
        var _ = storage.runShutdown(components::close, this::closePorts);
    }

    /// Returns true if `/readyz` would succeed.
    public boolean isReady() {
        return isReady.getAsBoolean();
    }
}
