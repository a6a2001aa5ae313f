package io.moldau.broker.app;

import io.moldau.broker.access.RecentDenials;
import io.moldau.broker.api.AdminPolicies;
import io.moldau.broker.api.CoordinatorTopic;
import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.MetadataPropagation;
import io.moldau.broker.api.NodeAddresses;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.RequestRouter;
import io.moldau.broker.api.cluster.AddRaftVoterHandler;
import io.moldau.broker.api.cluster.ApiVersionsHandler;
import io.moldau.broker.api.cluster.ClusterFeatures;
import io.moldau.broker.api.cluster.DescribeClusterHandler;
import io.moldau.broker.api.cluster.DescribeLogDirsHandler;
import io.moldau.broker.api.cluster.DescribeQuorumHandler;
import io.moldau.broker.api.cluster.GetTelemetrySubscriptionsHandler;
import io.moldau.broker.api.cluster.LogDirs;
import io.moldau.broker.api.cluster.PushTelemetryHandler;
import io.moldau.broker.api.cluster.RemoveRaftVoterHandler;
import io.moldau.broker.api.cluster.UnregisterBrokerHandler;
import io.moldau.broker.api.cluster.UpdateFeaturesHandler;
import io.moldau.broker.api.cluster.VoterChanges;
import io.moldau.broker.api.config.AlterClientQuotasHandler;
import io.moldau.broker.api.config.AlterConfigsHandler;
import io.moldau.broker.api.config.ConfigAdminManager;
import io.moldau.broker.api.config.DescribeClientQuotasHandler;
import io.moldau.broker.api.config.DescribeConfigsHandler;
import io.moldau.broker.api.config.IncrementalAlterConfigsHandler;
import io.moldau.broker.api.config.ListConfigResourcesHandler;
import io.moldau.broker.api.config.LogLevels;
import io.moldau.broker.api.group.ConsumerGroupDescribeHandler;
import io.moldau.broker.api.group.ConsumerGroupHeartbeatHandler;
import io.moldau.broker.api.group.DeleteGroupsHandler;
import io.moldau.broker.api.group.DescribeGroupsHandler;
import io.moldau.broker.api.group.FindCoordinatorHandler;
import io.moldau.broker.api.group.HeartbeatHandler;
import io.moldau.broker.api.group.JoinGroupHandler;
import io.moldau.broker.api.group.LeaveGroupHandler;
import io.moldau.broker.api.group.ListGroupsHandler;
import io.moldau.broker.api.group.OffsetCommitHandler;
import io.moldau.broker.api.group.OffsetDeleteHandler;
import io.moldau.broker.api.group.OffsetFetchHandler;
import io.moldau.broker.api.group.SyncGroupHandler;
import io.moldau.broker.api.records.DeleteRecordsHandler;
import io.moldau.broker.api.records.DescribeProducersHandler;
import io.moldau.broker.api.records.FetchHandler;
import io.moldau.broker.api.records.ListOffsetsHandler;
import io.moldau.broker.api.records.OffsetForLeaderEpochHandler;
import io.moldau.broker.api.records.ProduceHandler;
import io.moldau.broker.api.security.AlterUserScramCredentialsHandler;
import io.moldau.broker.api.security.CreateAclsHandler;
import io.moldau.broker.api.security.CreateDelegationTokenHandler;
import io.moldau.broker.api.security.DelegationTokenOperations;
import io.moldau.broker.api.security.DeleteAclsHandler;
import io.moldau.broker.api.security.DescribeAclsHandler;
import io.moldau.broker.api.security.DescribeDelegationTokenHandler;
import io.moldau.broker.api.security.DescribeUserScramCredentialsHandler;
import io.moldau.broker.api.security.ExpireDelegationTokenHandler;
import io.moldau.broker.api.security.RenewDelegationTokenHandler;
import io.moldau.broker.api.security.SaslAuthenticateHandler;
import io.moldau.broker.api.security.SaslHandshakeHandler;
import io.moldau.broker.api.topic.AlterPartitionReassignmentsHandler;
import io.moldau.broker.api.topic.CreatePartitionsHandler;
import io.moldau.broker.api.topic.CreateTopicsHandler;
import io.moldau.broker.api.topic.DeleteTopicsHandler;
import io.moldau.broker.api.topic.DescribeTopicPartitionsHandler;
import io.moldau.broker.api.topic.ElectLeadersHandler;
import io.moldau.broker.api.topic.ListPartitionReassignmentsHandler;
import io.moldau.broker.api.topic.MetadataHandler;
import io.moldau.broker.api.topic.TopicCreator;
import io.moldau.broker.api.txn.AddOffsetsToTxnHandler;
import io.moldau.broker.api.txn.AddPartitionsToTxnHandler;
import io.moldau.broker.api.txn.DescribeTransactionsHandler;
import io.moldau.broker.api.txn.EndTxnHandler;
import io.moldau.broker.api.txn.InitProducerIdHandler;
import io.moldau.broker.api.txn.ListTransactionsHandler;
import io.moldau.broker.api.txn.ProducerIdManager;
import io.moldau.broker.api.txn.TxnOffsetCommitHandler;
import io.moldau.broker.api.txn.WriteTxnMarkersHandler;
import io.moldau.broker.config.ConfigService;
import io.moldau.broker.fetch.FetchSessionCache;
import io.moldau.broker.fetch.ReadReplicaSelector;
import io.moldau.broker.group.GroupCoordinator;
import io.moldau.broker.limits.LimitedStore;
import io.moldau.broker.limits.RequestAdmission;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.telemetry.ClientTelemetry;
import io.moldau.broker.txn.TransactionCoordinator;
import io.moldau.broker.txn.TxnPartitionVerifier;
import io.moldau.env.Clock;
import io.moldau.metadata.MetadataStore;
import io.moldau.quorum.MetadataQuorum;
import java.util.ArrayList;
import java.util.List;

