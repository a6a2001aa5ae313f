package io.moldau.chaos.sim.group;

import io.moldau.broker.group.GroupCoordinatorSettings;
import io.moldau.broker.group.consumer.Assignors;
import io.moldau.broker.group.consumer.ConsumerGroupSettings;
import io.moldau.broker.group.consumer.MigrationPolicy;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.world.InvariantViolation;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CoordinatorPartition;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ChangeConsumerGroup;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.SaveGroup;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.codec.SnapshotCodec;
import io.moldau.metadata.machine.MetadataState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// All groups of one simulation, and their coordinators.
public final class SimGroups {
    private final SimCluster cluster;
    private final GroupInvariantChecker checker;
    private final List<SimGroupCoordinator> coordinators;
    private final Map<String, PartitionOwnershipChecker> ownershipCheckers = new HashMap<>();
    private final List<SimGroup<?>> groups = new ArrayList<>();
    private final List<SimShareGroup> shareGroups = new ArrayList<>();
    private long healedAtMs;

    public SimGroups(SimCluster cluster) {
        this.cluster = cluster;
        var names = new ArrayList<String>();
        for (int number = 0; number < cluster.scenario().groups(); number++) {
            names.add("group" + number);
        }
        if (cluster.scenario().hasStreamsGroup()) {
            names.add(SimStreamsApplication.NAME);
        }
        checker = new GroupInvariantChecker(cluster, names);
        if (names.isEmpty()) {
            coordinators = List.of();
            return;
        }
        cluster.metadata().listen(this::onCommandCommitted);
        var consumerTimeouts = GroupTimeouts.of(new SimRandom(cluster.scenario().seed(), 16));
        coordinators =
                SimGroupCoordinator.of(
                        cluster, settings(cluster.scenario(), consumerTimeouts), checker);
        for (var name : names) {
            groups.add(group(name, consumerTimeouts));
        }
        groups.forEach(SimGroup::start);
        if (cluster.scenario().hasShareGroup()) {
            shareGroups.add(new SimShareGroup(cluster, coordinators));
        }
    }

    private SimGroup<?> group(String name, GroupTimeouts consumerTimeouts) {
        int number = groups.size();
        var random = new SimRandom(cluster.scenario().seed(), 40_000 + number);
        if (name.equals(SimStreamsApplication.NAME)) {
            var streams =
                    new SimStreamsGroup(number, consumerTimeouts, random, checker, coordinators);
            cluster.metadata().listen(streams::onCommandCommitted);
            return streams;
        }
        boolean migrates = cluster.scenario().migratesProtocol(number);
        if (!migrates && !cluster.scenario().usesConsumerProtocol(number)) {
            return new SimClassicGroup(name, number, random, checker, coordinators);
        }
        var group =
                new SimConsumerGroup(
                        name, number, consumerTimeouts, migrates, random, checker, coordinators);
        ownershipCheckers.put(name, group.ownershipChecker());
        return group;
    }

    private void onCommandCommitted(MetadataCommand command, Outcome outcome, ClusterImage before) {
        checker.onCommandCommitted(command, outcome, before);
        if (outcome instanceof Outcome.Accepted) {
            if (command instanceof CommitOffsets commit
                    && ownershipCheckers.containsKey(commit.group())) {
                ownershipCheckers.get(commit.group()).onCommit(commit, before);
            } else if (command instanceof ChangeConsumerGroup change) {
                ownershipCheckers.get(change.group()).onSaved(before);
            } else if (command instanceof SaveGroup(var saved, _)
                    && ownershipCheckers.containsKey(saved.groupId())) {
                ownershipCheckers.get(saved.groupId()).onSaved(before);
            }
        }
    }

    /// Returns the coordinator settings. In some scenarios, offsets expire soon after their group
    /// becomes empty.
    private static GroupCoordinatorSettings settings(
            Scenario scenario, GroupTimeouts consumerTimeouts) {
        var random = new SimRandom(scenario.seed(), 15);
        boolean expires = scenario.expiresOffsets();
        return new GroupCoordinatorSettings(
                1,
                60_000,
                random.below(100),
                Integer.MAX_VALUE,
                4_096,
                expires ? random.between(100, 1_000) : TimeUnit.DAYS.toMillis(7),
                scenario.seed() % 2 == 0,
                expires ? random.between(50, 300) : TimeUnit.MINUTES.toMillis(10),
                new ConsumerGroupSettings(
                        consumerTimeouts.sessionTimeoutMs(),
                        consumerTimeouts.heartbeatMs(),
                        random.below(100),
                        Integer.MAX_VALUE,
                        MigrationPolicy.BIDIRECTIONAL,
                        Assignors.ALL),
                GroupCoordinatorSettings.defaults().maxBytes());
    }

