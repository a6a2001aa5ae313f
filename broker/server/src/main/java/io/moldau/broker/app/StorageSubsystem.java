package io.moldau.broker.app;

import io.moldau.broker.admin.DiagnosticPages;
import io.moldau.broker.admin.Route;
import io.moldau.broker.app.check.FileDescriptors;
import io.moldau.broker.app.directory.DataDirectories;
import io.moldau.broker.app.directory.StartRetentionCheck;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.BalancerSettingDefinitions;
import io.moldau.broker.config.definition.CleanerSettings;
import io.moldau.broker.config.definition.DiskSettings;
import io.moldau.broker.config.definition.LimitSettings;
import io.moldau.broker.config.definition.LogSettings;
import io.moldau.broker.config.definition.NetworkSettings;
import io.moldau.broker.config.definition.ReplicaSettings;
import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskMonitor;
import io.moldau.broker.fetch.FetchSessionCache;
import io.moldau.broker.limits.ProducerAdmission;
import io.moldau.broker.metrics.DiskMetrics;
import io.moldau.broker.metrics.DiskStats;
import io.moldau.broker.metrics.LogMetrics;
import io.moldau.broker.metrics.LogStats;
import io.moldau.broker.metrics.MetricSource;
import io.moldau.broker.metrics.PartitionMetrics;
import io.moldau.broker.metrics.ProcessMetrics;
import io.moldau.broker.metrics.TrafficMetrics;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionReport;
import io.moldau.broker.partition.PartitionStats;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.partition.SyncedTopicsTracker;
import io.moldau.broker.replica.ReplicationQuotas;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.storage.BackgroundRate;
import io.moldau.broker.storage.CleanerLimits;
import io.moldau.broker.storage.DiskWatchdog;
import io.moldau.broker.storage.LogCleanerManager;
import io.moldau.broker.storage.LogDirMover;
import io.moldau.broker.storage.MaintenanceScheduler;
import io.moldau.broker.storage.OverloadCause;
import io.moldau.broker.storage.ScrubScheduler;
import io.moldau.broker.trash.TrashPurger;
import io.moldau.env.Clock;
import io.moldau.env.MemoryUse;
import io.moldau.log.batch.StoredBatchMemory;
import io.moldau.log.producer.ProducerMemory;
import io.moldau.metadata.CordonedLogDirs;
import io.moldau.metadata.decision.PartitionRules;
import java.util.List;

/// The local replicas, their shard threads and the background tasks that maintain their logs.
final class StorageSubsystem implements Subsystem {
    private final NodeContext node;
    private final DataDirectories directories;
    private final Shards shards;
    private final ReplicaManager replicaManager;
    private final SyncedTopicsTracker syncedTopics;
    private final LogDirMover mover;
    private final FetchSessionCache fetchSessions;
    private final DiskWatchdog watchdog;
    private final ProducerMemory producerMemory;
    private final BackgroundRate background;
    private volatile boolean stopping;

    private StorageSubsystem(NodeContext node, DataDirectories directories) {
        this.node = node;
        this.directories = directories;
        this.shards =
                node.components()
                        .add(
                                Shards.start(
                                        node.config().shardCount(),
                                        directories.all().size(),
                                        "shard",
                                        node.clock()));
        cordon(node.settings().current());
        node.settings().onBrokerConfigChanged(this::cordon);
        this.producerMemory =
                new ProducerMemory(
                        node.memory().account(MemoryUse.PRODUCER_STATE),
                        new ProducerAdmission(
                                node.metadataMemory().cluster(), node.quorum()::image));
        this.replicaManager = openReplicaManager(node, directories, shards, producerMemory);
        this.syncedTopics =
                replicaManager.trackSyncedTopics(
                        directories.restartFiles(), directories.verdict().syncedTopics());
        node.quorum().follow(replicaManager::start, replicaManager::onPublished);
        this.background =
                node.components()
                        .add(
                                new BackgroundRate(
                                        () ->
                                                node.settings()
                                                        .current()
                                                        .getLong(DiskSettings.BACKGROUND_RATE_MIN),
                                        this::appendedBytes,
                                        BackgroundRate::systemCpuLoad,
                                        shards.all().getFirst().workers(),
                                        node.clock()));
        this.fetchSessions =
                new FetchSessionCache(
                        node.config().getInt(NetworkSettings.FETCH_SESSION_SLOTS),
                        node.config().getInt(LimitSettings.FETCH_SESSION_PARTITIONS),
                        node.memory().account(MemoryUse.SESSIONS),
                        node.clock());
        this.watchdog =
                DiskWatchdog.start(
                        directories.watched(),
                        shards.all(),
                        replicaManager::shardsOf,
                        () -> stopping || !isSingleNode(),
                        node.config().stallTimeoutMs());
        watchdog.watchQueue(
                OverloadCause.COMPRESSION, replicaManager.appendScheduler()::hasBacklog);
        this.mover =
                node.components()
                        .add(
                                new LogDirMover(
                                        replicaManager.logManager(),
                                        replicaManager::partition,
                                        node.clock(),
                                        () ->
                                                node.settings()
                                                        .current()
                                                        .getLong(DiskSettings.LOG_DIR_MOVE_RATE)));
    }

