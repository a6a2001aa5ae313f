package io.moldau.broker.admin.route;

import static io.moldau.broker.admin.route.Permission.onCluster;
import static io.moldau.broker.admin.route.Permission.onGroup;
import static io.moldau.broker.admin.route.Permission.onTopic;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.model.AccessModel.AclDecision;
import io.moldau.broker.admin.model.AccessModel.AclEntry;
import io.moldau.broker.admin.model.AccessModel.AlterQuotaRequest;
import io.moldau.broker.admin.model.AccessModel.CredentialChecks;
import io.moldau.broker.admin.model.AccessModel.CredentialMatches;
import io.moldau.broker.admin.model.AccessModel.Denial;
import io.moldau.broker.admin.model.AccessModel.ExplainAclRequest;
import io.moldau.broker.admin.model.AccessModel.Quota;
import io.moldau.broker.admin.model.AccessModel.SetPasswordRequest;
import io.moldau.broker.admin.model.AccessModel.UserRequest;
import io.moldau.broker.admin.model.AccessModel.UserSummary;
import io.moldau.broker.admin.model.BrokerConfigModel.AlterBrokerSettingsRequest;
import io.moldau.broker.admin.model.BrokerConfigModel.BrokerSetting;
import io.moldau.broker.admin.model.BrokerConfigModel.BrokerSettingsRequest;
import io.moldau.broker.admin.model.ClusterModel.BalancerSummary;
import io.moldau.broker.admin.model.ClusterModel.Client;
import io.moldau.broker.admin.model.ClusterModel.ClientUsage;
import io.moldau.broker.admin.model.ClusterModel.ClientUsageRequest;
import io.moldau.broker.admin.model.ClusterModel.ClusterRole;
import io.moldau.broker.admin.model.ClusterModel.InvalidProducer;
import io.moldau.broker.admin.model.ClusterModel.LinkSummary;
import io.moldau.broker.admin.model.ClusterModel.LinkTopic;
import io.moldau.broker.admin.model.ClusterModel.LinkTopicsRequest;
import io.moldau.broker.admin.model.ClusterModel.Move;
import io.moldau.broker.admin.model.ClusterModel.NodeRequest;
import io.moldau.broker.admin.model.ClusterModel.Overview;
import io.moldau.broker.admin.model.ClusterModel.PauseBalancerRequest;
import io.moldau.broker.admin.model.ClusterModel.RecentTraffic;
import io.moldau.broker.admin.model.ClusterModel.Transaction;
import io.moldau.broker.admin.model.ClusterModel.TransactionRequest;
import io.moldau.broker.admin.model.DeadLetterModel.DeadLetterList;
import io.moldau.broker.admin.model.DeadLetterModel.DeadLettersRequest;
import io.moldau.broker.admin.model.DeadLetterModel.RedriveRequest;
import io.moldau.broker.admin.model.DeadLetterModel.RedriveStep;
import io.moldau.broker.admin.model.DeadLetterModel.ResendPlan;
import io.moldau.broker.admin.model.DeadLetterModel.ResendPlanRequest;
import io.moldau.broker.admin.model.Empty;
import io.moldau.broker.admin.model.GroupModel.DeleteGroupRequest;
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
import io.moldau.broker.admin.model.LagModel.LagExplanation;
import io.moldau.broker.admin.model.Page;
import io.moldau.broker.admin.model.PageQuery;
import io.moldau.broker.admin.model.PositionModel.GroupPositions;
import io.moldau.broker.admin.model.PositionModel.PositionsRequest;
import io.moldau.broker.admin.model.RecordModel.ExportRequest;
import io.moldau.broker.admin.model.RecordModel.Idempotence;
import io.moldau.broker.admin.model.RecordModel.ProduceRecordRequest;
import io.moldau.broker.admin.model.RecordModel.Produced;
import io.moldau.broker.admin.model.RecordModel.ReadRecordsRequest;
import io.moldau.broker.admin.model.RecordModel.RecordPage;
import io.moldau.broker.admin.model.RecordModel.ResendRequest;
import io.moldau.broker.admin.model.SchemaModel.RegistryRead;
import io.moldau.broker.admin.model.SchemaModel.RegistryRequest;
import io.moldau.broker.admin.model.SchemaModel.SubjectDetail;
import io.moldau.broker.admin.model.SchemaModel.SubjectRequest;
import io.moldau.broker.admin.model.SchemaModel.SubjectSummary;
import io.moldau.broker.admin.model.SchemaModel.TopicSubjects;
import io.moldau.broker.admin.model.SessionModel.LoginRequest;
import io.moldau.broker.admin.model.SessionModel.PermissionsRequest;
import io.moldau.broker.admin.model.SessionModel.PermittedRoutes;
import io.moldau.broker.admin.model.SessionModel.Session;
import io.moldau.broker.admin.model.SettingsModel.BrokerSettingsPreviewRequest;
import io.moldau.broker.admin.model.SettingsModel.SettingsPreview;
import io.moldau.broker.admin.model.SettingsModel.TopicSettingsPreviewRequest;
import io.moldau.broker.admin.model.StrayModel.DiscardedRecords;
import io.moldau.broker.admin.model.StrayModel.StrayRecordPage;
import io.moldau.broker.admin.model.StrayModel.StrayRecordsRequest;
import io.moldau.broker.admin.model.StrayModel.TopicStray;
import io.moldau.broker.admin.model.TopicModel.AlterTopicConfigsRequest;
import io.moldau.broker.admin.model.TopicModel.CreatePartitionsRequest;
import io.moldau.broker.admin.model.TopicModel.CreateTopicRequest;
import io.moldau.broker.admin.model.TopicModel.DeleteTopicRequest;
import io.moldau.broker.admin.model.TopicModel.PartitionTiers;
import io.moldau.broker.admin.model.TopicModel.SegmentsRequest;
import io.moldau.broker.admin.model.TopicModel.StoreRequests;
import io.moldau.broker.admin.model.TopicModel.TopicConfig;
import io.moldau.broker.admin.model.TopicModel.TopicListRequest;
import io.moldau.broker.admin.model.TopicModel.TopicPartitionState;
import io.moldau.broker.admin.model.TopicModel.TopicProducer;
import io.moldau.broker.admin.model.TopicModel.TopicRequest;
import io.moldau.broker.admin.model.TopicModel.TopicSegment;
import io.moldau.broker.admin.model.TopicModel.TopicSummary;
import io.moldau.broker.admin.model.TopicModel.TopicsRequest;
import io.moldau.broker.admin.model.TopicModel.Trim;
import io.moldau.broker.admin.model.TopicModel.TrimRequest;
import io.moldau.broker.admin.model.TrashModel.DeletedTopic;
import io.moldau.broker.admin.model.TrashModel.DeletedTopicRequest;
import io.moldau.broker.admin.model.TrashModel.RestoreTopicRequest;
import io.moldau.broker.admin.model.TrashModel.TrashRetention;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// The route table of the admin API. `ApiDispatcher` has a handler for each route.
public final class ApiRoutes {
    public static final String PREFIX = "/api/v1";

