package io.moldau.broker.guard;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import io.moldau.broker.access.Resource;
import java.util.List;
import java.util.function.BiConsumer;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/// Computes the authorized operations bit fields of responses (KIP-430). A handler sets the bits of
/// all operations, and these checks keep only those that the client is authorized for.
final class OperationBits {
    /// The protocol's value for a field that the client did not request.
    private static final int NOT_ASKED = Integer.MIN_VALUE;

    private static final List<AclOperation> OF_CLUSTER =
            List.of(
                    CREATE,
                    ALTER,
                    DESCRIBE,
                    CLUSTER_ACTION,
                    DESCRIBE_CONFIGS,
                    ALTER_CONFIGS,
                    IDEMPOTENT_WRITE);
    private static final List<AclOperation> OF_TOPIC =
            List.of(READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
    private static final List<AclOperation> OF_GROUP =
            List.of(READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);

    private OperationBits() {}

    private static <Q extends ApiMessage, S extends ApiMessage> Check<Q, S> in(
            BiConsumer<Call<Q, S>, S> bits) {
        return (call, request, next) ->
                next.apply(request)
                        .thenApply(answer -> {
                            bits.accept(call, answer);
                            return answer;
                        });
    }

    static Check<MetadataRequestData, MetadataResponseData> ofTopics() {
        return in((call, answer) -> {
            answer.setClusterAuthorizedOperations(
                    cluster(call, answer.clusterAuthorizedOperations()));
            for (var topic : answer.topics()) {
                if (topic.topicAuthorizedOperations() != NOT_ASKED) {
                    topic.setTopicAuthorizedOperations(topic(call, topic.name()));
                }
            }
        });
    }

    static Check<DescribeTopicPartitionsRequestData, DescribeTopicPartitionsResponseData>
            ofDescribedTopics() {
        return in((call, answer) -> {
            for (var topic : answer.topics()) {
                if (topic.topicAuthorizedOperations() != NOT_ASKED) {
                    topic.setTopicAuthorizedOperations(topic(call, topic.name()));
                }
            }
        });
    }

    static Check<DescribeClusterRequestData, DescribeClusterResponseData> ofCluster() {
        return in((call, answer) ->
                answer.setClusterAuthorizedOperations(
                        cluster(call, answer.clusterAuthorizedOperations())));
    }

    static Check<DescribeGroupsRequestData, DescribeGroupsResponseData> ofGroups() {
        return in((call, answer) -> {
            for (var group : answer.groups()) {
                if (group.authorizedOperations() != NOT_ASKED) {
                    group.setAuthorizedOperations(group(call, group.groupId()));
                }
            }
        });
    }

    static Check<ConsumerGroupDescribeRequestData, ConsumerGroupDescribeResponseData>
            ofConsumerGroups() {
        return in((call, answer) -> {
            for (var group : answer.groups()) {
                if (group.authorizedOperations() != NOT_ASKED) {
                    group.setAuthorizedOperations(group(call, group.groupId()));
                }
            }
        });
    }

    private static int topic(Call<?, ?> call, String name) {
        return bits(call, Resource.topic(name), OF_TOPIC);
    }

    private static int group(Call<?, ?> call, String id) {
        return bits(call, Resource.group(id), OF_GROUP);
    }

    /// Returns no operations for a client that is not authorized to describe the cluster.
    private static int cluster(Call<?, ?> call, int asked) {
        if (asked == NOT_ASKED) {
            return asked;
        }
        return call.might(DESCRIBE, Resource.CLUSTER)
                ? bits(call, Resource.CLUSTER, OF_CLUSTER)
                : 0;
    }

    private static int bits(Call<?, ?> call, Resource resource, List<AclOperation> operations) {
        int bits = 0;
        for (var operation : operations) {
            if (call.might(operation, resource)) {
                bits |= 1 << operation.code();
            }
        }
        return bits;
    }
}
