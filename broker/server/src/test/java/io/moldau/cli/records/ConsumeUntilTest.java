package io.moldau.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.CommandResult;
import io.moldau.cli.common.ExitStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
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
        nodes = TestNodes.withApi(directory, 1, Map.of("group.initial.rebalance.delay.ms", "0"));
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

    @Test
    void aPeriodHasItsRecordsBehindAnOpenTransaction() throws Exception {
        nodes.clients().createTopic("held", 1);
        try (var open = nodes.clients().with("transactional.id", "open").producer();
                var plain = nodes.clients().producer()) {
            open.initTransactions();
            open.beginTransaction();
            open.send(new ProducerRecord<>("held", 0, START_MS, null, "0")).get();
            for (int i = 1; i <= 3; i++) {
                plain.send(new ProducerRecord<>("held", 0, START_MS + 60_000L * i, null, "" + i))
                        .get();
            }
            var line =
                    "consume held -X client.id=period -X fetch.max.wait.ms=10 -o %s --until %s -b %s"
                            .formatted(minute(2), minute(3), nodes.bootstrap());
            var period = CompletableFuture.supplyAsync(() -> CommandResult.of(line));
            await().atMost(Duration.ofMinutes(1)).until(() -> period.isDone() || isFetching());

            open.commitTransaction();

            assertThat(period.get().assertSuccess().lines())
                    .hasSize(2)
                    .contains("2")
                    .anyMatch(each -> each.contains("open transaction in held-0"));
        }
    }

    /// The lookups before the first fetch take fewer requests.
    private static boolean isFetching() {
        var body = nodes.api(1).send("GET", "/api/v1/clients", "").body();
        return ApiRoutes.CLIENTS.readResponse(body.getBytes(UTF_8)).items().stream()
                .anyMatch(client -> client.clientId().equals("period") && client.requests() > 20);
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
