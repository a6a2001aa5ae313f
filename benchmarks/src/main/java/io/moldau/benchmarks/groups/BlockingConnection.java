package io.moldau.benchmarks.groups;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ResponseHeader;

/// A connection with one request in flight at a time. Calls block, so use it from a virtual thread.
final class BlockingConnection implements AutoCloseable {
    private static final int REQUEST_TIMEOUT_MS = 60_000;

    private final Socket socket = new Socket();
    private final DataInputStream in;
    private final String clientId;
    private int correlationId;

    BlockingConnection(InetSocketAddress broker, String clientId) throws IOException {
        this.clientId = clientId;
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(REQUEST_TIMEOUT_MS);
        socket.connect(broker, REQUEST_TIMEOUT_MS);
        in = new DataInputStream(socket.getInputStream());
    }

    /// Sends a request and waits for its response.
    ///
    /// @param type the response class of `key`
    <T extends ApiMessage> T send(ApiKeys key, short version, ApiMessage request, Class<T> type)
            throws IOException {
        var header =
                new RequestHeaderData()
                        .setRequestApiKey(key.id)
                        .setRequestApiVersion(version)
                        .setCorrelationId(++correlationId)
                        .setClientId(clientId);
        var head =
                MessageUtil.toByteBufferAccessor(header, key.requestHeaderVersion(version))
                        .buffer();
        var body = MessageUtil.toByteBufferAccessor(request, version).buffer();
        int length = head.remaining() + body.remaining();
        var frame = ByteBuffer.allocate(Integer.BYTES + length).putInt(length).put(head).put(body);
        socket.getOutputStream().write(frame.array());

        var response = new byte[in.readInt()];
        in.readFully(response);
        var buffer = ByteBuffer.wrap(response);
        ResponseHeader.parse(buffer, key.responseHeaderVersion(version));
        return type.cast(
                AbstractResponse.parseResponse(key, new ByteBufferAccessor(buffer), version)
                        .data());
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
