package io.moldau.broker.app;

import static io.moldau.broker.app.TestNodes.PASSWORD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.moldau.broker.admin.model.AccessModel.AclEntry;
import io.moldau.broker.admin.model.AccessModel.SetPasswordRequest;
import io.moldau.broker.admin.model.Empty;
import io.moldau.broker.admin.model.TopicModel.DeleteTopicRequest;
import io.moldau.broker.admin.model.TopicModel.TopicRequest;
import io.moldau.broker.admin.resource.ApiTestClient;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.client.ClusterClient;
import io.moldau.broker.deadletter.DeadLetter;
import io.moldau.cli.CommandResult;
import io.moldau.cli.Main;
import io.moldau.cli.common.CliSession;
import io.moldau.proto.admin.PageRequest;
import io.moldau.proto.admin.PageResponse;
import io.moldau.proto.balancer.BalancerChange;
import io.moldau.proto.balancer.BalancerRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Requests every route of a secured node, taken from its route tables, and looks for names in the
/// responses.
///
/// The user `guest` may describe the topics and groups that start with `known`. All other names
/// contain `secret-`, including those of the topics that the known groups consume.
class SecretNamesTest {
    private static final String SECRET = "secret-";
    private static final String TOPIC = "secret-topic";
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir static Path directory;
    private static InProcessNodes nodes;
    private static ApiTestClient root;
    private static ApiTestClient guest;
    private static KafkaProducer<String, String> producer;

    @BeforeAll
    static void start() throws Exception {
        var settings = new HashMap<>(TestNodes.SECURED);
        settings.putAll(RegistryTestClient.ENABLED);
        settings.put("topic.trash.retention.ms", "86400000");
        settings.put("offsets.retention.check.interval.ms", "200");
        // Otherwise the internal topics fill the lists of /safe-to-stop.
        settings.put("offsets.topic.num.partitions", "1");
        // The directory does not exist, so the store fails.
        settings.put("remote.storage.url", directory.resolve("secret-bucket").toUri().toString());
        nodes = TestNodes.withApi(directory.resolve("secret-directory"), 1, settings);
        root = nodes.api(1).withPassword("root", PASSWORD);
        guest = nodes.api(1).withPassword("guest", PASSWORD);
        for (var topic : List.of(TOPIC, "secret-deleted", "known-topic")) {
            root.createTopic(
                    topic,
                    1,
                    1,
                    Map.of("remote.storage.enable", Boolean.toString(topic.startsWith("known"))));
        }
        for (var subject : List.of("secret-subject", "known-subject")) {
            RegistryTestClient.of(nodes.node(1)).as("root").add(subject, "'int'", "");
        }
        commitOffsetThatExpiresSoon();
        root.call(ApiRoutes.DELETE_TOPIC, new DeleteTopicRequest("secret-deleted", null));
        root.call(ApiRoutes.SET_PASSWORD, new SetPasswordRequest("secret-user", PASSWORD));
        nodes.api(1)
                .withPassword("secret-user", PASSWORD)
                .send(ApiRoutes.TOPIC, new TopicRequest(TOPIC));
        for (var type : List.of(ResourceType.TOPIC, ResourceType.GROUP)) {
            root.call(
                    ApiRoutes.CREATE_ACL,
                    new AclEntry(
                            "User:guest",
                            "*",
                            AclOperation.DESCRIBE,
                            AclPermissionType.ALLOW,
                            type,
                            "known",
                            PatternType.PREFIXED));
        }
        produceInOpenTransaction();
        rebalanceForAReasonThatNamesATopic();
        rejectRecordsWithoutDeadLetterTopic();
        awaitName(root, "/api/v1/topics/known-topic/tiers", "secret-bucket");
    }

    private static void commitOffsetThatExpiresSoon() throws Exception {
        var age = Duration.ofDays(7).minusHours(2);
        nodes.advanceClock(age.negated());
        nodes.clients().commit("secret-group", new TopicPartition(TOPIC, 0), 0);
        nodes.advanceClock(age);
        await().atMost(TIMEOUT).until(() -> get(root, "/expiring-offsets").contains(SECRET));
    }

