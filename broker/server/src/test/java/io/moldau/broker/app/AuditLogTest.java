package io.moldau.broker.app;

import static io.moldau.broker.app.TestNodes.PASSWORD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.admin.model.AccessModel;
import io.moldau.broker.admin.model.ClusterModel.PauseBalancerRequest;
import io.moldau.broker.admin.model.Empty;
import io.moldau.broker.admin.model.SessionModel;
import io.moldau.broker.admin.model.TrashModel.DeletedTopicRequest;
import io.moldau.broker.admin.resource.ApiTestClient;
import io.moldau.broker.admin.resource.AuditLogReader;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.app.exit.StartupException;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.cli.CommandResult;
import io.moldau.cli.Main;
import io.moldau.cli.TestCommands;
import io.moldau.cli.common.CliSession;
import io.moldau.env.FreePorts;
import io.moldau.testing.Tier;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real clients against a node with an audit log. The node does not start if it serves an API or an
/// Envelope payload that is neither audited nor exempt.
class AuditLogTest {
    private static final String SECRET = "hunter2";
    private static final String CLIENT_ID = "app\"}\n{\"principal\":\"User:forged\"";
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

    private static final int INTER_NODE_PORT = FreePorts.next();

    @TempDir static Path directory;
    private static InProcessNodes nodes;
    private static Admin admin;
    private static ApiTestClient api;
    private static AuditLogReader log;

    @BeforeAll
    static void start() throws Exception {
        var settings = TestNodes.expiringCertificate(directory);
        settings.putAll(TestNodes.SECURED);
        settings.put("listeners", "SASL_PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0");
        settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-512,OAUTHBEARER");
        settings.put(
                "listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config",
                oauth("unsecuredValidatorRequiredScope=kafka"));
        settings.put("super.users", "User:ana;User:edu");
        settings.put("delegation.token.secret.key", SECRET);
        settings.put("offsets.topic.num.partitions", "1");
        settings.put("audit.log.file", file().toString());
        settings.put("cluster.listen", "127.0.0.1:" + INTER_NODE_PORT);
        nodes = TestNodes.withApi(directory, 1, settings);
        admin = nodes.clients().with("client.id", CLIENT_ID).admin();
        // Not a session, which a change of the JAAS entry would end.
        api = nodes.api(1).withPassword("root", PASSWORD);
        for (var user : List.of("ana", "edu")) {
            api.call(ApiRoutes.SET_PASSWORD, new AccessModel.SetPasswordRequest(user, PASSWORD));
        }
        api.createTopic(PARTITION.topic(), 1, 1, Map.of());
        log = new AuditLogReader(file(), List.of(api));
    }

    @BeforeEach
    void skipEarlierLines() throws IOException {
        log.next();
    }

    @AfterAll
    static void stop() throws IOException {
        admin.close();
        nodes.close();
        assertThat(Files.readString(file()))
                .doesNotContain(SECRET, PASSWORD)
                .endsWith("\"STOPPED\"}\n");
    }

    private static Path file() {
        return directory.resolve("audit.jsonl");
    }

    private static String scram(String user, String password) {
        return "org.apache.kafka.common.security.scram.ScramLoginModule required username=%s password=\"%s\";"
                .formatted(user, password);
    }

    private static String oauth(String option) {
        return "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub=app %s;"
                .formatted(option);
    }

    /// Runs a command as `ana`.
    private static void run(String line) {
        runAs("ana", line, true);
    }

    private static void runAs(String user, String line, boolean succeeds) {
        var out = new ByteArrayOutputStream();
        var stream = TestCommands.printingTo(out);
        var args = new ArrayList<>(List.of(line.split(" ", -1)));
        args.addAll(
                List.of(
                        "-b",
                        nodes.bootstrap(),
                        "-X",
                        "security.protocol=SASL_PLAINTEXT",
                        "-X",
                        "sasl.mechanism=SCRAM-SHA-512",
                        "-X",
                        "sasl.jaas.config=" + scram(user, PASSWORD)));
        int status =
                Main.run(
                        new CliSession(InputStream.nullInputStream(), stream, stream, false),
                        args.toArray(String[]::new));
        assertThat(status == 0).as(out.toString(UTF_8)).isEqualTo(succeeds);
    }

    /// Waits for a request, whether it succeeds or fails.
    private static void finish(KafkaFuture<?> request) {
        request.toCompletionStage().handle((_, _) -> true).toCompletableFuture().join();
    }

