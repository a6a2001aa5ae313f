package io.moldau.broker.admin.route;

import io.moldau.broker.admin.model.AccessModel.AclDecision;
import io.moldau.broker.admin.model.AccessModel.AclEntry;
import io.moldau.broker.admin.model.AccessModel.AlterQuotaRequest;
import io.moldau.broker.admin.model.AccessModel.Denial;
import io.moldau.broker.admin.model.AccessModel.ExplainAclRequest;
import io.moldau.broker.admin.model.AccessModel.Quota;
import io.moldau.broker.admin.model.AccessModel.SetPasswordRequest;
import io.moldau.broker.admin.model.AccessModel.UserRequest;
import io.moldau.broker.admin.model.AccessModel.UserSummary;
import io.moldau.broker.admin.model.ClusterModel.BalancerSummary;
import io.moldau.broker.admin.model.ClusterModel.Client;
import io.moldau.broker.admin.model.ClusterModel.LinkSummary;
import io.moldau.broker.admin.model.ClusterModel.Move;
import io.moldau.broker.admin.model.ClusterModel.NodeRequest;
import io.moldau.broker.admin.model.ClusterModel.Overview;
import io.moldau.broker.admin.model.ClusterModel.PauseBalancerRequest;
import io.moldau.broker.admin.model.ClusterModel.Transaction;
import io.moldau.broker.admin.model.ClusterModel.TransactionRequest;
import io.moldau.broker.admin.model.Empty;
import io.moldau.broker.admin.model.GroupModel.GroupDetail;
import io.moldau.broker.admin.model.GroupModel.GroupListRequest;
import io.moldau.broker.admin.model.GroupModel.GroupOffset;
import io.moldau.broker.admin.model.GroupModel.GroupRequest;
import io.moldau.broker.admin.model.GroupModel.GroupSummary;
import io.moldau.broker.admin.model.GroupModel.GroupsRequest;
import io.moldau.broker.admin.model.GroupModel.OffsetReset;
import io.moldau.broker.admin.model.GroupModel.OffsetSnapshot;
import io.moldau.broker.admin.model.GroupModel.Rebalance;
import io.moldau.broker.admin.model.GroupModel.ResetOffsetsRequest;
import io.moldau.broker.admin.model.Page;
import io.moldau.broker.admin.model.PageQuery;
import io.moldau.broker.admin.model.RecordModel.ExportRequest;
import io.moldau.broker.admin.model.RecordModel.ProduceRecordRequest;
import io.moldau.broker.admin.model.RecordModel.Produced;
import io.moldau.broker.admin.model.RecordModel.ReadRecordsRequest;
import io.moldau.broker.admin.model.RecordModel.RecordPage;
import io.moldau.broker.admin.model.RecordModel.ResendRequest;
import io.moldau.broker.admin.model.SessionModel.LoginRequest;
import io.moldau.broker.admin.model.SessionModel.Session;
import io.moldau.broker.admin.model.TopicModel.AlterTopicConfigsRequest;
import io.moldau.broker.admin.model.TopicModel.CreatePartitionsRequest;
import io.moldau.broker.admin.model.TopicModel.CreateTopicRequest;
import io.moldau.broker.admin.model.TopicModel.SegmentsRequest;
import io.moldau.broker.admin.model.TopicModel.TopicConfig;
import io.moldau.broker.admin.model.TopicModel.TopicListRequest;
import io.moldau.broker.admin.model.TopicModel.TopicPartitionState;
import io.moldau.broker.admin.model.TopicModel.TopicProducer;
import io.moldau.broker.admin.model.TopicModel.TopicRequest;
import io.moldau.broker.admin.model.TopicModel.TopicSegment;
import io.moldau.broker.admin.model.TopicModel.TopicSummary;
import io.moldau.broker.admin.model.TopicModel.TopicsRequest;
import io.moldau.broker.admin.model.TrashModel.DeletedTopic;
import io.moldau.broker.admin.model.TrashModel.DeletedTopicRequest;
import io.moldau.broker.admin.model.TrashModel.TrashRetention;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;

/// The route table of the admin API. `ApiDispatcher` has a handler for each route.
public final class ApiRoutes {
    public static final String PREFIX = "/api/v1";

