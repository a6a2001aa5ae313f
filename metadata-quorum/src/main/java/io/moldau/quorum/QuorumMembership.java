package io.moldau.quorum;

import io.moldau.env.FailureCauses;
import io.moldau.quorum.common.PeerAddressRegistry;
import io.moldau.quorum.common.PeerIds;
import io.moldau.quorum.common.QuorumMember;
import io.moldau.quorum.common.QuorumUnavailableException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/// Reads and changes the voters and observers of the quorum.
///
/// Only the leader makes changes. They are serialized, and each first passes the [MajorityCheck] or
/// fails with [UnsafeChangeException]. Changes are idempotent, so a change with an unknown outcome
/// may be retried.
public final class QuorumMembership {
    private static final long CHANGE_TIMEOUT_MS = 20_000;
    private static final long RETRY_MS = 50;
    private static final int ATTEMPTS = 40;

    /// Ratis commits a change only when all of its new members have caught up and respond.
    private static final int BATCH_SIZE_MAX = 32;

    private static final Executor EXECUTOR =
            task -> Thread.ofVirtual().name("quorum-members").start(task);

    private final QuorumRuntime runtime;
    private final PeerAddressRegistry addresses;
    private final MajorityCheck majorityCheck;
    private final ClientId clientId = ClientId.randomId();
    private CompletableFuture<?> lastChange = CompletableFuture.completedFuture(null);

    /// The batch that further observers may join, because it is the last change and has not
    /// started.
    private @Nullable ObserverBatch openBatch;

    /// Observers that one change adds together. A change takes several round trips, and sends the
    /// list of all members to all of them.
    private final class ObserverBatch {
        // Guarded by the lock of the enclosing object.
        private final Set<QuorumMember> members = new LinkedHashSet<>();

        private final CompletableFuture<Void> done = change(roles -> roles.withMembers(close()));

        /// The members that have responded to a change that has failed.
        private Set<QuorumMember> responding = Set.of();

        private @Nullable CompletableFuture<Void> secondChange;

        /// One unreachable node fails the change, so a second one adds only the others.
        private CompletableFuture<Void> retry(QuorumMember member, Throwable failure) {
            synchronized (QuorumMembership.this) {
                if (secondChange == null) {
                    var all = close();
                    var node = runtime.current();
                    responding =
                            all.stream()
                                    .filter(one -> node != null && node.isResponding(one.peerId()))
                                    .collect(Collectors.toUnmodifiableSet());
                    var added = responding;
                    secondChange =
                            added.isEmpty() || all.size() == 1
                                    ? CompletableFuture.failedFuture(failure)
                                    : change(roles -> roles.withMembers(added));
                }
                return responding.contains(member)
                        ? secondChange
                        : CompletableFuture.failedFuture(failure);
            }
        }

        private Set<QuorumMember> close() {
            synchronized (QuorumMembership.this) {
                if (equals(openBatch)) {
                    openBatch = null;
                }
                return Set.copyOf(members);
            }
        }
    }

    QuorumMembership(
            QuorumRuntime runtime, PeerAddressRegistry addresses, MajorityCheck majorityCheck) {
        this.majorityCheck = majorityCheck;
        this.runtime = runtime;
        this.addresses = addresses;
    }

    private record Roles(List<RaftPeer> voters, List<RaftPeer> observers) {
        static Roles of(RaftServer.Division division) {
            var current = division.getRaftConf();
            return new Roles(
                    List.copyOf(current.getCurrentPeers()),
                    List.copyOf(current.getAllPeers(RaftPeerRole.LISTENER)));
        }

        Roles without(QuorumMember member) {
            return new Roles(without(voters, member), without(observers, member));
        }

        private static List<RaftPeer> without(List<RaftPeer> peers, QuorumMember member) {
            return peers.stream().filter(peer -> !peer.getId().equals(member.peerId())).toList();
        }

        Roles withVoter(QuorumMember member) {
            var others = without(member);
            return new Roles(
                    plus(others.voters, member.peer(RaftPeerRole.FOLLOWER)), others.observers);
        }

        Roles withObserver(QuorumMember member) {
            var others = without(member);
            return new Roles(
                    others.voters, plus(others.observers, member.peer(RaftPeerRole.LISTENER)));
        }

        /// Adds those that are not members yet as observers.
        Roles withMembers(Set<QuorumMember> members) {
            var roles = this;
            for (var member : members) {
                if (!roles.isVoter(member) && !roles.isObserver(member)) {
                    roles = roles.withObserver(member);
                }
            }
            return roles;
        }

