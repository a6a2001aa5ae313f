package io.moldau.broker.guard;

import static io.moldau.broker.guard.Checks.all;
import static io.moldau.broker.guard.Checks.cluster;
import static io.moldau.broker.guard.Checks.configured;
import static io.moldau.broker.guard.Checks.each;
import static io.moldau.broker.guard.Checks.group;
import static io.moldau.broker.guard.Checks.needs;
import static io.moldau.broker.guard.Checks.nothing;
import static io.moldau.broker.guard.Checks.shows;
import static io.moldau.broker.guard.Checks.topic;
import static io.moldau.broker.guard.Checks.transactionalId;
import static io.moldau.broker.guard.Checks.unless;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import io.moldau.broker.api.RequestHandler;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// The operations and resources that each API requires, with one check per API key. It corresponds
/// to the table "Operations and Resources on Protocols" in Kafka's documentation.
///
/// [Checks#needs] authorizes a whole request, [Checks#each] authorizes each part of a request, and
/// [Checks#shows] filters a response. APIs with more complex requirements have their own classes.
final class RequestNeeds {
    private final Map<ApiKeys, Check<?, ?>> rows = new EnumMap<>(ApiKeys.class);

    /// @param createsTopics whether topics are created automatically
    RequestNeeds(BooleanSupplier createsTopics) {
        records();
        groups();
        transactions();
        topics(createsTopics);
        settings();
        security();
        operations();
    }

    private <Q extends ApiMessage, S extends ApiMessage> void row(ApiKeys key, Check<Q, S> check) {
        rows.put(key, check);
    }

    /// @throws IllegalStateException if no check is registered for the handler's API key
    @SuppressWarnings("unchecked") // The check of an API key uses that API's message classes.
    <Q extends ApiMessage, S extends ApiMessage> Check<Q, S> of(RequestHandler<Q, S> handler) {
        var check = (Check<Q, S>) rows.get(handler.key());
        if (check == null) {
            throw new IllegalStateException("no authorization is defined for " + handler.key());
        }
        return check;
    }

    private void records() {
        row(ApiKeys.PRODUCE, ProduceNeeds.check());
        // The request omits the topics of its fetch session, so FetchHandler authorizes each topic.
        row(ApiKeys.FETCH, nothing());
        row(
                ApiKeys.LIST_OFFSETS,
                each(
                        DESCRIBE,
                        ListOffsetsRequestData::topics,
                        topic(each -> each.name()),
                        ListOffsetsResponseData::topics));
        row(
                ApiKeys.OFFSET_FOR_LEADER_EPOCH,
                each(
                        DESCRIBE,
                        OffsetForLeaderEpochRequestData::topics,
                        unless(CLUSTER_ACTION, topic(each -> each.topic())),
                        OffsetForLeaderEpochResponseData::topics));
        row(
                ApiKeys.DELETE_RECORDS,
                each(
                        DELETE,
                        DeleteRecordsRequestData::topics,
                        topic(each -> each.name()),
                        DeleteRecordsResponseData::topics));
        row(
                ApiKeys.DESCRIBE_PRODUCERS,
                each(
                        READ,
                        DescribeProducersRequestData::topics,
                        topic(each -> each.name()),
                        DescribeProducersResponseData::topics));
    }

    private void groups() {
        row(ApiKeys.FIND_COORDINATOR, CoordinatorNeeds.check());
        row(ApiKeys.JOIN_GROUP, needs(READ, group(JoinGroupRequestData::groupId)));
        row(ApiKeys.SYNC_GROUP, needs(READ, group(SyncGroupRequestData::groupId)));
        row(ApiKeys.HEARTBEAT, needs(READ, group(HeartbeatRequestData::groupId)));
        row(ApiKeys.LEAVE_GROUP, needs(READ, group(LeaveGroupRequestData::groupId)));
        row(ApiKeys.CONSUMER_GROUP_HEARTBEAT, ConsumerGroupNeeds.heartbeat());
        row(
                ApiKeys.OFFSET_COMMIT,
                all(
                        needs(READ, group(OffsetCommitRequestData::groupId)),
                        each(
                                READ,
                                OffsetCommitRequestData::topics,
                                topic(each -> each.name(), each -> each.topicId()),
                                OffsetCommitResponseData::topics)));
        row(ApiKeys.OFFSET_FETCH, OffsetFetchNeeds.check());
        row(ApiKeys.OFFSET_DELETE, OffsetDeleteNeeds.check());
        row(
                ApiKeys.LIST_GROUPS,
                shows(
                        DESCRIBE,
                        ListGroupsResponseData::groups,
                        unless(DESCRIBE, group(each -> each.groupId()))));
        row(
                ApiKeys.DESCRIBE_GROUPS,
                all(
                        each(
                                DESCRIBE,
                                DescribeGroupsRequestData::groups,
                                group(id -> id),
                                DescribeGroupsResponseData::groups),
                        OperationBits.ofGroups()));
        row(ApiKeys.CONSUMER_GROUP_DESCRIBE, ConsumerGroupNeeds.describe());
        row(
                ApiKeys.DELETE_GROUPS,
                each(
                        DELETE,
                        DeleteGroupsRequestData::groupsNames,
                        group(id -> id),
                        DeleteGroupsResponseData::results));
    }

