package io.moldau.broker.admin.resource;

import static io.moldau.broker.app.TestNodes.PASSWORD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.model.Empty;
import io.moldau.broker.admin.model.SessionModel.LoginRequest;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.broker.security.TestKerberosRealm;
import io.moldau.cli.Main;
import io.moldau.cli.common.CliSession;
import io.moldau.env.TestCertificateAuthority;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.Tier;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// One node whose admin API accepts the users of three listeners.
@Tag(Tier.FULL)
class ApiMechanismsTest {
    private static final String REALM_FILE = "java.security.krb5.conf";
    private static final String SCRAM =
            "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\" tokenauth=%s;";
    private static final String PLAIN =
            "org.apache.kafka.common.security.plain.PlainLoginModule required user_%s=secret;";
    private static final String OAUTH =
            "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub=app;";
    private static final String KERBEROS =
            "com.sun.security.auth.module.Krb5LoginModule required refreshKrb5Config=true useKeyTab=true storeKey=true keyTab=\"%s\" principal=\"%s\";";

    @TempDir static Path directory;
    private static TestKerberosRealm realm;
    private static TestCertificateAuthority authority;
    private static Path userKeytab;
    private static InProcessNodes nodes;
    private static ApiTestClient client;

    @BeforeAll
    static void start() throws Exception {
        TestKerberosRealm.missing().ifPresent(Prerequisites::missing);
        realm = new TestKerberosRealm(directory.resolve("realm"));
        System.setProperty(REALM_FILE, realm.configuration().toString());
        authority = new TestCertificateAuthority(directory.resolve("certificates"));
        userKeytab = realm.keytab("ann");
        var keytab =
                realm.keytab(
                        "kafka/" + InetAddress.getLoopbackAddress().getCanonicalHostName(),
                        "kafka/127.0.0.1",
                        "HTTP/127.0.0.1",
                        "ldap/127.0.0.1");
        var settings = tls("node");
        settings.put(
                "listeners",
                "USERS://127.0.0.1:0,SSL://127.0.0.1:0,STRICT://127.0.0.1:0,INTERNAL://127.0.0.1:0");
        settings.put(
                "listener.security.protocol.map",
                "USERS:SASL_SSL,SSL:SSL,STRICT:SASL_SSL,INTERNAL:SASL_PLAINTEXT");
        settings.put("admin.tls", "true");
        settings.put("admin.listener.name", "SSL, USERS, STRICT");
        settings.put("cluster.secret", TestNodes.SECURED.get("cluster.secret"));
        settings.put("delegation.token.secret.key", "the secret of the tokens");
        settings.put("sasl.enabled.mechanisms", "PLAIN");
        settings.put("listener.name.ssl.ssl.client.auth", "required");
        settings.put("listener.name.strict.ssl.client.auth", "required");
        settings.put("listener.name.strict.plain.sasl.jaas.config", PLAIN.formatted("strict"));
        settings.put("listener.name.internal.plain.sasl.jaas.config", PLAIN.formatted("internal"));
        settings.put(
                "listener.name.users.sasl.enabled.mechanisms", "SCRAM-SHA-512,OAUTHBEARER,GSSAPI");
        settings.put("listener.name.users.oauthbearer.sasl.jaas.config", OAUTH);
        settings.put(
                "listener.name.users.gssapi.sasl.jaas.config", KERBEROS.formatted(keytab, "*"));
        settings.put("sasl.kerberos.principal.to.local.rules", "RULE:[1:$1]");
        nodes = TestNodes.withApi(directory, 1, settings);
        client = new ApiTestClient(nodes.api(1).port(), Map.of(), ApiLoginTest.sockets(trust()));
    }

    @AfterAll
    static void stop() {
        if (nodes != null) {
            nodes.close();
        }
        if (realm != null) {
            realm.close();
        }
        System.clearProperty(REALM_FILE);
    }

    private static Map<String, String> trust() {
        return Map.of(
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                authority.trusted().toString());
    }

    private static Map<String, String> tls(String name) throws Exception {
        var settings = new HashMap<>(trust());
        settings.put("ssl.keystore.type", "PEM");
        settings.put("ssl.keystore.location", authority.pem(name).toString());
        return settings;
    }

    private static Properties kafka(String mechanism, String jaas) {
        var settings = new Properties();
        settings.putAll(trust());
        settings.setProperty("bootstrap.servers", nodes.bootstrap());
        settings.setProperty("security.protocol", "SASL_SSL");
        settings.setProperty("sasl.kerberos.service.name", "kafka");
        settings.setProperty("sasl.mechanism", mechanism);
        settings.setProperty("sasl.jaas.config", jaas);
        return settings;
    }

    private static Admin root() {
        return Admin.create(kafka("SCRAM-SHA-512", SCRAM.formatted("root", PASSWORD, false)));
    }

    private static String principal(ApiTestClient user) {
        return user.call(ApiRoutes.SESSION, new Empty()).principal();
    }

    private static int status(ApiTestClient user) {
        return user.send("GET", "/api/v1/users", "").status();
    }

