package io.moldau.chaos.differential;

import static io.moldau.chaos.differential.AclGrant.cluster;
import static io.moldau.chaos.differential.AclGrant.group;
import static io.moldau.chaos.differential.AclGrant.topic;
import static io.moldau.chaos.differential.PermissionCase.needs;
import static org.apache.kafka.common.acl.AclOperation.ALL;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.READ;

import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/// The permission cases for admin requests about topics, settings and the cluster. They name a
/// resource that the client may access (`open`) and one that it may not (`shut`). An authorized
/// request changes nothing that later cases depend on.
final class AdminPermissionCases {
    private AdminPermissionCases() {}

    static List<PermissionCase> all() {
        return Stream.of(topics(), settings(), operations()).flatMap(List::stream).toList();
    }

    private static List<PermissionCase> topics() {
        return List.of(
                needs(0, new MetadataRequestData().setTopics(List.of()), topic(DESCRIBE, "shut")),
                needs(
                        0,
                        new MetadataRequestData()
                                .setTopics(List.of(new MetadataRequestTopic().setName("shut"))),
                        topic(DESCRIBE, "shut")),
                needs(
                        12,
                        ApiKeys.METADATA,
                        ids ->
                                new MetadataRequestData()
                                        .setTopics(
                                                List.of(
                                                        new MetadataRequestTopic().setName("shut"),
                                                        new MetadataRequestTopic()
                                                                .setName(null)
                                                                .setTopicId(ids.apply("open")))),
                        topic(DESCRIBE, "shut")),
                needs(9, metadata(false), topic(DESCRIBE, "shut"))
                        .or(cluster(DESCRIBE))
                        .or(cluster(ALL), topic(ALL, "shut")),
                needs(9, metadata(false, "open", "shut", "none"), topic(DESCRIBE, "shut"))
                        .or(topic(READ, "shut"))
                        .or(topic(DESCRIBE, "none")),
                needs(
                                9,
                                metadata(true, "open", "new"),
                                topic(DESCRIBE, "new"),
                                topic(CREATE, "new"))
                        .onlyDenied(),
                needs(
                        12,
                        ApiKeys.METADATA,
                        ids ->
                                new MetadataRequestData()
                                        .setTopics(
                                                PermissionCase.forBoth(name ->
                                                        new MetadataRequestTopic()
                                                                .setName(null)
                                                                .setTopicId(ids.apply(name)))),
                        topic(DESCRIBE, "shut")),
                needs(0, describeTopics("open", "shut", "none"), topic(DESCRIBE, "shut")),
                needs(0, describeTopics(), topic(DESCRIBE, "shut")),
                needs(7, createTopics(), topic(CREATE, "new"))
                        .or(cluster(CREATE))
                        .or(topic(CREATE, "new"), topic(DESCRIBE_CONFIGS, "new")),
                needs(
                                5,
                                new DeleteTopicsRequestData()
                                        .setTopicNames(List.of("shut", "none"))
                                        .setTimeoutMs(5_000),
                                topic(DESCRIBE, "shut"),
                                topic(DELETE, "none"),
                                topic(DELETE, "shut"))
                        .onlyDenied()
                        .onlyDenied(),
                needs(
                        5,
                        new DeleteTopicsRequestData()
                                .setTopicNames(List.of("none"))
                                .setTimeoutMs(5_000),
                        cluster(DELETE)),
                needs(
                                6,
                                ApiKeys.DELETE_TOPICS,
                                ids ->
                                        new DeleteTopicsRequestData()
                                                .setTopics(
                                                        List.of(
                                                                new DeleteTopicState()
                                                                        .setName(null)
                                                                        .setTopicId(
                                                                                ids.apply("shut")),
                                                                new DeleteTopicState()
                                                                        .setName(null)
                                                                        .setTopicId(
                                                                                ids.apply("none"))))
                                                .setTimeoutMs(5_000))
                        .or(topic(DESCRIBE, "shut")),
                needs(3, createPartitions(), topic(ALTER, "shut")));
    }

    private static MetadataRequestData metadata(boolean create, String... names) {
        return new MetadataRequestData()
                .setAllowAutoTopicCreation(create)
                .setIncludeClusterAuthorizedOperations(true)
                .setIncludeTopicAuthorizedOperations(true)
                .setTopics(
                        names.length == 0
                                ? null
                                : Stream.of(names)
                                        .map(name -> new MetadataRequestTopic().setName(name))
                                        .toList());
    }

