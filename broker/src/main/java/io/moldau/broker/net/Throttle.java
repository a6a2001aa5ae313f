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

/// Keeps the client of one connection to its quotas as Kafka does: it is answered, told for how
/// long it is to pause, and not read from meanwhile (KIP-219).
///
/// Belongs to the connection's event loop.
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

    /// @param goOn called after a pause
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

    /// Whether no request is to be started.
    boolean isPausing() {
        return pause != null;
    }

    /// Work for the client begins on this thread.
    ///
    /// @return to be given to [#endWork]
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
    /// @return false if the request must wait for the end of a pause; see [ClientUse#begin]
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

    /// A request was carried out.
    ///
    /// @param answer null if there is none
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
        long begun = beginWork(); // What arrived before the pause is carried out here.
        frames.goOn(ReadGate.OVER_QUOTA, ctx);
        goOn.run();
        endWork(begun);
    }

    /// Others wait for memory that this connection holds: what has arrived is carried out now. What
    /// the client owes it owes still, and pauses for after its next answer.
    void cutShort() {
        if (pause != null) {
            pause.cancel(false);
            end();
        }
    }

    /// The connection ends: what has arrived is carried out without a pause.
    void lift() {
        lifted = true;
        cutShort();
    }
}
