package io.moldau.chaos.sim.cluster;

import io.moldau.broker.backup.BackupService;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ConfigService;
import io.moldau.broker.config.SettingSources;
import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskSpaceLevel;
import io.moldau.broker.partition.AppendJob;
import io.moldau.broker.partition.ClusterAccess;
import io.moldau.broker.partition.FormerLeaderships;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionLookup;
import io.moldau.broker.partition.RecordDeletionResult;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.partition.ReplicationService;
import io.moldau.broker.partition.SyncedTopicsFile;
import io.moldau.broker.partition.SyncedTopicsTracker;
import io.moldau.broker.partition.append.AppendOptions;
import io.moldau.broker.replication.ReplicaStateMachineFactory;
import io.moldau.broker.replication.stream.IncomingFrame;
import io.moldau.broker.replication.stream.ReplicationSender;
import io.moldau.broker.replication.stream.ReplicationTransport;
import io.moldau.broker.replication.stream.StreamConnection;
import io.moldau.broker.replication.stream.StreamListener;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.storage.LogManager;
import io.moldau.broker.tiering.TieredStorage;
import io.moldau.broker.tiering.owner.StoreOwner;
import io.moldau.broker.txn.TransactionLimits;
import io.moldau.chaos.sim.controller.SimBalancer;
import io.moldau.chaos.sim.disk.CompressedBatches;
import io.moldau.chaos.sim.world.Mark;
import io.moldau.chaos.sim.world.SimContext;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.env.Clock;
import io.moldau.env.HostPort;
import io.moldau.env.MemoryAccount;
import io.moldau.log.PartitionLog;
import io.moldau.log.ScrubTicket;
import io.moldau.log.directory.LogDirectory;
import io.moldau.log.segment.CorruptLogException;
import io.moldau.log.segment.LogCorruption;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.OffsetCapture;
import io.moldau.metadata.election.SyncedTopics;
import io.moldau.proto.replication.FollowerFrame;
import io.moldau.proto.replication.Hello;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// One incarnation of a broker: the production partition, replication and log code, wired as in
/// production. Time, threads, the disk, the network and the metadata quorum are simulated.
public final class SimBroker implements ClusterAccess, ReplicationTransport {
    /// The longest operation of a slow disk.
    static final long SLOW_DISK_MS_MAX = 1_500;

    /// The longest time for which a shard's thread is descheduled.
    private static final long DESCHEDULED_MS_MAX = 20;

    private static final int DELETION_TIMEOUT_MS = 1_000;
    private static final int RECENT_RECORDS = 10;
    private static final int SCRUB_BYTES = 64 * 1024;
    private static final BrokerConfig DEFAULTS = BrokerConfig.load(SettingSources.of(Map.of()));
    private static final BrokerConfig STORES_UNCOMPRESSED =
            BrokerConfig.load(SettingSources.of(Map.of("compression.type", "uncompressed")));

    private final BrokerHost node;
    private final NodeEnvironment environment;
    private final SimContext context;
    private final SimRandom random;
    private final long incarnation;
    private final LogDirectory directory;
    private final DataDir dataDir;
    private final ConfigService settings;
    private final ReplicaManager replicaManager;
    private final SyncedTopics syncedAtStart;
    private final SyncedTopicsTracker syncedTopics;
    private final FormerLeaderships formerLeaderships;
    private final SimConsumerEndpoint endpoint;
    private final SimTransactionApis transactions;
    private final @Nullable TieredStorage tiering;
    private final @Nullable BackupService backups;
    private final ShardDriver driver;
    private final RequestDeadlines deadlines;
    private final SimRandom threadRandom;
    private final List<TopicPartition> topicPartitions;
    private final @Nullable Partition[] hostedPartitions;
    private @Nullable ReplicationService replication;
    private @Nullable ReplicationSender replicationSender;

