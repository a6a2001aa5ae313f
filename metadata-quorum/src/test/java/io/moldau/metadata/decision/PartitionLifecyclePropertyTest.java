package io.moldau.metadata.decision;

import static io.moldau.metadata.Images.id;
import static io.moldau.metadata.Images.isr;
import static io.moldau.metadata.Images.node;
import static io.moldau.metadata.PartitionImage.NO_LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.AlterReassignments;
import io.moldau.metadata.MetadataCommand.BeginControlledShutdown;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.ElectLeaders;
import io.moldau.metadata.MetadataCommand.ElectionType;
import io.moldau.metadata.MetadataCommand.FenceNode;
import io.moldau.metadata.MetadataCommand.LeaveIsr;
import io.moldau.metadata.MetadataCommand.Reassignment;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.MetadataCommand.UnfenceNode;
import io.moldau.metadata.MetadataCommand.UnregisterNode;
import io.moldau.metadata.Outcome.Accepted;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicPartitions;
import io.moldau.metadata.machine.MetadataMachine;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;
import org.apache.kafka.common.config.ConfigResource;

/// Nodes restart, are fenced, shut down and lose their disks in random order, while leaders change
/// the ISR and operators reassign partitions. Records are assumed to be committed whenever the high
/// watermark can advance.
class PartitionLifecyclePropertyTest {
    private static final int NODES = 5;

    sealed interface Step {
        record Restart(int node, boolean clean) implements Step {}

        record LoseDisk(int node) implements Step {}

        record Fence(int node) implements Step {}

        record Unfence(int node) implements Step {}

        record ControlledShutdown(int node) implements Step {}

        record Unregister(int node) implements Step {}

        /// The leader proposes an ISR of itself and the replicas in the bit set.
        record ProposeIsr(int partition, int bits) implements Step {}

        /// A node cannot use its replica. If `recordsLost` is true, its log has lost records.
        record FailReplica(int node, int partition, boolean recordsLost) implements Step {}

        record Elect(int partition, boolean unclean) implements Step {}

        record Reassign(int partition, List<Integer> target) implements Step {}

        record CancelReassignment(int partition) implements Step {}

        record MinIsr(int number) implements Step {}

        record Unclean(boolean allowed) implements Step {}
    }

    @Provide
    Arbitrary<List<Step>> steps() {
        var node = Arbitraries.integers().between(1, NODES);
        var partition = Arbitraries.integers().between(0, 2);
        var bool = Arbitraries.of(true, false);
        var target =
                node.list().ofMinSize(1).ofMaxSize(4).map(ids -> List.copyOf(new HashSet<>(ids)));
        var lifecycle =
                Arbitraries.<Step>oneOf(
                        Combinators.combine(node, bool).as(Step.Restart::new),
                        node.map(Step.Fence::new),
                        node.map(Step.Unfence::new),
                        node.map(Step.Unfence::new),
                        node.map(Step.Unfence::new),
                        node.map(Step.ControlledShutdown::new));
        var rare =
                Arbitraries.<Step>oneOf(
                        node.map(Step.LoseDisk::new),
                        Combinators.combine(node, partition, bool).as(Step.FailReplica::new),
                        Combinators.combine(node, partition, bool).as(Step.FailReplica::new),
                        node.map(Step.Unregister::new),
                        Arbitraries.integers().between(1, 3).map(Step.MinIsr::new),
                        bool.map(Step.Unclean::new),
                        Combinators.combine(partition, bool).as(Step.Elect::new),
                        Combinators.combine(partition, target).as(Step.Reassign::new),
                        partition.map(Step.CancelReassignment::new));
        var proposal =
                Combinators.combine(partition, Arbitraries.integers().between(0, 63))
                        .as((p, bits) -> (Step) new Step.ProposeIsr(p, bits));
        return Arbitraries.frequencyOf(
                        Tuple.of(6, lifecycle), Tuple.of(2, rare), Tuple.of(6, proposal))
                .list()
                .ofMaxSize(80);
    }

    /// After every step, each partition satisfies its invariants and its epochs reflect every
    /// change.
    @Property(tries = 1500)
    void everyPartitionKeepsItsInvariants(@ForAll("steps") List<Step> steps) {
        var image = start();
        for (var step : steps) {
            var after = apply(step, image);
            for (int i = 0; i < 3; i++) {
                assertInvariants(partition(i, after), after);
                assertEpochs(partition(i, image), partition(i, after));
            }
            image = after;
        }
    }

