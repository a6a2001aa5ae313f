package io.moldau.broker.replica;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.replication.stream.LedPartition;
import io.moldau.env.Invariant;
import io.moldau.log.AppendMode;
import io.moldau.log.AppendResult;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import io.moldau.log.batch.EndMarker;
import io.moldau.log.segment.LogDamage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.KafkaStorageException;

/// This node's replica of a partition: its log, its role and its high watermark. Confined to the
/// replica's shard thread, except where noted.
public final class Replica {
    private final ReplicaContext context;
    private final ReplicaListener listener;
    private final LogKeeper keeper;
    private final HighWatermark highWatermark;
    private final RoleKeeper roles;

    /// @param config supplies the current log config
    /// @param view the initial metadata
    public Replica(
            ReplicaContext context,
            LogProvider store,
            Supplier<LogConfig> config,
            ReplicaListener listener,
            PartitionView view) {
        this.context = context;
        this.listener = listener;
        this.keeper = new LogKeeper(context, store, config, new LogEvents());
        this.highWatermark = new HighWatermark(keeper, listener);
        this.roles = new RoleKeeper(context, keeper, highWatermark, listener, view);
    }

    public LogKeeper keeper() {
        return keeper;
    }

    /// Returns true if this replica is the active leader, which accepts appends and serves all
    /// reads.
    public boolean leads() {
        return roles.role().leads();
    }

    /// Returns true if this replica is an active follower.
    public boolean follows() {
        return roles.role() instanceof FollowerRole;
    }

    /// Returns the partition's leader epoch as of this replica's current role.
    public int leaderEpoch() {
        return roles.role().leaderEpoch();
    }

    /// Returns the latest metadata. May be called from any thread.
    public PartitionView view() {
        return roles.view();
    }

    /// Returns the entry point for followers' streams. May be called from any thread.
    public LedPartition leaderSide() {
        return roles.leaderSide();
    }

    /// Returns the offset below which records are committed and readable.
    ///
    /// @throws KafkaStorageException if the log cannot be opened
    public long highWatermark() {
        keeper.log();
        return highWatermark.offset();
    }

    /// Returns true if the high watermark may be reported to consumers. A new leader must first
    /// catch up with what earlier leaders committed.
    public boolean knowsItsHighWatermark() {
        return !(roles.role() instanceof LeaderRole leader) || leader.knowsItsHighWatermark();
    }

    /// Appends a client's records. This replica must be the leader.
    ///
    /// @throws KafkaStorageException if the log cannot be opened
    /// @throws UncheckedIOException on a disk error; see [LogKeeper#survives]
    public AppendResult append(ByteBuffer records, AppendMode mode) {
        long nowMs = context.clock().wallMs();
        return noted(keeper.log().append(records, mode, leaderEpoch(), nowMs));
    }

    /// Appends a transaction marker. This replica must be the leader.
    ///
    /// @throws KafkaStorageException see [#append]
    /// @throws UncheckedIOException see [#append]
    public AppendResult appendMarker(EndMarker marker) {
        long nowMs = context.clock().wallMs();
        return noted(keeper.log().appendMarker(marker, leaderEpoch(), nowMs));
    }

    private AppendResult noted(AppendResult result) {
        if (result instanceof AppendResult.Appended appended) {
            listener.onBytesAppended(appended.sizeBytes());
            keeper.onAppended(appended.sizeBytes());
            roles.role().onPromised();
        }
        return result;
    }

    /// Creates the log directory asynchronously, so that a new topic exists on disk before its
    /// first record.
    public void makeLog() {
        var _ = keeper.isAwaited();
    }

    /// Checkpoints a new log start offset and, on the leader, propagates it to the followers.
    public void onLogStart() {
        Invariant.check(
                keeper.logStartOffset() <= highWatermark.offset(),
                "log start offset %s exceeds high watermark %s",
                keeper.logStartOffset(),
                highWatermark.offset());
        keeper.storeLogStart();
        if (roles.role() instanceof LeaderRole leader) {
            leader.onLogStart();
        }
    }

    /// Returns true if this replica is the leader and may redirect a consumer to `node`, because
    /// that node can serve `offset`.
    public boolean mayReadAt(int node, long offset) {
        return roles.role() instanceof LeaderRole leader && leader.mayReadAt(node, offset);
    }

    /// Returns the lowest durable log start offset of all replicas in the ISR or ELR. None of them
    /// has records below it, even after a crash. Returns -1 while one of them has not reported its
    /// offset.
    public long lowWatermark() {
        return roles.role() instanceof LeaderRole leader
                ? leader.lowWatermark()
                : keeper.durableStartOffset();
    }

    /// Returns true if the next metadata update may make this node the leader, or if the latest one
    /// did and the shard has not applied it yet.
    public boolean mayLeadSoon() {
        var image = view().image();
        boolean named = image.leader() == context.nodeId();
        boolean heard = leaderEpoch() >= image.leaderEpoch();
        return !roles.isEnded() && !(named && heard);
    }

    /// Returns true if this node is the elected leader but is offline because of its disk.
    public boolean isKeptFromLeading() {
        return view().image().leader() == context.nodeId()
                && roles.role() instanceof Role.Offline
                && context.peers().knowThisNode()
                && !roles.isEnded();
    }

    /// Stores new metadata, which [#obey()] applies later. May be called from any thread.
    public void onNews(PartitionView next) {
        roles.onNews(next);
    }

    /// Transitions to the role that the latest metadata assigns.
    public void obey() {
        keeper.guarded(roles::take);
    }

    /// Runs the periodic checks.
    public void tick() {
        roles.tick();
    }

    /// Called when the other nodes have become available.
    public void meetPeers() {
        roles.meetPeers();
    }

    /// Called when the replica's data directory has gone online or offline, or its free space level
    /// has changed.
    public void onDisk(DataDir directory) {
        if (directory.isOnline()) {
            keeper.onDiskBack();
            roles.onRoom(keeper.room());
        } else if (!keeper.hasFailed()) {
            keeper.fail(new UncheckedIOException(new IOException(directory.problem())));
        }
    }

    /// Stops a replica that is no longer assigned to this node. Its files remain until [#delete].
    public void end() {
        roles.end();
    }

    /// Deletes the replica's files.
    ///
    /// @throws KafkaStorageException if the log cannot be opened
    /// @throws UncheckedIOException on a disk error
    public void delete() {
        keeper.delete();
    }

    private final class LogEvents implements LogKeeper.Owner {
        @Override
        public void onAwaited() {
            roles.onLogAwaited();
        }

        @Override
        public void onOpened(PartitionLog log) {
            log.standAlone(roles.standsAlone());
            highWatermark.onOpened(log, roles.role() instanceof Role.Lone);
            keeper.mendEpochs(roles.newestEpoch());
        }

        @Override
        public void onFlushed() {
            listener.onFlushed();
            roles.role().onPromised();
        }

        @Override
        public void onLogStartStored() {
            if (roles.role() instanceof FollowerRole follower) {
                follower.onLogStartStored();
            } else {
                listener.onFollowersMoved();
            }
        }

        @Override
        public void onDamaged(LogDamage damage, boolean cut) {
            roles.onLogDamaged();
        }

        @Override
        public void onFailed(RuntimeException cause, boolean lost) {
            // Notify before the role ends, or delayed requests would get NOT_LEADER_OR_FOLLOWER
            // instead of the cause.
            listener.onLogFailed(cause.getMessage());
            roles.onLogFailed(lost);
        }
    }

    @Override
    public String toString() {
        return context.toString();
    }
}