    /// The response header with the URL-encoded id of the cluster that handled a request.
    public static final String CLUSTER_ID_HEADER = "X-Moldau-Cluster-Id";

    /// The response header that says why the data of a read may be out of date.
    public static final String STALE_HEADER = "X-Moldau-Stale";

    /// The optional request header with which a node recognizes a change that was sent twice.
    public static final String REQUEST_ID_HEADER = "X-Moldau-Request-Id";

    private static final List<ApiRoute<?, ?>> ALL = new ArrayList<>();
    private static final Permission DESCRIBE_CLUSTER =
            onCluster(DESCRIBE, ApiKeys.DESCRIBE_CLUSTER);

    public static final ApiRoute<Empty, Download> OPEN_API =
            route("GET /openapi.json", Empty.class, Download.class)
                    .summary("Returns the OpenAPI description")
                    .requires(new Permission.None());
    public static final ApiRoute<Empty, Session> SESSION =
            route("GET /session", Empty.class, Session.class)
                    .summary("Returns the client's principal and token")
                    .requires(new Permission.None());
    public static final ApiRoute<LoginRequest, Session> LOGIN =
            route("POST /session", LoginRequest.class, Session.class)
                    .summary("Authenticates and sets the session cookie")
                    .requires(new Permission.None());
    public static final ApiRoute<Empty, Empty> LOGOUT =
            route("DELETE /session", Empty.class, Empty.class)
                    .summary("Ends the session")
                    .requires(new Permission.ByHandler("Any user"));
    public static final ApiRoute<PermissionsRequest, PermittedRoutes> PERMISSIONS =
            route("GET /permissions", PermissionsRequest.class, PermittedRoutes.class)
                    .summary("Lists the routes that the user may call")
                    .requires(new Permission.ByHandler("Any user"));
    public static final ApiRoute<Empty, Overview> OVERVIEW =
            route("GET /cluster", Empty.class, Overview.class)
                    .summary("Returns the problems, nodes, disks and traffic")
                    .requires(DESCRIBE_CLUSTER);
    public static final ApiRoute<NodeRequest, Download> NODE_METRICS =
            route("GET /nodes/{node}/metrics", NodeRequest.class, Download.class)
                    .summary("Returns a node's metrics in the Prometheus format")
                    .requires(DESCRIBE_CLUSTER);
    public static final ApiRoute<Empty, RecentTraffic> TRAFFIC =
            route("GET /cluster/traffic", Empty.class, RecentTraffic.class)
                    .summary("Returns the traffic of the last hour")
                    .requires(DESCRIBE_CLUSTER);