    private static List<String> changes() throws IOException {
        return log.next("request", "result", "error", "name", "details");
    }

    private static NewTopic topic(String name) {
        return new NewTopic(name, 1, (short) 1);
    }

    @Test
    void requestCommandAndConsoleGiveOneLineEach() throws Exception {
        var console =
                nodes.api(1)
                        .with(SessionModel.CLIENT_HEADER, "moldau-console")
                        .login("edu", PASSWORD);

        admin.createTopics(List.of(topic("by-request"))).all().get();
        run("topics create by-command");
        console.createTopic("by-console", 1, 1, Map.of());

        assertThat(
                        log.next(
                                "request",
                                "name",
                                "result",
                                "principal",
                                "host",
                                "channel",
                                "claimedClientId"))
                .containsExactly(
                        "Login SUCCESS User:edu 127.0.0.1 HTTP",
                        "CreateTopics by-request SUCCESS User:root 127.0.0.1 KAFKA " + CLIENT_ID,
                        "CreateTopics by-command SUCCESS User:ana 127.0.0.1 KAFKA moldau-cli",
                        "CreateTopics by-console SUCCESS User:edu 127.0.0.1 HTTP");
    }

    @Test
    void eachPartOfARequestHasItsOwnResult() throws Exception {
        run("acls allow --principal guest --operation Create --topic allowed");
        run("acls allow --principal guest --operation Create --topic orders");
        assertThat(changes())
                .hasSize(2)
                .startsWith(
                        "CreateAcls SUCCESS allowed {resourceType:TOPIC,patternType:LITERAL,principal:User:guest,host:*,operation:CREATE,permission:ALLOW}");

        try (var guest =
                nodes.clients().with("sasl.jaas.config", scram("guest", PASSWORD)).admin()) {
            finish(
                    guest.createTopics(
                                    List.of(topic("allowed")),
                                    new CreateTopicsOptions().validateOnly(true))
                            .all());
            finish(
                    guest.createTopics(List.of(topic("allowed"), topic("orders"), topic("denied")))
                            .all());
        }
        nodes.api(1)
                .withPassword("guest", PASSWORD)
                .send(ApiRoutes.DELETE_USER, new AccessModel.UserRequest("root"));

        assertThat(log.next("channel", "name", "result", "error", "operation"))
                .containsExactlyInAnyOrder(
                        "KAFKA allowed VALIDATED",
                        "KAFKA allowed SUCCESS",
                        "KAFKA orders FAILED TOPIC_ALREADY_EXISTS",
                        "KAFKA denied DENIED CREATE",
                        "HTTP kafka-cluster DENIED ALTER");
    }

    @Test
    void denialsHaveTheNameOfTheChange() throws Exception {
        var guest = nodes.api(1).withPassword("guest", PASSWORD);
        guest.send(ApiRoutes.PAUSE_BALANCER, new PauseBalancerRequest(true));
        guest.send(ApiRoutes.PURGE_TOPIC, new DeletedTopicRequest("none", null));
        runAs("guest", "balance resume", false);

        assertThat(log.next("channel", "request", "result"))
                .contains(
                        "HTTP PauseBalancer DENIED",
                        "HTTP PurgeTopic DENIED",
                        "KAFKA ResumeBalancer DENIED");
    }

    @Test
    void deletionOfAMissingAclIsNoSuccess() throws Exception {
        var pattern = new ResourcePatternFilter(ResourceType.TOPIC, "none", PatternType.LITERAL);
        admin.deleteAcls(List.of(new AclBindingFilter(pattern, AccessControlEntryFilter.ANY)))
                .all()
                .get();

        assertThat(log.next("resource", "result", "error"))
                .containsExactly("ACL_FILTER FAILED RESOURCE_NOT_FOUND");
    }

    @Test
    void outageIsAProblemUntilTheFileCanBeWritten() throws Exception {
        var saved = Files.move(file(), directory.resolve("saved"));
        Files.createSymbolicLink(file(), directory);
        try {
            api.createTopic("during-outage", 1, 1, Map.of());
            await().atMost(Duration.ofMinutes(1)).until(AuditLogTest::reportsOutage);
        } finally {
            Files.move(saved, file(), StandardCopyOption.ATOMIC_MOVE);
        }

        await().atMost(Duration.ofMinutes(1)).until(() -> !reportsOutage());
        assertThat(log.next("name")).containsExactly("during-outage");
    }

