package io.moldau.chaos.fuzz;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.Sources;
import io.moldau.chaos.proxy.FreePorts;
import io.moldau.env.Clock;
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
final class HandshakeTarget implements FuzzTarget {
    private static final int ANSWER_TIMEOUT_MS = 40;
    private static final int ANSWER_BYTES_MAX = 4_096;
    private static final int PROBED_EVERY = 200;
    private static final int ALERT = 21;
    private static final int ALERT_REASON_AT = 6;

    /// The listener that an input is sent to. The first byte of the input selects it.
    private enum Door {
        LOGIN(0),
        TLS(1),
        NODE(2);

        private final int mark;

        Door(int mark) {
            this.mark = mark;
        }

        private static Door of(byte[] input) {
            return values()[Math.floorMod(input[0], values().length)];
        }
    }

    private final BrokerNode node;
    private final Map<Door, Integer> ports;
    private int inputs;

    private HandshakeTarget(BrokerNode node, int nodesPort) {
        this.node = node;
        this.ports =
                Map.of(
                        Door.LOGIN,
                        node.listeners().get(1).port(),
                        Door.TLS,
                        node.listeners().get(2).port(),
                        Door.NODE,
                        nodesPort);
    }

    /// Starts a single-node broker.
    ///
    /// @param folder the directory for its data and its certificate
    static HandshakeTarget start(Path folder) throws IOException {
        Files.createDirectories(folder);
        int nodesPort = FreePorts.next();
        var settings = new HashMap<String, String>();
        settings.put("log.dirs", folder.resolve("data").toString());
        settings.put(
                "listeners",
                "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0");
        settings.put("ssl.keystore.type", "PEM");
        settings.put(
                "ssl.keystore.location",
                Files.writeString(folder.resolve("node.pem"), SelfSigned.pem()).toString());
        settings.put("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256");
        settings.put(
                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required user_%s=\"%s\";"
                        .formatted(Greetings.USER, Greetings.PASSWORD));
        settings.put("connection.failed.authentication.delay.ms", "0");
        settings.put("cluster.listen", "127.0.0.1:" + nodesPort);
        settings.put("cluster.secret", "the river under the bridge");
        settings.put("admin.listen", "none");
        var node = BrokerNode.start(BrokerConfig.load(Sources.of(settings)), Clock.system());
        return new HandshakeTarget(node, nodesPort);
    }

    @Override
    public String name() {
        return "handshakes";
    }

    @Override
    public byte[] fresh(Random random) {
        var greetings = new Greetings(random);
        var door = Door.values()[random.nextInt(Door.values().length)];
        return at(
                door,
                switch (door) {
                    case LOGIN -> greetings.login();
                    case TLS -> greetings.tls();
                    case NODE -> greetings.node();
                });
    }

    private static byte[] at(Door door, byte[] words) {
        return ByteBuffer.allocate(1 + words.length).put((byte) door.mark).put(words).array();
    }

    @Override
    public byte[] mutated(byte[] input, Random random) {
        return at(
                Door.of(input),
                Mutations.broken(Arrays.copyOfRange(input, 1, input.length), random));
    }

    @Override
    public String run(byte[] input) {
        if (inputs++ % PROBED_EVERY == 0) {
            NodeTarget.probe(node);
        }
        var door = Door.of(input);
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), ports.get(door))) {
            socket.setSoTimeout(ANSWER_TIMEOUT_MS);
            socket.getOutputStream().write(input, 1, input.length - 1);
            socket.shutdownOutput();
            return door + ": " + told(door, socket.getInputStream().readNBytes(ANSWER_BYTES_MAX));
        } catch (SocketTimeoutException e) {
            return door + ": timeout";
        } catch (IOException e) {
            return door + ": closed";
        }
    }

    /// Classifies a response.
    private static String told(Door door, byte[] answer) {
        if (answer.length <= ALERT_REASON_AT) {
            return "nothing";
        }
        return switch (door) {
            case LOGIN -> frames(answer);
            case TLS -> answer[0] == ALERT ? "alert " + answer[ALERT_REASON_AT] : "hello";
            case NODE -> answer[0] == 'M' ? "handshake" : "rejection";
        };
    }

    /// Describes the number of response frames and the first field of the first two, which is
    /// usually an error code.
    private static String frames(byte[] answer) {
        var rest = ByteBuffer.wrap(answer);
        var told = new StringBuilder();
        int count = 0;
        while (rest.remaining() > Integer.BYTES) {
            int length = rest.getInt();
            if (length < 0) {
                throw new BrokenByInput("invalid response size %s".formatted(length), null);
            }
            if (count++ < 2
                    && length >= Integer.BYTES + Short.BYTES
                    && length <= rest.remaining()) {
                told.append(rest.getShort(rest.position() + Integer.BYTES)).append(' ');
            }
            rest.position(rest.position() + Math.min(length, rest.remaining()));
        }
        return told + "in " + count;
    }

    @Override
    public void close() {
        node.close();
    }
}
