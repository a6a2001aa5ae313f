package io.moldau.broker.app;

import static io.moldau.broker.app.TestNodes.PASSWORD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_512;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.moldau.broker.client.ClusterClient;
import io.moldau.env.TestCertificateAuthority;
import io.moldau.testing.TestClients;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateDelegationTokenOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The end of a credential or an ACL also ends the access of open connections.
class RevocationTest {
    private static final String MODULES = "org.apache.kafka.common.security.";
    private static final String PLAIN_JAAS = "listener.name.sasl_plaintext.plain.sasl.jaas.config";
    private static final int FETCH_VERSION = 12;

    @TempDir static Path directory;
    private static InProcessNodes nodes;
    private static Admin root;

    @BeforeAll
    static void start() {
        var settings = new HashMap<>(TestNodes.SECURED);
        settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-512,PLAIN");
        settings.put(PLAIN_JAAS, plainUsers("user_kept=secret user_dropped=secret"));
        settings.put("delegation.token.secret.key", "token secret key");
        nodes = TestNodes.withApi(directory, 2, settings);
        root = nodes.clients().admin();
    }

    @AfterAll
    static void stop() {
        root.close(Duration.ZERO);
        nodes.close();
    }

    private static String plainUsers(String options) {
        return MODULES + "plain.PlainLoginModule required " + options + ";";
    }

    private static Map<String, Object> login(int node, String mechanism, String jaas) {
        return Map.of(
                "bootstrap.servers",
                InProcessNodes.address(nodes.node(node)),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                jaas);
    }

    private static Map<String, Object> scram(
            int node, String user, String password, boolean isToken) {
        return login(
                node,
                "SCRAM-SHA-512",
                (MODULES
                                + "scram.ScramLoginModule required username=\"%s\" password=\"%s\" tokenauth=%s;")
                        .formatted(user, password, isToken));
    }

    private static ClusterClient connect(Map<String, Object> settings) throws IOException {
        var client = new ClusterClient(settings);
        client.anyBroker();
        return client;
    }

    private static ClusterClient connect(int node, String user) throws IOException {
        return connect(scram(node, user, PASSWORD, false));
    }

    private static ClusterClient connect(DelegationToken token) throws IOException {
        return connect(scram(2, token.tokenInfo().tokenId(), token.hmacAsBase64String(), true));
    }

    private static void setPassword(Admin admin, String user, String password) throws Exception {
        var info = new ScramCredentialInfo(SCRAM_SHA_512, 4096);
        admin.alterUserScramCredentials(
                        List.of(new UserScramCredentialUpsertion(user, info, password)))
                .all()
                .get();
    }

    private static void remove(String user) throws Exception {
        root.alterUserScramCredentials(
                        List.of(new UserScramCredentialDeletion(user, SCRAM_SHA_512)))
                .all()
                .get();
    }

    private static DelegationToken tokenOf(String user) throws Exception {
        var options = new CreateDelegationTokenOptions().owner(new KafkaPrincipal("User", user));
        return root.createDelegationToken(options).delegationToken().get();
    }

    private static void ping(ClusterClient client) throws IOException {
        client.sendUnadvertised(client.anyBroker(), new ApiVersionsRequestData());
    }

    /// The client connects again, which its credentials no longer allow.
    private static void awaitDisconnect(ClusterClient client) {
        await().untilAsserted(() ->
                assertThatThrownBy(() -> ping(client)).isInstanceOf(IOException.class));
    }

