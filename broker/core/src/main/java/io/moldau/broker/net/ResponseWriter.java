package io.moldau.broker.net;

import io.moldau.broker.api.RecordPayload;
import io.moldau.broker.api.RepeatedTopics;
import io.moldau.broker.api.VersionedErrors;
import io.moldau.env.RepetitionLimiter;
import io.netty.buffer.ByteBufAllocator;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Encodes the responses of one connection and adds them to its [ResponseQueue]. Responses that
/// complete together share one flush. Confined to the connection's event loop, except [#encode].
final class ResponseWriter {
    private static final Logger LOGGER = LoggerFactory.getLogger(ResponseWriter.class);

    private final ByteBufAllocator allocator;
    private final ConnectionWork work;
    private final ResponseQueue queue;
    private final ConnectionShutdown shutdown;
    private final IdleTracker idleTracker;
    private boolean reading;
    private boolean flushPending;

    ResponseWriter(
            ByteBufAllocator allocator,
            ConnectionWork work,
            ResponseQueue queue,
            ConnectionShutdown shutdown,
            IdleTracker idleTracker) {
        this.allocator = allocator;
        this.work = work;
        this.queue = queue;
        this.shutdown = shutdown;
        this.idleTracker = idleTracker;
    }

    /// Returns true if no further request should start, because a response waits to be sent.
    boolean hasBacklog() {
        return queue.hasBacklog() && !shutdown.isOutputEnded();
    }

    /// Takes ownership of the response. Thread-safe.
    ///
    /// @return null if a file is unreadable, memory is exhausted, or the response violates its
    ///   schema
    @Nullable EncodedResponse encode(InFlightRequest inFlight, ApiMessage response) {
        var context = inFlight.context;
        EncodedResponse encoded;
        try {
            VersionedErrors.replaceIn(response, inFlight.responseVersion);
            RepeatedTopics.mergeIn(response);
            encoded =
                    ResponseEncoder.encode(allocator, context, inFlight.responseVersion, response);
        } catch (RuntimeException | Error e) {
            discard(response);
            RepetitionLimiter.atError(LOGGER, "failed to write a response")
                    .addKeyValue("api", context.apiKey())
                    .addKeyValue("version", context.apiVersion())
                    .setCause(e)
                    .log();
            return null;
        }
        inFlight.observer.onResponse(
                context.listener(), context.apiKey(), response, encoded.sizeBytes());
        return encoded;
    }

    /// Writes the response to the oldest in-flight request, unless it has none or the output is
    /// closed.
    ///
    /// @return the number of bytes written
    int write(InFlightRequest inFlight) {
        var response = inFlight.takeResponse();
        if (response != null && shutdown.isOutputEnded()) {
            discard(response);
        } else if (response != null) {
            inFlight.setEncoded(encode(inFlight, response));
        }
        if (inFlight.isFailed()) {
            shutdown.closeOnMissingResponse();
        }
        var encoded = inFlight.takeEncoded();
        if (encoded == null) {
            return 0;
        } else if (shutdown.isOutputEnded()) {
            encoded.release();
            return 0;
        }
        queue.add(encoded);
        return encoded.sizeBytes();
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
            if (!reading && !work.offer(this::flushIfPending)) {
                flushIfPending();
            }
        }
    }

    private void flushIfPending() {
        if (flushPending) {
            flushPending = false;
            idleTracker.recordActivity();
            queue.flush();
        }
    }

    void onReadStart() {
        reading = true;
    }

    void onReadComplete() {
        reading = false;
        if (flushPending) {
            work.run(this::flushIfPending);
        }
    }
}
