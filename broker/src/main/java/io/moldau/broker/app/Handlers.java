package io.moldau.broker.app;

import io.moldau.broker.access.Denials;
import io.moldau.broker.api.AddOffsetsToTxnHandler;
import io.moldau.broker.api.AddPartitionsToTxnHandler;
import io.moldau.broker.api.AddRaftVoterHandler;
import io.moldau.broker.api.AlterClientQuotasHandler;
import io.moldau.broker.api.AlterConfigsHandler;
import io.moldau.broker.api.AlterPartitionReassignmentsHandler;
import io.moldau.broker.api.AlterUserScramCredentialsHandler;
import io.moldau.broker.api.ApiVersionsHandler;
import io.moldau.broker.api.ClusterFeatures;
import io.moldau.broker.api.ConsumerGroupDescribeHandler;
import io.moldau.broker.api.ConsumerGroupHeartbeatHandler;
import io.moldau.broker.api.CoordinatorTopic;
import io.moldau.broker.api.CreateAclsHandler;
import io.moldau.broker.api.CreateDelegationTokenHandler;
import io.moldau.broker.api.CreatePartitionsHandler;
import io.moldau.broker.api.CreateTopicsHandler;
import io.moldau.broker.api.DeleteAclsHandler;
import io.moldau.broker.api.DeleteGroupsHandler;
import io.moldau.broker.api.DeleteRecordsHandler;
import io.moldau.broker.api.DeleteTopicsHandler;
import io.moldau.broker.api.DescribeAclsHandler;
import io.moldau.broker.api.DescribeClientQuotasHandler;
import io.moldau.broker.api.DescribeClusterHandler;
import io.moldau.broker.api.DescribeConfigsHandler;
import io.moldau.broker.api.DescribeDelegationTokenHandler;
import io.moldau.broker.api.DescribeGroupsHandler;
import io.moldau.broker.api.DescribeLogDirsHandler;
import io.moldau.broker.api.DescribeProducersHandler;
import io.moldau.broker.api.DescribeQuorumHandler;
import io.moldau.broker.api.DescribeTopicPartitionsHandler;
import io.moldau.broker.api.DescribeTransactionsHandler;
import io.moldau.broker.api.DescribeUserScramCredentialsHandler;
import io.moldau.broker.api.ElectLeadersHandler;
import io.moldau.broker.api.EndTxnHandler;
import io.moldau.broker.api.ExpireDelegationTokenHandler;
import io.moldau.broker.api.FetchHandler;
import io.moldau.broker.api.FindCoordinatorHandler;
import io.moldau.broker.api.GetTelemetrySubscriptionsHandler;
import io.moldau.broker.api.HeartbeatHandler;
import io.moldau.broker.api.IncrementalAlterConfigsHandler;
import io.moldau.broker.api.InitProducerIdHandler;
import io.moldau.broker.api.JoinGroupHandler;
import io.moldau.broker.api.LeaveGroupHandler;
import io.moldau.broker.api.ListConfigResourcesHandler;
import io.moldau.broker.api.ListGroupsHandler;
import io.moldau.broker.api.ListOffsetsHandler;
import io.moldau.broker.api.ListPartitionReassignmentsHandler;
import io.moldau.broker.api.ListTransactionsHandler;
import io.moldau.broker.api.LogDirs;
import io.moldau.broker.api.LogLevels;
import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.MetadataHandler;
import io.moldau.broker.api.NewTopics;
import io.moldau.broker.api.NodeAddresses;
import io.moldau.broker.api.OffsetCommitHandler;
import io.moldau.broker.api.OffsetDeleteHandler;
import io.moldau.broker.api.OffsetFetchHandler;
import io.moldau.broker.api.OffsetForLeaderEpochHandler;
import io.moldau.broker.api.Policies;
import io.moldau.broker.api.ProduceHandler;
import io.moldau.broker.api.ProducerIds;
import io.moldau.broker.api.PushTelemetryHandler;
import io.moldau.broker.api.RemoveRaftVoterHandler;
import io.moldau.broker.api.RenewDelegationTokenHandler;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.RequestRouter;
import io.moldau.broker.api.SaslAuthenticateHandler;
import io.moldau.broker.api.SaslHandshakeHandler;
import io.moldau.broker.api.SettingChanges;
import io.moldau.broker.api.SyncGroupHandler;
import io.moldau.broker.api.TokenRequests;
import io.moldau.broker.api.TxnOffsetCommitHandler;
import io.moldau.broker.api.UnregisterBrokerHandler;
import io.moldau.broker.api.UpdateFeaturesHandler;
import io.moldau.broker.api.Visibility;
import io.moldau.broker.api.VoterChanges;
import io.moldau.broker.api.WriteTxnMarkersHandler;
import io.moldau.broker.config.ConfigService;
import io.moldau.broker.fetch.FetchSessions;
import io.moldau.broker.fetch.NearestReplica;
import io.moldau.broker.group.GroupCoordinator;
import io.moldau.broker.limits.LimitedStore;
import io.moldau.broker.limits.RequestAdmission;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.telemetry.ClientTelemetry;
import io.moldau.broker.txn.TransactionCoordinator;
import io.moldau.broker.txn.TransactionGate;
import io.moldau.env.Clock;
import io.moldau.metadata.MetadataStore;
import io.moldau.quorum.MetadataQuorum;
import java.util.ArrayList;
import java.util.List;

/// Creates the handler of every API key that this node serves.
final class Handlers {
    private final ConfigService config;
    private final Clock clock;
    private final MetadataQuorum quorum;
    private final Partitions partitions;
    private final GroupCoordinator groups;
    private final VoterChanges voters;
    private final NodeAddresses addresses;
    private final MetadataStore store;
    private final MetadataAccess metadata;
    private final CoordinatorTopic groupsTopic;
    private final CoordinatorTopic transactionsTopic;
    private final TransactionCoordinator transactions;
    private final AccessWiring access;
    private final Policies policies;
    private final ClientSecurity security;
    private final ClientTelemetry telemetry;