    private static AclBinding createReadableTopic(String name) throws Exception {
        root.createTopics(List.of(new NewTopic(name, Map.of(0, List.of(2))))).all().get();
        var acl =
                new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, name, PatternType.LITERAL),
                        new AccessControlEntry(
                                "User:" + name, "*", AclOperation.READ, AclPermissionType.ALLOW));
        root.createAcls(List.of(acl)).all().get();
        return acl;
    }

    /// Returns when node 2 has started a fetch that waits for a record in the user's topic.
    private static FetchRequestData startFetch(ClusterClient client, String user)
            throws IOException {
        var partition = new FetchRequestData.FetchPartition().setPartitionMaxBytes(1024);
        var fetch =
                new FetchRequestData()
                        .setMaxWaitMs(600_000)
                        .setMinBytes(1)
                        .setTopics(
                                List.of(
                                        new FetchRequestData.FetchTopic()
                                                .setTopic(user)
                                                .setPartitions(List.of(partition))));
        var before = trafficOf(user);
        client.sendAhead(client.anyBroker(), fetch, FETCH_VERSION);
        await().until(() -> !trafficOf(user).equals(before));
        return fetch;
    }

    private static List<String> trafficOf(String user) {
        var page = nodes.api(2).withPassword("root", PASSWORD).send("GET", "/clients", "").body();
        return page.lines().filter(line -> line.contains("User:" + user)).toList();
    }

    @Test
    void theRemovalOfAUserEndsItsConnectionsOnEveryNodeAndNoOthers() throws Exception {
        setPassword(root, "removed", PASSWORD);
        createReadableTopic("removed");
        try (var idle = connect(1, "removed");
                var waiting = connect(2, "removed");
                var other = connect(2, "guest")) {
            var broker = waiting.anyBroker();
            var fetch = startFetch(waiting, "removed");
            var otherBroker = other.anyBroker();

            remove("removed");

            assertThatThrownBy(() ->
                            waiting.send(broker, fetch, FETCH_VERSION, FetchResponseData.class))
                    .hasMessageContaining("closed the connection");
            awaitDisconnect(idle);
            assertThat(other.metadata(otherBroker, List.of()).brokers()).hasSize(2);
        }
    }

    @Test
    void aUserWhoChangesItsOwnPasswordGetsTheResponseAndIsDisconnected() throws Exception {
        setPassword(root, "changed", PASSWORD);
        root.createAcls(
                        List.of(
                                new AclBinding(
                                        new ResourcePattern(
                                                ResourceType.CLUSTER,
                                                "kafka-cluster",
                                                PatternType.LITERAL),
                                        new AccessControlEntry(
                                                "User:changed",
                                                "*",
                                                AclOperation.ALTER,
                                                AclPermissionType.ALLOW))))
                .all()
                .get();
        try (var client = connect(2, "changed");
                var own = TestClients.of(scram(1, "changed", PASSWORD, false)).admin()) {
            setPassword(own, "changed", "another");

            awaitDisconnect(client);
        }
    }

    @Test
    void theRevocationOfATokenEndsItsConnections() throws Exception {
        var token = tokenOf("root");
        try (var client = connect(token)) {
            root.expireDelegationToken(token.hmac()).expiryTimestamp().get();

            awaitDisconnect(client);
        }
    }

    @Test
    void theTokensOfAUserEndWithIt() throws Exception {
        setPassword(root, "owner", PASSWORD);
        var token = tokenOf("owner");
        var other = tokenOf("guest");
        try (var client = connect(token)) {
            remove("owner");

            awaitDisconnect(client);
            assertThat(root.describeDelegationToken().delegationTokens().get())
                    .contains(other)
                    .doesNotContain(token);
        }
    }

    @Test
    void theRemovalOfAPlainUserEndsItsConnections() throws Exception {
        try (var kept = connect(login(2, "PLAIN", plainUsers("username=kept password=secret")));
                var dropped =
                        connect(
                                login(
                                        2,
                                        "PLAIN",
                                        plainUsers("username=dropped password=secret")))) {
            var broker = kept.anyBroker();
            var change =
                    new AlterConfigOp(
                            new ConfigEntry(PLAIN_JAAS, plainUsers("user_kept=secret")),
                            AlterConfigOp.OpType.SET);

            root.incrementalAlterConfigs(
                            Map.of(
                                    new ConfigResource(ConfigResource.Type.BROKER, "2"),
                                    List.of(change)))
                    .all()
                    .get();

            awaitDisconnect(dropped);
            assertThat(kept.metadata(broker, List.of()).brokers()).hasSize(2);
        }
    }

    @Test
    void aWaitingFetchReturnsNoRecordsAfterItsAclIsDeleted() throws Exception {
        setPassword(root, "denied", PASSWORD);
        var acl = createReadableTopic("denied");
        try (var client = connect(2, "denied");
                var producer = nodes.clients().producer()) {
            var broker = client.anyBroker();
            var fetch = startFetch(client, "denied");

            root.deleteAcls(List.of(acl.toFilter())).all().get();
            producer.send(new ProducerRecord<>("denied", "secret")).get();

            var response = client.send(broker, fetch, FETCH_VERSION, FetchResponseData.class);
            var partition = response.responses().getFirst().partitions().getFirst();
            assertThat(partition.errorCode()).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
            assertThat(partition.records().sizeInBytes()).isZero();
        }
    }

    @Test
    void aWaitingReadOfTheAdminApiReturnsNoRecordsAfterItsUserIsRemoved() throws Exception {
        setPassword(root, "browser", PASSWORD);
        createReadableTopic("browser");
        var api = nodes.api(2).login("browser", PASSWORD);
        var target = "/api/v1/topics/browser/records?from=oldest&waitMs=";
        assertThat(api.send("GET", target + 0, "").status()).isEqualTo(200);
        try (var producer = nodes.clients().producer();
                var thread = Executors.newSingleThreadExecutor()) {
            var read = thread.submit(() -> api.send("GET", target + 10_000, ""));
            producer.partitionsFor("browser");

            remove("browser");
            producer.send(new ProducerRecord<>("browser", "secret")).get();

            assertThat(read.get().body()).doesNotContain("secret");
        }
    }

    @Test
    void aThrottledExportReturnsNoRecordsAfterItsUserIsRemoved() throws Exception {
        setPassword(root, "exporter", PASSWORD);
        createReadableTopic("exporter");
        var rate = new ClientQuotaAlteration.Op("consumer_byte_rate", 1000.0);
        var entity = new ClientQuotaEntity(Map.of("user", "exporter"));
        root.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, List.of(rate))))
                .all()
                .get();
        var api = nodes.api(2).login("exporter", PASSWORD);
        Callable<String> export =
                () -> api.send("GET", "/api/v1/topics/exporter/export?from=oldest", "").body();
        try (var producer = nodes.clients().producer();
                var thread = Executors.newSingleThreadExecutor()) {
            producer.send(new ProducerRecord<>("exporter", "secret".repeat(40_000))).get();
            assertThat(export.call()).contains("secret"); // Uses the quota of several minutes.
            var running = thread.submit(export);
            root.describeUserScramCredentials().users().get();

            remove("exporter");

            assumeFalse(running.isDone(), "the export has ended before the removal");
            assertThat(running.get()).contains("AUTHENTICATION_REQUIRED").doesNotContain("secret");
        }
    }

    @Test
    void aReplacedTruststoreEndsTheConnectionsOfTheCertificatesThatItRejects(@TempDir Path home)
            throws Exception {
        var former = new TestCertificateAuthority(home.resolve("former"));
        var next = new TestCertificateAuthority(home.resolve("next"));
        var trusted = home.resolve("trusted.pem");
        Files.writeString(
                trusted, Files.readString(former.trusted()) + Files.readString(next.trusted()));
        var adminAddress = TestNodes.freeAddresses(1).getFirst();
        var settings =
                Map.of(
                        "listeners", "SSL://127.0.0.1:0",
                        "admin.listen", adminAddress,
                        "admin.tls", "true",
                        "ssl.client.auth", "required",
                        "ssl.keystore.type", "PEM",
                        "ssl.keystore.location", next.pem("node").toString(),
                        "ssl.truststore.type", "PEM",
                        "ssl.truststore.location", trusted.toString(),
                        "log.dir", home.resolve("data").toString());
        var droppedKeys = former.pem("dropped");
        var keptKeys = next.pem("kept");
        try (var node = InProcessNodes.startNode(settings);
                var dropped = connect(certificate(node, droppedKeys, next));
                var kept = connect(certificate(node, keptKeys, next));
                var droppedHttps = https(adminAddress, certificate(node, droppedKeys, next));
                var keptHttps = https(adminAddress, certificate(node, keptKeys, next))) {
            var broker = kept.anyBroker();
            assertThat(isServed(droppedHttps)).isTrue();
            assertThat(isServed(keptHttps)).isTrue();

            Files.copy(next.trusted(), trusted, StandardCopyOption.REPLACE_EXISTING);

            awaitDisconnect(dropped);
            assertThat(kept.metadata(broker, List.of()).brokers()).hasSize(1);
            assertThat(isServed(droppedHttps)).isFalse();
            assertThat(isServed(keptHttps)).isTrue();
        }
    }

    private static Socket https(String address, Map<String, Object> settings) throws IOException {
        try (var factory = new DefaultSslEngineFactory()) {
            factory.configure(new ConfigDef().withClientSslSupport().parse(settings));
            var uri = URI.create("https://" + address);
            return factory.sslContext()
                    .getSocketFactory()
                    .createSocket(uri.getHost(), uri.getPort());
        }
    }

    /// Returns false if the node closes the connection instead of responding.
    private static boolean isServed(Socket socket) throws IOException {
        socket.getOutputStream()
                .write("HEAD /livez HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8));
        var head = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
        return head.lines().takeWhile(line -> !line.isEmpty()).count() > 0;
    }

    private static Map<String, Object> certificate(
            BrokerNode node, Path keys, TestCertificateAuthority authority) {
        return Map.of(
                "bootstrap.servers",
                InProcessNodes.address(node),
                "security.protocol",
                "SSL",
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.location",
                keys.toString(),
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                authority.trusted().toString());
    }
}
