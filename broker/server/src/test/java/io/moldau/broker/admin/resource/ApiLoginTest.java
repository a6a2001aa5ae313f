package io.moldau.broker.admin.resource;

import static io.moldau.broker.admin.resource.ApiTestClient.FIRST_PAGE;
import static io.moldau.broker.app.TestNodes.PASSWORD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.admin.model.ApiError;
import io.moldau.broker.admin.model.Empty;
import io.moldau.broker.admin.model.SessionModel.LoginRequest;
import io.moldau.broker.admin.model.TopicModel.DeleteTopicRequest;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.CommandResult;
import io.moldau.env.TestCertificateAuthority;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The mechanisms of the listeners, as seen through the admin API.
@Tag(Tier.FULL)
class ApiLoginTest {
    @TempDir Path directory;

    private static String principal(ApiTestClient client) {
        return client.call(ApiRoutes.SESSION, new Empty()).principal();
    }

    private static String unsignedToken(String subject, long expirySeconds) {
        var encoder = Base64.getUrlEncoder().withoutPadding();
        return encoder.encodeToString("{\"alg\":\"none\"}".getBytes(UTF_8))
                + "."
                + encoder.encodeToString(
                        "{\"sub\":\"%s\",\"exp\":%s}"
                                .formatted(subject, expirySeconds)
                                .getBytes(UTF_8))
                + ".";
    }

    @Test
    void acceptsPlainUsersAndTokensOfTheSelectedListener() throws Exception {
        var settings =
                Map.of(
                        "listeners",
                        "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
                        "sasl.enabled.mechanisms",
                        "PLAIN,OAUTHBEARER,SCRAM-SHA-512",
                        "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                        "org.apache.kafka.common.security.plain.PlainLoginModule required user_edu=\"p:ässword\";",
                        "listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config",
                        "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub=\"node\";");
        long expirySeconds = System.currentTimeMillis() / 1000 + 600;
        try (var nodes = TestNodes.withApi(directory, 1, settings)) {
            var client = nodes.api(1);

            assertThat(client.send(ApiRoutes.USERS, FIRST_PAGE).status()).isEqualTo(401);
            assertThat(principal(client.withPassword("edu", "p:ässword"))).isEqualTo("User:edu");
            assertThat(principal(client.login("edu", "p:ässword"))).isEqualTo("User:edu");
            assertThat(
                            principal(
                                    client.with(
                                            "Authorization",
                                            "Bearer " + unsignedToken("app", expirySeconds))))
                    .isEqualTo("User:app");
            var console = client.with("X-Requested-With", "moldau-console");
            assertThat(
                            principal(
                                    console.with(
                                            "Authorization",
                                            "Bearer " + unsignedToken("app", expirySeconds))))
                    .isEqualTo("User:app");
            assertThat(principal(console.with("Authorization", "Bearer of-a-proxy"))).isNull();
            assertThat(
                            client.call(
                                            ApiRoutes.LOGIN,
                                            new LoginRequest(
                                                    null,
                                                    null,
                                                    unsignedToken("app", expirySeconds)))
                                    .expiresAtMs())
                    .isBetween(expirySeconds * 1000 - 1000, expirySeconds * 1000 + 1000);
            assertThat(
                            client.send(
                                            ApiRoutes.LOGIN,
                                            new LoginRequest(null, null, unsignedToken("app", 1)))
                                    .status())
                    .isEqualTo(401);
        }
    }

    @Test
    void aTokenThatIsOnlyAcceptedForClockSkewStartsNoLongSession() throws Exception {
        var settings =
                Map.of(
                        "listeners",
                        "SASL_PLAINTEXT://127.0.0.1:0",
                        "sasl.enabled.mechanisms",
                        "OAUTHBEARER",
                        "listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config",
                        "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub=\"node\" unsecuredValidatorAllowableClockSkewMs=\"600000\";");
        try (var nodes = TestNodes.withApi(directory, 1, settings)) {
            var expired = unsignedToken("app", System.currentTimeMillis() / 1000 - 1);

            var session = nodes.api(1).call(ApiRoutes.LOGIN, new LoginRequest(null, null, expired));

            assertThat(session.expiresAtMs()).isLessThanOrEqualTo(System.currentTimeMillis());
        }
    }

