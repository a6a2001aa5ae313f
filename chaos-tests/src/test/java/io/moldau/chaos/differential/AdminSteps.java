package io.moldau.chaos.differential;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/// Generates admin requests about settings, replicas and nodes.
final class AdminSteps {
    private static final int TIMEOUT_MS = 10_000;
    private static final byte TOPIC = ConfigResource.Type.TOPIC.id();
    private static final byte BROKER = ConfigResource.Type.BROKER.id();
    private static final byte SUBTRACT = AlterConfigOp.OpType.SUBTRACT.id();

    private static final List<Map.Entry<String, String>> SETTINGS =
            List.of(
                    Map.entry("retention.ms", "1000000000"),
                    Map.entry("retention.ms", "-2"),
                    Map.entry("cleanup.policy", "compact"),
                    Map.entry("cleanup.policy", "delete"),
                    Map.entry("cleanup.policy", "compact "),
                    Map.entry("cleanup.policy", "delete , compact"),
                    Map.entry("cleanup.policy", "delete,delete"),
                    Map.entry("cleanup.policy", "nonsense"),
                    Map.entry("max.message.bytes", "200"),
                    Map.entry("compression.type", "gzip"),
                    Map.entry("message.timestamp.type", "LogAppendTime"),
                    Map.entry("min.insync.replicas", "1"),
                    Map.entry("min.insync.replicas", "0"),
                    Map.entry("segment.bytes", "1048576"),
                    Map.entry("segment.bytes", "many"),
                    Map.entry("no.such.setting", "1"));

    private final Draw draw;
    private boolean hasDrawnPaddedList;

    AdminSteps(Draw draw) {
        this.draw = draw;
    }

    Step describeConfigs() {
        byte type = draw.any(TOPIC, TOPIC, BROKER, (byte) 8, (byte) 32, (byte) 16, (byte) 0);
        var resource = type == TOPIC ? draw.topic() : draw.any("1", "", "7", "x");
        var keys = draw.any(null, List.of("retention.ms", "no.such.setting"), List.<String>of());
        boolean synonyms = draw.chance(0.5);
        boolean documentation = draw.chance(0.1);
        return draw.step(
                "admin",
                ApiKeys.DESCRIBE_CONFIGS,
                (memory, version) -> {
                    var one =
                            new DescribeConfigsRequestData.DescribeConfigsResource()
                                    .setResourceType(type)
                                    .setResourceName(
                                            type == TOPIC ? memory.onWire(resource) : resource)
                                    .setConfigurationKeys(keys);
                    return new DescribeConfigsRequestData()
                            .setResources(List.of(one))
                            .setIncludeSynonyms(synonyms)
                            .setIncludeDocumentation(version >= 3 && documentation);
                });
    }

    private Map.Entry<String, String> setting() {
        var setting = draw.any(SETTINGS);
        hasDrawnPaddedList |= setting.getValue().contains(" ,");
        return setting;
    }

    Step alterConfigs() {
        var topic = draw.topic();
        var setting = setting();
        boolean validateOnly = draw.chance(0.2);
        return draw.step(
                "admin",
                ApiKeys.ALTER_CONFIGS,
                (memory, _) -> {
                    var resource =
                            new AlterConfigsRequestData.AlterConfigsResource()
                                    .setResourceType(TOPIC)
                                    .setResourceName(memory.onWire(topic));
                    resource.configs()
                            .add(
                                    new AlterConfigsRequestData.AlterableConfig()
                                            .setName(setting.getKey())
                                            .setValue(setting.getValue()));
                    var resources = new AlterConfigsRequestData.AlterConfigsResourceCollection();
                    resources.add(resource);
                    return new AlterConfigsRequestData()
                            .setResources(resources)
                            .setValidateOnly(validateOnly);
                });
    }

