package io.moldau.benchmarks.groups;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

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
    /// @param type the response class of the request
    <T extends ApiMessage> T send(ApiMessage request, short version, Class<T> type)
            throws IOException {
        var key = ApiKeys.forId(request.apiKey());
        var header = new RequestHeader(key, version, clientId, ++correlationId);
        var bytes = RequestUtils.serialize(header.data(), header.headerVersion(), request, version);
        int length = bytes.remaining();
        var frame = ByteBuffer.allocate(Integer.BYTES + length).putInt(length).put(bytes);
        socket.getOutputStream().write(frame.array());

        var response = new byte[in.readInt()];
        in.readFully(response);
        return type.cast(AbstractResponse.parseResponse(ByteBuffer.wrap(response), header).data());
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
