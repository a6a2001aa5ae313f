package io.moldau.broker.partition;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.replica.PartitionView;
import io.moldau.broker.replica.Replica;
import io.moldau.broker.replica.ReplicaContext;
import io.moldau.broker.replica.ReplicaListener;
import io.moldau.broker.shard.Shard;
import io.moldau.broker.storage.LogStore;
import io.moldau.broker.storage.ManagedLog;
import io.moldau.broker.traffic.TopicTraffic;
import io.moldau.log.AppendResult;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import io.moldau.log.segment.DamagedLogException;
import io.moldau.log.segment.LogDamage;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.DecidedTransaction;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.ProducerEpoch;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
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

/// A partition that has a replica on this node.
///
/// All state except the identity and the leadership is confined to one shard thread. The log is
/// opened on first use, so an idle partition costs only a few small objects.
public final class Partition implements ManagedLog {
    private static final Logger LOGGER = LoggerFactory.getLogger(Partition.class);
    private final ReplicaContext context;
    private final LogStore store;
    private final TopicTraffic traffic;
    private final Replica replica;
    private final FetchWaiters fetches = new FetchWaiters();
    private final Transactions transactions;
    private final Appends appends;
    private final Deletions deletions;
    private final EarlyAppends early;

    Partition(
            ReplicaContext context,
            LogStore store,
            TopicTraffic traffic,
            Supplier<LogConfig> config,
            Supplier<ClusterImage> image,
            PartitionView view) {
        this.context = context;
        this.store = store;
        this.traffic = traffic;
        this.replica = new Replica(context, store, config, new Waiters(), view);
        this.transactions = new Transactions(context, replica, image);
        this.appends = new Appends(context, replica, transactions);
        this.deletions = new Deletions(context, replica);
        this.early = new EarlyAppends(context, replica, this::notLeader);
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

    /// Returns the topic's produce and fetch counters. May be called from any thread.
    TopicTraffic traffic() {
        return traffic;
    }

    /// Returns the leader, epochs and replicas from the latest metadata. May be called from any
    /// thread.
    public PartitionImage leadership() {
        return replica.view().image();
    }

    /// Returns true if the log has failed and was not reopened yet. May be called from any thread.
    public boolean isOffline() {
        return replica.keeper().hasFailed();
    }

    /// Applies new metadata. May be called from any thread. The shard applies the change before any
    /// operation that is submitted after this call.
    void follow(PartitionView next) {
        replica.onNews(next);
        if (!awaitsRecovery()) {
            shard().execute(replica::obey);
        }
    }

    /// May be called from any thread.
    boolean awaitsRecovery() {
        return store.recovery().awaits(name());
    }

    /// Applies the latest metadata, which was deferred during recovery.
    @Override
    public void onRecovered() {
        shard().offer(() -> {
            replica.obey();
            maintain();
        });
    }

    /// Returns the log, opening and recovering it if necessary. Must run on the shard thread.
    ///
    /// @throws KafkaStorageException if the log cannot be opened or has failed recently
    public PartitionLog log() {
        return replica.keeper().log();
    }

    @Override
    public @Nullable PartitionLog openLog() {
        return replica.keeper().isOpen() ? log() : null;
    }

    /// Returns the log start offset, or -1 while the log is not open. Must run on the shard thread.
    long logStartOffset() {
        return replica.keeper().logStartOffset();
    }

    /// Returns the offset below which records are committed and readable. Must run on the shard
    /// thread.
    @Override
    public long highWatermark() {
        return replica.highWatermark();
    }

    /// Returns true if the high watermark may be reported to consumers. A new leader must first
    /// catch up with what earlier leaders committed. Must run on the shard thread.
    public boolean knowsItsHighWatermark() {
        return replica.knowsItsHighWatermark();
    }

    /// Appends a producer's batch and passes the result to `reply`. The result is delayed until the
    /// flush that `flush.messages` requires and, if `all` is set, until the records are committed.
    /// Must run on the shard thread.
    ///
    /// @param records one record batch; its base offset and leader epoch are overwritten in place
    /// @param all whether to wait until the records are committed
    /// @param timeoutMs the maximum time to wait for the commit
    public void append(
            ByteBuffer records, boolean all, int timeoutMs, Consumer<AppendResult> reply) {
        append(records, new AppendOptions(all, timeoutMs, false), reply);
    }

    void append(ByteBuffer records, AppendOptions options, Consumer<AppendResult> reply) {
        if (!replica.leads()) {
            if (!early.take(records, options, reply)) {
                reply.accept(notLeader());
            }
            return;
        }
        appends.append(records, options, reply);
    }

    /// Writes the marker of a transaction if it is missing. Calls `reply` once the marker is
    /// committed, or with an error if it cannot be committed now. Must run on the shard thread.
    public void mark(DecidedTransaction decided, Consumer<AppendResult> reply) {
        if (replica.leads()) {
            appends.mark(decided, reply);
        } else {
            reply.accept(notLeader());
        }
    }

    /// Ends the transactions that are open in the log but absent from the metadata; see
    /// [Transactions#endOrphans]. Does not open the log. Must run on the shard thread.
    public void endOrphanedTransactions() {
        if (replica.leads() && replica.keeper().isOpen()) {
            var _ = ask(_ -> transactions.endOrphans(), 0);
        }
    }

    /// Returns true if this node is the leader and the log has an open transaction of `producer`.
    /// Must run on the shard thread.
    public boolean hasOpenTransaction(ProducerEpoch producer) {
        return replica.leads()
                && !awaitsRecovery()
                && ask(
                        log ->
                                log.transactions().openEpochOf(producer.producerId())
                                        == producer.epoch(),
                        false);
    }

    /// Reads one item of a fetch and stores the result in the item. Must run on the shard thread.
    ///
    /// @param waiter if not null, is notified of new records when the item has less data than
    ///     requested
    void read(FetchItem item, @Nullable FetchWaiter waiter) {
        boolean serves = replica.leads() || (item.anyReplica() && replica.follows());
        if (!serves) {
            item.refuse(Errors.NOT_LEADER_OR_FOLLOWER, leadership());
            return;
        }
        try {
            item.readFrom(
                    log(), highWatermark(), leadership(), !replica.leads(), replica::mayReadAt);
        } catch (KafkaStorageException e) {
            LOGGER.atDebug().addKeyValue("partition", this).setCause(e).log("fetch failed: log is unavailable");
            item.refuse(Errors.KAFKA_STORAGE_ERROR, leadership());
        } catch (RuntimeException e) {
            replica.keeper().survivesQuestion(e);
            // If no other replica has the records, the consumer must learn that retrying will not
            // help.
            boolean forGood = e instanceof DamagedLogException && replica.leads();
            item.refuse(
                    forGood ? Errors.CORRUPT_MESSAGE : Errors.KAFKA_STORAGE_ERROR, leadership());
        }
        if (waiter != null && waiter.wantsMore(item)) {
            fetches.add(waiter, item);
        }
    }

    /// Returns the handler of DeleteRecords. Must run on the shard thread.
    public Deletions deletions() {
        return deletions;
    }

    @Override
    public <T extends @Nullable Object> T ask(Function<PartitionLog, T> question, T onFailure) {
        try {
            return question.apply(log());
        } catch (KafkaStorageException e) {
            LOGGER.atDebug().addKeyValue("partition", this).setCause(e).log("log query failed: log is unavailable");
            return onFailure;
        } catch (RuntimeException e) {
            replica.keeper().survivesQuestion(e);
            return onFailure;
        }
    }

    /// Opens the log if necessary, because retention also applies to idle partitions.
    @Override
    public boolean maintain() {
        if (awaitsRecovery()) {
            return false;
        }
        return ask(
                open -> {
                    long nowMs = context.clock().wallMs();
                    boolean went = open.maintain(nowMs, highWatermark());
                    if (went) {
                        replica.onLogStart();
                    }
                    if (open.flushDue(nowMs)) {
                        replica.keeper().startFlush();
                    }
                    return went;
                },
                false);
    }

    @Override
    public void onDamage(LogDamage damage) {
        replica.keeper().onDamage(damage, false);
    }

    @Override
    public void fail(RuntimeException cause) {
        replica.keeper().fail(cause);
    }

    void forgetDoneWaiters() {
        fetches.forgetDone();
    }

    /// Applies changed topic configs.
    void reconfigure() {
        replica.keeper().reconfigure();
    }

    /// Creates the partition directory, so that a new topic exists on disk before its first record.
    void create() {
        replica.makeLog();
    }

    /// Deletes the files of a partition that is no longer assigned to this node.
    void delete() {
        replica.end();
        refuseWaiting(notLeader());
        deletions.refuse(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        try {
            replica.delete();
        } catch (KafkaStorageException | UncheckedIOException e) {
            LOGGER.atWarn()
                    .addKeyValue("partition", this)
                    .setCause(e)
                    .log("failed to delete partition files; the next startup deletes them");
        }
    }

    /// See [Replica#onDisk]. Must run on the shard thread.
    void onDisk(DataDir directory) {
        replica.onDisk(directory);
    }

    private void refuseWaiting(AppendResult refusal) {
        appends.refuseAll(refusal);
        early.refuseAll(refusal);
        fetches.wakeAll();
    }

    /// Returns `NOT_LEADER_OR_FOLLOWER`, or a storage error if this node is the elected leader but
    /// its log is unusable.
    private AppendResult notLeader() {
        return replica.isKeptFromLeading()
                ? Appends.storageFailure("the log of %s is currently unavailable".formatted(name()))
                : Appends.refused(
                        Errors.NOT_LEADER_OR_FOLLOWER,
                        "node %s is not the leader of %s".formatted(context.nodeId(), name()));
    }

    /// Forwards replica events to the delayed requests.
    private final class Waiters implements ReplicaListener {
        @Override
        public void onRoleTaken(boolean led) {
            if (led && !replica.leads()) {
                early.ledUntilNow();
                refuseWaiting(notLeader());
                deletions.refuse(Errors.NOT_LEADER_OR_FOLLOWER);
            } else if (!led) {
                fetches.wakeAll(); // They were sent under different leadership.
            } else {
                deletions.onFollowers();
            }
        }

        @Override
        public void onRoleBegun() {
            if (replica.leads()) {
                early.letIn(Partition.this::append);
            }
        }

        @Override
        public void onCommitted(long before, long offset) {
            long bytes = appends.commitBytes(before, offset);
            fetches.tell(
                    Math.clamp(bytes, 1, Integer.MAX_VALUE),
                    fetches.anyCommittedOnly() ? log().lastStableOffset(offset) : offset);
            appends.onCommitted(offset);
        }

        @Override
        public void onFlushed() {
            appends.onFlushed();
        }

        @Override
        public void onBytesAppended(int bytes) {
            appends.onBytesAppended(bytes);
        }

        @Override
        public void onTooFewInSync() {
            appends.refuseUncommitted();
        }

        @Override
        public void onFollowersMoved() {
            deletions.onFollowers();
        }

        @Override
        public void onLogFailed(String why) {
            appends.onLogFailed();
            refuseWaiting(Appends.storageFailure(why));
            deletions.refuse(Errors.KAFKA_STORAGE_ERROR);
        }
    }

    @Override
    public String toString() {
        return context.toString();
    }
}
