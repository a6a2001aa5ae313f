package io.moldau.broker.app;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.moldau.cli.endpoint.ListenerRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks every limit on state in `limits.md` against the rules of that page. A new row needs a
/// case here.
class LimitRulesTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final Pattern SETTING = Pattern.compile("`([a-z.]+)`");
    private static final TopicPartition T0 = new TopicPartition("t0", 0);
    private static final ConfigResource ALL_NODES =
            new ConfigResource(ConfigResource.Type.BROKER, "");

    /// The limits whose state a client cannot replace or delete, or that another test fills.
    private static final Map<String, String> TESTED_BY =
            Map.ofEntries(
                    entry("max.delegation.tokens", "LimitedStoreTest"),
                    entry("group.share.max.share.sessions", "ShareSessionsTest"),
                    entry("max.request.entries", "ShareSessionsTest"),
                    entry("max.message.bytes", "LargeGroupsTest"),
                    entry("max.connections", "ListenerLimitsTest"),
                    entry("max.connections.per.ip", "ListenerLimitsTest"),
                    entry("offset.metadata.max.bytes", "GroupHandlersTest"),
                    entry("auto.create.topics.max.in.flight", "MetadataHandlerTest"),
                    entry("max.incremental.fetch.session.cache.slots", "FetchSessionCacheTest"),
                    entry(
                            "max.incremental.fetch.session.cache.partitions",
                            "FetchSessionCacheTest"),
                    entry("topics in the trash", "TrashDecisionsTest"),
                    entry("recorded deletions of topics", "DeletedTopicsTest"),
                    entry("topic names to which", "LargeGroupsTest"),
                    entry("subscriptions of a share", "ShareGroupTest"),
                    entry("topology, tasks and member", "StreamsGroupTest"));

    /// The protocol keeps producers until they expire. The memory for metadata also has what the
    /// other cases have left.
    private static final Set<String> NOT_FREED =
            Set.of(
                    "max.transactional.ids",
                    "max.producer.ids.per.partition",
                    "max.producer.state.bytes.per.node",
                    "max.metadata.bytes.per.node");

    @TempDir static Path data;
    private static InProcessNodes nodes;
    private static Admin admin;
    private static RawMembers members;

    private interface Action {
        void run(String name) throws Exception;
    }

    /// @param repeat replaces or updates what `create` has created
    /// @param lowered the value that the limit gets once the first instance exists; null if it is
    ///   static and 1
    private record Case(
            String name,
            Action create,
            Action repeat,
            Action delete,
            @Nullable String lowered,
            boolean namesCause) {
        Case(Action create, Action repeat, Action delete) {
            this("", create, repeat, delete, "0", true);
        }

        Case withoutMessage() {
            return new Case(name, create, repeat, delete, lowered, false);
        }
    }

    @BeforeAll
    static void start() throws IOException {
        nodes =
                TestNodes.withApi(
                        data,
                        1,
                        Map.of(
                                "authorizer.class.name",
                                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                                "super.users",
                                "User:ANONYMOUS",
                                "offsets.topic.num.partitions",
                                "1",
                                "transaction.state.log.num.partitions",
                                "1",
                                "schema.registry.listen",
                                "127.0.0.1:0",
                                "group.max.size",
                                "1",
                                "group.consumer.max.size",
                                "1",
                                "group.streams.max.size",
                                "1",
                                "group.share.max.size",
                                "1"));
        admin = nodes.clients().admin();
        members = new RawMembers(nodes.clients());
        nodes.clients().createTopic("t0", 2);
        commit("first");
    }

    @AfterAll
    static void stop() {
        members.close();
        admin.close();
        nodes.close();
    }

    /// Returns the settings of the rows on state and connections, or the first words of a row that
    /// has none.
    static Stream<String> documentedLimits() throws IOException {
        return Files.readAllLines(Path.of("../../docs/reference/limits.md")).stream()
                .dropWhile(line -> !line.startsWith("| producer ids of a partition"))
                .takeWhile(line -> line.startsWith("|"))
                .filter(line -> !line.startsWith("| **"))
                .map(line -> line.split("\\|", -1))
                .flatMap(cells ->
                        cells[2].contains("`")
                                ? SETTING.matcher(cells[2]).results().map(match -> match.group(1))
                                : Stream.of(
                                        Stream.of(
                                                        cells[1].strip()
                                                                .replaceAll("\\[|]\\(.*", "")
                                                                .split(" "))
                                                .limit(4)
                                                .collect(Collectors.joining(" "))))
                .distinct();
    }

    static Stream<String> limitsThatAreFreed() throws IOException {
        return documentedLimits()
                .filter(limit -> !NOT_FREED.contains(limit) && !TESTED_BY.containsKey(limit));
    }

    private static List<Case> casesOf(String limit) {
        var topics =
                new Case(
                        name ->
                                admin.createTopics(List.of(new NewTopic(name, 1, (short) 1)))
                                        .all()
                                        .get(),
                        name ->
                                set(
                                        new ConfigResource(ConfigResource.Type.TOPIC, name),
                                        "retention.ms",
                                        "60000"),
                        name -> admin.deleteTopics(List.of(name)).all().get());
        var offsets =
                new Case(
                                LimitRulesTest::commit,
                                LimitRulesTest::commit,
                                name -> admin.deleteConsumerGroups(List.of(name)).all().get())
                        .withoutMessage();
        Action initialize = name -> check(members.initTransactions(name));
        var transactions =
                new Case(
                                initialize,
                                initialize,
                                name -> admin.fenceProducers(List.of(name)).all().get())
                        .withoutMessage();
        return switch (limit) {
            case "max.topics", "max.partitions" -> List.of(topics);
            case "max.groups", "max.committed.offsets" -> List.of(offsets);
            case "max.transactional.ids" -> List.of(transactions);
            case "max.metadata.bytes.per.node" -> List.of(topics, offsets, transactions);
            case "max.share.partitions" ->
                    List.of(
                            replaced(
                                    name ->
                                            admin.alterShareGroupOffsets(name, Map.of(T0, 0L))
                                                    .all()
                                                    .get(),
                                    name -> admin.deleteShareGroups(List.of(name)).all().get()));
            case "max.acls" ->
                    List.of(
                            replaced(
                                    name -> admin.createAcls(List.of(acl(name))).all().get(),
                                    name ->
                                            admin.deleteAcls(List.of(acl(name).toFilter()))
                                                    .all()
                                                    .get()));
            case "max.schema.versions" -> List.of(schemas());
            case "max.scram.users" ->
                    List.of(
                            replaced(
                                    name ->
                                            admin.alterUserScramCredentials(
                                                            List.of(
                                                                    new UserScramCredentialUpsertion(
                                                                            name,
                                                                            new ScramCredentialInfo(
                                                                                    ScramMechanism
                                                                                            .SCRAM_SHA_256,
                                                                                    4096),
                                                                            "secret")))
                                                    .all()
                                                    .get(),
                                    name ->
                                            admin.alterUserScramCredentials(
                                                            List.of(
                                                                    new UserScramCredentialDeletion(
                                                                            name,
                                                                            ScramMechanism
                                                                                    .SCRAM_SHA_256)))
                                                    .all()
                                                    .get()));
            case "max.quota.entities" ->
                    List.of(replaced(name -> setQuota(name, 1000.0), name -> setQuota(name, null)));
            case "max.config.resources" ->
                    List.of(
                            replaced(
                                    name -> configureGroup(name, "50000"),
                                    name -> configureGroup(name, null)));
            case "max.producer.ids.per.partition", "max.producer.state.bytes.per.node" ->
                    List.of(producers());
            case "max.group.members.per.node", "max.group.member.bytes.per.node" ->
                    Stream.of(RawMembers.Type.values()).map(type -> membersOf(type, null)).toList();
            case "group.max.size" -> List.of(membersOf(RawMembers.Type.CLASSIC, limit));
            case "group.consumer.max.size" -> List.of(membersOf(RawMembers.Type.CONSUMER, limit));
            case "group.share.max.size" -> List.of(membersOf(RawMembers.Type.SHARE, limit));
            case "group.streams.max.size" -> List.of(membersOf(RawMembers.Type.STREAMS, limit));
            default -> List.of();
        };
    }

    private static Case replaced(Action create, Action delete) {
        return new Case(create, create, delete);
    }

    /// @param group the group of all members; null if each has its own
    private static Case membersOf(RawMembers.Type type, @Nullable String group) {
        Action join = name -> check(members.join(type, group == null ? name : group, name));
        return new Case(
                type.name(),
                join,
                join,
                name -> check(members.leave(type, group == null ? name : group, name)),
                group == null ? "0" : null,
                group == null && type != RawMembers.Type.CLASSIC);
    }

    private static void check(ApiError result) {
        if (result.isFailure()) {
            throw result.exception();
        }
    }

    private static Case schemas() {
        return replaced(
                name ->
                        sendToRegistry(
                                "POST",
                                "subjects/%s/versions".formatted(name),
                                "{\"schema\": \"\\\"int\\\"\"}"),
                name -> {
                    sendToRegistry("DELETE", "subjects/" + name, null);
                    var versions =
                            sendToRegistry(
                                    "DELETE", "subjects/%s?permanent=true".formatted(name), null);
                    assertThat(versions).hasToString("[1]");
                });
    }

    /// The node has ACLs and no logins, so only its Kafka listener admits the request.
    private static Object sendToRegistry(String method, String path, @Nullable String body) {
        try (var registry = new ListenerRegistry(nodes.clients().settings())) {
            var response =
                    registry.send(
                            method,
                            path,
                            body,
                            System.nanoTime() + ListenerRegistry.TIMEOUT.toNanos());
            if (response.errorCode() != 0) {
                throw new PolicyViolationException(response.json().toString());
            }
            return response.json();
        }
    }

    private static Case producers() {
        var open = new HashMap<String, KafkaProducer<String, String>>();
        Action send =
                name -> {
                    try {
                        open.computeIfAbsent(
                                        name, _ -> nodes.clients().with("retries", 3).producer())
                                .send(new ProducerRecord<>("t0", 0, "key", name))
                                .get();
                    } catch (ExecutionException rejected) {
                        open.remove(name).close();
                        throw rejected;
                    }
                };
        return new Case("", send, send, name -> open.remove(name).close(), "1", true);
    }

    private static AclBinding acl(String name) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, name, PatternType.LITERAL),
                new AccessControlEntry("User:a", "*", AclOperation.READ, AclPermissionType.ALLOW));
    }

    private static void setQuota(String user, @Nullable Double rate) throws Exception {
        admin.alterClientQuotas(
                        List.of(
                                new ClientQuotaAlteration(
                                        new ClientQuotaEntity(Map.of("user", user)),
                                        List.of(
                                                new ClientQuotaAlteration.Op(
                                                        "producer_byte_rate", rate)))))
                .all()
                .get();
    }

    private static void configureGroup(String group, @Nullable String timeoutMs) throws Exception {
        set(
                new ConfigResource(ConfigResource.Type.GROUP, group),
                "consumer.session.timeout.ms",
                timeoutMs);
    }

    private static void commit(String group) {
        nodes.clients().commit(group, T0, 1);
    }

    /// @param value null deletes the setting
    private static void set(ConfigResource resource, String name, @Nullable String value)
            throws Exception {
        var change =
                new AlterConfigOp(
                        new ConfigEntry(name, value),
                        value == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
    }

    private static void setLimit(String limit, @Nullable String value) throws Exception {
        set(ALL_NODES, limit, value);
        if (limit.equals("max.metadata.bytes.per.node")) { // It is applied once a second.
            await().atMost(TIMEOUT).until(() -> admitsAnOffset() == (value == null));
        }
    }

    private static boolean admitsAnOffset() throws Exception {
        var partition = new TopicPartition("t0", 1);
        var failure = catchThrowable(() -> nodes.clients().commit("first", partition, 1));
        admin.deleteConsumerGroupOffsets("first", Set.of(partition)).all().get();
        return failure == null;
    }

    @ParameterizedTest
    @MethodSource("documentedLimits")
    void aLimitRejectsOnlyGrowthAndNamesItself(String limit) throws Exception {
        var cases = casesOf(limit);
        assertThat(cases.isEmpty())
                .as("%s needs a case, or an entry in TESTED_BY", limit)
                .isEqualTo(TESTED_BY.containsKey(limit));
        for (var each : cases) {
            var name = limit + cases.indexOf(each);
            each.create().run(name);
            try {
                if (each.lowered() != null) {
                    setLimit(limit, each.lowered());
                }

                each.repeat().run(name);

                var rejection = catchThrowable(() -> each.create().run(name + "-new"));
                assertThat(rejection).as("a new instance of %s", each.name()).isNotNull();
                if (each.namesCause()) {
                    assertThat(rejection).hasMessageContaining(limit);
                }
                each.delete().run(name);
            } finally {
                if (each.lowered() != null) {
                    setLimit(limit, null);
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("limitsThatAreFreed")
    void whatHasEndedHoldsNothing(String limit) throws Exception {
        var cases = casesOf(limit);
        for (var each : cases) {
            var prefix = "ended%s-%s-".formatted(limit.hashCode(), cases.indexOf(each));
            try {
                var created = fill(limit, each, prefix);

                for (var name : created) {
                    each.delete().run(name);
                }

                await().atMost(TIMEOUT)
                        .ignoreExceptions()
                        .untilAsserted(() -> each.create().run(prefix + "z"));
                each.delete().run(prefix + "z");
            } finally {
                if (each.lowered() != null) {
                    setLimit(limit, null);
                }
            }
        }
    }

    /// Raises the limit until it admits an instance, and then creates more until one is rejected.
    private static List<String> fill(String limit, Case each, String prefix) throws Exception {
        var created = new ArrayList<String>();
        for (int value = 1; created.isEmpty(); value *= 2) {
            if (each.lowered() != null) {
                setLimit(limit, Integer.toString(value));
            }
            while (catchThrowable(() -> each.create().run(prefix + created.size())) == null) {
                assertThat(created).as("instances within %s=%s", limit, value).hasSizeLessThan(50);
                created.add(prefix + created.size());
            }
            assertThat(value).as("the limit that admits %s", each.name()).isLessThan(1 << 20);
        }
        return created;
    }

    @ParameterizedTest
    @ValueSource(strings = {"max.committed.offsets", "max.metadata.bytes.per.node"})
    void aNewPartitionDoesNotFailTheOtherOffsetsOfItsCommit(String limit) throws Exception {
        var group = "partly-" + limit;
        var added = new TopicPartition("t0", 1);
        commit(group);
        setLimit(limit, "0");
        try {
            var result =
                    admin.alterConsumerGroupOffsets(
                            group,
                            Map.of(T0, new OffsetAndMetadata(5), added, new OffsetAndMetadata(5)));

            assertThat(result.partitionResult(added)).failsWithin(TIMEOUT);
            assertThat(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get())
                    .isEqualTo(Map.of(T0, new OffsetAndMetadata(5)));
        } finally {
            setLimit(limit, null);
        }
    }
}