    static StorageSubsystem start(NodeContext node, DataDirectories directories) {
        StartRetentionCheck.run(
                node.config(),
                node.settings().current(),
                node.quorum().image(),
                directories.all(),
                node.clock().wallMs());
        var storage = new StorageSubsystem(node, directories);
        storage.watchdog.onMeasured(new OverloadLog(storage.watchdog)::check);
        storage.startMaintenance();
        storage.startScrubber();
        storage.watchDisks();
        storage.startCleaner();
        storage.mover.resume();
        return storage;
    }

    private static ReplicaManager openReplicaManager(
            NodeContext node,
            DataDirectories directories,
            Shards shards,
            ProducerMemory producerMemory) {
        var settings = node.settings();
        for (var directory : directories.all()) {
            if (directory.logs() != null) {
                directory.logs().setProducerMemory(producerMemory);
            }
        }
        var logManager = node.components().add(directories.openLogManager());
        var replicaManager =
                new ReplicaManager(
                        node.nodeId(),
                        shards,
                        logManager,
                        node.clock(),
                        settings::logConfig,
                        PartitionRules::minIsrOf,
                        node.writeGate());
        replicaManager.setQuotas(
                new ReplicationQuotas(
                        settings::overridesOf,
                        () ->
                                settings.current()
                                        .getLong(ReplicaSettings.LEADER_REPLICATION_THROTTLED_RATE),
                        () ->
                                settings.current()
                                        .getLong(
                                                ReplicaSettings
                                                        .FOLLOWER_REPLICATION_THROTTLED_RATE),
                        () -> settings.current().getLong(BalancerSettingDefinitions.THROTTLE)));
        StoredBatchMemory.limitTo(node.memory().account(MemoryUse.DECOMPRESSION));
        var appends = replicaManager.appendScheduler();
        appends.setResources(
                node.memory().account(MemoryUse.DECOMPRESSION),
                Runtime.getRuntime().availableProcessors());
        node.components().<AutoCloseable>add(appends::awaitQueued);
        replicaManager.setRecoveryThreads(
                settings.current().getInt(DiskSettings.NUM_RECOVERY_THREADS_PER_DATA_DIR));
        settings.onTopicConfigChanged(replicaManager::reconfigure);
        settings.onBrokerConfigChanged(_ -> replicaManager.reconfigureAll());
        return replicaManager;
    }

    SyncedTopicsTracker syncedTopics() {
        return syncedTopics;
    }

    private void cordon(BrokerConfig config) {
        var cordoned = config.getList(DiskSettings.CORDONED_LOG_DIRS);
        for (var directory : directories.all()) {
            directory.setCordoned(CordonedLogDirs.includes(cordoned, directory.root().toString()));
        }
    }

    private void startMaintenance() {
        node.components()
                .add(
                        MaintenanceScheduler.start(
                                replicaManager.all(),
                                replicaManager.logManager(),
                                shards,
                                node.clock(),
                                node.config().getLong(LogSettings.RETENTION_CHECK_INTERVAL_MS),
                                node.config()
                                        .getLong(LogSettings.FLUSH_OFFSET_CHECKPOINT_INTERVAL_MS)));
    }

    private void startScrubber() {
        node.components()
                .add(
                        ScrubScheduler.start(
                                replicaManager.all(),
                                replicaManager.logManager(),
                                node.clock(),
                                node.config().getLong(DiskSettings.LOG_SCRUB_INTERVAL_MS),
                                node.config().getLong(DiskSettings.LOG_SCRUB_BYTES_PER_SECOND)));
    }

