package io.moldau.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.security.TestKerberosRealm;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.BrokerProcess.Launch;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.Tier;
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
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests each client library with every SASL mechanism that needs no HTTP server, with and without
/// TLS.
@Tag(Tier.FULL)
class SaslMatrixIT {
    private static final List<String> PROTOCOLS = List.of("SASL_SSL", "SASL_PLAINTEXT");
    private static final List<String> PASSWORD_MECHANISMS =
            List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512");
    private static final List<String> KERBEROS_MECHANISMS = List.of("GSSAPI");
    private static final String KRB5_CONF_PROPERTY = "java.security.krb5.conf";

    @TempDir static Path directory;
    private static final Map<String, Integer> PORTS = new HashMap<>();
    private static BrokerProcess node;
    private static TestKerberosRealm realm;
    private static Path userKeytab;

    /// The parameters of one authentication. `toString()` is the line that a client prints on
    /// success.
    private record SaslCase(
            String protocol, String address, String mechanism, String user, String secret) {
        String inputLine() {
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
                directory.resolve("node.pem"),
                Files.readString(directory.resolve("key.pem"))
                        + Files.readString(directory.resolve("ca.pem")));
        var settings = new HashMap<String, String>();
        PROTOCOLS.forEach(protocol -> PORTS.put(protocol, AcceptanceSupport.freePort()));
        settings.put(
                "listeners",
                PROTOCOLS.stream()
                        .map(protocol -> protocol + "://" + address(protocol))
                        .collect(Collectors.joining(",")));
        settings.put("cluster.listen", "127.0.0.1:0");
        settings.put("admin.listen", "none");
        settings.put("ssl.keystore.type", "PEM");
        settings.put("ssl.keystore.location", directory.resolve("node.pem").toString());
        settings.put("sasl.enabled.mechanisms", String.join(",", PASSWORD_MECHANISMS));
        if (TestKerberosRealm.missing().isEmpty()) {
            enableKerberos(settings);
        }
        for (var protocol : PROTOCOLS) {
            settings.put(
                    "listener.name.%s.plain.sasl.jaas.config"
                            .formatted(protocol)
                            .toLowerCase(Locale.ROOT),
                    "org.apache.kafka.common.security.plain.PlainLoginModule required"
                            + " user_shop=secret;");
        }
        settings.put("log.dir", directory.resolve("data").toString());
        node = BrokerProcess.start(launch(settings));
    }

    private static Launch launch(Map<String, String> settings) {
        var launch =
                Launch.bare(
                        AcceptanceSupport.executable(),
                        directory,
                        PORTS.get("SASL_PLAINTEXT"),
                        realm == null
                                ? Map.of()
                                : Map.of(
                                        "KAFKA_OPTS",
                                        "-D%s=%s"
                                                .formatted(
                                                        KRB5_CONF_PROPERTY,
                                                        realm.configuration())));
        for (var setting : settings.entrySet()) {
            launch = launch.withOverrides(setting.getKey() + "=" + setting.getValue());
        }
        // This user has credentials for both SCRAM mechanisms.
        return launch.withArguments("--admin-user=shop")
                .withEnvironment(Map.of("MOLDAU_ADMIN_PASSWORD", "secret"));
    }

    private static String address(String protocol) {
        return "127.0.0.1:" + PORTS.get(protocol);
    }

