package io.moldau.chaos.link;

import static io.moldau.chaos.link.LinkedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.javaclient.JavaClient;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Kills a primary under transactions, and promotes its standby.
@Tag(Tier.FULL)
class WholeTransactionsIT {
    private static final String SHORT_SESSIONS = "group.min.session.timeout.ms=1000";
    private static final List<String> TOPICS = List.of("left", "right");

    @TempDir Path directory;

    private final List<Thread> clients = new ArrayList<>();
    private final List<Process> applications = new ArrayList<>();
    private BrokerProcess primaryNode;
    private BrokerProcess standbyNode;
    private LinkedCluster primary;
    private LinkedCluster standby;

    @BeforeEach
    void start() {
        primaryNode = AcceptanceSupport.startBroker("whole-primary", SHORT_SESSIONS);
        standbyNode = AcceptanceSupport.startBroker("whole-standby", SHORT_SESSIONS);
        primary = new LinkedCluster(primaryNode.bootstrap());
        standby = new LinkedCluster(standbyNode.bootstrap());
        standby.run("link create dr --standby --from " + primary.bootstrap());
    }

    @AfterEach
    void stop() throws InterruptedException {
        stopClients();
        standbyNode.close();
        primaryNode.close();
    }

    private void stopClients() throws InterruptedException {
        for (var application : applications) {
            application.destroyForcibly().waitFor();
        }
        clients.forEach(Thread::interrupt);
        for (var client : clients) {
            client.join();
        }
    }

    @Test
    void transactionsOfBothVersionsAreWholeWithTheirOffsetsDespiteAKillDuringThePromotion()
            throws Exception {
        TOPICS.forEach(topic -> primary.run("topics create %s -p 1".formatted(topic)));
        var committed = new HashMap<String, AtomicLong>();
        for (var id : List.of("v1-a", "v1-b", "v2-a", "v2-b")) {
            var count = new AtomicLong();
            committed.put(id, count);
            clients.add(Thread.ofPlatform().start(() -> transact(id, count)));
        }
        eventually().until(() -> committed.values().stream().allMatch(count -> count.get() > 20));
        var atCut = new HashMap<String, Long>();
        committed.forEach((id, count) -> atCut.put(id, count.get()));
        standby.run("link status dr --wait");
        standby.run("link verify dr --accept transactions");

        primaryNode.kill();
        stopClients();
        standby.attempt("link promote dr --force --timeout 0.2");
        standbyNode.kill();
        standbyNode.start();
        var output = standby.run("link promote dr --force");

        assertThat(output).contains("Saved ", "has not responded");
        for (var id : committed.keySet()) {
            long count = standby.committed(id, "left");
            assertThat(count).as(id).isGreaterThanOrEqualTo(atCut.get(id));
            for (var topic : TOPICS) {
                assertThat(standby.read(topic))
                        .filteredOn(record -> record.key().equals(id))
                        .extracting(record -> Long.parseLong(record.value()))
                        .as("%s in %s", id, topic)
                        .isEqualTo(LongStream.rangeClosed(1, count).boxed().toList());
            }
        }
    }

    /// Writes 1, 2, 3 and so on to each topic and as an offset, and aborts some attempts.
    private void transact(String id, AtomicLong committed) {
        var settings = TestClients.of(primary.bootstrap()).with("retry.backoff.ms", "10");
        var producer = settings.with("transactional.id", id).producer();
        try (var consumer = settings.with("group.id", id).consumer()) {
            if (id.startsWith("v1")) {
                JavaClient.useTransactionVersion1(producer);
            }
            producer.initTransactions();
            for (long attempt = 1; ; attempt++) {
                long next = committed.get() + 1;
                producer.beginTransaction();
                for (var topic : TOPICS) {
                    var _ = producer.send(new ProducerRecord<>(topic, 0, id, Long.toString(next)));
                }
                producer.sendOffsetsToTransaction(
                        Map.of(new TopicPartition("left", 0), new OffsetAndMetadata(next)),
                        consumer.groupMetadata());
                if (attempt % 5 == 0) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                    committed.set(next);
                }
            }
        } catch (KafkaException | IllegalStateException _) {
            // The primary was killed.
        } finally {
            Thread.interrupted();
            producer.close(Duration.ZERO);
        }
    }

    @Test
    void streamsCountStaysExact() throws Exception {
        primary.run("topics create in -p 3");
        primary.run("topics create out -p 3");
        clients.add(Thread.ofPlatform().start(this::produceInput));
        startStreams(primary);
        eventually().until(() -> primary.read("out").size() > 500);
        standby.run("link status dr --wait");
        int before = primary.read("out").size();
        eventually().until(() -> primary.read("out").size() > before + 500);

        primaryNode.kill();
        stopClients();
        assertThat(standby.run("link promote dr --force")).contains("Saved ");
        startStreams(standby);

        int input = standby.read("in").size();
        assertThat(input).isGreaterThan(before);
        eventually()
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> standby.read("out").size() >= input);
        var counts = new HashMap<String, Long>();
        var output = standby.read("out");
        for (var record : output) {
            assertThat(Long.parseLong(record.value()))
                    .as(record.key())
                    .isEqualTo(counts.merge(record.key(), 1L, Long::sum));
        }
        assertThat(output).hasSize(input);
    }

    private void produceInput() {
        var producer = primary.producer("linger.ms", "2");
        try {
            for (int i = 0; ; i++) {
                var _ = producer.send(new ProducerRecord<>("in", "key " + i % 20, "value"));
                if (i % 2 == 0) {
                    producer.send(new ProducerRecord<>("in", "other " + i % 7, "value")).get();
                }
            }
        } catch (Exception _) {
            // The primary was killed.
        } finally {
            Thread.interrupted();
            producer.close(Duration.ZERO);
        }
    }

    private void startStreams(LinkedCluster cluster) throws IOException {
        applications.add(RegroupingStreamsProcess.start(cluster, directory));
    }
}
