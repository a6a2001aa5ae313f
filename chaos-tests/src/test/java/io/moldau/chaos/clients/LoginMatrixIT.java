package io.moldau.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.Sources;
import io.moldau.broker.net.BoundListener;
import io.moldau.broker.security.TestRealm;
import io.moldau.broker.security.TestUsers;
import io.moldau.chaos.run.Acceptance;
import io.moldau.env.Clock;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests each client library with every SASL mechanism that needs no HTTP server, with and without
/// TLS.
class LoginMatrixIT {
    private static final List<String> PROTOCOLS = List.of("SASL_SSL", "SASL_PLAINTEXT");
    private static final List<String> BY_PASSWORD =
            List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512");
    private static final List<String> BY_TICKET = List.of("GSSAPI");
    private static final String REALM_FILE = "java.security.krb5.conf";

    @TempDir static Path folder;
    private static BrokerNode node;
    private static TestRealm realm;
    private static Path users;

    /// The parameters of one authentication. `toString()` is the line that a client prints on
    /// success.
    private record Login(
            String protocol, String address, String mechanism, String user, String secret) {
        String words() {
            return String.join(" ", protocol, address, mechanism, user, secret);
        }

        @Override
        public String toString() {
            return protocol + " " + mechanism;
        }
    }

    @BeforeAll
    static void start() throws Exception {
        run(
                "",
                Map.of(),
                "openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=node -addext"
                        + " subjectAltName=IP:127.0.0.1 -keyout key.pem -out ca.pem");
        Files.writeString(
                folder.resolve("node.pem"),
                Files.readString(folder.resolve("key.pem"))
                        + Files.readString(folder.resolve("ca.pem")));
        var settings = new HashMap<String, String>();
        settings.put("listeners", "SASL_SSL://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0");
        settings.put("ssl.keystore.type", "PEM");
        settings.put("ssl.keystore.location", folder.resolve("node.pem").toString());
        settings.put("sasl.enabled.mechanisms", String.join(",", BY_PASSWORD));
        if (TestRealm.missing().isEmpty()) {
            giveTickets(settings);
        }
        for (var protocol : PROTOCOLS) {
            settings.put(
                    "listener.name.%s.plain.sasl.jaas.config"
                            .formatted(protocol)
                            .toLowerCase(Locale.ROOT),
                    "org.apache.kafka.common.security.plain.PlainLoginModule required user_shop=secret;");
        }
        settings.put("log.dir", folder.resolve("data").toString());
        settings.put("cluster.listen", "127.0.0.1:0");
        settings.put("admin.listen", "none");
        node =
                BrokerNode.start(
                        BrokerConfig.load(Sources.of(settings)),
                        List.of(TestUsers.scram("shop", "secret")),
                        Clock.system(),
                        () -> {});
    }

    private static void giveTickets(Map<String, String> settings) throws Exception {
        realm = new TestRealm(folder.resolve("realm"));
        System.setProperty(REALM_FILE, realm.configuration().toString());
        users = realm.keytab("shop");
        // Some clients use the advertised address in the service principal; Java uses the host name
        // that it resolves to.
        var name = InetAddress.getLoopbackAddress().getCanonicalHostName();
        var keys = realm.keytab("kafka/127.0.0.1", "kafka/" + name);
        settings.merge("sasl.enabled.mechanisms", "GSSAPI", (some, more) -> some + "," + more);
        for (var protocol : PROTOCOLS) {
            settings.put(
                    "listener.name.%s.gssapi.sasl.jaas.config"
                            .formatted(protocol.toLowerCase(Locale.ROOT)),
                    "com.sun.security.auth.module.Krb5LoginModule required refreshKrb5Config=true useKeyTab=true storeKey=true keyTab=\"%s\" principal=\"*\";"
                            .formatted(keys));
        }
    }

    @AfterAll
    static void stop() {
        if (node != null) {
            node.close();
        }
        if (realm != null) {
            realm.close();
        }
        System.clearProperty(REALM_FILE);
    }

    private static List<Login> logins(List<String> mechanisms) {
        return node.listeners().stream()
                .flatMap(bound -> mechanisms.stream().map(mechanism -> login(bound, mechanism)))
                .toList();
    }

    private static Login login(BoundListener bound, String mechanism) {
        var address = "127.0.0.1:" + bound.port();
        return BY_TICKET.contains(mechanism)
                ? new Login(
                        bound.name(), address, mechanism, TestRealm.full("shop"), users.toString())
                : new Login(bound.name(), address, mechanism, "shop", "secret");
    }

    @Test
    void kcatLogsIn() throws Exception {
        assertKcatLogsIn(BY_PASSWORD);
    }

    @Test
    void kcatLogsInByTicket() throws Exception {
        assumeLibrdkafkaAsksForTickets();
        assertKcatLogsIn(BY_TICKET);
    }

    /// Requires the GSSAPI plugin that librdkafka loads, at its Debian or Fedora path.
    private static void assumeLibrdkafkaAsksForTickets() throws IOException {
        TestRealm.missing().ifPresent(Assumptions::abort);
        var plugin = Path.of("sasl2", "libgssapiv2.so");
        try (var folders = Files.list(Path.of("/usr/lib"))) {
            Assumptions.assumeTrue(
                    Stream.concat(folders, Stream.of(Path.of("/usr/lib64")))
                            .anyMatch(folder -> Files.exists(folder.resolve(plugin))),
                    "libsasl2-modules-gssapi-mit is not installed");
        }
    }

