package io.moldau.chaos.differential;

import static org.awaitility.Awaitility.await;

import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/// The connections to one node with an authorizer: an operator on `127.0.0.1` that is authorized
/// for everything, and a client on `127.0.0.2` whose ACLs change for each request.
///
/// No authentication is needed: both have the same principal, and the ACLs distinguish them by
/// host.
final class PermissionedCluster implements AutoCloseable {
    /// These settings let any client create the first ACLs, which then restrict access.
    static final List<String> SETTINGS =
            List.of(
                    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                    "allow.everyone.if.no.acl.found=true",
                    "offsets.topic.num.partitions=1",
                    "offsets.topic.replication.factor=1",
                    "transaction.state.log.num.partitions=1",
                    "transaction.state.log.replication.factor=1",
                    "transaction.state.log.min.isr=1",
                    "group.initial.rebalance.delay.ms=0");

    static final List<String> NAMES = List.of("open", "shut");

    private static final String OPERATOR = "127.0.0.1";
    private static final String CLIENT = "127.0.0.2";
    private static final int TIMEOUT_MS = 20_000;

    /// The fields whose values depend on permissions. Of all other fields, only the presence of
    /// their array element is compared.
    private static final Pattern TELLING = Pattern.compile(".*(error_code|authorized_operations)");

    private final int port;
    private final Connection operator;
    private final Names names;
    private final Map<String, Uuid> ids = new HashMap<>();
    private Connection client;
    private int lastingRules;

    PermissionedCluster(int port) {
        this.port = port;
        this.operator = new Connection(port, "operator", address(OPERATOR));
        this.client = new Connection(port, "client", address(CLIENT));
        this.names = new Names(0, List.of(port));
    }

