package io.moldau.broker.partition;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.partition.append.AppendGate;
import io.moldau.broker.partition.append.AppendOptions;
import io.moldau.broker.partition.append.AppendTarget;
import io.moldau.broker.partition.append.AppendsAwaitingLeadership;
import io.moldau.broker.partition.append.LeaderAppender;
import io.moldau.broker.partition.append.LinkWriteCheck;
import io.moldau.broker.partition.append.PendingCut;
import io.moldau.broker.partition.append.TransactionAppender;
import io.moldau.broker.replica.LogRemoval;
import io.moldau.broker.replica.PartitionView;
import io.moldau.broker.replica.Replica;
import io.moldau.broker.replica.ReplicaContext;
import io.moldau.broker.replica.ReplicaListener;
import io.moldau.broker.shard.Shard;
import io.moldau.broker.storage.LogHandOver;
import io.moldau.broker.storage.LogManager;
import io.moldau.broker.storage.MovableLog;
import io.moldau.broker.traffic.TopicTraffic;
import io.moldau.log.AppendResult;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import io.moldau.log.batch.BatchPolicy;
import io.moldau.log.directory.LogDirectory;
import io.moldau.log.segment.LogCorruption;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.DecidedTransaction;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.tier.TieredLogs;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A partition that has a replica on this node.
///
/// All state except the identity and the leadership is confined to one shard thread. The log is
/// opened on first use, so an idle partition costs only a few small objects.
///
/// The shard never changes. After a [move][PartitionMove] of the log, this instance behaves like a
/// removed replica.
public final class Partition implements MovableLog, AppendTarget {
    private static final Logger LOGGER = LoggerFactory.getLogger(Partition.class);

    /// Records the subsets to which a partition belongs.
    interface IndexWriter {
        void set(PartitionIndexEntry.Subset subset, Partition partition, boolean isMember);
    }

    private final ReplicaContext context;
    private final LogManager logManager;
    private final TopicTraffic traffic;
    private final Supplier<LogConfig> config;
    private final Replica replica;
    private final DelayedFetches delayedFetches;
    private final PartitionIndexEntry indexEntry;
    private final TransactionAppender transactionAppender;
    private final LinkWriteCheck linkCheck;
    private final LeaderAppender appender;
    private final PartitionTier tier;
    private final PartitionRetention retention;
    private final RecordDeleter recordDeleter;
    private final AppendsAwaitingLeadership awaitingLeadership;
    private List<Runnable> observers = List.of();
    private @Nullable RemoteTimestamps remoteTimestamps;
    private final PendingCut pendingCut = new PendingCut();
    private final PartitionMove<Partition> move;

    Partition(
            ReplicaContext context,
            LogManager logManager,
            IndexWriter index,
            TopicTraffic traffic,
            Supplier<LogConfig> config,
            Supplier<ClusterImage> image,
            Supplier<@Nullable RemoteLogs> remoteLogs,
            PartitionView view,
            Consumer<Partition> onMoved) {
        this.context = context;
        this.indexEntry =
                new PartitionIndexEntry(
                        (subset, isMember) -> index.set(subset, this, isMember),
                        context.shard(),
                        config);
        this.delayedFetches = new DelayedFetches(context.shard());
        this.logManager = logManager;
        this.traffic = traffic;
        this.config = config;
        this.replica = new Replica(context, logManager, config, new DelayedRequestNotifier(), view);
        this.transactionAppender = new TransactionAppender(context, replica, image, pendingCut);
        this.linkCheck = new LinkWriteCheck(context.name().topic(), replica, image);
        this.appender = new LeaderAppender(context, replica, transactionAppender, linkCheck);
        this.tier = new PartitionTier(replica, remoteLogs);
        this.recordDeleter = new RecordDeleter(context, replica, linkCheck, tier, pendingCut);
        this.retention =
                new PartitionRetention(
                        context,
                        replica,
                        linkCheck,
                        tier,
                        recordDeleter,
                        new DeletionLimit(context, remoteLogs, this::onTierChanged));
        this.move =
                new PartitionMove<>(
                        this,
                        replica,
                        context.shard().fileReader() != null,
                        moved -> onMoved(moved, onMoved));
        this.awaitingLeadership = new AppendsAwaitingLeadership(context, replica, this::notLeader);
    }

