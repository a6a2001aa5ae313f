package io.moldau.chaos.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.TestClients;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// Sends random bytes, wrong frame sizes and truncated requests to a broker process, and leaves
/// connections idle. The broker must keep serving, and its memory and open files must stay bounded.
///
/// `-Dmoldau.bad.inputs` (20000) sets the number of inputs, and `-Dmoldau.bad.seed` replays a run.
@EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
class BadInputIT {
    private static final int INPUTS = Integer.getInteger("moldau.bad.inputs", 20_000);
    private static final long SEED = Long.getLong("moldau.bad.seed", 1);
    private static final int IDLE_CONNECTIONS = 200;
    private static final long GROWTH_MAX = 256L << 20;
    private static final int FILES_GROWTH_MAX = 40;
    private static final int READ_TIMEOUT_MS = 10_000;
    private static final int PER_CONNECTION = 4;
    private static final String TOPIC = "untouched";

    private int closedByBroker;

    @Test
    void brokerKeepsServingWithBoundedResources() throws Exception {
        System.out.printf("%s bad inputs, -Dmoldau.bad.seed=%s%n", INPUTS, SEED);
        try (var broker = AcceptanceSupport.startBroker("bad-input")) {
            TestClients.of(broker.bootstrap()).createTopic(TOPIC, 1);
            produce(broker, "before");
            var input = new BadInput(new Random(SEED), TOPIC);
            send(broker, input, INPUTS / 10); // Warm-up: class loading and pools are not growth.
            var before = broker.stats();
            send(broker, input, INPUTS);
            openIdleConnections(broker);
            var after = broker.stats();
            System.out.printf(
                    "before: %s%nafter:  %s%nclosed by the broker: %s%n",
                    before, after, closedByBroker);

            assertThat(broker.isAlive()).isTrue();
            assertThat(after.residentBytes() - before.residentBytes())
                    .as("growth")
                    .isLessThan(GROWTH_MAX);
            await("the broker closes the connections")
                    .atMost(Duration.ofSeconds(30))
                    .until(() ->
                            broker.stats().openFiles() - before.openFiles() < FILES_GROWTH_MAX);
            produce(broker, "after");
            assertThat(read(broker).getFirst()).isEqualTo("before");
            assertThat(read(broker).getLast()).isEqualTo("after");
            assertThat(read(broker))
                    .as("no corrupt record was stored")
                    .containsOnly("before", "strange", "after");
        }
    }

    /// Sends `count` inputs, several per connection, and reads the responses until the broker
    /// closes the connection.
    private void send(BrokerProcess broker, BadInput input, int count) throws IOException {
        for (int sent = 0; sent < count; sent += PER_CONNECTION) {
            try (var socket = new Socket(InetAddress.getLoopbackAddress(), broker.port())) {
                socket.setSoTimeout(READ_TIMEOUT_MS);
                for (int i = 0; i < PER_CONNECTION; i++) {
                    socket.getOutputStream().write(input.next());
                }
                socket.shutdownOutput();
                drain(socket.getInputStream());
            } catch (SocketException e) {
                closedByBroker++; // The broker may close the connection during a write.
            }
        }
    }

    private static void drain(InputStream responses) throws IOException {
        var ignored = new byte[64 << 10];
        while (responses.read(ignored) >= 0) {
            // Other tests check the responses to malformed input.
        }
    }

    /// Opens connections that send nothing or stop in the middle of a frame, and checks that a
    /// producer is still served.
    private static void openIdleConnections(BrokerProcess broker) throws Exception {
        var sockets = new ArrayList<Socket>();
        try {
            for (int i = 0; i < IDLE_CONNECTIONS; i++) {
                var socket = new Socket(InetAddress.getLoopbackAddress(), broker.port());
                sockets.add(socket);
                if (i % 2 == 0) {
                    socket.getOutputStream()
                            .write(new byte[] {0, 48, 0, 0, 0, 3}); // Declares 3 MiB.
                }
            }
            produce(broker, "after");
        } finally {
            for (var socket : sockets) {
                socket.close();
            }
        }
    }

    private static void produce(BrokerProcess broker, String value) throws Exception {
        try (var producer = TestClients.of(broker.bootstrap()).producer()) {
            producer.send(new ProducerRecord<>(TOPIC, value)).get();
        }
    }

    private static List<String> read(BrokerProcess broker) {
        return TestClients.of(broker.bootstrap()).readValues(TOPIC, 0);
    }
}
