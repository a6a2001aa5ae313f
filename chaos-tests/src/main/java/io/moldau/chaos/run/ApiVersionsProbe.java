package io.moldau.chaos.run;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Checks whether a broker serves requests. It sends `ApiVersions` v0 without a client library, so
/// that startup can be timed to the millisecond.
public final class ApiVersionsProbe {
    private static final int TIMEOUT_MS = 2_000;
    private static final long BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /// A standby responds only to administrators.
    private static final byte[] CLIENT_ID = "moldau-probe".getBytes(StandardCharsets.UTF_8);

    private static final int REQUEST_BYTES = 10 + CLIENT_ID.length;
    private static final short API_VERSIONS = 18;
    private static final int CORRELATION_ID = 7;

    private final InetSocketAddress address;

    public ApiVersionsProbe(String host, int port) {
        address = new InetSocketAddress(host, port);
    }

    /// Returns true if the broker responds without an error. A connection failure takes at least 5
    /// ms, so the method can be called in a loop.
    public boolean responds() {
        try (var socket = new Socket()) {
            socket.connect(address, TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            socket.getOutputStream().write(request());
            var in = new DataInputStream(socket.getInputStream());
            int length = in.readInt();
            int correlationId = in.readInt();
            short error = in.readShort();
            return length > Integer.BYTES + Short.BYTES
                    && correlationId == CORRELATION_ID
                    && error == 0;
        } catch (IOException e) {
            LockSupport.parkNanos(BACKOFF_NANOS); // Not ready: refused or disconnected.
            return false;
        }
    }

    private static byte[] request() {
        var frame = ByteBuffer.allocate(Integer.BYTES + REQUEST_BYTES);
        frame.putInt(REQUEST_BYTES)
                .putShort(API_VERSIONS)
                .putShort((short) 0)
                .putInt(CORRELATION_ID);
        return frame.putShort((short) CLIENT_ID.length).put(CLIENT_ID).array();
    }
}