    public static final ApiRoute<BrokerSettingsRequest, Page<BrokerSetting>> BROKER_CONFIGS =
            list("GET /cluster/configs", BrokerSettingsRequest.class, BrokerSetting.class)
                    .summary("Lists the settings of a node, or the cluster-wide ones")
                    .requires(onCluster(DESCRIBE_CONFIGS, ApiKeys.DESCRIBE_CONFIGS));

    public static final ApiRoute<AlterBrokerSettingsRequest, Empty> ALTER_BROKER_CONFIGS =
            route("PATCH /cluster/configs", AlterBrokerSettingsRequest.class, Empty.class)
                    .summary("Changes dynamic settings of a node, or cluster-wide")
                    .requires(onCluster(ALTER_CONFIGS, ApiKeys.INCREMENTAL_ALTER_CONFIGS));

    public static final ApiRoute<BrokerSettingsPreviewRequest, SettingsPreview>
            PREVIEW_BROKER_CONFIGS =
                    route(
                                    "GET /cluster/configs/preview",
                                    BrokerSettingsPreviewRequest.class,
                                    SettingsPreview.class)
                            .summary("Returns which records a change of these settings deletes")
                            .requires(onCluster(ALTER_CONFIGS, ApiKeys.INCREMENTAL_ALTER_CONFIGS));

    public static final ApiRoute<PageQuery, Page<Move>> MOVES =
            list("GET /moves", PageQuery.class, Move.class)
                    .summary("Lists the partitions that are being reassigned")
                    .requires(onCluster(DESCRIBE, ApiKeys.LIST_PARTITION_REASSIGNMENTS));
    public static final ApiRoute<Empty, BalancerSummary> BALANCER =
            route("GET /balancer", Empty.class, BalancerSummary.class)
                    .summary("Returns the balancer's state and progress")
                    .requires(DESCRIBE_CLUSTER);
    public static final ApiRoute<PauseBalancerRequest, Empty> PAUSE_BALANCER =
            route("PUT /balancer", PauseBalancerRequest.class, Empty.class)
                    .summary("Pauses or resumes the balancer")
                    .requires(new Permission.ByHandler("ALTER on the cluster"));
    public static final ApiRoute<Empty, ClusterRole> CLUSTER_ROLE =
            route("GET /cluster/role", Empty.class, ClusterRole.class)
                    .summary("Returns the cluster's role in a standby pair")
                    .requires(DESCRIBE_CLUSTER);
    public static final ApiRoute<PageQuery, Page<LinkSummary>> LINKS =
            list("GET /links", PageQuery.class, LinkSummary.class)
                    .summary("Lists the cluster links")
                    .requires(DESCRIBE_CLUSTER);
    public static final ApiRoute<LinkTopicsRequest, Page<LinkTopic>> LINK_TOPICS =
            list("GET /links/topics", LinkTopicsRequest.class, LinkTopic.class)
                    .summary("Lists the topics of the links with their state and lag")
                    .requires(DESCRIBE_CLUSTER);

