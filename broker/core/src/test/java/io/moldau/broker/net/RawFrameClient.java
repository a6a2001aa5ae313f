package io.moldau.broker.net;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.Optional;
import javax.net.SocketFactory;

/// A blocking client that sends and receives raw frames.
final class RawFrameClient implements AutoCloseable {
    private static final int TIMEOUT_MS = 10_000;

    private final Socket socket;

    private RawFrameClient(Socket socket) {
        this.socket = socket;
    }

    static RawFrameClient connect(int port) {
        return connectWith(SocketFactory.getDefault(), port);
    }

    static RawFrameClient connectWith(SocketFactory sockets, int port) {
        try {
            var socket = sockets.createSocket(InetAddress.getLoopbackAddress(), port);
            socket.setSoTimeout(TIMEOUT_MS);
            socket.setTcpNoDelay(true);
            return new RawFrameClient(socket);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    RawFrameClient send(byte[]... pieces) {
        try {
            for (var piece : pieces) {
                socket.getOutputStream().write(piece);
                socket.getOutputStream().flush();
            }
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Closes the connection with a TCP reset.
    void reset() {
        try {
            socket.setSoLinger(true, 0);
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Half-closes the connection; the client can still read.
    RawFrameClient shutdownOutput() {
        try {
            socket.shutdownOutput();
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the next frame without its length prefix; empty once the broker has closed the
    /// connection.
    Optional<ByteBuffer> receive() {
        try {
            var in = new DataInputStream(socket.getInputStream());
            var content = new byte[in.readInt()];
            in.readFully(content);
            return Optional.of(ByteBuffer.wrap(content));
        } catch (EOFException | SocketException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    int receiveCorrelationId() {
        return receive().orElseThrow().getInt(0);
    }

    boolean isClosedByBroker() {
        return receive().isEmpty();
    }

    /// Returns true if the broker sends nothing for `ms`.
    boolean receivesNothingFor(int ms) {
        try {
            socket.setSoTimeout(ms);
            socket.getInputStream().read();
            return false;
        } catch (SocketTimeoutException e) {
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    int localPort() {
        return socket.getLocalPort();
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