/// Creates the handler of every API key that this node serves.
final class RequestHandlers {
    private final ConfigService config;
    private final Clock clock;
    private final MetadataQuorum quorum;
    private final ReplicaManager replicaManager;
    private final GroupCoordinator groups;
    private final VoterChanges voters;
    private final NodeAddresses addresses;
    private final MetadataStore store;
    private final MetadataAccess metadata;
    private final CoordinatorTopic groupsTopic;
    private final CoordinatorTopic transactionsTopic;
    private final TransactionCoordinator transactions;
    private final AuthorizationSetup access;
    private final AdminPolicies policies;
    private final ClientSecurity security;
    private final ClientTelemetry telemetry;

    RequestHandlers(
            ConfigService config,
            Clock clock,
            MetadataQuorum quorum,
            ReplicaManager replicaManager,
            GroupCoordinator groups,
            TransactionCoordinator transactions,
            MetadataPropagation propagation,
            VoterChanges voters,
            ClientSecurity security,
            AccessPlugins plugins) {
        this.config = config;
        this.clock = clock;
        this.quorum = quorum;
        this.replicaManager = replicaManager;
        this.groups = groups;
        this.transactions = transactions;
        this.voters = voters;
        this.security = security;
        this.addresses = NodeAddresses.advertised(replicaManager.nodeId());
        this.store = quorum;
        this.metadata = new MetadataAccess(new LimitedStore(quorum, config::current), propagation);
        plugins.configure(config.current());
        this.access = new AuthorizationSetup(config, quorum, metadata, plugins.authorizer(), clock);
        this.policies = plugins.policies();
        this.telemetry = new ClientTelemetry(clock, config.current().getInt("telemetry.max.bytes"));
        quorum.follow(telemetry::start, telemetry);
        this.groupsTopic = CoordinatorTopic.ofGroups(metadata, config::current, policies);
        this.transactionsTopic =
                CoordinatorTopic.ofTransactions(metadata, config::current, policies);
    }

    RequestRouter router() {
        List<RequestHandler<?, ?>> handlers = new ArrayList<>();
        handlers.addAll(recordHandlers());
        handlers.addAll(groupHandlers());
        handlers.addAll(transactionHandlers());
        handlers.addAll(topicHandlers());
        handlers.addAll(configHandlers());
        handlers.addAll(operationHandlers());
        handlers.add(new SaslHandshakeHandler());
        handlers.add(new SaslAuthenticateHandler());
        handlers.add(new DescribeUserScramCredentialsHandler(metadata));
        handlers.add(new AlterUserScramCredentialsHandler(metadata));
        handlers.addAll(tokenHandlers());
        handlers.addAll(aclHandlers());
        handlers.add(
                new ApiVersionsHandler(
                        handlers,
                        () -> ClusterFeatures.of(quorum.image()),
                        () -> quorum.image().clusterId(),
                        replicaManager.nodeId()));
        var admission = new RequestAdmission(quorum, groups::usage, config::current, clock);
        return new RequestRouter(access.wrap(admission.wrap(handlers)));
    }

    private List<RequestHandler<?, ?>> tokenHandlers() {
        var tokens =
                new DelegationTokenOperations(metadata, security.tokens(), config::current, clock);
        return List.of(
                new CreateDelegationTokenHandler(tokens),
                new RenewDelegationTokenHandler(tokens),
                new ExpireDelegationTokenHandler(tokens),
                new DescribeDelegationTokenHandler(tokens));
    }

    private List<RequestHandler<?, ?>> aclHandlers() {
        var acls = access.acls();
        return List.of(
                new DescribeAclsHandler(acls),
                new CreateAclsHandler(acls),
                new DeleteAclsHandler(acls));
    }

    /// Returns the recent authorization failures.
    RecentDenials denials() {
        return access.denials();
    }

    /// Returns the metrics that clients push (KIP-714).
    ClientTelemetry telemetry() {
        return telemetry;
    }

