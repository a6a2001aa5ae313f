package io.moldau.chaos.sim.group;

import io.moldau.broker.share.core.SharePartitionSettings;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.cluster.SimNode;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// A share group that consumes the data topic, with settings that are drawn from the seed.
final class SimShareGroup {
    static final String NAME = "share";
    private static final long STEP_MS = 100;

    private final SimCluster cluster;
    private final List<SimGroupCoordinator> coordinators;
    private final SimRandom random;
    private final SharePartitionSettings settings;
    private final ShareDeliveryChecker checker;
    private final Map<Integer, SimShareBroker> brokers = new HashMap<>();
    private final List<SimShareMember> members = new ArrayList<>();
    private int startedMembers;
    private boolean isHealed;

    SimShareGroup(SimCluster cluster, List<SimGroupCoordinator> coordinators) {
        this.cluster = cluster;
        this.coordinators = coordinators;
        this.random = new SimRandom(cluster.scenario().seed(), 76);
        this.settings =
                new SharePartitionSettings(
                        (int) random.between(100, 800),
                        2 + random.below(4),
                        (int) random.between(20, 300),
                        random.chance(0.5),
                        random.chance(0.3),
                        random.chance(0.3) ? 20 : 0,
                        100,
                        true,
                        random.chance(0.5),
                        "earliest",
                        random.chance(0.8) ? "dlq.orders" : "",
                        random.chance(0.5));
        this.checker = new ShareDeliveryChecker(cluster, settings);
        var sessionMs = Long.toString(random.between(600, 1_500));
        var assignmentMs = Integer.toString(random.below(200));
        var changes =
                List.of(
                        ConfigChange.set("share.session.timeout.ms", sessionMs),
                        ConfigChange.set("share.heartbeat.interval.ms", "100"),
                        ConfigChange.set("share.assignment.interval.ms", assignmentMs));
        var resource = new ConfigResource(ConfigResource.Type.GROUP, NAME);
        cluster.metadata().submit(new AlterConfigs(resource, changes, false));
        for (int count = 1 + random.below(4); count > 0; count--) {
            members.add(newMember());
        }
        cluster.schedule(STEP_MS, this::step);
    }

    private SimShareMember newMember() {
        return new SimShareMember(this, "member" + startedMembers++);
    }

    SimCluster cluster() {
        return cluster;
    }

    SimRandom random() {
        return random;
    }

    SharePartitionSettings settings() {
        return settings;
    }

    ShareDeliveryChecker checker() {
        return checker;
    }

    boolean isHealed() {
        return isHealed;
    }

    SimGroupCoordinator coordinatorOn(SimNode node) {
        return coordinators.get(node.id() - 1);
    }

    /// Returns null until the node's current incarnation serves share partitions.
    @Nullable SimShareBroker brokerOn(SimNode node) {
        var broker = brokers.get(node.id());
        return broker != null && broker.isRunning() ? broker : null;
    }

    private void step() {
        for (var node : cluster.nodes()) {
            if (brokerOn(node) == null
                    && node.broker() != null
                    && node.nodeEpoch() >= 0
                    && node.pausedForMs() == 0) {
                brokers.put(node.id(), new SimShareBroker(this, node, node.broker()));
            }
        }
        int index = random.below(members.size());
        if (injects(SimFault.MEMBER_PAUSE)) {
            members.get(index).pause(random.between(50, 1_500));
        }
        boolean leaves = injects(SimFault.MEMBER_LEAVE);
        if (leaves || injects(SimFault.MEMBER_CRASH)) {
            members.set(index, newMember()).stop(leaves);
        }
        cluster.schedule(STEP_MS, this::step);
    }

    private boolean injects(SimFault fault) {
        boolean isInjected = !isHealed && cluster.scenario().has(fault) && random.chance(0.1);
        if (isInjected) {
            cluster.onFaultInjected(fault);
        }
        return isInjected;
    }

    void heal() {
        isHealed = true;
    }

    /// Returns null once the saved group has exactly the live members and has finished all records.
    @Nullable String unmetCondition() {
        var image = cluster.latestImage();
        var saved = image.shareGroups().group(NAME);
        var live = members.stream().map(SimShareMember::id).collect(Collectors.toSet());
        if (saved == null
                || !saved.members().keySet().equals(live)
                || members.stream().anyMatch(member -> member.assignment().isEmpty())) {
            return "the share group does not consist of the live members, or one has no assignment";
        }
        for (int partition = 0; partition < cluster.scenario().partitions(); partition++) {
            var state = saved.partitions(image.topic(Scenario.TOPIC).id()).get(partition);
            long highWatermark = cluster.leaderOf(partition).highWatermark();
            if (state == null || state.startOffset() != highWatermark) {
                return "share partition %s is %s, but the high watermark is %s"
                        .formatted(partition, state, highWatermark);
            }
        }
        return null;
    }

    void checkCompleteness(List<List<RecordBatch>> replayed) {
        for (int partition = 0; partition < cluster.scenario().partitions(); partition++) {
            var leader = cluster.leaderOf(partition);
            var batches = replayed.isEmpty() ? null : replayed.get(partition);
            checker.checkCompleteness(
                    new PartitionId(leader.topicId(), partition),
                    () -> batches != null ? batches : ShareDeliveryChecker.batchesOf(leader.log()));
        }
    }
}
