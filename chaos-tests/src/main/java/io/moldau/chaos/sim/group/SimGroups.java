package io.moldau.chaos.sim.group;

import io.moldau.broker.coordinator.CoordinatorSeat;
import io.moldau.broker.group.GroupSettings;
import io.moldau.broker.group.consumer.Assignors;
import io.moldau.broker.group.consumer.ConsumerGroupSettings;
import io.moldau.broker.group.consumer.MigrationPolicy;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.world.Fault;
import io.moldau.chaos.sim.world.Luck;
import io.moldau.chaos.sim.world.Mix;
import io.moldau.chaos.sim.world.Violation;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ChangeConsumerGroup;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.SaveGroup;
import io.moldau.metadata.MetadataState;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.SnapshotCodec;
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
import org.jspecify.annotations.Nullable;

/// All groups of one simulation, and their coordinators.
public final class SimGroups {
    private final SimCluster cluster;
    private final GroupJudge judge;
    private final List<SimCoordinator> coordinators;
    private final Map<String, OwnerJudge> owners = new HashMap<>();
    private final List<SimGroup<?>> groups = new ArrayList<>();
    private long healedMs;

    public SimGroups(SimCluster cluster) {
        this.cluster = cluster;
        var names = new ArrayList<String>();
        for (int number = 0; number < cluster.mix().groups(); number++) {
            names.add("group" + number);
        }
        judge = new GroupJudge(cluster, names);
        if (names.isEmpty()) {
            coordinators = List.of();
            return;
        }
        cluster.metadata().listen(this::onDecided);
        var ofConsumers = Pace.of(new Luck(cluster.mix().seed(), 16));
        coordinators = SimCoordinator.of(cluster, settings(cluster.mix(), ofConsumers), judge);
        for (var name : names) {
            groups.add(group(name, ofConsumers));
        }
        groups.forEach(SimGroup::begin);
    }

    private SimGroup<?> group(String name, Pace ofConsumers) {
        int number = groups.size();
        var luck = new Luck(cluster.mix().seed(), 40_000 + number);
        boolean moves = cluster.mix().isMoving(number);
        if (!moves && !cluster.mix().isOfConsumers(number)) {
            return new ClassicSimGroup(name, number, luck, judge, coordinators);
        }
        var group =
                new ConsumerSimGroup(name, number, ofConsumers, moves, luck, judge, coordinators);
        owners.put(name, group.owners());
        return group;
    }

    private void onDecided(MetadataCommand command, Outcome outcome, ClusterImage before) {
        judge.onDecided(command, outcome, before);
        if (outcome instanceof Outcome.Accepted) {
            if (command instanceof CommitOffsets commit && owners.containsKey(commit.group())) {
                owners.get(commit.group()).onCommit(commit, before);
            } else if (command instanceof ChangeConsumerGroup change) {
                owners.get(change.group()).onSaved(before);
            } else if (command instanceof SaveGroup(var saved, _)
                    && owners.containsKey(saved.groupId())) {
                owners.get(saved.groupId()).onSaved(before);
            }
        }
    }

    /// Returns the coordinator settings. In some scenarios, offsets expire soon after their group
    /// becomes empty.
    private static GroupSettings settings(Mix mix, Pace ofConsumers) {
        var luck = new Luck(mix.seed(), 15);
        boolean expires = mix.expiresOffsets();
        return new GroupSettings(
                1,
                60_000,
                luck.below(100),
                Integer.MAX_VALUE,
                4_096,
                expires ? luck.between(100, 1_000) : TimeUnit.DAYS.toMillis(7),
                expires ? luck.between(50, 300) : TimeUnit.MINUTES.toMillis(10),
                new ConsumerGroupSettings(
                        ofConsumers.sessionTimeoutMs(),
                        ofConsumers.heartbeatMs(),
                        luck.below(100),
                        Integer.MAX_VALUE,
                        MigrationPolicy.BIDIRECTIONAL,
                        Assignors.ALL));
    }

    /// Returns the number of acknowledged offset commits.
    public long acknowledgedCommits() {
        return judge.acknowledged();
    }

    /// Returns how many times a node became the coordinator of a group.
    public long takeovers() {
        return judge.takeovers();
    }

    // ---- faults ----

    /// Returns the coordinator node of a random group, or null if that group has none.
    public @Nullable SimNode coordinator(Luck luck) {
        var group = groups.get(luck.below(groups.size()));
        var seat = CoordinatorSeat.of(group.name(), cluster.metadata().newest()).orElseThrow();
        return seat.node() < 1 ? null : cluster.node(seat.node());
    }

    public void strikeMember(Fault fault, Luck luck) {
        var group = groups.get(luck.below(groups.size()));
        var member = group.anyMember(luck);
        if (fault == Fault.MEMBER_PAUSE) {
            member.pause(luck.between(50, 1_500));
        } else if (fault == Fault.MEMBER_LEAVE) {
            group.onLeaving(member.memberId());
            member.leave();
        } else {
            member.crash();
        }
    }

    /// Installs a snapshot of the most advanced node's metadata on the given node.
    public void jump(SimNode node) {
        SimCoordinator newest = null;
        for (var coordinator : coordinators) {
            if (newest == null || coordinator.applied() > newest.applied()) {
                newest = coordinator;
            }
        }
        if (newest == null) {
            node.apply(cluster.metadata().newestIndex());
        } else if (newest.applied() > coordinators.get(node.id() - 1).applied()) {
            var written = written(newest.state());
            var state = new MetadataState();
            read(written, state);
            if (!Arrays.equals(written, written(state))) {
                throw new Violation("the metadata state changed in a snapshot round trip");
            }
            int index = newest.applied();
            coordinators.get(node.id() - 1).jump(state, index);
            node.apply(index);
        }
    }

    private static byte[] written(MetadataState state) {
        var out = new ByteArrayOutputStream();
        try {
            SnapshotCodec.write(state, out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    private static void read(byte[] written, MetadataState state) {
        try {
            SnapshotCodec.read(state, new ByteArrayInputStream(written));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    // ---- final checks ----

    public void heal() {
        healedMs = cluster.timeline().nowMs();
        groups.forEach(SimGroup::resume);
    }

    /// Describes a group that is not stable yet, or returns null if all groups are.
    public @Nullable String unfinished() {
        for (var group : groups) {
            var unfinished = group.unfinished(healedMs);
            if (unfinished != null) {
                return unfinished;
            }
        }
        return null;
    }

    /// Checks that all up-to-date nodes have identical metadata, and that it contains the
    /// acknowledged commits.
    public void checkStates() {
        byte[] expected = null;
        for (var coordinator : coordinators) {
            if (coordinator.applied() == cluster.metadata().newestIndex()) {
                var written = written(coordinator.state());
                if (expected != null && !Arrays.equals(expected, written)) {
                    throw new Violation(
                            "the metadata of node %s differs from that of the other nodes"
                                    .formatted(coordinator.node().id()));
                }
                expected = written;
                for (var group : judge.groups()) {
                    judge.onRead(group, judge.known(group), coordinator.state().offsets());
                }
            }
        }
    }
}