    private List<RequestHandler<?, ?>> recordHandlers() {
        var broker = config.current();
        var sessions =
                new FetchSessionCache(
                        broker.getInt("max.incremental.fetch.session.cache.slots"),
                        broker.getInt("max.incremental.fetch.session.cache.partitions"),
                        clock);
        return List.of(
                new ProduceHandler(
                        replicaManager, new TxnPartitionVerifier(transactions), addresses),
                new FetchHandler(
                        replicaManager,
                        metadata,
                        sessions,
                        addresses,
                        broker.getInt("fetch.max.bytes"),
                        ReadReplicaSelector.forClassName(
                                broker.find("replica.selector.class").orElse("")),
                        access.readableTopics()),
                new ListOffsetsHandler(replicaManager),
                new DeleteRecordsHandler(replicaManager),
                new OffsetForLeaderEpochHandler(replicaManager));
    }

    private List<RequestHandler<?, ?>> topicHandlers() {
        var topicCreator = new TopicCreator(metadata, config::current, policies);
        return List.of(
                new MetadataHandler(
                        metadata, addresses, topicCreator, List.of(groupsTopic, transactionsTopic)),
                new DescribeClusterHandler(metadata, addresses),
                new DescribeTopicPartitionsHandler(
                        metadata,
                        addresses,
                        config.current().getInt("max.request.partition.size.limit")),
                new CreateTopicsHandler(metadata, topicCreator, config::current),
                new DeleteTopicsHandler(metadata, config::current),
                new CreatePartitionsHandler(metadata));
    }

    private List<RequestHandler<?, ?>> configHandlers() {
        var levels = LogLevels.ofThisProcess();
        var configManager =
                new ConfigAdminManager(
                        replicaManager.nodeId(),
                        metadata,
                        config::current,
                        levels,
                        security::validationError,
                        policies);
        return List.of(
                new DescribeConfigsHandler(
                        replicaManager.nodeId(),
                        metadata,
                        config::current,
                        levels,
                        security.certificates()::validities),
                new AlterConfigsHandler(configManager),
                new IncrementalAlterConfigsHandler(configManager),
                new ListConfigResourcesHandler(metadata),
                new DescribeClientQuotasHandler(metadata),
                new AlterClientQuotasHandler(metadata));
    }

    private List<RequestHandler<?, ?>> operationHandlers() {
        return List.of(
                new GetTelemetrySubscriptionsHandler(telemetry),
                new PushTelemetryHandler(telemetry),
                new DescribeProducersHandler(replicaManager),
                new DescribeLogDirsHandler(LogDirs.of(replicaManager)),
                new DescribeQuorumHandler(metadata, quorum::describe, addresses),
                new AddRaftVoterHandler(metadata, voters),
                new RemoveRaftVoterHandler(metadata, voters),
                new UnregisterBrokerHandler(metadata, voters),
                new UpdateFeaturesHandler(metadata),
                new ElectLeadersHandler(metadata),
                new AlterPartitionReassignmentsHandler(metadata),
                new ListPartitionReassignmentsHandler(metadata));
    }

    private List<RequestHandler<?, ?>> transactionHandlers() {
        return List.of(
                new InitProducerIdHandler(
                        new ProducerIdManager(replicaManager.nodeId(), metadata), transactions),
                new AddPartitionsToTxnHandler(transactions, metadata),
                new AddOffsetsToTxnHandler(transactions),
                new TxnOffsetCommitHandler(
                        groups,
                        store,
                        transactions,
                        () -> config.current().getInt("offset.metadata.max.bytes"),
                        clock),
                new EndTxnHandler(transactions),
                new WriteTxnMarkersHandler(replicaManager, transactions),
                new DescribeTransactionsHandler(transactions, metadata),
                new ListTransactionsHandler(transactions, metadata, clock));
    }

    private List<RequestHandler<?, ?>> groupHandlers() {
        boolean hasConsumerProtocol =
                config.current()
                        .getList("group.coordinator.rebalance.protocols")
                        .contains("consumer");
        return List.of(
                new FindCoordinatorHandler(metadata, groupsTopic, transactionsTopic, addresses),
                new JoinGroupHandler(groups),
                new SyncGroupHandler(groups),
                new HeartbeatHandler(groups),
                new LeaveGroupHandler(groups),
                new ConsumerGroupHeartbeatHandler(
                        groups, hasConsumerProtocol, access::topicAuthorizer),
                new ConsumerGroupDescribeHandler(groups, store, hasConsumerProtocol),
                new OffsetCommitHandler(
                        groups,
                        store,
                        () -> config.current().getInt("offset.metadata.max.bytes"),
                        clock),
                new OffsetFetchHandler(groups, store),
                new OffsetDeleteHandler(groups, store),
                new ListGroupsHandler(groups),
                new DescribeGroupsHandler(groups),
                new DeleteGroupsHandler(groups));
    }
}