    @Override
    public TopicPartition name() {
        return context.name();
    }

    @Override
    public Uuid topicId() {
        return context.topicId();
    }

    @Override
    public Shard shard() {
        return context.shard();
    }

    /// Returns the local replica. Must run on the shard thread.
    public Replica replica() {
        return replica;
    }

    /// Returns the view of the whole log, including the records that only the object store has.
    public PartitionTier tier() {
        return tier;
    }

    RemoteTimestamps remoteTimestamps() {
        if (remoteTimestamps == null) {
            remoteTimestamps = new RemoteTimestamps(tier, shard());
        }
        return remoteTimestamps;
    }

    /// Returns true if only a cluster link may change the log, so that retention does not apply.
    public boolean isLinkCopy() {
        return linkCheck.isCopy();
    }

    /// Returns the topic's produce and fetch counters. May be called from any thread.
    public TopicTraffic traffic() {
        return traffic;
    }

    /// Returns the leader, epochs and replicas from the latest metadata. May be called from any
    /// thread.
    public PartitionImage leadership() {
        return replica.view().image();
    }

    /// Returns true if the log has failed and was not reopened yet. May be called from any thread.
    public boolean isOffline() {
        return replica.logHandle().hasFailed();
    }

    /// Returns true if the log has corrupt records that were not repaired yet. May be called from
    /// any thread.
    public boolean isCorrupt() {
        return replica.logHandle().corruption() != null;
    }

    /// Applies new metadata. May be called from any thread. The shard applies the change before any
    /// operation that is submitted after this call.
    void applyMetadata(PartitionView next) {
        boolean tierChanged = !Objects.equals(replica.view().tier(), next.tier());
        replica.updateView(next);
        if (!awaitsRecovery()) {
            shard().execute(replica::applyMetadata);
            if (tierChanged) {
                shard().execute(this::onTierChanged);
            }
        }
    }

    /// An upload or a new start offset may allow local segments to be deleted. A roll must wait for
    /// the periodic check: with old timestamps it is always due, and each upload would cause the
    /// next.
    private void onTierChanged() {
        if (replica.logHandle().isOpen()) {
            maintain(false);
        }
    }

    /// May be called from any thread.
    public boolean awaitsRecovery() {
        return logManager.recovery().isPending(name());
    }

    /// Applies the latest metadata, which was deferred during recovery.
    @Override
    public void onRecovered() {
        shard().offer(() -> {
            replica.applyMetadata();
            if (!openAsync(this::maintain)) {
                maintain();
            }
        });
    }

    /// Returns true if a request must wait for the log; see [ReplicaLogHandle#isReady()]. A replica
    /// that is offline until its recovery rejects requests instead. Must run on the shard thread.
    public boolean mustWaitForLog() {
        var logHandle = replica.logHandle();
        boolean isOffline = !logHandle.isOpen() && awaitsRecovery() && !replica.isLeader();
        return !isOffline && !logHandle.isReady();
    }

    /// Runs a request once it need not wait for the log, after those that are waiting. Must run on
    /// the shard thread.
    @Override
    public void whenReady(Runnable request) {
        if (mustWaitForLog()) {
            replica.logHandle().whenReady(request);
        } else {
            request.run();
        }
    }

    /// Submits a request to the shard, where it runs [#whenReady]. May be called from any thread.
    public void execute(Runnable request) {
        shard().execute(() -> whenReady(request));
    }

    /// Like [#execute], for one of many requests; see [Shard#executeInTurn].
    public void executeInTurn(Runnable request) {
        shard().executeInTurn(() -> whenReady(request));
    }

    /// Returns true if the partition waits for a directory that does not respond. May be called
    /// from any thread.
    boolean isBlocked() {
        var awaitedDirectory = replica.logHandle().awaitedDirectory();
        return shard().isBlocked()
                || (awaitedDirectory != null && awaitedDirectory.progress().isBlocked());
    }

    @Override
    public boolean openAsync(Runnable onOpened) {
        var logHandle = replica.logHandle();
        if (awaitsRecovery() || !logHandle.isOpeningAsync()) {
            return false;
        }
        logHandle.whenIdle(onOpened);
        return true;
    }

