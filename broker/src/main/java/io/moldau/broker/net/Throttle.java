package io.moldau.broker.net;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.quota.ClientQuotas;
import io.moldau.broker.quota.ClientUse;
import io.moldau.broker.shard.WorkTime;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// Enforces client quotas on one connection as Kafka does (KIP-219): the response is sent
/// immediately with the throttle time, and the connection is not read during that time.
///
/// Confined to the connection's event loop.
final class Throttle {
    private final ChannelHandlerContext ctx;
    private final ConnectionInfo connection;
    private final FrameReader frames;
    private final ClientUse use;
    private final Runnable goOn;
    private @Nullable Future<?> pause;
    private long pauseEndNanos;
    private boolean lifted;
    private long inFlightBytes;

    /// @param goOn runs when throttling ends
    Throttle(
            ChannelHandlerContext ctx,
            ConnectionInfo connection,
            FrameReader frames,
            ClientQuotas quotas,
            Runnable goOn) {
        this.ctx = ctx;
        this.connection = connection;
        this.frames = frames;
        this.use = new ClientUse(quotas);
        this.goOn = goOn;
    }

    /// Returns true while the connection is throttled and no request may start.
    boolean isPausing() {
        return pause != null;
    }

    /// Starts measuring this thread's time for the client's request quota.
    ///
    /// @return the value to pass to [#endWork]
    long beginWork() {
        return WorkTime.begin(use.time());
    }

    void endWork(long begunNanos) {
        if (begunNanos != 0) {
            WorkTime.end(use.time(), begunNanos);
        }
    }

    /// Resolves the quotas of a request that is about to start.
    ///
    /// @return false if the request must wait until throttling ends; see [ClientUse#begin]
    boolean admits(RequestContext context, ApiMessage request, int requestBytes) {
        long delayMs =
                use.begin(
                        context.principal().getName(),
                        context.clientId(),
                        request,
                        context.apiVersion());
        connection.quotas(use);
        if (delayMs > 0) {
            pause(delayMs);
        }
        if (isPausing()) {
            return false;
        }
        inFlightBytes += requestBytes;
        return true;
    }

    /// Returns true if another request may start while earlier ones are in flight. They are
    /// recorded when they complete, so a pipeline would otherwise run past `producer_byte_rate`.
    boolean allowsPipelining() {
        return use.coversProduce(inFlightBytes);
    }

    /// Records a completed request, and throttles the connection if the client has exceeded a
    /// quota.
    ///
    /// @param answer null if the request has no response
    void onAnswer(Exchange exchange, @Nullable ApiMessage answer) {
        inFlightBytes -= exchange.requestBytes;
        long pauseMs = use.end(exchange.request, exchange.requestBytes);
        if (pauseMs > 0) {
            if (answer != null) {
                ThrottleTime.tell(answer, pauseMs);
            }
            pause(pauseMs);
        }
    }

    private void pause(long ms) {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
        if (lifted || (pause != null && end - pauseEndNanos <= 0)) {
            return;
        }
        if (pause != null) {
            pause.cancel(false);
        }
        pauseEndNanos = end;
        frames.pause(ReadGate.OVER_QUOTA);
        pause = ctx.executor().schedule(this::end, ms, TimeUnit.MILLISECONDS);
    }

    private void end() {
        pause = null;
        long begun = beginWork(); // The pending requests are processed here.
        frames.goOn(ReadGate.OVER_QUOTA, ctx);
        goOn.run();
        endWork(begun);
    }

    /// Ends the current throttling early, so that received requests are processed and release the
    /// memory that other connections are waiting for. The recorded usage remains, so the client is
    /// throttled again after its next response.
    void cutShort() {
        if (pause != null) {
            pause.cancel(false);
            end();
        }
    }

    /// Disables throttling because the connection is closing. Received requests are processed
    /// without delay.
    void lift() {
        lifted = true;
        cutShort();
    }
}
