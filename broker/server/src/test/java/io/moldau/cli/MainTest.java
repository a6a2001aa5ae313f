package io.moldau.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ExitStatus;
import io.moldau.env.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MainTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @Test
    void failsImmediatelyIfNoBrokerIsListening() throws IOException {
        // given
        int closedPort = FreePorts.next();
        var begin = Instant.now();

        // when
        int status = run("topics", "list", "-b", "127.0.0.1:" + closedPort);

        // then
        assertThat(status).isEqualTo(ExitStatus.FAILURE);
        assertThat(text(err))
                .isEqualTo(
                        "moldau: Cannot connect to a broker at 127.0.0.1:%s (Connection refused). A node that is still starting gives the reason at /readyz on its admin endpoint. If none is running, start one with: moldau start\n"
                                .formatted(closedPort));
        assertThat(Duration.between(begin, Instant.now())).isLessThan(Duration.ofSeconds(10));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topisc",
                "topics crate",
                "topics create",
                "topics list --frobnicate",
                "topics list -b nowhere",
                "topics --zookeeper localhost:2181 --list",
                "kafka-topics --zookeeper localhost:2181 --list",
                "consume",
                "consume t -o soon",
                "consume t -f %q",
                "groups reset-offsets g --to 5 --frobnicate",
                "cluster info --format xml",
                "produce t -k a -K :"
            })
    void reportsAUsageErrorInOneLine(String line) {
        // when
        int status = run(line.split(" ", -1));

        // then
        assertThat(status).isEqualTo(ExitStatus.USAGE);
        assertThat(text(out)).isEmpty();
        assertThat(text(err)).startsWith("moldau: ").doesNotContain("Exception").hasLineCount(1);
    }

    @Test
    void suggestsACommandForATypo() {
        // when
        run("topics", "creat", "orders");

        // then
        assertThat(text(err)).contains("Did you mean create");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "--help", "topics", "topics create --help", "kafka-topics", "--version"})
    void printsHelpToStandardOutput(String line) {
        // when
        int status = run(line.isEmpty() ? new String[0] : line.split(" ", -1));

        // then
        assertThat(status).isEqualTo(ExitStatus.OK);
        assertThat(text(out)).isNotEmpty();
        assertThat(text(err)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "help", "--help"})
    void listsTheCommandsInGroups(String line) {
        int status = run(line.isEmpty() ? new String[0] : new String[] {line});

        assertThat(status).isEqualTo(ExitStatus.OK);
        assertThat(text(out))
                .containsSubsequence(
                        "\nRun nodes:\n  start ",
                        "\nTopics and records:\n  topics ",
                        "\nOther:\n  profiles ",
                        "\n  help ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"start", "topics", "cluster upgrade status", "kafka-topics"})
    void helpShowsTheUsageOfACommand(String command) {
        assertThat(CommandResult.of("help " + command).assertSuccess())
                .isEqualTo(CommandResult.of(command + " --help").assertSuccess());
    }

    @Test
    void helpRejectsAnUnknownCommand() {
        assertThat(run("help", "topics", "frobnicate")).isEqualTo(ExitStatus.USAGE);
        assertThat(text(err))
                .contains("no command moldau topics frobnicate", "moldau topics --help");
    }

    @Test
    void everyClientCommandExists() {
        assertThat(Main.withAllCommands(session()).getSubcommands().keySet())
                .containsAll(Main.CLIENT_COMMANDS);
    }

    private int run(String... args) {
        return Main.run(session(), args);
    }

    private CliSession session() {
        return new CliSession(
                new ByteArrayInputStream(new byte[0]),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                false);
    }

    private static String text(ByteArrayOutputStream bytes) {
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
