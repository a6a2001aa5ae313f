package io.moldau.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.moldau.cli.CommandResult;
import io.moldau.cli.Main;
import io.moldau.cli.TestCommands;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ExitStatus;
import io.moldau.env.TestCertificateAuthority;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigCheckCommandTest {
    private static final String KRAFT_WITH_SASL =
            """
            node.id=1
            process.roles=broker,controller
            controller.quorum.voters=1@127.0.0.1:9093,2@127.0.0.2:9093,3@127.0.0.3:9093
            controller.listener.names=CONTROLLER
            listeners=CLIENT://:9092,LOCAL://127.0.0.1:9091,CONTROLLER://:9093
            listener.security.protocol.map=CLIENT:SASL_PLAINTEXT,LOCAL:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT
            inter.broker.listener.name=CLIENT
            sasl.enabled.mechanisms=SCRAM-SHA-512
            sasl.mechanism.controller.protocol=PLAIN
            listener.name.controller.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="node" password="hunter2";
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            num.replica.fetchers=4
            vendor.api.key=hunter2
            """;

    @TempDir Path directory;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private Path data() {
        return directory.resolve("data");
    }

    private int check(String settings, String... more) throws IOException {
        var file = Files.writeString(directory.resolve("server.properties"), settings);
        var session =
                new CliSession(
                        InputStream.nullInputStream(),
                        TestCommands.printingTo(out),
                        TestCommands.printingTo(err),
                        false);
        var args =
                Stream.concat(
                        Stream.of("check", "--config=" + file, "--data=" + data()),
                        Stream.of(more));
        int status = Main.run(session, args.toArray(String[]::new));
        session.out().flush();
        session.err().flush();
        return status;
    }

    private static String text(ByteArrayOutputStream stream) {
        return stream.toString(StandardCharsets.UTF_8);
    }

    @Test
    void doesNotListTheOlderNameOfTheNodeIdUnlessItIsSet() throws IOException {
        assertThat(check("node.id=1")).isZero();

        assertThat(text(out)).contains("node.id").doesNotContain("broker.id");
    }

    @Test
    void listsTheOlderNameOfTheNodeIdIfItIsSet() throws IOException {
        assertThat(check("broker.id=1")).isZero();

        assertThat(text(out)).contains("broker.id");
    }

    @Test
    void marksEveryInvalidValue() throws IOException {
        assertThat(check("num.partitions=abc\nlog.retention.ms=soon\nnode.id=1"))
                .isEqualTo(ExitStatus.BAD_SETTING);

        assertThat(text(out))
                .containsPattern("num.partitions +invalid +abc")
                .containsPattern("log.retention.ms +invalid +soon")
                .containsPattern("node.id +honored");
    }

    @Test
    void marksAValueThatOnlyItsUseFindsInvalid() throws IOException {
        assertThat(check("listeners=foo")).isEqualTo(ExitStatus.BAD_SETTING);

        assertThat(text(out)).containsPattern("listeners +invalid +foo");
    }

    @ParameterizedTest
    @CsvSource({
        "default.replication.factor, -1",
        "default.replication.factor, 65537",
        "admin.listen, 127.0.0.1:9092",
        "admin.listen, :9094",
        "cluster.listen, 127.0.0.1:9092",
        "schema.registry.listen, 127.0.0.1:9092",
        "schema.registry.listen, 127.0.0.1:9095"
    })
    void marksAValueThatCannotWork(String name, String value) throws IOException {
        var settings =
                """
                listeners=PLAINTEXT://:9092
                cluster.listen=127.0.0.1:9094
                admin.listen=127.0.0.1:9095
                """;

        assertThat(check(settings, "--override=%s=%s".formatted(name, value)))
                .isEqualTo(ExitStatus.BAD_SETTING);

        assertThat(text(out)).containsPattern(name + " +invalid +" + value);
    }

    @Test
    void acceptsOnePortOnTwoAddresses() throws IOException {
        assertThat(check("listeners=PLAINTEXT://127.0.0.2:9092\nadmin.listen=127.0.0.1:9092"))
                .isZero();
    }

    @Test
    void namesAnInvalidNodeIdAsItIsWritten() throws IOException {
        assertThat(check("node.id=one")).isEqualTo(ExitStatus.BAD_SETTING);

        assertThat(text(err)).contains("node.id").doesNotContain("broker.id");
    }

    @Test
    void rejectsAMissingSettingsFile() {
        var result = CommandResult.of("check --config " + directory.resolve("missing"));

        assertThat(result.status()).isEqualTo(ExitStatus.BAD_SETTING);
        assertThat(result.text()).contains("There is no settings file");
    }

    @Test
    void rejectsAnOverrideWithoutAValue() throws IOException {
        assertThat(check("", "--override=num.partitions")).isEqualTo(ExitStatus.USAGE);

        assertThat(text(err)).contains("KEY=VALUE");
    }

    @Test
    void showsSettingsPortsAndClusterWithoutWritingOrRevealingPasswords() throws IOException {
        assertThat(check(KRAFT_WITH_SASL)).isZero();

        assertThat(text(out))
                .containsPattern("node.id +honored +1\n")
                .containsPattern("num.replica.fetchers +ignored +has no effect: followers use")
                .containsPattern(
                        "CLIENT +:9092 +the network +SASL SCRAM-SHA-512; not encrypted; ACLs")
                .containsPattern("LOCAL +127.0.0.1:9091 +this machine +anyone, as User:ANONYMOUS")
                .containsPattern(
                        "cluster +:9093 +the network .*requires this node's PLAIN password")
                .contains("Joins the cluster at 127.0.0.1:9093, 127.0.0.2:9093, 127.0.0.3:9093")
                .doesNotContain("hunter2");
        assertThat(data()).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "client.quota.callback.class=a.B | ignored.settings=client.quota.callback.class",
                "remote.storage.url=https://store.example/logs | remote.storage.s3.endpoint",
                "remote.storage.url=s3://logs;remote.storage.s3.endpoint=nowhere | HTTP or HTTPS URL",
                "cordoned.log.dirs=/a | which is not in log.dirs",
                "sasl.server.callback.handler.class=a.B | listener.name.LISTENER.MECHANISM",
                "create.topic.policy.class.name=a.Missing | a.Missing",
                "principal.builder.class=a.Missing | a.Missing",
                "listeners=SSL://:9092 | ssl.keystore.location",
                "zookeeper.connect=zk:2181;offsets.topic.replication.factor=3 | MOLDAU_JOIN",
                "listeners=SASL_PLAINTEXT://:9092;cluster.join=127.0.0.2 | cluster.secret"
            })
    void rejectsTheSettingsThatStartRejects(String lines, String message) throws IOException {
        assertThat(check(lines.replace(';', '\n'))).isEqualTo(ExitStatus.BAD_SETTING);

        assertThat(text(err)).contains(message);
        assertThat(text(out)).contains(lines.substring(0, lines.indexOf('=')));
    }

    @Test
    void reportsAKafkaDirectoryInJson() throws IOException {
        Files.createDirectories(data().resolve("__cluster_metadata-0"));

        assertThat(check("num.partitions=3", "--format=json")).isEqualTo(5);

        var json = new ObjectMapper().readTree(text(out));
        assertThat(json.get("error").asText()).contains("is a directory of Apache Kafka");
        assertThat(json.get("settings").findValuesAsText("setting")).contains("num.partitions");
        assertThat(json.at("/ports/0/reachableFrom").asText()).isEqualTo("this machine");
    }

    @Test
    void checksTheAuditLogWithoutCreatingIt() throws IOException {
        for (var file : List.of(directory, data(), directory.resolve("missing/audit"))) {
            assertThat(check("audit.log.file=" + file)).as("%s", file).isEqualTo(3);
        }
        for (var file : List.of(directory.resolve("audit"), data().resolve("audit"))) {
            assertThat(check("audit.log.file=" + file)).as("%s", file).isZero();
            assertThat(file).doesNotExist();
        }
    }

    @Test
    void probesTheObjectStore() throws IOException {
        var store = Files.createDirectory(directory.resolve("store"));

        assertThat(check("remote.storage.url=" + store.toUri(), "--format=json")).isZero();

        assertThat(new ObjectMapper().readTree(text(out)).get("objectStore").asText())
                .isEqualTo("file://" + store);
    }

    @Test
    void probesTheTargetOfAMove() throws IOException {
        var next = directory.resolve("next");
        var settings =
                "remote.storage.url=%s\nremote.storage.next.url=%s"
                        .formatted(directory.toUri(), next.toUri());
        assertThat(check(settings)).isEqualTo(ExitStatus.BAD_SETTING);
        assertThat(text(err)).contains("remote.storage.next.url", next + " does not exist");
        Files.createDirectory(next);

        assertThat(check(settings)).isZero();

        assertThat(text(out)).contains("delete objects in file://" + next);
    }

    @Test
    void hidesTheSecretsOfOtherStores() throws IOException {
        check(
                "backup.source.s3.secret.access.key=hunter2\nremote.storage.next.s3.session.token=hunter2");

        assertThat(text(out)).contains("(hidden)").doesNotContain("hunter2");
    }

    @Test
    void reportsACacheDirectoryThatCannotBeCreated() throws IOException {
        var file = Files.createFile(directory.resolve("file"));

        int status =
                check(
                        "remote.storage.url=%s\nremote.storage.cache.dir=%s/cache"
                                .formatted(directory.toUri(), file));

        assertThat(status).isEqualTo(ExitStatus.BAD_SETTING);
        assertThat(text(err)).contains(file + " is not a directory");
    }

    @Test
    void reportsAMissingObjectStoreWithoutCreatingIt() throws IOException {
        var store = directory.resolve("store");

        assertThat(check("remote.storage.url=" + store.toUri())).isEqualTo(ExitStatus.BAD_SETTING);

        assertThat(text(err)).contains(store + " does not exist");
        assertThat(store).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({
        // the certificate's common name is localhost
        "explicit, IP:127.0.0.1, 127.0.0.1, ",
        "explicit, , 127.0.0.1, IP:127.0.0.1",
        "explicit, , localhost, ",
        "explicit, DNS:other, localhost, DNS:localhost",
        "https, IP:127.0.0.1, 127.0.0.1, ",
        "https, , 127.0.0.1, IP:127.0.0.1",
        "'', , 127.0.0.1, "
    })
    void rejectsACertificateThatDoesNotNameTheNode(
            String verification, String altName, String host, String missing) throws Exception {
        var keys = directory.resolve("keys");
        new TestCertificateAuthority(keys)
                .run(
                        "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2 -keyout node.key -out node.crt -subj /CN=localhost"
                                + (altName == null ? "" : " -addext subjectAltName=" + altName));
        Files.writeString(
                keys.resolve("node.pem"),
                Files.readString(keys.resolve("node.key"))
                        + Files.readString(keys.resolve("node.crt")));
        var tls =
                verification.equals("explicit")
                        ? """
                        cluster.tls.certificate=KEYS/node.crt
                        cluster.tls.key=KEYS/node.key
                        cluster.tls.trusted=KEYS/node.crt
                        """
                        : """
                        listeners=SSL://127.0.0.1:9092
                        inter.broker.listener.name=SSL
                        ssl.client.auth=required
                        ssl.keystore.type=PEM
                        ssl.keystore.location=KEYS/node.pem
                        ssl.truststore.type=PEM
                        ssl.truststore.location=KEYS/node.crt
                        ssl.endpoint.identification.algorithm=%s
                        """
                                .formatted(verification);

        int status =
                check(tls.replace("KEYS", keys.toString()) + "cluster.listen=" + host + ":9093");

        assertThat(status).as(text(err)).isEqualTo(missing == null ? 0 : ExitStatus.BAD_SETTING);
        if (missing != null) {
            assertThat(text(err)).contains("subject alternative name " + missing);
        }
    }
}