    public static final ApiRoute<PageQuery, Page<Client>> CLIENTS =
            list("GET /clients", PageQuery.class, Client.class)
                    .summary("Lists the client connections")
                    .requires(DESCRIBE_CLUSTER);
    public static final ApiRoute<ClientUsageRequest, Page<ClientUsage>> CLIENT_USAGE =
            list("GET /clients/usage", ClientUsageRequest.class, ClientUsage.class)
                    .summary("Lists the clients that use the most thread time and memory")
                    .requires(DESCRIBE_CLUSTER);
    public static final ApiRoute<PageQuery, Page<InvalidProducer>> INVALID_PRODUCERS =
            list("GET /clients/invalid-producers", PageQuery.class, InvalidProducer.class)
                    .summary("Lists the clients whose records have failed schema validation")
                    .requires(DESCRIBE_CLUSTER);
    public static final ApiRoute<TopicsRequest, Page<TopicSummary>> TOPICS =
            list("GET /topics", TopicsRequest.class, TopicSummary.class)
                    .summary("Lists the topics")
                    .requires(new Permission.ByHandler("DESCRIBE on each topic"));
    public static final ApiRoute<CreateTopicRequest, Empty> CREATE_TOPIC =
            route("POST /topics", CreateTopicRequest.class, Empty.class)
                    .summary("Creates a topic")
                    .requires(new Permission.ByHandler("CREATE on the topic or the cluster"));
    public static final ApiRoute<TopicRequest, TopicSummary> TOPIC =
            route("GET /topics/{topic}", TopicRequest.class, TopicSummary.class)
                    .summary("Describes a topic")
                    .requires(onTopic(DESCRIBE, ApiKeys.METADATA));
    public static final ApiRoute<DeleteTopicRequest, Empty> DELETE_TOPIC =
            route("DELETE /topics/{topic}", DeleteTopicRequest.class, Empty.class)
                    .summary("Deletes a topic")
                    .requires(new Permission.ByHandler("DELETE on the topic"));
    public static final ApiRoute<TrimRequest, Trim> TRIM_TOPIC =
            route("POST /topics/{topic}/trim", TrimRequest.class, Trim.class)
                    .summary("Previews or executes the deletion of the records before a position")
                    .requires(onTopic(DELETE, ApiKeys.DELETE_RECORDS));

