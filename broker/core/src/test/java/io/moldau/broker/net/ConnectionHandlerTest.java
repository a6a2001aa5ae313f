package io.moldau.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.RequestRouter;
import io.moldau.broker.net.RequestMemory.Reservation;
import io.moldau.broker.security.ListenerSecurity;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ConnectionHandlerTest {
    private static final long BUDGET_BYTES = 100_000;

    private final SharedResources resources = Resources.withRequestBytesMax(BUDGET_BYTES);
    private final RequestMemory budget = resources.requests();
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ConnectionHandler handler =
            new ConnectionHandler(
                    ListenerSecurity.none("TEST"),
                    channel,
                    new RequestDecoder(
                            new RequestRouter(
                                    List.of(
                                            StubRequestHandler.immediate(ApiKeys.METADATA),
                                            StubRequestHandler.immediate(ApiKeys.PRODUCE))),
                            RequestLimits.DEFAULTS),
                    resources,
                    NetConfigs.of(List.of()));

    @AfterEach
    void releaseResponses() {
        channel.releaseOutbound();
    }

    private void connect() {
        channel.pipeline().addLast(handler);
        handler.channelActive(channel.pipeline().firstContext());
    }

    @Test
    void closesAConnectionWithAStalledPartialFrame() {
        // given
        connect();
        channel.writeInbound(Unpooled.wrappedBuffer(Arrays.copyOf(Frames.metadata(1), 10)));
        long heldBefore = budget.usedBytes();

        // when
        handler.closeIfStalled(0);

        // then
        assertThat(heldBefore).isPositive();
        assertThat(channel.isActive()).isFalse();
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void keepsAConnectionOpenBetweenFrames() {
        // given
        connect();
        channel.writeInbound(Unpooled.wrappedBuffer(Frames.metadata(1)));

        // when
        handler.closeIfStalled(0);

        // then
        assertThat(channel.isActive()).isTrue();
    }

    /// The connection is not stalled: other connections hold the memory that it needs.
    @Test
    void keepsAConnectionOpenWhileItWaitsForMemory() {
        // given
        var holder = holdAllMemory();
        connect();
        channel.writeInbound(Unpooled.wrappedBuffer(Frames.produce(1, 1, new byte[300_000])));

        // when
        handler.closeIfStalled(0);
        boolean readWhileWaiting = channel.config().isAutoRead();
        holder.cancel();
        channel.runPendingTasks();

        // then
        assertThat(readWhileWaiting).isFalse();
        assertThat(channel.isActive()).isTrue();
        assertThat(channel.config().isAutoRead()).isTrue();
        assertThat(channel.outboundMessages()).isNotEmpty();
    }

    @Test
    void answersASmallRequestWhileOthersHoldAllMemory() {
        holdAllMemory();
        connect();

        channel.writeInbound(Unpooled.wrappedBuffer(Frames.metadata(1)));

        assertThat(channel.outboundMessages()).isNotEmpty();
    }

    private RequestMemory.Reservation holdAllMemory() {
        var holder = budget.new Reservation(() -> {});
        holder.growTo(2 * (int) BUDGET_BYTES, RequestMemory.Priority.PROMPT);
        return holder;
    }
}
