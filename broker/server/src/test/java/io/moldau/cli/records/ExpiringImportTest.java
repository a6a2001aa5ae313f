package io.moldau.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.FormatMethod;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.CommandResult;
import io.moldau.cli.Main;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ExitStatus;
import java.io.ByteArrayInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `moldau produce` refuses the records that `moldau backup restore` refuses.
class ExpiringImportTest {
    @TempDir static Path directory;
    private static InProcessNodes node;

    /// Each has a new record, and then one that is 30 days old.
    private static Path json;

    private static Path csv;

    @BeforeAll
    static void start() throws IOException {
        node = TestNodes.withApi(directory.resolve("node"), 1, TestNodes.SECURED);
        long nowMs = System.currentTimeMillis();
        long oldMs = nowMs - Duration.ofDays(30).toMillis();
        var line = "{\"timestamp\":%s,\"key\":\"%s\",\"value\":\"%2$s\"}";
        json =
                Files.write(
                        directory.resolve("export.json"),
                        List.of(line.formatted(nowMs, "new"), line.formatted(oldMs, "old")));
        csv =
                Files.write(
                        directory.resolve("export.csv"),
                        List.of("timestamp,key,value", nowMs + ",new,new", oldMs + ",old,old"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String as(String user) {
        return " -b %s -X security.protocol=SASL_PLAINTEXT -X sasl.mechanism=SCRAM-SHA-512 --command-config %s"
                .formatted(node.bootstrap(), loginOf(user));
    }

    private static Path loginOf(String user) {
        try {
            return Files.writeString(
                    directory.resolve(user + ".properties"),
                    "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                            .formatted(user, TestNodes.PASSWORD));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @FormatMethod
    private static CommandResult run(String line, Object... arguments) {
        return CommandResult.of(line.formatted(arguments) + as("root"));
    }

    private static int produceFrom(InputStream in, String topic) {
        return Main.run(
                new CliSession(in, System.out, System.err, false),
                ("produce " + topic + " --format json" + as("root")).split(" ", -1));
    }

    private static List<String> valuesOf(String topic) {
        return run("consume %s -e -X fetch.max.wait.ms=10", topic).assertSuccess().lines().toList();
    }

    @ParameterizedTest
    @CsvSource({"json, delete", "csv, delete", "json, 'compact,delete'"})
    void sendsNothingOfAFileWithAnExpiredRecord(String format, String policy) {
        var topic = format + policy.length();
        run("topics create %s -p 1 -c cleanup.policy=%s", topic, policy).assertSuccess();

        var result =
                run(
                        "produce %s --format %s -i %s",
                        topic, format, format.equals("csv") ? csv : json);

        assertThat(result.status()).isEqualTo(ExitStatus.FAILURE);
        assertThat(result.text())
                .contains(
                        "retention.ms",
                        "--new-timestamps",
                        "--accept-expiry",
                        "No record was sent");
        assertThat(valuesOf(topic)).isEmpty();
    }

    @Test
    void aFileThatTheTopicRejectsInPartIsNotSent() throws IOException {
        run("topics create table -p 1 -c cleanup.policy=compact -c max.message.bytes=1000")
                .assertSuccess();
        var input = directory.resolve("table.json");

        for (var invalid : List.of("null", '"' + "k".repeat(2_000) + '"')) {
            var line = "{\"key\":%s,\"value\":\"v\"}";
            Files.write(input, List.of(line.formatted("\"k\""), line.formatted(invalid)));
            var result = run("produce table --format json -i %s", input);

            assertThat(result.status()).isEqualTo(1);
            assertThat(result.text()).contains("Line 2", "topic table", "No record was sent");
        }
    }

    @Test
    void sendsNothingOfARedirectedFile() throws IOException {
        run("topics create redirected -p 1").assertSuccess();

        try (var in = new FileInputStream(json.toFile())) {
            assertThat(produceFrom(in, "redirected")).isEqualTo(ExitStatus.FAILURE);
        }

        assertThat(valuesOf("redirected")).isEmpty();
    }

    @Test
    void sendsAllOfARedirectedFileThatTheTopicKeeps() throws IOException {
        run("topics create kept -p 1 -c retention.ms=-1").assertSuccess();

        try (var in = new FileInputStream(json.toFile())) {
            assertThat(produceFrom(in, "kept")).isZero();
        }

        assertThat(valuesOf("kept")).containsExactly("new", "old");
    }

    @Test
    void stopsAPipeAtTheExpiredRecord() throws IOException {
        run("topics create piped -p 1").assertSuccess();

        int status = produceFrom(new ByteArrayInputStream(Files.readAllBytes(json)), "piped");

        assertThat(status).isEqualTo(ExitStatus.FAILURE);
        assertThat(valuesOf("piped")).containsExactly("new");
    }

    @Test
    void aDryRunRefusesItToo() {
        run("topics create dry").assertSuccess();

        var result = run("produce dry --format json -i %s --dry-run", json);

        assertThat(result.status()).isEqualTo(ExitStatus.FAILURE);
        assertThat(result.text()).contains("retention.ms");
    }

    @Test
    void appliesTheDefaultsToANewTopicWithoutCreatingIt() {
        var result = run("produce absent --format json -i %s", json);

        assertThat(result.text()).contains("retention.ms", "moldau topics create absent");
        assertThat(run("topics list").assertSuccess()).doesNotContain("absent");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cleanup.policy=compact",
                "message.timestamp.type=LogAppendTime",
                "retention.ms=31d"
            })
    void sendsItToATopicThatKeepsIt(String setting) {
        var topic = setting.replace('=', '-');
        run("topics create %s -p 1 -c %s", topic, setting).assertSuccess();

        run("produce %s --format json -i %s", topic, json).assertSuccess();

        assertThat(valuesOf(topic)).containsExactly("new", "old");
    }

    @ParameterizedTest
    @ValueSource(strings = {"new-timestamps", "accept-expiry"})
    void sendsItOnRequest(String option) {
        run("topics create %s -p 1", option).assertSuccess();

        run("produce %s --format json -i %s --%1$s", option, json).assertSuccess();

        assertThat(valuesOf(option)).containsExactly("new", "old");
    }

    @Test
    void refusesAFileAboveTheSizeLimitOfAPartition() throws IOException {
        run("topics create small -p 4 -c retention.bytes=5000").assertSuccess();
        var lines =
                IntStream.range(0, 100)
                        .mapToObj(i ->
                                "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(i, "x".repeat(100)))
                        .toList();
        var file = Files.write(directory.resolve("large.json"), lines);

        var toOnePartition = run("produce small --format json -i %s -p 0", file);

        assertThat(toOnePartition.text()).contains("retention.bytes", "No record was sent");
        run("produce small --format json -i %s", file).assertSuccess();
        assertThat(valuesOf("small")).hasSize(100);
    }

    @Test
    void aUserWhoMayNotReadTheSettingsHasToChoose() {
        run("topics create hidden -p 1").assertSuccess();
        run("acls allow --principal User:guest --topic hidden --operation Write").assertSuccess();
        var produce = "produce hidden --format json -i " + json + as("guest");

        var result = CommandResult.of(produce);

        assertThat(result.status()).isEqualTo(ExitStatus.FAILURE);
        assertThat(result.text()).contains("DescribeConfigs", "No record was sent");
        CommandResult.of(produce + " --new-timestamps").assertSuccess();
        assertThat(valuesOf("hidden")).containsExactly("new", "old");
    }
}
