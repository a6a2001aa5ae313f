package io.moldau.quorum.bootstrap;

import io.moldau.env.FailureCauses;
import io.moldau.env.HostPort;
import io.moldau.peer.PeerChannels;
import io.moldau.quorum.common.QuorumMember;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks at startup that a node with a stored membership still belongs to the cluster at its
/// configured addresses. The check does not wait for nodes that are down, because after a full
/// outage this node may be the first to restart. Once one node has confirmed the membership, it
/// does not wait for unresponsive nodes either.
public final class MembershipCheck {
    private static final Logger LOGGER = LoggerFactory.getLogger(MembershipCheck.class);
    private static final long RESPONSE_TIMEOUT_MS = 5_000;

    private MembershipCheck() {}

    /// @param known the members that this node has stored
    /// @throws BootstrapException if the node belongs to another cluster or has been removed
    public static void check(
            InitialMembership cluster,
            Uuid directoryId,
            List<QuorumMember> known,
            List<HostPort> addresses,
            PeerChannels channels) {
        var client = new DiscoveryClient(channels);
        var result = new CompletableFuture<Void>();
        var checks =
                addresses.stream()
                        .map(address ->
                                client.discover(address, RESPONSE_TIMEOUT_MS)
                                        .thenAccept(reply -> {
                                            if (isSecondCluster(cluster, known, address, reply)) {
                                                return;
                                            }
                                            check(cluster, directoryId, known, address, reply);
                                            if (confirmsMembership(reply, directoryId)) {
                                                result.complete(null);
                                            }
                                        })
                                        .whenComplete((_, rejection) -> fail(result, rejection)))
                        .toArray(CompletableFuture[]::new);
        var _ = CompletableFuture.allOf(checks).thenRun(() -> result.complete(null));
        try {
            result.get(2 * RESPONSE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof BootstrapException rejection) {
                throw rejection;
            }
            throw new IllegalStateException(
                    "failed to send discovery requests to the other nodes", failed);
        } catch (TimeoutException timeout) {
            LOGGER.atDebug()
                    .setCause(timeout)
                    .log("some nodes did not respond to the membership check");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static void fail(CompletableFuture<Void> result, @Nullable Throwable rejection) {
        if (rejection != null) {
            result.completeExceptionally(FailureCauses.unwrap(rejection));
        }
    }

    /// Returns true if a member has lost its disk and bootstrapped a cluster alone. That node must
    /// stop, not this one; see [SecondClusterCheck].
    private static boolean isSecondCluster(
            InitialMembership cluster,
            List<QuorumMember> known,
            HostPort address,
            DiscoveryClient.Reply reply) {
        if (!(reply instanceof DiscoveryClient.Reply.Received(var other))
                || !(other.state() instanceof DiscoveryResponse.Formed(var theirs, var members, _))
                || !theirs.isSeparateFrom(cluster)
                || theirs.voters().size() > 1
                || members.size() > 1) {
            return false;
        }
        var alone = theirs.voters().getFirst();
        return known.stream()
                .filter(member -> member.nodeId() == alone.nodeId())
                .map(QuorumMember::address)
                .anyMatch(at -> address.equals(at) || alone.address().equals(at));
    }

    /// Returns true if the response comes from another node and lists this node as a member.
    private static boolean confirmsMembership(DiscoveryClient.Reply reply, Uuid directoryId) {
        return reply instanceof DiscoveryClient.Reply.Received(var other)
                && !other.directoryId().equals(directoryId)
                && other.state() instanceof DiscoveryResponse.Formed(_, var members, _)
                && members.stream().anyMatch(member -> member.directoryId().equals(directoryId));
    }

    private static void check(
            InitialMembership cluster,
            Uuid directoryId,
            List<QuorumMember> known,
            HostPort address,
            DiscoveryClient.Reply reply) {
        var clusterId = cluster.clusterId();
        if (!(reply instanceof DiscoveryClient.Reply.Received(var other))) {
            return;
        }
        if (other.clusterId().isPresent() && !other.clusterId().get().equals(clusterId)) {
            throw new BootstrapException(
                    true,
                    "this node's data belongs to cluster %s, but the node at %s belongs to cluster %s: correct cluster.join, or give this node an empty data directory"
                            .formatted(clusterId, address, other.clusterId().get()));
        }
        if (other.state() instanceof DiscoveryResponse.Formed(var theirs, _, _)) {
            if (theirs.supersedes(cluster)) {
                throw new BootstrapException(true, theirs.formerMemberRejection());
            }
            if (cluster.supersedes(theirs)) {
                return; // The other node is the obsolete one.
            }
            if (theirs.isSeparateFrom(cluster)) {
                throw new BootstrapException(
                        true, theirs.separateClusterRejection("the node at " + address));
            }
        }
        if (other.excludes(directoryId)
                && !other.hasRegistered(directoryId)
                && !mayResumeJoin(cluster, directoryId, known, other)) {
            throw new BootstrapException(false, removedMessage(clusterId, address));
        }
    }

    /// Returns true if this node was stopped before it became a member, and its id is still free. A
    /// node that started alone may have no address either, but it has not joined.
    private static boolean mayResumeJoin(
            InitialMembership cluster,
            Uuid directoryId,
            List<QuorumMember> known,
            DiscoveryResponse leader) {
        return !cluster.voters().isEmpty()
                && cluster.voter(directoryId).isEmpty()
                && leader.state() instanceof DiscoveryResponse.Formed(_, var members, _)
                && known.stream()
                        .filter(member -> member.isJoiningEntryOf(directoryId))
                        .anyMatch(self ->
                                members.stream()
                                        .noneMatch(member -> member.nodeId() == self.nodeId()));
    }

    static String removedMessage(String clusterId, HostPort leader) {
        return "this node is no longer a member of cluster %s, according to its leader at %s: keep its data directory, which may have the only copy of partitions. To join again with its records, run moldau recover --rejoin on it; to join without them, give this node another, empty data directory"
                .formatted(clusterId, leader);
    }
}
