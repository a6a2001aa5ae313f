package io.moldau.broker.partition;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.pair.WriteGate;
import io.moldau.broker.partition.append.AppendGate;
import io.moldau.broker.partition.append.AppendOptions;
import io.moldau.broker.partition.append.AppendTarget;
import io.moldau.broker.replica.LogRemoval;
import io.moldau.broker.replica.PartitionView;
import io.moldau.broker.replica.Replica;
import io.moldau.broker.replica.ReplicaContext;
import io.moldau.broker.shard.Shard;
import io.moldau.broker.storage.LogHandOver;
import io.moldau.broker.storage.LogManager;
import io.moldau.broker.storage.MovableLog;
import io.moldau.broker.traffic.TopicTraffic;
import io.moldau.log.AppendResult;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import io.moldau.log.batch.BatchPolicy;
import io.moldau.log.segment.LogCorruption;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.DecidedTransaction;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.TransactionSpan;
import io.moldau.metadata.tier.TieredLogs;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A partition that has a replica on this node. Routes each operation to the shard, delays it until
/// the log is ready, and passes it to one of the [ReplicaComponents].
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
    private final ReplicaComponents components;
    private final PartitionRequests requests;
    private final PartitionIndexEntry indexEntry;
    private @Nullable RemoteTimestamps remoteTimestamps;
    private final PartitionMove<Partition> move;

    Partition(
            ReplicaContext context,
            LogManager logManager,
            IndexWriter index,
            TopicTraffic traffic,
            Supplier<LogConfig> config,
            Supplier<ClusterImage> image,
            WriteGate writeGate,
            Supplier<@Nullable RemoteLogs> remoteLogs,
            PartitionView view,
            Consumer<Partition> onMoved) {
        this.context = context;
        this.indexEntry =
                new PartitionIndexEntry(
                        (subset, isMember) -> index.set(subset, this, isMember),
                        context.shard(),
                        config);
        this.logManager = logManager;
        this.traffic = traffic;
        this.config = config;
        this.components =
                new ReplicaComponents(
                        context,
                        listener -> new Replica(context, logManager, config, listener, view),
                        image,
                        writeGate,
                        remoteLogs,
                        indexEntry,
                        traffic,
                        this::append,
                        this::onTierChanged);
        this.replica = components.replica;
        this.requests = components.requests;
        this.move =
                new PartitionMove<>(
                        this,
                        replica,
                        context.shard().fileReader() != null,
                        moved -> onMoved(moved, onMoved));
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
        return components.tier;
    }

    public RemoteTimestamps remoteTimestamps() {
        if (remoteTimestamps == null) {
            remoteTimestamps = new RemoteTimestamps(tier(), shard());
        }
        return remoteTimestamps;
    }

    /// Returns true if only a cluster link may change the log, so that retention does not apply.
    public boolean isLinkCopy() {
        return components.linkCheck.isCopy();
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

    @Nullable DataDir directory() {
        return logManager.directoryOf(name());
    }

    /// Returns the start offset that clients see, or -1 while the log is not open. Must run on the
    /// shard thread.
    long logStartOffset() {
        long local = replica.logHandle().logStartOffset();
        return local < 0 ? local : TieredLogs.startOffset(tier().state(), local);
    }

    /// Returns the offset below which records are committed and readable. Must run on the shard
    /// thread.
    @Override
    public long highWatermark() {
        return replica.highWatermark();
    }

    @Override
    public long rewindLimit() {
        return components.retention.rewindLimit();
    }

    @Override
    public long replicatedEndOffset() {
        return replica.replicatedEndOffset();
    }

    /// Returns true if the high watermark may be reported to consumers. A new leader must first
    /// catch up with what earlier leaders committed. Must run on the shard thread.
    public boolean isHighWatermarkCurrent() {
        return replica.isHighWatermarkCurrent() && !tier().isAdopting();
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
        } else {
            requests.append(records, options, callback);
        }
    }

    /// Records a transactional batch that was rejected before it reached this partition. May be
    /// called from any thread.
    void onUnverified(ProducerEpoch producer, int sequence, boolean transactionV2) {
        var _ =
                shard().offer(() ->
                        whenReady(() -> {
                            var successor = successor();
                            if (successor == null) {
                                components.firstBatches.onRejected(
                                        producer, sequence, transactionV2);
                            } else {
                                successor.onUnverified(producer, sequence, transactionV2);
                            }
                        }));
    }

    /// Writes the marker of a transaction if it is missing. Calls `callback` once the marker is
    /// committed, or with an error if it cannot be committed now. Must run on the shard thread.
    ///
    /// @param callback also gets the transaction's span if the producer keeps its epoch
    public void writeMarker(
            DecidedTransaction decided,
            BiConsumer<AppendResult, @Nullable TransactionSpan> callback) {
        if (mustWaitForLog()) {
            whenReady(() -> writeMarker(decided, callback));
            return;
        }
        var span =
                decided.keepsEpoch() && replica.isLeader()
                        ? this.<@Nullable TransactionSpan>query(
                                _ -> components.transactionAppender.spanOf(decided.producer()),
                                null)
                        : null;
        requests.writeMarker(decided, 0, result -> callback.accept(result, span));
    }

    /// @param coordinatorEpoch that of a request; only the markers of a reversed link keep it
    public void writeMarker(
            DecidedTransaction decided, int coordinatorEpoch, Consumer<AppendResult> callback) {
        if (mustWaitForLog()) {
            whenReady(() -> writeMarker(decided, coordinatorEpoch, callback));
        } else {
            requests.writeMarker(decided, coordinatorEpoch, callback);
        }
    }

    /// Ends the transactions that are open in the log but absent from the metadata; see
    /// [TransactionAppender#endOrphans]. Does not open the log. Must run on the shard thread.
    public void endOrphanedTransactions() {
        if (replica.logHandle().isOpen() && replica.isLeader() && !isLinkCopy()) {
            var _ = query(_ -> components.transactionAppender.endOrphans(), 0);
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
        return components.transactionAppender.mayHaveOpenTransaction(log);
    }

    /// Notifies `waiter` of new records until it is done. Must run on the shard thread.
    public void addWaiter(FetchWaiter waiter) {
        requests.addWaiter(waiter);
    }

    /// Runs `cut` on the shard, before any change of the log that depends on later metadata. Must
    /// be called by the thread that applies metadata.
    public void cut(Runnable cut) {
        components.pendingCut.set(cut);
        shard().offer(() -> replica.logHandle().whenAttached(components.pendingCut::run));
    }

    /// Calls `observer` whenever records are committed, the role changes or the log fails. It must
    /// only submit a task. Must run on the shard thread.
    public void addObserver(Runnable observer) {
        requests.addObserver(observer);
    }

    public void removeObserver(Runnable observer) {
        requests.removeObserver(observer);
    }

    /// Returns the handler of DeleteRecords. Must run on the shard thread.
    public RecordDeleter recordDeleter() {
        return components.recordDeleter;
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

    /// Like [#query], for a response that only the leader may give. That the metadata names this
    /// node does not suffice: until a restarted node has registered, its log may lack committed
    /// records. Must run on the shard thread.
    public <T> T queryAsLeader(Function<PartitionLog, T> query, Function<Errors, T> onError) {
        if (!replica.isLeader()) {
            return onError.apply(
                    replica.isOfflineLeader()
                            ? Errors.KAFKA_STORAGE_ERROR
                            : Errors.NOT_LEADER_OR_FOLLOWER);
        }
        return query(query, onError.apply(Errors.KAFKA_STORAGE_ERROR));
    }

    /// Opens the log if necessary, because retention also applies to idle partitions.
    @Override
    public boolean maintain() {
        return maintain(true);
    }

    private boolean maintain(boolean mayRoll) {
        return !awaitsRecovery() && query(log -> components.retention.apply(log, mayRoll), false);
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
            replica.onDiskStateChanged(directory());
        }
    }

    /// Gives the log to an instance that no other thread can see yet. The requests that wait here
    /// get a retriable error.
    void handOver(Partition next) {
        indexEntry.remove();
        next.components.firstBatches.inherit(components.firstBatches);
        move.handOver(next.move);
        requests.failAsNotLeader(Errors.NOT_LEADER_OR_FOLLOWER);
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
        requests.failAsNotLeader(Errors.UNKNOWN_TOPIC_OR_PARTITION);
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
                    if (directory.equals(directory())) {
                        replica.onDiskStateChanged(directory);
                    }
                });
    }

    @Override
    public String toString() {
        return context.toString();
    }
}