    private static boolean reportsOutage() {
        return api.call(ApiRoutes.OVERVIEW, new Empty()).problems().stream()
                .anyMatch(problem -> problem.kind().equals("audit_log_failing"));
    }

    private static void set(ConfigResource.Type type, String name, String key, String value) {
        var change = new AlterConfigOp(new ConfigEntry(key, value), OpType.SET);
        finish(
                admin.incrementalAlterConfigs(
                                Map.of(new ConfigResource(type, name), List.of(change)))
                        .all());
    }

    @Test
    void showsOnlyAcceptedValuesOfSettingsThatAreNotSensitive() throws Exception {
        set(ConfigResource.Type.TOPIC, "orders", "retention.ms", "86400000");
        set(ConfigResource.Type.TOPIC, "orders", "retention.ms", SECRET);
        set(ConfigResource.Type.TOPIC, "orders", SECRET, SECRET);
        set(ConfigResource.Type.BROKER, "1", "plugin.key", SECRET);
        set(
                ConfigResource.Type.BROKER,
                "1",
                "listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config",
                scram("node", SECRET));

        assertThat(log.next("result", "details"))
                .containsExactly(
                        "SUCCESS {configs:{retention.ms:86400000}}",
                        "FAILED {configs:{retention.ms:[hidden]}}",
                        "FAILED {configs:{[hidden]:[hidden]}}",
                        "SUCCESS {configs:{plugin.key:[hidden]}}",
                        "SUCCESS {configs:{listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config:[hidden]}}");
    }

    @Test
    void namesUsersAndTokensWithoutTheirCredentials() throws Exception {
        api.call(ApiRoutes.SET_PASSWORD, new AccessModel.SetPasswordRequest("new", SECRET));
        assertThat(changes())
                .containsExactlyInAnyOrder(
                        "AlterUserScramCredentials SUCCESS new {set:[SCRAM-SHA-256,SCRAM-SHA-512]}");

        var token = admin.createDelegationToken().delegationToken().get();
        admin.renewDelegationToken(token.hmac()).expiryTimestamp().get();
        admin.expireDelegationToken(token.hmac()).expiryTimestamp().get();

        assertThat(log.next("result", "name"))
                .hasSize(3)
                .containsOnly("SUCCESS " + token.tokenInfo().tokenId());
        assertThat(Files.readString(file())).doesNotContain(token.hmacAsBase64String());
    }

    @Test
    @Tag(Tier.FULL)
    void recordsTheTopicOfAProducerAndTheDeletionOfItsRecords() throws Exception {
        try (var producer = nodes.clients().producer()) {
            producer.send(new ProducerRecord<>("auto", SECRET)).get();
        }
        admin.deleteRecords(Map.of(new TopicPartition("auto", 0), RecordsToDelete.beforeOffset(-1)))
                .all()
                .get();

        // On a slow machine, the producer requests the topic again before it exists.
        assertThat(changes())
                .filteredOn(line -> !line.contains("TOPIC_ALREADY_EXISTS"))
                .containsExactlyInAnyOrder(
                        "AutoCreateTopic SUCCESS auto",
                        "DeleteRecords SUCCESS auto {partitions:{0:1}}");
    }

    @Test
    @Tag(Tier.FULL)
    void limitsAConsumerWithoutMembershipButNotARewindOrAnAdministrator() throws Exception {
        try (var consumer =
                nodes.clients()
                        .with(Map.of("group.id", "billing", "enable.auto.commit", false))
                        .consumer()) {
            for (int offset = 1; offset <= 15; offset++) {
                consumer.commitSync(Map.of(PARTITION, new OffsetAndMetadata(offset, SECRET)));
            }
            assertThat(log.next()).hasSizeBetween(10, 14);
            consumer.commitSync(Map.of(PARTITION, new OffsetAndMetadata(3)));
        }
        admin.alterConsumerGroupOffsets("billing", Map.of(PARTITION, new OffsetAndMetadata(99)))
                .all()
                .get();
        admin.deleteConsumerGroupOffsets("billing", Set.of(PARTITION)).all().get();
        admin.alterShareGroupOffsets("workers", Map.of(PARTITION, 0L)).all().get();
        admin.deleteShareGroupOffsets("workers", Set.of("orders")).all().get();

        assertThat(changes())
                .containsExactly(
                        "OffsetCommit SUCCESS billing {topic:orders,partitions:{0:3}}",
                        "OffsetCommit SUCCESS billing {topic:orders,partitions:{0:99}}",
                        "OffsetDelete SUCCESS billing {topic:orders,partitions:{0:null}}",
                        "AlterShareGroupOffsets SUCCESS workers {topic:orders,partitions:{0:0}}",
                        "DeleteShareGroupOffsets SUCCESS workers {topic:orders}");
    }