    Step incrementalAlterConfigs() {
        var topic = draw.topic();
        var setting = setting();
        byte operation = (byte) (draw.chance(0.6) ? 0 : draw.below(5));
        // Kafka's SUBTRACT removes a list element only if neither the stored value nor the request
        // has whitespace around it. Avoid that case: the topics would have different cleanup
        // policies, and all later responses would differ.
        var value = operation == 0 ? setting.getValue() : setting.getValue().replace(" ", "");
        boolean validateOnly = draw.chance(0.2) || (operation == SUBTRACT && hasDrawnPaddedList);
        return draw.step(
                "admin",
                ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                (memory, _) -> {
                    var resource =
                            new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                                    .setResourceType(TOPIC)
                                    .setResourceName(memory.onWire(topic));
                    resource.configs()
                            .add(
                                    new IncrementalAlterConfigsRequestData.AlterableConfig()
                                            .setName(setting.getKey())
                                            .setConfigOperation(operation)
                                            .setValue(value));
                    var resources =
                            new IncrementalAlterConfigsRequestData.AlterConfigsResourceCollection();
                    resources.add(resource);
                    return new IncrementalAlterConfigsRequestData()
                            .setResources(resources)
                            .setValidateOnly(validateOnly);
                });
    }

    Step listConfigResources() {
        var types = draw.any(List.<Byte>of(), List.of(TOPIC), List.of(BROKER), List.of((byte) 99));
        return draw.step(
                "admin",
                ApiKeys.LIST_CONFIG_RESOURCES,
                (_, version) ->
                        new ListConfigResourcesRequestData()
                                .setResourceTypes(version >= 1 ? types : List.of()));
    }

    Step describeCluster() {
        boolean operations = draw.chance(0.5);
        return draw.step(
                "admin",
                ApiKeys.DESCRIBE_CLUSTER,
                (_, _) ->
                        new DescribeClusterRequestData()
                                .setIncludeClusterAuthorizedOperations(operations));
    }

    Step describeLogDirs() {
        var topic = draw.topic();
        var partitions = draw.partitions(topic);
        boolean all = draw.chance(0.2);
        return draw.step(
                "admin",
                ApiKeys.DESCRIBE_LOG_DIRS,
                (memory, _) -> {
                    var topics = new DescribeLogDirsRequestData.DescribableLogDirTopicCollection();
                    topics.add(
                            new DescribeLogDirsRequestData.DescribableLogDirTopic()
                                    .setTopic(memory.onWire(topic))
                                    .setPartitions(partitions));
                    return new DescribeLogDirsRequestData().setTopics(all ? null : topics);
                });
    }

    Step describeProducers() {
        var topic = draw.topic();
        return describeProducers(topic, draw.partitions(topic));
    }

    Step describeProducers(String topic, List<Integer> partitions) {
        return draw.partitionStep(
                "admin",
                topic,
                partitions,
                ApiKeys.DESCRIBE_PRODUCERS,
                (memory, _) -> {
                    var topics = new DescribeProducersRequestData.TopicRequestCollection();
                    topics.add(
                            new DescribeProducersRequestData.TopicRequest()
                                    .setName(memory.onWire(topic))
                                    .setPartitionIndexes(partitions));
                    return new DescribeProducersRequestData().setTopics(topics);
                });
    }

    Step describeTopicPartitions() {
        var topics = draw.any(List.of("a"), List.of("b", "a"), List.of("none"), List.of("d", "b"));
        int limit = draw.any(2000, 1, 2, 0);
        return draw.step(
                "admin",
                ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
                (memory, _) ->
                        new DescribeTopicPartitionsRequestData()
                                .setTopics(
                                        topics.stream()
                                                .map(name ->
                                                        new DescribeTopicPartitionsRequestData
                                                                        .TopicRequest()
                                                                .setName(memory.onWire(name)))
                                                .toList())
                                .setResponsePartitionLimit(limit));
    }

    Step describeQuorum() {
        return draw.step(
                "admin",
                ApiKeys.DESCRIBE_QUORUM,
                (_, _) ->
                        new DescribeQuorumRequestData()
                                .setTopics(
                                        List.of(
                                                new DescribeQuorumRequestData.TopicData()
                                                        .setTopicName("__cluster_metadata")
                                                        .setPartitions(
                                                                List.of(
                                                                        new DescribeQuorumRequestData
                                                                                .PartitionData())))));
    }

