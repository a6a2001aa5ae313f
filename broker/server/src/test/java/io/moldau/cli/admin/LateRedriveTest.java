package io.moldau.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.errorprone.annotations.FormatMethod;
import io.moldau.broker.admin.model.DeadLetterModel.RedriveRequest;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.CommandResult;
import io.moldau.cli.common.ExitStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A redrive that continues after the partition has forgotten the producer of the interrupted run.
class LateRedriveTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String LARGE =
            new Random(1).longs(500).mapToObj(Long::toHexString).collect(Collectors.joining());

    @TempDir static Path directory;
    private static InProcessNodes node;
    private static Admin admin;

    @BeforeAll
    static void start() {
        node =
                TestNodes.withApi(
                        directory,
                        1,
                        Map.of(
                                "producer.id.expiration.ms", "1",
                                "producer.id.expiration.check.interval.ms", "50",
                                "log.retention.check.interval.ms", "50",
                                "log.cleaner.backoff.ms", "50",
                                "group.share.min.heartbeat.interval.ms", "100",
                                "group.share.heartbeat.interval.ms", "100"));
        admin = node.clients().admin();
    }

    @AfterAll
    static void stop() {
        admin.close(Duration.ZERO);
        node.close();
    }

    @FormatMethod
    private static CommandResult run(String line, Object... arguments) {
        return CommandResult.of(line.formatted(arguments) + " -b " + node.bootstrap());
    }

    private static List<String> valuesOf(String topic, long from) {
        return node.commands()
                .run("consume %s -o %s -e -X fetch.max.wait.ms=10".formatted(topic, from));
    }

    private static void produce(String topic, String key, String value) {
        try (var producer = node.clients().with("enable.idempotence", false).producer()) {
            var _ = producer.send(new ProducerRecord<>(topic, key, value));
        }
    }

    /// Leaves a run that has sent the first of two records, to offset 2.
    private static void interrupt(String name) {
        run("topics create %s -p 1", name).assertSuccess();
        run("topics create dlq.%s -p 1 -c errors.deadletterqueue.group.enable=true", name)
                .assertSuccess();
        run(
                        "configs set group %s share.auto.offset.reset=earliest errors.deadletterqueue.topic.name=dlq.%1$s errors.deadletterqueue.copy.record.enable=true",
                        name)
                .assertSuccess();
        produce(name, "a", "small");
        produce(name, "b", LARGE);
        var settings = Map.of("group.id", name, "share.acknowledgement.mode", "explicit");
        try (var consumer = node.clients().with(settings).shareConsumer()) {
            consumer.subscribe(List.of(name));
            await().atMost(TIMEOUT)
                    .pollInSameThread()
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(50))
                                .forEach(
                                        each -> consumer.acknowledge(each, AcknowledgeType.REJECT));
                        consumer.commitSync();
                        return valuesOf("dlq." + name, 0).size() == 2;
                    });
        }
        run("topics alter %s -c max.message.bytes=1000", name).assertSuccess();
        assertThat(run("groups redrive %s --execute", name).text()).contains("max.message.bytes");
        run("topics alter %s -c max.message.bytes=100000", name).assertSuccess();
        var partition = new TopicPartition(name, 0);
        await().atMost(TIMEOUT)
                .until(() ->
                        admin.describeProducers(List.of(partition))
                                .partitionResult(partition)
                                .get()
                                .activeProducers()
                                .isEmpty());
    }

    @Test
    void continuesIfTheLogShowsWhatHasArrived() {
        interrupt("intact");

        run("groups redrive intact --execute").assertSuccess();

        assertThat(valuesOf("intact", 2)).containsExactly("small", LARGE);
    }

    @Test
    void refusesIfThoseOffsetsWereDeleted() {
        interrupt("deleted");
        run("topics empty deleted --execute").assertSuccess();

        var result = run("groups redrive deleted --execute");
        var response =
                node.api(1)
                        .withToken()
                        .send(ApiRoutes.REDRIVE, new RedriveRequest("deleted", null));

        assertThat(valuesOf("deleted", 3)).isEmpty();
        assertThat(result.status()).isEqualTo(ExitStatus.FAILURE);
        assertThat(result.text()).contains("2 records", "--unconfirmed send", "--unconfirmed skip");
        assertThat(response.code()).isEqualTo("REDRIVE_UNCONFIRMED");
        run("groups redrive deleted --execute --unconfirmed send").assertSuccess();
        assertThat(valuesOf("deleted", 3)).containsExactly("small", LARGE);
    }

    @Test
    void refusesIfCompactionHasRemovedTheBatch() {
        interrupt("compacted");
        produce("compacted", "a", "newer");
        run("topics alter compacted --yes -c cleanup.policy=compact -c segment.ms=1 -c min.cleanable.dirty.ratio=0 -c max.compaction.lag.ms=1")
                .assertSuccess();
        await().atMost(TIMEOUT).until(() -> valuesOf("compacted", 2).equals(List.of("newer")));

        var result = run("groups redrive compacted --execute");

        assertThat(valuesOf("compacted", 4)).isEmpty();
        assertThat(result.status()).isEqualTo(ExitStatus.FAILURE);
        assertThat(run("groups redrive compacted --execute --unconfirmed skip").assertSuccess())
                .contains("Skipped 2 records");
        run("groups redrive compacted --execute").assertSuccess();
        assertThat(valuesOf("compacted", 4)).isEmpty();
    }
}