    @Test
    @Tag(Tier.FULL)
    void recordsChangesOfReplicasAndNodes() throws Exception {
        var target = Optional.of(new NewPartitionReassignment(List.of(1)));
        finish(
                admin.alterPartitionReassignments(
                                Map.of(PARTITION, target, new TopicPartition("orders", 9), target))
                        .all());
        finish(admin.electLeaders(ElectionType.UNCLEAN, Set.of(PARTITION)).all());
        finish(
                admin.alterReplicaLogDirs(
                                Map.of(new TopicPartitionReplica("orders", 0, 1), "/none"))
                        .all());
        finish(
                admin.updateFeatures(
                                Map.of(
                                        "none",
                                        new FeatureUpdate(
                                                (short) 1, FeatureUpdate.UpgradeType.UPGRADE)),
                                new UpdateFeaturesOptions())
                        .all());
        finish(admin.unregisterBroker(7).all());
        finish(admin.removeRaftVoter(7, Uuid.ONE_UUID).all());
        finish(
                admin.addRaftVoter(
                                1,
                                Uuid.ONE_UUID,
                                Set.of(
                                        new RaftVoterEndpoint(
                                                "CONTROLLER",
                                                "127.0.0.1",
                                                nodes.node(1).listeners().getFirst().port())))
                        .all());
        finish(
                admin.abortTransaction(new AbortTransactionSpec(PARTITION, 12345, (short) 0, 0))
                        .all());
        run("partitions pin orders");

        assertThat(log.next("request", "result", "name"))
                .containsExactly(
                        "AlterPartitionReassignments SUCCESS orders",
                        "AlterPartitionReassignments FAILED orders",
                        "ElectLeaders FAILED orders",
                        "AlterReplicaLogDirs FAILED orders",
                        "UpdateFeatures FAILED none",
                        "UnregisterBroker FAILED 7",
                        "RemoveRaftVoter FAILED 7",
                        "AddRaftVoter FAILED 1",
                        "WriteTxnMarkers SUCCESS orders",
                        "PinPartitions SUCCESS orders");
    }

    private static void logIn(String mechanism, String jaas) {
        try (var client =
                nodes.clients()
                        .with(
                                Map.of(
                                        "sasl.mechanism",
                                        mechanism,
                                        "sasl.jaas.config",
                                        jaas,
                                        "reconnect.backoff.ms",
                                        60_000,
                                        "reconnect.backoff.max.ms",
                                        60_000))
                        .admin()) {
            finish(client.describeCluster().clusterId());
        }
    }

