package io.moldau.chaos.fault;

import io.moldau.chaos.run.ClusterMonitor;
import io.moldau.chaos.timeline.ClusterSample.PartitionSample;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.DuplicateVoterException;

/// Runs admin operations during other faults: reassignments, leader elections and voter changes.
final class AdminFaultInjector {
    private static final int PARTITIONS_MAX = 3;
    private static final int REPLICAS_MIN = 2;
    private static final long RESPONSE_TIMEOUT_MS = 20_000;
    private static final long RETRY_MS = 500;
    private static final int ATTEMPTS_MAX = 30;
    private static final int CONFIRMATIONS = 3;
    private static final int VOTERS = 3;
    private static final String DUPLICATE_VOTER = DuplicateVoterException.class.getSimpleName();

    private AdminFaultInjector() {}

    /// Returns a few random partitions from the latest cluster sample.
    private static List<PartitionSample> randomPartitions(ActiveFault fault) {
        var partitions = new ArrayList<>(fault.context().monitor().latest().partitions());
        if (partitions.isEmpty()) {
            throw new FaultSkippedException("no partition metadata is available");
        }
        Collections.shuffle(partitions, fault.random());
        int count = 1 + fault.random().nextInt(Math.min(PARTITIONS_MAX, partitions.size()));
        return partitions.subList(0, count);
    }

    private static TopicPartition partition(PartitionSample sample) {
        int dash = sample.name().lastIndexOf('-');
        return new TopicPartition(
                sample.name().substring(0, dash),
                Integer.parseInt(sample.name().substring(dash + 1)));
    }

    private static String names(List<PartitionSample> samples) {
        return samples.stream().map(PartitionSample::name).collect(Collectors.joining(","));
    }

