package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.client.ClusterClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The first batches of idempotent producers in an empty partition.
class FirstBatchTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir static Path data;
    private static InProcessNodes nodes;
    private static ClusterClient client;

    @BeforeAll
    static void start() {
        nodes = TestNodes.standalone(data);
        client = new ClusterClient(nodes.clients().settings());
    }

    @AfterAll
    static void stop() {
        client.close();
        nodes.close();
    }

    private static Errors produce(String topic, long producerId, int sequence) throws IOException {
        var records =
                MemoryRecords.withIdempotentRecords(
                        Compression.NONE,
                        producerId,
                        (short) 0,
                        sequence,
                        new SimpleRecord(
                                System.currentTimeMillis(),
                                null,
                                (producerId + "-" + sequence).getBytes(StandardCharsets.UTF_8)));
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
        request.topicData()
                .add(
                        new ProduceRequestData.TopicProduceData()
                                .setName(topic)
                                .setPartitionData(
                                        List.of(
                                                new ProduceRequestData.PartitionProduceData()
                                                        .setRecords(records))));
        var response = client.send(client.anyBroker(), request, 12, ProduceResponseData.class);
        return Errors.forCode(
                response.responses().iterator().next().partitionResponses().getFirst().errorCode());
    }

    @Test
    void laterBatchesDoNotOvertakeAFirstOneThatIsRetried() throws Exception {
        nodes.clients().createTopic("new", 1);

        var early = List.of(produce("new", 7, 1), produce("new", 8, 0), produce("new", 7, 2));
        var retried = List.of(produce("new", 7, 0), produce("new", 7, 1), produce("new", 7, 2));

        assertThat(early)
                .containsExactly(
                        Errors.LEADER_NOT_AVAILABLE, Errors.NONE, Errors.LEADER_NOT_AVAILABLE);
        assertThat(retried).containsOnly(Errors.NONE);
        assertThat(nodes.clients().readValues("new", 0))
                .containsExactly("8-0", "7-0", "7-1", "7-2");
    }

    /// A deleted topic of the same name has acknowledged the batch of the late request.
    @Test
    void aLateRequestDoesNotStopTheProducer() throws Exception {
        nodes.clients().createTopic("late", 1);
        produce("late", 7, 3);

        var errors = new ArrayList<Errors>();
        for (int sequence : List.of(5, 6, 5, 6, 5, 6)) {
            errors.add(produce("late", 7, sequence));
        }

        assertThat(errors).endsWith(Errors.NONE, Errors.NONE);
        assertThat(nodes.clients().readValues("late", 0)).containsExactly("7-5", "7-6");
    }

    @Test
    void manyRunningProducersAllContinueInAnEmptyPartition() throws Exception {
        nodes.clients().createTopic("many", 1);
        for (int producer = 0; producer < 200; producer++) {
            produce("many", producer, 5);
        }

        for (int producer = 0; producer < 200; producer++) {
            assertThat(produce("many", producer, 5)).isEqualTo(Errors.NONE);
        }
    }

    @Test
    void aRunningProducerContinuesInARecreatedTopic() throws Exception {
        nodes.clients().createTopic("again", 1);
        try (var producer = nodes.clients().with("batch.size", 1).producer();
                var admin = nodes.clients().admin()) {
            producer.send(new ProducerRecord<>("again", "old")).get();
            admin.deleteTopics(List.of("again")).all().get();
            nodes.clients().createTopic("again", 1);

            var sent =
                    Stream.of("a", "b", "c")
                            .map(value -> producer.send(new ProducerRecord<>("again", value)))
                            .toList();

            assertThat(sent).allSatisfy(each -> assertThat(each).succeedsWithin(TIMEOUT));
            assertThat(nodes.clients().readValues("again", 0)).containsExactly("a", "b", "c");
        }
    }
}