    @Test
    void failedLoginsHaveNoPrincipalAndOnlyNamesOfUsers() throws Exception {
        int tlsPort = nodes.node(1).listeners().getLast().port();
        new Socket(InetAddress.getLoopbackAddress(), tlsPort).close();
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), tlsPort)) {
            socket.getOutputStream().write(SECRET.getBytes(UTF_8));
            socket.getInputStream().readAllBytes();
        }
        logIn("SCRAM-SHA-512", scram("edu", SECRET));
        logIn("SCRAM-SHA-512", scram(SECRET, "edu"));
        logIn("SCRAM-SHA-256", scram("edu", SECRET));
        logIn("OAUTHBEARER", oauth(""));
        nodes.api(1).send(ApiRoutes.LOGIN, new SessionModel.LoginRequest("ana", SECRET, null));

        assertThat(log.next("channel", "error", "principal", "claimedUser", "details"))
                .containsExactlyInAnyOrder(
                        "KAFKA TLS_HANDSHAKE_FAILED {mechanism:TLS}",
                        "KAFKA SASL_AUTHENTICATION_FAILED edu {mechanism:SCRAM-SHA-512}",
                        "KAFKA SASL_AUTHENTICATION_FAILED {mechanism:SCRAM-SHA-512}",
                        "KAFKA UNSUPPORTED_SASL_MECHANISM",
                        "KAFKA SASL_AUTHENTICATION_FAILED {mechanism:OAUTHBEARER}",
                        "HTTP AUTHENTICATION_FAILED ana {mechanism:BASIC}");
    }

    @Test
    @Tag(Tier.FULL)
    void recordsLinksWithoutTheirClientSettings() throws Exception {
        var config =
                Files.writeString(
                        directory.resolve("source.properties"), "ssl.key.password=" + SECRET);
        try (var source = TestNodes.standalone(directory.resolve("source"))) {
            run("link create old --from " + source.bootstrap() + " --source-config " + config);
            run("link pause old");
            run("link delete old");
        }

        assertThat(log.next("request", "result", "name", "principal"))
                .containsExactly(
                        "CreateLink SUCCESS old User:ana",
                        "AlterLink SUCCESS old User:ana",
                        "DeleteLink SUCCESS old User:ana");
    }

    @Test
    @Tag(Tier.FULL)
    void recordsEverythingThatIsDeletedWithALink() throws Exception {
        var settings =
                Map.of(
                        "authorizer.class.name",
                        TestNodes.SECURED.get("authorizer.class.name"),
                        "super.users",
                        "User:ANONYMOUS");
        try (var source = TestNodes.withApi(directory.resolve("linked"), 1, settings)) {
            for (var line :
                    List.of(
                            "topics create copied",
                            "acls allow --principal app --operation Read --topic copied")) {
                CommandResult.of(line + " -b " + source.bootstrap()).assertSuccess();
            }
            try (var client = source.clients().admin()) {
                var quota =
                        new ClientQuotaAlteration(
                                new ClientQuotaEntity(Map.of("user", "app")),
                                List.of(
                                        new ClientQuotaAlteration.Op(
                                                "producer_byte_rate", 1000.0)));
                client.alterClientQuotas(List.of(quota)).all().get();
            }
            run("link create copy --from " + source.bootstrap());
            await().atMost(Duration.ofMinutes(1))
                    .until(() ->
                            !admin.describeClientQuotas(ClientQuotaFilter.all())
                                            .entities()
                                            .get()
                                            .isEmpty()
                                    && admin.describeAcls(AclBindingFilter.ANY)
                                            .values()
                                            .get()
                                            .toString()
                                            .contains("copied")
                                    && admin.listTopics().names().get().contains("copied"));
            log.next();

            run("link delete copy --delete-topics");
        }

        assertThat(log.next("request", "result", "principal", "resource", "name"))
                .containsExactlyInAnyOrder(
                        "DeleteLink SUCCESS User:ana TOPIC copied",
                        "DeleteLink SUCCESS User:ana ACL copied",
                        "DeleteLink SUCCESS User:ana QUOTA",
                        "DeleteLink SUCCESS User:ana LINK copy");
    }

    private static KafkaConsumer<String, String> member(String group) {
        var member =
                nodes.clients()
                        .with(
                                Map.of(
                                        "group.id",
                                        group,
                                        "enable.auto.commit",
                                        false,
                                        "fetch.max.wait.ms",
                                        10))
                        .consumer();
        member.subscribe(List.of(PARTITION.topic()));
        await().atMost(Duration.ofMinutes(1))
                .pollInSameThread()
                .until(() -> {
                    member.poll(Duration.ofMillis(20));
                    return !member.assignment().isEmpty();
                });
        return member;
    }

    @Test
    void recordsTheRemovalOfAMemberButNotItsOwnLeaving() throws Exception {
        member("left").close();
        try (var _ = member("removed")) {
            admin.removeMembersFromConsumerGroup(
                            "removed", new RemoveMembersFromConsumerGroupOptions())
                    .all()
                    .get();

            assertThat(log.next("request", "result", "name"))
                    .containsExactly("LeaveGroup SUCCESS removed");
        }
    }

    @Test
    void recordsAConnectionToTheInterNodePortWithoutTheSecret() throws Exception {
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .untilAsserted(() -> {
                    try (var socket =
                            new Socket(InetAddress.getLoopbackAddress(), INTER_NODE_PORT)) {
                        socket.getOutputStream()
                                .write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(UTF_8));
                        socket.getInputStream().readAllBytes();
                    }
                    assertThat(log.next("request", "channel", "result", "error"))
                            .contains("Login NODE FAILED SECRET_REQUIRED");
                });
    }

    @Test
    void fileThatCannotBeOpenedStopsTheStart() {
        var config =
                BrokerConfig.load(
                        SettingSources.of(
                                Map.of(
                                        "audit.log.file",
                                        directory.resolve("missing/audit").toString())));

        assertThatThrownBy(() -> new AuditSubsystem(config))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("audit.log.file");
    }
}