    /// @param image the metadata image that the node starts with
    /// @throws UncheckedIOException if a disk error prevents the start
    SimBroker(BrokerHost node, NodeEnvironment environment, SimRandom random, ClusterImage image) {
        this.node = node;
        this.environment = environment;
        this.context = environment.context();
        this.random = random;
        this.incarnation = node.incarnation();
        this.topicPartitions = environment.layout().topicPartitions();
        this.hostedPartitions = new Partition[topicPartitions.size()];
        Clock clock = ShardDriver.clockOf(node);
        directory = node.disk().open(clock);
        if (node.mayLackRecords()) {
            directory.expectLostRecords();
        }
        dataDir = DataDir.of(directory, node.disk().visibleDisk(), node.disk().thresholds(), 0);
        if (node.mayLackRecords() && node.formerImage().node(node.id()) == null) {
            dataDir.markOutdated(); // The disk was replaced.
        }
        var defaults = context.scenario().compressesBatches() ? STORES_UNCOMPRESSED : DEFAULTS;
        settings = new ConfigService(defaults.withNodeId(node.id()));
        settings.start(image);
        deadlines = new RequestDeadlines(node, context.scheduler());
        threadRandom =
                new SimRandom(
                        context.scenario().seed(), 7_800_000 + node.id() * 10_000L + incarnation);
        var shards =
                Shards.driven(context.scenario().shardsOf(node.id()), "node-" + node.id(), clock);
        driver = new ShardDriver(node, context.scheduler(), shards, this::observeReplicas);
        replicaManager =
                new ReplicaManager(
                        node.id(),
                        shards,
                        new LogManager(
                                List.of(dataDir), node.assignedReplicas(), _ -> this::runOnDisk),
                        clock,
                        topic -> node.disk().logConfig(settings.logConfig(topic)),
                        (name, metadataImage) ->
                                context.hooks().minIsr(name, metadataImage, settings));
        settings.onTopicConfigChanged(replicaManager::reconfigure);
        settings.onBrokerConfigChanged(_ -> replicaManager.reconfigureAll());
        replicaManager.setQuotas(SimBalancer.quotasOf(context.scenario()));
        replicaManager
                .appendScheduler()
                .setResources(new MemoryAccount(CompressedBatches.MEMORY_BYTES), 2);
        var restartFiles = node.disk().restartFiles(this::runOnDisk);
        syncedAtStart = SyncedTopicsFile.read(restartFiles, 1);
        syncedTopics = replicaManager.trackSyncedTopics(restartFiles, syncedAtStart);
        replicaManager.start(image);
        formerLeaderships =
                FormerLeaderships.open(
                        restartFiles,
                        node.id(),
                        node.formerImage(),
                        node.mayLackRecords(),
                        (name, topicId) ->
                                !syncedAtStart.contains(topicId)
                                        && replicaManager
                                                .logManager()
                                                .wasMissingAtStart(name, topicId));
        var stores =
                context.scenario().hasTiering() || context.scenario().hasBackups()
                        ? SimTieredStorage.open(node, environment, replicaManager, this::drive)
                        : null;
        tiering = stores == null ? null : stores.tiering();
        backups = context.scenario().hasBackups() ? openBackups(stores.owner()) : null;
        endpoint =
                new SimConsumerEndpoint(
                        replicaManager,
                        clock,
                        this::startRequestTimer,
                        deadlines,
                        metadataStore(),
                        context.hooks());
        transactions =
                new SimTransactionApis(
                        context,
                        replicaManager,
                        context.hooks().transactionStore(transactionStore()),
                        TransactionLimits.read(DEFAULTS),
                        shards.all().getFirst(),
                        clock,
                        () -> node.image().appliedIndex(),
                        deadlines,
                        this::drive);
        findPartitions();
        drive();
    }

    private BackupService openBackups(StoreOwner owner) {
        var ids =
                new SimRandom(
                        context.scenario().seed(), 6_100_000 + node.id() * 10_000L + incarnation);
        return new SimBackupService(
                        node, context, environment.stepFaults(), environment.store(), ids)
                .open(
                        replicaManager,
                        environment.store(),
                        owner,
                        overrides -> node.disk().logConfig(settings.current().topic(overrides)));
    }

    /// The scenario must have backups.
    public BackupService backups() {
        return Objects.requireNonNull(backups);
    }

    void onCut(ClusterImage image, Supplier<OffsetCapture> offsets) {
        long delayMs = context.hooks().cutDelayMs();
        if (delayMs > 0 && image.backups().state().getAttempt().getCoordinator() != node.id()) {
            var _ = schedule(delayMs, () -> backups().onCut(image, offsets));
        } else {
            backups().onCut(image, offsets);
        }
    }

    public boolean hasLogsInTrash() {
        return !directory.trash().entries().isEmpty();
    }

    /// Returns this incarnation's access to the metadata quorum.
    private MetadataStore metadataStore() {
        return new SimMetadataStore(
                replicaManager::image,
                node::offsets,
                node::catchUp,
                (command, reply) -> environment.metadata().submit(node, command, reply),
                this::drive);
    }

    /// A producer that keeps its epoch relies on the order of the production submitter. The others
    /// also tolerate commands that are reordered or applied twice.
    private MetadataStore transactionStore() {
        return context.scenario().hasProducerThatKeepsEpoch()
                ? new SimMetadataStore(
                        replicaManager::image,
                        node::offsets,
                        node::catchUp,
                        node::submitInOrder,
                        this::drive)
                : metadataStore();
    }

