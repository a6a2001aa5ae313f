package io.moldau.cli.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.CommandResult;
import io.moldau.cli.Main;
import io.moldau.cli.TestCommands;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ExitStatus;
import io.moldau.env.FreePorts;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `moldau kafka-…` against a transcript of Kafka's own tools.
class KafkaToolTest {
    private static final String SORTED = " | sort";

    private final List<KafkaConsumer<?, ?>> members = new ArrayList<>();
    private InProcessNodes node;

    @BeforeEach
    void start(@TempDir Path directory) {
        node = TestNodes.standalone(directory);
    }

    @AfterEach
    void stop() {
        members.forEach(member -> member.close(CloseOptions.timeout(Duration.ZERO)));
        node.close();
    }

    @Test
    void rejectsAShortOptionInsteadOfSkippingIt() {
        var result =
                CommandResult.of(
                        "kafka-topics --list --bootstrap-server 127.0.0.1:%s -b other"
                                .formatted(FreePorts.next()));

        assertThat(result.text()).contains("-b is not supported");
    }

    @Test
    @Tag(Tier.FULL)
    void matchesTheOutputOfKafkasTools() throws IOException {
        var softly = new SoftAssertions();
        for (var step : transcript().split("(?m)^(?=[$%] )", -1)) {
            var lines = step.lines().toList();
            var command = lines.getFirst().substring(2);
            if (step.startsWith("%")) {
                join(command.split(" ", -1));
            } else if (step.startsWith("$")) {
                var input =
                        lines.stream()
                                .filter(line -> line.startsWith("< "))
                                .map(line -> line.substring(2) + "\n")
                                .collect(Collectors.joining());
                var expected =
                        lines.stream().skip(1).filter(line -> !line.startsWith("< ")).toList();
                softly.assertThat(run(command, input)).as(command).isEqualTo(expected);
            }
        }
        softly.assertAll();
    }

    @Test
    void theConsoleConsumerEndsAfterItsTimeoutIfNoTopicMatches() {
        assertThat(run("kafka-console-consumer --include none.* --timeout-ms 100", "")).isEmpty();
    }

    @Test
    void rejectsAnUnknownOptionBeforeItChangesAnything() {
        assertThat(run("kafka-topics --create --topic t --partition 3", ""))
                .containsExactly("status 2");
        assertThat(run("kafka-topics --exclude-internal --list", "")).containsExactly("||");
    }

    @Test
    void failsWithoutExactlyOneAction() {
        assertThat(
                        List.of(
                                "kafka-topics --craete --topic t",
                                "kafka-topics --topic t --partitions 3",
                                "kafka-topics --create --delete --topic t",
                                "kafka-configs --topic t --add-config retention.ms=1",
                                "kafka-consumer-groups --group g --to-earliest --execute --topic t",
                                "kafka-groups",
                                "kafka-console-producer",
                                "kafka-console-consumer --whitelist t",
                                "kafka-console-consumer --topic t --include t"))
                .allSatisfy(command ->
                        assertThat(run(command, "")).as(command).containsExactly("status 2"));
        assertThat(CommandResult.of("kafka-topics --craete").text())
                .contains("--craete is not supported");
    }

    @Test
    void describesItsOwnOptionsAndVersion() {
        assertThat(CommandResult.of("kafka-topics.sh --help").assertSuccess())
                .contains("--create", "--replication-factor", "--bootstrap-server");
        assertThat(CommandResult.of("kafka-topics --version").assertSuccess())
                .isEqualTo(CommandResult.of("--version").assertSuccess());
    }

    @Test
    void theConsoleConsumerAcceptsOnlyTheDefaultFormatter() {
        run("kafka-console-producer --topic t", "a\n");
        var consume =
                "kafka-console-consumer --topic t --from-beginning --max-messages 1 --formatter ";

        assertThat(run(consume + "kafka.tools.DefaultMessageFormatter", "")).containsExactly("|a|");
        assertThat(run(consume + "kafka.tools.LoggingMessageFormatter", ""))
                .containsExactly("status 2");
    }

    private static String transcript() throws IOException {
        try (var in =
                KafkaToolTest.class.getResourceAsStream("/io/moldau/cli/kafka-tools.golden")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /// @param words `join GROUP PROTOCOL TOPICS [INSTANCE_ID]`
    private void join(String... words) {
        var settings =
                new HashMap<String, Object>(
                        Map.of(
                                "bootstrap.servers",
                                node.bootstrap(),
                                "client.id",
                                "app",
                                "enable.auto.commit",
                                "false"));
        settings.put("group.id", words[1]);
        settings.put("group.protocol", words[2]);
        if (words.length > 4) {
            settings.put("group.instance.id", words[4]);
        }
        var member = TestClients.of(settings).bytesConsumer();
        members.add(member);
        member.subscribe(List.of(words[3].split(",", -1)));
        await().pollInSameThread()
                .atMost(Duration.ofMinutes(1))
                .until(() -> {
                    member.poll(Duration.ofMillis(50));
                    return !member.assignment().isEmpty();
                });
    }

    private List<String> run(String command, String input) {
        var out = new ByteArrayOutputStream();
        var session =
                new CliSession(
                        new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
                        TestCommands.printingTo(out),
                        TestCommands.printingTo(new ByteArrayOutputStream()),
                        false);
        var arguments = command.replace(SORTED, "") + " --bootstrap-server " + node.bootstrap();
        int status = Main.run(session, arguments.split(" ", -1));
        var lines = new ArrayList<String>();
        out.toString(StandardCharsets.UTF_8)
                .lines()
                .forEach(line -> lines.add("|" + withoutGeneratedValues(line) + "|"));
        if (command.endsWith(SORTED)) {
            lines.sort(null);
        }
        if (status != ExitStatus.OK) {
            lines.add("status " + status);
        }
        return lines;
    }

    private static String withoutGeneratedValues(String line) {
        return line.replaceAll("TopicId: \\S+", "TopicId: ID")
                .replaceAll("app-[0-9a-f-]{36}", "M".repeat(40))
                .replaceAll("(?<= )[\\w-]{22}(?= (one |/127))", "M".repeat(22))
                .replaceAll("127.0.0.1:\\d+ +\\(1\\) +", "BROKER (1) ")
                .replaceAll("\\d(?= +orders:0,1)", "E");
    }
}
