package io.moldau.chaos.workload;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.NullMarked;

/// Relays the connections of producers to the nodes, and delays chosen requests as a network can:
/// the client sees its connection fail, and the node receives the request much later.
///
/// The relay replaces the nodes' addresses in responses with its own, so it cannot relay TLS. Each
/// request must have a response. Thread-safe.
@NullMarked
public final class RequestRelay implements AutoCloseable {
    private static final InetAddress ADDRESS = InetAddress.getLoopbackAddress();
    private static final int CONNECT_TIMEOUT_MS = ClientSettings.COORDINATOR_TIMEOUT_MS;
    private static final Set<ApiKeys> WITH_ADDRESSES =
            Set.of(ApiKeys.METADATA, ApiKeys.FIND_COORDINATOR, ApiKeys.PRODUCE);

    private final Map<InetSocketAddress, ServerSocket> listeners = new ConcurrentHashMap<>();
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final Queue<Delayed> delayed = new ConcurrentLinkedQueue<>();
    private volatile Predicate<ApiKeys> selection = _ -> false;

    private record Delayed(RequestHeader header, ByteBuffer frame, Connection connection) {}

    /// Returns the addresses through which a client reaches these nodes.
    String relayed(String bootstrap) {
        return Arrays.stream(bootstrap.split(","))
                .map(node ->
                        ADDRESS.getHostAddress()
                                + ":"
                                + portFor(Utils.getHost(node), Utils.getPort(node)))
                .collect(Collectors.joining(","));
    }

    /// Returns true if a client has used the relay.
    public boolean isUsed() {
        return !listeners.isEmpty();
    }

    /// Delays the requests that `selected` accepts, until [#deliver].
    public void delay(Predicate<ApiKeys> selected) {
        selection = selected;
    }

    /// Delivers the delayed requests, and waits until the nodes have handled them.
    ///
    /// @param timeout the longest wait for one of them
    /// @return a description of each
    public List<String> deliver(Duration timeout) throws InterruptedException {
        selection = _ -> false;
        var requests = new ArrayList<Delayed>();
        for (var next = delayed.poll(); next != null; next = delayed.poll()) {
            next.connection().sendLast(next.frame().array());
            requests.add(next);
        }
        for (var request : requests) {
            var _ = request.connection().ended.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
        }
        return requests.stream()
                .map(request ->
                        request.header().apiKey().name + " of " + request.header().clientId())
                .toList();
    }

    private int portFor(String host, int port) {
        return port < 0
                ? port
                : listeners
                        .computeIfAbsent(new InetSocketAddress(host, port), this::listen)
                        .getLocalPort();
    }

    private ServerSocket listen(InetSocketAddress node) {
        try {
            var listener = new ServerSocket(0, 50, ADDRESS);
            Thread.ofVirtual().name("relay-accept").start(() -> accept(listener, node));
            return listener;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot listen for clients of " + node, e);
        }
    }

    private void accept(ServerSocket listener, InetSocketAddress node) {
        try {
            while (true) {
                var connection = new Connection(listener.accept());
                Thread.ofVirtual()
                        .name("relay-requests")
                        .start(() -> connection.relayRequests(node));
            }
        } catch (IOException _) {
            // The relay was closed.
        }
    }

    private byte[] withRelayedAddresses(byte[] frame, RequestHeader request) {
        var buffer = ByteBuffer.wrap(frame);
        var _ = ResponseHeader.parse(buffer, request.toResponseHeader().headerVersion());
        int headerBytes = buffer.position();
        var response =
                AbstractResponse.parseResponse(
                                request.apiKey(),
                                new ByteBufferAccessor(buffer),
                                request.apiVersion())
                        .data();
        var host = ADDRESS.getHostAddress();
        switch (response) {
            case MetadataResponseData metadata ->
                    metadata.brokers()
                            .forEach(node ->
                                    node.setPort(portFor(node.host(), node.port())).setHost(host));
            case ProduceResponseData produced ->
                    produced.nodeEndpoints()
                            .forEach(node ->
                                    node.setPort(portFor(node.host(), node.port())).setHost(host));
            case FindCoordinatorResponseData found when !found.host().isEmpty() ->
                    found.setPort(portFor(found.host(), found.port())).setHost(host);
            case FindCoordinatorResponseData found ->
                    found.coordinators()
                            .forEach(node ->
                                    node.setPort(portFor(node.host(), node.port())).setHost(host));
            default -> throw new IllegalArgumentException(request.apiKey() + " has no addresses");
        }
        var body = MessageUtil.toByteBufferAccessor(response, request.apiVersion()).buffer();
        return ByteBuffer.allocate(headerBytes + body.remaining())
                .put(frame, 0, headerBytes)
                .put(body)
                .array();
    }

    @Override
    public void close() {
        listeners.values().forEach(listener -> Utils.closeQuietly(listener, "relay listener"));
        sockets.forEach(this::close);
    }

    private void close(Socket socket) {
        sockets.remove(socket);
        Utils.closeQuietly(socket, "relayed connection");
    }

    private static byte[] read(Socket from) throws IOException {
        var input = new DataInputStream(from.getInputStream());
        var frame = new byte[input.readInt()];
        input.readFully(frame);
        return frame;
    }

    private static void write(Socket to, byte[] frame) throws IOException {
        var sized =
                ByteBuffer.allocate(Integer.BYTES + frame.length).putInt(frame.length).put(frame);
        to.getOutputStream().write(sized.array());
    }

    private final class Connection {
        private final Socket client;
        private final Socket node = new Socket();
        private final Queue<RequestHeader> inFlight = new ConcurrentLinkedQueue<>();
        private final CountDownLatch ended = new CountDownLatch(1);

        Connection(Socket client) {
            this.client = client;
            sockets.addAll(List.of(client, node));
        }

        void relayRequests(InetSocketAddress address) {
            try {
                client.setTcpNoDelay(true);
                node.setTcpNoDelay(true);
                node.connect(address, CONNECT_TIMEOUT_MS);
                Thread.ofVirtual().name("relay-responses").start(this::relayResponses);
                while (true) {
                    var frame = read(client);
                    var header = RequestHeader.parse(ByteBuffer.wrap(frame));
                    if (selection.test(header.apiKey())) {
                        delayed.add(new Delayed(header, ByteBuffer.wrap(frame), this));
                        return;
                    }
                    inFlight.add(header);
                    write(node, frame);
                }
            } catch (IOException _) {
                close(node);
            } finally {
                close(client);
            }
        }

        private void relayResponses() {
            try {
                while (true) {
                    respond(read(node));
                }
            } catch (IOException _) {
                close(client);
                close(node);
                ended.countDown();
            }
        }

        private void respond(byte[] frame) {
            var request = inFlight.poll();
            try {
                boolean hasAddresses = request != null && WITH_ADDRESSES.contains(request.apiKey());
                write(client, hasAddresses ? withRelayedAddresses(frame, request) : frame);
            } catch (IOException _) {
                // The node's side stays open for a delayed request.
            }
        }

        /// The node closes its side once it has handled the request.
        void sendLast(byte[] frame) {
            try {
                write(node, frame);
                node.shutdownOutput();
            } catch (IOException _) {
                close(node); // The node has closed the connection, so the request is lost.
            }
        }
    }
}