        private static List<RaftPeer> plus(List<RaftPeer> peers, RaftPeer one) {
            var all = new ArrayList<>(peers);
            all.add(one);
            return List.copyOf(all);
        }

        boolean isVoter(QuorumMember member) {
            return voters.stream().anyMatch(peer -> peer.getId().equals(member.peerId()));
        }

        /// A node that was removed while its promotion waited must not return as a voter.
        Roles requireVoter(QuorumMember member) {
            if (!isVoter(member)) {
                throw new UnsafeChangeException(
                        "node %s is not a member of the quorum".formatted(member.nodeId()));
            }
            return this;
        }

        boolean isObserver(QuorumMember member) {
            return observers.stream().anyMatch(peer -> peer.getId().equals(member.peerId()));
        }
    }

    private Roles roles() {
        return Roles.of(runtime.node().division());
    }

    /// Returns the voters with their current addresses.
    public List<QuorumMember> voters() {
        return roles().voters().stream().map(this::member).toList();
    }

    /// Returns the observers with their current addresses.
    public List<QuorumMember> observers() {
        return roles().observers().stream().map(this::member).toList();
    }

    /// Returns the time since the leader last treated this node as a member by sending it a
    /// request, or `Long.MAX_VALUE` if this node follows no leader.
    public long leaderSilenceMs() {
        var leader =
                runtime.node()
                        .division()
                        .getInfo()
                        .getRoleInfoProto()
                        .getFollowerInfo()
                        .getLeaderInfo();
        return leader.hasId() ? leader.getLastRpcElapsedTimeMs() : Long.MAX_VALUE;
    }

    private QuorumMember member(RaftPeer peer) {
        var configured = QuorumMember.of(peer);
        return new QuorumMember(
                configured.nodeId(), configured.directoryId(), addresses.find(peer.getId()));
    }

    /// Adds a node that has started in joining mode. It becomes an observer first, because only a
    /// node that has caught up may count towards a majority.
    public CompletableFuture<Void> add(QuorumMember member, boolean asVoter) {
        if (member.address() != null) {
            addresses.setInitialAddress(member.peerId(), member.address());
        }
        var addedAsObserver = addObserver(member);
        return asVoter ? addedAsObserver.thenCompose(_ -> promote(member)) : addedAsObserver;
    }

    private synchronized CompletableFuture<Void> addObserver(QuorumMember member) {
        var batch = openBatch == null || openBatch.done.isDone() ? new ObserverBatch() : openBatch;
        batch.members.add(member);
        openBatch = batch.members.size() < BATCH_SIZE_MAX ? batch : null;
        return batch.done.exceptionallyComposeAsync(
                failure -> batch.retry(member, failure), EXECUTOR);
    }

    /// Records the address at which a member has restarted, until it registers again. A voter
    /// announces its address in its vote requests, but an observer sends none.
    public void restartedAt(QuorumMember member) {
        if (member.address() != null) {
            addresses.onAnnouncement(member.peerId(), member.address());
        }
    }

    /// Makes an observer a voter.
    public CompletableFuture<Void> promote(QuorumMember member) {
        return change(roles ->
                roles.isObserver(member) ? roles.withVoter(member) : roles.requireVoter(member));
    }

    /// Makes a voter an observer.
    public CompletableFuture<Void> demote(QuorumMember member) {
        return demote(member, false);
    }

    /// @param isForced skips the [MajorityCheck]
    public CompletableFuture<Void> demote(QuorumMember member, boolean isForced) {
        return change(
                roles -> roles.isVoter(member) ? roles.withObserver(member) : roles, isForced);
    }

    /// Removes a member. The removed node then reports a fatal error, see
    /// [MetadataQuorum#onFailure].
    public CompletableFuture<Void> remove(QuorumMember member) {
        return change(roles -> roles.without(member));
    }

    /// Replaces a member, which need not be alive, with `successor` in the same role.
    public CompletableFuture<Void> replace(QuorumMember replaced, QuorumMember successor) {
        return add(successor, false)
                .thenCompose(_ ->
                        change(roles ->
                                roles.isVoter(replaced)
                                        ? roles.without(replaced).withVoter(successor)
                                        : roles.without(replaced)));
    }

    private CompletableFuture<Void> change(UnaryOperator<Roles> edit) {
        return change(edit, false);
    }

