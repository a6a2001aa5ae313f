package io.moldau.broker.admin.rest;

import io.moldau.broker.acl.Resource;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.NullMarked;

/// The JSON of the routes that a producer reads before it sends records. They show what a Metadata
/// request would.
///
/// @param baseUrl the URL of the request up to and including `/v3`
@NullMarked
record MetadataViews(ApiCall call, String baseUrl) {
    Object v2Topics() {
        var names = call.image().topics().stream().map(TopicImage::name).toList();
        return new TreeSet<>(call.permitted(AclOperation.DESCRIBE, ResourceType.TOPIC, names));
    }

    Object v2Topic(String name) {
        return new TreeMap<>(
                Map.of("name", name, "configs", Map.of(), "partitions", v2Partitions(name)));
    }

    /// The elements are created while they are written.
    Iterable<Object> v2Partitions(String name) {
        var partitions = describe(name).partitions();
        return () ->
                IntStream.range(0, partitions.size())
                        .mapToObj(index -> v2Partition(index, partitions.get(index)))
                        .iterator();
    }

    Object v2Partition(String name, int index) {
        var partitions = describe(name).partitions();
        if (index >= partitions.size()) {
            throw new RestException(
                    RestException.NO_PARTITION,
                    "Topic %s has no partition %s.".formatted(name, index));
        }
        return v2Partition(index, partitions.get(index));
    }

    private static Object v2Partition(int index, PartitionImage partition) {
        var replicas =
                partition.replicas().stream()
                        .map(node ->
                                new TreeMap<>(
                                        Map.of(
                                                "broker",
                                                node,
                                                "leader",
                                                node == partition.leader(),
                                                "in_sync",
                                                partition.isr().contains(node))))
                        .toList();
        return new TreeMap<>(
                Map.of("partition", index, "leader", partition.leader(), "replicas", replicas));
    }

    Object v3Clusters() {
        var metadata = new TreeMap<String, Object>(Collections.singletonMap("next", null));
        metadata.put("self", baseUrl + "/clusters");
        return new TreeMap<>(
                Map.of(
                        "kind",
                        "KafkaClusterList",
                        "metadata",
                        metadata,
                        "data",
                        List.of(v3Cluster())));
    }

    Object v3Cluster() {
        return v3Resource(
                "KafkaCluster",
                "",
                "",
                Map.of(
                        "acls", "/acls",
                        "brokers", "/brokers",
                        "broker_configs", "/broker-configs",
                        "consumer_groups", "/consumer-groups",
                        "topics", "/topics",
                        "partition_reassignments", "/topics/-/partitions/-/reassignment"));
    }

    Object v3Topic(String name) {
        var topic = describe(name);
        var json =
                v3Resource(
                        "KafkaTopic",
                        "/topics/" + name,
                        "/topic=" + name,
                        Map.of(
                                "partitions", "/partitions",
                                "configs", "/configs",
                                "partition_reassignments", "/partitions/-/reassignment"));
        json.put("topic_name", name);
        json.put("is_internal", topic.internal());
        json.put("partitions_count", topic.partitions().size());
        json.put("replication_factor", topic.partitions().getFirst().replicas().size());
        return json;
    }

    /// @param links the API's description requires them, though this port does not serve them
    private Map<String, Object> v3Resource(
            String kind, String path, String nameSuffix, Map<String, String> links) {
        var clusterId = call.image().clusterId();
        var self = baseUrl + "/clusters/" + clusterId + path;
        var name = "crn:///kafka=" + clusterId + nameSuffix;
        var json = new TreeMap<String, Object>();
        json.put("kind", kind);
        json.put("cluster_id", clusterId);
        json.put("metadata", new TreeMap<>(Map.of("self", self, "resource_name", name)));
        links.forEach((field, link) -> json.put(field, Map.of("related", self + link)));
        return json;
    }

    private TopicImage describe(String name) {
        call.authorize(AclOperation.DESCRIBE, Resource.topic(name), ApiKeys.METADATA);
        var topic = call.image().topic(name);
        if (topic == null) {
            throw new RestException(
                    RestException.NO_TOPIC, "There is no topic %s.".formatted(name));
        }
        return topic;
    }
}
