package io.moldau.chaos.run;

import io.grpc.StatusRuntimeException;
import io.moldau.env.HostPort;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.PeerSecret;
import io.moldau.proto.quorum.DescribeRequest;
import io.moldau.proto.quorum.MembersGrpc;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Reads each node's own record of the quorum's members from its inter-node port, bypassing the
/// proxies. DescribeQuorum would return the leader's record on every node. Thread-safe.
public final class QuorumViews implements AutoCloseable {
    private static final long RESPONSE_TIMEOUT_MS = 2_000;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final ManagedCluster cluster;
    private final DescribeRequest request;
    private final PeerChannels channels;

    public QuorumViews(ManagedCluster cluster, String clusterId) {
        this.cluster = cluster;
        this.request = DescribeRequest.newBuilder().setClusterId(clusterId).build();
        var secret = cluster.clusterSecret().map(text -> new PeerSecret(text, true));
        this.channels = PeerChannels.open(Optional.empty(), secret);
    }

    /// Returns empty if the node does not respond.
    public Optional<QuorumMembers> of(int id) {
        var channel = channels.to(new HostPort("127.0.0.1", cluster.peerPort(id)));
        try {
            return Optional.of(
                    QuorumMembers.of(
                            MembersGrpc.newBlockingStub(channel)
                                    .withDeadlineAfter(RESPONSE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                                    .describe(request)));
        } catch (StatusRuntimeException _) {
            return Optional.empty();
        }
    }

    /// Waits until all nodes that should be running have the same members, and these meet the
    /// condition. Returns empty if that does not happen in time.
    public Optional<QuorumMembers> awaitAgreement(
            Predicate<QuorumMembers> condition, Duration timeout) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (true) {
            var distinct = cluster.runningIds().stream().map(this::of).distinct().toList();
            var agreed =
                    distinct.size() == 1
                            ? distinct.getFirst().filter(now -> !now.isChanging()).filter(condition)
                            : Optional.<QuorumMembers>empty();
            if (agreed.isPresent() || System.nanoTime() - deadlineNanos > 0) {
                return agreed;
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    /// Describes the record of each node that should be running.
    public String describe() {
        return cluster.runningIds().stream()
                .map(id -> "node %s %s".formatted(id, describe(of(id))))
                .collect(Collectors.joining("; "));
    }

    private static String describe(Optional<QuorumMembers> view) {
        return view.map(members ->
                        "has the voters %s and the observers %s"
                                .formatted(members.voters(), members.observers()))
                .orElse("does not respond");
    }

    @Override
    public void close() {
        channels.close();
    }
}