    SyncedTopics syncedAtStart() {
        return syncedAtStart;
    }

    public ReplicaManager replicaManager() {
        return replicaManager;
    }

    public SimTransactionApis transactions() {
        return transactions;
    }

    /// Schedules a task after a delay on the node's local clock, and returns an action that cancels
    /// it.
    public Runnable schedule(long delayMs, Runnable task) {
        var pending = new AtomicReference<@Nullable Runnable>(task);
        Runnable due =
                () -> {
                    var uncancelled = pending.getAndSet(null);
                    if (uncancelled != null) {
                        uncancelled.run();
                        drive();
                    }
                };
        context.scheduler()
                .schedule(node.toSimulationMs(delayMs), () -> node.deliver(incarnation, due));
        return () -> pending.set(null);
    }

    /// Like [#schedule], for the timer of a request on its connection's event loop.
    public Runnable startRequestTimer(long delayMs, Runnable task) {
        return context.hooks().startRequestTimer(this::scheduleOnEventLoop, delayMs, task);
    }

    /// With several shards, the caller may be another thread than the event loop. If it is
    /// descheduled, a short timer fires before the call returns.
    private Runnable scheduleOnEventLoop(long delayMs, Runnable task) {
        if (replicaManager.shards().all().size() > 1
                && delayMs <= DESCHEDULED_MS_MAX
                && threadRandom.chance(0.25)) {
            task.run();
            return () -> {};
        }
        return schedule(delayMs, task);
    }

    public RequestDeadlines deadlines() {
        return deadlines;
    }

    SimConsumerEndpoint endpoint() {
        return endpoint;
    }

    private void findPartitions() {
        for (int logIndex = 0; logIndex < hostedPartitions.length; logIndex++) {
            hostedPartitions[logIndex] =
                    replicaManager.findReplica(topicPartitions.get(logIndex), -1)
                                    instanceof PartitionLookup.Found found
                            ? found.partition()
                            : null;
        }
    }

    /// Runs a disk operation after a random delay, which is occasionally long. The operation
    /// proceeds even while the process is paused.
    private void runOnDisk(Runnable task) {
        boolean isSlow = !node.hasSteadyDisk() && random.chance(node.hasSlowDisk() ? 0.9 : 0.1);
        long ms =
                isSlow
                        ? random.between(20, node.hasSlowDisk() ? SLOW_DISK_MS_MAX : 500)
                        : random.below(8);
        context.scheduler().schedule(ms, () -> completeOnDisk(task));
    }

    private void completeOnDisk(Runnable task) {
        if (!node.isRunning(incarnation)) {
            return;
        }
        if (node.diskHungForMs() > 0) {
            context.scheduler().schedule(node.diskHungForMs(), () -> completeOnDisk(task));
        } else {
            task.run();
            node.deliver(incarnation, this::drive);
        }
    }

    /// Runs the tasks that are due.
    public void drive() {
        driver.drive();
    }

    /// A sole replica has its role before the node has registered, and so before the quorum knows
    /// of a data loss. The model cannot tell which records that role has lost, so it starts at the
    /// registration. A production node accepts clients earlier.
    boolean isServing() {
        return replication != null || !context.scenario().mayLoseOnlyReplica();
    }

    private void observeReplicas() {
        if (!isServing()) {
            // Retention also runs before the registration, when tiering is disabled.
            for (int logIndex = 0; logIndex < hostedPartitions.length; logIndex++) {
                reportRetention(logIndex, 0);
            }
            return;
        }
        node.disk()
                .inspect(() -> {
                    for (int logIndex = 0; logIndex < topicPartitions.size(); logIndex++) {
                        node.replica(logIndex).observe(hostedPartitions[logIndex]);
                    }
                });
    }

    /// Starts replication. Called once the node has registered, and has thereby reported any
    /// unclean shutdown.
    void startReplication() {
        if (replication == null) {
            syncedTopics.start();
            replication =
                    ReplicationService.start(
                            replicaManager, metadataStore(), this, context.scenario().settings());
            if (tiering != null) {
                tiering.start();
            }
            if (backups != null) {
                backups.start();
            }
            drive();
        }
    }

    void onPublished(ClusterImage before, ClusterImage after) {
        settings.onImageChanged(before, after);
        replicaManager.onPublished(before, after);
        transactions.onPublished(before, after);
        findPartitions();
        drive();
    }

    // ---- ClusterAccess ----

    @Override
    public ReplicationTransport transport() {
        return this;
    }

