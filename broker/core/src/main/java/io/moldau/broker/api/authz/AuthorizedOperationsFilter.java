package io.moldau.broker.api.authz;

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
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/// Computes the authorized operations bit fields of responses (KIP-430). A handler sets the bits of
/// all operations, and these checks keep only those that the client is authorized for.
final class AuthorizedOperationsFilter {
    /// The protocol's value for a field that the client did not request.
    private static final int NOT_REQUESTED = Integer.MIN_VALUE;

    private static final List<AclOperation> CLUSTER_OPERATIONS =
            List.of(
                    CREATE,
                    ALTER,
                    DESCRIBE,
                    CLUSTER_ACTION,
                    DESCRIBE_CONFIGS,
                    ALTER_CONFIGS,
                    IDEMPOTENT_WRITE);
    private static final List<AclOperation> TOPIC_OPERATIONS =
            List.of(READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
    private static final List<AclOperation> GROUP_OPERATIONS =
            List.of(READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);

    private AuthorizedOperationsFilter() {}

    private static <Q extends ApiMessage, S extends ApiMessage> AuthorizationCheck<Q, S> onResponse(
            BiConsumer<AuthorizationContext<Q, S>, S> update) {
        return (context, request, next) ->
                next.apply(request)
                        .thenApply(response -> {
                            update.accept(context, response);
                            return response;
                        });
    }

    static AuthorizationCheck<MetadataRequestData, MetadataResponseData> ofTopics() {
        return onResponse((context, response) -> {
            response.setClusterAuthorizedOperations(
                    cluster(context, response.clusterAuthorizedOperations()));
            for (var topic : response.topics()) {
                if (topic.topicAuthorizedOperations() != NOT_REQUESTED) {
                    topic.setTopicAuthorizedOperations(topic(context, topic.name()));
                }
            }
        });
    }

    static AuthorizationCheck<
                    DescribeTopicPartitionsRequestData, DescribeTopicPartitionsResponseData>
            ofDescribedTopics() {
        return onResponse((context, response) -> {
            for (var topic : response.topics()) {
                if (topic.topicAuthorizedOperations() != NOT_REQUESTED) {
                    topic.setTopicAuthorizedOperations(topic(context, topic.name()));
                }
            }
        });
    }

    static AuthorizationCheck<DescribeClusterRequestData, DescribeClusterResponseData> ofCluster() {
        return onResponse((context, response) ->
                response.setClusterAuthorizedOperations(
                        cluster(context, response.clusterAuthorizedOperations())));
    }

    static AuthorizationCheck<DescribeGroupsRequestData, DescribeGroupsResponseData> ofGroups() {
        return onResponse((context, response) -> {
            for (var group : response.groups()) {
                if (group.authorizedOperations() != NOT_REQUESTED) {
                    group.setAuthorizedOperations(group(context, group.groupId()));
                }
            }
        });
    }

    static AuthorizationCheck<ConsumerGroupDescribeRequestData, ConsumerGroupDescribeResponseData>
            ofConsumerGroups() {
        return onResponse((context, response) -> {
            for (var group : response.groups()) {
                if (group.authorizedOperations() != NOT_REQUESTED) {
                    group.setAuthorizedOperations(group(context, group.groupId()));
                }
            }
        });
    }

    static AuthorizationCheck<ShareGroupDescribeRequestData, ShareGroupDescribeResponseData>
            ofShareGroups() {
        return onResponse((context, response) -> {
            for (var group : response.groups()) {
                if (group.authorizedOperations() != NOT_REQUESTED) {
                    group.setAuthorizedOperations(group(context, group.groupId()));
                }
            }
        });
    }

    private static int topic(AuthorizationContext<?, ?> context, String name) {
        return bits(context, Resource.topic(name), TOPIC_OPERATIONS);
    }

    static int group(AuthorizationContext<?, ?> context, String id) {
        return bits(context, Resource.group(id), GROUP_OPERATIONS);
    }

    /// Returns no operations for a client that is not authorized to describe the cluster.
    private static int cluster(AuthorizationContext<?, ?> context, int handlerBits) {
        if (handlerBits == NOT_REQUESTED) {
            return handlerBits;
        }
        return context.authorizeSilently(DESCRIBE, Resource.CLUSTER)
                ? bits(context, Resource.CLUSTER, CLUSTER_OPERATIONS)
                : 0;
    }

    private static int bits(
            AuthorizationContext<?, ?> context, Resource resource, List<AclOperation> operations) {
        int bits = 0;
        for (var operation : operations) {
            if (context.authorizeSilently(operation, resource)) {
                bits |= 1 << operation.code();
            }
        }
        return bits;
    }
}
