package io.moldau.broker.metrics;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// The cluster-wide metrics that the controller reports. Other nodes report 0 or omit the series,
/// so that sums are correct.
final class ClusterMetrics {
    private static final String CONTROLLER = "kafka_controller_kafkacontroller_";

    private final ClusterImage image;
    private final boolean isController;
    private final MetricSink sink;

    private ClusterMetrics(NodeStats node, MetricSink sink) {
        this.image = node.image();
        // Without a majority there is no controller, but the metadata still names the last one.
        this.isController =
                image.controllerId() == node.nodeId() && node.quorum().leaderId() == node.nodeId();
        this.sink = sink;
    }

    static void add(NodeStats node, MetricSink sink) {
        var metrics = new ClusterMetrics(node, sink);
        metrics.controller();
        if (metrics.isController) {
            metrics.nodes();
            metrics.topics();
        }
        metrics.changes(node.changes());
    }

    private void controller() {
        count("activecontrollercount", "1 on the active controller", 1);
        count(
                "offlinepartitionscount",
                "Partitions without a leader",
                partitions(p -> p.leader() == PartitionImage.NO_LEADER));
        count(
                "preferredreplicaimbalancecount",
                "Partitions whose leader is not the preferred replica",
                partitions(p -> p.leader() != p.replicas().getFirst()));
        count("globaltopiccount", "Topics", image.topics().size());
        count("globalpartitioncount", "Partitions", partitions(_ -> true));
        long fenced = image.brokers().stream().filter(NodeImage::fenced).count();
        count("fencedbrokercount", "Fenced brokers", fenced);
        count("activebrokercount", "Unfenced brokers", image.brokers().size() - fenced);
    }

    private void count(String name, String help, long value) {
        sink.gauge(
                CONTROLLER + name,
                help + "; 0 on nodes other than the controller",
                isController ? value : 0);
    }

    private long partitions(Predicate<PartitionImage> condition) {
        return isController
                ? image.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .filter(condition)
                        .count()
                : 0;
    }

    private void nodes() {
        var alive =
                image.nodes().entrySet().stream()
                        .filter(node -> node.getValue().isBroker() && !node.getValue().fenced())
                        .toList();
        sink.gauge("kafka_brokers", "Brokers that serve clients", alive.size());
        sink.info(
                "kafka_broker",
                "The id of a broker and the address of its first listener",
                alive.stream().map(ClusterMetrics::info).toArray(InfoDataPointSnapshot[]::new));
    }

    private static InfoDataPointSnapshot info(Map.Entry<Integer, NodeImage> node) {
        var endpoints = node.getValue().endpoints();
        var address =
                endpoints.isEmpty()
                        ? ""
                        : "%s:%s"
                                .formatted(
                                        endpoints.getFirst().host(), endpoints.getFirst().port());
        return new InfoDataPointSnapshot(
                Labels.of("address", address, "id", Integer.toString(node.getKey())));
    }

    private void topics() {
        sink.gauges(
                "kafka_topic_partitions",
                "Partitions of the topic",
                MetricRows.of(image.topics(), topic -> List.of("topic", topic.name())),
                ClusterMetrics::size);
    }

    private static int size(TopicImage topic) {
        return topic.partitions().size();
    }

    private void changes(PartitionChangeCounters changes) {
        sink.counter(
                "kafka_controller_controllerstats_uncleanleaderelections",
                "Unclean leader elections while this node was the controller",
                changes.uncleanElections());
        sink.counter(
                "moldau_leader_changes",
                "Partition leader changes while this node was the controller",
                changes.leaderChanges());
        sink.counter(
                "kafka_server_replicamanager_isrshrinks",
                "ISR shrinks of partitions that this node leads",
                changes.isrShrinks());
        sink.counter(
                "kafka_server_replicamanager_isrexpands",
                "ISR expansions of partitions that this node leads",
                changes.isrExpands());
    }
}