    public static final ApiRoute<PageQuery, Page<DeletedTopic>> TRASH =
            list("GET /trash", PageQuery.class, DeletedTopic.class)
                    .summary("Lists the deleted topics that can be restored, newest first")
                    .requires(new Permission.ByHandler("DESCRIBE on each topic"));
    public static final ApiRoute<TopicRequest, TrashRetention> TRASH_RETENTION =
            route("GET /trash/{topic}/retention", TopicRequest.class, TrashRetention.class)
                    .summary("Returns how long the topic stays in the trash if it is deleted now")
                    .requires(onTopic(DESCRIBE, ApiKeys.METADATA));
    public static final ApiRoute<RestoreTopicRequest, Empty> RESTORE_TOPIC =
            route("POST /trash/{topic}/restore", RestoreTopicRequest.class, Empty.class)
                    .summary("Restores a deleted topic")
                    .requires(new Permission.ByHandler("CREATE on the topic or the cluster"));
    public static final ApiRoute<DeletedTopicRequest, Empty> PURGE_TOPIC =
            route("DELETE /trash/{topic}", DeletedTopicRequest.class, Empty.class)
                    .summary("Removes a topic from the trash and deletes its records")
                    .requires(new Permission.ByHandler("DELETE on the topic"));
    public static final ApiRoute<TopicListRequest, Page<TopicPartitionState>> PARTITIONS =
            list(
                            "GET /topics/{topic}/partitions",
                            TopicListRequest.class,
                            TopicPartitionState.class)
                    .summary("Lists the partitions")
                    .requires(onTopic(DESCRIBE, ApiKeys.METADATA));
    public static final ApiRoute<CreatePartitionsRequest, Empty> CREATE_PARTITIONS =
            route("POST /topics/{topic}/partitions", CreatePartitionsRequest.class, Empty.class)
                    .summary("Adds partitions")
                    .requires(onTopic(ALTER, ApiKeys.CREATE_PARTITIONS));
    public static final ApiRoute<TopicListRequest, Page<TopicConfig>> TOPIC_CONFIGS =
            list("GET /topics/{topic}/configs", TopicListRequest.class, TopicConfig.class)
                    .summary("Lists the settings with their sources")
                    .requires(onTopic(DESCRIBE_CONFIGS, ApiKeys.DESCRIBE_CONFIGS));
    public static final ApiRoute<AlterTopicConfigsRequest, Empty> ALTER_TOPIC_CONFIGS =
            route("PATCH /topics/{topic}/configs", AlterTopicConfigsRequest.class, Empty.class)
                    .summary("Changes settings")
                    .requires(onTopic(ALTER_CONFIGS, ApiKeys.INCREMENTAL_ALTER_CONFIGS));
    public static final ApiRoute<TopicSettingsPreviewRequest, SettingsPreview>
            PREVIEW_TOPIC_CONFIGS =
                    route(
                                    "GET /topics/{topic}/configs/preview",
                                    TopicSettingsPreviewRequest.class,
                                    SettingsPreview.class)
                            .summary("Returns which records a change of settings deletes")
                            .requires(onTopic(ALTER_CONFIGS, ApiKeys.INCREMENTAL_ALTER_CONFIGS));
    public static final ApiRoute<TopicListRequest, Page<TopicProducer>> PRODUCERS =
            list("GET /topics/{topic}/producers", TopicListRequest.class, TopicProducer.class)
                    .summary("Lists the idempotent and transactional producers")
                    .requires(onTopic(READ, ApiKeys.DESCRIBE_PRODUCERS));
    public static final ApiRoute<SegmentsRequest, Page<TopicSegment>> SEGMENTS =
            list("GET /topics/{topic}/segments", SegmentsRequest.class, TopicSegment.class)
                    .summary("Lists the segments, and when each is deleted or compacted")
                    .requires(onTopic(DESCRIBE, ApiKeys.METADATA));
    public static final ApiRoute<TopicListRequest, Page<PartitionTiers>> TIERS =
            list("GET /topics/{topic}/tiers", TopicListRequest.class, PartitionTiers.class)
                    .summary("Lists the local and remote parts of a tiered topic's partitions")
                    .requires(onTopic(DESCRIBE, ApiKeys.METADATA));
    public static final ApiRoute<PageQuery, Page<StoreRequests>> STORE_REQUESTS =
            list("GET /store/requests", PageQuery.class, StoreRequests.class)
                    .summary("Counts each node's requests to the object store")
                    .requires(onCluster(DESCRIBE, ApiKeys.DESCRIBE_LOG_DIRS));
    public static final ApiRoute<ReadRecordsRequest, RecordPage> RECORDS =
            route("GET /topics/{topic}/records", ReadRecordsRequest.class, RecordPage.class)
                    .summary("Reads, searches or waits for records")
                    .requires(onTopic(READ, ApiKeys.FETCH));
    public static final ApiRoute<ExportRequest, Download> EXPORT =
            route("GET /topics/{topic}/export", ExportRequest.class, Download.class)
                    .summary("Returns records as JSON Lines or CSV")
                    .requires(onTopic(READ, ApiKeys.FETCH));
    public static final ApiRoute<TopicListRequest, Page<TopicStray>> STRAYS =
            list("GET /topics/{topic}/strays", TopicListRequest.class, TopicStray.class)
                    .summary(
                            "Lists the records that replicas have kept after an election that lost them, or saved for a failback or promotion")
                    .requires(onTopic(READ, ApiKeys.FETCH));
    public static final ApiRoute<StrayRecordsRequest, StrayRecordPage> STRAY_RECORDS =
            route(
                            "GET /topics/{topic}/strays/records",
                            StrayRecordsRequest.class,
                            StrayRecordPage.class)
                    .summary("Reads such records from one node")
                    .requires(onTopic(READ, ApiKeys.FETCH));
    public static final ApiRoute<TopicRequest, DiscardedRecords> DISCARD_SAVED =
            route("DELETE /topics/{topic}/strays", TopicRequest.class, DiscardedRecords.class)
                    .summary("Deletes the records that were saved for a failback or promotion")
                    .requires(onTopic(DELETE, ApiKeys.DELETE_RECORDS));
    public static final ApiRoute<TopicRequest, Idempotence> IDEMPOTENCE_TOKEN =
            route("POST /topics/{topic}/idempotence-token", TopicRequest.class, Idempotence.class)
                    .summary(
                            "Returns a token with which a repeated produce or resend stores one record")
                    .requires(onTopic(WRITE, ApiKeys.PRODUCE));
    public static final ApiRoute<ProduceRecordRequest, Produced> PRODUCE =
            route("POST /topics/{topic}/records", ProduceRecordRequest.class, Produced.class)
                    .summary("Produces a record")
                    .requires(onTopic(WRITE, ApiKeys.PRODUCE));
    public static final ApiRoute<ResendPlanRequest, ResendPlan> RESEND_PLAN =
            route("GET /topics/{topic}/resend", ResendPlanRequest.class, ResendPlan.class)
                    .summary(
                            "Returns what a resend produces; for a dead letter, needs READ on its origin")
                    .requires(onTopic(READ, ApiKeys.FETCH));

