package io.moldau.chaos.input;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.RequestUtils;
import org.jspecify.annotations.Nullable;

/// Opens a connection to a node for each request, and ends it before the exchange is complete.
///
/// @param tls null for a plaintext listener
/// @param resets whether a connection ends with a reset instead of an orderly close
record AbruptClient(int port, @Nullable SSLContext tls, boolean resets) {
    private static final int TIMEOUT_MS = 60_000;

    /// Small, so that a large response remains at the node.
    private static final int RECEIVE_BUFFER_BYTES = 4096;

    void disconnectWithinRequest(ApiMessage request, int version) throws IOException {
        var frame = frame(request, version);
        exchange(frame, frame.length / 2, 0);
    }

    void disconnectBeforeResponse(ApiMessage request, int version) throws IOException {
        var frame = frame(request, version);
        exchange(frame, frame.length, 0);
    }

    void disconnectWithinResponse(ApiMessage request, int version) throws IOException {
        var frame = frame(request, version);
        exchange(frame, frame.length, Long.BYTES);
    }

    /// Closes only the TCP socket, so that the node receives no TLS alert.
    private void exchange(byte[] frame, int sentBytes, int receivedBytes) throws IOException {
        try (var tcp = new Socket()) {
            tcp.setReceiveBufferSize(RECEIVE_BUFFER_BYTES);
            tcp.setSoLinger(resets, 0);
            tcp.setSoTimeout(TIMEOUT_MS);
            tcp.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MS);
            var socket =
                    tls == null
                            ? tcp
                            : tls.getSocketFactory().createSocket(tcp, "127.0.0.1", port, false);
            socket.getOutputStream().write(frame, 0, sentBytes);
            var _ = socket.getInputStream().readNBytes(receivedBytes);
        }
    }

    private static byte[] frame(ApiMessage request, int version) {
        var header =
                new RequestHeaderData()
                        .setRequestApiKey(request.apiKey())
                        .setRequestApiVersion((short) version)
                        .setClientId("abrupt");
        short headerVersion = ApiKeys.forId(request.apiKey()).requestHeaderVersion((short) version);
        var body = RequestUtils.serialize(header, headerVersion, request, (short) version);
        return ByteBuffer.allocate(Integer.BYTES + body.remaining())
                .putInt(body.remaining())
                .put(body)
                .array();
    }
}
