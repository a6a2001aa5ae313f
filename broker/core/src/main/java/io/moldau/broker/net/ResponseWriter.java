package io.moldau.broker.net;

import io.moldau.broker.api.RecordPayload;
import io.moldau.broker.api.RepeatedTopics;
import io.moldau.broker.api.VersionedErrors;
import io.moldau.broker.shard.WorkTime;
import io.moldau.env.RateLimitedLogger;
import io.netty.channel.ChannelHandlerContext;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Writes the responses of one connection. Responses that complete together share one flush.
/// Confined to the connection's event loop.
@SuppressWarnings("FutureReturnValueIgnored") // Write failures go to exceptionCaught.
final class ResponseWriter {
    private static final Logger LOGGER = LoggerFactory.getLogger(ResponseWriter.class);
    private static final RateLimitedLogger FAILURES = new RateLimitedLogger(LOGGER, Level.ERROR);

    private final ChannelHandlerContext ctx;
    private final NettyClientConnection connection;
    private final ConnectionShutdown shutdown;
    private final IdleTracker idleTracker;
    private boolean reading;
    private boolean flushPending;

    ResponseWriter(
            ChannelHandlerContext ctx,
            NettyClientConnection connection,
            ConnectionShutdown shutdown,
            IdleTracker idleTracker) {
        this.ctx = ctx;
        this.connection = connection;
        this.shutdown = shutdown;
        this.idleTracker = idleTracker;
    }

    /// Writes the response to the oldest in-flight request, unless it has none or the output is
    /// closed.
    ///
    /// @return the number of bytes written
    long write(InFlightRequest inFlight) {
        var response = inFlight.takeResponse();
        if (inFlight.isFailed()) {
            shutdown.closeOnMissingResponse();
        }
        if (shutdown.isOutputEnded() || response == null) {
            discard(response);
            return 0;
        }
        long bytes = 0;
        try {
            VersionedErrors.replaceIn(response, inFlight.responseVersion);
            RepeatedTopics.mergeIn(response);
            for (var part :
                    ResponseEncoder.encode(
                            ctx.alloc(), inFlight.context, inFlight.responseVersion, response)) {
                bytes += SocketServer.sizeBytes(part);
                ctx.write(part, ctx.voidPromise());
            }
            inFlight.observer.onResponse(
                    connection.listener(), inFlight.context.apiKey(), response, bytes);
        } catch (RuntimeException | Error e) {
            // A file is unreadable, memory is exhausted, or the response violates its schema.
            discard(response);
            FAILURES.event()
                    .addKeyValue("api", inFlight.context.apiKey())
                    .addKeyValue("version", inFlight.context.apiVersion())
                    .setCause(e)
                    .log("failed to write a response");
            shutdown.closeOnMissingResponse();
        }
        return bytes;
    }

    static void discard(@Nullable ApiMessage response) {
        if (response != null) {
            RecordPayload.releaseAll(response);
        }
    }

    /// Schedules a flush. During a read, the end of the read flushes. Otherwise the flush is queued
    /// behind the responses that other threads have already submitted to the event loop, so it
    /// includes them.
    void scheduleFlush() {
        if (!flushPending) {
            flushPending = true;
            if (!reading) {
                ctx.executor().execute(this::flushIfPending);
            }
        }
    }

    private void flushIfPending() {
        if (flushPending) {
            flushPending = false;
            idleTracker.recordActivity();
            var time = connection.workTime();
            long startNanos = WorkTime.begin(time);
            ctx.flush(); // May detect that the client has disconnected.
            WorkTime.end(time, startNanos);
        }
    }

    void onReadStart() {
        reading = true;
    }

    void onReadComplete() {
        reading = false;
        flushIfPending();
    }
}
