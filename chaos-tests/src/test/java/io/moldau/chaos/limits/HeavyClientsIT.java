package io.moldau.chaos.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.env.TestCertificateAuthority;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.net.ssl.SSLSocketFactory;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs heavy but ordinary clients against a node with the default memory of the Helm chart.
class HeavyClientsIT {
    private static final int TIMEOUT_MS = 60_000;
    private static final String TOPIC = "heavy";

    private final List<Socket> sockets = new ArrayList<>();
    private BrokerProcess broker;
    private SSLSocketFactory tls;
    private int tlsPort;

    @SuppressWarnings("ArrayRecordComponent") // Never compared or modified.
    private record Request(RequestHeader header, byte[] frame) {
        static Request of(ApiMessage data, int version) {
            var header = new RequestHeader(ApiKeys.forId(data.apiKey()), (short) version, "it", 1);
            var body =
                    RequestUtils.serialize(
                            header.data(), header.headerVersion(), data, (short) version);
            var frame = ByteBuffer.allocate(Integer.BYTES + body.remaining());
            return new Request(header, frame.putInt(body.remaining()).put(body).array());
        }

        Socket sendTo(Socket socket) throws IOException {
            socket.getOutputStream().write(frame);
            return socket;
        }

        AbstractResponse receiveFrom(Socket socket) throws IOException {
            var in = new DataInputStream(socket.getInputStream());
            var bytes = new byte[in.readInt()];
            in.readFully(bytes);
            var response = AbstractResponse.parseResponse(ByteBuffer.wrap(bytes), header);
            assertThat(response.errorCounts().keySet()).isSubsetOf(Errors.NONE);
            return response;
        }

        AbstractResponse call(Socket socket) throws IOException {
            return receiveFrom(sendTo(socket));
        }
    }

    @BeforeEach
    void startNode(@TempDir Path directory) throws Exception {
        var authority = new TestCertificateAuthority(directory);
        tls = authority.sslContext().getSocketFactory();
        tlsPort = AcceptanceSupport.freePort();
        var memory = "-Xmx512m -XX:MaxDirectMemorySize=256m -XX:TieredStopAtLevel=1";
        broker =
                BrokerProcess.start(
                        AcceptanceSupport.launch("heavy-clients")
                                .withEnvironment(Map.of("MOLDAU_JVM_OPTS", memory))
                                .withSecondListener("SSL://127.0.0.1:" + tlsPort)
                                .withOverrides(
                                        "ssl.keystore.type=PEM",
                                        "ssl.keystore.location=" + authority.pem("node")));
    }

    @AfterEach
    void nodeHasNotFailed() throws IOException {
        try (var node = broker) {
            for (var socket : sockets) {
                socket.close();
            }
            assertThat(node.logText().lines())
                    .filteredOn(line -> line.matches(".*(OutOfMemory|ReferenceCount| ERROR ).*"))
                    .isEmpty();
            assertThat(node.isAlive()).isTrue();
            node.kill();
        }
    }

    private Socket connect(int port) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(TIMEOUT_MS);
        sockets.add(socket);
        return socket;
    }

    private Socket connect() throws IOException {
        return connect(broker.port());
    }

    private static Request produce(int partitions, int bytes) {
        var records =
                MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[bytes]));
        var topic = new ProduceRequestData.TopicProduceData().setName(TOPIC);
        for (int i = 0; i < partitions; i++) {
            topic.partitionData()
                    .add(
                            new ProduceRequestData.PartitionProduceData()
                                    .setIndex(i)
                                    .setRecords(records));
        }
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
        request.topicData().add(topic);
        return Request.of(request, 9);
    }

    private static Request fetch(int partitions) {
        var topic = new FetchRequestData.FetchTopic().setTopic(TOPIC);
        IntStream.range(0, partitions)
                .mapToObj(i -> new FetchRequestData.FetchPartition().setPartition(i))
                .forEach(each -> topic.partitions().add(each.setPartitionMaxBytes(1 << 20)));
        return Request.of(
                new FetchRequestData()
                        .setMaxWaitMs(500)
                        .setMinBytes(1)
                        .setMaxBytes(50 << 20)
                        .setTopics(List.of(topic)),
                12);
    }

    private void fill(int partitions, int bytesEach) throws Exception {
        try (var admin = TestClients.of(broker.bootstrap()).admin()) {
            admin.createTopics(List.of(new NewTopic(TOPIC, partitions, (short) 1))).all().get();
        }
        produce(partitions, bytesEach).call(connect());
    }

    private static void assertHasRecords(AbstractResponse response) {
        assertThat(((FetchResponse) response).data().responses().getFirst().partitions())
                .anyMatch(partition -> FetchResponse.recordsSize(partition) > 0);
    }

    @ParameterizedTest(name = "{0} fetches of {1} x {2} bytes")
    @CsvSource({"40, 1000, 15000", "100, 300, 30000"})
    @Tag(Tier.FULL)
    void unreadResponsesDoNotStopOtherClients(int clients, int partitions, int bytes)
            throws Exception {
        fill(partitions, bytes);
        var fetch = fetch(partitions);
        var paused = new ArrayList<Socket>();
        for (int i = 0; i < clients; i++) {
            paused.add(connect());
        }
        for (var socket : paused) {
            fetch.sendTo(socket);
        }

        produce(1, 900_000).call(connect());
        assertHasRecords(fetch.call(connect()));

        for (var socket : paused) {
            assertHasRecords(fetch.receiveFrom(socket));
        }
    }

    @Test
    @Tag(Tier.FULL)
    void slowUploadsDoNotDelayOtherClients() throws Exception {
        fill(1, 1);
        var upload = produce(1, 900_000);
        var uploaded = new CountDownLatch(120);
        var uploaders = new ArrayList<Socket>();
        try (var links = Executors.newScheduledThreadPool(4)) {
            for (int i = 0; i < 120; i++) {
                uploaders.add(connect());
                var piece = uploadOf(uploaders.getLast(), upload.frame(), uploaded);
                var _ = links.scheduleAtFixedRate(piece, 0, 200, TimeUnit.MILLISECONDS);
            }
            var other = connect();
            other.setSoTimeout(5_000);
            while (!uploaded.await(500, TimeUnit.MILLISECONDS)) {
                Request.of(new ApiVersionsRequestData(), 2).call(other);
                produce(1, 200_000).call(other);
            }
        }

        for (var socket : uploaders) {
            upload.receiveFrom(socket);
        }
    }

    /// Returns a task that sends the next 8 KB of `frame`.
    private static Runnable uploadOf(Socket socket, byte[] frame, CountDownLatch uploaded) {
        var rest = ByteBuffer.wrap(frame);
        return () -> {
            var piece = new byte[Math.min(8_000, rest.remaining())];
            rest.get(piece);
            try {
                socket.getOutputStream().write(piece);
            } catch (IOException e) {
                uploaded.countDown();
                throw new UncheckedIOException(e);
            }
            if (piece.length > 0 && !rest.hasRemaining()) {
                uploaded.countDown();
            }
        };
    }

    @Test
    void tlsConsumersMayDisconnectDuringAResponse() throws Exception {
        fill(20, 900_000);
        for (int i = 0; i < 10; i++) {
            try (var plain = connect(tlsPort)) {
                var consumer = tls.createSocket(plain, "127.0.0.1", tlsPort, false);
                fetch(20).sendTo(consumer).getInputStream().skipNBytes(100_000L * i + 1);
            }
        }

        assertHasRecords(fetch(20).call(connect()));
    }
}
