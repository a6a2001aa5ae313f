package io.moldau.chaos.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.moldau.broker.security.TestTokens;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.BrokerProcess.Launch;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.Tier;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.tools.ToolProvider;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Loads two plugins into the executable: Strimzi's unmodified OAuth library, and a principal
/// builder that is compiled against `kafka-clients` only.
@Tag(Tier.FULL)
class AuthenticationPluginsIT {
    private static final String STRIMZI = "io.strimzi.kafka.oauth.server.";
    private static final String OAUTH_MODULE =
            "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required";
    private static final String PLAIN_MODULE =
            "org.apache.kafka.common.security.plain.PlainLoginModule required";

    private static final String BUILDER_SOURCE =
            """
            package example;

            import java.util.Map;
            import org.apache.kafka.common.Configurable;
            import org.apache.kafka.common.security.auth.*;

            public class ListenerPrincipals implements KafkaPrincipalBuilder, Configurable {
                private Object team;

                public void configure(Map<String, ?> configs) { team = configs.get("example.team"); }

                public KafkaPrincipal build(AuthenticationContext context) {
                    return new KafkaPrincipal("User", team + "-" + context.listenerName()) {};
                }

                public byte[] serialize(KafkaPrincipal principal) { return new byte[0]; }

                public KafkaPrincipal deserialize(byte[] bytes) { return KafkaPrincipal.ANONYMOUS; }
            }
            """;

    @TempDir static Path directory;
    private static TestTokens tokens;
    private static HttpServer jwks;
    private static Path strimzi;
    private static Path classes;

    @BeforeAll
    static void prepare() throws Exception {
        strimzi = AcceptanceSupport.client("strimzi-oauth");
        Prerequisites.require(
                Files.isDirectory(strimzi), "Maven could not fetch Strimzi's OAuth library");
        tokens = new TestTokens(directory.resolve("tokens"));
        var keys = Files.readString(tokens.keys()).getBytes(UTF_8);
        jwks = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        jwks.createContext(
                "/jwks",
                exchange -> {
                    exchange.getResponseHeaders().add("Content-Type", "application/json");
                    exchange.sendResponseHeaders(200, keys.length);
                    exchange.getResponseBody().write(keys);
                    exchange.close();
                });
        jwks.start();
        classes = Files.createDirectory(directory.resolve("classes"));
        var source =
                Files.writeString(directory.resolve("ListenerPrincipals.java"), BUILDER_SOURCE);
        var kafkaClients =
                AcceptanceSupport.client("kafka-clients-3.9.1").resolve("kafka-clients-3.9.1.jar");
        int status =
                ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-cp",
                                kafkaClients.toString(),
                                "-d",
                                classes.toString(),
                                source.toString());
        assertThat(status).isZero();
    }

    @AfterAll
    static void stop() {
        if (jwks != null) {
            jwks.stop(0);
        }
    }

    private static BrokerProcess start(String mode, int oauthPort) {
        var home = directory.resolve(mode);
        var launch =
                Launch.bare(
                        AcceptanceSupport.executable(),
                        home,
                        AcceptanceSupport.freePort(),
                        Map.of());
        var options =
                " oauth.jwks.endpoint.uri=\"http://127.0.0.1:%s/jwks\" oauth.valid.issuer.uri=\"%s\" oauth.check.access.token.type=\"false\";"
                        .formatted(jwks.getAddress().getPort(), TestTokens.ISSUER);
        var oauth = "listener.name.oauth.";
        launch =
                launch.withOverrides(
                        "log.dirs=" + home.resolve("data"),
                        "cluster.listen=127.0.0.1:0",
                        "admin.listen=none",
                        "listeners=PLAINTEXT://127.0.0.1:%s,OAUTH://127.0.0.1:%s"
                                .formatted(launch.port(), oauthPort),
                        "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,OAUTH:SASL_PLAINTEXT",
                        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users=User:ann;User:ops-PLAINTEXT",
                        "principal.builder.class=" + STRIMZI + "OAuthKafkaPrincipalBuilder",
                        "listener.name.plaintext.principal.builder.class=example.ListenerPrincipals",
                        "example.team=ops",
                        oauth + "sasl.enabled.mechanisms=OAUTHBEARER,PLAIN",
                        oauth
                                + "oauthbearer.sasl.jaas.config="
                                + OAUTH_MODULE
                                + " unsecuredLoginStringClaim_sub=\"unused\""
                                + options,
                        oauth
                                + "oauthbearer.sasl.server.callback.handler.class="
                                + STRIMZI
                                + "JaasServerOauthValidatorCallbackHandler",
                        oauth + "plain.sasl.jaas.config=" + PLAIN_MODULE + options,
                        oauth
                                + "plain.sasl.server.callback.handler.class="
                                + STRIMZI
                                + "plain.JaasServerOauthOverPlainValidatorCallbackHandler");
        return BrokerProcess.start(
                mode.equals("CLASSPATH")
                        ? launch.withEnvironment(Map.of("CLASSPATH", strimzi + "/*:" + classes))
                        : launch.withOverrides("plugin.path=" + strimzi + "," + classes));
    }

    /// Only super users may describe ACLs.
    private static void describeAcls(int port, Map<String, Object> security) throws Exception {
        var settings = new HashMap<>(security);
        settings.put("bootstrap.servers", "127.0.0.1:" + port);
        try (var admin = Admin.create(settings)) {
            assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get()).isEmpty();
        }
    }

    private static Map<String, Object> sasl(String mechanism, String jaas) {
        return Map.of(
                "security.protocol", "SASL_PLAINTEXT",
                "sasl.mechanism", mechanism,
                "sasl.jaas.config", jaas);
    }

    private static Map<String, Object> bearer(TestTokens issuer, String user) {
        var settings = new HashMap<>(sasl("OAUTHBEARER", OAUTH_MODULE + ";"));
        settings.putAll(issuer.client(user, "kafka"));
        return settings;
    }

    private static Map<String, Object> overPlain(String token) {
        return sasl("PLAIN", PLAIN_MODULE + " username=ann password=\"%s\";".formatted(token));
    }

    @ParameterizedTest
    @ValueSource(strings = {"CLASSPATH", "plugin.path"})
    void pluginsAuthenticateClients(String mode) throws Exception {
        int port = AcceptanceSupport.freePort();
        var untrustedIssuer = new TestTokens(directory.resolve("forger"));
        var unsigned = sasl("OAUTHBEARER", OAUTH_MODULE + " unsecuredLoginStringClaim_sub=ann;");
        var unsignedOverPlain = overPlain(TestTokens.unsigned("ann", "kafka"));

        try (var broker = start(mode, port)) {
            describeAcls(broker.port(), Map.of());
            describeAcls(port, bearer(tokens, "ann"));
            describeAcls(port, overPlain(tokens.token("ann", "kafka")));
            assertThatThrownBy(() -> describeAcls(port, bearer(tokens, "bob")))
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);
            for (var invalid :
                    List.of(bearer(untrustedIssuer, "ann"), unsigned, unsignedOverPlain)) {
                assertThatThrownBy(() -> describeAcls(port, invalid))
                        .hasCauseInstanceOf(SaslAuthenticationException.class);
            }
        }
    }
}
