package io.moldau.broker.net;

import io.moldau.broker.api.RecordPayload;
import io.moldau.broker.api.VersionedErrors;
import io.moldau.broker.shard.WorkTime;
import io.moldau.env.RareLog;
import io.netty.channel.ChannelHandlerContext;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Writes the responses of one connection. Responses that complete together share one flush.
/// Confined to the connection's event loop.
@SuppressWarnings("FutureReturnValueIgnored") // Write failures go to exceptionCaught.
final class AnswerWriter {
    private static final Logger LOGGER = LoggerFactory.getLogger(AnswerWriter.class);
    private static final RareLog FAILURES = new RareLog(LOGGER, Level.ERROR);

    private final ChannelHandlerContext ctx;
    private final ConnectionInfo connection;
    private final ConnectionEnd end;
    private final Activity activity;
    private boolean reading;
    private boolean flushDue;

    AnswerWriter(
            ChannelHandlerContext ctx,
            ConnectionInfo connection,
            ConnectionEnd end,
            Activity activity) {
        this.ctx = ctx;
        this.connection = connection;
        this.end = end;
        this.activity = activity;
    }

    /// Writes the response to the oldest in-flight request, unless it has none or the output is
    /// closed.
    ///
    /// @return the number of bytes written
    long write(Exchange exchange) {
        var answer = exchange.takeAnswer();
        if (exchange.isBroken()) {
            end.breakOff();
        }
        if (end.isGone() || answer == null) {
            discard(answer);
            return 0;
        }
        long bytes = 0;
        try {
            VersionedErrors.replaceIn(answer, exchange.answerVersion);
            for (var part :
                    ResponseEncoder.encode(
                            ctx.alloc(), exchange.context, exchange.answerVersion, answer)) {
                bytes += Endpoint.sizeBytes(part);
                ctx.write(part, ctx.voidPromise());
            }
        } catch (RuntimeException | Error e) {
            // A file is unreadable, memory is exhausted, or the response violates its schema.
            discard(answer);
            FAILURES.event()
                    .addKeyValue("api", exchange.context.apiKey())
                    .addKeyValue("version", exchange.context.apiVersion())
                    .setCause(e)
                    .log("failed to write a response");
            end.breakOff();
        }
        return bytes;
    }

    static void discard(@Nullable ApiMessage answer) {
        if (answer != null) {
            RecordPayload.releaseAll(answer);
        }
    }

    /// Schedules a flush. During a read, the end of the read flushes. Otherwise the flush is queued
    /// behind the responses that other threads have already submitted to the event loop, so it
    /// includes them.
    void flushSoon() {
        if (!flushDue) {
            flushDue = true;
            if (!reading) {
                ctx.executor().execute(this::flushIfDue);
            }
        }
    }

    private void flushIfDue() {
        if (flushDue) {
            flushDue = false;
            activity.touch();
            var time = connection.workTime();
            long begun = WorkTime.begin(time);
            ctx.flush(); // May detect that the client has disconnected.
            WorkTime.end(time, begun);
        }
    }

    void onReadBegun() {
        reading = true;
    }

    void onReadEnded() {
        reading = false;
        flushIfDue();
    }
}
