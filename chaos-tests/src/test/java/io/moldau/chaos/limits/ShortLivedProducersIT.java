package io.moldau.chaos.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A node with the chart's memory receives one batch in each partition from many producers.
@Tag(Tier.FULL)
class ShortLivedProducersIT {
    private static final int PRODUCERS = 60_000;
    private static final int PARTITIONS = 20;
    private static final int IN_FLIGHT = 200;
    private static final short VERSION = 12;
    private static final RequestHeader HEADER =
            new RequestHeader(ApiKeys.PRODUCE, VERSION, "test", 1);

    @Test
    void allAreAcceptedAndRememberedAfterARestart() throws Exception {
        var launch =
                AcceptanceSupport.launch("short-lived-producers")
                        .withOverrides("num.io.threads=1")
                        .withEnvironment(
                                Map.of("KAFKA_HEAP_OPTS", "-Xmx512m -XX:MaxDirectMemorySize=256m"));
        try (var broker = BrokerProcess.start(launch)) {
            try (var admin = TestClients.of(broker.bootstrap()).admin()) {
                admin.createTopics(List.of(new NewTopic("orders", PARTITIONS, (short) 1)))
                        .all()
                        .get();
            }
            produce(launch.port(), 1);

            assertThat(broker.stop()).isZero();
            broker.start();

            produce(launch.port(), 1_000);
        }
    }

    /// Every `step`-th producer sends its first batch, whose offset is its id.
    private static void produce(int port, int step) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(120_000);
            await().pollInSameThread()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> {
                        send(socket, 0);
                        return receive(socket).errorCounts().keySet().equals(Set.of(Errors.NONE));
                    });
            for (int first = step; first < PRODUCERS; first += IN_FLIGHT * step) {
                int end = Math.min(PRODUCERS, first + IN_FLIGHT * step);
                for (int id = first; id < end; id += step) {
                    send(socket, id);
                }
                for (int id = first; id < end; id += step) {
                    for (var partition :
                            receive(socket)
                                    .data()
                                    .responses()
                                    .iterator()
                                    .next()
                                    .partitionResponses()) {
                        assertThat(partition.errorMessage()).isNull();
                        assertThat(partition.baseOffset()).isEqualTo(id);
                    }
                }
            }
        }
    }

    private static void send(Socket socket, long producerId) throws IOException {
        var records =
                MemoryRecords.withIdempotentRecords(
                        Compression.NONE,
                        producerId,
                        (short) 0,
                        0,
                        new SimpleRecord(System.currentTimeMillis(), new byte[1]));
        var partitions =
                IntStream.range(0, PARTITIONS)
                        .mapToObj(index ->
                                new PartitionProduceData().setIndex(index).setRecords(records))
                        .toList();
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
        request.topicData()
                .add(new TopicProduceData().setName("orders").setPartitionData(partitions));

        var frame = RequestUtils.serialize(HEADER.data(), HEADER.headerVersion(), request, VERSION);
        socket.getOutputStream()
                .write(
                        ByteBuffer.allocate(Integer.BYTES + frame.remaining())
                                .putInt(frame.remaining())
                                .put(frame)
                                .array());
    }

    private static ProduceResponse receive(Socket socket) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        return (ProduceResponse)
                AbstractResponse.parseResponse(
                        ByteBuffer.wrap(in.readNBytes(in.readInt())), HEADER);
    }
}
