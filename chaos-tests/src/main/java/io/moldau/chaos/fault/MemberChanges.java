package io.moldau.chaos.fault;

import io.moldau.chaos.run.ClusterMonitor;
import io.moldau.chaos.run.ManagedCluster;
import io.moldau.chaos.run.ParallelTasks;
import io.moldau.chaos.run.QuorumMembers;
import io.moldau.chaos.run.QuorumViews;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.DescribeClusterOptions;

/// The steps of a fault that changes the members of the cluster, as an operator performs them.
///
/// Each step runs during a [TimedPartition], in which its command may be refused or time out. It is
/// repeated until all running nodes agree on its result, and throws an `IllegalStateException` if
/// its [StepDeadline] passes after the partition has ended.
final class MemberChanges {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);
    private static final Duration TYPICAL_START = Duration.ofSeconds(3);
    private static final Duration REPLACEMENT_TIMEOUT = Duration.ofSeconds(30);

    private final ActiveFault fault;
    private final ManagedCluster cluster;
    private final ClusterMonitor monitor;
    private final MemberChangeCounts counts;
    private final QuorumViews views;
    private final NodesCommandRunner nodes;

    /// One attempt at a step.
    @FunctionalInterface
    private interface Attempt {
        /// Returns the reason if the attempt failed.
        Optional<String> run() throws InterruptedException;
    }

    MemberChanges(ActiveFault fault, QuorumViews views) {
        this.fault = fault;
        this.views = views;
        cluster = fault.context().managedCluster();
        monitor = fault.context().monitor();
        counts = fault.context().memberChanges();
        nodes = new NodesCommandRunner(monitor.clientSettings());
    }

    /// Waits until all running nodes agree on the members.
    QuorumMembers members() throws InterruptedException {
        return await("agree on the members", _ -> true);
    }

    /// @param expectation completes the sentence "the nodes did not"
    QuorumMembers await(String expectation, Predicate<QuorumMembers> condition)
            throws InterruptedException {
        return views.awaitAgreement(condition, TIMEOUT)
                .orElseThrow(() ->
                        new IllegalStateException(
                                "the nodes did not %s within %s s: %s"
                                        .formatted(
                                                expectation,
                                                TIMEOUT.toSeconds(),
                                                views.describe())));
    }

    /// Starts nodes that are not members, at the same time.
    void join(List<Integer> ids) throws InterruptedException {
        ids.forEach(cluster.network()::connect);
        start("join", ids);
    }

    /// Kills a node and starts it with an empty disk.
    void replaceDisk(int id) throws IOException, InterruptedException {
        kill(id);
        deleteData(id);
        start("replace-disk", List.of(id));
    }

    /// Starts a member with its data.
    void rejoin(int id) throws InterruptedException {
        start("rejoin", List.of(id));
    }

    private void start(String change, List<Integer> ids) throws InterruptedException {
        var partition = new TimedPartition(fault, views, ids, TYPICAL_START);
        try {
            ParallelTasks.forEach(ids, cluster::start);
        } finally {
            addDetail(change, ids, partition);
        }
        await("admit " + ActiveFault.describeNodes(ids), now -> now.ids().containsAll(ids));
        counts.onCompleted(change, ids.size());
    }

    /// Kills a node once other nodes have all its records.
    private void kill(int id) throws InterruptedException {
        if (!monitor.awaitInSync(TIMEOUT)) {
            throw new IllegalStateException(
                    "replicas not in sync: "
                            + ClusterMonitor.unhealthyPartitions(monitor.latest()));
        }
        cluster.kill(id);
    }

    /// Drains a node, stops it, removes it at once and deletes its data.
    void remove(int id) throws IOException, InterruptedException {
        Attempt drain = () -> nodes.run("drain", id);
        var failure = attemptDuringPartition("drain", id, drain);
        for (var deadline = newDeadline(id); failure.isPresent(); failure = attempt(drain)) {
            backOff("drain", id, failure, deadline);
        }
        ProcessFaultInjector.stop(fault, id);
        change("remove", id, () -> nodes.run("remove", id), now -> isRemoved(id, now));
        discard(id);
    }

    /// Kills a node, transfers its replicas and its role to `successor`, and deletes its data.
    void replace(int id, int successor) throws IOException, InterruptedException {
        kill(id);
        change(
                "replace-node",
                id,
                () -> nodes.run("replace", id, successor),
                now -> isRemoved(id, now));
        discard(id);
    }

    private boolean isRemoved(int id, QuorumMembers members) {
        var options = new DescribeClusterOptions().includeFencedBrokers(true);
        return !members.ids().contains(id)
                && ClusterMonitor.awaitResult(monitor.admin().describeCluster(options).nodes())
                        .filter(all -> all.stream().noneMatch(node -> node.id() == id))
                        .isPresent();
    }

    private void discard(int id) throws IOException {
        cluster.network().disconnect(id);
        deleteData(id);
    }

    private void deleteData(int id) throws IOException {
        for (var directory : cluster.directories(id)) {
            LogCorruptor.deleteAll(directory);
        }
    }

    /// Makes a node a voter, unless it is one.
    void promote(int id) throws InterruptedException {
        if (!members().voterIds().contains(id)) {
            change("promote", id, () -> nodes.run("add", id), now -> now.voterIds().contains(id));
        }
    }

    /// Makes a node an observer, unless it is one.
    void demote(int id) throws InterruptedException {
        if (members().voterIds().contains(id)) {
            change("demote", id, () -> removeVoter(id), now -> !now.voterIds().contains(id));
        }
    }

    private Optional<String> removeVoter(int id) throws InterruptedException {
        var voter =
                AdminFaultInjector.voters(monitor).stream()
                        .filter(state -> state.replicaId() == id)
                        .findFirst();
        if (voter.isEmpty()) {
            return Optional.of("the node was not described as a voter");
        }
        var removal = monitor.admin().removeRaftVoter(id, voter.get().replicaDirectoryId());
        return Optional.of(AdminFaultInjector.outcome(removal.all()))
                .filter(error -> !error.isEmpty());
    }

    /// Kills a voter and waits for the controller to replace it. The controller may have a reason
    /// not to, so a timeout only counts as a failed attempt.
    void loseVoter(int id) throws InterruptedException {
        kill(id);
        var successors = members().observerIds();
        var partition =
                new TimedPartition(
                        fault,
                        views,
                        successors.isEmpty() ? List.of(id) : successors,
                        MemberFaultInjector.REPLACE_VOTER_AFTER);
        boolean isReplaced =
                views.awaitAgreement(now -> !now.voterIds().contains(id), REPLACEMENT_TIMEOUT)
                        .isPresent();
        addDetail("replace-voter", List.of(id), partition);
        if (isReplaced) {
            counts.onCompleted("replace-voter", 1);
        } else {
            counts.onFailedAttempt();
            fault.addDetail("voter %s was not replaced".formatted(id));
        }
    }

    private void change(String change, int id, Attempt attempt, Predicate<QuorumMembers> isDone)
            throws InterruptedException {
        var failure = attemptDuringPartition(change, id, attempt);
        for (var deadline = newDeadline(id); !isDone.test(members()); failure = attempt(attempt)) {
            backOff(change, id, failure, deadline);
        }
        counts.onCompleted(change, 1);
    }

    /// Repeats the attempt until it succeeds or the partition has ended.
    private Optional<String> attemptDuringPartition(String change, int id, Attempt attempt)
            throws InterruptedException {
        var partition = new TimedPartition(fault, views, List.of(id), Duration.ZERO);
        try {
            // A count of the replicas could wait for the partition to end, and delay the attempts.
            var deadline = new StepDeadline(TIMEOUT, System::nanoTime, OptionalInt::empty);
            var failure = attempt(attempt);
            while (failure.isPresent() && !partition.hasEnded()) {
                backOff(change, id, failure, deadline);
                failure = attempt(attempt);
            }
            return failure;
        } finally {
            addDetail(change, List.of(id), partition);
        }
    }

    private Optional<String> attempt(Attempt attempt) throws InterruptedException {
        var failure = attempt.run();
        failure.ifPresent(_ -> counts.onFailedAttempt());
        return failure;
    }

    private StepDeadline newDeadline(int id) {
        return new StepDeadline(TIMEOUT, System::nanoTime, () -> monitor.countReplicas(id));
    }

    private void backOff(String change, int id, Optional<String> failure, StepDeadline deadline)
            throws InterruptedException {
        if (deadline.hasPassed()) {
            throw new IllegalStateException(
                    "%s of node %s neither completed nor moved a replica within %s s: %s; %s"
                            .formatted(
                                    change,
                                    id,
                                    TIMEOUT.toSeconds(),
                                    failure.orElse("its command succeeded"),
                                    views.describe()));
        }
        Thread.sleep(RETRY_INTERVAL);
    }

    private void addDetail(String change, List<Integer> ids, TimedPartition partition)
            throws InterruptedException {
        fault.addDetail(
                "%s %s: %s"
                        .formatted(change, ActiveFault.describeNodes(ids), partition.awaitEnd()));
    }
}
