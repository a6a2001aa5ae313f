package io.moldau.broker.share;

import io.moldau.env.MemoryAccount;
import io.moldau.metadata.PartitionId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.Errors;

/// The share sessions of this node. A session ends with its connection, which releases the member's
/// records. Thread-safe.
public final class ShareSessions {
    public static final int OPEN_EPOCH = 0;
    public static final int CLOSE_EPOCH = -1;

    private static final int SESSION_BYTES = 512;
    private static final int PARTITION_BYTES = 128;

    public sealed interface Lookup {
        record Found(ShareSession session) implements Lookup {}

        record Rejected(Errors error, String message) implements Lookup {}
    }

    private record Key(String groupId, String memberId) {}

    private final int maxSessions;
    private final int maxPartitions;
    private final int maxSessionPartitions;
    private final MemoryAccount account;
    private final Consumer<ShareSession> onDisconnected;
    private final Map<Key, ShareSession> sessions = new HashMap<>();
    private long partitionCount;

    /// @param maxPartitions the limit on the partitions of all sessions together
    /// @param maxSessionPartitions the limit on the partitions of one session. Every fetch visits
    ///   them, so a session must not accumulate more than one request could name
    /// @param onDisconnected receives a session that has ended without a closing request
    public ShareSessions(
            int maxSessions,
            int maxPartitions,
            int maxSessionPartitions,
            MemoryAccount account,
            Consumer<ShareSession> onDisconnected) {
        this.account = account;
        this.maxSessionPartitions = maxSessionPartitions;
        this.maxSessions = maxSessions;
        this.maxPartitions = maxPartitions;
        this.onDisconnected = onDisconnected;
    }

    /// Opens a session. It replaces the member's previous one, whose records stay acquired.
    ///
    /// @param onConnectionEnd registers a task for the end of the connection, and returns an action
    ///   that deregisters it
    public synchronized Lookup open(
            String groupId,
            String memberId,
            Set<PartitionId> partitions,
            UnaryOperator<Runnable> onConnectionEnd) {
        var key = new Key(groupId, memberId);
        var previous = sessions.get(key);
        if (previous != null) {
            remove(previous);
        }
        if (sessions.size() >= maxSessions) {
            return new Lookup.Rejected(
                    Errors.SHARE_SESSION_LIMIT_REACHED,
                    "The node has %s share sessions, the limit of group.share.max.share.sessions."
                            .formatted(maxSessions));
        }
        var session = new ShareSession(groupId, memberId);
        sessions.put(key, session);
        account.reserve(bytesOf(session));
        session.stopWatchingConnection = onConnectionEnd.apply(() -> onConnectionEnded(session));
        return update(session, partitions, Set.of());
    }

    /// Validates the epoch of a request in an open session and updates its partitions. After
    /// [#CLOSE_EPOCH], the caller must release the member's records.
    public synchronized Lookup advance(
            String groupId,
            String memberId,
            int epoch,
            Set<PartitionId> added,
            Set<PartitionId> forgotten) {
        var session = sessions.get(new Key(groupId, memberId));
        if (session == null) {
            return new Lookup.Rejected(
                    Errors.SHARE_SESSION_NOT_FOUND, Errors.SHARE_SESSION_NOT_FOUND.message());
        }
        if (epoch == CLOSE_EPOCH) {
            remove(session);
            return new Lookup.Found(session);
        }
        if (epoch != session.nextEpoch) {
            return new Lookup.Rejected(
                    Errors.INVALID_SHARE_SESSION_EPOCH,
                    "The session expects epoch %s, not %s.".formatted(session.nextEpoch, epoch));
        }
        session.nextEpoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
        return update(session, added, forgotten);
    }

    private Lookup update(
            ShareSession session, Set<PartitionId> added, Set<PartitionId> forgotten) {
        if (!session.isOpen()) {
            return new Lookup.Rejected(
                    Errors.SHARE_SESSION_NOT_FOUND, "The connection has been closed.");
        }
        boolean isNew = session.partitions().isEmpty();
        int change = -session.partitions().size();
        session.update(added, forgotten);
        change += session.partitions().size();
        partitionCount += change;
        account.reserve((long) change * PARTITION_BYTES);
        if ((isNew || change > 0) && account.usedBytes() > account.limitBytes()) {
            onConnectionEnded(session);
            return new Lookup.Rejected(
                    Errors.SHARE_SESSION_LIMIT_REACHED,
                    "The node's sessions would use more than %s bytes, their share of its heap. Use fewer consumers or partitions, or give the node a larger heap."
                            .formatted(account.limitBytes()));
        }
        if (session.partitions().size() > maxSessionPartitions) {
            onConnectionEnded(session);
            return new Lookup.Rejected(
                    Errors.SHARE_SESSION_LIMIT_REACHED,
                    "The session would have more than %s partitions, the limit of max.request.entries."
                            .formatted(maxSessionPartitions));
        }
        if (partitionCount > maxPartitions) {
            onConnectionEnded(session);
            return new Lookup.Rejected(
                    Errors.SHARE_SESSION_LIMIT_REACHED,
                    "The node's share sessions would have more than %s partitions, the limit of max.incremental.fetch.session.cache.partitions."
                            .formatted(maxPartitions));
        }
        return new Lookup.Found(session);
    }

    private synchronized void onConnectionEnded(ShareSession session) {
        if (session.isOpen()) {
            remove(session);
            onDisconnected.accept(session);
        }
    }

    private void remove(ShareSession session) {
        sessions.remove(new Key(session.groupId(), session.memberId()));
        partitionCount -= session.partitions().size();
        account.release(bytesOf(session));
        session.close();
    }

    private static long bytesOf(ShareSession session) {
        return SESSION_BYTES
                + session.groupId().length()
                + session.memberId().length()
                + (long) PARTITION_BYTES * session.partitions().size();
    }

    public synchronized int size() {
        return sessions.size();
    }
}
