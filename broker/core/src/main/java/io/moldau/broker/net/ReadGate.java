package io.moldau.broker.net;

import io.netty.channel.ChannelConfig;
import java.util.concurrent.TimeUnit;

/// Controls whether a connection's socket is read, like muting a channel in Kafka. Each reason to
/// pause is a bit, and the socket is read while no bit is set.
///
/// When the socket is not read, its buffer fills and the client's sends block. This is the only
/// back pressure in the Kafka protocol.
final class ReadGate {
    /// The connection has used its part of the event loop's pass, and waits for a turn.
    static final int NOT_ITS_TURN = 1;

    /// The current frame is waiting for memory.
    static final int NO_MEMORY = 2;

    /// Requests that were already read are waiting to start, for earlier requests or responses.
    static final int REQUEST_BACKLOG = 4;

    /// The client is throttled because it exceeded a quota.
    static final int THROTTLED = 8;

    /// A plug-in is building the principal of the connection.
    static final int NO_PRINCIPAL = 16;

    private final ChannelConfig config;
    private int reasons;
    private boolean stopped;
    private boolean ended;
    private long resumedNanos = System.nanoTime();

    ReadGate(ChannelConfig config) {
        this.config = config;
    }

    boolean isOpen() {
        return reasons == 0;
    }

    /// Returns true if the socket has been read without a pause for `ms`.
    boolean isOpenFor(long ms) {
        return isOpen() && System.nanoTime() - resumedNanos >= TimeUnit.MILLISECONDS.toNanos(ms);
    }

    void close(int reason) {
        reasons |= reason;
        stop();
    }

    private void stop() {
        if (!stopped) {
            stopped = true;
            config.setAutoRead(false);
        }
    }

    /// Stops reading the socket permanently. Bytes that were already received are still processed
    /// while the gate is open.
    void end() {
        stop();
        ended = true;
    }

    /// Clears one reason. The socket is read again only after [#resume()], because bytes that were
    /// already received must be processed first.
    ///
    /// @return true if this was the last reason
    boolean open(int reason) {
        boolean wasClosed = reasons != 0;
        reasons &= ~reason;
        return wasClosed && reasons == 0;
    }

    void resume() {
        if (stopped && reasons == 0 && !ended) {
            stopped = false;
            resumedNanos = System.nanoTime();
            config.setAutoRead(true);
        }
    }
}
