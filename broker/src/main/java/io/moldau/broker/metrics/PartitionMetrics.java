package io.moldau.broker.metrics;

import io.moldau.broker.partition.PartitionFigures;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/// Metrics of the local partitions, individually and in total. Metrics of a partition as a whole
/// are reported only by its leader.
final class PartitionMetrics {
    /// More partitions than a node should have, and the most that a scrape can handle.
    static final int ROWS_MAX = 20_000;

    private final NodeFigures node;
    private final Families into;
    private final Rows<PartitionFigures> here;
    private final Rows<PartitionFigures> led;

    private PartitionMetrics(
            NodeFigures node, Families into, Rows<PartitionFigures> here, LeftOut leftOut) {
        this.node = node;
        this.into = into;
        this.here = leftOut.bounded("partitions", here, ROWS_MAX);
        this.led = this.here.only(PartitionFigures::leads);
    }

    static void add(
            NodeFigures node, List<PartitionFigures> partitions, Families into, LeftOut leftOut) {
        new Sums(partitions, into).add();
        var rows = Rows.of(partitions, p -> labels(p.topic(), p.partition()));
        var metrics = new PartitionMetrics(node, into, rows, leftOut);
        metrics.replicas();
        metrics.leaders();
        metrics.offsets();
    }

    private static List<String> labels(String topic, int partition) {
        return List.of("partition", Integer.toString(partition), "topic", topic);
    }

    private void replicas() {
        into.gauges(
                "moldau_partition_leader", "1 if this node is the leader", here, p -> flag(p.leads()));
        into.gauges(
                "moldau_partition_replicas", "Assigned replicas", here, PartitionFigures::replicas);
        into.gauges(
                "moldau_partition_in_sync_replicas",
                "In-sync replicas",
                here,
                PartitionFigures::inSync);
        open("moldau_partition_log_start_offset", "Log start offset", PartitionFigures::logStartOffset);
        open(
                "moldau_partition_high_watermark",
                "High watermark: the offset below which records are committed",
                PartitionFigures::highWatermark);
        open(
                "moldau_partition_log_end_offset",
                "Log end offset: the offset of the next record",
                PartitionFigures::logEndOffset);
        open(
                "moldau_partition_size_bytes",
                "Size of the log's segments in bytes",
                PartitionFigures::sizeBytes);
        open("kafka_log_log_size", "Size of the log's segments in bytes", PartitionFigures::sizeBytes);
    }

    private void leaders() {
        into.gauges(
                "kafka_cluster_partition_replicascount",
                "Assigned replicas",
                led,
                PartitionFigures::replicas);
        into.gauges(
                "kafka_cluster_partition_underminisr",
                "1 if the ISR is smaller than min.insync.replicas, so that acks=all is rejected",
                led,
                p -> flag(p.isUnderMinIsr()));
        into.gauges(
                "kafka_cluster_partition_atminisr",
                "1 if the ISR size equals min.insync.replicas",
                led,
                p -> flag(p.isAtMinIsr()));
        into.gauges(
                "kafka_topic_partition_replicas",
                "Assigned replicas",
                led,
                PartitionFigures::replicas);
        into.gauges(
                "kafka_topic_partition_in_sync_replica",
                "In-sync replicas",
                led,
                PartitionFigures::inSync);
        into.gauges(
                "kafka_topic_partition_under_replicated_partition",
                "1 if the partition is under-replicated",
                led,
                p -> flag(p.isUnderReplicated()));
        into.gauges(
                "kafka_topic_partition_leader", "Node id of the leader", led, _ -> node.nodeId());
        into.gauges(
                "kafka_topic_partition_leader_is_preferred",
                "1 if the preferred replica is the leader",
                led,
                p -> flag(p.isLeaderPreferred()));
    }

    private void offsets() {
        into.gauges(
                "kafka_topic_partition_current_offset",
                "High watermark; reported for open logs only",
                led,
                p -> known(p, PartitionFigures::highWatermark));
        into.gauges(
                "kafka_topic_partition_oldest_offset",
                "Log start offset; reported for open logs only",
                led,
                p -> known(p, PartitionFigures::logStartOffset));
    }

    /// Omits partitions whose log is not open: an idle log is not opened for a scrape.
    private void open(String name, String help, ToLongFunction<PartitionFigures> value) {
        into.gauges(name, help, here, p -> known(p, value));
    }

    private static double known(
            PartitionFigures partition, ToLongFunction<PartitionFigures> value) {
        return partition.logEndOffset() < 0 ? Double.NaN : value.applyAsLong(partition);
    }

    private static int flag(boolean holds) {
        return holds ? 1 : 0;
    }

    /// The totals of `kafka.server:type=ReplicaManager`.
    private record Sums(List<PartitionFigures> partitions, Families into) {
        void add() {
            sum("partitioncount", "Replicas on this node", _ -> true);
            sum("leadercount", "Partitions that this node leads", PartitionFigures::leads);
            sum(
                    "underreplicatedpartitions",
                    "Under-replicated partitions that this node leads",
                    p -> p.leads() && p.isUnderReplicated());
            sum(
                    "underminisrpartitioncount",
                    "Partitions that this node leads whose ISR is smaller than min.insync.replicas",
                    p -> p.leads() && p.isUnderMinIsr());
            sum(
                    "atminisrpartitioncount",
                    "Partitions that this node leads whose ISR size equals min.insync.replicas",
                    p -> p.leads() && p.isAtMinIsr());
        }

        private void sum(String name, String help, Predicate<PartitionFigures> condition) {
            into.gauge(
                    "kafka_server_replicamanager_" + name,
                    help,
                    partitions.stream().filter(condition).count());
        }
    }
}