    public static final ApiRoute<ResendRequest, Produced> RESEND =
            route("POST /topics/{topic}/resend", ResendRequest.class, Produced.class)
                    .summary(
                            "Produces a stored record, or that of a dead letter, again; needs WRITE on the target")
                    .requires(onTopic(READ, ApiKeys.FETCH));
    public static final ApiRoute<GroupsRequest, Page<GroupSummary>> GROUPS =
            list("GET /groups", GroupsRequest.class, GroupSummary.class)
                    .summary("Lists the groups with their lag")
                    .requires(new Permission.ByHandler("DESCRIBE on each group"));
    public static final ApiRoute<GroupRequest, GroupDetail> GROUP =
            route("GET /groups/{group}", GroupRequest.class, GroupDetail.class)
                    .summary("Describes a group and its members")
                    .requires(onGroup(DESCRIBE, ApiKeys.DESCRIBE_GROUPS));
    public static final ApiRoute<DeleteGroupRequest, Empty> DELETE_GROUP =
            route("DELETE /groups/{group}", DeleteGroupRequest.class, Empty.class)
                    .summary("Deletes an empty group")
                    .requires(onGroup(DELETE, ApiKeys.DELETE_GROUPS));
    public static final ApiRoute<GroupListRequest, Page<GroupOffset>> GROUP_OFFSETS =
            list("GET /groups/{group}/offsets", GroupListRequest.class, GroupOffset.class)
                    .summary("Lists the offset and lag of each partition")
                    .requires(onGroup(DESCRIBE, ApiKeys.OFFSET_FETCH));
    public static final ApiRoute<GroupRequest, LagExplanation> LAG_EXPLANATION =
            route("GET /groups/{group}/lag", GroupRequest.class, LagExplanation.class)
                    .summary(
                            "Explains the lag: its causes, its last hour and each partition's member")
                    .requires(onGroup(DESCRIBE, ApiKeys.DESCRIBE_GROUPS));
    public static final ApiRoute<PositionsRequest, GroupPositions> POSITIONS =
            route("GET /groups/{group}/positions", PositionsRequest.class, GroupPositions.class)
                    .summary(
                            "Shows the records at which the group does not advance, for topics with READ, and whether they decode")
                    .requires(onGroup(DESCRIBE, ApiKeys.DESCRIBE_GROUPS));
    public static final ApiRoute<GroupListRequest, Page<Rebalance>> REBALANCES =
            list("GET /groups/{group}/rebalances", GroupListRequest.class, Rebalance.class)
                    .summary("Lists the rebalances with their causes, oldest first")
                    .requires(onGroup(DESCRIBE, ApiKeys.DESCRIBE_GROUPS));
    public static final ApiRoute<GroupListRequest, Page<OffsetSnapshot>> OFFSET_HISTORY =
            list("GET /groups/{group}/offset-history", GroupListRequest.class, OffsetSnapshot.class)
                    .summary("Lists the earlier offsets, oldest first")
                    .requires(onGroup(DESCRIBE, ApiKeys.OFFSET_FETCH));
    public static final ApiRoute<ResetOffsetsRequest, OffsetReset> RESET_OFFSETS =
            route("POST /groups/{group}/offset-reset", ResetOffsetsRequest.class, OffsetReset.class)
                    .summary("Previews or executes a reset; executing needs READ on the topics")
                    .requires(onGroup(READ, ApiKeys.OFFSET_COMMIT));
    public static final ApiRoute<DeadLettersRequest, DeadLetterList> DEAD_LETTERS =
            route(
                            "GET /groups/{group}/dead-letters",
                            DeadLettersRequest.class,
                            DeadLetterList.class)
                    .summary("Lists a share group's dead letters; needs READ on their topic")
                    .requires(onGroup(DESCRIBE_CONFIGS, ApiKeys.DESCRIBE_CONFIGS));