    @Test
    void repeatedFailuresAreRejectedWithATimeToWait() throws Exception {
        try (var nodes = TestNodes.withApi(directory, 1, TestNodes.SECURED)) {
            var guessing = nodes.api(1).withPassword("root", "wrong");

            var rejected =
                    Stream.generate(() -> guessing.send(ApiRoutes.USERS, FIRST_PAGE))
                            .limit(10)
                            .filter(response -> response.status() != 401)
                            .findFirst()
                            .orElseThrow();

            assertThat(rejected.status()).isEqualTo(429);
            assertThat(rejected.headers()).containsKey("retry-after");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SSL", "SASL_SSL"})
    void requiresTheCertificateThatTheListenerRequiresExceptForProbes(String protocol)
            throws Exception {
        var authority = new TestCertificateAuthority(directory.resolve("certificates"));
        var settings =
                Map.of(
                        "listeners",
                        protocol + "://127.0.0.1:0",
                        "sasl.enabled.mechanisms",
                        "SCRAM-SHA-512",
                        "admin.tls",
                        "true",
                        "listener.name.%s.ssl.client.auth"
                                .formatted(protocol.toLowerCase(Locale.ROOT)),
                        "required",
                        "ssl.keystore.type",
                        "PEM",
                        "ssl.keystore.location",
                        authority.pem("node").toString(),
                        "ssl.truststore.type",
                        "PEM",
                        "ssl.truststore.location",
                        authority.trusted().toString());
        try (var nodes = TestNodes.withApi(directory, 1, settings)) {
            int port = nodes.api(1).port();
            var trust =
                    Map.of(
                            "ssl.truststore.type",
                            "PEM",
                            "ssl.truststore.location",
                            authority.trusted().toString());
            var identity = new HashMap<>(trust);
            identity.putAll(
                    Map.of(
                            "ssl.keystore.type",
                            "PEM",
                            "ssl.keystore.location",
                            authority.pem("edu").toString()));
            var without =
                    new ApiTestClient(port, Map.of(), sockets(trust))
                            .withPassword("root", PASSWORD);
            var with =
                    new ApiTestClient(port, Map.of(), sockets(identity))
                            .withPassword("root", PASSWORD);

            assertThat(without.send("GET", "/livez", "").status()).isEqualTo(200);
            assertThat(without.send(ApiRoutes.USERS, FIRST_PAGE).status()).isEqualTo(401);
            assertThat(principal(with))
                    .isEqualTo(protocol.equals("SSL") ? "User:CN=edu,O=moldau" : "User:root");
            assertThat(
                            with.send(ApiRoutes.DELETE_TOPIC, new DeleteTopicRequest("none", null))
                                    .code())
                    .isEqualTo(
                            protocol.equals("SSL")
                                    ? ApiError.TOKEN_REQUIRED
                                    : "UNKNOWN_TOPIC_OR_PARTITION");
            if (protocol.equals("SASL_SSL")) {
                var session =
                        new ApiTestClient(port, Map.of(), with.sockets()).login("root", PASSWORD);
                var cookieOnly = new ApiTestClient(port, session.headers(), without.sockets());

                assertThat(principal(session)).isEqualTo("User:root");
                assertThat(principal(cookieOnly)).isNull();
                assertThat(cookieOnly.send(ApiRoutes.USERS, FIRST_PAGE).body())
                        .contains("requires a client certificate");
            }
        }
    }

    @Test
    void newConnectionsGetTheListenersRenewedCertificate() throws Exception {
        var authority = new TestCertificateAuthority(directory.resolve("certificates"));
        var settings =
                Map.of(
                        "listeners", "SSL://127.0.0.1:0",
                        "admin.tls", "true",
                        "ssl.keystore.type", "PEM",
                        "ssl.keystore.location", authority.pem("node").toString());
        try (var nodes = TestNodes.withApi(directory, 1, settings)) {
            int port = nodes.api(1).port();
            assertThat(certificateAt(port, authority)).isEqualTo(authority.lastIssued());

            var _ = authority.pem("node");

            await().until(() -> certificateAt(port, authority).equals(authority.lastIssued()));
        }
    }

    private static Certificate certificateAt(int port, TestCertificateAuthority authority)
            throws Exception {
        var sockets = authority.sslContext().getSocketFactory();
        try (var socket = (SSLSocket) sockets.createSocket("127.0.0.1", port)) {
            return socket.getSession().getPeerCertificates()[0];
        }
    }

    static SocketFactory sockets(Map<String, String> settings) {
        try (var factory = new DefaultSslEngineFactory()) {
            factory.configure(new ConfigDef().withClientSslSupport().parse(settings));
            return factory.sslContext().getSocketFactory();
        }
    }

    @Test
    void theDiagnosticPagesNeedTheLoginWithoutAnAuthorizer() throws Exception {
        var settings = new HashMap<>(TestNodes.SECURED);
        settings.remove("authorizer.class.name");
        settings.put("admin.listen", TestNodes.freeAddresses(1).getFirst());
        settings.put("listeners", "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0");
        try (var nodes = TestNodes.withApi(directory, 1, settings)) {
            var anonymous = nodes.api(1);
            var user = anonymous.withPassword("guest", TestNodes.PASSWORD);
            user.createTopic("orders", 1, 1, Map.of());

            for (var page :
                    List.of("/clients", "/admins", "/segments?topic=orders", "/past?group=g")) {
                assertThat(anonymous.send("GET", page, "").status()).as(page).isEqualTo(401);
                assertThat(user.send("GET", page, "").status()).as(page).isEqualTo(200);
            }
            for (var open : List.of("/livez", "/readyz", "/metrics")) {
                assertThat(anonymous.send("GET", open, "").status()).as(open).isEqualTo(200);
            }
            assertThat(anonymous.send("GET", "/safe-to-stop", "").body()).doesNotContain("orders");
            for (var command : List.of("clients", "topics explain orders", "cluster health")) {
                CommandResult.of(command + " -b " + nodes.bootstrap()).assertSuccess();
            }
        }
    }
}