    /// Returns the headers of the requests and the responses, and the last body.
    private static String curlWithTicketFor(String service) throws Exception {
        var curl =
                new ProcessBuilder(
                        "curl",
                        "-sv",
                        "--noproxy",
                        "*",
                        "--max-time",
                        "120",
                        "--cacert",
                        authority.trusted().toString(),
                        "--negotiate",
                        "-u:",
                        "--service-name",
                        service,
                        "https://127.0.0.1:%s/api/v1/session".formatted(client.port()));
        curl.environment().put("KRB5_CONFIG", realm.configuration().toString());
        curl.environment().put("KRB5_CLIENT_KTNAME", userKeytab.toString());
        curl.environment().put("KRB5CCNAME", "FILE:" + directory.resolve("tickets"));
        return new String(
                curl.redirectErrorStream(true).start().getInputStream().readAllBytes(), UTF_8);
    }

    @Test
    void theChallengesListTheSchemesOfAllListeners() {
        assertThat(client.send("GET", "/api/v1/users", "").headers().get("www-authenticate"))
                .matches("Negotiate, Basic .*, Bearer .*");
    }

    @Test
    void acceptsTheCertificatesOfOneListenerAndThePasswordsOfAnother() throws Exception {
        var certified =
                new ApiTestClient(client.port(), Map.of(), ApiLoginTest.sockets(tls("edu")));

        assertThat(principal(certified)).isEqualTo("User:CN=edu,O=moldau");
        assertThat(principal(client.login("root", PASSWORD))).isEqualTo("User:root");
    }

    @Test
    void aCertificateCountsOnlyForTheListenerThatVerifiedIt() throws Exception {
        var certified =
                new ApiTestClient(client.port(), Map.of(), ApiLoginTest.sockets(tls("edu")));

        assertThat(
                        certified
                                .send(ApiRoutes.LOGIN, new LoginRequest("strict", "secret", null))
                                .status())
                .isEqualTo(401);
    }

    @Test
    void rejectsTheUsersOfAListenerThatIsNotListed() {
        assertThat(status(client.withPassword("internal", "secret"))).isEqualTo(401);
    }

    @Test
    void aDelegationTokenActsAsItsOwnerUntilItIsExpired() throws Exception {
        try (var admin = root()) {
            var token = admin.createDelegationToken().delegationToken().get();
            var id = token.tokenInfo().tokenId();
            var users =
                    List.of(
                            client.withPassword(id, token.hmacAsBase64String()),
                            client.login(id, token.hmacAsBase64String()));
            assertThat(users).map(ApiMechanismsTest::principal).containsOnly("User:root");
            assertThat(status(client.withPassword(id, PASSWORD))).isEqualTo(401);

            admin.expireDelegationToken(token.hmac()).expiryTimestamp().get();

            assertThat(users).map(ApiMechanismsTest::status).containsOnly(401);
        }
    }

    @ParameterizedTest
    @CsvSource({"HTTP", "kafka"})
    void acceptsAKerberosTicketOnceAndProvesTheNodesIdentity(String service) throws Exception {
        var output = curlWithTicketFor(service);

        assertThat(output)
                .contains("\"User:ann\"")
                .containsPattern("Www-authenticate: Negotiate \\w");
        var sent = output.split("> Authorization: ", 2)[1].lines().findFirst().orElseThrow();
        assertThat(status(client.with("Authorization", sent))).isEqualTo(401);
    }

    @Test
    void rejectsATicketForAnotherServiceOfTheKeytab() throws Exception {
        assertThat(curlWithTicketFor("ldap"))
                .contains("> Authorization: Negotiate", "< HTTP/1.1 401")
                .doesNotContain("User:ann");
    }

    @ParameterizedTest
    @CsvSource({"Negotiate A", "Negotiate YWJj"})
    void rejectsAMalformedTicket(String authorization) {
        assertThat(status(client.with("Authorization", authorization))).isEqualTo(401);
    }

    /// Only the API lists the trash, so the command cannot have used a Kafka listener instead.
    private static void assertListsTrash(String mechanism, String jaas) throws Exception {
        var file = directory.resolve("client.properties");
        try (var writer = Files.newBufferedWriter(file)) {
            kafka(mechanism, jaas).store(writer, null);
        }
        var out = new ByteArrayOutputStream();
        var stream = new PrintStream(out, true, UTF_8);
        var command =
                "topics trash -b %s --admin https://127.0.0.1:%s --command-config %s"
                        .formatted(nodes.bootstrap(), client.port(), file);

        int status =
                Main.run(
                        new CliSession(InputStream.nullInputStream(), stream, stream, false),
                        command.split(" ", -1));

        assertThat(status).as("%s", out.toString(UTF_8)).isZero();
    }

    @Test
    void commandsUseAKerberosTicket() throws Exception {
        assertListsTrash(
                "GSSAPI", KERBEROS.formatted(userKeytab, TestKerberosRealm.qualified("ann")));
    }

    @Test
    void commandsUseAnOAuthToken() throws Exception {
        assertListsTrash("OAUTHBEARER", OAUTH);
    }

    @Test
    void commandsUseADelegationToken() throws Exception {
        try (var admin = root()) {
            var token = admin.createDelegationToken().delegationToken().get();

            assertListsTrash(
                    "SCRAM-SHA-512",
                    SCRAM.formatted(token.tokenInfo().tokenId(), token.hmacAsBase64String(), true));
        }
    }
}