    public static final ApiRoute<RedriveRequest, RedriveStep> REDRIVE =
            route("POST /groups/{group}/redrive", RedriveRequest.class, RedriveStep.class)
                    .summary(
                            "Sends the records of the next dead letters back; needs READ and WRITE on the topics")
                    .requires(onGroup(DESCRIBE_CONFIGS, ApiKeys.DESCRIBE_CONFIGS));

    public static final ApiRoute<PageQuery, Page<Transaction>> TRANSACTIONS =
            list("GET /transactions", PageQuery.class, Transaction.class)
                    .summary("Lists the open transactions, oldest first")
                    .requires(new Permission.ByHandler("DESCRIBE on each transactional id"));
    public static final ApiRoute<TransactionRequest, Empty> ABORT_TRANSACTION =
            route("DELETE /transactions/{transactionalId}", TransactionRequest.class, Empty.class)
                    .summary("Aborts the open transaction and fences its producer")
                    .requires(
                            new Permission.Operation(
                                    WRITE,
                                    ResourceType.TRANSACTIONAL_ID,
                                    "transactionalId",
                                    ApiKeys.INIT_PRODUCER_ID));
    public static final ApiRoute<PageQuery, Page<UserSummary>> USERS =
            list("GET /users", PageQuery.class, UserSummary.class)
                    .summary("Lists the SCRAM users")
                    .requires(onCluster(DESCRIBE, ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS));
    public static final ApiRoute<SetPasswordRequest, Empty> SET_PASSWORD =
            route("PUT /users/{user}", SetPasswordRequest.class, Empty.class)
                    .summary("Creates a user or changes the password")
                    .requires(onCluster(ALTER, ApiKeys.ALTER_USER_SCRAM_CREDENTIALS));
    public static final ApiRoute<CredentialChecks, CredentialMatches> CHECK_CREDENTIALS =
            route("POST /credential-checks", CredentialChecks.class, CredentialMatches.class)
                    .summary("Compares SCRAM credentials with the keys of expected passwords")
                    .requires(onCluster(ALTER, ApiKeys.ALTER_USER_SCRAM_CREDENTIALS));
    public static final ApiRoute<UserRequest, Empty> DELETE_USER =
            route("DELETE /users/{user}", UserRequest.class, Empty.class)
                    .summary("Deletes a user and its Allow ACLs")
                    .requires(onCluster(ALTER, ApiKeys.ALTER_USER_SCRAM_CREDENTIALS));
    public static final ApiRoute<PageQuery, Page<AclEntry>> ACLS =
            list("GET /acls", PageQuery.class, AclEntry.class)
                    .summary("Lists the ACLs")
                    .requires(onCluster(DESCRIBE, ApiKeys.DESCRIBE_ACLS));
    public static final ApiRoute<AclEntry, Empty> CREATE_ACL =
            route("POST /acls", AclEntry.class, Empty.class)
                    .summary("Creates an ACL")
                    .requires(onCluster(ALTER, ApiKeys.CREATE_ACLS));
    public static final ApiRoute<AclEntry, Empty> DELETE_ACL =
            route("DELETE /acls", AclEntry.class, Empty.class)
                    .summary("Deletes an ACL")
                    .requires(onCluster(ALTER, ApiKeys.DELETE_ACLS));
    public static final ApiRoute<ExplainAclRequest, AclDecision> EXPLAIN_ACL =
            route("GET /acls/explain", ExplainAclRequest.class, AclDecision.class)
                    .summary("Explains whether an operation is allowed")
                    .requires(onCluster(DESCRIBE, ApiKeys.DESCRIBE_ACLS));
    public static final ApiRoute<PageQuery, Page<Denial>> DENIALS =
            list("GET /acls/denials", PageQuery.class, Denial.class)
                    .summary("Lists the recent denials, newest first")
                    .requires(onCluster(DESCRIBE, ApiKeys.DESCRIBE_ACLS));
    public static final ApiRoute<PageQuery, Page<Quota>> QUOTAS =
            list("GET /quotas", PageQuery.class, Quota.class)
                    .summary("Lists the client quotas")
                    .requires(onCluster(DESCRIBE_CONFIGS, ApiKeys.DESCRIBE_CLIENT_QUOTAS));
    public static final ApiRoute<AlterQuotaRequest, Empty> ALTER_QUOTA =
            route("PATCH /quotas", AlterQuotaRequest.class, Empty.class)
                    .summary("Changes the quotas of an entity")
                    .requires(onCluster(ALTER_CONFIGS, ApiKeys.ALTER_CLIENT_QUOTAS));