    /// Returns the log, opening and recovering it if necessary. Must run on the shard thread.
    ///
    /// @throws KafkaStorageException if the log cannot be opened or has failed recently
    public PartitionLog log() {
        return replica.logHandle().log();
    }

    @Override
    public @Nullable PartitionLog openLog() {
        return replica.logHandle().isOpen() ? log() : null;
    }

    /// Returns the offsets that consumers can read, or null if only the disk knows them. Must run
    /// on the shard thread.
    LogDirectory.@Nullable OffsetRange knownRange() {
        var log = openLog();
        if (log != null) {
            return rangeOf(log);
        }
        var directory = logManager.directoryOf(name());
        var logs = directory == null ? null : directory.logs();
        if (logs == null) {
            return null;
        }
        var stored = leadership().replicas().size() > 1 ? null : logs.checkpointedRange(name());
        if (stored != null) {
            return new LogDirectory.OffsetRange(
                    TieredLogs.startOffset(tier.state(), stored.start()), stored.end());
        }
        // Checked last, because another thread may load the log at any time.
        return logs.isLoaded(name())
                ? this.<LogDirectory.@Nullable OffsetRange>query(this::rangeOf, null)
                : null;
    }

    private LogDirectory.OffsetRange rangeOf(PartitionLog log) {
        return new LogDirectory.OffsetRange(tier.startOffset(log), highWatermark());
    }

    /// Returns the start offset that clients see, or -1 while the log is not open. Must run on the
    /// shard thread.
    long logStartOffset() {
        long local = replica.logHandle().logStartOffset();
        return local < 0 ? local : TieredLogs.startOffset(tier.state(), local);
    }

    /// Returns the offset below which records are committed and readable. Must run on the shard
    /// thread.
    @Override
    public long highWatermark() {
        return replica.highWatermark();
    }

    @Override
    public long replicatedEndOffset() {
        return replica.replicatedEndOffset();
    }

    /// Returns true if the high watermark may be reported to consumers. A new leader must first
    /// catch up with what earlier leaders committed. Must run on the shard thread.
    public boolean isHighWatermarkCurrent() {
        return replica.isHighWatermarkCurrent() && !tier.isAdopting();
    }

    @Override
    public @Nullable BatchPolicy batchPolicy() {
        if (!replica.isLeader() && !replica.mayBecomeLeader()) {
            return null;
        }
        var log = openLog();
        return log == null ? config.get().batchPolicy() : log.batchPolicy();
    }

    @Override
    public void append(ByteBuffer records, AppendOptions options, Consumer<AppendResult> callback) {
        if (mustWaitForLog()) {
            whenReady(() -> append(records, options, callback));
            return;
        }
        if (!replica.isLeader()) {
            if (!awaitingLeadership.tryHold(records, options, callback)) {
                callback.accept(notLeader());
            }
            return;
        }
        appender.append(records, options, callback);
    }

    /// Records a transactional batch that was rejected before it reached this partition. May be
    /// called from any thread.
    void onUnverified(ProducerEpoch producer, int sequence, boolean transactionV2) {
        var _ =
                shard().offer(() ->
                        whenReady(() -> {
                            var successor = successor();
                            if (successor == null) {
                                transactionAppender.onRejected(producer, sequence, transactionV2);
                            } else {
                                successor.onUnverified(producer, sequence, transactionV2);
                            }
                        }));
    }

    /// Writes the marker of a transaction if it is missing. Calls `callback` once the marker is
    /// committed, or with an error if it cannot be committed now. Must run on the shard thread.
    public void writeMarker(DecidedTransaction decided, Consumer<AppendResult> callback) {
        writeMarker(decided, 0, callback);
    }

    /// @param coordinatorEpoch that of a request; only the markers of a reversed link keep it
    public void writeMarker(
            DecidedTransaction decided, int coordinatorEpoch, Consumer<AppendResult> callback) {
        if (mustWaitForLog()) {
            whenReady(() -> writeMarker(decided, coordinatorEpoch, callback));
        } else if (replica.isLeader()) {
            appender.writeMarker(decided, coordinatorEpoch, callback);
        } else {
            callback.accept(notLeader());
        }
    }

