package io.moldau.chaos.differential;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Finds out from Kafka which other errors apply to a request that it has rejected, or to a
/// deletion of topics, and adds each as the fact `(also ERROR)`.
///
/// @param connection the connection on which the request was sent
/// @param node the index of the node that has responded
record OtherErrors(RequestFacts facts, RawClientConnection connection, int node) {
    private static final Pattern TOPIC =
            Pattern.compile(
                    "(?:(?:topics|topic_data)\\[|resources\\[2/|topic_names=\\[)(?:\\(id of )?([^]),]*)");
    private static final Pattern OWN_TOPIC = Pattern.compile("\\w([._]\\w)?|odd|none");
    private static final Pattern PARTITION =
            Pattern.compile("\\[(\\d{1,3})(?:#\\d+)?]\\.error_code");

    private static final Map<ApiKeys, AclOperation> TOPIC_OPERATIONS =
            Map.of(
                    ApiKeys.ALTER_CONFIGS,
                    AclOperation.ALTER_CONFIGS,
                    ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                    AclOperation.ALTER_CONFIGS,
                    ApiKeys.CREATE_PARTITIONS,
                    AclOperation.ALTER,
                    ApiKeys.CREATE_TOPICS,
                    AclOperation.CREATE,
                    ApiKeys.DELETE_TOPICS,
                    AclOperation.DELETE,
                    ApiKeys.DESCRIBE_PRODUCERS,
                    AclOperation.READ,
                    ApiKeys.PRODUCE,
                    AclOperation.WRITE);

    /// Returns true if the error that Moldau has returned applies according to Kafka.
    static boolean includeActual(ResponseDifference difference) {
        var fact = "(also %s)".formatted(difference.actual());
        return difference.request().containsKey(fact)
                || difference.request().containsKey(difference.sibling(fact));
    }

    static boolean hasError(Map<String, String> response) {
        return response.entrySet().stream()
                .anyMatch(field ->
                        field.getKey().endsWith("error_code") && !field.getValue().equals("NONE"));
    }

    void addFor(ApiMessage request, Map<String, String> response) {
        if (request instanceof SyncGroupRequestData sync) {
            addGroupError(sync.groupId());
        }
        var named = TOPIC.matcher(facts.fields().toString());
        if (!named.find()) {
            return;
        }
        var topic = named.group(1);
        for (var path : response.keySet()) {
            var partition = PARTITION.matcher(path);
            facts.add(
                    path.replace("error_code", "(also NOT_LEADER_OR_FOLLOWER)"),
                    partition.find()
                            && facts.state().leader(topic, Integer.parseInt(partition.group(1)))
                                    != node + 1);
        }
        var onWire = OWN_TOPIC.matcher(topic).matches() ? facts.names().onWire(topic) : topic;
        var operation = TOPIC_OPERATIONS.get(ApiKeys.forId(request.apiKey()));
        if (operation != null) {
            addTopicErrors(onWire, operation);
        }
        if (request instanceof ProduceRequestData produce) {
            addSizeError(onWire, produce);
        }
    }

    private void add(Errors error, boolean applies) {
        facts.add("(also %s)".formatted(error.name()), applies);
    }

    /// The heartbeat of an unknown member needs READ on the group, and changes nothing.
    private void addGroupError(String group) {
        var request = new HeartbeatRequestData().setGroupId(group).setMemberId("unknown");
        var response =
                (HeartbeatResponseData)
                        connection.sendAndReceive(ApiKeys.HEARTBEAT, request, (short) 4);
        add(
                Errors.GROUP_AUTHORIZATION_FAILED,
                response.errorCode() == Errors.GROUP_AUTHORIZATION_FAILED.code());
    }

    private void addTopicErrors(String name, AclOperation operation) {
        var request =
                new MetadataRequestData()
                        .setAllowAutoTopicCreation(false)
                        .setIncludeTopicAuthorizedOperations(true);
        request.topics().add(new MetadataRequestData.MetadataRequestTopic().setName(name));
        var topic =
                ((MetadataResponseData)
                                connection.sendAndReceive(ApiKeys.METADATA, request, (short) 12))
                        .topics()
                        .find(name);
        add(
                Errors.TOPIC_AUTHORIZATION_FAILED,
                (topic.topicAuthorizedOperations() & (1 << operation.code())) == 0);
        facts.add(
                "(may not describe)",
                topic.errorCode() == Errors.TOPIC_AUTHORIZATION_FAILED.code());
        add(Errors.UNKNOWN_TOPIC_OR_PARTITION, topic.errorCode() != 0);
        add(Errors.UNKNOWN_TOPIC_ID, topic.errorCode() != 0);
    }

    private void addSizeError(String topic, ProduceRequestData produce) {
        var request = new DescribeConfigsRequestData();
        request.resources()
                .add(
                        new DescribeConfigsRequestData.DescribeConfigsResource()
                                .setResourceType(ConfigResource.Type.TOPIC.id())
                                .setResourceName(topic)
                                .setConfigurationKeys(List.of("max.message.bytes")));
        var response =
                (DescribeConfigsResponseData)
                        facts.cluster()
                                .sendAndReceive(ApiKeys.DESCRIBE_CONFIGS, request, (short) 4);
        int bytes =
                produce.topicData()
                        .iterator()
                        .next()
                        .partitionData()
                        .getFirst()
                        .records()
                        .sizeInBytes();
        add(
                Errors.MESSAGE_TOO_LARGE,
                response.results().getFirst().configs().stream()
                        .anyMatch(limit -> bytes > Integer.parseInt(limit.value().strip())));
    }
}