    Step electLeaders() {
        var topic = draw.topic();
        var partitions = draw.partitions(topic);
        byte type = (byte) draw.below(2);
        return draw.step(
                "admin",
                ApiKeys.ELECT_LEADERS,
                (memory, version) -> {
                    var topics = new ElectLeadersRequestData.TopicPartitionsCollection();
                    topics.add(
                            new ElectLeadersRequestData.TopicPartitions()
                                    .setTopic(memory.onWire(topic))
                                    .setPartitions(partitions));
                    return new ElectLeadersRequestData()
                            .setElectionType(version >= 1 ? type : 0)
                            .setTopicPartitions(topics)
                            .setTimeoutMs(TIMEOUT_MS);
                });
    }

    Step reassign() {
        var topic = draw.topic();
        int partition = draw.partition(topic);
        var replicas = draw.any(List.of(1), null, List.of(1, 1), List.of(9), List.<Integer>of());
        return draw.step(
                "admin",
                ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                (memory, _) ->
                        new AlterPartitionReassignmentsRequestData()
                                .setTimeoutMs(TIMEOUT_MS)
                                .setTopics(
                                        List.of(
                                                new ReassignableTopic()
                                                        .setName(memory.onWire(topic))
                                                        .setPartitions(
                                                                List.of(
                                                                        new ReassignablePartition()
                                                                                .setPartitionIndex(
                                                                                        partition)
                                                                                .setReplicas(
                                                                                        replicas))))));
    }

    Step listReassignments() {
        var topic = draw.topic();
        var partitions = draw.partitions(topic);
        boolean all = draw.chance(0.3);
        return draw.step(
                "admin",
                ApiKeys.LIST_PARTITION_REASSIGNMENTS,
                (memory, _) ->
                        new ListPartitionReassignmentsRequestData()
                                .setTopics(
                                        all
                                                ? null
                                                : List.of(
                                                        new ListPartitionReassignmentsRequestData
                                                                        .ListPartitionReassignmentsTopics()
                                                                .setName(memory.onWire(topic))
                                                                .setPartitionIndexes(partitions))));
    }

    /// Names only nodes that do not exist, so the cluster does not change.
    Step unregisterBroker() {
        int node = draw.any(99, -1);
        return draw.exactStep(
                "admin",
                ApiKeys.UNREGISTER_BROKER,
                (_, _) -> new UnregisterBrokerRequestData().setBrokerId(node));
    }

    Step addVoter() {
        var clusterId = draw.any("another", "");
        return draw.exactStep(
                "admin",
                ApiKeys.ADD_RAFT_VOTER,
                (_, _) ->
                        new AddRaftVoterRequestData()
                                .setClusterId(clusterId)
                                .setTimeoutMs(TIMEOUT_MS)
                                .setVoterId(99)
                                .setVoterDirectoryId(new Uuid(9, 9)));
    }

    Step removeVoter() {
        var clusterId = draw.any("another", null);
        return draw.exactStep(
                "admin",
                ApiKeys.REMOVE_RAFT_VOTER,
                (_, _) ->
                        new RemoveRaftVoterRequestData()
                                .setClusterId(clusterId)
                                .setVoterId(99)
                                .setVoterDirectoryId(new Uuid(9, 9)));
    }

    Step apiVersions() {
        var software = draw.any("judge", "", "a b", "-");
        return draw.step(
                "admin",
                ApiKeys.API_VERSIONS,
                (_, _) ->
                        new ApiVersionsRequestData()
                                .setClientSoftwareName(software)
                                .setClientSoftwareVersion("1.0"));
    }

    Step saslHandshake() {
        return draw.step(
                "sasl",
                ApiKeys.SASL_HANDSHAKE,
                (_, _) -> new SaslHandshakeRequestData().setMechanism("PLAIN"));
    }

    Step initProducerId() {
        var client = draw.any("p", "q");
        boolean again = draw.chance(0.3);
        return draw.step(
                client,
                ApiKeys.INIT_PRODUCER_ID,
                (memory, version) -> {
                    var request =
                            new InitProducerIdRequestData()
                                    .setTransactionalId(null)
                                    .setTransactionTimeoutMs(TransactionTracker.LONG_TIMEOUT_MS);
                    return version >= 3 && again
                            ? request.setProducerId(memory.producer(client).id())
                                    .setProducerEpoch(memory.producer(client).epoch())
                            : request;
                });
    }
}
