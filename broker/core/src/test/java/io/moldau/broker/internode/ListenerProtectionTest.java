package io.moldau.broker.internode;

import static io.moldau.broker.internode.NodeSettings.internal;
import static io.moldau.broker.internode.NodeSettings.plain;
import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.moldau.broker.replication.stream.PlainTransport;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.env.HostPort;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.PeerProtection;
import io.moldau.peer.PeerServer;
import io.moldau.proto.quorum.AppendResponse;
import io.moldau.proto.trash.TrashedLogAgesGrpc;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.URIParameter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.security.auth.login.Configuration;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Real connections between ports that take their protection from Kafka's settings.
@Timeout(120)
public class ListenerProtectionTest {
    private static final String METADATA = "test.Metadata";
    private static final String RECORDS = PlainTransport.SERVICE_NAME;
    private static final String TRASH = TrashedLogAgesGrpc.SERVICE_NAME;
    private static final String MUTUAL = internal("SSL") + "\nssl.client.auth=required";
    private static final String AUTHORIZER =
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    @TempDir static Path keys;
    @TempDir Path data;
    private final List<AutoCloseable> opened = new ArrayList<>();

    @BeforeAll
    static void issueCertificates() throws Exception {
        var script =
                """
                set -e
                key() { openssl ecparam -name prime256v1 -genkey -out $1.old; }
                issue() {
                  openssl pkey -in $1.old -out $1.key
                  printf "$4" > $1.ext
                  openssl req -new -key $1.key -subj /CN=$3 |
                    openssl x509 -req -CA $2.crt -CAkey $2.old -days 2 -extfile $1.ext -out $1.crt
                  cat $1.key $1.crt > $1.pem
                }
                for ca in ca other; do key $ca; openssl req -x509 -key $ca.old -subj /CN=$ca -days 2 -out $ca.crt; done
                for name in one two twin client foreign elsewhere server; do key $name; done
                openssl genrsa -traditional -out rsa.old 2048
                here='subjectAltName=IP:127.0.0.1\\n'
                for name in one two client rsa; do issue $name ca $name "$here"; done
                issue twin ca one "$here"
                issue foreign other one "$here"
                issue elsewhere ca one 'subjectAltName=DNS:elsewhere\\n'
                issue server ca one "${here}extendedKeyUsage=serverAuth\\n"
                cat two.key one.crt > mismatched.pem
                cat one.old one.crt > traditional.pem
                openssl ec -aes256 -in one.key -out sec1.locked -passout pass:secret
                openssl pkcs8 -topk8 -in one.key -out pkcs8.locked -passout pass:secret
                openssl pkcs12 -export -in one.crt -inkey one.key -out one.p12 -passout pass:changeit
                """;
        var process =
                new ProcessBuilder("sh", "-c", script)
                        .directory(keys.toFile())
                        .redirectErrorStream(true)
                        .start();
        var output = process.inputReader().lines().toList();
        assertThat(process.waitFor()).as(output.toString()).isZero();
        var password = "changeit".toCharArray();
        var source = KeyStore.getInstance(keys.resolve("one.p12").toFile(), password);
        var alias = source.aliases().nextElement();
        var jks = KeyStore.getInstance("JKS");
        jks.load(null, null);
        jks.setKeyEntry(
                alias, source.getKey(alias, password), password, source.getCertificateChain(alias));
        try (var out = Files.newOutputStream(keys.resolve("one.jks"))) {
            jks.store(out, password);
        }
    }

    @AfterEach
    void close() throws Exception {
        for (var part : opened) {
            part.close();
        }
    }

    private static String certificate(String name) {
        return """
        ssl.keystore.type=PEM
        ssl.keystore.location=%s.pem
        ssl.truststore.type=PEM
        ssl.truststore.location=%s
        """
                .formatted(keys.resolve(name), keys.resolve("ca.crt"));
    }

    private static String explicit(String certificate, String key) {
        return "cluster.tls.certificate=%s\ncluster.tls.key=%s\ncluster.tls.trusted=%s"
                .formatted(keys.resolve(certificate), keys.resolve(key), keys.resolve("ca.crt"));
    }

    private PeerProtection node(String... lines) {
        return NodeSettings.plan(data, lines).protection();
    }

    private static PeerProtection anonymous() {
        return PeerProtection.of(Optional.empty(), Optional.empty());
    }

    private static MethodDescriptor<AppendResponse, AppendResponse> echo(String service) {
        var marshaller = ProtoUtils.marshaller(AppendResponse.getDefaultInstance());
        return MethodDescriptor.newBuilder(marshaller, marshaller)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(service + "/Echo")
                .build();
    }

