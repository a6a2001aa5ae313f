package io.moldau.chaos.cluster;

import static io.moldau.testing.TestClients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that each of three nodes handles every admin request, and immediately reflects changes
/// made through another node.
///
/// System property: `moldau.anynode.topics` (default 30).
@Tag(Tier.FULL)
class AnyNodeIT {
    private static final int NODES = 3;
    private static final int TOPICS = Integer.getInteger("moldau.anynode.topics", 30);
    private static final int GROUPS = 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    void everyNodeHandlesAdminRequestsConsistently() {
        try (var cluster = AcceptanceSupport.cluster("any-node", NODES);
                var view = new ClusterView(cluster.bootstrap())) {
            cluster.start();
            view.awaitNodes(NODES);
            var admins = cluster.nodes().stream().map(AnyNodeIT::admin).toList();
            try {
                producesThroughOtherNodesAsSoonAsATopicIsCreated(cluster, admins);
                view.awaitFullIsr("topic-0");
                reassignsAPartitionAndRestoresItsPreferredLeader(admins);
                listsEachGroupOnce(admins);
                describesTheQuorumConsistently(admins);
                changesTheSettingsOfAnotherNode(admins);
            } finally {
                admins.forEach(Admin::close);
            }
        }
    }

    private static Admin admin(BrokerProcess node) {
        return TestClients.of(node.bootstrap()).admin();
    }

    /// The producer has `retries=0`, so that no retry hides an UNKNOWN_TOPIC_OR_PARTITION error.
    private static void producesThroughOtherNodesAsSoonAsATopicIsCreated(
            ClusterProcess cluster, List<Admin> admins) {
        for (int i = 0; i < TOPICS; i++) {
            var name = "topic-" + i;
            get(
                    admins.get(i % NODES)
                            .createTopics(List.of(new NewTopic(name, 3, (short) NODES)))
                            .all());
            for (var admin : admins) {
                assertThat(get(admin.describeTopics(List.of(name)).allTopicNames()).get(name))
                        .as("%s as described by each node", name)
                        .satisfies(topic ->
                                assertThat(topic.partitions())
                                        .allMatch(partition -> partition.leader() != null));
            }
        }
        var other = cluster.node(1 + TOPICS % NODES);
        try (var producer =
                TestClients.of(other.bootstrap())
                        .with(Map.of("acks", "all", "retries", 0))
                        .producer()) {
            for (int partition = 0; partition < 3; partition++) {
                assertSendSucceeds(
                        producer,
                        new ProducerRecord<>("topic-" + (TOPICS - 1), partition, "k", "v"));
            }
        }
    }

    private static void assertSendSucceeds(
            KafkaProducer<String, String> producer, ProducerRecord<String, String> record) {
        assertThat(producer.send(record)).succeedsWithin(TIMEOUT);
    }

    private static void reassignsAPartitionAndRestoresItsPreferredLeader(List<Admin> admins) {
        var partition = new TopicPartition("topic-0", 0);
        var before = replicas(admins.get(0), partition);
        var target = List.of(before.get(1), before.get(2));
        get(
                admins.get(1)
                        .alterPartitionReassignments(
                                Map.of(
                                        partition,
                                        Optional.of(new NewPartitionReassignment(target))))
                        .all());
        await("the reassignment completes")
                .atMost(TIMEOUT)
                .until(() ->
                        get(admins.get(2).listPartitionReassignments().reassignments()).isEmpty());
        assertThat(replicas(admins.get(0), partition)).isEqualTo(target);

        var original = List.of(before.get(0), before.get(1), before.get(2));
        get(
                admins.get(2)
                        .alterPartitionReassignments(
                                Map.of(
                                        partition,
                                        Optional.of(new NewPartitionReassignment(original))))
                        .all());
        await("the reassignment to the original replicas completes")
                .atMost(TIMEOUT)
                .until(() ->
                        get(admins.get(0).listPartitionReassignments().reassignments()).isEmpty());
        get(admins.get(0).electLeaders(ElectionType.PREFERRED, null).partitions());
        await("the preferred replica is the leader")
                .atMost(TIMEOUT)
                .until(() -> leader(admins.get(1), partition) == before.getFirst());
    }

    private static List<Integer> replicas(Admin admin, TopicPartition partition) {
        return get(admin.describeTopics(List.of(partition.topic())).allTopicNames())
                .get(partition.topic())
                .partitions()
                .get(partition.partition())
                .replicas()
                .stream()
                .map(node -> node.id())
                .toList();
    }

    private static int leader(Admin admin, TopicPartition partition) {
        return get(admin.describeTopics(List.of(partition.topic())).allTopicNames())
                .get(partition.topic())
                .partitions()
                .get(partition.partition())
                .leader()
                .id();
    }

    /// Groups are spread over all nodes, and only its coordinator lists a group.
    private static void listsEachGroupOnce(List<Admin> admins) {
        var coordinators = new HashSet<Integer>();
        for (int i = 0; i < GROUPS; i++) {
            var offsets = Map.of(new TopicPartition("topic-0", 1), new OffsetAndMetadata(i));
            get(admins.get(i % NODES).alterConsumerGroupOffsets("group-" + i, offsets).all());
        }
        for (var admin : admins) {
            var listed = new ArrayList<String>();
            get(admin.listGroups().all()).stream().map(GroupListing::groupId).forEach(listed::add);
            assertThat(listed).hasSize(GROUPS).doesNotHaveDuplicates();
            for (int i = 0; i < GROUPS; i++) {
                var group = "group-" + i;
                coordinators.add(
                        get(admin.describeConsumerGroups(List.of(group)).all())
                                .get(group)
                                .coordinator()
                                .id());
                var offsets =
                        get(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata());
                assertThat(offsets.values()).containsExactly(new OffsetAndMetadata(i));
            }
        }
        assertThat(coordinators).isEqualTo(Set.of(1, 2, 3));
    }

    private static void describesTheQuorumConsistently(List<Admin> admins) {
        for (var admin : admins) {
            QuorumInfo quorum = get(admin.describeMetadataQuorum().quorumInfo());
            assertThat(quorum.voters()).hasSize(NODES);
            assertThat(quorum.voters())
                    .allMatch(voter -> voter.lastFetchTimestamp().orElse(-1) > 0);
        }
    }

    private static void changesTheSettingsOfAnotherNode(List<Admin> admins) {
        var resource = new ConfigResource(ConfigResource.Type.BROKER, "2");
        var change =
                new AlterConfigOp(
                        new ConfigEntry("log.retention.ms", "123456789"), AlterConfigOp.OpType.SET);
        get(admins.get(0).incrementalAlterConfigs(Map.of(resource, List.of(change))).all());
        for (var admin : admins) {
            assertThat(
                            get(admin.describeConfigs(List.of(resource)).all())
                                    .get(resource)
                                    .get("log.retention.ms")
                                    .value())
                    .isEqualTo("123456789");
        }
    }
}
