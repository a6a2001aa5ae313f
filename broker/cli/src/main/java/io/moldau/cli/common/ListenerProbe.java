package io.moldau.cli.common;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.jspecify.annotations.Nullable;

/// Sends one request to a listener, on a connection of its own and without authenticating.
///
/// @param address unresolved
/// @param tls null for plaintext
record ListenerProbe(InetSocketAddress address, @Nullable SSLContext tls) {
    private static final int TIMEOUT_MS = 2000;

    /// Less than the first four bytes of a TLS record or of any text, read as a size.
    private static final int RESPONSE_BYTES_MAX = 16 << 20;

    /// The bytes CR LF CR LF, so that an HTTP server responds instead of waiting for a line to end.
    private static final int CORRELATION_ID = 0x0d0a0d0a;

    /// The TCP connection could not be established.
    static final class UnreachableException extends IOException {
        private static final long serialVersionUID = 1;

        UnreachableException(String reason, Exception cause) {
            super(reason, cause);
        }
    }

    Socket connect() throws IOException {
        var resolved = new InetSocketAddress(address.getHostString(), address.getPort());
        var socket = new Socket();
        try {
            socket.connect(resolved, TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            socket.setTcpNoDelay(true);
            return socket;
        } catch (IOException failed) {
            socket.close();
            throw new UnreachableException(reason(resolved, failed), failed);
        }
    }

    private static String reason(InetSocketAddress resolved, IOException failed) {
        if (resolved.isUnresolved()) {
            return "unknown host %s".formatted(resolved.getHostString());
        }
        // The system's message depends on the locale.
        return failed instanceof ConnectException ? "Connection refused" : failed.getMessage();
    }

    /// @throws ProtocolException the listener responded in another protocol
    AbstractResponse send(AbstractRequest request) throws IOException {
        var header =
                new RequestHeader(
                        request.apiKey(),
                        request.version(),
                        ClientOptions.CLIENT_ID,
                        CORRELATION_ID);
        var body = request.serializeWithHeader(header);
        var frame = ByteBuffer.allocate(Integer.BYTES + body.remaining());
        frame.putInt(body.remaining()).put(body);
        try (var tcp = connect();
                var socket = tls == null ? tcp : handshake(tcp)) {
            socket.getOutputStream().write(frame.array());
            var in = new DataInputStream(socket.getInputStream());
            int size = in.readInt();
            if (size < 0 || size > RESPONSE_BYTES_MAX) {
                throw new ProtocolException("not a Kafka response");
            }
            var response = new byte[size];
            in.readFully(response);
            return parse(response, header);
        }
    }

    private static AbstractResponse parse(byte[] response, RequestHeader header)
            throws ProtocolException {
        try {
            return AbstractResponse.parseResponse(ByteBuffer.wrap(response), header);
        } catch (RuntimeException malformed) {
            throw (ProtocolException)
                    new ProtocolException("not a Kafka response").initCause(malformed);
        }
    }

    /// The host name is not verified: no credentials are sent, and the client verifies it later.
    private Socket handshake(Socket tcp) throws IOException {
        var socket =
                (SSLSocket)
                        tls.getSocketFactory()
                                .createSocket(
                                        tcp, address.getHostString(), address.getPort(), true);
        socket.startHandshake();
        return socket;
    }

    @Override
    public String toString() {
        return address.getHostString() + ":" + address.getPort();
    }
}
