package io.moldau.chaos.kafkaimport;

import static org.awaitility.Awaitility.await;

import io.moldau.testing.TestClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaFilter;

/// Reads everything that clients can see of a cluster and that an import must preserve.
final class ClusterContent {
    private ClusterContent() {}

    static Map<String, Object> of(String bootstrap, List<String> groups)
            throws ExecutionException, InterruptedException {
        var content = new TreeMap<String, Object>();
        try (var admin = TestClients.of(bootstrap).admin()) {
            content.put("cluster id", admin.describeCluster().clusterId().get());
            content.put("ACLs", sorted(admin.describeAcls(AclBindingFilter.ANY).values().get()));
            content.put(
                    "quotas", admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get());
            content.put("users", admin.describeUserScramCredentials().all().get());
            content.put(
                    "broker config",
                    overrides(admin, new ConfigResource(ConfigResource.Type.BROKER, ""))
                            .get("message.max.bytes"));
            for (var group : groups) {
                content.put(
                        "offsets of " + group,
                        admin.listConsumerGroupOffsets(group)
                                .partitionsToOffsetAndMetadata()
                                .get());
            }
            for (var topic :
                    admin.describeTopics(admin.listTopics().names().get())
                            .allTopicNames()
                            .get()
                            .values()) {
                addTopic(admin, topic, content);
                for (var isolation : List.of("read_committed", "read_uncommitted")) {
                    content.put(
                            isolation + " records of " + topic.name(),
                            records(bootstrap, topic.name(), isolation));
                }
            }
        }
        return content;
    }

    private static Set<String> sorted(Iterable<?> items) {
        var texts = new TreeSet<String>();
        items.forEach(item -> texts.add(item.toString()));
        return texts;
    }

    private static void addTopic(Admin admin, TopicDescription topic, Map<String, Object> content)
            throws ExecutionException, InterruptedException {
        content.put("id of " + topic.name(), topic.topicId());
        content.put(
                "replicas of " + topic.name(),
                topic.partitions().stream()
                        .map(partition -> partition.replicas().stream().map(Node::id).toList())
                        .toList());
        content.put(
                "config of " + topic.name(),
                overrides(admin, new ConfigResource(ConfigResource.Type.TOPIC, topic.name())));
    }

    private static Map<String, String> overrides(Admin admin, ConfigResource resource)
            throws ExecutionException, InterruptedException {
        var source =
                resource.isDefault()
                        ? ConfigEntry.ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG
                        : ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
        var overrides = new TreeMap<String, String>();
        for (var entry :
                admin.describeConfigs(List.of(resource)).all().get().get(resource).entries()) {
            if (entry.source() == source) {
                overrides.put(entry.name(), entry.value());
            }
        }
        return overrides;
    }

    /// A record, with a hash of its value.
    record Stored(
            int partition,
            long offset,
            int leaderEpoch,
            long timestamp,
            String key,
            int valueHash) {}

    static List<Stored> records(String bootstrap, String topic, String isolation) {
        var records = new ArrayList<Stored>();
        try (var consumer =
                TestClients.of(bootstrap)
                        .with(Map.of("isolation.level", isolation, "fetch.max.wait.ms", 10))
                        .consumer()) {
            var partitions =
                    consumer.partitionsFor(topic).stream()
                            .map(info -> new TopicPartition(topic, info.partition()))
                            .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            var ends = consumer.endOffsets(partitions);
            await().atMost(Duration.ofMinutes(1))
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        for (var record : consumer.poll(Duration.ofMillis(20))) {
                            records.add(
                                    new Stored(
                                            record.partition(),
                                            record.offset(),
                                            record.leaderEpoch().orElse(-1),
                                            record.timestamp(),
                                            record.key(),
                                            Objects.hashCode(record.value())));
                        }
                        return partitions.stream()
                                .allMatch(partition ->
                                        consumer.position(partition) >= ends.get(partition));
                    });
        }
        records.sort(Comparator.comparingInt(Stored::partition).thenComparingLong(Stored::offset));
        return records;
    }
}