    private void transactions() {
        row(ApiKeys.INIT_PRODUCER_ID, ProducerIdNeeds.check());
        row(ApiKeys.ADD_PARTITIONS_TO_TXN, AddPartitionsNeeds.check());
        row(
                ApiKeys.ADD_OFFSETS_TO_TXN,
                all(
                        needs(WRITE, transactionalId(AddOffsetsToTxnRequestData::transactionalId)),
                        needs(READ, group(AddOffsetsToTxnRequestData::groupId))));
        row(
                ApiKeys.TXN_OFFSET_COMMIT,
                all(
                        needs(WRITE, transactionalId(TxnOffsetCommitRequestData::transactionalId)),
                        needs(READ, group(TxnOffsetCommitRequestData::groupId)),
                        each(
                                READ,
                                TxnOffsetCommitRequestData::topics,
                                topic(each -> each.name(), each -> each.topicId()),
                                TxnOffsetCommitResponseData::topics)));
        row(ApiKeys.END_TXN, needs(WRITE, transactionalId(EndTxnRequestData::transactionalId)));
        row(ApiKeys.WRITE_TXN_MARKERS, needs(CLUSTER_ACTION, unless(ALTER, cluster())));
        row(
                ApiKeys.DESCRIBE_TRANSACTIONS,
                all(
                        each(
                                DESCRIBE,
                                DescribeTransactionsRequestData::transactionalIds,
                                transactionalId(id -> id),
                                DescribeTransactionsResponseData::transactionStates),
                        TransactionTopics.shown()));
        row(
                ApiKeys.LIST_TRANSACTIONS,
                shows(
                        DESCRIBE,
                        ListTransactionsResponseData::transactionStates,
                        transactionalId(each -> each.transactionalId())));
    }

    private void topics(BooleanSupplier createsTopics) {
        row(ApiKeys.METADATA, MetadataNeeds.check(createsTopics));
        row(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, TopicPartitionsNeeds.check());
        row(ApiKeys.CREATE_TOPICS, CreateTopicsNeeds.check());
        row(ApiKeys.DELETE_TOPICS, DeleteTopicsNeeds.check());
        row(
                ApiKeys.CREATE_PARTITIONS,
                each(
                        ALTER,
                        CreatePartitionsRequestData::topics,
                        topic(each -> each.name()),
                        CreatePartitionsResponseData::results));
    }

    private void settings() {
        row(
                ApiKeys.DESCRIBE_CONFIGS,
                each(
                        DESCRIBE_CONFIGS,
                        DescribeConfigsRequestData::resources,
                        configured(each -> each.resourceType(), each -> each.resourceName()),
                        DescribeConfigsResponseData::results));
        row(
                ApiKeys.ALTER_CONFIGS,
                each(
                        ALTER_CONFIGS,
                        AlterConfigsRequestData::resources,
                        configured(each -> each.resourceType(), each -> each.resourceName()),
                        AlterConfigsResponseData::responses));
        row(
                ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                each(
                        ALTER_CONFIGS,
                        IncrementalAlterConfigsRequestData::resources,
                        configured(each -> each.resourceType(), each -> each.resourceName()),
                        IncrementalAlterConfigsResponseData::responses));
        row(ApiKeys.LIST_CONFIG_RESOURCES, needs(DESCRIBE_CONFIGS, cluster()));
        row(ApiKeys.DESCRIBE_CLIENT_QUOTAS, needs(DESCRIBE_CONFIGS, cluster()));
        row(ApiKeys.ALTER_CLIENT_QUOTAS, needs(ALTER_CONFIGS, cluster()));
    }

    private void security() {
        row(ApiKeys.API_VERSIONS, nothing());
        row(ApiKeys.SASL_HANDSHAKE, nothing());
        row(ApiKeys.SASL_AUTHENTICATE, nothing());
        row(ApiKeys.CREATE_DELEGATION_TOKEN, TokenNeeds.create());
        // The handlers verify that the client is the token's owner or one of its renewers.
        row(ApiKeys.RENEW_DELEGATION_TOKEN, nothing());
        row(ApiKeys.EXPIRE_DELEGATION_TOKEN, nothing());
        row(ApiKeys.DESCRIBE_DELEGATION_TOKEN, TokenNeeds.describe());
        row(ApiKeys.DESCRIBE_ACLS, needs(DESCRIBE, cluster()));
        row(ApiKeys.CREATE_ACLS, needs(ALTER, cluster()));
        row(ApiKeys.DELETE_ACLS, needs(ALTER, cluster()));
        row(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, needs(DESCRIBE, cluster()));
        row(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, needs(ALTER, cluster()));
    }

    private void operations() {
        row(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, nothing());
        row(ApiKeys.PUSH_TELEMETRY, nothing());
        row(ApiKeys.DESCRIBE_CLUSTER, OperationBits.ofCluster());
        row(ApiKeys.DESCRIBE_QUORUM, needs(DESCRIBE, cluster()));
        row(ApiKeys.DESCRIBE_LOG_DIRS, needs(DESCRIBE, cluster()));
        row(ApiKeys.ALTER_REPLICA_LOG_DIRS, needs(ALTER, cluster()));
        row(ApiKeys.ELECT_LEADERS, needs(ALTER, cluster(), ElectLeadersRefusal::of));
        row(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, needs(ALTER, cluster()));
        row(ApiKeys.LIST_PARTITION_REASSIGNMENTS, needs(DESCRIBE, cluster()));
        row(ApiKeys.UPDATE_FEATURES, needs(ALTER, cluster()));
        row(ApiKeys.UNREGISTER_BROKER, needs(ALTER, cluster()));
        row(ApiKeys.ADD_RAFT_VOTER, needs(ALTER, cluster()));
        row(ApiKeys.REMOVE_RAFT_VOTER, needs(ALTER, cluster()));
    }
}
