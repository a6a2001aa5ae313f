package io.moldau.benchmarks.compare;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;

/// A connection of a load. Calls block, and may send further requests before they read a response.
final class LoadConnection implements AutoCloseable {
    private static final int DISCARD_BUFFER_BYTES = 64 * 1024;

    private final Socket socket;
    private final DataInputStream in;
    private final OutputStream out;
    private final Runnable onClose;

    /// @param socket plain, or with TLS
    LoadConnection(Socket socket, Runnable onClose) throws IOException {
        this.socket = socket;
        this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1024));
        this.out = socket.getOutputStream();
        this.onClose = onClose;
    }

    void send(EncodedRequest request) throws IOException {
        request.writeTo(out, 0, request.sizeBytes());
    }

    void sendSlowly(EncodedRequest request, int chunkBytes, int pauseMs)
            throws IOException, InterruptedException {
        for (int offset = 0; offset < request.sizeBytes(); offset += chunkBytes) {
            request.writeTo(out, offset, Math.min(chunkBytes, request.sizeBytes() - offset));
            Thread.sleep(pauseMs);
        }
    }

    /// Throws the exception of any error in the response.
    AbstractResponse receive(EncodedRequest request) throws IOException {
        var response = read(request);
        response.errorCounts().keySet().forEach(Errors::maybeThrow);
        return response;
    }

    AbstractResponse callAllowingErrors(EncodedRequest request) throws IOException {
        send(request);
        return read(request);
    }

    private AbstractResponse read(EncodedRequest request) throws IOException {
        var bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return request.parseResponse(bytes);
    }

    AbstractResponse call(EncodedRequest request) throws IOException {
        send(request);
        return receive(request);
    }

    /// Reads a response without decoding it, and returns its size.
    int discardResponse() throws IOException {
        int sizeBytes = in.readInt();
        var buffer = new byte[DISCARD_BUFFER_BYTES];
        for (int left = sizeBytes; left > 0; left -= buffer.length) {
            in.readFully(buffer, 0, Math.min(left, buffer.length));
        }
        return sizeBytes;
    }

    @Override
    public void close() throws IOException {
        onClose.run();
        socket.close();
    }
}
