package io.moldau.broker.group.classic;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.classic.GroupEvent.Protocol;
import io.moldau.broker.group.history.RebalanceReason;
import io.moldau.broker.group.history.RebalanceReason.Kind;
import io.moldau.metadata.GroupImage;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A member of a classic group. Only [ClassicGroupMembers] and the group's request processing
/// modify it.
public final class ClassicGroupMember {
    private static final int NONE = Integer.MIN_VALUE;

    private final String id;
    private final Optional<String> instanceId;
    private final String clientId;
    private final String clientHost;
    private int sessionTimeoutMs;
    private int rebalanceTimeoutMs;
    private List<Protocol> protocols;
    private ByteString assignment = ByteString.EMPTY;

    /// True until the member's first generation is formed. Before that it sends no heartbeats.
    private boolean isNew = true;

    /// True if the member has joined the current generation and has not sent SyncGroup yet.
    private boolean syncPending;

    /// The member's epoch when the group was downgraded. It remains a valid generation until the
    /// next one is formed.
    private int formerGeneration = NONE;

    private long deadlineMs;
    private @Nullable Caller deferredJoin;
    private @Nullable Caller deferredSync;

    ClassicGroupMember(String id, GroupEvent.Join join) {
        this.id = id;
        this.instanceId = join.instanceId();
        this.clientId = join.clientId();
        this.clientHost = join.clientHost();
        this.sessionTimeoutMs = join.sessionTimeoutMs();
        this.rebalanceTimeoutMs = join.rebalanceTimeoutMs();
        this.protocols = join.protocols();
    }

    /// Restores a member of the last saved generation.
    ClassicGroupMember(GroupImage.Member saved, String protocolName) {
        this.id = saved.memberId();
        this.instanceId = Optional.ofNullable(saved.instanceId());
        this.clientId = saved.clientId();
        this.clientHost = saved.clientHost();
        this.sessionTimeoutMs = saved.sessionTimeoutMs();
        this.rebalanceTimeoutMs = saved.rebalanceTimeoutMs();
        this.protocols = List.of(new Protocol(protocolName, saved.subscription()));
        this.assignment = saved.assignment();
        this.isNew = false;
    }

    /// Takes over the assignment of `old`, the entry of this static member before its restart.
    void inherit(ClassicGroupMember old) {
        assignment = old.assignment;
        isNew = old.isNew;
    }

    /// Applies a later JoinGroup request. As in Kafka, the client id and host stay those of the
    /// first.
    void update(GroupEvent.Join join) {
        sessionTimeoutMs = join.sessionTimeoutMs();
        rebalanceTimeoutMs = join.rebalanceTimeoutMs();
        protocols = join.protocols();
    }

    GroupImage.Member toImage(String protocolName) {
        return new GroupImage.Member(
                id,
                instanceId.orElse(null),
                clientId,
                clientHost,
                sessionTimeoutMs,
                rebalanceTimeoutMs,
                metadata(protocolName),
                assignment);
    }

    /// Restarts the session timeout.
    void renewSession(long nowMs) {
        deadlineMs =
                nowMs
                        + (isNew
                                ? ClassicGroupSettings.NEW_MEMBER_JOIN_TIMEOUT_MS
                                : Math.max(1, sessionTimeoutMs));
    }

    /// Returns true if the member is blocked on a deferred request and cannot be expected to
    /// heartbeat. A new member has its own timeout instead.
    boolean hasDeferredRequest() {
        return !isNew && (deferredJoin != null || deferredSync != null);
    }

    boolean hasRejoined() {
        return deferredJoin != null;
    }

    @Nullable Caller replaceDeferredJoin(@Nullable Caller caller) {
        var previous = deferredJoin;
        deferredJoin = caller;
        return previous;
    }

    @Nullable Caller replaceDeferredSync(@Nullable Caller caller) {
        var previous = deferredSync;
        deferredSync = caller;
        return previous;
    }

    /// Returns empty bytes if the member does not support the protocol.
    public ByteString metadata(String protocolName) {
        for (var protocol : protocols) {
            if (protocol.name().equals(protocolName)) {
                return protocol.metadata();
            }
        }
        return ByteString.EMPTY;
    }

    /// Identifies the member in log messages and rebalance reasons.
    String description() {
        var text = new StringBuilder(id).append(" (client ").append(clientId).append(' ');
        text.append(clientHost);
        instanceId.ifPresent(instance -> text.append(", static ").append(instance));
        return text.append(')').toString();
    }

    /// Creates a rebalance reason that names this member.
    RebalanceReason rebalanceReason(Kind kind, String action) {
        return new RebalanceReason(kind, id, clientId, description() + " " + action);
    }

    void onJoinedGeneration() {
        isNew = false;
        syncPending = true;
    }

    void formerGeneration(int generation) {
        formerGeneration = generation;
    }

    void clearFormerGeneration() {
        formerGeneration = NONE;
    }

    /// Returns true if a request of this member may carry `generation` while the group's generation
    /// is `currentGeneration`.
    boolean acceptsGeneration(int generation, int currentGeneration) {
        return generation == currentGeneration
                || (generation >= 0 && generation == formerGeneration);
    }

    void syncPending(boolean pending) {
        syncPending = pending;
    }

    boolean syncPending() {
        return syncPending;
    }

    void assignment(ByteString bytes) {
        assignment = bytes;
    }

    public ByteString assignment() {
        return assignment;
    }

    public String id() {
        return id;
    }

    public Optional<String> instanceId() {
        return instanceId;
    }

    boolean isStatic() {
        return instanceId.isPresent();
    }

    public String clientId() {
        return clientId;
    }

    public String clientHost() {
        return clientHost;
    }

    public int sessionTimeoutMs() {
        return sessionTimeoutMs;
    }

    public int rebalanceTimeoutMs() {
        return rebalanceTimeoutMs;
    }

    public List<Protocol> protocols() {
        return protocols;
    }

    long deadlineMs() {
        return deadlineMs;
    }
}
