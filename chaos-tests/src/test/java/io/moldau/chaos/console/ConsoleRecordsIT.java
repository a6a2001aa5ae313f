package io.moldau.chaos.console;

import static org.awaitility.Awaitility.await;

import io.moldau.broker.admin.model.GroupModel.GroupRequest;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.broker.lag.LagHistory;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs `records.js`. The node is in the test's process, whose clock can pass the time after which
/// a group counts as stuck.
@Tag(Tier.FULL)
class ConsoleRecordsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Map<String, String> FREQUENT_COMPACTION =
            Map.of("log.cleaner.backoff.ms", "200", "log.retention.check.interval.ms", "200");

    @Test
    void listsOfRecordsAreCurrentAndAPoisonRecordIsShown(@TempDir Path directory) throws Exception {
        var script = BrowserScript.named("records.js");
        try (var nodes = TestNodes.withApi(directory, 1, FREQUENT_COMPACTION);
                var payer =
                        nodes.clients()
                                .with("transactional.id", "payer")
                                .with("transaction.timeout.ms", 600_000)
                                .producer();
                var member =
                        nodes.clients()
                                .with("group.id", "billing")
                                .with("auto.offset.reset", "earliest")
                                .with("enable.auto.commit", false)
                                .consumer()) {
            createRecords(nodes.clients());
            member.subscribe(List.of("orders"));
            await().pollInSameThread()
                    .atMost(TIMEOUT)
                    .until(() -> !member.poll(Duration.ofMillis(20)).isEmpty());
            for (var group : List.of("billing", "stopped")) {
                await().atMost(TIMEOUT)
                        .until(() ->
                                !nodes.api(1)
                                        .call(ApiRoutes.LAG_EXPLANATION, new GroupRequest(group))
                                        .samples()
                                        .isEmpty());
            }
            nodes.advanceClock(Duration.ofMillis(LagHistory.WINDOW_MS));

            script.run(
                    URI.create(nodes.node(1).adminUrl().orElseThrow()),
                    line -> onRequest(line, nodes, payer));
        }
    }

    private static void createRecords(TestClients clients) {
        clients.createTopic("orders", 2);
        clients.createTopic("notes", 1);
        clients.createTopic("payments", 1);
        clients.createTopic(
                new NewTopic("prices", 1, (short) 1).configs(Map.of("cleanup.policy", "compact")));
        send(clients, "orders", 0, order(0), order(1), order(2), "<b>oops</b>", order(4));
        send(clients, "orders", 1, order(5), order(6));
        send(clients, "notes", 0, "first", "second", "third");
        send(clients, "prices", 0, "old price", "new price");
        clients.commit("billing", ORDERS, 1);
        clients.commit("stopped", ORDERS, 3);
    }

    private static String order(int id) {
        return "{\"id\":%s}".formatted(id);
    }

    private static void send(TestClients clients, String topic, int partition, String... values) {
        try (var producer = clients.producer()) {
            for (var value : values) {
                var _ = producer.send(new ProducerRecord<>(topic, partition, "key", value));
            }
        }
    }

    private static void onRequest(
            String line, InProcessNodes nodes, KafkaProducer<String, String> payer) {
        var commands = nodes.commands();
        if (line.startsWith("moldau ")) {
            commands.run(line.substring("moldau ".length()));
        } else if (line.equals("recreate notes")) {
            commands.run("topics delete notes");
            nodes.clients().createTopic("notes", 1);
            send(nodes.clients(), "notes", 0, "successor");
        } else if (line.equals("compact prices")) {
            commands.run("configs set topic prices segment.ms=1 max.compaction.lag.ms=1");
        } else if (line.equals("begin a transaction")) {
            payer.initTransactions();
            payer.beginTransaction();
            var _ = payer.send(new ProducerRecord<>("payments", "unpaid"));
            payer.flush();
        } else if (line.equals("abort the transaction")) {
            payer.abortTransaction();
        }
    }
}
