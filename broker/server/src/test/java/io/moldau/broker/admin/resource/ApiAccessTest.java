package io.moldau.broker.admin.resource;

import static io.moldau.broker.admin.resource.ApiTestClient.FIRST_PAGE;
import static io.moldau.broker.app.TestNodes.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.model.AccessModel.AclEntry;
import io.moldau.broker.admin.model.AccessModel.AlterQuotaRequest;
import io.moldau.broker.admin.model.AccessModel.CredentialCheck;
import io.moldau.broker.admin.model.AccessModel.CredentialChecks;
import io.moldau.broker.admin.model.AccessModel.ExplainAclRequest;
import io.moldau.broker.admin.model.AccessModel.SetPasswordRequest;
import io.moldau.broker.admin.model.AccessModel.UserRequest;
import io.moldau.broker.admin.model.ApiError;
import io.moldau.broker.admin.model.BrokerConfigModel.AlterBrokerSettingsRequest;
import io.moldau.broker.admin.model.BrokerConfigModel.BrokerSettingsRequest;
import io.moldau.broker.admin.model.ClusterModel.ClientUsageRequest;
import io.moldau.broker.admin.model.ClusterModel.LinkTopicsRequest;
import io.moldau.broker.admin.model.ClusterModel.NodeRequest;
import io.moldau.broker.admin.model.ClusterModel.PauseBalancerRequest;
import io.moldau.broker.admin.model.ClusterModel.TransactionRequest;
import io.moldau.broker.admin.model.DeadLetterModel.DeadLettersRequest;
import io.moldau.broker.admin.model.DeadLetterModel.RedriveRequest;
import io.moldau.broker.admin.model.DeadLetterModel.ResendPlanRequest;
import io.moldau.broker.admin.model.Empty;
import io.moldau.broker.admin.model.GroupModel.DeleteGroupRequest;
import io.moldau.broker.admin.model.GroupModel.GroupListRequest;
import io.moldau.broker.admin.model.GroupModel.GroupOffset;
import io.moldau.broker.admin.model.GroupModel.GroupRequest;
import io.moldau.broker.admin.model.GroupModel.GroupsRequest;
import io.moldau.broker.admin.model.GroupModel.ResetOffsetsRequest;
import io.moldau.broker.admin.model.GroupModel.ResetTarget;
import io.moldau.broker.admin.model.PositionModel.PositionsRequest;
import io.moldau.broker.admin.model.RecordModel.ExportRequest;
import io.moldau.broker.admin.model.RecordModel.ProduceRecordRequest;
import io.moldau.broker.admin.model.RecordModel.ReadRecordsRequest;
import io.moldau.broker.admin.model.RecordModel.RecordQuery;
import io.moldau.broker.admin.model.RecordModel.ResendRequest;
import io.moldau.broker.admin.model.SchemaModel.RegistryRead;
import io.moldau.broker.admin.model.SchemaModel.RegistryRequest;
import io.moldau.broker.admin.model.SchemaModel.SubjectRequest;
import io.moldau.broker.admin.model.SessionModel;
import io.moldau.broker.admin.model.SessionModel.LoginRequest;
import io.moldau.broker.admin.model.SessionModel.PermissionsRequest;
import io.moldau.broker.admin.model.SettingsModel.BrokerSettingsPreviewRequest;
import io.moldau.broker.admin.model.SettingsModel.TopicSettingsPreviewRequest;
import io.moldau.broker.admin.model.StrayModel.StrayRecordsRequest;
import io.moldau.broker.admin.model.TopicModel.AlterTopicConfigsRequest;
import io.moldau.broker.admin.model.TopicModel.CreatePartitionsRequest;
import io.moldau.broker.admin.model.TopicModel.CreateTopicRequest;
import io.moldau.broker.admin.model.TopicModel.DeleteTopicRequest;
import io.moldau.broker.admin.model.TopicModel.SegmentsRequest;
import io.moldau.broker.admin.model.TopicModel.TopicListRequest;
import io.moldau.broker.admin.model.TopicModel.TopicRequest;
import io.moldau.broker.admin.model.TopicModel.TopicsRequest;
import io.moldau.broker.admin.model.TopicModel.TrimRequest;
import io.moldau.broker.admin.model.TopicModel.TrimTarget;
import io.moldau.broker.admin.model.TrashModel.DeletedTopicRequest;
import io.moldau.broker.admin.model.TrashModel.RestoreTopicRequest;
import io.moldau.broker.admin.resource.ApiTestClient.Response;
import io.moldau.broker.admin.route.ApiRoute;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.admin.route.Permission;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.broker.deadletter.DeadLetter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// Sends a valid request to every route under each condition that must reject it. The names and the
/// records of the cluster all contain `secret`.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ApiAccessTest {
    private static final String TOPIC = "secret-topic";
    private static final String GROUP = "secret-group";
    private static final String BASIC_CHALLENGE = "Basic realm=\"Moldau\", charset=\"UTF-8\"";
    private static final RecordQuery ALL_RECORDS =
            new RecordQuery(
                    null, null, null, null, null, null, null, null, null, null, null, false);
    private static final AclEntry ACL =
            acl("secret-user", AclOperation.READ, ResourceType.TOPIC, TOPIC);

    private static final PermissionsRequest RESOURCES =
            new PermissionsRequest(TOPIC, GROUP, "secret-transaction");

    /// In an order in which all of them succeed.
    private static final List<Sample<?>> SAMPLES =
            List.of(
                    new Sample<>(ApiRoutes.PERMISSIONS, RESOURCES),
                    new Sample<>(ApiRoutes.OVERVIEW, new Empty()),
                    new Sample<>(ApiRoutes.NODE_METRICS, new NodeRequest(1)),
                    new Sample<>(ApiRoutes.TRAFFIC, new Empty()),
                    new Sample<>(
                            ApiRoutes.BROKER_CONFIGS,
                            new BrokerSettingsRequest(1, false, FIRST_PAGE)),
                    new Sample<>(
                            ApiRoutes.ALTER_BROKER_CONFIGS,
                            new AlterBrokerSettingsRequest(
                                    null, Map.of("log.retention.bytes", "2000000"), List.of())),
                    new Sample<>(ApiRoutes.LINK_TOPICS, new LinkTopicsRequest(null, FIRST_PAGE)),
                    new Sample<>(
                            ApiRoutes.PREVIEW_BROKER_CONFIGS,
                            new BrokerSettingsPreviewRequest(null, "log.retention.ms=0")),
                    new Sample<>(
                            ApiRoutes.PREVIEW_TOPIC_CONFIGS,
                            new TopicSettingsPreviewRequest(TOPIC, null, "retention.ms=0")),
                    new Sample<>(ApiRoutes.IDEMPOTENCE_TOKEN, new TopicRequest(TOPIC)),
                    new Sample<>(ApiRoutes.MOVES, FIRST_PAGE),
                    new Sample<>(ApiRoutes.LINKS, FIRST_PAGE),
                    new Sample<>(ApiRoutes.CLUSTER_ROLE, new Empty()),
                    new Sample<>(ApiRoutes.BALANCER, new Empty()),
                    new Sample<>(ApiRoutes.PAUSE_BALANCER, new PauseBalancerRequest(true)),
                    new Sample<>(ApiRoutes.CLIENTS, FIRST_PAGE),
                    new Sample<>(ApiRoutes.CLIENT_USAGE, new ClientUsageRequest(null, FIRST_PAGE)),
                    new Sample<>(ApiRoutes.TOPICS, new TopicsRequest(FIRST_PAGE, true)),
                    new Sample<>(ApiRoutes.TOPIC, new TopicRequest(TOPIC)),
                    new Sample<>(ApiRoutes.PARTITIONS, new TopicListRequest(TOPIC, FIRST_PAGE)),
                    new Sample<>(ApiRoutes.TOPIC_CONFIGS, new TopicListRequest(TOPIC, FIRST_PAGE)),
                    new Sample<>(ApiRoutes.PRODUCERS, new TopicListRequest(TOPIC, FIRST_PAGE)),
                    new Sample<>(ApiRoutes.TIERS, new TopicListRequest(TOPIC, FIRST_PAGE)),
                    new Sample<>(ApiRoutes.STORE_REQUESTS, FIRST_PAGE),
                    new Sample<>(ApiRoutes.SEGMENTS, new SegmentsRequest(TOPIC, true, FIRST_PAGE)),
                    new Sample<>(
                            ApiRoutes.RECORDS,
                            new ReadRecordsRequest(TOPIC, ALL_RECORDS, null, null)),
                    new Sample<>(
                            ApiRoutes.EXPORT,
                            new ExportRequest(TOPIC, ALL_RECORDS, null, null, false)),
                    new Sample<>(ApiRoutes.STRAYS, new TopicListRequest(TOPIC, FIRST_PAGE)),
                    new Sample<>(ApiRoutes.DISCARD_SAVED, new TopicRequest(TOPIC)),
                    new Sample<>(
                            ApiRoutes.STRAY_RECORDS,
                            new StrayRecordsRequest(TOPIC, 1, "../" + TOPIC + "-0", null)),
                    new Sample<>(ApiRoutes.GROUPS, new GroupsRequest(FIRST_PAGE, null, null, null)),
                    new Sample<>(ApiRoutes.GROUP, new GroupRequest(GROUP)),
                    new Sample<>(ApiRoutes.GROUP_OFFSETS, new GroupListRequest(GROUP, FIRST_PAGE)),
                    new Sample<>(ApiRoutes.LAG_EXPLANATION, new GroupRequest(GROUP)),
                    new Sample<>(
                            ApiRoutes.POSITIONS,
                            new PositionsRequest(GROUP, null, null, null, null)),
                    new Sample<>(ApiRoutes.REBALANCES, new GroupListRequest(GROUP, FIRST_PAGE)),
                    new Sample<>(ApiRoutes.OFFSET_HISTORY, new GroupListRequest(GROUP, FIRST_PAGE)),
                    new Sample<>(ApiRoutes.DEAD_LETTERS, new DeadLettersRequest(GROUP, true, null)),
                    new Sample<>(ApiRoutes.REDRIVE, new RedriveRequest(GROUP, null)),
                    new Sample<>(ApiRoutes.TRANSACTIONS, FIRST_PAGE),
                    new Sample<>(ApiRoutes.USERS, FIRST_PAGE),
                    new Sample<>(ApiRoutes.ACLS, FIRST_PAGE),
                    new Sample<>(
                            ApiRoutes.EXPLAIN_ACL,
                            new ExplainAclRequest(
                                    "User:secret-user",
                                    null,
                                    AclOperation.READ,
                                    ResourceType.TOPIC,
                                    TOPIC)),
                    new Sample<>(ApiRoutes.DENIALS, FIRST_PAGE),
                    new Sample<>(ApiRoutes.INVALID_PRODUCERS, FIRST_PAGE),
                    new Sample<>(ApiRoutes.QUOTAS, FIRST_PAGE),
                    new Sample<>(
                            ApiRoutes.CREATE_TOPIC,
                            new CreateTopicRequest("new", null, null, Map.of())),
                    new Sample<>(
                            ApiRoutes.CREATE_PARTITIONS,
                            new CreatePartitionsRequest(TOPIC, 2, null)),
                    new Sample<>(
                            ApiRoutes.ALTER_TOPIC_CONFIGS,
                            new AlterTopicConfigsRequest(
                                    TOPIC, Map.of("retention.bytes", "1000000"), List.of())),
                    new Sample<>(
                            ApiRoutes.PRODUCE,
                            new ProduceRecordRequest(TOPIC, 0, null, null, List.of())),
                    new Sample<>(ApiRoutes.RESEND_PLAN, new ResendPlanRequest(TOPIC, 0, 0)),
                    new Sample<>(ApiRoutes.RESEND, new ResendRequest(TOPIC, 0, 0, null, null)),
                    new Sample<>(
                            ApiRoutes.RESET_OFFSETS,
                            new ResetOffsetsRequest(
                                    GROUP, ResetTarget.LATEST, null, null, null, List.of(), true)),
                    new Sample<>(
                            ApiRoutes.ABORT_TRANSACTION,
                            new TransactionRequest("secret-transaction", null)),
                    new Sample<>(ApiRoutes.SET_PASSWORD, new SetPasswordRequest("new", "new")),
                    new Sample<>(
                            ApiRoutes.CHECK_CREDENTIALS,
                            new CredentialChecks(
                                    List.of(
                                            new CredentialCheck(
                                                    "secret-user", "SCRAM-SHA-512", null)))),
                    new Sample<>(ApiRoutes.DELETE_USER, new UserRequest("secret-user", true)),
                    new Sample<>(
                            ApiRoutes.CREATE_ACL,
                            acl("guest", AclOperation.ALL, ResourceType.TOPIC, TOPIC)),
                    new Sample<>(ApiRoutes.DELETE_ACL, ACL),
                    new Sample<>(
                            ApiRoutes.ALTER_QUOTA,
                            new AlterQuotaRequest(
                                    "new",
                                    null,
                                    null,
                                    Map.of("producer_byte_rate", 1e6),
                                    List.of())),
                    new Sample<>(
                            ApiRoutes.REGISTRY_REQUEST,
                            new RegistryRequest(
                                    "POST",
                                    "/subjects/secret-topic-value/versions",
                                    "{\"schema\":\"[]\"}")),
                    new Sample<>(
                            ApiRoutes.REGISTRY_READ,
                            new RegistryRead("/subjects/secret-topic-value/versions")),
                    new Sample<>(ApiRoutes.SUBJECTS, FIRST_PAGE),
                    new Sample<>(ApiRoutes.TOPIC_SUBJECTS, new TopicRequest(TOPIC)),
                    new Sample<>(
                            ApiRoutes.SUBJECT,
                            new SubjectRequest("secret-topic-value", null, null)),
                    new Sample<>(ApiRoutes.TRASH, FIRST_PAGE),
                    new Sample<>(ApiRoutes.TRASH_RETENTION, new TopicRequest(TOPIC)),
                    new Sample<>(
                            ApiRoutes.RESTORE_TOPIC,
                            new RestoreTopicRequest("secret-restored", null, null)),
                    new Sample<>(
                            ApiRoutes.PURGE_TOPIC, new DeletedTopicRequest("secret-purged", null)),
                    new Sample<>(
                            ApiRoutes.TRIM_TOPIC,
                            new TrimRequest(TOPIC, TrimTarget.END, null, null, null, true)),
                    new Sample<>(ApiRoutes.DELETE_GROUP, new DeleteGroupRequest(GROUP, null)),
                    new Sample<>(ApiRoutes.DELETE_TOPIC, new DeleteTopicRequest(TOPIC, null)));

    private static final Sample<?> LOGOUT = new Sample<>(ApiRoutes.LOGOUT, new Empty());
    private static final List<Sample<?>> PUBLIC =
            List.of(
                    new Sample<>(ApiRoutes.OPEN_API, new Empty()),
                    new Sample<>(ApiRoutes.SESSION, new Empty()),
                    new Sample<>(ApiRoutes.LOGIN, new LoginRequest("root", PASSWORD, null)));

    /// The sample of a redrive finds no dead letters, and so commits no offset. A token changes
    /// nothing.
    private static final List<ApiRoute<?, ?>> NOT_AUDITED =
            List.of(ApiRoutes.REDRIVE, ApiRoutes.IDEMPOTENCE_TOKEN);

    @TempDir static Path directory;
    private static InProcessNodes nodes;
    private static ApiTestClient root;
    private static KafkaProducer<String, String> producer;

    private record Sample<Q>(ApiRoute<Q, ?> route, Q request) {
        Response send(ApiTestClient client) {
            return client.send(route, request);
        }
    }

    @BeforeAll
    static void start() throws Exception {
        var settings = new HashMap<>(TestNodes.SECURED);
        settings.put("topic.trash.retention.ms", "86400000");
        settings.put("audit.log.file", directory.resolve("audit.jsonl").toString());
        settings.put("schema.registry.listen", "127.0.0.1:0");
        nodes = TestNodes.withApi(directory, 1, settings);
        root = nodes.api(1).login("root", PASSWORD);
        root.createTopic(TOPIC, 1, 1, Map.of());
        for (var deleted : List.of("secret-restored", "secret-purged")) {
            root.createTopic(deleted, 1, 1, Map.of());
            root.call(ApiRoutes.DELETE_TOPIC, new DeleteTopicRequest(deleted, null));
        }
        root.call(ApiRoutes.SET_PASSWORD, new SetPasswordRequest("secret-user", PASSWORD));
        root.call(ApiRoutes.CREATE_ACL, ACL);
        root.call(
                ApiRoutes.REGISTRY_REQUEST,
                new RegistryRequest(
                        "POST", "/subjects/secret-topic-key/versions", "{\"schema\":\"[]\"}"));
        producer =
                nodes.clients()
                        .with(
                                Map.of(
                                        "transactional.id",
                                        "secret-transaction",
                                        "transaction.timeout.ms",
                                        900_000))
                        .producer();
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(TOPIC, "secret-value")).get();
        nodes.clients().commit(GROUP, new TopicPartition(TOPIC, 0), 0);
        root.createTopic("dlq.secret", 1, 1, Map.of());
        nodes.clients().configureGroup(GROUP, Map.of(DeadLetter.TOPIC_CONFIG, "dlq.secret"));
    }

    @AfterAll
    static void stop() {
        producer.close(Duration.ZERO);
        nodes.close();
    }

    private static AclEntry acl(
            String user, AclOperation operation, ResourceType type, String name) {
        return new AclEntry(
                "User:" + user,
                "*",
                operation,
                AclPermissionType.ALLOW,
                type,
                name,
                PatternType.LITERAL);
    }

    /// Returns what the samples would change.
    private static List<Object> state() {
        return List.of(
                root.call(ApiRoutes.TOPICS, new TopicsRequest(FIRST_PAGE, false)).items().stream()
                        .map(topic -> topic.id() + topic.partitions())
                        .toList(),
                root.call(ApiRoutes.TOPIC_CONFIGS, new TopicListRequest(TOPIC, FIRST_PAGE)),
                root.call(ApiRoutes.RECORDS, new ReadRecordsRequest(TOPIC, ALL_RECORDS, null, null))
                        .records(),
                root
                        .call(ApiRoutes.GROUP_OFFSETS, new GroupListRequest(GROUP, FIRST_PAGE))
                        .items()
                        .stream()
                        .map(GroupOffset::offset)
                        .toList(),
                root.call(ApiRoutes.BALANCER, new Empty()).state().equals("paused"),
                root.call(
                        ApiRoutes.BROKER_CONFIGS,
                        new BrokerSettingsRequest(null, true, FIRST_PAGE)),
                root.call(ApiRoutes.TRASH, FIRST_PAGE),
                root.call(ApiRoutes.SUBJECTS, FIRST_PAGE),
                root.call(ApiRoutes.TRANSACTIONS, FIRST_PAGE),
                root.call(ApiRoutes.USERS, FIRST_PAGE),
                root.call(ApiRoutes.ACLS, FIRST_PAGE),
                root.call(ApiRoutes.QUOTAS, FIRST_PAGE));
    }

    @SafeVarargs
    private static void assertRejected(
            ApiTestClient client, int status, String code, List<Sample<?>>... samples) {
        var before = state();
        for (var some : samples) {
            for (var sample : some) {
                var response = sample.send(client);
                assertThat(response.status() + " " + response.code())
                        .as("%s", sample.route())
                        .isEqualTo(status + " " + code);
                assertThat(response.body()).doesNotContain("secret");
                assertThat(response.headers())
                        .doesNotContainKeys("set-cookie", "access-control-allow-origin");
                assertThat(response.headers().get("www-authenticate"))
                        .isEqualTo(status == 401 ? BASIC_CHALLENGE : null);
            }
        }
        assertThat(state()).isEqualTo(before);
    }

    @Test
    void everyRouteHasASample() {
        var covered =
                Stream.of(SAMPLES, PUBLIC, List.of(LOGOUT))
                        .flatMap(List::stream)
                        .map(sample -> sample.route().toString());

        assertThat(covered)
                .containsExactlyInAnyOrderElementsOf(
                        ApiRoutes.all().stream().map(ApiRoute::toString).toList());
    }

    @Test
    void rejectsEveryRouteWithoutLogin() {
        assertRejected(
                nodes.api(1), 401, ApiError.AUTHENTICATION_REQUIRED, SAMPLES, List.of(LOGOUT));
        assertThat(nodes.api(1).call(ApiRoutes.SESSION, new Empty()).csrfToken()).isNull();
    }

    @Test
    void showsAndChangesNothingForAUserWithoutPermissions() {
        var guest = nodes.api(1).login("guest", PASSWORD);
        var before = state();

        for (var sample : SAMPLES) {
            var response = sample.send(guest);
            if (sample.route().equals(ApiRoutes.PERMISSIONS)) {
                assertThat(response.body()).doesNotContain("secret", "PUT", "PATCH");
            } else if (sample.route().permission() instanceof Permission.ByHandler
                    && sample.route().method().equals("GET")
                    && !List.of(ApiRoutes.SUBJECT, ApiRoutes.REGISTRY_READ)
                            .contains(sample.route())) {
                assertThat(response.body())
                        .as("%s", sample.route())
                        .isEqualTo("{\"items\":[],\"total\":0,\"unavailableNodes\":[]}\n");
            } else {
                assertThat(response.status())
                        .as("%s: %s", sample.route(), response.body())
                        .isEqualTo(403);
                assertThat(response.code()).endsWith("_AUTHORIZATION_FAILED");
            }
        }

        assertThat(state()).isEqualTo(before);
        assertThat(root.call(ApiRoutes.DENIALS, FIRST_PAGE).items())
                .anyMatch(denial ->
                        denial.principal().equals("User:guest")
                                && denial.request().equals("Fetch"));
    }

    @Test
    void rejectsEveryRouteWithAForeignHost() {
        assertRejected(
                root.with("Host", "other.example"),
                403,
                ApiError.HOST_REJECTED,
                SAMPLES,
                PUBLIC,
                List.of(LOGOUT));
    }

    @Test
    void rejectsEveryRouteWithAForeignOrigin() {
        for (var client :
                List.of(
                        root.with("Origin", "https://other.example"),
                        root.with("Origin", "null"),
                        root.with("Origin", "http://127.0.0.1:1"),
                        root.with("Sec-Fetch-Site", "same-site"))) {
            assertRejected(client, 403, ApiError.ORIGIN_REJECTED, SAMPLES, PUBLIC, List.of(LOGOUT));
        }
    }

    @Test
    void rejectsEveryChangeWithTheTokenOfAnotherSession() {
        var other = nodes.api(1).login("root", PASSWORD).headers().get(SessionModel.TOKEN_HEADER);
        var changes =
                SAMPLES.stream().filter(sample -> !sample.route().method().equals("GET")).toList();

        assertRejected(
                root.with(SessionModel.TOKEN_HEADER, other),
                403,
                ApiError.TOKEN_REQUIRED,
                changes,
                List.of(LOGOUT));
        assertRejected(
                root.with(SessionModel.TOKEN_HEADER, ""),
                403,
                ApiError.TOKEN_REQUIRED,
                changes,
                List.of(LOGOUT));
    }

    @Test
    void rejectsEveryRouteWithAnExpiredSession() {
        // A session from nine hours ago.
        nodes.advanceClock(Duration.ofHours(-9));
        var expired = nodes.api(1).login("root", PASSWORD);
        nodes.advanceClock(Duration.ofHours(9));

        assertRejected(expired, 401, ApiError.AUTHENTICATION_REQUIRED, SAMPLES, List.of(LOGOUT));
    }

    @Test
    void logoutAndANewPasswordEndASession() {
        var loggedOut = nodes.api(1).login("root", PASSWORD);
        var changed = nodes.api(1).login("secret-user", PASSWORD);

        loggedOut.call(ApiRoutes.LOGOUT, new Empty());
        root.call(ApiRoutes.SET_PASSWORD, new SetPasswordRequest("secret-user", PASSWORD));

        assertRejected(loggedOut, 401, ApiError.AUTHENTICATION_REQUIRED, SAMPLES);
        assertRejected(changed, 401, ApiError.AUTHENTICATION_REQUIRED, SAMPLES);
    }

    @Test
    void aWrongPasswordAndAnUnknownUserGetTheSameResponse() {
        var wrong = nodes.api(1).withPassword("guest", "wrong").send(ApiRoutes.USERS, FIRST_PAGE);
        var unknown =
                nodes.api(1).send(ApiRoutes.LOGIN, new LoginRequest("unknown", "wrong", null));

        assertThat(wrong.code()).isEqualTo(ApiError.AUTHENTICATION_FAILED);
        assertThat(unknown.body()).isEqualTo(wrong.body());
    }

    @Test
    void onlyClientsOtherThanBrowsersAreAskedForAPassword() {
        for (var path : List.of("/api/v1/users", "/admins")) {
            assertThat(nodes.api(1).send("GET", path, "").headers())
                    .containsEntry("www-authenticate", BASIC_CHALLENGE);
            assertThat(nodes.api(1).with("Sec-Fetch-Site", "none").send("GET", path, "").headers())
                    .containsEntry("www-authenticate", "Session realm=\"Moldau\"");
        }
    }

    @Test
    void aSessionTakesPrecedenceOverTheHeaderOfAProxy() {
        var proxied = root.withPassword("proxy", "other");

        assertThat(proxied.call(ApiRoutes.SESSION, new Empty()).principal()).isEqualTo("User:root");
        assertThat(LOGOUT.send(proxied.with(SessionModel.TOKEN_HEADER, "")).code())
                .isEqualTo(ApiError.TOKEN_REQUIRED);
    }

    @Test
    void thePasswordOfAProxyIsNoFailedLoginOfTheConsole() {
        var console =
                nodes.api(1)
                        .with(SessionModel.CLIENT_HEADER, "moldau-console")
                        .withPassword("root", "other");

        assertRejected(console, 403, ApiError.AUTHENTICATION_REQUIRED, SAMPLES);
        assertThat(console.login("root", PASSWORD).send(ApiRoutes.USERS, FIRST_PAGE).status())
                .isEqualTo(200);
    }

    @Test
    void aChangeWithThePasswordThatABrowserHasStoredNeedsTheToken() {
        var browser =
                nodes.api(1)
                        .withPassword("root", PASSWORD)
                        .with("Origin", "http://127.0.0.1:" + root.port());

        assertThat(LOGOUT.send(browser).code()).isEqualTo(ApiError.TOKEN_REQUIRED);
        assertThat(LOGOUT.send(browser.withToken()).status()).isEqualTo(200);
    }

    @Test
    void headIsAuthorizedLikeGet() {
        var head = root.send("HEAD", "/api/v1/users", "");

        assertThat(head.body()).isEmpty();
        assertThat(head.headers())
                .containsEntry(
                        "content-length",
                        root.send("GET", "/api/v1/users", "").headers().get("content-length"));
        assertThat(nodes.api(1).send("HEAD", "/api/v1/users", "").status()).isEqualTo(401);
    }

    @Test
    void optionsAndAWrongMethodNameTheMethods() {
        assertThat(
                        Stream.of("OPTIONS", "PUT")
                                .map(method -> root.send(method, "/api/v1/topics", "")))
                .allSatisfy(response ->
                        assertThat(response.headers())
                                .containsEntry("allow", "GET, HEAD, POST, OPTIONS"))
                .extracting(Response::status)
                .containsExactly(200, 405);
    }

    @Test
    void theCookieIsHiddenFromScriptsAndOtherSites() {
        var response = nodes.api(1).send(ApiRoutes.LOGIN, new LoginRequest("root", PASSWORD, null));

        assertThat(response.headers().get("set-cookie"))
                .matches("moldau-session-[\\w-]+=\\p{XDigit}{64}; HttpOnly; SameSite=Strict");
    }

    @Test
    void aGroupDoesNotRevealTopicsThatTheUserMayNotDescribe() {
        root.call(ApiRoutes.SET_PASSWORD, new SetPasswordRequest("observer", PASSWORD));
        root.call(
                ApiRoutes.CREATE_ACL,
                acl("observer", AclOperation.READ, ResourceType.GROUP, GROUP));
        var observer = nodes.api(1).login("observer", PASSWORD);

        var bodies =
                SAMPLES.stream()
                        .filter(sample -> sample.route().path().startsWith("/groups"))
                        .map(sample -> sample.send(observer).body())
                        .toList();

        assertThat(bodies).noneMatch(body -> body.contains(TOPIC));
        assertThat(
                        observer.call(
                                        ApiRoutes.GROUPS,
                                        new GroupsRequest(FIRST_PAGE, null, null, null))
                                .items())
                .singleElement()
                .matches(group -> group.topics() == 0 && group.lagRecords() == null);
    }

    /// Shows that the samples are valid, so that the other tests reject them for the right reason.
    @Test
    @Order(Integer.MAX_VALUE - 1)
    void everySampleSucceedsForAnAdminAndEveryChangeIsAudited() throws Exception {
        var script = nodes.api(1).withPassword("root", PASSWORD);
        var audit = new AuditLogReader(directory.resolve("audit.jsonl"), List.of(root));
        audit.next();

        assertThat(Stream.concat(PUBLIC.stream(), SAMPLES.stream()))
                .allSatisfy(sample -> {
                    var response = sample.send(script);
                    if (sample.route()
                            .equals(
                                    ApiRoutes
                                            .STRAY_RECORDS)) { // A path is not the name of a stray.
                        assertThat(response.body()).contains("no such stray");
                        assertThat(audit.next("result")).containsExactly("FAILED");
                        return;
                    }
                    assertThat(response.status())
                            .as("%s: %s", sample.route(), response.body())
                            .isEqualTo(200);
                    if (!sample.route().method().equals("GET")
                            || sample.route().equals(ApiRoutes.EXPORT)) {
                        assertThat(audit.next("principal", "channel", "result"))
                                .as("%s", sample.route())
                                .hasSize(NOT_AUDITED.contains(sample.route()) ? 0 : 1)
                                .allMatch("User:root HTTP SUCCESS"::equals);
                    }
                });
    }

    /// Runs last, because the permitted changes are made.
    @Test
    @Order(Integer.MAX_VALUE)
    void listsAsPermittedExactlyTheRoutesThatTheUserIsNotDenied() {
        root.call(ApiRoutes.SET_PASSWORD, new SetPasswordRequest("limited", PASSWORD));
        var user = nodes.api(1).login("limited", PASSWORD);
        var grants =
                List.of(
                        acl("limited", AclOperation.DESCRIBE, ResourceType.TOPIC, "*"),
                        acl("limited", AclOperation.READ, ResourceType.GROUP, "*"),
                        acl("limited", AclOperation.READ, ResourceType.TOPIC, "*"),
                        acl("limited", AclOperation.WRITE, ResourceType.TOPIC, "*"),
                        acl("limited", AclOperation.DESCRIBE_CONFIGS, ResourceType.GROUP, "*"),
                        acl(
                                "limited",
                                AclOperation.DESCRIBE,
                                ResourceType.CLUSTER,
                                "kafka-cluster"),
                        acl("limited", AclOperation.CREATE, ResourceType.TOPIC, "*"),
                        acl("limited", AclOperation.DELETE, ResourceType.TOPIC, "*"));
        // To register a schema that the subject already has needs only DESCRIBE.
        root.call(
                ApiRoutes.REGISTRY_REQUEST,
                new RegistryRequest("DELETE", "/subjects/secret-topic-value", null));
        root.createTopic(TOPIC, 1, 1, Map.of());
        root.call(ApiRoutes.PRODUCE, new ProduceRecordRequest(TOPIC, 0, null, null, List.of()));
        nodes.clients().commit(GROUP, new TopicPartition(TOPIC, 0), 0);

        for (var grant : grants) {
            root.call(ApiRoutes.CREATE_ACL, grant);
            var permitted = user.call(ApiRoutes.PERMISSIONS, RESOURCES).routes();

            for (var sample : SAMPLES) {
                var response = sample.send(user);
                assertThat(permitted.contains(sample.route().toString()))
                        .as("%s after %s: %s", sample.route(), grant, response.body())
                        .isEqualTo(response.status() != 403);
            }
        }
    }
}