    /// Waits for the response. Returns an empty string on success, and otherwise a short
    /// description of the error.
    static String outcome(KafkaFuture<?> future) throws InterruptedException {
        try {
            future.get(RESPONSE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
            return "";
        } catch (ExecutionException e) {
            return e.getCause().getClass().getSimpleName();
        } catch (TimeoutException e) {
            return "no response";
        }
    }

    private static void alterReassignments(
            ActiveFault fault, Map<TopicPartition, List<Integer>> targets)
            throws InterruptedException {
        var moves = new HashMap<TopicPartition, Optional<NewPartitionReassignment>>();
        targets.forEach((partition, replicas) ->
                moves.put(partition, Optional.of(new NewPartitionReassignment(replicas))));
        var admin = fault.context().monitor().admin();
        var failure = outcome(admin.alterPartitionReassignments(moves).all());
        if (!failure.isEmpty()) {
            fault.addDetail("reassignment failed: " + failure);
        }
    }

    /// Moves partitions to other nodes if there are more nodes than replicas. Otherwise removes one
    /// replica and adds it back later.
    static void reassign(ActiveFault fault) throws InterruptedException {
        var chosen = randomPartitions(fault);
        fault.start(names(chosen));
        var before = new HashMap<TopicPartition, List<Integer>>();
        var after = new HashMap<TopicPartition, List<Integer>>();
        for (var sample : chosen) {
            before.put(partition(sample), sample.replicas());
            after.put(partition(sample), newReplicas(fault, sample.replicas()));
        }
        fault.addDetail("to " + after.values());
        try {
            alterReassignments(fault, after);
            fault.awaitDuration();
        } finally {
            restore(fault, before, after);
        }
    }

    private static List<Integer> newReplicas(ActiveFault fault, List<Integer> replicas) {
        var ids = new ArrayList<>(fault.context().nodes().ids());
        Collections.shuffle(ids, fault.random());
        int count =
                ids.size() > replicas.size()
                        ? replicas.size()
                        : Math.max(Math.min(REPLICAS_MIN, replicas.size()), replicas.size() - 1);
        return List.copyOf(ids.subList(0, count));
    }

    /// Restores the original replication factor. A partition that kept its replication factor stays
    /// on its new replicas.
    private static void restore(
            ActiveFault fault,
            Map<TopicPartition, List<Integer>> before,
            Map<TopicPartition, List<Integer>> after)
            throws InterruptedException {
        var shrunk = new HashMap<TopicPartition, List<Integer>>();
        before.forEach((partition, replicas) -> {
            if (after.get(partition).size() < replicas.size()) {
                shrunk.put(partition, replicas);
            }
        });
        for (int i = 0; !shrunk.isEmpty() && i < ATTEMPTS_MAX; i++) {
            alterReassignments(fault, shrunk);
            fault.context().monitor().refresh();
            var current = fault.context().monitor().latest().partitions();
            shrunk.keySet().removeIf(partition -> hasAllReplicas(partition, shrunk, current));
            TimeUnit.MILLISECONDS.sleep(shrunk.isEmpty() ? 0 : RETRY_MS);
        }
    }

    private static boolean hasAllReplicas(
            TopicPartition partition,
            Map<TopicPartition, List<Integer>> wanted,
            List<PartitionSample> current) {
        return current.stream()
                .filter(sample -> partition(sample).equals(partition))
                .anyMatch(sample -> sample.replicas().containsAll(wanted.get(partition)));
    }

    /// Shuffles the replica order, which changes the preferred leader, and triggers a preferred
    /// leader election.
    static void elect(ActiveFault fault) throws InterruptedException {
        var chosen = randomPartitions(fault);
        fault.start(names(chosen));
        var orders = new HashMap<TopicPartition, List<Integer>>();
        for (var sample : chosen) {
            orders.put(partition(sample), shuffled(sample.replicas(), fault.random()));
        }
        alterReassignments(fault, orders);
        var admin = fault.context().monitor().admin();
        var failure =
                outcome(admin.electLeaders(ElectionType.PREFERRED, orders.keySet()).partitions());
        if (!failure.isEmpty()) {
            fault.addDetail("leader election failed: " + failure);
        }
    }

    private static List<Integer> shuffled(List<Integer> ids, Random random) {
        var copy = new ArrayList<>(ids);
        Collections.shuffle(copy, random);
        return copy;
    }

    static void voters(ActiveFault fault) throws InterruptedException {
        var context = fault.context();
        var voters = voters(context.monitor());
        var targetIds = context.resolveTarget(fault.planned().target(), fault.random());
        var chosen =
                voters.stream()
                        .filter(voter -> targetIds.contains(voter.replicaId()))
                        .findFirst()
                        .or(() -> voters.stream().findFirst())
                        .orElseThrow(() ->
                                new FaultSkippedException(
                                        "cannot describe the voters of the metadata quorum"));
        fault.start("voter " + chosen.replicaId());
        try {
            var admin = context.monitor().admin();
            var removal = admin.removeRaftVoter(chosen.replicaId(), chosen.replicaDirectoryId());
            var removalError = outcome(removal.all());
            fault.addDetail(
                    removalError.isEmpty()
                            ? "voter removed"
                            : "voter removal failed: " + removalError);
            fault.awaitDuration();
        } finally {
            addBack(fault, chosen);
        }
    }

    static List<QuorumInfo.ReplicaState> voters(ClusterMonitor monitor) {
        return ClusterMonitor.awaitResult(monitor.admin().describeMetadataQuorum().quorumInfo())
                .map(QuorumInfo::voters)
                .orElseGet(List::of);
    }

    /// Adds the voter repeatedly until the quorum leader reports it as a duplicate. A single check
    /// is not enough: the removal may still be in flight, and a partitioned node describes a stale
    /// voter set.
    private static void addBack(ActiveFault fault, QuorumInfo.ReplicaState voter)
            throws InterruptedException {
        var admin = fault.context().monitor().admin();
        var endpoints = Set.of(new RaftVoterEndpoint("CONTROLLER", "localhost", 1));
        var directoryId = voter.replicaDirectoryId();
        AdminRequest add =
                () -> outcome(admin.addRaftVoter(voter.replicaId(), directoryId, endpoints).all());
        if (!addUntilConfirmed(add, RETRY_MS)) {
            throw new IllegalStateException(
                    "failed to add voter %s back".formatted(voter.replicaId()));
        }
    }

    /// An admin request to the cluster.
    @FunctionalInterface
    interface AdminRequest {
        /// @return an empty string on success, otherwise the name of the error
        String outcome() throws InterruptedException;
    }

    /// Sends AddRaftVoter until the leader responds with `DUPLICATE_VOTER` several times in a row.
    static boolean addUntilConfirmed(AdminRequest add, long retryMs) throws InterruptedException {
        int confirmations = 0;
        for (int i = 0; i < ATTEMPTS_MAX && confirmations < CONFIRMATIONS; i++) {
            confirmations = add.outcome().equals(DUPLICATE_VOTER) ? confirmations + 1 : 0;
            TimeUnit.MILLISECONDS.sleep(retryMs);
        }
        return confirmations == CONFIRMATIONS;
    }

    /// Returns true if the quorum has its expected number of voters.
    static boolean hasAllVoters(FaultContext context) {
        return voters(context.monitor()).size() >= Math.min(VOTERS, context.nodes().ids().size());
    }
}
