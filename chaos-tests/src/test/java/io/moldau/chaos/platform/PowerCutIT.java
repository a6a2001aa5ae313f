package io.moldau.chaos.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.testing.Tier;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Cuts the power of a virtual machine while a client writes to its node.
@Tag(Tier.NIGHT)
class PowerCutIT {
    private static final String SYNCED = "synced";
    private static final String CACHED = "cached";
    private static final TopicPartition COMMITTED = new TopicPartition(SYNCED, 0);
    private static final int ROUNDS_BEFORE_CUT = 200;

    /// The number of rounds whose two records and commit were acknowledged.
    private final AtomicInteger rounds = new AtomicInteger();

    @Test
    void recordsAndCommitsSurviveAndACachedTopicLosesOnlyItsEnd() throws Exception {
        try (var machine = new VirtualMachine("power-cut")) {
            var clients = new PatientClients(Map.of("bootstrap.servers", machine.bootstrap()));
            machine.boot();
            clients.createTopic(SYNCED, Map.of());
            clients.createTopic(CACHED, Map.of("write.caching", "true"));

            cutPowerUnderLoad(machine, clients);
            machine.boot();

            var synced = clients.readAll(SYNCED);
            var cached = clients.readAll(CACHED);
            System.out.printf(
                    "%s rounds were acknowledged; %s synced and %s cached records remain%n",
                    rounds, synced.size(), cached.size());
            assertThat(synced)
                    .hasSizeGreaterThanOrEqualTo(rounds.get())
                    .isEqualTo(values(synced.size()));
            assertThat(cached)
                    .as("the records without a sync, some of which a real power cut loses")
                    .hasSizeLessThan(rounds.get())
                    .isEqualTo(values(cached.size()));
            try (var consumer = clients.consumer();
                    var producer = clients.producer("none")) {
                assertThat(consumer.committed(Set.of(COMMITTED)).get(COMMITTED).offset())
                        .isBetween((long) rounds.get(), (long) synced.size());
                assertThat(producer.send(new ProducerRecord<>(CACHED, "next")).get().offset())
                        .isEqualTo(cached.size());
            }
        }
    }

    private void cutPowerUnderLoad(VirtualMachine machine, PatientClients clients)
            throws Exception {
        try (var executor = Executors.newSingleThreadExecutor()) {
            var load = executor.submit(() -> writeUntilInterrupted(clients));
            try {
                await().atMost(Emulation.TIMEOUT)
                        .until(() -> load.isDone() || rounds.get() >= ROUNDS_BEFORE_CUT);
                if (load.isDone()) {
                    load.get();
                }
                machine.cutPower();
            } finally {
                executor.shutdownNow();
            }
        }
    }

    /// The clients end without a retry, which would repeat a lost write after the next boot.
    private Void writeUntilInterrupted(PatientClients clients) throws Exception {
        var producer = clients.producer("none");
        var consumer = clients.consumer();
        try {
            while (true) {
                int round = rounds.get();
                producer.send(new ProducerRecord<>(CACHED, value(round))).get();
                producer.send(new ProducerRecord<>(SYNCED, value(round))).get();
                consumer.commitSync(Map.of(COMMITTED, new OffsetAndMetadata(round + 1)));
                rounds.incrementAndGet();
            }
        } finally {
            var _ = Thread.interrupted();
            producer.close(Duration.ZERO);
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    private static List<String> values(int count) {
        return IntStream.range(0, count).mapToObj(PowerCutIT::value).toList();
    }

    private static String value(int round) {
        return (round + " ").repeat(200);
    }
}