    private static void produceInOpenTransaction() throws Exception {
        producer =
                nodes.clients()
                        .with(
                                Map.of(
                                        "client.id",
                                        "secret-client",
                                        "transactional.id",
                                        "secret-transactionalId",
                                        "transaction.timeout.ms",
                                        900_000))
                        .producer();
        producer.initTransactions();
        producer.beginTransaction();
        for (var topic : List.of(TOPIC, "known-topic")) {
            producer.send(new ProducerRecord<>(topic, "secret-value")).get();
        }
    }

    private static void rebalanceForAReasonThatNamesATopic() {
        try (var consumer =
                nodes.clients()
                        .with(Map.of("group.id", "known-group", "auto.offset.reset", "earliest"))
                        .consumer()) {
            consumer.subscribe(List.of(TOPIC, "known-topic"));
            await().atMost(TIMEOUT).pollInSameThread().until(() -> !consumer.poll(POLL).isEmpty());
            consumer.enforceRebalance("the metadata of secret-deleted has changed");
            await().atMost(TIMEOUT)
                    .pollInSameThread()
                    .untilAsserted(() -> {
                        consumer.poll(POLL);
                        assertThat(get(root, "/groups/known-group/rebalances"))
                                .contains("secret-deleted");
                    });
            consumer.commitSync();
        }
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(get(root, "/groups/known-group/offset-history"))
                                .contains(TOPIC, "known-topic"));
    }

    private static void rejectRecordsWithoutDeadLetterTopic() throws Exception {
        var group = "known-share-group";
        nodes.clients()
                .configureGroup(
                        group,
                        Map.of(
                                "share.auto.offset.reset",
                                "earliest",
                                DeadLetter.TOPIC_CONFIG,
                                "dlq.secret-letters"));
        try (var consumer =
                nodes.clients()
                        .with(Map.of("group.id", group, "share.acknowledgement.mode", "explicit"))
                        .shareConsumer()) {
            consumer.subscribe(List.of(TOPIC, "known-topic"));
            await().atMost(TIMEOUT)
                    .pollInSameThread()
                    .untilAsserted(() -> {
                        consumer.poll(POLL)
                                .forEach(record ->
                                        consumer.acknowledge(record, AcknowledgeType.REJECT));
                        assertThat(get(root, "/groups/" + group + "/share-partitions").lines())
                                .filteredOn(line -> line.contains("dlq.secret-letters"))
                                .hasSize(2);
                    });
        }
    }

    @AfterAll
    static void stop() {
        producer.close(Duration.ZERO);
        nodes.close();
    }

    @Test
    void groupsDescribeOmitsTheHiddenTopicsOfAClassicGroup() throws IOException {
        var password = Files.writeString(directory.resolve("password"), PASSWORD);
        try (var member = nodes.clients().with("group.id", "known-classic").consumer()) {
            member.subscribe(List.of(TOPIC));
            await().atMost(TIMEOUT)
                    .pollInSameThread()
                    .until(() -> {
                        member.poll(POLL);
                        return !member.assignment().isEmpty();
                    });

            var result =
                    CommandResult.of(
                            "groups describe known-classic --user guest --user-password-file %s -b %s"
                                    .formatted(password, nodes.bootstrap()));

            assertThat(result.assertSuccess()).contains("1 member").doesNotContain(SECRET);
        }
    }

    private static String get(ApiTestClient client, String target) {
        return textOf(client.send("GET", target, ""));
    }

    /// A probe omits the names if the login is slow.
    private static void awaitName(ApiTestClient client, String target, String name) {
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(get(client, target)).contains(name));
    }

    private static String textOf(ApiTestClient.Response response) {
        return response.status() + " " + response.body();
    }

    private static List<RouteSample> samples(String... prefixes) {
        return Stream.of(prefixes)
                .flatMap(prefix -> RouteSample.all(nodes.node(1), prefix).stream())
                .distinct()
                .toList();
    }

    private static ClusterClient connect(InProcessNodes cluster, String user) {
        var settings = cluster.clients().settings();
        settings.computeIfPresent(
                "sasl.jaas.config", (_, jaas) -> jaas.toString().replace("root", user));
        return new ClusterClient(settings);
    }

    private static String read(ClusterClient client, String target) throws IOException {
        return read(client, target, ByteString.EMPTY);
    }

    private static String read(ClusterClient client, String target, ByteString suffix)
            throws IOException {
        var payload =
                PageRequest.newBuilder().setTarget(target).build().toByteString().concat(suffix);
        var request =
                new EnvelopeRequestData().setRequestData(ByteBuffer.wrap(payload.toByteArray()));
        var response = (EnvelopeResponseData) client.sendUnadvertised(client.anyBroker(), request);
        var page = PageResponse.parseFrom(response.responseData());
        return page.getStatus() + " " + page.getBody().toStringUtf8();
    }

    private static String moldau(String user, String line) throws IOException {
        var password = Files.writeString(directory.resolve("password"), PASSWORD);
        var out = new ByteArrayOutputStream();
        var stream = new PrintStream(out, true, UTF_8);
        var command =
                "%s -b %s --admin 127.0.0.1:%s --user %s --user-password-file %s"
                        .formatted(line, nodes.bootstrap(), root.port(), user, password);
        Main.run(
                new CliSession(InputStream.nullInputStream(), stream, stream, false),
                command.split(" ", -1));
        return out.toString(UTF_8);
    }

    @Test
    void noRouteTellsAnAnonymousClientAName() {
        assertThat(samples("known", "known-share", "secret"))
                .allSatisfy(sample ->
                        assertThat(sample.send(nodes.api(1)).toString())
                                .doesNotContain(SECRET, "known-", "guest")
                                .doesNotContainPattern("(User:|body=)root"));
    }

    @Test
    void noRouteTellsALimitedUserAHiddenName() {
        assertThat(samples("known", "known-share"))
                .allSatisfy(sample ->
                        assertThat(sample.send(guest).toString())
                                .doesNotContain(SECRET)
                                .doesNotContainPattern("(User:|body=)root"));
    }

    @Test
    void aLimitedUserCannotTellAHiddenNameFromOneThatDoesNotExist() {
        var hidden = samples("secret");
        var missing = samples("missing");

        assertThat(hidden)
                .filteredOn(sample -> !missing.contains(sample))
                // It ignores the names in the request, and differs with every scrape.
                .filteredOn(sample -> !sample.route().equals("GET /metrics"))
                .isNotEmpty()
                .allSatisfy(sample -> {
                    var expected = textOf(missing.get(hidden.indexOf(sample)).send(guest));
                    assertThat(textOf(sample.send(guest)))
                            .isEqualTo(expected.replace("missing-", SECRET));
                });
    }

    @Test
    void aKafkaListenerTellsALimitedUserNoHiddenName() {
        try (var client = connect(nodes, "guest")) {
            assertThat(samples("known", "known-share"))
                    .filteredOn(RouteSample::isPage)
                    .allSatisfy(sample ->
                            assertThat(read(client, sample.target()))
                                    .doesNotContain(SECRET, "root"));
        }
    }

    @Test
    void aLimitedUserSeesThePermittedNames() {
        assertThat(
                        List.of(
                                "/safe-to-stop",
                                "/groups/known-group/offset-history",
                                "/groups/known-share-group/share-partitions"))
                .allSatisfy(target -> awaitName(guest, target, "known-topic"));
        awaitName(guest, "/api/v1/topics/known-topic/tiers", "failed to");
    }

    /// Shows that the samples reach the handlers, and that these have names to hide.
    @Test
    void aSuperUserReadsEveryRouteAndSeesTheNames() {
        var responses =
                samples("known", "known-share", "secret").stream()
                        .filter(sample -> sample.method().equals("GET"))
                        .collect(
                                Collectors.groupingBy(
                                        RouteSample::route,
                                        Collectors.mapping(
                                                sample -> textOf(sample.send(root)),
                                                Collectors.toList())));

        responses.forEach((route, texts) ->
                assertThat(texts)
                        .as(route)
                        .anyMatch(text ->
                                route.endsWith("/strays/records")
                                        ? text.contains("has no such stray of topic secret-topic")
                                        : text.startsWith(
                                                route.endsWith("/safe-to-stop") ? "503" : "200")));
        assertThat(
                        List.of(
                                "/metrics",
                                "/clients",
                                "/acl-denials",
                                "/denials",
                                "/expiring-offsets",
                                "/groups",
                                "/past",
                                "/groups/{group}/share-partitions",
                                "/api/v1/cluster",
                                "/api/v1/topics",
                                "/api/v1/trash",
                                "/api/v1/groups",
                                "/api/v1/groups/{group}/offsets",
                                "/api/v1/groups/{group}/rebalances",
                                "/api/v1/groups/{group}/dead-letters",
                                "/api/v1/schemas",
                                "/api/v1/transactions",
                                "/api/v1/users"))
                .allSatisfy(path ->
                        assertThat(responses.get("GET " + path))
                                .anyMatch(text -> text.contains(SECRET)));
        awaitName(root, "/safe-to-stop", SECRET);
        assertThat(responses.get("GET /admins")).containsOnly("200 root\n");
    }

    @Test
    void probesGiveTheirVerdictWithoutValidCredentials() {
        for (var client : List.of(nodes.api(1), nodes.api(1).withPassword("other", "wrong"))) {
            assertThat(get(client, "/livez")).startsWith("200 ok");
            assertThat(get(client, "/safe-to-stop"))
                    .startsWith("503 {\"safe\":false,\"offline\":[],")
                    .doesNotContain("\"offlineCount\":0");
        }
    }

    @Test
    void aPageRequestCarriesNoOtherRequestPastItsAuthorization() throws IOException {
        var pause =
                BalancerRequest.newBuilder()
                        .setChange(BalancerChange.newBuilder().setSetPaused(true))
                        .build();
        try (var client = connect(nodes, "guest")) {
            assertThat(read(client, "/admins", pause.toByteString())).startsWith("403");
        }
        assertThat(root.call(ApiRoutes.BALANCER, new Empty()).state()).isNotEqualTo("paused");
    }

    @Test
    void aKafkaListenerRejectsMalformedTargets() {
        try (var client = connect(nodes, "guest")) {
            assertThat(List.of("/segments", "/segments?topic=%", "a:b", "?", "/api/v1/topics"))
                    .allSatisfy(
                            target -> assertThat(read(client, target)).containsPattern("^40[04] "));
        }
    }

    @Test
    void commandsUseTheirKafkaCredentialsIfTheEndpointHasNoTls() throws IOException {
        assertThat(moldau("root", "acls denials")).contains("secret-user");
        assertThat(moldau("guest", "groups history known-group --partitions"))
                .contains("known-topic")
                .doesNotContain(SECRET);
        assertThat(moldau("guest", "acls denials"))
                .contains("User:guest is not authorized for DESCRIBE on the cluster.");
    }

    @Test
    void aKafkaListenerServesTheMetricsOnlyWithDescribeOnTheCluster() throws IOException {
        try (var rootClient = connect(nodes, "root");
                var guestClient = connect(nodes, "guest")) {
            assertThat(read(rootClient, "/metrics")).startsWith("200").contains(TOPIC);
            assertThat(read(guestClient, "/metrics")).startsWith("403");
        }
    }

    @Test
    void aSettingClosesTheMetricsButNoneOpensThePages() {
        var settings = new HashMap<>(TestNodes.SECURED);
        settings.put("admin.metrics.login.required", "true");
        settings.put("admin.diagnostics.login.required", "false");
        try (var other = TestNodes.withApi(directory.resolve("closed"), 1, settings)) {
            var anonymous = other.api(1);

            assertThat(get(anonymous, "/admins")).startsWith("401");
            assertThat(get(anonymous, "/metrics")).startsWith("401");
            assertThat(get(anonymous.withPassword("guest", PASSWORD), "/metrics"))
                    .startsWith("403");
            assertThat(get(anonymous.withPassword("root", PASSWORD), "/metrics")).startsWith("200");
        }
    }
}
