package io.moldau.quorum.bootstrap;

import io.moldau.peer.PeerAddress;
import io.moldau.peer.PeerChannels;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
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
    private static final long PATIENCE_MS = 5_000;

    private MembershipCheck() {}

    /// @throws BootstrapException if the node belongs to another cluster or has been removed
    public static void check(
            String clusterId, Uuid directoryId, List<PeerAddress> named, PeerChannels channels) {
        var greeter = new Greeter(channels);
        var decided = new CompletableFuture<Void>();
        var checks =
                named.stream()
                        .map(address ->
                                greeter.ask(address, PATIENCE_MS)
                                        .thenAccept(reply -> {
                                            check(clusterId, directoryId, address, reply);
                                            if (knows(reply, directoryId)) {
                                                decided.complete(null);
                                            }
                                        })
                                        .whenComplete((_, refusal) -> fail(decided, refusal)))
                        .toArray(CompletableFuture[]::new);
        var _ = CompletableFuture.allOf(checks).thenRun(() -> decided.complete(null));
        try {
            decided.get(2 * PATIENCE_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException refused) {
            if (refused.getCause() instanceof BootstrapException refusal) {
                throw refusal;
            }
            throw new IllegalStateException("failed to send discovery requests to the other nodes", refused);
        } catch (TimeoutException silent) {
            LOGGER.atDebug().setCause(silent).log("some nodes did not respond to the membership check");
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private static void fail(CompletableFuture<Void> decided, @Nullable Throwable refusal) {
        if (refusal != null) {
            decided.completeExceptionally(
                    refusal instanceof CompletionException wrapped ? wrapped.getCause() : refusal);
        }
    }

    /// Returns true if the response comes from another node and lists this node as a member.
    private static boolean knows(Greeter.Reply reply, Uuid directoryId) {
        return reply instanceof Greeter.Reply.Answered(var other)
                && !other.directoryId().equals(directoryId)
                && other.standing() instanceof Greeting.Formed(_, var members, _)
                && members.stream().anyMatch(member -> member.directoryId().equals(directoryId));
    }

    static void check(
            String clusterId, Uuid directoryId, PeerAddress address, Greeter.Reply reply) {
        if (!(reply instanceof Greeter.Reply.Answered(var other))) {
            return;
        }
        if (other.clusterId().isPresent() && !other.clusterId().get().equals(clusterId)) {
            throw new BootstrapException(
                    true,
                    "this node's data belongs to cluster %s, but the node at %s belongs to cluster %s: correct cluster.join, or give this node an empty data directory"
                            .formatted(clusterId, address, other.clusterId().get()));
        }
        // Only the leader's list is authoritative: a follower may not have applied this node's
        // admission yet.
        if (other.standing() instanceof Greeting.Formed(_, var members, var leads)
                && leads
                && !members.isEmpty()
                && members.stream().noneMatch(member -> member.directoryId().equals(directoryId))) {
            throw new BootstrapException(
                    false,
                    "this node is no longer a member of cluster %s, according to its leader at %s: give this node an empty data directory to join again"
                            .formatted(clusterId, address));
        }
    }
}
