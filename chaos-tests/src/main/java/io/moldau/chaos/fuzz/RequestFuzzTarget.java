package io.moldau.chaos.fuzz;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.chaos.run.ApiVersionsProbe;
import io.moldau.env.Clock;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ResponseHeader;
import org.jspecify.annotations.Nullable;

/// Fuzzes a complete broker through its socket: framing, decoding, handlers, log, groups and
/// quorum. The broker may respond, wait or close the connection, but it must continue to serve
/// other clients.
final class RequestFuzzTarget implements FuzzTarget {
    private static final int RESPONSE_TIMEOUT_MS = 40;
    private static final int CONNECT_TIMEOUT_MS = 5_000;
    private static final int HEADER_BYTES = 8;

    /// The number of inputs between two checks that the broker still serves other clients.
    private static final int INPUTS_PER_PROBE = 200;

    private final BrokerNode node;
    private final int port;
    private @Nullable Socket socket;
    private DataInputStream in;
    private int inputs;

    private RequestFuzzTarget(BrokerNode node) {
        this.node = node;
        port = node.listeners().getFirst().port();
    }

    /// Starts a single-node broker.
    static RequestFuzzTarget start(Path data) {
        var settings =
                Map.of(
                        "log.dirs", data.toString(),
                        "listeners", "PLAINTEXT://127.0.0.1:0",
                        "admin.listen", "127.0.0.1:0",
                        "socket.request.max.bytes", "1048576",
                        "num.partitions", "2");
        var node = BrokerNode.start(BrokerConfig.load(SettingSources.of(settings)), Clock.system());
        return new RequestFuzzTarget(node);
    }

    @Override
    public byte[] generate(Random random) {
        return RandomRequests.framed(new RandomRequests(random).next());
    }

    /// Usually corrects the size prefix after the mutation, because a wrong size would prevent the
    /// request from being decoded.
    @Override
    public byte[] mutate(byte[] input, Random random) {
        var bytes = ByteMutations.mutate(input, random);
        if (bytes.length > Integer.BYTES && random.nextInt(8) > 0) {
            ByteBuffer.wrap(bytes).putInt(0, bytes.length - Integer.BYTES);
        }
        return bytes;
    }

    @Override
    public String run(byte[] input) {
        if (inputs++ % INPUTS_PER_PROBE == 0) {
            probe(node);
        }
        try {
            connect();
            socket.getOutputStream().write(input);
            return describeRequest(input) + ": " + readResponse(input);
        } catch (SocketTimeoutException e) {
            disconnect(); // The broker waits for more bytes or for a requested timeout.
            return describeRequest(input) + ": timeout";
        } catch (IOException e) {
            disconnect();
            return describeRequest(input) + ": closed";
        }
    }

    static void checkRunning(BrokerNode node) {
        if (node.failure().isDone()) {
            throw new FuzzFailureException(
                    "the broker stopped with a fatal error: " + node.failure().join(), null);
        }
    }

    /// Checks that the broker still serves clients on its first listener.
    static void probe(BrokerNode node) {
        checkRunning(node);
        var probe = new ApiVersionsProbe("127.0.0.1", node.listeners().getFirst().port());
        for (int i = 0; i < 5; i++) {
            if (probe.responds()) {
                return;
            }
        }
        throw new FuzzFailureException("the broker no longer responds", null);
    }

    private void connect() throws IOException {
        if (socket == null) {
            socket = new Socket();
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(RESPONSE_TIMEOUT_MS);
            socket.connect(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                    CONNECT_TIMEOUT_MS);
            in = new DataInputStream(socket.getInputStream());
        }
    }

    private void disconnect() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        socket = null;
    }

    private String readResponse(byte[] input) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > 1 << 26) {
            throw new FuzzFailureException("invalid response size %s".formatted(length), null);
        }
        var content = new byte[length];
        in.readFully(content);
        return describeResponse(input, ByteBuffer.wrap(content));
    }

    /// Parses a response as a client would, and returns its error codes.
    private static String describeResponse(byte[] input, ByteBuffer buffer) {
        var key = ApiKeys.forId(ByteBuffer.wrap(input).getShort(Integer.BYTES));
        short version = ByteBuffer.wrap(input).getShort(Integer.BYTES + Short.BYTES);
        AbstractResponse response;
        try {
            ResponseHeader.parse(buffer, key.responseHeaderVersion(version));
            response = AbstractResponse.parseResponse(key, new ByteBufferAccessor(buffer), version);
        } catch (RuntimeException e) {
            if (!key.isVersionSupported(version)) {
                // The broker sent an ApiVersions v0 response, which every client can parse.
                return "supported versions";
            }
            throw new FuzzFailureException(
                    "cannot parse the response to %s v%s".formatted(key, version), e);
        }
        return errors(response);
    }

    private static String errors(AbstractResponse response) {
        try {
            return new TreeSet<>(response.errorCounts().keySet()).toString();
        } catch (IllegalStateException e) {
            // The response repeats duplicates from the request, on which Kafka's errorCounts fails.
            return "duplicate entries";
        }
    }

    private static String describeRequest(byte[] input) {
        if (input.length < HEADER_BYTES) {
            return "incomplete header";
        }
        short id = ByteBuffer.wrap(input).getShort(Integer.BYTES);
        short version = ByteBuffer.wrap(input).getShort(Integer.BYTES + Short.BYTES);
        return ApiKeys.hasId(id)
                ? "%s v%s".formatted(ApiKeys.forId(id), versionLabel(ApiKeys.forId(id), version))
                : "unknown API key";
    }

    private static String versionLabel(ApiKeys key, short version) {
        return key.isVersionSupported(version) ? Short.toString(version) : "unknown";
    }

    /// Returns true if the behaviour indicates an unhandled error in a request handler.
    static boolean isUnexpectedError(String behaviour) {
        return behaviour.contains(Errors.UNKNOWN_SERVER_ERROR.name());
    }

    @Override
    public void close() {
        if (socket != null) {
            disconnect();
        }
        node.close();
    }
}