    private void watchDisks() {
        var trash =
                new TrashPurger(
                        node.quorum()::controllerRole,
                        node.quorum(),
                        replicaManager.logManager(),
                        node.clock());
        var descriptors = new FileDescriptorWarning(FileDescriptors.limit());
        node.components()
                .add(
                        DiskMonitor.start(
                                directories.watched(),
                                node.clock(),
                                this::isSingleNode,
                                directory -> {
                                    replicaManager.onDiskStateChanged(directory);
                                    directories
                                            .fatalError(directory)
                                            .ifPresent(node.failure()::complete);
                                },
                                directory -> {
                                    if (directory.equals(directories.watched().getFirst())) {
                                        descriptors.check(FileDescriptors.used());
                                    }
                                    trash.check(directory);
                                }));
    }

    ProducerMemory producerMemory() {
        return producerMemory;
    }

    private boolean isSingleNode() {
        return replicaManager.image().nodes().size() <= 1;
    }

    private void startCleaner() {
        if (node.config().getBoolean(CleanerSettings.ENABLE)) {
            var cleaner =
                    new LogCleanerManager(
                            replicaManager.index().compacted(),
                            replicaManager.logManager(),
                            shards,
                            node.clock(),
                            () -> cleanerLimits(node));
            cleaner.yieldTo(background);
            node.components().add(cleaner).start();
        }
    }

    private static CleanerLimits cleanerLimits(NodeContext node) {
        var config = node.settings().current();
        return new CleanerLimits(
                config.getInt(CleanerSettings.THREADS),
                config.getLong(CleanerSettings.BACKOFF_MS),
                config.getLong(CleanerSettings.DEDUPE_BUFFER_SIZE),
                config.getInt(CleanerSettings.IO_BUFFER_SIZE),
                config.getDouble(CleanerSettings.IO_BUFFER_LOAD_FACTOR),
                config.getDouble(CleanerSettings.IO_MAX_BYTES_PER_SECOND),
                node.memory().account(MemoryUse.COMPACTION));
    }

    private long appendedBytes() {
        var totals = replicaManager.traffic().totals();
        return totals.bytesIn() + totals.replicationBytesIn();
    }

    BackgroundRate background() {
        return background;
    }

    ReplicaManager replicaManager() {
        return replicaManager;
    }

    /// Returns the log directories and the metadata directory.
    List<DataDir> directories() {
        return directories.watched();
    }

    DiskWatchdog watchdog() {
        return watchdog;
    }

    /// Runs the node's shutdown, during which the disks are still measured. See
    /// [StalledShutdown#run].
    boolean runShutdown(Runnable shutdown, Runnable closePorts) {
        stopping = true;
        try (watchdog) {
            return StalledShutdown.run(shutdown, directories.watched(), closePorts);
        }
    }

    FetchSessionCache fetchSessions() {
        return fetchSessions;
    }

    LogDirMover mover() {
        return mover;
    }

    LogStats logStats() {
        return LogStats.of(replicaManager.logManager(), Clock.system().monotonicNanos());
    }

    @Override
    public List<MetricSource> metrics() {
        var logs = replicaManager.logManager();
        return List.of(
                new PartitionMetrics(
                        node.nodeId(), () -> Subsystem.await(PartitionStats.of(replicaManager))),
                new TrafficMetrics(replicaManager.traffic()::snapshot),
                new LogMetrics(
                        this::logStats,
                        logs::strayCount,
                        logs::corruptionsDetected,
                        logs::repairsStarted),
                new DiskMetrics(
                        () -> directories.watched().stream().map(DiskStats::of).toList(),
                        () -> replicaManager.all().stream().filter(Partition::isOffline).count()),
                new ProcessMetrics(
                        shards::busyNanos, FileDescriptors::used, FileDescriptors::limit));
    }

    @Override
    public List<Route> routes() {
        return List.of(
                DiagnosticPages.segments(node.nodeId(), node.quorum()::image, this::segments));
    }

    private List<PartitionReport> segments(String topic) {
        long checkIntervalMs =
                node.settings().current().getLong(LogSettings.RETENTION_CHECK_INTERVAL_MS);
        return Subsystem.await(PartitionReport.of(replicaManager, topic, checkIntervalMs));
    }
}