    /// The response header with the URL-encoded id of the cluster that handled a request.
    public static final String CLUSTER_ID_HEADER = "X-Moldau-Cluster-Id";

    private static final List<ApiRoute<?, ?>> ALL = new ArrayList<>();
    private static final Permission DESCRIBE_CLUSTER =
            Permission.onCluster(AclOperation.DESCRIBE, ApiKeys.DESCRIBE_CLUSTER);

    public static final ApiRoute<Empty, Download> OPEN_API =
            route(
                    "GET /openapi.json",
                    Empty.class,
                    Download.class,
                    new Permission.None(),
                    "Returns the OpenAPI description");
    public static final ApiRoute<Empty, Session> SESSION =
            route(
                    "GET /session",
                    Empty.class,
                    Session.class,
                    new Permission.None(),
                    "Returns the client's principal and token");
    public static final ApiRoute<LoginRequest, Session> LOGIN =
            route(
                    "POST /session",
                    LoginRequest.class,
                    Session.class,
                    new Permission.None(),
                    "Authenticates and sets the session cookie");
    public static final ApiRoute<Empty, Empty> LOGOUT =
            route(
                    "DELETE /session",
                    Empty.class,
                    Empty.class,
                    new Permission.ByHandler("Any user"),
                    "Ends the session");
    public static final ApiRoute<Empty, Overview> OVERVIEW =
            route(
                    "GET /cluster",
                    Empty.class,
                    Overview.class,
                    DESCRIBE_CLUSTER,
                    "Returns the problems, nodes, disks and traffic");
    public static final ApiRoute<NodeRequest, Download> NODE_METRICS =
            route(
                    "GET /nodes/{node}/metrics",
                    NodeRequest.class,
                    Download.class,
                    DESCRIBE_CLUSTER,
                    "Returns a node's metrics in the Prometheus format");
    public static final ApiRoute<PageQuery, Page<Move>> MOVES =
            list(
                    "GET /moves",
                    PageQuery.class,
                    Move.class,
                    Permission.onCluster(
                            AclOperation.DESCRIBE, ApiKeys.LIST_PARTITION_REASSIGNMENTS),
                    "Lists the partitions that are being reassigned");
    public static final ApiRoute<Empty, BalancerSummary> BALANCER =
            route(
                    "GET /balancer",
                    Empty.class,
                    BalancerSummary.class,
                    DESCRIBE_CLUSTER,
                    "Returns the balancer's state and progress");
    public static final ApiRoute<PauseBalancerRequest, Empty> PAUSE_BALANCER =
            route(
                    "PUT /balancer",
                    PauseBalancerRequest.class,
                    Empty.class,
                    Permission.onCluster(AclOperation.ALTER, ApiKeys.ENVELOPE),
                    "Pauses or resumes the balancer");
    public static final ApiRoute<PageQuery, Page<LinkSummary>> LINKS =
            list(
                    "GET /links",
                    PageQuery.class,
                    LinkSummary.class,
                    DESCRIBE_CLUSTER,
                    "Lists the cluster links");
    public static final ApiRoute<PageQuery, Page<Client>> CLIENTS =
            list(
                    "GET /clients",
                    PageQuery.class,
                    Client.class,
                    DESCRIBE_CLUSTER,
                    "Lists the client connections");
    public static final ApiRoute<TopicsRequest, Page<TopicSummary>> TOPICS =
            list(
                    "GET /topics",
                    TopicsRequest.class,
                    TopicSummary.class,
                    new Permission.ByHandler("DESCRIBE on each topic"),
                    "Lists the topics");
    public static final ApiRoute<CreateTopicRequest, Empty> CREATE_TOPIC =
            route(
                    "POST /topics",
                    CreateTopicRequest.class,
                    Empty.class,
                    new Permission.ByHandler("CREATE on the topic or the cluster"),
                    "Creates a topic");
    public static final ApiRoute<TopicRequest, TopicSummary> TOPIC =
            route(
                    "GET /topics/{topic}",
                    TopicRequest.class,
                    TopicSummary.class,
                    Permission.onTopic(AclOperation.DESCRIBE, ApiKeys.METADATA),
                    "Describes a topic");
    public static final ApiRoute<TopicRequest, Empty> DELETE_TOPIC =
            route(
                    "DELETE /topics/{topic}",
                    TopicRequest.class,
                    Empty.class,
                    new Permission.ByHandler("DELETE on the topic"),
                    "Deletes a topic");
    public static final ApiRoute<PageQuery, Page<DeletedTopic>> TRASH =
            list(
                    "GET /trash",
                    PageQuery.class,
                    DeletedTopic.class,
                    new Permission.ByHandler("DESCRIBE on each topic"),
                    "Lists the deleted topics that can be restored, newest first");
    public static final ApiRoute<TopicRequest, TrashRetention> TRASH_RETENTION =
            route(
                    "GET /trash/{topic}/retention",
                    TopicRequest.class,
                    TrashRetention.class,
                    Permission.onTopic(AclOperation.DESCRIBE, ApiKeys.METADATA),
                    "Returns how long the topic stays in the trash if it is deleted now");
    public static final ApiRoute<DeletedTopicRequest, Empty> RESTORE_TOPIC =
            route(
                    "POST /trash/{topic}/restore",
                    DeletedTopicRequest.class,
                    Empty.class,
                    new Permission.ByHandler("CREATE on the topic or the cluster"),
                    "Restores a deleted topic");
    public static final ApiRoute<DeletedTopicRequest, Empty> PURGE_TOPIC =
            route(
                    "DELETE /trash/{topic}",
                    DeletedTopicRequest.class,
                    Empty.class,
                    Permission.onTopic(AclOperation.DELETE, ApiKeys.DELETE_TOPICS),
                    "Removes a topic from the trash and deletes its records");
    public static final ApiRoute<TopicListRequest, Page<TopicPartitionState>> PARTITIONS =
            list(
                    "GET /topics/{topic}/partitions",
                    TopicListRequest.class,
                    TopicPartitionState.class,
                    Permission.onTopic(AclOperation.DESCRIBE, ApiKeys.METADATA),
                    "Lists the partitions");
    public static final ApiRoute<CreatePartitionsRequest, Empty> CREATE_PARTITIONS =
            route(
                    "POST /topics/{topic}/partitions",
                    CreatePartitionsRequest.class,
                    Empty.class,
                    Permission.onTopic(AclOperation.ALTER, ApiKeys.CREATE_PARTITIONS),
                    "Adds partitions");
    public static final ApiRoute<TopicListRequest, Page<TopicConfig>> TOPIC_CONFIGS =
            list(
                    "GET /topics/{topic}/configs",
                    TopicListRequest.class,
                    TopicConfig.class,
                    Permission.onTopic(AclOperation.DESCRIBE_CONFIGS, ApiKeys.DESCRIBE_CONFIGS),
                    "Lists the settings with their sources");
    public static final ApiRoute<AlterTopicConfigsRequest, Empty> ALTER_TOPIC_CONFIGS =
            route(
                    "PATCH /topics/{topic}/configs",
                    AlterTopicConfigsRequest.class,
                    Empty.class,
                    Permission.onTopic(
                            AclOperation.ALTER_CONFIGS, ApiKeys.INCREMENTAL_ALTER_CONFIGS),
                    "Changes settings");
    public static final ApiRoute<TopicListRequest, Page<TopicProducer>> PRODUCERS =
            list(
                    "GET /topics/{topic}/producers",
                    TopicListRequest.class,
                    TopicProducer.class,
                    Permission.onTopic(AclOperation.READ, ApiKeys.DESCRIBE_PRODUCERS),
                    "Lists the idempotent and transactional producers");
    public static final ApiRoute<SegmentsRequest, Page<TopicSegment>> SEGMENTS =
            list(
                    "GET /topics/{topic}/segments",
                    SegmentsRequest.class,
                    TopicSegment.class,
                    Permission.onTopic(AclOperation.DESCRIBE, ApiKeys.METADATA),
                    "Lists the segments, and when each is deleted or compacted");
    public static final ApiRoute<ReadRecordsRequest, RecordPage> RECORDS =
            route(
                    "GET /topics/{topic}/records",
                    ReadRecordsRequest.class,
                    RecordPage.class,
                    Permission.onTopic(AclOperation.READ, ApiKeys.FETCH),
                    "Reads, searches or waits for records");
    public static final ApiRoute<ExportRequest, Download> EXPORT =
            route(
                    "GET /topics/{topic}/export",
                    ExportRequest.class,
                    Download.class,
                    Permission.onTopic(AclOperation.READ, ApiKeys.FETCH),
                    "Returns records as JSON Lines or CSV");
    public static final ApiRoute<ProduceRecordRequest, Produced> PRODUCE =
            route(
                    "POST /topics/{topic}/records",
                    ProduceRecordRequest.class,
                    Produced.class,
                    Permission.onTopic(AclOperation.WRITE, ApiKeys.PRODUCE),
                    "Produces a record");
    public static final ApiRoute<ResendRequest, Produced> RESEND =
            route(
                    "POST /topics/{topic}/resend",
                    ResendRequest.class,
                    Produced.class,
                    Permission.onTopic(AclOperation.READ, ApiKeys.FETCH),
                    "Produces a stored record again; needs WRITE on the target");
    public static final ApiRoute<GroupsRequest, Page<GroupSummary>> GROUPS =
            list(
                    "GET /groups",
                    GroupsRequest.class,
                    GroupSummary.class,
                    new Permission.ByHandler("DESCRIBE on each group"),
                    "Lists the groups with their lag");
    public static final ApiRoute<GroupRequest, GroupDetail> GROUP =
            route(
                    "GET /groups/{group}",
                    GroupRequest.class,
                    GroupDetail.class,
                    Permission.onGroup(AclOperation.DESCRIBE, ApiKeys.DESCRIBE_GROUPS),
                    "Describes a group and its members");
    public static final ApiRoute<GroupRequest, Empty> DELETE_GROUP =
            route(
                    "DELETE /groups/{group}",
                    GroupRequest.class,
                    Empty.class,
                    Permission.onGroup(AclOperation.DELETE, ApiKeys.DELETE_GROUPS),
                    "Deletes an empty group");
    public static final ApiRoute<GroupListRequest, Page<GroupOffset>> GROUP_OFFSETS =
            list(
                    "GET /groups/{group}/offsets",
                    GroupListRequest.class,
                    GroupOffset.class,
                    Permission.onGroup(AclOperation.DESCRIBE, ApiKeys.OFFSET_FETCH),
                    "Lists the offset and lag of each partition");
    public static final ApiRoute<GroupListRequest, Page<Rebalance>> REBALANCES =
            list(
                    "GET /groups/{group}/rebalances",
                    GroupListRequest.class,
                    Rebalance.class,
                    Permission.onGroup(AclOperation.DESCRIBE, ApiKeys.DESCRIBE_GROUPS),
                    "Lists the rebalances with their causes, oldest first");
    public static final ApiRoute<GroupListRequest, Page<OffsetSnapshot>> OFFSET_HISTORY =
            list(
                    "GET /groups/{group}/offset-history",
                    GroupListRequest.class,
                    OffsetSnapshot.class,
                    Permission.onGroup(AclOperation.DESCRIBE, ApiKeys.OFFSET_FETCH),
                    "Lists the earlier offsets, oldest first");
    public static final ApiRoute<ResetOffsetsRequest, OffsetReset> RESET_OFFSETS =
            route(
                    "POST /groups/{group}/offset-reset",
                    ResetOffsetsRequest.class,
                    OffsetReset.class,
                    Permission.onGroup(AclOperation.READ, ApiKeys.OFFSET_COMMIT),
                    "Previews or executes a reset; executing needs READ on the topics");
    public static final ApiRoute<PageQuery, Page<Transaction>> TRANSACTIONS =
            list(
                    "GET /transactions",
                    PageQuery.class,
                    Transaction.class,
                    new Permission.ByHandler("DESCRIBE on each transactional id"),
                    "Lists the open transactions, oldest first");
    public static final ApiRoute<TransactionRequest, Empty> ABORT_TRANSACTION =
            route(
                    "DELETE /transactions/{transactionalId}",
                    TransactionRequest.class,
                    Empty.class,
                    new Permission.Operation(
                            AclOperation.WRITE,
                            ResourceType.TRANSACTIONAL_ID,
                            "transactionalId",
                            ApiKeys.INIT_PRODUCER_ID),
                    "Aborts the open transaction and fences its producer");
    public static final ApiRoute<PageQuery, Page<UserSummary>> USERS =
            list(
                    "GET /users",
                    PageQuery.class,
                    UserSummary.class,
                    Permission.onCluster(
                            AclOperation.DESCRIBE, ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS),
                    "Lists the SCRAM users");
    public static final ApiRoute<SetPasswordRequest, Empty> SET_PASSWORD =
            route(
                    "PUT /users/{user}",
                    SetPasswordRequest.class,
                    Empty.class,
                    Permission.onCluster(AclOperation.ALTER, ApiKeys.ALTER_USER_SCRAM_CREDENTIALS),
                    "Creates a user or changes the password");
    public static final ApiRoute<UserRequest, Empty> DELETE_USER =
            route(
                    "DELETE /users/{user}",
                    UserRequest.class,
                    Empty.class,
                    Permission.onCluster(AclOperation.ALTER, ApiKeys.ALTER_USER_SCRAM_CREDENTIALS),
                    "Deletes a user");
    public static final ApiRoute<PageQuery, Page<AclEntry>> ACLS =
            list(
                    "GET /acls",
                    PageQuery.class,
                    AclEntry.class,
                    Permission.onCluster(AclOperation.DESCRIBE, ApiKeys.DESCRIBE_ACLS),
                    "Lists the ACLs");
    public static final ApiRoute<AclEntry, Empty> CREATE_ACL =
            route(
                    "POST /acls",
                    AclEntry.class,
                    Empty.class,
                    Permission.onCluster(AclOperation.ALTER, ApiKeys.CREATE_ACLS),
                    "Creates an ACL");
    public static final ApiRoute<AclEntry, Empty> DELETE_ACL =
            route(
                    "DELETE /acls",
                    AclEntry.class,
                    Empty.class,
                    Permission.onCluster(AclOperation.ALTER, ApiKeys.DELETE_ACLS),
                    "Deletes an ACL");
    public static final ApiRoute<ExplainAclRequest, AclDecision> EXPLAIN_ACL =
            route(
                    "GET /acls/explain",
                    ExplainAclRequest.class,
                    AclDecision.class,
                    Permission.onCluster(AclOperation.DESCRIBE, ApiKeys.DESCRIBE_ACLS),
                    "Explains whether an operation is allowed");
    public static final ApiRoute<PageQuery, Page<Denial>> DENIALS =
            list(
                    "GET /acls/denials",
                    PageQuery.class,
                    Denial.class,
                    Permission.onCluster(AclOperation.DESCRIBE, ApiKeys.DESCRIBE_ACLS),
                    "Lists the recent denials, newest first");
    public static final ApiRoute<PageQuery, Page<Quota>> QUOTAS =
            list(
                    "GET /quotas",
                    PageQuery.class,
                    Quota.class,
                    Permission.onCluster(
                            AclOperation.DESCRIBE_CONFIGS, ApiKeys.DESCRIBE_CLIENT_QUOTAS),
                    "Lists the client quotas");
    public static final ApiRoute<AlterQuotaRequest, Empty> ALTER_QUOTA =
            route(
                    "PATCH /quotas",
                    AlterQuotaRequest.class,
                    Empty.class,
                    Permission.onCluster(AclOperation.ALTER_CONFIGS, ApiKeys.ALTER_CLIENT_QUOTAS),
                    "Changes the quotas of an entity");

    private ApiRoutes() {}

    public static List<ApiRoute<?, ?>> all() {
        return Collections.unmodifiableList(ALL);
    }

    private static <Q, S> ApiRoute<Q, S> route(
            String line,
            Class<Q> request,
            Class<S> response,
            Permission permission,
            String summary) {
        return add(ApiRoute.of(line, request, response, permission, summary));
    }

    private static <Q, T> ApiRoute<Q, Page<T>> list(
            String line, Class<Q> request, Class<T> item, Permission permission, String summary) {
        return add(ApiRoute.list(line, request, item, permission, summary));
    }

    private static <Q, S> ApiRoute<Q, S> add(ApiRoute<Q, S> route) {
        ALL.add(route);
        return route;
    }
}