    @Override
    public void serve(ReplicationSender sender) {
        replicationSender = sender;
    }

    /// Returns the replication sender, or null if the node does not serve other nodes yet.
    @Nullable ReplicationSender replicationSender() {
        return replicationSender;
    }

    @Override
    public StreamConnection<FollowerFrame> connect(
            HostPort leader, Hello hello, StreamListener<IncomingFrame> listener) {
        return environment.streams().open(node, environment.peers().apply(leader), hello, listener);
    }

    @Override
    public FormerLeaderships formerLeaderships() {
        return formerLeaderships;
    }

    @Override
    public long nodeEpoch() {
        return node.nodeEpoch();
    }

    @Override
    public ReplicaStateMachineFactory stateMachineFactory() {
        return context.hooks();
    }

    // ---- client requests ----

    /// Appends a batch as the `Produce` handler does.
    public void append(
            int logIndex,
            ByteBuffer batch,
            boolean acksAll,
            int timeoutMs,
            Consumer<AppendJob.Item> reply) {
        var item =
                new AppendJob.Item(
                        replicaManager.findLeader(topicPartitions.get(logIndex), -1),
                        context.scenario().compressesBatches()
                                ? CompressedBatches.of(batch)
                                : batch);
        var respond = deadlines.expect(ApiKeys.PRODUCE, timeoutMs, reply);
        var _ =
                new AppendJob(
                                replicaManager.appendScheduler(),
                                List.of(item),
                                new AppendOptions(acksAll, timeoutMs, true))
                        .start()
                        .thenAccept(items -> respond.accept(items.getFirst()));
        drive();
    }

    /// Deletes records up to a random offset, as a `DeleteRecords` request does.
    public void deleteRecords(int logIndex) {
        var partition = hostedPartitions[logIndex];
        if (partition != null && partition.replica().isLeader()) {
            long start;
            try {
                start = partition.tier().startOffset(partition.log());
            } catch (KafkaStorageException e) {
                context.mark(Mark.DELETION_ON_FAILED_LOG, true);
                delete(logIndex, partition, 0); // A sole replica still leads after its log fails.
                return;
            }
            long end = partition.highWatermark();
            if (end > start) {
                // The last records often belong to open transactions.
                long lowest = random.chance(0.3) ? Math.max(start, end - RECENT_RECORDS) : start;
                long offset = random.between(lowest, end);
                environment.replicationChecker().onDeletion(node.replica(logIndex), offset);
                afterCatchUp(() -> {
                    if (partition.equals(hostedPartitions[logIndex])) {
                        delete(logIndex, partition, offset);
                    }
                });
            }
        }
    }

    /// In a cluster with backups, the handler first learns of the cuts that precede the request.
    private void afterCatchUp(Runnable deletion) {
        if (backups == null) {
            deletion.run();
            return;
        }
        node.catchUp(outcome -> {
            if (outcome != null) {
                node.deliver(incarnation, deletion);
            }
        });
    }

    private void delete(int logIndex, Partition partition, long offset) {
        var topic = partition.topicId();
        partition
                .recordDeleter()
                .delete(
                        offset,
                        DELETION_TIMEOUT_MS,
                        deadlines.expect(
                                ApiKeys.DELETE_RECORDS,
                                DELETION_TIMEOUT_MS,
                                result -> onDeleted(logIndex, topic, result)));
        if (context.hooks().acknowledgesDeletionsEarly()) {
            onDeleted(logIndex, topic, new RecordDeletionResult(offset, Errors.NONE));
        }
        drive();
    }

    private void onDeleted(int logIndex, Uuid topic, RecordDeletionResult result) {
        if (result.error() == Errors.NONE) {
            environment
                    .replicationChecker()
                    .onDeletionAcknowledged(node.replica(logIndex), topic, result.logStartOffset());
        }
    }

    // ---- disk ----

    /// Returns whether the disk has too little free space for producers.
    boolean rejectsProducers() {
        return dataDir.diskSpaceLevel() != DiskSpaceLevel.ENOUGH;
    }

    void onTick() {
        if (dataDir.check(node.nowMs())) {
            replicaManager.onDiskStateChanged(dataDir);
        }
        try {
            runBackgroundTasks();
        } catch (UncheckedIOException e) {
            context.scheduler()
                    .recordEvent(
                            14,
                            node.id(),
                            0,
                            0,
                            () -> "node %s failed to write a checkpoint".formatted(node.id()));
        }
        if (context.scenario().has(SimFault.BIT_ROT)
                && context.scenario().scrubs()
                && random.chance(0.05)) {
            scrub(random.below(topicPartitions.size()));
        }
        context.hooks().onTick(replicaManager);
        drive();
        deadlines.check();
    }

