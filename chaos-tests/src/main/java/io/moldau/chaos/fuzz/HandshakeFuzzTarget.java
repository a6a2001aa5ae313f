package io.moldau.chaos.fuzz;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.env.Clock;
import io.moldau.env.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;

/// Fuzzes the listeners of a broker that require a handshake: SASL, TLS and the inter-node port. No
/// input may prevent the broker from serving other clients.
final class HandshakeFuzzTarget implements FuzzTarget {
    private static final int RESPONSE_TIMEOUT_MS = 40;
    private static final int RESPONSE_BYTES_MAX = 4_096;
    private static final int INPUTS_PER_PROBE = 200;
    private static final int TLS_ALERT = 21;
    private static final int ALERT_DESCRIPTION_OFFSET = 6;

    /// The listener that an input is sent to. The first byte of the input selects it.
    private enum ListenerKind {
        LOGIN(0),
        TLS(1),
        NODE(2);

        private final int selector;

        ListenerKind(int selector) {
            this.selector = selector;
        }

        private static ListenerKind of(byte[] input) {
            return values()[Math.floorMod(input[0], values().length)];
        }
    }

    private final BrokerNode node;
    private final Map<ListenerKind, Integer> ports;
    private int inputs;

    private HandshakeFuzzTarget(BrokerNode node, int interNodePort) {
        this.node = node;
        this.ports =
                Map.of(
                        ListenerKind.LOGIN, node.listeners().get(1).port(),
                        ListenerKind.TLS, node.listeners().get(2).port(),
                        ListenerKind.NODE, interNodePort);
    }

    /// Starts a single-node broker.
    ///
    /// @param directory the directory for its data and its certificate
    static HandshakeFuzzTarget start(Path directory) throws IOException {
        Files.createDirectories(directory);
        int interNodePort = FreePorts.next();
        var settings = new HashMap<String, String>();
        settings.put("log.dirs", directory.resolve("data").toString());
        settings.put(
                "listeners",
                "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0");
        settings.put("ssl.keystore.type", "PEM");
        settings.put(
                "ssl.keystore.location",
                Files.writeString(directory.resolve("node.pem"), SelfSignedCertificate.pem())
                        .toString());
        settings.put("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256");
        settings.put(
                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required user_%s=\"%s\";"
                        .formatted(HandshakeInputs.USER, HandshakeInputs.PASSWORD));
        settings.put("connection.failed.authentication.delay.ms", "0");
        settings.put("cluster.listen", "127.0.0.1:" + interNodePort);
        settings.put("cluster.secret", "the river under the bridge");
        settings.put("admin.listen", "none");
        var node = BrokerNode.start(BrokerConfig.load(SettingSources.of(settings)), Clock.system());
        return new HandshakeFuzzTarget(node, interNodePort);
    }

    @Override
    public byte[] generate(Random random) {
        var handshakes = new HandshakeInputs(random);
        var listener = ListenerKind.values()[random.nextInt(ListenerKind.values().length)];
        return withSelector(
                listener,
                switch (listener) {
                    case LOGIN -> handshakes.sasl();
                    case TLS -> handshakes.tls();
                    case NODE -> handshakes.interNode();
                });
    }

    private static byte[] withSelector(ListenerKind listener, byte[] payload) {
        return ByteBuffer.allocate(1 + payload.length)
                .put((byte) listener.selector)
                .put(payload)
                .array();
    }

    @Override
    public byte[] mutate(byte[] input, Random random) {
        return withSelector(
                ListenerKind.of(input),
                ByteMutations.mutate(Arrays.copyOfRange(input, 1, input.length), random));
    }

    @Override
    public String run(byte[] input) {
        if (inputs++ % INPUTS_PER_PROBE == 0) {
            RequestFuzzTarget.probe(node);
        }
        var listener = ListenerKind.of(input);
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), ports.get(listener))) {
            socket.setSoTimeout(RESPONSE_TIMEOUT_MS);
            socket.getOutputStream().write(input, 1, input.length - 1);
            socket.shutdownOutput();
            return listener
                    + ": "
                    + classify(listener, socket.getInputStream().readNBytes(RESPONSE_BYTES_MAX));
        } catch (SocketTimeoutException e) {
            return listener + ": timeout";
        } catch (IOException e) {
            return listener + ": closed";
        }
    }

    /// Classifies a response.
    private static String classify(ListenerKind listener, byte[] response) {
        if (response.length <= ALERT_DESCRIPTION_OFFSET) {
            return "nothing";
        }
        return switch (listener) {
            case LOGIN -> describeFrames(response);
            case TLS ->
                    response[0] == TLS_ALERT
                            ? "alert " + response[ALERT_DESCRIPTION_OFFSET]
                            : "hello";
            case NODE -> response[0] == 'M' ? "handshake" : "rejection";
        };
    }

    /// Describes the number of response frames and the first field of the first two, which is
    /// usually an error code.
    private static String describeFrames(byte[] response) {
        var rest = ByteBuffer.wrap(response);
        var description = new StringBuilder();
        int count = 0;
        while (rest.remaining() > Integer.BYTES) {
            int length = rest.getInt();
            if (length < 0) {
                throw new FuzzFailureException("invalid response size %s".formatted(length), null);
            }
            if (count++ < 2
                    && length >= Integer.BYTES + Short.BYTES
                    && length <= rest.remaining()) {
                description.append(rest.getShort(rest.position() + Integer.BYTES)).append(' ');
            }
            rest.position(rest.position() + Math.min(length, rest.remaining()));
        }
        return description + "in " + count;
    }

    @Override
    public void close() {
        node.close();
    }
}