    /// Returns the number of acknowledged offset commits.
    public long acknowledgedCommits() {
        return checker.acknowledged();
    }

    /// Returns how many times a node became the coordinator of a group.
    public long takeovers() {
        return checker.takeovers();
    }

    /// Starts a client that commits offsets at the leader of a partition of the offsets topic.
    public SimStandaloneCommitter startCommitter(int partition) {
        return new SimStandaloneCommitter(cluster, coordinators, partition);
    }

    // ---- faults ----

    /// Returns the coordinator node of a random group, or null if that group has none.
    public @Nullable SimNode coordinator(SimRandom random) {
        var group = groups.get(random.below(groups.size()));
        var coordinatorPartition =
                CoordinatorPartition.of(group.name(), cluster.latestImage()).orElseThrow();
        return coordinatorPartition.node() < 1 ? null : cluster.node(coordinatorPartition.node());
    }

    public void injectMemberFault(SimFault fault, SimRandom random) {
        var group = groups.get(random.below(groups.size()));
        var member = group.anyMember(random);
        if (fault == SimFault.MEMBER_PAUSE) {
            member.pause(random.between(50, 1_500));
        } else if (fault == SimFault.MEMBER_LEAVE) {
            group.onLeaving(member.memberId());
            member.leave();
        } else {
            member.crash();
        }
    }

    /// Installs a snapshot of the most advanced node's metadata on the given node.
    public void installSnapshot(SimNode node) {
        SimGroupCoordinator mostAdvanced = null;
        for (var coordinator : coordinators) {
            if (mostAdvanced == null || coordinator.applied() > mostAdvanced.applied()) {
                mostAdvanced = coordinator;
            }
        }
        if (mostAdvanced == null) {
            node.skipTo(cluster.metadata().latestIndex());
        } else if (mostAdvanced.applied() > coordinators.get(node.id() - 1).applied()) {
            var snapshot = writeSnapshot(mostAdvanced.state());
            var state = new MetadataState();
            readSnapshot(snapshot, state);
            if (!Arrays.equals(snapshot, writeSnapshot(state))) {
                throw new InvariantViolation("the metadata state changed in a snapshot round trip");
            }
            int index = mostAdvanced.applied();
            coordinators.get(node.id() - 1).installSnapshot(state, index);
            node.skipTo(index);
        }
    }

    private static byte[] writeSnapshot(MetadataState state) {
        var out = new ByteArrayOutputStream();
        try {
            SnapshotCodec.write(state, out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    private static void readSnapshot(byte[] snapshot, MetadataState state) {
        try {
            SnapshotCodec.read(state, new ByteArrayInputStream(snapshot));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    // ---- final checks ----

    public void heal() {
        healedAtMs = cluster.scheduler().nowMs();
        groups.forEach(SimGroup::resume);
        shareGroups.forEach(SimShareGroup::heal);
    }

    /// Describes a group that is not stable yet, or returns null if all groups are.
    public @Nullable String unmetCondition() {
        for (var group : groups) {
            var unmetCondition = group.unmetCondition(healedAtMs);
            if (unmetCondition != null) {
                return unmetCondition;
            }
        }
        return shareGroups.isEmpty() ? null : shareGroups.getFirst().unmetCondition();
    }

    /// Checks that all up-to-date nodes have identical metadata, and that it contains the
    /// acknowledged commits.
    ///
    /// @param replayed the batches of each partition of a tiered topic, or none
    public void checkStates(List<List<RecordBatch>> replayed) {
        shareGroups.forEach(group -> group.checkCompleteness(replayed));
        byte[] expected = null;
        for (var coordinator : coordinators) {
            if (coordinator.applied() == cluster.metadata().latestIndex()) {
                var snapshot = writeSnapshot(coordinator.state());
                if (expected != null && !Arrays.equals(expected, snapshot)) {
                    throw new InvariantViolation(
                            "the metadata of node %s differs from that of the other nodes"
                                    .formatted(coordinator.node().id()));
                }
                expected = snapshot;
                for (var group : checker.groups()) {
                    checker.onOffsetsFetched(
                            group,
                            checker.acknowledgedOrders(group),
                            coordinator.state().offsets());
                }
            }
        }
    }
}