    private static DescribeTopicPartitionsRequestData describeTopics(String... names) {
        return new DescribeTopicPartitionsRequestData()
                .setTopics(
                        Stream.of(names)
                                .map(name ->
                                        new DescribeTopicPartitionsRequestData.TopicRequest()
                                                .setName(name))
                                .toList());
    }

    private static CreateTopicsRequestData createTopics() {
        var request = new CreateTopicsRequestData().setValidateOnly(true).setTimeoutMs(5_000);
        request.topics()
                .add(
                        new CreatableTopic()
                                .setName("new")
                                .setNumPartitions(1)
                                .setReplicationFactor((short) 1));
        return request;
    }

    private static CreatePartitionsRequestData createPartitions() {
        var request = new CreatePartitionsRequestData().setValidateOnly(true).setTimeoutMs(5_000);
        AuthorizerTestCluster.NAMES.forEach(name ->
                request.topics()
                        .add(
                                new CreatePartitionsTopic()
                                        .setName(name)
                                        .setCount(2)
                                        .setAssignments(null)));
        return request;
    }

    private static List<PermissionCase> settings() {
        return List.of(
                needs(
                        4,
                        new DescribeConfigsRequestData()
                                .setResources(
                                        configResources((type, name) ->
                                                new DescribeConfigsResource()
                                                        .setResourceType(type)
                                                        .setResourceName(name)
                                                        .setConfigurationKeys(List.of("none")))),
                        topic(DESCRIBE_CONFIGS, "shut"),
                        group(DESCRIBE_CONFIGS, "shut"),
                        cluster(DESCRIBE_CONFIGS)),
                needs(1, alterConfigs(), topic(ALTER_CONFIGS, "shut"), cluster(ALTER_CONFIGS)),
                needs(
                        1,
                        incrementalAlterConfigs(),
                        topic(ALTER_CONFIGS, "shut"),
                        cluster(ALTER_CONFIGS)),
                needs(0, new ListConfigResourcesRequestData(), cluster(DESCRIBE_CONFIGS)),
                needs(
                        0,
                        new DescribeClientQuotasRequestData()
                                .setComponents(
                                        List.of(
                                                new ComponentData()
                                                        .setEntityType("user")
                                                        .setMatchType((byte) 2)
                                                        .setMatch(null))),
                        cluster(DESCRIBE_CONFIGS)),
                needs(
                        0,
                        new AlterClientQuotasRequestData().setValidateOnly(true),
                        cluster(ALTER_CONFIGS)),
                needs(
                        0,
                        new DescribeUserScramCredentialsRequestData()
                                .setUsers(List.of(new UserName().setName("nobody"))),
                        cluster(DESCRIBE)),
                needs(
                        0,
                        new AlterUserScramCredentialsRequestData()
                                .setDeletions(
                                        List.of(
                                                new ScramCredentialDeletion()
                                                        .setName("nobody")
                                                        .setMechanism((byte) 1))),
                        cluster(ALTER)),
                // DelegationTokensIT covers principals that may use delegation tokens.
                needs(3, new CreateDelegationTokenRequestData().setOwnerPrincipalName("edu")),
                needs(2, new RenewDelegationTokenRequestData()),
                needs(2, new ExpireDelegationTokenRequestData()),
                needs(3, new DescribeDelegationTokenRequestData()),
                needs(
                        3,
                        new DescribeAclsRequestData()
                                .setResourceTypeFilter(ResourceType.TOPIC.code())
                                .setPatternTypeFilter(PatternType.ANY.code())
                                .setOperation(AclOperation.ANY.code())
                                .setPermissionType(AclPermissionType.ANY.code())
                                .setPrincipalFilter("User:nobody")
                                .setResourceNameFilter(null)
                                .setHostFilter(null),
                        cluster(DESCRIBE)),
                needs(
                        3,
                        new CreateAclsRequestData()
                                .setCreations(List.of(topic(READ, "").forHost("*"))),
                        cluster(ALTER)),
                needs(3, deleteAcls(), cluster(ALTER)));
    }

    private static <T> List<T> configResources(BiFunction<Byte, String, T> resource) {
        return List.of(
                resource.apply(ConfigResource.Type.TOPIC.id(), "open"),
                resource.apply(ConfigResource.Type.TOPIC.id(), "shut"),
                resource.apply(ConfigResource.Type.GROUP.id(), "shut"),
                resource.apply(ConfigResource.Type.BROKER.id(), "1"));
    }