    private static void enableKerberos(Map<String, String> settings) throws Exception {
        realm = new TestKerberosRealm(directory.resolve("realm"));
        userKeytab = realm.keytab("shop");
        // Some clients use the advertised address in the service principal; Java uses the host name
        // that it resolves to.
        var name = InetAddress.getLoopbackAddress().getCanonicalHostName();
        var serviceKeytab = realm.keytab("kafka/127.0.0.1", "kafka/" + name);
        settings.merge("sasl.enabled.mechanisms", "GSSAPI", (some, more) -> some + "," + more);
        for (var protocol : PROTOCOLS) {
            settings.put(
                    "listener.name.%s.gssapi.sasl.jaas.config"
                            .formatted(protocol.toLowerCase(Locale.ROOT)),
                    "com.sun.security.auth.module.Krb5LoginModule required refreshKrb5Config=true useKeyTab=true storeKey=true keyTab=\"%s\" principal=\"*\";"
                            .formatted(serviceKeytab));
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
    }

    private static List<SaslCase> saslCases(List<String> mechanisms) {
        return PROTOCOLS.stream()
                .flatMap(protocol ->
                        mechanisms.stream().map(mechanism -> saslCase(protocol, mechanism)))
                .toList();
    }

    private static SaslCase saslCase(String protocol, String mechanism) {
        var address = address(protocol);
        return KERBEROS_MECHANISMS.contains(mechanism)
                ? new SaslCase(
                        protocol,
                        address,
                        mechanism,
                        TestKerberosRealm.qualified("shop"),
                        userKeytab.toString())
                : new SaslCase(protocol, address, mechanism, "shop", "secret");
    }

    @Test
    void kcatAuthenticates() throws Exception {
        assertKcatAuthenticates(PASSWORD_MECHANISMS);
    }

    @Test
    void kcatAuthenticatesWithKerberos() throws Exception {
        assumeLibrdkafkaSupportsKerberos();
        assertKcatAuthenticates(KERBEROS_MECHANISMS);
    }

    /// Requires the GSSAPI plugin that librdkafka loads, at its Debian or Fedora path.
    private static void assumeLibrdkafkaSupportsKerberos() throws IOException {
        TestKerberosRealm.missing().ifPresent(Prerequisites::missing);
        var plugin = Path.of("sasl2", "libgssapiv2.so");
        try (var directories = Files.list(Path.of("/usr/lib"))) {
            Prerequisites.require(
                    Stream.concat(directories, Stream.of(Path.of("/usr/lib64")))
                            .anyMatch(directory -> Files.exists(directory.resolve(plugin))),
                    "libsasl2-modules-gssapi-mit is not installed");
        }
    }

    private static void assertKcatAuthenticates(List<String> mechanisms) throws Exception {
        new ClientLibrary.Kcat().unavailableReason().ifPresent(Prerequisites::missing);

        for (var saslCase : saslCases(mechanisms)) {
            run(
                    "kcat\n",
                    kerberosEnvironment(),
                    ("kcat -P -t logins -b %s -X security.protocol=%s -X sasl.mechanisms=%s -X"
                                    + " ssl.ca.location=ca.pem -X sasl.username=shop -X"
                                    + " sasl.password=secret -X sasl.kerberos.kinit.cmd=true")
                            .formatted(
                                    saslCase.address(), saslCase.protocol(), saslCase.mechanism()));
        }
    }

    @Test
    void kafkaPythonAuthenticates() throws Exception {
        assertAuthenticates(
                ClientLibrary.kafkaPython(),
                "/usr/bin/python3",
                "login_kafka_python.py",
                PASSWORD_MECHANISMS);
    }

    @Test
    void kafkaPythonAuthenticatesWithKerberos() throws Exception {
        TestKerberosRealm.missing().ifPresent(Prerequisites::missing);
        new ClientLibrary.Python("gssapi", "gssapi", "", "", List.of(), Map.of())
                .unavailableReason()
                .ifPresent(Prerequisites::missing);
        assertAuthenticates(
                ClientLibrary.kafkaPython(),
                "/usr/bin/python3",
                "login_kafka_python.py",
                KERBEROS_MECHANISMS);
    }

    @Test
    void confluentPythonAuthenticates() throws Exception {
        assertAuthenticates(
                ClientLibrary.confluentPython(),
                "/usr/bin/python3",
                "login_confluent_kafka_python.py",
                PASSWORD_MECHANISMS);
    }

    @Test
    void confluentPythonAuthenticatesWithKerberos() throws Exception {
        assumeLibrdkafkaSupportsKerberos();
        assertAuthenticates(
                ClientLibrary.confluentPython(),
                "/usr/bin/python3",
                "login_confluent_kafka_python.py",
                KERBEROS_MECHANISMS);
    }

    /// KafkaJS does not support Kerberos.
    @Test
    void kafkaJsAuthenticates() throws Exception {
        assertAuthenticates(
                new ClientLibrary.KafkaJs(), "node", "login_kafkajs.js", PASSWORD_MECHANISMS);
    }

    @Test
    void springAuthenticates() throws Exception {
        assertAuthenticates(SpringSaslProducer.class, "spring-kafka");
    }

    /// Older versions are left out because their SASL client does not work on this JDK.
    @ParameterizedTest
    @ValueSource(strings = {"4.4.0", "3.9.1"})
    void javaClientAuthenticates(String version) throws Exception {
        assertAuthenticates(JavaSaslProducer.class, "kafka-clients-" + version);
    }

    private static void assertAuthenticates(Class<?> program, String client) throws Exception {
        var mechanisms = new ArrayList<>(PASSWORD_MECHANISMS);
        if (realm != null) {
            mechanisms.addAll(KERBEROS_MECHANISMS);
        }
        var java = String.join(" ", AcceptanceSupport.java("192m"));
        var classes = AcceptanceSupport.classPath(program, AcceptanceSupport.client(client));

        assertAuthenticates("%s -cp %s".formatted(java, classes), program.getName(), mechanisms);
    }

    private static void assertAuthenticates(
            ClientLibrary client, String runtime, String script, List<String> mechanisms)
            throws Exception {
        client.unavailableReason().ifPresent(Prerequisites::missing);
        try (var in = SaslMatrixIT.class.getResourceAsStream("/drivers/" + script)) {
            Files.copy(
                    Objects.requireNonNull(in),
                    directory.resolve(script),
                    StandardCopyOption.REPLACE_EXISTING);
        }
        assertAuthenticates(runtime, script, mechanisms);
    }

    private static void assertAuthenticates(String runtime, String program, List<String> mechanisms)
            throws Exception {
        // given
        var cases = saslCases(mechanisms);
        var input = cases.stream().map(SaslCase::inputLine).collect(Collectors.joining("\n"));
        var modules = AcceptanceSupport.client("kafkajs").resolve("node_modules").toAbsolutePath();
        var environment = new HashMap<>(kerberosEnvironment());
        environment.put("NODE_PATH", modules.toString());

        // when
        var output = run(input, environment, "%s %s ca.pem".formatted(runtime, program));

        // then
        assertThat(output.lines()).containsAll(cases.stream().map(SaslCase::toString).toList());
    }

    /// Returns the environment that MIT Kerberos and Java need to obtain the user's tickets.
    private static Map<String, String> kerberosEnvironment() {
        return realm == null
                ? Map.of()
                : Map.of(
                        "KRB5_CONFIG",
                        realm.configuration().toString(),
                        "KRB5_CLIENT_KTNAME",
                        userKeytab.toString(),
                        "KRB5CCNAME",
                        directory.resolve("tickets").toString(),
                        "JAVA_TOOL_OPTIONS",
                        "-D%s=%s".formatted(KRB5_CONF_PROPERTY, realm.configuration()));
    }

    private static String run(String input, Map<String, String> environment, String line)
            throws IOException, InterruptedException {
        var inputFile = Files.writeString(directory.resolve("input"), input);
        var outputFile = directory.resolve("output");
        var builder =
                new ProcessBuilder(new ArrayList<>(List.of(line.split(" ", -1))))
                        .directory(directory.toFile())
                        .redirectInput(inputFile.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(outputFile.toFile());
        builder.environment().putAll(environment);
        var process = builder.start();
        boolean exited = process.waitFor(60, TimeUnit.SECONDS);
        process.destroyForcibly();
        var output = Files.readString(outputFile, StandardCharsets.UTF_8);
        assertThat(exited && process.exitValue() == 0).as("%s: %s", line, output).isTrue();
        return output;
    }
}