    public static final ApiRoute<PageQuery, Page<SubjectSummary>> SUBJECTS =
            list("GET /schemas", PageQuery.class, SubjectSummary.class)
                    .summary("Lists the subjects of the schema registry")
                    .requires(new Permission.ByHandler("DESCRIBE on each subject's topic"));
    public static final ApiRoute<SubjectRequest, SubjectDetail> SUBJECT =
            route("GET /schemas/{subject}", SubjectRequest.class, SubjectDetail.class)
                    .summary(
                            "Returns a subject's versions, a schema and its difference from another")
                    .requires(new Permission.ByHandler("DESCRIBE on the subject's topic"));
    public static final ApiRoute<TopicRequest, TopicSubjects> TOPIC_SUBJECTS =
            route("GET /topics/{topic}/subjects", TopicRequest.class, TopicSubjects.class)
                    .summary(
                            "Returns the subjects of the topic's keys and values, and its schema validation")
                    .requires(onTopic(DESCRIBE, ApiKeys.METADATA));
    public static final ApiRoute<RegistryRead, Download> REGISTRY_READ =
            route("GET /registry", RegistryRead.class, Download.class)
                    .summary("Passes a GET request of Confluent's API to the schema registry")
                    .requires(new Permission.ByHandler("As for that request"));
    public static final ApiRoute<RegistryRequest, Download> REGISTRY_REQUEST =
            route("POST /registry", RegistryRequest.class, Download.class)
                    .summary("Passes any request of Confluent's API to the schema registry")
                    .requires(new Permission.ByHandler("As for that request"));

    private ApiRoutes() {}

    public static List<ApiRoute<?, ?>> all() {
        return Collections.unmodifiableList(ALL);
    }

    /// @param line the method and the path, such as `GET /topics`
    private static <Q, S> Draft<Q, S> route(String line, Class<Q> request, Class<S> response) {
        var type = response == Download.class ? null : JsonType.of(response);
        return new Draft<>(line, request, type, "");
    }

    /// Begins a route that responds with a [Page].
    private static <Q, T> Draft<Q, Page<T>> list(String line, Class<Q> request, Class<T> item) {
        return new Draft<>(line, request, JsonType.pageOf(item), "");
    }

    /// Only [#requires] returns the route and adds it to the table, so none lacks a permission.
    private record Draft<Q, S>(
            String line, Class<Q> request, JsonType.@Nullable Struct response, String text) {
        Draft<Q, S> summary(String summary) {
            return new Draft<>(line, request, response, summary);
        }

        ApiRoute<Q, S> requires(Permission permission) {
            var parts = line.split(" ", 2);
            var fields = JsonType.of(request);
            var route =
                    new ApiRoute<Q, S>(
                            parts[0], parts[1], request, fields, response, permission, text);
            ALL.add(route);
            return route;
        }
    }
}
