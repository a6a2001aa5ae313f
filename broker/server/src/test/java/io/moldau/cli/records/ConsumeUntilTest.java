package io.moldau.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.CommandResult;
import io.moldau.cli.common.ExitStatus;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConsumeUntilTest {
    private static final long START_MS = (System.currentTimeMillis() / 1000 - 3_600) * 1000;

    private static InProcessNodes nodes;

    /// Each value is the partition and the minute of its record.
    @BeforeAll
    static void start(@TempDir Path directory) {
        nodes = TestNodes.standalone(directory);
        nodes.clients().createTopic("events", 3);
        try (var producer = nodes.clients().producer()) {
            for (var value : List.of("a1", "a2", "a5", "a3", "a6", "b0", "b1")) {
                long timestampMs = START_MS + 60_000L * (value.charAt(1) - '0');
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        "events", value.charAt(0) - 'a', timestampMs, null, value));
            }
        }
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static String minute(int number) {
        return "@" + Instant.ofEpochMilli(START_MS + 60_000L * number);
    }

    private static List<String> consume(String options) {
        return nodes.commands().run("consume events " + options);
    }

    @Test
    void adjacentPeriodsHaveEachRecordOnce() {
        assertThat(consume("--until " + minute(2))).containsExactlyInAnyOrder("a1", "b0", "b1");
        assertThat(consume("-o %s --until %s".formatted(minute(2), minute(4))))
                .containsExactly("a2");
        assertThat(consume("-o %s --until %s".formatted(minute(4), minute(9))))
                .containsExactly("a5", "a3", "a6");
    }

    @Test
    void endsBeforeAnOffset() {
        assertThat(consume("-p 0 -o 1 --until 3")).containsExactly("a2", "a5");
    }

    @Test
    void aGroupContinuesAtTheEndTime() {
        assertThat(consume("-G parts --until " + minute(1))).containsExactly("b0");
        assertThat(consume("-G parts -e"))
                .containsExactlyInAnyOrder("a1", "a2", "a5", "a3", "a6", "b1");
    }

    @Test
    void waitsForAFutureTimeUnlessItExitsAtTheEnd() {
        var soon = Instant.ofEpochMilli(System.currentTimeMillis() + 1_000);

        assertThat(consume("--until @" + soon)).hasSize(7);
        assertThat(Instant.now()).isAfterOrEqualTo(soon);
        assertThat(consume("-e --until " + minute(600))).hasSize(7);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--until 1h",
                "-o 3 --until 3",
                "-o @-1h --until @-2h",
                "--share s --until 1"
            })
    void rejects(String options) {
        var result =
                CommandResult.of("consume events %s -b %s".formatted(options, nodes.bootstrap()));

        assertThat(result.status()).isEqualTo(ExitStatus.USAGE);
        assertThat(result.text()).contains("--until");
    }
}
