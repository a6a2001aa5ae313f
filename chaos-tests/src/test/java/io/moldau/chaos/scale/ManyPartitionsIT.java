package io.moldau.chaos.scale;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs thousands of partitions on one node, and hundreds under a low file descriptor limit. The
/// default is a short run; use `-Dmoldau.partitions=10000` for the full measurement.
@Tag(Tier.NIGHT)
class ManyPartitionsIT {
    private static final int PARTITIONS = Integer.getInteger("moldau.partitions", 1_000);
    private static final int PARTITIONS_PER_TOPIC = 100;
    private static final int FILE_LIMIT = 256;
    private static final int PARTITIONS_UNDER_FILE_LIMIT = 500;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Duration POLL = Duration.ofMillis(200);

    @Test
    void servesAllPartitionsBeforeAndAfterARestart() throws Exception {
        try (var broker = AcceptanceSupport.startBroker("many-partitions")) {
            printStats("idle", 0, broker);
            fill(broker, PARTITIONS);
            assertThat(broker.stop()).isZero();
            long startNanos = System.nanoTime();
            long servedMs = broker.start().toMillis();
            try (var admin = admin(broker)) {
                await("all partitions have a leader again")
                        .atMost(TIMEOUT)
                        .ignoreExceptions()
                        .until(() -> allHaveEndOffset(admin, PARTITIONS, 1));
            }
            printStats(
                    "restarted (first response in %s ms), all leaders elected".formatted(servedMs),
                    startNanos,
                    broker);
            assertThat(read(broker, PARTITIONS)).hasSize(PARTITIONS);
            printStats("read one record per partition", startNanos, broker);
        }
    }

    @Test
    void worksUnderALowFileDescriptorLimit() throws Exception {
        var launch =
                AcceptanceSupport.launch("few-files")
                        .withOverrides("num.io.threads=1")
                        .withPrefix(
                                "bash",
                                "-c",
                                "ulimit -n " + FILE_LIMIT + "; exec \"$@\"",
                                "limited");
        try (var broker = BrokerProcess.start(launch)) {
            fill(broker, PARTITIONS_UNDER_FILE_LIMIT);
            assertThat(read(broker, PARTITIONS_UNDER_FILE_LIMIT))
                    .hasSize(PARTITIONS_UNDER_FILE_LIMIT);
            assertThat(broker.stats().openFiles()).isLessThanOrEqualTo(FILE_LIMIT);
            broker.kill();
            broker.start();
            assertThat(read(broker, PARTITIONS_UNDER_FILE_LIMIT))
                    .hasSize(PARTITIONS_UNDER_FILE_LIMIT);
            printStats("read again after kill -9", 0, broker);
        }
    }

    /// Creates the partitions, waits until they have a leader, and writes one record to each.
    private static void fill(BrokerProcess broker, int partitions) throws Exception {
        long startNanos = System.nanoTime();
        try (var admin = admin(broker)) {
            for (int topic = 0; topic < partitions / PARTITIONS_PER_TOPIC; topic++) {
                admin.createTopics(
                                List.of(
                                        new NewTopic(
                                                topicName(topic), PARTITIONS_PER_TOPIC, (short) 1)))
                        .all()
                        .get();
            }
            printStats("created", startNanos, broker);
            await("all partitions have a leader")
                    .atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> allHaveEndOffset(admin, partitions, 0));
            printStats("all leaders elected", startNanos, broker);
        }
        produce(broker, partitions);
        printStats("wrote one record per partition", startNanos, broker);
    }

    private static void produce(BrokerProcess broker, int partitions) throws Exception {
        try (var producer = TestClients.of(broker.bootstrap()).producer()) {
            var sends = new ArrayList<Future<?>>();
            for (var tp : topicPartitions(partitions)) {
                sends.add(
                        producer.send(
                                new ProducerRecord<>(
                                        tp.topic(), tp.partition(), "k", tp.toString())));
            }
            producer.flush();
            for (var send : sends) {
                send.get();
            }
        }
    }

    private static List<String> read(BrokerProcess broker, int partitions) {
        try (var consumer =
                TestClients.of(broker.bootstrap())
                        .with("auto.offset.reset", "earliest")
                        .consumer()) {
            consumer.assign(topicPartitions(partitions));
            var values = new ArrayList<String>();
            await("all records")
                    .atMost(TIMEOUT)
                    .pollInSameThread()
                    .until(() -> {
                        consumer.poll(POLL).forEach(record -> values.add(record.value()));
                        return values.size() >= partitions;
                    });
            return values;
        }
    }

    private static boolean allHaveEndOffset(Admin admin, int partitions, long endOffset)
            throws ExecutionException, InterruptedException {
        var queries = new HashMap<TopicPartition, OffsetSpec>();
        topicPartitions(partitions).forEach(tp -> queries.put(tp, OffsetSpec.latest()));
        return admin.listOffsets(queries).all().get().values().stream()
                .mapToLong(ListOffsetsResultInfo::offset)
                .allMatch(end -> end == endOffset);
    }

    private static List<TopicPartition> topicPartitions(int partitions) {
        var all = new ArrayList<TopicPartition>(partitions);
        for (int i = 0; i < partitions; i++) {
            all.add(
                    new TopicPartition(
                            topicName(i / PARTITIONS_PER_TOPIC), i % PARTITIONS_PER_TOPIC));
        }
        return all;
    }

    private static String topicName(int topic) {
        return "many-" + topic;
    }

    private static Admin admin(BrokerProcess broker) {
        return TestClients.of(broker.bootstrap()).with("default.api.timeout.ms", "300000").admin();
    }

    private static void printStats(String step, long startNanos, BrokerProcess broker) {
        var elapsed =
                startNanos == 0
                        ? ""
                        : " after "
                                + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos)
                                + " ms";
        System.out.printf("%s%s: %s%n", step, elapsed, broker.stats());
    }
}