    /// As long as any replica, fenced or not, has all committed records, no replica without them is
    /// elected, except by an unclean election.
    @Property(tries = 3000)
    void noLeaderLacksCommittedRecords(@ForAll("steps") List<Step> steps) {
        var image = start();
        var complete = new ArrayList<Set<Integer>>();
        for (int i = 0; i < 3; i++) {
            complete.add(new HashSet<>(partition(i, image).isr()));
        }
        boolean unclean = false;
        for (var step : steps) {
            var after = apply(step, image);
            unclean = step instanceof Step.Unclean(boolean allowed) ? allowed : unclean;
            for (int i = 0; i < 3; i++) {
                boolean forced =
                        unclean
                                || (step instanceof Step.Elect(int p, boolean uncleanElection)
                                        && p == i
                                        && uncleanElection);
                if (image != after) {
                    if (step instanceof Step.ProposeIsr(int p, int bits) && p == i) {
                        complete.get(i).addAll(members(bits, partition(i, image)));
                    }
                    if (step instanceof Step.FailReplica(int n, int p, boolean lost)
                            && p == i
                            && lost) {
                        complete.get(i).remove(n);
                    }
                    updateCompleteReplicas(
                            step, partition(i, after), complete.get(i), forced, after);
                }
            }
            image = after;
        }
    }

    private static void updateCompleteReplicas(
            Step step,
            PartitionImage partition,
            Set<Integer> complete,
            boolean unclean,
            ClusterImage image) {
        switch (step) {
            case Step.Restart(int node, boolean clean) when !clean -> complete.remove(node);
            case Step.LoseDisk(int node) -> complete.remove(node);
            case Step.Restart _,
                    Step.LoseDisk _,
                    Step.Fence _,
                    Step.Unfence _,
                    Step.ControlledShutdown _,
                    Step.Unregister _,
                    Step.ProposeIsr _,
                    Step.FailReplica _,
                    Step.Elect _,
                    Step.Reassign _,
                    Step.CancelReassignment _,
                    Step.MinIsr _,
                    Step.Unclean _ -> {}
        }
        complete.retainAll(partition.replicas()); // A removed replica deletes its log.
        if (partition.leader() == NO_LEADER) {
            return;
        }
        if (complete.isEmpty() || (unclean && !complete.contains(partition.leader()))) {
            complete.clear();
            complete.add(partition.leader()); // Its log is now authoritative.
        }
        assertThat(complete).contains(partition.leader());
        if (partition.isr().size() >= Math.min(minIsr(image), partition.replicas().size())) {
            complete.clear(); // More records may be committed at any time.
        }
        complete.addAll(partition.isr()); // ISR members have caught up with the leader.
    }

    private static ClusterImage start() {
        var image = Images.cluster(NODES);
        var replicas = List.of(List.of(1, 2, 3), List.of(2, 3), List.of(4));
        for (int i = 0; i < 3; i++) {
            image =
                    Images.after(
                            new CreateTopic(
                                    "t" + i,
                                    id(i + 1),
                                    -1,
                                    (short) -1,
                                    List.of(replicas.get(i)),
                                    Map.of(),
                                    0),
                            image);
        }
        return image;
    }

    private static PartitionImage partition(int topic, ClusterImage image) {
        return Objects.requireNonNull(image.partition("t" + topic, 0));
    }

    private static ClusterImage apply(Step step, ClusterImage image) {
        var decision = MetadataMachine.decide(command(step, image), image);
        if (!(decision.outcome() instanceof Accepted)) {
            assertThat(decision.image()).isSameAs(image);
        }
        return decision.image();
    }

