package io.moldau.broker.group;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.GroupEvent.Protocol;
import io.moldau.broker.group.story.Cause;
import io.moldau.broker.group.story.Cause.Kind;
import io.moldau.metadata.GroupImage;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A member of a classic group. Only [Roster] and the group's request processing modify it.
final class Member {
    private static final int NONE = Integer.MIN_VALUE;

    private final String id;
    private final Optional<String> instanceId;
    private String clientId;
    private String clientHost;
    private int sessionTimeoutMs;
    private int rebalanceTimeoutMs;
    private List<Protocol> protocols;
    private ByteString assignment = ByteString.EMPTY;

    /// True until the member's first generation is formed. Before that it sends no heartbeats.
    private boolean newcomer = true;

    /// True if the member has joined the current generation and has not sent SyncGroup yet.
    private boolean owesSync;

    /// The member's epoch when the group was downgraded. It remains a valid generation until the
    /// next one is formed.
    private int formerGeneration = NONE;

    private long deadlineMs;
    private @Nullable Caller parkedJoin;
    private @Nullable Caller parkedSync;

    Member(String id, GroupEvent.Join join) {
        this.id = id;
        this.instanceId = join.instanceId();
        this.clientId = join.clientId();
        this.clientHost = join.clientHost();
        this.sessionTimeoutMs = join.sessionTimeoutMs();
        this.rebalanceTimeoutMs = join.rebalanceTimeoutMs();
        this.protocols = join.protocols();
    }

    /// Restores a member of the last saved generation.
    Member(GroupImage.Member saved, String protocolName) {
        this.id = saved.memberId();
        this.instanceId = Optional.ofNullable(saved.instanceId());
        this.clientId = saved.clientId();
        this.clientHost = saved.clientHost();
        this.sessionTimeoutMs = saved.sessionTimeoutMs();
        this.rebalanceTimeoutMs = saved.rebalanceTimeoutMs();
        this.protocols = List.of(new Protocol(protocolName, saved.subscription()));
        this.assignment = saved.assignment();
        this.newcomer = false;
    }

    /// Takes over the assignment of `old`, the entry of this static member before its restart.
    void inherit(Member old) {
        assignment = old.assignment;
        newcomer = old.newcomer;
    }

    /// Updates the fields that every JoinGroup request contains.
    void renew(GroupEvent.Join join) {
        clientId = join.clientId();
        clientHost = join.clientHost();
        sessionTimeoutMs = join.sessionTimeoutMs();
        rebalanceTimeoutMs = join.rebalanceTimeoutMs();
        protocols = join.protocols();
    }

    GroupImage.Member saved(String protocolName) {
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
    void seen(long nowMs) {
        deadlineMs =
                nowMs
                        + (newcomer
                                ? GroupSettings.NEW_MEMBER_JOIN_TIMEOUT_MS
                                : Math.max(1, sessionTimeoutMs));
    }

    /// Returns true if the member is blocked on a deferred request and cannot be expected to
    /// heartbeat. A new member has its own timeout instead.
    boolean waitsHere() {
        return !newcomer && (parkedJoin != null || parkedSync != null);
    }

    boolean hasRejoined() {
        return parkedJoin != null;
    }

    @Nullable Caller replaceParkedJoin(@Nullable Caller caller) {
        var before = parkedJoin;
        parkedJoin = caller;
        return before;
    }

    @Nullable Caller replaceParkedSync(@Nullable Caller caller) {
        var before = parkedSync;
        parkedSync = caller;
        return before;
    }

    /// Returns empty bytes if the member does not support the protocol.
    ByteString metadata(String protocolName) {
        for (var protocol : protocols) {
            if (protocol.name().equals(protocolName)) {
                return protocol.metadata();
            }
        }
        return ByteString.EMPTY;
    }

    /// Identifies the member in log messages and rebalance reasons.
    String described() {
        var who = new StringBuilder(id).append(" (client ").append(clientId).append(' ');
        who.append(clientHost);
        instanceId.ifPresent(instance -> who.append(", static ").append(instance));
        return who.append(')').toString();
    }

    /// Creates a rebalance reason that names this member.
    Cause cause(Kind kind, String what) {
        return new Cause(kind, id, clientId, described() + " " + what);
    }

    void joinedGeneration() {
        newcomer = false;
        owesSync = true;
    }

    void formerGeneration(int generation) {
        formerGeneration = generation;
    }

    void forgetFormerGeneration() {
        formerGeneration = NONE;
    }

    /// Returns true if a request of this member may carry `generation` while the group's generation
    /// is `present`.
    boolean isIn(int generation, int present) {
        return generation == present || (generation >= 0 && generation == formerGeneration);
    }

    void owesSync(boolean owes) {
        owesSync = owes;
    }

    boolean owesSync() {
        return owesSync;
    }

    void assignment(ByteString bytes) {
        assignment = bytes;
    }

    ByteString assignment() {
        return assignment;
    }

    String id() {
        return id;
    }

    Optional<String> instanceId() {
        return instanceId;
    }

    boolean isStatic() {
        return instanceId.isPresent();
    }

    String clientId() {
        return clientId;
    }

    String clientHost() {
        return clientHost;
    }

    int sessionTimeoutMs() {
        return sessionTimeoutMs;
    }

    int rebalanceTimeoutMs() {
        return rebalanceTimeoutMs;
    }

    List<Protocol> protocols() {
        return protocols;
    }

    long deadlineMs() {
        return deadlineMs;
    }
}
