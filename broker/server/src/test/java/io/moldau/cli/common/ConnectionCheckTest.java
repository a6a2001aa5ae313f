package io.moldau.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.cli.Main;
import io.moldau.cli.TestCommands;
import io.moldau.cli.node.InitialUserOptions;
import io.moldau.env.FreePorts;
import io.moldau.env.TestCertificateAuthority;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// Commands whose security settings do not match the listener.
class ConnectionCheckTest {
    private static final Map<String, String> ADDRESSES = new HashMap<>();
    private static final Map<String, List<String>> OPTIONS = new HashMap<>();

    private static final Locale LOCALE = Locale.getDefault();

    private static BrokerNode node;

    private record Result(int status, String output) {}

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        // As in Main.main: Kafka's SCRAM client formats the iteration count with the default
        // locale.
        Locale.setDefault(Locale.ROOT);
        var authority = new TestCertificateAuthority(directory.resolve("certificates"));
        var settings = new HashMap<String, String>();
        var listeners = new StringBuilder();
        for (var name : List.of("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL", "MUTUAL")) {
            listeners.append(name).append("://127.0.0.1:").append(FreePorts.next()).append(',');
        }
        settings.put("listeners", listeners + "HIDDEN://127.0.0.1:0");
        settings.put("advertised.listeners", listeners + "HIDDEN://127.0.0.1:" + FreePorts.next());
        settings.put(
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL,MUTUAL:SSL,HIDDEN:PLAINTEXT");
        settings.put("listener.name.mutual.ssl.client.auth", "required");
        settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-512");
        settings.put("ssl.keystore.type", "PEM");
        settings.put("ssl.keystore.location", authority.pem("node").toString());
        settings.put("ssl.truststore.type", "PEM");
        settings.put("ssl.truststore.location", authority.trusted().toString());
        settings.put("admin.listen", "127.0.0.1:" + FreePorts.next());
        var users =
                CommandLine.populateCommand(
                        new InitialUserOptions(),
                        "--add-scram",
                        "SCRAM-SHA-512=[name=edu,password=secret]");
        settings.put("log.dir", directory.resolve("data").toString());
        node = InProcessNodes.startNode(settings, users.users(Map.of()));
        node.listeners()
                .forEach(
                        listener -> ADDRESSES.put(listener.name(), "127.0.0.1:" + listener.port()));
        ADDRESSES.put("HTTP", settings.get("admin.listen"));

        var right = Files.writeString(directory.resolve("right"), "secret\n").toString();
        var wrong = Files.writeString(directory.resolve("wrong"), "guess\n").toString();
        OPTIONS.put("USER", List.of("--user", "edu", "--user-password-file", right));
        OPTIONS.put("GUESS", List.of("--user", "edu", "--user-password-file", wrong));
        var padded = Files.writeString(directory.resolve("padded"), "secret \n").toString();
        OPTIONS.put("PADDED", List.of("--user", "edu", "--user-password-file", padded));
        OPTIONS.put("TRUST", List.of("--trust", authority.trusted().toString()));
        OPTIONS.put(
                "FILE",
                List.of(
                        "--command-config",
                        Files.writeString(directory.resolve("client"), "client.id=c\n")
                                .toString()));
        OPTIONS.put(
                "KEY",
                List.of(
                        "-X",
                        "ssl.keystore.type=PEM",
                        "-X",
                        "ssl.keystore.location=" + authority.pem("client")));
        OPTIONS.put(
                "NAMELESS",
                List.of(
                        "-X",
                        "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule"
                                + " required;"));
    }

    @AfterAll
    static void stop() {
        node.close();
        Locale.setDefault(LOCALE);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "SASL_PLAINTEXT | topics list | requires SASL authentication (SCRAM-SHA-512)",
                "SASL_PLAINTEXT | topics list FILE | requires SASL authentication",
                "SASL_PLAINTEXT | kafka-topics --list FILE | requires SASL authentication",
                "SASL_PLAINTEXT | produce t FILE | requires SASL authentication",
                "SASL_SSL | consume t TRUST | security.protocol=SASL_SSL",
                "SASL_PLAINTEXT | topics list -X security.protocol=SASL_PLAINTEXT | no credentials"
                        + " are set",
                "SASL_PLAINTEXT | topics list USER -X sasl.mechanism=plain | sasl.mechanism=PLAIN,"
                        + " not plain",
                "SASL_PLAINTEXT | topics list USER -X sasl.mechanism=SCRAM-SHA512 | is for"
                        + " SCRAM-SHA-256 or SCRAM-SHA-512",
                "SASL_PLAINTEXT | topics list USER -X sasl.mechanism=GSSAPI | sasl.mechanism is"
                        + " GSSAPI",
                "SASL_PLAINTEXT | topics list USER -X sasl.mechanism=PLAIN | enabled mechanisms are"
                        + " [SCRAM-SHA-512]",
                "SASL_PLAINTEXT | topics list USER NAMELESS | must set username and password",
                "SASL_PLAINTEXT | topics list GUESS | Authentication failed (",
                "SASL_PLAINTEXT | topics list PADDED | ends with white space",
                "SASL_PLAINTEXT | topics list USER TRUST | does not use TLS",
                "PLAINTEXT | topics list TRUST | does not use TLS",
                "PLAINTEXT | topics list USER | does not use SASL",
                "SSL | topics list USER TRUST | does not use SASL",
                "SSL | topics list FILE | requires TLS",
                "SASL_SSL | topics list USER | requires TLS",
                "MUTUAL | topics list | requires TLS",
                "SSL | topics list -X security.protocol=ssl | is not trusted",
                "MUTUAL | topics list TRUST | requires a client certificate",
                "MUTUAL | topics list TRUST | times out if the node or this machine is overloaded",
                "HIDDEN | topics list | check advertised.listeners",
                "HTTP | topics list FILE | not a listener for clients"
            })
    void reportsTheCause(String listener, String line, String cause) {
        var result = run(listener, line);

        assertThat(result.output()).startsWith("moldau: ").contains(cause).hasLineCount(1);
        assertThat(result.status()).isEqualTo(ExitStatus.FAILURE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PLAINTEXT FILE",
                "SSL TRUST",
                "SASL_PLAINTEXT USER",
                "SASL_SSL USER TRUST",
                "MUTUAL TRUST KEY"
            })
    void acceptsMatchingSettings(String listenerAndOptions) {
        var words = listenerAndOptions.split(" ", 2);

        assertThat(run(words[0], "topics list " + words[1]))
                .isEqualTo(new Result(ExitStatus.OK, "There are no topics.\n"));
    }

    private static Result run(String listener, String line) {
        var arguments = new ArrayList<String>();
        for (var word : line.split(" ", -1)) {
            arguments.addAll(OPTIONS.getOrDefault(word, List.of(word)));
        }
        arguments.addAll(List.of("--bootstrap-server", ADDRESSES.get(listener)));
        var bytes = new ByteArrayOutputStream();
        var stream = TestCommands.printingTo(bytes);
        int status =
                Main.run(
                        new CliSession(InputStream.nullInputStream(), stream, stream, false),
                        arguments.toArray(String[]::new));
        return new Result(status, bytes.toString(StandardCharsets.UTF_8));
    }
}