    private static MetadataCommand command(Step step, ClusterImage image) {
        return switch (step) {
            case Step.Restart(int id, boolean clean) ->
                    node(id, image.parts().lastNodeEpoch() + 100, null, clean);
            case Step.LoseDisk(int id) -> registerWithNewDisk(id, image);
            case Step.Fence(int id) -> new FenceNode(id, epoch(id, image));
            case Step.Unfence(int id) -> new UnfenceNode(id, epoch(id, image));
            case Step.ControlledShutdown(int id) ->
                    new BeginControlledShutdown(id, epoch(id, image));
            case Step.Unregister(int id) -> new UnregisterNode(id);
            case Step.ProposeIsr(int topic, int bits) -> proposeIsr(topic, bits, image);
            case Step.FailReplica(int id, int topic, boolean lost) ->
                    new LeaveIsr(
                            id,
                            epoch(id, image),
                            id(topic + 1),
                            0,
                            partition(topic, image).leaderEpoch(),
                            lost);
            case Step.Elect(int topic, boolean unclean) ->
                    new ElectLeaders(
                            unclean ? ElectionType.UNCLEAN : ElectionType.PREFERRED,
                            List.of(new TopicPartitions("t" + topic, List.of(0))));
            case Step.Reassign(int topic, var target) ->
                    new AlterReassignments(List.of(new Reassignment("t" + topic, 0, target)));
            case Step.CancelReassignment(int topic) ->
                    new AlterReassignments(List.of(new Reassignment("t" + topic, 0, null)));
            case Step.MinIsr(int number) -> setClusterDefault("min.insync.replicas", "" + number);
            case Step.Unclean(boolean allowed) ->
                    setClusterDefault("unclean.leader.election.enable", "" + allowed);
        };
    }

    private static MetadataCommand proposeIsr(int topic, int bits, ClusterImage image) {
        var members = members(bits, partition(topic, image));
        return isr(id(topic + 1), 0, image, members.toArray(Integer[]::new));
    }

    private static Set<Integer> members(int bits, PartitionImage partition) {
        var members = new HashSet<Integer>();
        for (int id : partition.replicas()) {
            if ((bits & (1 << id)) != 0 || id == partition.leader()) {
                members.add(id);
            }
        }
        return members;
    }

    private static RegisterNode registerWithNewDisk(int id, ClusterImage image) {
        long uniqueId = image.parts().lastNodeEpoch() + 1000;
        var same = node(id, uniqueId, null, false);
        return new RegisterNode(
                id,
                id(uniqueId),
                id(uniqueId),
                same.endpoints(),
                same.clusterAddress(),
                null,
                same.featureLevel(),
                same.knownEpoch(),
                false);
    }

    private static MetadataCommand setClusterDefault(String name, String value) {
        return new AlterConfigs(
                new ConfigResource(ConfigResource.Type.BROKER, ""),
                List.of(ConfigChange.set(name, value)),
                false);
    }

    private static long epoch(int id, ClusterImage image) {
        return image.node(id) == null ? -1 : Images.epoch(id, image);
    }

    private static int minIsr(ClusterImage image) {
        return PartitionRules.of("t0", image).configuredMinIsr();
    }

    private static void assertInvariants(PartitionImage partition, ClusterImage image) {
        var rules = PartitionRules.of("t0", image);
        assertThat(partition.replicas()).doesNotHaveDuplicates().isNotEmpty();
        assertThat(partition.replicas()).containsAll(partition.isr());
        assertThat(partition.isr()).doesNotHaveDuplicates().allMatch(rules::live);
        assertThat(partition.leader() == NO_LEADER).isEqualTo(partition.isr().isEmpty());
        assertThat(partition.leader() == NO_LEADER || partition.isr().contains(partition.leader()))
                .isTrue();
        assertThat(partition.elr()).noneMatch(partition.isr()::contains);
        assertThat(partition.replicas()).containsAll(partition.elr());
        if (!partition.elr().isEmpty()) {
            assertThat(partition.isr().size())
                    .isLessThan(Math.min(rules.configuredMinIsr(), partition.replicas().size()));
        }
        assertThat(partition.replicas()).containsAll(partition.addingReplicas());
        assertThat(partition.replicas()).containsAll(partition.removingReplicas());
        assertThat(partition.addingReplicas()).noneMatch(partition.removingReplicas()::contains);
        if (partition.leader() == NO_LEADER) {
            assertThat(partition.elr()).noneMatch(rules::eligible);
        } else {
            assertThat(partition.lastKnownElr()).isEmpty();
        }
    }

    private static void assertEpochs(PartitionImage before, PartitionImage after) {
        assertThat(after.leaderEpoch()).isGreaterThanOrEqualTo(before.leaderEpoch());
        assertThat(after.partitionEpoch())
                .isEqualTo(before.partitionEpoch() + (after.equals(before) ? 0 : 1));
        if (after.leader() != before.leader()) {
            assertThat(after.leaderEpoch()).isEqualTo(before.leaderEpoch() + 1);
        }
    }
}
