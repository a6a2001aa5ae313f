package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.moldau.env.MemoryUse;
import io.moldau.testing.LiveHeap;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The limits in bytes on the state of real nodes.
class StateHeapTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir Path directory;
    private final InProcessNodes nodes = new InProcessNodes();

    @AfterEach
    void stop() {
        nodes.close();
    }

    private void start(int count, Map<String, String> ofLastNode) throws Exception {
        nodes.startAll(
                count,
                number -> {
                    var settings = new HashMap<>(nodes.joinSettings(number, count));
                    settings.put("node.id", String.valueOf(number));
                    settings.put("log.dir", directory.resolve("data" + number).toString());
                    settings.put("listeners", "PLAINTEXT://127.0.0.1:0");
                    settings.put("admin.listen", "");
                    settings.putAll(number == count ? ofLastNode : Map.of());
                    return settings;
                });
        await().atMost(TIMEOUT).until(() -> nodes.areReady(count));
    }

    private Map<String, Object> client() {
        return Map.of(
                "bootstrap.servers", "127.0.0.1:" + nodes.node(1).listeners().getFirst().port());
    }

    private void create(NewTopic topic) throws Exception {
        try (var admin = Admin.create(client())) {
            admin.createTopics(List.of(topic)).all().get();
        }
    }

    private void produce(String topic, int partitions) throws Exception {
        produce(topic, partitions, Integer.MAX_VALUE);
    }

    private void produce(String topic, int partitions, int retries) throws Exception {
        var settings = new HashMap<>(client());
        settings.put("retries", retries);
        settings.put("batch.size", 0); // The client's buffers are in the same heap.
        try (var producer = TestClients.of(settings).producer()) {
            for (int i = 1; i < partitions; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, i, "k", "v"));
            }
            producer.send(new ProducerRecord<>(topic, 0, "k", "v")).get();
        }
    }

    @Test
    void theLimitsOfAFollowerApplyOnTheOtherNodes() throws Exception {
        start(
                2,
                Map.of(
                        "max.metadata.bytes.per.node",
                        "500000",
                        "max.producer.state.bytes.per.node",
                        "1"));
        create(new NewTopic("replicated", Map.of(0, List.of(1, 2))));

        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(catchThrowable(() -> produce("replicated", 1, 1)))
                                .hasCauseInstanceOf(NotEnoughReplicasException.class)
                                .hasMessageContaining(
                                        "node 2 has no memory for a new producer id"));

        var attempts = new AtomicInteger();
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        catchThrowable(() ->
                                                create(
                                                        new NewTopic(
                                                                "large"
                                                                        + attempts
                                                                                .incrementAndGet(),
                                                                200,
                                                                (short) 2))))
                                .hasCauseInstanceOf(PolicyViolationException.class)
                                .hasMessageContaining("Node 2 has no memory"));
    }

    /// Needs a new JVM: what earlier tests still hold could be freed between the two measurements.
    @Test
    @Tag(Tier.FULL)
    @Tag("alone")
    void aReplicaIsCountedWithAboutItsHeap() throws Exception {
        start(1, Map.of());
        create(new NewTopic("first", 100, (short) 1));
        produce("first", 100);
        long heapBefore = LiveHeap.bytes();
        long countedBefore = countedBytes();

        create(new NewTopic("second", 1_000, (short) 1));
        produce("second", 1_000);

        long heapBytes = LiveHeap.bytes() - heapBefore;
        assertThat(countedBytes() - countedBefore).isBetween(heapBytes / 3, heapBytes * 3);
    }

    private long countedBytes() {
        var memory = nodes.node(1).memory();
        return memory.account(MemoryUse.METADATA).usedBytes()
                + memory.account(MemoryUse.PRODUCER_STATE).usedBytes();
    }
}