    private static AlterConfigsRequestData alterConfigs() {
        var request = new AlterConfigsRequestData().setValidateOnly(true);
        configResources((type, name) ->
                        new AlterConfigsRequestData.AlterConfigsResource()
                                .setResourceType(type)
                                .setResourceName(name))
                .stream()
                .filter(each -> each.resourceType() != ConfigResource.Type.GROUP.id())
                .forEach(request.resources()::add);
        return request;
    }

    private static IncrementalAlterConfigsRequestData incrementalAlterConfigs() {
        var request = new IncrementalAlterConfigsRequestData().setValidateOnly(true);
        configResources((type, name) ->
                        new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                                .setResourceType(type)
                                .setResourceName(name))
                .stream()
                .filter(each -> each.resourceType() != ConfigResource.Type.GROUP.id())
                .forEach(request.resources()::add);
        return request;
    }

    private static DeleteAclsRequestData deleteAcls() {
        return new DeleteAclsRequestData()
                .setFilters(
                        List.of(
                                new DeleteAclsFilter()
                                        .setResourceTypeFilter(ResourceType.TOPIC.code())
                                        .setPatternTypeFilter(PatternType.ANY.code())
                                        .setOperation(AclOperation.ANY.code())
                                        .setPermissionType(AclPermissionType.ANY.code())
                                        .setPrincipalFilter("User:nobody")
                                        .setResourceNameFilter(null)
                                        .setHostFilter(null)));
    }

    private static List<PermissionCase> operations() {
        var partitions = List.of(0);
        return List.of(
                needs(
                                1,
                                new DescribeClusterRequestData()
                                        .setIncludeClusterAuthorizedOperations(true),
                                cluster(DESCRIBE))
                        .or(cluster(CREATE))
                        .or(cluster(ALL)),
                needs(
                                0,
                                new DescribeQuorumRequestData()
                                        .setTopics(
                                                List.of(
                                                        new DescribeQuorumRequestData.TopicData()
                                                                .setTopicName("__cluster_metadata")
                                                                .setPartitions(
                                                                        List.of(
                                                                                new DescribeQuorumRequestData
                                                                                        .PartitionData())))),
                                cluster(DESCRIBE))
                        .onlyDenied(),
                needs(4, describeLogDirs(), cluster(DESCRIBE)).onlyDenied(),
                needs(2, alterReplicaLogDirs(), cluster(ALTER)),
                needs(2, electLeaders(), cluster(ALTER)),
                needs(
                        0,
                        new AlterPartitionReassignmentsRequestData()
                                .setTopics(
                                        List.of(
                                                new ReassignableTopic()
                                                        .setName("shut")
                                                        .setPartitions(
                                                                List.of(
                                                                        new ReassignablePartition()
                                                                                .setReplicas(
                                                                                        null))))),
                        cluster(ALTER)),
                needs(
                        0,
                        new ListPartitionReassignmentsRequestData()
                                .setTopics(
                                        List.of(
                                                new ListPartitionReassignmentsTopics()
                                                        .setName("shut")
                                                        .setPartitionIndexes(partitions))),
                        cluster(DESCRIBE)),
                needs(1, new UpdateFeaturesRequestData(), cluster(ALTER)).onlyDenied(),
                needs(0, new UnregisterBrokerRequestData().setBrokerId(99), cluster(ALTER)),
                needs(0, new AddRaftVoterRequestData().setVoterId(99), cluster(ALTER)).onlyDenied(),
                needs(0, new RemoveRaftVoterRequestData().setVoterId(99), cluster(ALTER))
                        .onlyDenied());
    }

    private static DescribeLogDirsRequestData describeLogDirs() {
        return new DescribeLogDirsRequestData().setTopics(null);
    }

    private static AlterReplicaLogDirsRequestData alterReplicaLogDirs() {
        var directory =
                new AlterReplicaLogDirsRequestData.AlterReplicaLogDir()
                        .setPath("/no/such/directory");
        directory
                .topics()
                .add(
                        new AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic()
                                .setName("shut")
                                .setPartitions(List.of(0)));
        var request = new AlterReplicaLogDirsRequestData();
        request.dirs().add(directory);
        return request;
    }

    private static ElectLeadersRequestData electLeaders() {
        var request = new ElectLeadersRequestData().setTimeoutMs(5_000);
        request.topicPartitions()
                .add(new TopicPartitions().setTopic("shut").setPartitions(List.of(0)));
        return request;
    }
}