    private void runBackgroundTasks() {
        if (random.chance(0.02)) {
            directory.checkpoint();
        } else if (random.chance(0.05)) {
            directory.checkpointHighWatermarks();
            replicaManager.logManager().deletePurgedLogs(dataDir);
            directory.sweep();
            directory.maintainJournal();
        } else if (random.chance(0.05) && context.scenario().maintainsLogsOften()) {
            maintainLogs();
        }
    }

    /// Runs log maintenance, and notifies the checker of the records that retention deletes.
    private void maintainLogs() {
        for (int logIndex = 0; logIndex < hostedPartitions.length; logIndex++) {
            var partition = hostedPartitions[logIndex];
            if (partition != null) {
                long before = logStartOf(partition);
                partition.maintain();
                if (context.hooks().deletesBeforeUpload()) {
                    var _ =
                            partition.query(
                                    log -> log.maintain(node.nowMs(), partition.highWatermark()),
                                    false);
                }
                reportRetention(logIndex, before);
            }
        }
    }

    private void reportRetention(int logIndex, long earlierStart) {
        var partition = hostedPartitions[logIndex];
        long start = partition == null ? 0 : logStartOf(partition);
        if (start > earlierStart && partition.tier().state() == null) {
            var checker = environment.replicationChecker();
            context.mark(
                    Mark.RETENTION_BEFORE_REGISTRATION,
                    !isServing() && !checker.isDeletedBelow(logIndex, partition.topicId(), start));
            checker.onRetention(node.replica(logIndex), partition.topicId(), start);
        }
    }

    private static long logStartOf(Partition partition) {
        var log = partition.openLog();
        return log == null ? 0 : log.logStartOffset();
    }

    /// Opens the log as a request does. Nothing else opens that of an idle only replica.
    public void openLog(int logIndex) {
        var partition = hostedPartitions[logIndex];
        if (partition != null && partition.openLog() == null) {
            var _ = partition.query(_ -> true, false);
            drive();
        }
    }

    /// Returns true if the log is open and fully flushed. Otherwise starts a flush if the log is
    /// open, and returns false.
    public boolean flush(int logIndex) {
        var partition = hostedPartitions[logIndex];
        var log = partition == null ? null : partition.openLog();
        if (log == null || log.unflushedRecords() == 0) {
            return log != null;
        }
        partition.replica().logHandle().startFlush();
        return false;
    }

    /// Scrubs the durable part of the log, and returns true if it found corruption.
    public boolean scrub(int logIndex) {
        var partition = hostedPartitions[logIndex];
        if (partition == null || partition.openLog() == null) {
            return false;
        }
        var corruption = partition.<@Nullable LogCorruption>query(SimBroker::findCorruption, null);
        if (corruption != null) {
            partition.onCorruption(corruption);
            drive();
        }
        return corruption != null;
    }

    private static @Nullable LogCorruption findCorruption(PartitionLog log) {
        try {
            return findFirstCorruption(log);
        } catch (CorruptLogException e) { // Hit while locating the scrub range.
            return e.corruption();
        }
    }

    private static @Nullable LogCorruption findFirstCorruption(PartitionLog log) {
        LogCorruption first = null;
        for (var ticket = beginScrub(log, 0); ticket != null; ) {
            try (var current = ticket) {
                boolean more;
                do {
                    more = current.read(SCRUB_BYTES);
                } while (more);
                var corruption = log.scrubber().complete(current);
                if (corruption != null
                        && (first == null || corruption.fromOffset() < first.fromOffset())) {
                    first = corruption;
                }
                ticket = beginScrub(log, current.endOffset());
            }
        }
        return first;
    }

    private static @Nullable ScrubTicket beginScrub(PartitionLog log, long from) {
        long at = Math.max(from, log.logStartOffset());
        var closed = log.scrubber().begin(at);
        return closed != null ? closed : log.scrubber().beginTail(at);
    }

    /// Flips a bit in the durable part of the log.
    public void injectBitRot(int logIndex) {
        var partition = hostedPartitions[logIndex];
        var log = partition == null ? null : partition.openLog();
        if (log != null) {
            node.disk().injectBitRot(directory, log);
        }
    }

    /// Shuts the broker down cleanly.
    ///
    /// @throws UncheckedIOException if a disk operation fails
    void close() {
        if (backups != null) {
            backups.close();
        }
        if (tiering != null) {
            tiering.close();
        }
        if (replication != null) {
            replication.close();
        }
        directory.closeOn(Runnable::run);
    }
}