    private synchronized CompletableFuture<Void> change(
            UnaryOperator<Roles> edit, boolean isForced) {
        openBatch = null;
        // Switch threads: Ratis completes a change while it holds its locks, and waits for other
        // threads when it starts one.
        var done =
                lastChange
                        .handle((_, _) -> 0)
                        .thenComposeAsync(_ -> attempt(edit, isForced, ATTEMPTS), EXECUTOR);
        lastChange = done;
        return done;
    }

    private CompletableFuture<Void> attempt(
            UnaryOperator<Roles> edit, boolean isForced, int attempts) {
        var node = runtime.current();
        if (node == null || !node.isReadyLeader()) {
            return CompletableFuture.failedFuture(notLeader());
        }
        if (node.isChangingMembers()) {
            // A change that has timed out, or that of the previous leader, may still fail.
            return attempts > 1
                    ? backoff().thenCompose(_ -> attempt(edit, isForced, attempts - 1))
                    : CompletableFuture.failedFuture(
                            new QuorumUnavailableException(
                                    "an earlier change of the members is not committed yet"));
        }
        var before = Roles.of(node.division());
        var after = edit.apply(before);
        if (after.equals(before)) {
            return CompletableFuture.completedFuture(null);
        }
        try {
            if (!isForced) {
                majorityCheck.await(node, after.voters());
            }
        } catch (InterruptedException interrupted) {
            return CompletableFuture.failedFuture(interrupted);
        }
        return send(node, before, after)
                .handleAsync(QuorumMembership::failureOf, EXECUTOR)
                .thenCompose(failure -> {
                    if (failure == null) {
                        markCaughtUp(node, after);
                        return CompletableFuture.completedFuture(null);
                    }
                    if (failure instanceof NotLeaderException) {
                        return CompletableFuture.failedFuture(notLeader());
                    }
                    if (failure instanceof ReconfigurationInProgressException && attempts > 1) {
                        return backoff().thenCompose(_ -> attempt(edit, isForced, attempts - 1));
                    }
                    var reason =
                            failure instanceof TimeoutException
                                    ? "it is not committed after %s ms".formatted(CHANGE_TIMEOUT_MS)
                                    : failure instanceof ReconfigurationTimeoutException
                                            ? "a node that was to be added did not respond in time"
                                            : failure.getMessage();
                    return CompletableFuture.failedFuture(
                            new QuorumUnavailableException(
                                    "failed to change the quorum membership: " + reason, failure));
                });
    }

    private static CompletableFuture<Void> backoff() {
        return CompletableFuture.runAsync(
                () -> {},
                CompletableFuture.delayedExecutor(
                        RETRY_MS, TimeUnit.MILLISECONDS, task -> Thread.ofVirtual().start(task)));
    }

    private static void markCaughtUp(RaftNode node, Roles members) {
        members.voters().forEach(voter -> node.markCaughtUp(voter.getId()));
        members.observers().forEach(observer -> node.markCaughtUp(observer.getId()));
    }

    private CompletableFuture<RaftClientReply> send(RaftNode node, Roles before, Roles after) {
        markCaughtUp(node, before);
        var arguments =
                SetConfigurationRequest.Arguments.newBuilder()
                        .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                        .setServersInCurrentConf(before.voters())
                        .setListenersInCurrentConf(before.observers())
                        .setServersInNewConf(after.voters())
                        .setListenersInNewConf(after.observers())
                        .build();
        var request =
                new SetConfigurationRequest(
                        clientId,
                        node.id(),
                        node.division().getMemberId().getGroupId(),
                        CallId.getAndIncrement(),
                        arguments);
        try {
            return node.server()
                    .setConfigurationAsync(request)
                    .orTimeout(CHANGE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (IOException | RuntimeException failed) {
            return CompletableFuture.failedFuture(failed);
        }
    }

    private static @Nullable Throwable failureOf(
            @Nullable RaftClientReply reply, @Nullable Throwable thrown) {
        if (thrown != null) {
            return FailureCauses.unwrap(thrown);
        }
        return reply == null || reply.isSuccess() ? null : reply.getException();
    }

    private io.moldau.quorum.NotLeaderException notLeader() {
        var leader = runtime.node().leader();
        return new io.moldau.quorum.NotLeaderException(
                leader == null
                        ? "the metadata quorum has no leader"
                        : "the metadata quorum leader is node %s"
                                .formatted(PeerIds.nodeId(leader)));
    }
}