    private HostPort serve(PeerProtection protection) {
        var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        var server = PeerServer.open(loopback, protection);
        opened.add(server);
        for (var service : List.of(METADATA, RECORDS, TRASH)) {
            server.serveOnEventLoop(
                    ServerServiceDefinition.builder(service)
                            .addMethod(
                                    echo(service),
                                    ServerCalls.asyncUnaryCall((request, responses) -> {
                                        responses.onNext(request);
                                        responses.onCompleted();
                                    }))
                            .build());
        }
        return new HostPort("127.0.0.1", server.address().getPort());
    }

    private static Status.Code call(PeerChannels channels, HostPort to, String service) {
        try {
            ClientCalls.blockingUnaryCall(
                    channels.to(to),
                    echo(service),
                    CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS),
                    AppendResponse.getDefaultInstance());
            return Status.Code.OK;
        } catch (StatusRuntimeException failed) {
            return failed.getStatus().getCode();
        }
    }

    /// A fallback takes a second connection, so this retries.
    private static void assertStatus(
            Status.Code expected, PeerProtection from, HostPort to, String service) {
        try (var channels = PeerChannels.open(from)) {
            await().pollDelay(0, TimeUnit.SECONDS)
                    .atMost(30, TimeUnit.SECONDS)
                    .until(() -> call(channels, to, service), expected::equals);
        }
    }

    private static void assertAccepted(PeerProtection from, HostPort to) {
        assertStatus(Status.Code.OK, from, to, RECORDS);
    }

    private static void assertRejected(PeerProtection from, HostPort to) {
        try (var channels = PeerChannels.open(from)) {
            assertThat(call(channels, to, METADATA)).isEqualTo(Status.Code.UNAVAILABLE);
        }
    }

    @Test
    void peersWithoutATrustedCertificateAreRejected() {
        var port = serve(node(MUTUAL, certificate("one")));

        assertAccepted(node(MUTUAL, certificate("two")), port);
        assertRejected(anonymous(), port);
        assertRejected(node(explicit("foreign.crt", "foreign.key")), port);
    }

    @Test
    void everyKindOfKeyStoreIsRead() throws Exception {
        var port = serve(node(MUTUAL, certificate("two")));
        var prefix = "listener.name.internal.ssl.keystore.";
        var inline = Files.readString(keys.resolve("one.pem")).replace('\n', ' ');
        var store = prefix + "password=changeit\n" + prefix + "type=%s\n" + prefix + "location=%s";

        for (var settings :
                List.of(
                        store.formatted("JKS", keys.resolve("one.jks")),
                        store.formatted("PKCS12", keys.resolve("one.p12")),
                        certificate("traditional"),
                        "ssl.keystore.location\nssl.keystore.key=%s\nssl.keystore.certificate.chain=%s"
                                .formatted(inline, inline))) {
            assertAccepted(node(MUTUAL, certificate("foreign"), settings), port);
        }
    }

    @Test
    void withAnAuthorizerAClientCertificateIsRejected() {
        var superUsers =
                "ssl.principal.mapping.rules=RULE:^CN=(.*)$/$1/U\nsuper.users=User:a; User:TWO";
        var port = serve(node(MUTUAL, certificate("one"), AUTHORIZER, superUsers));

        assertAccepted(node(MUTUAL, certificate("two")), port);
        assertAccepted(node(MUTUAL, certificate("twin")), port);
        assertRejected(node(MUTUAL, certificate("client")), port);
    }

    /// Fails for every certificate but one.
    public static final class Builder extends DefaultKafkaPrincipalBuilder {
        public Builder() {
            super(null, SslPrincipalMapper.fromRules("DEFAULT"));
        }

        @Override
        public KafkaPrincipal build(AuthenticationContext context) {
            if (!super.build(context).getName().equals("CN=two")) {
                throw new IllegalStateException("unknown certificate");
            }
            return new KafkaPrincipal("Node", "2");
        }
    }

    @Test
    void aPrincipalBuilderIdentifiesNodes() {
        var builder = "super.users=Node:2\nprincipal.builder.class=" + Builder.class.getName();
        var port = serve(node(MUTUAL, certificate("one"), AUTHORIZER, builder));

        assertAccepted(node(MUTUAL, certificate("two")), port);
        assertRejected(node(MUTUAL, certificate("twin")), port);
    }

    /// Takes its key store from a custom setting and never requests a client certificate.
    public static final class Factory extends DefaultSslEngineFactory {
        @Override
        public void configure(Map<String, ?> configs) {
            var all = new HashMap<String, Object>(configs);
            all.put("ssl.keystore.location", configs.get("vault.path"));
            super.configure(all);
        }

        @Override
        public SSLEngine createServerSslEngine(String host, int port) {
            var engine = super.createServerSslEngine(host, port);
            engine.setNeedClientAuth(false);
            return engine;
        }
    }

    @Test
    void anEngineFactoryProvidesTheKeysButCannotDisableAuthentication() {
        var factory =
                "ssl.keystore.location\nssl.engine.factory.class=%s\nvault.path=%s"
                        .formatted(Factory.class.getName(), keys.resolve("one.pem"));
        var port = serve(node(MUTUAL, certificate("one"), factory));

        assertAccepted(node(MUTUAL, certificate("two")), port);
        assertRejected(node(explicit("foreign.crt", "foreign.key")), port);
    }

    @Test
    void theHostIsVerifiedUnlessTheAlgorithmIsEmpty() {
        var port = serve(node(MUTUAL, certificate("elsewhere")));

        assertRejected(node(MUTUAL, certificate("two")), port);
        assertAccepted(
                node(MUTUAL, certificate("two"), "ssl.endpoint.identification.algorithm="), port);
    }

    @Test
    void protocolsAndCiphersApply() {
        var cipher = "ssl.cipher.suites=TLS_ECDHE_ECDSA_WITH_AES_%s";
        var port =
                serve(
                        node(
                                MUTUAL,
                                certificate("one"),
                                "ssl.enabled.protocols=TLSv1.2",
                                cipher.formatted("256_GCM_SHA384")));

        assertAccepted(node(MUTUAL, certificate("two")), port);
        assertRejected(node(MUTUAL, certificate("two"), "ssl.enabled.protocols=TLSv1.3"), port);
        assertRejected(node(MUTUAL, certificate("two"), cipher.formatted("128_GCM_SHA256")), port);
    }

    @Test
    void aChangedKeyStoreIsReloadedUnlessItIsUnusable() throws Exception {
        var file = Files.copy(keys.resolve("elsewhere.pem"), data.resolve("node.pem"));
        var port = serve(node(MUTUAL, certificate("one"), "ssl.keystore.location=" + file));
        var other = node(MUTUAL, certificate("two"));
        assertRejected(other, port);

        Files.write(file, Files.readAllBytes(keys.resolve("one.pem")));
        assertAccepted(other, port);

        Files.write(file, Files.readAllBytes(keys.resolve("mismatched.pem")));
        assertAccepted(node(MUTUAL, certificate("two")), port);
    }

    @ParameterizedTest
    @ValueSource(strings = {"mismatched", "foreign", "server"})
    void aCertificateThatNodesWouldRejectFailsStartup(String name) {
        assertThatThrownBy(() -> node(MUTUAL, certificate(name)))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("handshake of this node with itself");
    }

    @Test
    void explicitKeysMayHaveTheTraditionalFormButMustMatch() {
        assertAccepted(
                node(explicit("rsa.crt", "rsa.old")), serve(node(explicit("one.crt", "one.old"))));
        assertThatThrownBy(() ->
                        NodeSettings.plan(data, explicit("one.crt", "two.old"), "cluster.join"))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("is not the key of");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sec1.locked", "pkcs8.locked"})
    void anEncryptedKeyIsReadWithItsPassword(String key) {
        var ofListener =
                certificate("one").replace("one.pem", "one.crt")
                        + "ssl.keystore.key.location="
                        + keys.resolve(key);
        var port = serve(node(MUTUAL, certificate("two")));

        for (var settings : List.of(MUTUAL + "\n" + ofListener, explicit("one.crt", key))) {
            assertAccepted(node(settings, "ssl.key.password=secret"), port);
            assertThatThrownBy(() -> node(settings)).hasMessageContaining("set ssl.key.password");
        }
    }

    @Test
    void aWrongPasswordIsNamed() {
        assertThatThrownBy(() -> node(explicit("one.crt", "pkcs8.locked"), "ssl.key.password=no"))
                .hasMessageContaining("ssl.key.password does not decrypt the private key");
    }

    @Test
    void oneFileWithAByteOrderMarkMayHaveTheKeyAndTheCertificate() throws Exception {
        var text = Files.readString(keys.resolve("traditional.pem")).replace("\n", "\r\n");
        var file = Files.writeString(data.resolve("wide.pem"), text, UTF_16).toString();
        var port = serve(node(MUTUAL, certificate("two")));

        assertAccepted(node(MUTUAL, certificate("one"), "ssl.keystore.location=" + file), port);
        assertAccepted(node(explicit(file, file)), port);
    }

    @Test
    void theKeyOfAListenerMayBeInItsOwnFile() {
        var separate =
                certificate("one").replace("one.pem", "one.crt")
                        + "ssl.keystore.key.location="
                        + keys.resolve("one.key");

        assertAccepted(node(MUTUAL, separate), serve(node(MUTUAL, separate)));
    }

    @Test
    void tlsWithoutClientAuthenticationNeedsACertificateOnlyIfClientsAuthenticate() {
        var withoutCertificate = node(explicit("foreign.crt", "foreign.key"));
        var saslClients = "listeners=INTERNAL://:9092,OUT://:9095\n" + internal("SSL,OUT:SASL_SSL");

        assertAccepted(withoutCertificate, serve(node(internal("SSL"), certificate("one"))));
        assertRejected(withoutCertificate, serve(node(saslClients, certificate("one"))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SASL_PLAINTEXT", "SASL_SSL"})
    void aShortPasswordIsTheSecret(String protocol) {
        var settings = internal(protocol) + "\n" + certificate("one");
        var port = serve(node(settings, plain("internal", "ü")));

        assertAccepted(node(settings, plain("internal", "ü")), port);
        assertRejected(node(settings, plain("internal", "u")), port);
        assertRejected(node(MUTUAL, certificate("one")), port);
        assertRejected(anonymous(), port);
    }

    @Test
    void aScramPasswordIsReadFromTheJaasFile() throws Exception {
        var file =
                Files.writeString(
                        data.resolve("jaas.conf"),
                        """
                        KafkaServer {
                          org.apache.kafka.common.security.plain.PlainLoginModule required password="other";
                          org.apache.kafka.common.security.scram.ScramLoginModule required username="node" password="pw";
                        };
                        """);
        var sasl = internal("SASL_PLAINTEXT");
        var port = serve(node(sasl, plain("internal", "pw")));
        Configuration.setConfiguration(
                Configuration.getInstance("JavaLoginConfig", new URIParameter(file.toUri())));
        try {
            assertAccepted(node(sasl, "sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512"), port);
        } finally {
            Configuration.setConfiguration(null);
        }
    }

    @Test
    void theControllerListenerProtectsNodesThatDoNotBindItToo() {
        var controller = "controller.listener.names=CONTROLLER\n" + plain("controller", "pw");
        var combined =
                node(
                        controller,
                        "listeners=INTERNAL://:9092,CONTROLLER://:9093",
                        internal("PLAINTEXT,CONTROLLER:SASL_PLAINTEXT"));
        var broker =
                node(
                        controller,
                        "process.roles=broker",
                        internal("SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT"),
                        plain("internal", "another"));

        assertAccepted(broker, serve(combined));
        assertAccepted(combined, serve(broker));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SSL", "SASL_PLAINTEXT", "SASL_SSL"})
    void withPlaintextControllersOnlyReplicationIsProtected(String protocol) {
        var controller = serve(anonymous());
        var settings =
                String.join(
                        "\n",
                        MUTUAL,
                        internal(protocol + ",CONTROLLER:PLAINTEXT"),
                        certificate("one"),
                        plain("internal", "pw"),
                        "process.roles=broker",
                        "controller.listener.names=CONTROLLER",
                        "cluster.join=" + controller);
        var broker = node(settings);
        var port = serve(broker);
        assertRejected(broker, serve(anonymous()));
        assertRejected(anonymous(), port);

        assertStatus(Status.Code.OK, broker, controller, METADATA);

        assertStatus(Status.Code.OK, anonymous(), port, METADATA);
        assertStatus(Status.Code.UNAUTHENTICATED, anonymous(), port, RECORDS);
        assertStatus(Status.Code.UNAUTHENTICATED, anonymous(), port, TRASH);
        assertStatus(Status.Code.OK, node(settings), port, TRASH);
        assertAccepted(node(settings), port);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SSL", "SASL_PLAINTEXT", "SASL_SSL"})
    void optionalProtectionConnectsWithNodesBeforeAndAfterTheChange(String protocol) {
        var settings =
                String.join(
                        "\n",
                        MUTUAL,
                        internal(protocol),
                        certificate("one"),
                        plain("internal", "pw"));
        var optional = node(settings, "cluster.protection=optional");
        var port = serve(optional);

        for (var other : List.of(anonymous(), node(settings))) {
            assertAccepted(other, port);
            assertAccepted(optional, serve(other));
        }
    }
}
