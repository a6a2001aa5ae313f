package io.moldau.chaos.sim.client;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.ProducerEpoch;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/// Checks that open transactions are listed and end on time.
///
/// - A transaction is open in the metadata when one of its batches is acknowledged.
/// - Exactly one node lists an open transaction, once the nodes have applied the metadata log.
/// - A transaction ends, in the metadata and in every leader's log, within its timeout plus
///   [#GRACE_MS] plus the clock skew between the nodes. The time is measured from when the cluster
///   was last unavailable.
public final class TransactionTimeoutChecker {
    private static final long GRACE_MS = 3_000;
    private static final long CHECK_INTERVAL_MS = 100;

    private final SimCluster cluster;
    private final Map<Long, Integer> timeoutsMsByProducerId = new HashMap<>();

    /// The transactions that were open at the last check, and when each was first seen.
    private final Map<ProducerEpoch, Long> openSinceMs = new HashMap<>();

    private boolean healed;
    private long unavailableAtMs;

    public TransactionTimeoutChecker(SimCluster cluster) {
        this.cluster = cluster;
        if (cluster.scenario().transactionalProducers() > 0) {
            cluster.metadata().listen(this::onCommandCommitted);
            check();
        }
    }

    /// The next transaction of a producer that keeps its epoch has its own timeout.
    private void onCommandCommitted(MetadataCommand command, Outcome outcome, ClusterImage before) {
        if (command instanceof EndTransaction end
                && outcome instanceof Outcome.Accepted
                && !end.bumpEpoch()
                && before.transactions().includes(end.producer(), List.of())) {
            openSinceMs.remove(end.producer());
        }
    }

    /// Called when fault injection has stopped.
    public void onHealed() {
        healed = true;
    }

    void onInitialized(ProducerEpoch producer, int timeoutMs) {
        timeoutsMsByProducerId.put(producer.producerId(), timeoutMs);
    }

    void onAcknowledged(ProducerEpoch producer, PartitionId partition) {
        var image = cluster.latestImage();
        var transaction = image.transactions().byProducerId(producer.producerId());
        boolean hasEnded = !transaction.producer().equals(producer);
        require(
                hasEnded
                        || (transaction.open() != null
                                && (transaction.open().partitions().contains(partition)
                                        || image.topic(partition.topicId()) == null)),
                "a batch of %s in %s is acknowledged, but the metadata has no such open"
                        + " transaction",
                producer,
                partition);
    }

    /// Returns true if the cluster is available and the transaction is open neither in the metadata
    /// nor in a leader's log.
    boolean hasEnded(ProducerEpoch producer) {
        return isAvailable() && !openTransactions().contains(producer);
    }

    private void check() {
        long nowMs = cluster.scheduler().nowMs();
        if (!healed || !isAvailable()) {
            unavailableAtMs = nowMs;
        }
        var open = openTransactions();
        openSinceMs.keySet().retainAll(open);
        for (var producer : open) {
            long sinceMs =
                    Math.max(unavailableAtMs, openSinceMs.computeIfAbsent(producer, _ -> nowMs));
            int timeoutMs = timeoutsMsByProducerId.get(producer.producerId());
            require(
                    nowMs - sinceMs <= timeoutMs + GRACE_MS + clockSkewMs(),
                    "the transaction of %s has a timeout of %s ms and is still open after %s ms",
                    producer,
                    timeoutMs,
                    nowMs - sinceMs);
        }
        checkListed();
        cluster.schedule(CHECK_INTERVAL_MS, this::check);
    }

    private void checkListed() {
        var image = cluster.latestImage();
        var live =
                cluster.nodes().stream().filter(node -> !image.node(node.id()).fenced()).toList();
        if (live.isEmpty() || !live.stream().allMatch(this::isUpToDate)) {
            return;
        }
        for (var transaction : image.transactions().all()) {
            if (transaction.open() != null) {
                var id = transaction.transactionalId();
                long count =
                        live.stream()
                                .filter(node -> node.broker().transactions().listsAsOpen(id))
                                .count();
                require(count == 1, "%s nodes list the open transaction of %s", count, id);
            }
        }
    }

    private boolean isUpToDate(SimNode node) {
        return node.broker() != null
                && node.image().appliedIndex() == cluster.metadata().latestIndex();
    }

    private Set<ProducerEpoch> openTransactions() {
        var open = new LinkedHashSet<ProducerEpoch>();
        for (var transaction : cluster.latestImage().transactions().all()) {
            if (transaction.open() != null) {
                open.add(transaction.producer());
            }
        }
        for (int partition = 0; partition < cluster.scenario().partitions(); partition++) {
            if (hasLeader(partition)) {
                for (var view : cluster.leaderOf(partition).log().transactions().open()) {
                    open.add(new ProducerEpoch(view.producerId(), view.producerEpoch()));
                }
            }
        }
        return open;
    }

    private boolean isAvailable() {
        var image = cluster.latestImage();
        return cluster.nodes().stream()
                        .allMatch(node -> node.broker() != null && !image.node(node.id()).fenced())
                && IntStream.range(0, cluster.scenario().partitions()).allMatch(this::hasLeader);
    }

    private boolean hasLeader(int number) {
        var partition = cluster.partition(number);
        if (partition.leader() == PartitionImage.NO_LEADER) {
            return false;
        }
        var replica = cluster.node(partition.leader()).replica(number);
        return !replica.isOffline() && replica.activeLeaderEpoch() == partition.leaderEpoch();
    }

    private long clockSkewMs() {
        var clocks = cluster.nodes().stream().mapToLong(SimNode::nowMs).summaryStatistics();
        return clocks.getMax() - clocks.getMin();
    }
}
