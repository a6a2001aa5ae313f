package io.moldau.chaos.differential;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ResponseHeader;

/// A client connection to one node that can send arbitrary bytes as a request body.
final class RawClientConnection implements AutoCloseable {
    private static final int CONNECT_TIMEOUT_MS = 20_000;
    private static final int RESPONSE_TIMEOUT_MS = 300_000;

    private final Socket socket = new Socket();
    private final DataInputStream in;
    private final String clientId;
    private int correlationId;

    RawClientConnection(int port, String clientId) {
        this(port, clientId, InetAddress.getLoopbackAddress());
    }

    /// @param localAddress the local address to bind, which the node sees as the client's address
    RawClientConnection(int port, String clientId, InetAddress localAddress) {
        this.clientId = clientId;
        try {
            socket.bind(new InetSocketAddress(localAddress, 0));
            socket.setTcpNoDelay(true);
            socket.connect(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                    CONNECT_TIMEOUT_MS);
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Sends a request without waiting for the response.
    ///
    /// @return the correlation id
    int send(ApiKeys key, short version, ByteBuffer body) {
        var header =
                new RequestHeaderData()
                        .setRequestApiKey(key.id)
                        .setRequestApiVersion(version)
                        .setCorrelationId(++correlationId)
                        .setClientId(clientId);
        var headerBytes =
                MessageUtil.toByteBufferAccessor(header, key.requestHeaderVersion(version))
                        .buffer();
        int length = headerBytes.remaining() + body.remaining();
        var frame = ByteBuffer.allocate(Integer.BYTES + length).putInt(length);
        frame.put(headerBytes).put(body.duplicate());
        try {
            socket.getOutputStream().write(frame.array());
        } catch (SocketException closed) {
            return correlationId; // The next read reports the closed connection.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return correlationId;
    }

    /// Returns the response with this correlation id, including its header, or empty if the node
    /// closed the connection. Earlier unread responses are discarded.
    ///
    /// @throws SocketTimeoutException if no response arrives in time
    Optional<ByteBuffer> receive(int id, int timeoutMs) throws SocketTimeoutException {
        try {
            socket.setSoTimeout(timeoutMs);
            while (true) {
                var response = new byte[in.readInt()];
                in.readFully(response);
                if (ByteBuffer.wrap(response).getInt() == id) {
                    return Optional.of(ByteBuffer.wrap(response));
                }
            }
        } catch (SocketTimeoutException e) {
            throw e;
        } catch (EOFException | SocketException closed) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Sends a request that must get a response, and waits for it.
    ApiMessage sendAndReceive(ApiKeys key, ApiMessage request, short version) {
        return awaitResponse(send(key, request, version), key, version);
    }

    /// Sends a request without waiting for the response.
    int send(ApiKeys key, ApiMessage request, short version) {
        return send(key, version, MessageUtil.toByteBufferAccessor(request, version).buffer());
    }

    /// Waits for a response. Throws if the connection is closed or the wait times out.
    ApiMessage awaitResponse(int id, ApiKeys key, short version) {
        try {
            var response =
                    receive(id, RESPONSE_TIMEOUT_MS)
                            .orElseThrow(() ->
                                    new IllegalStateException(key.name + ": connection closed"));
            ResponseHeader.parse(response, key.responseHeaderVersion(version));
            return AbstractResponse.parseResponse(key, new ByteBufferAccessor(response), version)
                    .data();
        } catch (SocketTimeoutException e) {
            throw new UncheckedIOException(key.name + ": timed out waiting for the response", e);
        }
    }

    /// Returns true if a response starts to arrive, or the node closes the connection, within
    /// `withinMs`.
    boolean hasResponse(long withinMs) {
        try {
            if (withinMs == 0) {
                return in.available() > 0;
            }
            socket.setSoTimeout(Math.toIntExact(withinMs));
            in.mark(1);
            int _ = in.read();
            in.reset();
            return true;
        } catch (SocketTimeoutException _) {
            return false;
        } catch (IOException closed) {
            return true;
        }
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