    /// Ends the transactions that are open in the log but absent from the metadata; see
    /// [TransactionAppender#endOrphans]. Does not open the log. Must run on the shard thread.
    public void endOrphanedTransactions() {
        if (replica.logHandle().isOpen() && replica.isLeader() && !linkCheck.isCopy()) {
            var _ = query(_ -> transactionAppender.endOrphans(), 0);
        }
        var log = openLog();
        indexEntry.setUncheckedTransactions(
                log == null
                        ? replica.logHandle().awaitedDirectory() != null
                        : replica.isLeader() && !log.transactions().open().isEmpty());
    }

    /// Returns true if this node is the leader and the log has an open transaction of `producer`.
    /// Must run on the shard thread.
    public boolean hasOpenTransaction(ProducerEpoch producer) {
        return replica.isLeader()
                && !awaitsRecovery()
                && query(
                        log ->
                                log.transactions().openEpochOf(producer.producerId())
                                        == producer.epoch(),
                        false);
    }

    /// See [TransactionAppender#mayHaveOpenTransaction].
    public boolean mayHaveOpenTransaction(PartitionLog log) {
        return transactionAppender.mayHaveOpenTransaction(log);
    }

    /// Notifies `waiter` of new records until it is done. Must run on the shard thread.
    public void addWaiter(FetchWaiter waiter) {
        delayedFetches.add(waiter);
    }

    /// Runs `cut` on the shard, before any change of the log that depends on later metadata. Must
    /// be called by the thread that applies metadata.
    public void cut(Runnable cut) {
        pendingCut.set(cut);
        shard().offer(() -> replica.logHandle().whenAttached(pendingCut::run));
    }

    /// Calls `observer` whenever records are committed, the role changes or the log fails. It must
    /// only submit a task. Must run on the shard thread.
    public void addObserver(Runnable observer) {
        observers = Stream.concat(observers.stream(), Stream.of(observer)).toList();
    }

    public void removeObserver(Runnable observer) {
        observers = observers.stream().filter(other -> !other.equals(observer)).toList();
    }

    /// Returns the handler of DeleteRecords. Must run on the shard thread.
    public RecordDeleter recordDeleter() {
        return recordDeleter;
    }

    @Override
    public <T extends @Nullable Object> T query(Function<PartitionLog, T> query, T onFailure) {
        try {
            return query.apply(log());
        } catch (KafkaStorageException e) {
            LOGGER.atDebug()
                    .addKeyValue("partition", this)
                    .setCause(e)
                    .log("log query failed: log is unavailable");
            return onFailure;
        } catch (RuntimeException e) {
            replica.logHandle().handleQueryFailure(e);
            return onFailure;
        }
    }

    /// Opens the log if necessary, because retention also applies to idle partitions.
    @Override
    public boolean maintain() {
        return maintain(true);
    }

    private boolean maintain(boolean mayRoll) {
        return !awaitsRecovery() && query(log -> retention.apply(log, mayRoll), false);
    }

    @Override
    public void onCorruption(LogCorruption corruption) {
        replica.logHandle().onCorruption(corruption, false);
    }

    @Override
    public void fail(RuntimeException cause) {
        replica.logHandle().fail(cause);
    }

    @Nullable AppendGate<Partition> appendGate() {
        return move.gate();
    }

    @Override
    public LogHandOver move() {
        return move;
    }

    /// @param replace may [hand the log over][#handOver] to a successor
    private void onMoved(PartitionLog moved, Consumer<Partition> replace) {
        indexEntry.onLogOpened(moved, isCorrupt());
        replace.accept(this);
        if (successor() == null) {
            replica.onDiskStateChanged(logManager.directoryOf(name()));
        }
    }

