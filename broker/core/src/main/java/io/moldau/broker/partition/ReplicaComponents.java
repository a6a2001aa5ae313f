package io.moldau.broker.partition;

import io.moldau.broker.pair.WriteGate;
import io.moldau.broker.partition.append.AppendsAwaitingLeadership;
import io.moldau.broker.partition.append.FirstBatchCheck;
import io.moldau.broker.partition.append.LeaderAppender;
import io.moldau.broker.partition.append.LinkWriteCheck;
import io.moldau.broker.partition.append.PendingCut;
import io.moldau.broker.partition.append.TransactionAppender;
import io.moldau.broker.replica.Replica;
import io.moldau.broker.replica.ReplicaContext;
import io.moldau.broker.replica.ReplicaListener;
import io.moldau.broker.traffic.TopicTraffic;
import io.moldau.log.PartitionLog;
import io.moldau.metadata.ClusterImage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Connects a partition's replica with the components that use it: creates them, and forwards each
/// event of the replica to those that it affects. Events arrive on the partition's shard thread.
@NullMarked
final class ReplicaComponents implements ReplicaListener {
    final PendingCut pendingCut = new PendingCut();
    final Replica replica;
    final FirstBatchCheck firstBatches;
    final TransactionAppender transactionAppender;
    final LinkWriteCheck linkCheck;
    final PartitionTier tier;
    final RecordDeleter recordDeleter;
    final PartitionRetention retention;
    final PartitionRequests requests;

    private final LeaderAppender appender;
    private final PartitionIndexEntry indexEntry;
    private final TopicTraffic traffic;
    private final AppendsAwaitingLeadership.Target heldAppendTarget;

    /// @param newReplica must not call the listener
    /// @param heldAppendTarget performs the appends that have waited for leadership
    /// @param onDeletable runs when more local segments may be deleted
    ReplicaComponents(
            ReplicaContext context,
            Function<ReplicaListener, Replica> newReplica,
            Supplier<ClusterImage> image,
            WriteGate writeGate,
            Supplier<@Nullable RemoteLogs> remoteLogs,
            PartitionIndexEntry indexEntry,
            TopicTraffic traffic,
            AppendsAwaitingLeadership.Target heldAppendTarget,
            Runnable onDeletable) {
        this.indexEntry = indexEntry;
        this.traffic = traffic;
        this.heldAppendTarget = heldAppendTarget;
        this.replica = newReplica.apply(this);
        this.firstBatches = new FirstBatchCheck(context.clock());
        this.transactionAppender =
                new TransactionAppender(context, replica, image, pendingCut, firstBatches);
        this.linkCheck = new LinkWriteCheck(context.name().topic(), replica, image, writeGate);
        this.appender =
                new LeaderAppender(context, replica, transactionAppender, linkCheck, firstBatches);
        this.tier = new PartitionTier(replica, remoteLogs);
        this.recordDeleter = new RecordDeleter(context, replica, linkCheck, tier, pendingCut);
        var deletionLimit = new DeletionLimit(context, remoteLogs, onDeletable);
        this.retention =
                new PartitionRetention(
                        context, replica, image, linkCheck, tier, recordDeleter, deletionLimit);
        this.requests = new PartitionRequests(context, replica, appender, recordDeleter);
    }

    @Override
    public void onRoleChanged(boolean wasLeader) {
        requests.onRoleChanged(wasLeader);
    }

    @Override
    public void onRoleStarted() {
        if (replica.isLeader()) {
            indexEntry.setUncheckedTransactions(true);
            requests.onLeaderStarted(heldAppendTarget);
        }
    }

    @Override
    public void onCommitted(long previousOffset, long offset) {
        requests.onCommitted(previousOffset, offset);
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
        indexEntry.onLogOpened(log, replica.logHandle().corruption() != null);
    }

    @Override
    public void onLogCorrupted() {
        indexEntry.onCorrupted();
    }

    @Override
    public void onLogFailed(String reason) {
        requests.onLogFailed(reason);
    }
}
