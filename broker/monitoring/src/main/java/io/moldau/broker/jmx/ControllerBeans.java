package io.moldau.broker.jmx;

import io.moldau.metadata.NodeImage;
import io.moldau.quorum.MetadataQuorum;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The state of the cluster. As in KRaft, every node that can become the controller reports it.
final class ControllerBeans {
    private static final String CONTROLLER = "kafka.controller:type=KafkaController,name=";
    private static final String STATS = "kafka.controller:type=ControllerStats,name=";

    private ControllerBeans() {}

    static void define(MetricScope scope, MonitoredNode node) {
        var quorum = node.quorum();
        // Without a majority there is no controller, but the metadata still names the last one.
        scope.flag(
                CONTROLLER + "ActiveControllerCount",
                () ->
                        quorum.image().controllerId() == node.id()
                                && quorum.status().leaderId() == node.id());
        scope.gauge(CONTROLLER + "ActiveBrokerCount", brokers(quorum, broker -> !broker.fenced()));
        scope.gauge(CONTROLLER + "FencedBrokerCount", brokers(quorum, NodeImage::fenced));
        scope.gauge(
                CONTROLLER + "ControlledShutdownBrokerCount",
                brokers(quorum, broker -> broker.shuttingDown() && !broker.fenced()));
        scope.gauge(CONTROLLER + "GlobalTopicCount", () -> quorum.image().topics().size());
        scope.gauge(
                CONTROLLER + "GlobalPartitionCount",
                () -> quorum.image().partitionCounts().total());
        scope.gauge(
                CONTROLLER + "OfflinePartitionsCount",
                () -> quorum.image().partitionCounts().leaderless());
        scope.gauge(
                CONTROLLER + "PreferredReplicaImbalanceCount",
                () -> quorum.image().partitionCounts().withoutPreferredLeader());
        scope.gauge(CONTROLLER + "LastAppliedRecordOffset", quorum::appliedIndex);
        scope.gauge(CONTROLLER + "LastCommittedRecordOffset", quorum::committedIndex);
        scope.meter(
                STATS + "UncleanLeaderElectionsPerSec",
                "elections",
                node.changes()::uncleanElections);
        // Kafka had this only with ZooKeeper, but Datadog, OpenTelemetry and Zabbix read its count.
        scope.meter(STATS + "LeaderElectionRateAndTimeMs", "calls", node.changes()::leaderChanges);
    }

    private static Supplier<Integer> brokers(
            MetadataQuorum quorum, Predicate<NodeImage> condition) {
        return () -> (int) quorum.image().brokers().stream().filter(condition).count();
    }
}