    /// Gives the log to an instance that no other thread can see yet. The requests that wait here
    /// get a retriable error.
    void handOver(Partition next) {
        indexEntry.remove();
        next.transactionAppender.inherit(transactionAppender);
        move.handOver(next.move);
        failDelayedRequests(notLeader());
        recordDeleter.failAll(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    /// Returns the instance that has taken over the log, if any. The observers are called when that
    /// happens, before any request can reach it. Must run on the shard thread.
    public @Nullable Partition successor() {
        return move.successor();
    }

    /// Applies changed topic configs.
    void reconfigure() {
        replica.logHandle().reconfigure();
        indexEntry.onReconfigured();
    }

    /// Removes the files of a partition that is no longer assigned to this node. The result
    /// completes when its name can be used again.
    CompletableFuture<?> delete(LogRemoval removal) {
        indexEntry.remove();
        replica.stop();
        failDelayedRequests(notLeader());
        recordDeleter.failAll(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        return replica.delete(removal)
                .exceptionally(failure -> {
                    LOGGER.atWarn()
                            .addKeyValue("partition", this)
                            .setCause(failure.getCause())
                            .log("failed to remove partition files; the next startup tries again");
                    return null;
                });
    }

    /// See [Replica#onDiskStateChanged]. Must run on the shard thread.
    void onDiskStateChanged(DataDir directory) {
        replica.logHandle()
                .whenAttached(() -> {
                    // The log may have been moved meanwhile.
                    if (directory.equals(logManager.directoryOf(name()))) {
                        replica.onDiskStateChanged(directory);
                    }
                });
    }

    private void failDelayedRequests(AppendResult errorResult) {
        appender.failAll(errorResult);
        awaitingLeadership.failAll(errorResult);
        observers.forEach(Runnable::run);
        delayedFetches.wakeAll();
    }

    /// Returns `NOT_LEADER_OR_FOLLOWER`, or a storage error if this node is the elected leader but
    /// its log is unusable.
    private AppendResult notLeader() {
        return replica.isOfflineLeader()
                ? LeaderAppender.storageFailure(
                        "the log of %s is currently unavailable".formatted(name()))
                : AppendResult.Rejected.of(
                        Errors.NOT_LEADER_OR_FOLLOWER,
                        "node %s is not the leader of %s".formatted(context.nodeId(), name()));
    }

    /// Forwards replica events to the delayed requests.
    private final class DelayedRequestNotifier implements ReplicaListener {
        @Override
        public void onRoleChanged(boolean wasLeader) {
            observers.forEach(Runnable::run);
            if (wasLeader && !replica.isLeader()) {
                awaitingLeadership.onLeadershipLost();
                failDelayedRequests(notLeader());
                recordDeleter.failAll(Errors.NOT_LEADER_OR_FOLLOWER);
            } else if (!wasLeader) {
                delayedFetches.wakeAll(); // They were sent under different leadership.
            } else {
                recordDeleter.onFollowersChanged();
            }
        }

        @Override
        public void onRoleStarted() {
            if (replica.isLeader()) {
                indexEntry.setUncheckedTransactions(true);
                awaitingLeadership.appendAll(Partition.this::append);
            }
        }

        @Override
        public void onCommitted(long previousOffset, long offset) {
            long bytes = appender.commitBytes(previousOffset, offset);
            delayedFetches.notifyReadable(
                    Math.clamp(bytes, 1, Integer.MAX_VALUE),
                    delayedFetches.anyReadCommitted() ? log().lastStableOffset(offset) : offset);
            appender.onCommitted(offset);
            observers.forEach(Runnable::run);
        }

        @Override
        public void onFlushed() {
            appender.onFlushed();
        }

        @Override
        public void onBytesAppended(int bytes) {
            appender.onBytesAppended(bytes);
            if (replica.isFollower()) {
                traffic.receivedFromLeader(bytes);
            } else {
                indexEntry.setUncheckedTransactions(true);
            }
        }

        @Override
        public void onBytesSent(int bytes) {
            traffic.sentToFollower(bytes);
        }

        @Override
        public long onLeaderStartAdvanced(long offset) {
            return retention.allowedStart(offset);
        }

        @Override
        public void onUnderMinIsr() {
            appender.failUncommitted();
        }

        @Override
        public void onFollowersChanged() {
            recordDeleter.onFollowersChanged();
        }

        @Override
        public void onLogOpened(PartitionLog log) {
            indexEntry.onLogOpened(log, isCorrupt());
        }

        @Override
        public void onLogCorrupted() {
            indexEntry.onCorrupted();
        }

        @Override
        public void onLogFailed(String reason) {
            appender.onLogFailed();
            failDelayedRequests(LeaderAppender.storageFailure(reason));
            recordDeleter.failAll(Errors.KAFKA_STORAGE_ERROR);
        }
    }

    @Override
    public String toString() {
        return context.toString();
    }
}
