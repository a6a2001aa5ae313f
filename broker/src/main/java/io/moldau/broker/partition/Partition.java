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

/// One partition of which this node keeps a replica.
///
/// It lives on one shard: all but the identity and the leadership is touched by that shard's thread
/// alone. Its log is opened at the first use, so that ten thousand idle partitions cost ten
/// thousand small objects and nothing more.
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

    /// What this node has of the partition. On the shard only.
    public Replica replica() {
        return replica;
    }

    /// Where what clients write and read here is counted. Any thread.
    TopicTraffic traffic() {
        return traffic;
    }

    /// Leader, epochs and replicas as the metadata last said. Any thread.
    public PartitionImage leadership() {
        return replica.view().image();
    }

    /// Whether its log cannot be used now. Any thread.
    public boolean isOffline() {
        return replica.keeper().hasFailed();
    }

    /// The metadata changed. Any thread; the partition follows on its shard, before whatever is
    /// asked of it from now on.
    void follow(PartitionView next) {
        replica.onNews(next);
        if (!awaitsRecovery()) {
            shard().execute(replica::obey);
        }
    }

    /// Any thread.
    boolean awaitsRecovery() {
        return store.recovery().awaits(name());
    }

    /// It follows what the metadata says by now.
    @Override
    public void onRecovered() {
        shard().offer(() -> {
            replica.obey();
            maintain();
        });
    }

    /// The log, opened and recovered if it was not. On the shard only.
    ///
    /// @throws KafkaStorageException the log cannot be opened, or failed a moment ago
    public PartitionLog log() {
        return replica.keeper().log();
    }

    @Override
    public @Nullable PartitionLog openLog() {
        return replica.keeper().isOpen() ? log() : null;
    }

    /// First offset that is left; −1 while the log cannot be read. On the shard only.
    long logStartOffset() {
        return replica.keeper().logStartOffset();
    }

    /// Records below this offset are committed and may be read. On the shard only.
    @Override
    public long highWatermark() {
        return replica.highWatermark();
    }

    /// Whether the leader can tell where the log ends for consumers: a new one must learn first
    /// what was committed before it. On the shard only.
    public boolean knowsItsHighWatermark() {
        return replica.knowsItsHighWatermark();
    }

    /// Appends what one producer sent and tells `reply` what became of it: at once, or after what
    /// the producer and the topic ask for: the flush of `flush.messages`, and with `all` that
    /// enough other replicas have it. On the shard only.
    ///
    /// @param records one record batch; offset and leader epoch are stamped in place
    /// @param all whether to wait until the records are committed
    /// @param timeoutMs how long to wait for that
    public void append(
            ByteBuffer records, boolean all, int timeoutMs, Consumer<AppendResult> reply) {
        if (!replica.leads()) {
            if (!early.take(records, all, timeoutMs, reply)) {
                reply.accept(notLeader());
            }
            return;
        }
        appends.append(records, all, timeoutMs, reply);
    }

    /// Ends a transaction here: writes its marker if it is missing, and tells `reply` when it is
    /// committed, or that it cannot be now. On the shard only.
    public void mark(DecidedTransaction decided, Consumer<AppendResult> reply) {
        if (replica.leads()) {
            appends.mark(decided, reply);
        } else {
            reply.accept(notLeader());
        }
    }

    /// Ends the transactions that are open in the log and unknown to the metadata; see
    /// [Transactions#endOrphans]. Does not open the log. On the shard only.
    public void endOrphanedTransactions() {
        if (replica.leads() && replica.keeper().isOpen()) {
            var _ = ask(_ -> transactions.endOrphans(), 0);
        }
    }

    /// Whether this node leads and the log has an open transaction of `producer`. On the shard
    /// only.
    public boolean hasOpenTransaction(ProducerEpoch producer) {
        return replica.leads()
                && !awaitsRecovery()
                && ask(
                        log ->
                                log.transactions().openEpochOf(producer.producerId())
                                        == producer.epoch(),
                        false);
    }

    /// Reads for one item of a fetch; what was found is left in the item. On the shard only.
    ///
    /// @param waiter told when more arrives, if the item found less than it asked for; may be null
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
            LOGGER.atDebug().addKeyValue("partition", this).setCause(e).log("fetch refused");
            item.refuse(Errors.KAFKA_STORAGE_ERROR, leadership());
        } catch (RuntimeException e) {
            replica.keeper().survivesQuestion(e);
            // Where nobody else has the records, who reads must know that waiting does not help.
            boolean forGood = e instanceof DamagedLogException && replica.leads();
            item.refuse(
                    forGood ? Errors.CORRUPT_MESSAGE : Errors.KAFKA_STORAGE_ERROR, leadership());
        }
        if (waiter != null && waiter.wantsMore(item)) {
            fetches.add(waiter, item);
        }
    }

    /// Of its oldest records. On the shard only.
    public Deletions deletions() {
        return deletions;
    }

    @Override
    public <T extends @Nullable Object> T ask(Function<PartitionLog, T> question, T onFailure) {
        try {
            return question.apply(log());
        } catch (KafkaStorageException e) {
            LOGGER.atDebug().addKeyValue("partition", this).setCause(e).log("question refused");
            return onFailure;
        } catch (RuntimeException e) {
            replica.keeper().survivesQuestion(e);
            return onFailure;
        }
    }

    /// Opens the log: retention holds for idle partitions too.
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

    /// Forgets fetches that were answered meanwhile.
    void forgetDoneWaiters() {
        fetches.forgetDone();
    }

    /// Takes over changed topic settings.
    void reconfigure() {
        replica.keeper().reconfigure();
    }

    /// Makes the partition's folder, so that a new topic is on disk before its first record.
    void create() {
        replica.makeLog();
    }

    /// Removes the partition's files; this node does not keep it any more.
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
                    .log("files not removed, the next start does it");
        }
    }

    /// See [Replica#onDisk]. On the shard only.
    void onDisk(DataDir directory) {
        replica.onDisk(directory);
    }

    private void refuseWaiting(AppendResult refusal) {
        appends.refuseAll(refusal);
        early.refuseAll(refusal);
        fetches.wakeAll();
    }

    /// Or it does, and its disk does not let it.
    private AppendResult notLeader() {
        return replica.isKeptFromLeading()
                ? Appends.storageFailure("the log of %s cannot be used now".formatted(name()))
                : Appends.refused(
                        Errors.NOT_LEADER_OR_FOLLOWER,
                        "node %s does not lead %s".formatted(context.nodeId(), name()));
    }

    /// Those who wait here hear what becomes of the replica.
    private final class Waiters implements ReplicaListener {
        @Override
        public void onRoleTaken(boolean led) {
            if (led && !replica.leads()) {
                early.ledUntilNow();
                refuseWaiting(notLeader());
                deletions.refuse(Errors.NOT_LEADER_OR_FOLLOWER);
            } else if (!led) {
                fetches.wakeAll(); // They know another leader.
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