    Handlers(
            ConfigService config,
            Clock clock,
            MetadataQuorum quorum,
            Partitions partitions,
            GroupCoordinator groups,
            TransactionCoordinator transactions,
            Visibility visibility,
            VoterChanges voters,
            ClientSecurity security,
            AccessPlugins plugins) {
        this.config = config;
        this.clock = clock;
        this.quorum = quorum;
        this.partitions = partitions;
        this.groups = groups;
        this.transactions = transactions;
        this.voters = voters;
        this.security = security;
        this.addresses = NodeAddresses.advertisedTo(partitions.nodeId());
        this.store = quorum;
        this.metadata = new MetadataAccess(new LimitedStore(quorum, config::current), visibility);
        plugins.configure(config.current());
        this.access = new AccessWiring(config, quorum, metadata, plugins.authorizer(), clock);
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
        handlers.addAll(settingHandlers());
        handlers.addAll(operationHandlers());
        handlers.add(new SaslHandshakeHandler());
        handlers.add(new SaslAuthenticateHandler());
        handlers.add(new DescribeUserScramCredentialsHandler(metadata));
        handlers.add(new AlterUserScramCredentialsHandler(metadata));
        handlers.addAll(tokenHandlers());
        handlers.addAll(accessHandlers());
        handlers.add(
                new ApiVersionsHandler(
                        handlers,
                        () -> ClusterFeatures.of(quorum.image()),
                        () -> quorum.image().clusterId(),
                        partitions.nodeId()));
        var admission = new RequestAdmission(quorum, groups::usage, config::current, clock);
        return new RequestRouter(access.inFrontOf(admission.inFrontOf(handlers)));
    }

    private List<RequestHandler<?, ?>> tokenHandlers() {
        var tokens = new TokenRequests(metadata, security.tokens(), config::current, clock);
        return List.of(
                new CreateDelegationTokenHandler(tokens),
                new RenewDelegationTokenHandler(tokens),
                new ExpireDelegationTokenHandler(tokens),
                new DescribeDelegationTokenHandler(tokens));
    }

    private List<RequestHandler<?, ?>> accessHandlers() {
        var control = access.acls();
        return List.of(
                new DescribeAclsHandler(control),
                new CreateAclsHandler(control),
                new DeleteAclsHandler(control));
    }

    /// Returns the recent authorization failures.
    Denials denials() {
        return access.denials();
    }

    /// Returns the metrics that clients push (KIP-714).
    ClientTelemetry telemetry() {
        return telemetry;
    }

    private List<RequestHandler<?, ?>> recordHandlers() {
        var broker = config.current();
        var sessions =
                new FetchSessions(
                        broker.getInt("max.incremental.fetch.session.cache.slots"),
                        broker.getInt("max.incremental.fetch.session.cache.partitions"),
                        clock);
        return List.of(
                new ProduceHandler(partitions, new TransactionGate(transactions), addresses),
                new FetchHandler(
                        partitions,
                        metadata,
                        sessions,
                        addresses,
                        broker.getInt("fetch.max.bytes"),
                        NearestReplica.named(broker.find("replica.selector.class").orElse("")),
                        access.readableTopics()),
                new ListOffsetsHandler(partitions),
                new DeleteRecordsHandler(partitions),
                new OffsetForLeaderEpochHandler(partitions));
    }

    private List<RequestHandler<?, ?>> topicHandlers() {
        var newTopics = new NewTopics(metadata, config::current, policies);
        return List.of(
                new MetadataHandler(
                        metadata, addresses, newTopics, List.of(groupsTopic, transactionsTopic)),
                new DescribeClusterHandler(metadata, addresses),
                new DescribeTopicPartitionsHandler(
                        metadata,
                        addresses,
                        config.current().getInt("max.request.partition.size.limit")),
                new CreateTopicsHandler(metadata, newTopics, config::current),
                new DeleteTopicsHandler(metadata, config::current),
                new CreatePartitionsHandler(metadata));
    }

    private List<RequestHandler<?, ?>> settingHandlers() {
        var levels = LogLevels.ofThisProcess();
        var changes =
                new SettingChanges(
                        partitions.nodeId(),
                        metadata,
                        config::current,
                        levels,
                        security::refusal,
                        policies);
        return List.of(
                new DescribeConfigsHandler(
                        partitions.nodeId(),
                        metadata,
                        config::current,
                        levels,
                        security.certificates()::terms),
                new AlterConfigsHandler(changes),
                new IncrementalAlterConfigsHandler(changes),
                new ListConfigResourcesHandler(metadata),
                new DescribeClientQuotasHandler(metadata),
                new AlterClientQuotasHandler(metadata));
    }

    private List<RequestHandler<?, ?>> operationHandlers() {
        return List.of(
                new GetTelemetrySubscriptionsHandler(telemetry),
                new PushTelemetryHandler(telemetry),
                new DescribeProducersHandler(partitions),
                new DescribeLogDirsHandler(LogDirs.of(partitions)),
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
                        new ProducerIds(partitions.nodeId(), metadata), transactions),
                new AddPartitionsToTxnHandler(transactions, metadata),
                new AddOffsetsToTxnHandler(transactions),
                new TxnOffsetCommitHandler(
                        groups,
                        store,
                        transactions,
                        () -> config.current().getInt("offset.metadata.max.bytes"),
                        clock),
                new EndTxnHandler(transactions),
                new WriteTxnMarkersHandler(partitions, transactions),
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