    private static InetAddress address(String host) {
        try {
            return InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Creates the resources that the requests name: a topic and a group `open` that the client may
    /// access, and a topic and a group `shut` that it may not.
    void prepare() {
        var rules = new ArrayList<AclCreation>();
        rules.add(Grant.cluster(AclOperation.ALL).toHost(OPERATOR));
        for (var type :
                List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)) {
            for (var rule : Map.of("*", OPERATOR, "open", CLIENT).entrySet()) {
                var all = new Grant(AclOperation.ALL, type, rule.getKey(), AclPermissionType.ALLOW);
                rules.add(all.toHost(rule.getValue()));
            }
        }
        create(rules);
        lastingRules = rules.size();
        createTopics();
        for (var type : CoordinatorType.values()) {
            if (type != CoordinatorType.SHARE) {
                findCoordinator(type);
            }
        }
        NAMES.forEach(this::commit);
    }

    private void createTopics() {
        var topics = new CreateTopicsRequestData();
        NAMES.forEach(name ->
                topics.topics()
                        .add(
                                new CreatableTopic()
                                        .setName(name)
                                        .setNumPartitions(1)
                                        .setReplicationFactor((short) 1)));
        operator.ask(ApiKeys.CREATE_TOPICS, topics, (short) 7);
        var all = new MetadataRequestData().setTopics(null);
        while (ids.size() < NAMES.size()) {
            var known = (MetadataResponseData) operator.ask(ApiKeys.METADATA, all, (short) 12);
            for (var topic : known.topics()) {
                if (!topic.isInternal() && topic.partitions().getFirst().leaderId() >= 0) {
                    ids.put(topic.name(), topic.topicId());
                    names.learn(topic.topicId(), topic.name());
                }
            }
        }
    }

    private void findCoordinator(CoordinatorType type) {
        var request = new FindCoordinatorRequestData().setKey("shut").setKeyType(type.id());
        await().until(() ->
                ((FindCoordinatorResponseData)
                                        operator.ask(ApiKeys.FIND_COORDINATOR, request, (short) 3))
                                .errorCode()
                        == 0);
    }

    private void commit(String group) {
        var commit = new OffsetCommitRequestData().setGroupId(group);
        NAMES.forEach(name ->
                commit.topics()
                        .add(
                                new OffsetCommitRequestTopic()
                                        .setName(name)
                                        .setPartitions(
                                                List.of(
                                                        new OffsetCommitRequestPartition()
                                                                .setCommittedMetadata("")))));
        await().until(() ->
                ((OffsetCommitResponseData) operator.ask(ApiKeys.OFFSET_COMMIT, commit, (short) 8))
                        .topics().stream()
                                .allMatch(topic -> topic.partitions().getFirst().errorCode() == 0));
    }

    Set<ApiKeys> served() {
        var versions =
                (ApiVersionsResponseData)
                        operator.ask(ApiKeys.API_VERSIONS, new ApiVersionsRequestData(), (short) 0);
        return versions.apiKeys().stream()
                .map(key -> ApiKeys.forId(key.apiKey()))
                .collect(Collectors.toSet());
    }

    /// Returns the response that the client gets with exactly these additional ACLs.
    Map<String, String> answer(PermissionCase asked, List<Grant> grants) {
        create(grants.stream().map(grant -> grant.toHost(CLIENT)).toList());
        try {
            var answer = answer(asked);
            while (answer.containsValue(Errors.COORDINATOR_LOAD_IN_PROGRESS.name())) {
                answer = answer(asked); // Retry, as clients do.
            }
            return telling(answer);
        } finally {
            grants.forEach(this::withdraw);
            awaitRules(lastingRules);
        }
    }

    private void create(List<AclCreation> rules) {
        if (!rules.isEmpty()) {
            operator.ask(
                    ApiKeys.CREATE_ACLS,
                    new CreateAclsRequestData().setCreations(rules),
                    (short) 3);
        }
        awaitRules(lastingRules + rules.size());
    }

    private void withdraw(Grant grant) {
        var rule = grant.toHost(CLIENT);
        var filter =
                new DeleteAclsFilter()
                        .setResourceTypeFilter(rule.resourceType())
                        .setResourceNameFilter(rule.resourceName())
                        .setPatternTypeFilter(rule.resourcePatternType())
                        .setPrincipalFilter(rule.principal())
                        .setHostFilter(rule.host())
                        .setOperation(rule.operation())
                        .setPermissionType(rule.permissionType());
        operator.ask(
                ApiKeys.DELETE_ACLS,
                new DeleteAclsRequestData().setFilters(List.of(filter)),
                (short) 3);
    }

    /// Waits for the number of ACLs. Kafka's broker applies an ACL shortly after the controller has
    /// responded.
    private void awaitRules(int count) {
        var all =
                new DescribeAclsRequestData()
                        .setResourceTypeFilter(ResourceType.ANY.code())
                        .setPatternTypeFilter(PatternType.ANY.code())
                        .setOperation(AclOperation.ANY.code())
                        .setPermissionType(AclPermissionType.ANY.code())
                        .setResourceNameFilter(null)
                        .setPrincipalFilter(null)
                        .setHostFilter(null);
        long seen;
        do {
            var rules =
                    (DescribeAclsResponseData) operator.ask(ApiKeys.DESCRIBE_ACLS, all, (short) 3);
            seen = rules.resources().stream().mapToLong(each -> each.acls().size()).sum();
        } while (seen != count);
    }

    private Map<String, String> answer(PermissionCase asked) {
        var request = asked.request().apply(name -> ids.getOrDefault(name, new Uuid(1, 1)));
        try {
            var answer =
                    client.receive(client.send(asked.key(), request, asked.version()), TIMEOUT_MS);
            if (answer.isPresent()) {
                ResponseHeader.parse(
                        answer.get(), asked.key().responseHeaderVersion(asked.version()));
                var schema = asked.key().messageType.responseSchemas()[asked.version()];
                return Fields.of(schema.read(answer.get()), names, new Times(0));
            }
        } catch (SocketTimeoutException silent) {
            return Map.of("", Exchange.SILENT);
        } finally {
            client.close();
            client = new Connection(port, "client", address(CLIENT));
        }
        return Map.of("", Exchange.CLOSED);
    }

    private static Map<String, String> telling(Map<String, String> answer) {
        var telling = new TreeMap<String, String>();
        answer.forEach((path, value) -> {
            if (path.isEmpty() || TELLING.matcher(path).matches()) {
                telling.put(path, value);
            } else if (path.indexOf(']') >= 0 && !path.contains("configs[")) {
                telling.put(path.substring(0, path.lastIndexOf(']') + 1), "(there)");
            }
        });
        return telling;
    }

    @Override
    public void close() {
        operator.close();
        client.close();
    }
}
