package io.moldau.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.HostPort;
import io.moldau.metadata.MetadataCommand.AlterPartition;
import io.moldau.metadata.MetadataCommand.ComparedPartition;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.FenceNode;
import io.moldau.metadata.MetadataCommand.IsrMember;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.MetadataCommand.ReportLogs;
import io.moldau.metadata.MetadataCommand.ReportedLog;
import io.moldau.metadata.MetadataCommand.UnfenceNode;
import io.moldau.metadata.Outcome.Accepted;
import io.moldau.metadata.Outcome.Rejected;
import io.moldau.metadata.election.FormerLeadership;
import io.moldau.metadata.election.LogRange;
import io.moldau.metadata.election.SyncedTopics;
import io.moldau.metadata.machine.MetadataMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/// Factories for the images and commands that several tests use.
public final class Images {
    private Images() {}

    public static Uuid id(long number) {
        return new Uuid(0, number);
    }

    public static RegisterNode node(int id, long incarnation, @Nullable String rack) {
        return node(id, incarnation, rack, true);
    }

    public static RegisterNode node(
            int id, long incarnation, @Nullable String rack, boolean clean) {
        return new RegisterNode(
                id,
                id(incarnation),
                id(1000 + id),
                List.of(
                        new NodeEndpoint(
                                "PLAINTEXT", "127.0.0.1", 9092 + id, SecurityProtocol.PLAINTEXT)),
                new HostPort("127.0.0.1", 9192 + id),
                rack,
                FeatureLevel.NEWEST,
                Long.MAX_VALUE,
                clean);
    }

    /// Returns the registration of a node whose version supports `featureLevel`.
    public static RegisterNode nodeAtLevel(int id, long incarnation, int featureLevel) {
        var node = node(id, incarnation, null);
        return new RegisterNode(
                id,
                node.incarnation(),
                node.directoryId(),
                node.endpoints(),
                node.clusterAddress(),
                null,
                featureLevel,
                node.knownEpoch(),
                true);
    }

    /// Returns the registration after a power failure of a node that syncs all topics.
    public static RegisterNode syncedNode(int id, long incarnation) {
        var node = node(id, incarnation, null, false);
        return new RegisterNode(
                id,
                node.incarnation(),
                node.directoryId(),
                node.endpoints(),
                node.clusterAddress(),
                null,
                node.featureLevel(),
                node.knownEpoch(),
                false,
                Set.of(),
                new SyncedTopics(true, Set.of()));
    }

    public static long epoch(int id, ClusterImage image) {
        return Objects.requireNonNull(image.node(id)).nodeEpoch();
    }

    public static UnfenceNode unfence(int id, ClusterImage image) {
        return new UnfenceNode(id, epoch(id, image));
    }

    public static FenceNode fence(int id, ClusterImage image) {
        return new FenceNode(id, epoch(id, image));
    }

    /// Returns a command that changes the ISR to `members`, each with its current node epoch.
    public static AlterPartition isr(
            Uuid topic, int partition, ClusterImage image, Integer... members) {
        var current = Objects.requireNonNull(image.topic(topic)).partitions().get(partition);
        var isr = new ArrayList<IsrMember>();
        for (int id : members) {
            isr.add(new IsrMember(id, image.node(id) == null ? 0 : epoch(id, image)));
        }
        return new AlterPartition(
                topic, partition, current.leaderEpoch(), current.partitionEpoch(), isr);
    }

    public static CreateTopic topic(String name, long number, int partitions, int replicas) {
        return CreateTopic.withAutomaticPlacement(
                name, id(number), partitions, replicas, Map.of(), 1);
    }

    /// Returns a cluster of `nodes` unfenced nodes, numbered from 1.
    public static ClusterImage cluster(int nodes) {
        var image = ClusterImage.empty();
        for (int id = 1; id <= nodes; id++) {
            image = after(node(id, id, null), image);
            image = after(unfence(id, image), image);
        }
        return image;
    }

    public static ClusterImage after(MetadataCommand command, ClusterImage image) {
        var decision = MetadataMachine.decide(command, image);
        assertThat(decision.outcome()).isInstanceOf(Accepted.class);
        return decision.image();
    }

    public static Rejected rejection(MetadataCommand command, ClusterImage image) {
        var decision = MetadataMachine.decide(command, image);
        assertThat(decision.image()).isSameAs(image);
        assertThat(decision.outcome()).isInstanceOf(Rejected.class);
        return (Rejected) decision.outcome();
    }

    public static Errors error(MetadataCommand command, ClusterImage image) {
        return rejection(command, image).error();
    }

    /// Lets the given nodes report logs of equal records for partition 0 of a topic.
    public static ClusterImage afterReports(String topic, ClusterImage image, int... nodes) {
        var log = new LogRange(0, 0, 5, List.of(new LogRange.Epoch(0, 0)));
        for (int node : nodes) {
            image = after(report(node, topic, log, null, image), image);
        }
        return image;
    }

    public static ReportLogs report(
            int node,
            String topic,
            LogRange log,
            @Nullable FormerLeadership former,
            ClusterImage image) {
        var partition =
                new ComparedPartition(
                        new PartitionId(image.topic(topic).id(), 0),
                        image.partition(topic, 0).leaderEpoch());
        return new ReportLogs(
                node, epoch(node, image), 1_000, List.of(new ReportedLog(partition, log, former)));
    }
}
