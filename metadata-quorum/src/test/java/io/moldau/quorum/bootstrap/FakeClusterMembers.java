package io.moldau.quorum.bootstrap;

import io.moldau.env.HostPort;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.Uuid;

/// An in-memory [ClusterMembers].
final class FakeClusterMembers implements ClusterMembers {
    final Map<Integer, HostPort> addresses = new HashMap<>();
    final List<ClusterPeer> voters = new CopyOnWriteArrayList<>();
    final List<ClusterPeer> observers = new CopyOnWriteArrayList<>();
    final Set<Integer> taken = new HashSet<>();
    final Set<Integer> alive = new HashSet<>();
    final Map<Integer, Uuid> registered = new HashMap<>();
    Optional<HostPort> leader = Optional.empty();
    int featureLevel = 1;
    volatile long leaderSilenceMs = Long.MAX_VALUE;

    /// The observers whose addition was requested, which waits for `additionsAllowed`.
    final List<ClusterPeer> requested = new CopyOnWriteArrayList<>();

    volatile CompletableFuture<Void> additionsAllowed = CompletableFuture.completedFuture(null);

    @Override
    public boolean isLeader() {
        return leader.isEmpty();
    }

    @Override
    public Optional<HostPort> leader() {
        return leader;
    }

    @Override
    public List<ClusterPeer> voters() {
        return List.copyOf(voters);
    }

    @Override
    public List<ClusterPeer> observers() {
        return List.copyOf(observers);
    }

    @Override
    public Set<Integer> takenNodeIds() {
        return taken;
    }

    @Override
    public List<String> partitionsAtRisk(int nodeId) {
        return List.of();
    }

    @Override
    public boolean isAlive(int nodeId) {
        return alive.contains(nodeId);
    }

    @Override
    public int featureLevel() {
        return featureLevel;
    }

    @Override
    public void restartedAt(ClusterPeer peer) {
        observers.replaceAll(
                known -> known.directoryId().equals(peer.directoryId()) ? peer : known);
    }

    @Override
    public CompletableFuture<Void> addObserver(ClusterPeer peer) {
        requested.add(peer);
        return additionsAllowed.thenRun(() -> observers.add(peer));
    }

    @Override
    public CompletableFuture<Void> replace(ClusterPeer replaced, ClusterPeer peer) {
        var _ = remove(replaced);
        return addObserver(peer);
    }

    @Override
    public CompletableFuture<Void> remove(ClusterPeer peer) {
        voters.remove(peer);
        observers.remove(peer);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> promote(ClusterPeer peer) {
        observers.remove(peer);
        voters.add(peer);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> demote(ClusterPeer peer, boolean isForced) {
        voters.remove(peer);
        observers.add(peer);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public Map<Integer, HostPort> registeredAddresses() {
        return addresses;
    }

    @Override
    public boolean isRegistered(int nodeId, Uuid directoryId) {
        return directoryId.equals(registered.get(nodeId));
    }

    @Override
    public long leaderSilenceMs() {
        return leaderSilenceMs;
    }
}