    private static void assertKcatLogsIn(List<String> mechanisms) throws Exception {
        new Client.Kcat().missing().ifPresent(Assumptions::abort);

        for (var login : logins(mechanisms)) {
            run(
                    "kcat\n",
                    tickets(),
                    ("kcat -P -t logins -b %s -X security.protocol=%s -X sasl.mechanisms=%s -X"
                                    + " ssl.ca.location=ca.pem -X sasl.username=shop -X"
                                    + " sasl.password=secret -X sasl.kerberos.kinit.cmd=true")
                            .formatted(login.address(), login.protocol(), login.mechanism()));
        }
    }

    @Test
    void kafkaPythonLogsIn() throws Exception {
        assertLogsIn(
                Client.kafkaPython(), "/usr/bin/python3", "login_kafka_python.py", BY_PASSWORD);
    }

    @Test
    void kafkaPythonLogsInByTicket() throws Exception {
        TestRealm.missing().ifPresent(Assumptions::abort);
        new Client.Python("gssapi", "gssapi", "", "", List.of(), Map.of())
                .missing()
                .ifPresent(Assumptions::abort);
        assertLogsIn(Client.kafkaPython(), "/usr/bin/python3", "login_kafka_python.py", BY_TICKET);
    }

    @Test
    void confluentsPythonClientLogsIn() throws Exception {
        assertLogsIn(
                Client.confluentPython(),
                "/usr/bin/python3",
                "login_confluent_kafka_python.py",
                BY_PASSWORD);
    }

    @Test
    void confluentsPythonClientLogsInByTicket() throws Exception {
        assumeLibrdkafkaAsksForTickets();
        assertLogsIn(
                Client.confluentPython(),
                "/usr/bin/python3",
                "login_confluent_kafka_python.py",
                BY_TICKET);
    }

    /// KafkaJS does not support Kerberos.
    @Test
    void kafkaJsLogsIn() throws Exception {
        assertLogsIn(new Client.KafkaJs(), "node", "login_kafkajs.js", BY_PASSWORD);
    }

    @Test
    void springLogsIn() throws Exception {
        assertLogsIn(SpringLogin.class, "spring-kafka");
    }

    /// Older versions are left out because their SASL client does not work on this JDK.
    @ParameterizedTest
    @ValueSource(strings = {"4.4.0", "3.9.1"})
    void kafkasOwnClientLogsIn(String version) throws Exception {
        assertLogsIn(KafkaLogin.class, "kafka-clients-" + version);
    }

    private static void assertLogsIn(Class<?> program, String client) throws Exception {
        var mechanisms = new ArrayList<>(BY_PASSWORD);
        if (realm != null) {
            mechanisms.addAll(BY_TICKET);
        }
        var java = String.join(" ", Acceptance.java("192m"));
        var classes = Acceptance.classPath(program, Acceptance.client(client));

        assertLogsIn("%s -cp %s".formatted(java, classes), program.getName(), mechanisms);
    }

    private static void assertLogsIn(
            Client client, String runtime, String script, List<String> mechanisms)
            throws Exception {
        client.missing().ifPresent(Assumptions::abort);
        try (var in = LoginMatrixIT.class.getResourceAsStream("/drivers/" + script)) {
            Files.copy(
                    Objects.requireNonNull(in),
                    folder.resolve(script),
                    StandardCopyOption.REPLACE_EXISTING);
        }
        assertLogsIn(runtime, script, mechanisms);
    }

    private static void assertLogsIn(String runtime, String program, List<String> mechanisms)
            throws Exception {
        // given
        var logins = logins(mechanisms);
        var input = logins.stream().map(Login::words).collect(Collectors.joining("\n"));
        var modules = Acceptance.client("kafkajs").resolve("node_modules").toAbsolutePath();
        var environment = new HashMap<>(tickets());
        environment.put("NODE_PATH", modules.toString());

        // when
        var said = run(input, environment, "%s %s ca.pem".formatted(runtime, program));

        // then
        assertThat(said.lines()).containsAll(logins.stream().map(Login::toString).toList());
    }

    /// Returns the environment that MIT Kerberos and Java need to obtain the user's tickets.
    private static Map<String, String> tickets() {
        return realm == null
                ? Map.of()
                : Map.of(
                        "KRB5_CONFIG",
                        realm.configuration().toString(),
                        "KRB5_CLIENT_KTNAME",
                        users.toString(),
                        "KRB5CCNAME",
                        folder.resolve("tickets").toString(),
                        "JAVA_TOOL_OPTIONS",
                        "-D%s=%s".formatted(REALM_FILE, realm.configuration()));
    }

    private static String run(String input, Map<String, String> environment, String line)
            throws IOException, InterruptedException {
        var given = Files.writeString(folder.resolve("input"), input);
        var said = folder.resolve("output");
        var builder =
                new ProcessBuilder(new ArrayList<>(List.of(line.split(" ", -1))))
                        .directory(folder.toFile())
                        .redirectInput(given.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(said.toFile());
        builder.environment().putAll(environment);
        var process = builder.start();
        boolean ended = process.waitFor(60, TimeUnit.SECONDS);
        process.destroyForcibly();
        var output = Files.readString(said, StandardCharsets.UTF_8);
        assertThat(ended && process.exitValue() == 0).as("%s: %s", line, output).isTrue();
        return output;
    }
}
