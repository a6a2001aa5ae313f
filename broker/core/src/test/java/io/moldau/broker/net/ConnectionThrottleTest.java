package io.moldau.broker.net;

import static io.moldau.broker.net.NetConfigs.withIdleMsMax;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestRouter;
import io.moldau.broker.group.InMemoryMetadataStore;
import io.moldau.broker.quota.ClientQuotas;
import io.moldau.broker.quota.QuotaWindows;
import io.moldau.broker.security.ListenerSecurity;
import io.moldau.broker.shard.WorkTime;
import io.moldau.env.Clock;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.AlterQuotas;
import io.moldau.metadata.MetadataCommand.QuotaChange;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaEntity.Name;
import io.moldau.metadata.QuotaKey;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Each test starts with a client that has a quota of 100 bytes per second and has produced 1,000
/// bytes.
final class ConnectionThrottleTest {
    private static final long WORK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private CompletableFuture<ApiMessage> produced =
            CompletableFuture.completedFuture(new ProduceResponseData());

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ConnectionHandler handler =
            new ConnectionHandler(
                            ListenerSecurity.none("TEST"),
                            channel,
                            new RequestDecoder(
                                    new RequestRouter(
                                            List.of(
                                                    new StubRequestHandler<>(
                                                            ApiKeys.PRODUCE, (_, _) -> produced),
                                                    new StubRequestHandler<>(
                                                            ApiKeys.METADATA,
                                                            (context, _) -> work(context)))),
                                    RequestLimits.DEFAULTS),
                            Resources.withRequestBytesMax(100_000),
                            withIdleMsMax(NetConfigs.of(List.of()), 2_000))
                    .withQuotas(quotas());

    /// The thread time that the client's quota counts.
    private WorkTime time = new WorkTime();

    private CompletableFuture<ApiMessage> work(RequestContext context) {
        time = context.connection().workTime();
        LockSupport.parkNanos(WORK_NANOS);
        return CompletableFuture.completedFuture(new MetadataResponseData());
    }

    private static ClientQuotas quotas() {
        var metadata = new InMemoryMetadataStore();
        metadata.apply(new RaiseFeatureLevel("", FeatureLevel.SECURITY.number()));
        metadata.apply(
                new AlterQuotas(
                        QuotaEntity.ofUser(Name.DEFAULT),
                        List.of(
                                new QuotaChange(QuotaKey.PRODUCER_BYTE_RATE, 100.0),
                                new QuotaChange(QuotaKey.REQUEST_PERCENTAGE, 100.0))));
        var quotas = new ClientQuotas(Clock.system(), new QuotaWindows(1, 1, 1, 1));
        quotas.start(metadata.image());
        return quotas;
    }

    @BeforeEach
    void exceedQuota() {
        channel.freezeTime();
        channel.pipeline().addLast(handler);
        handler.channelActive(channel.pipeline().firstContext());
        channel.writeInbound(Unpooled.wrappedBuffer(Frames.produce(1, 1, new byte[1000])));
    }

    @AfterEach
    void releaseBuffers() {
        channel.finishAndReleaseAll();
    }

    private int responseCount() {
        channel.runPendingTasks();
        return channel.outboundMessages().size();
    }

    private void advanceSeconds(long seconds) {
        channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();
    }

    @Test
    void respondsImmediatelyAndStopsReadingForTheThrottleTime() {
        assertThat(responseCount()).isEqualTo(1);
        assertThat(channel.config().isAutoRead()).isFalse();

        advanceSeconds(5);
        boolean readTooEarly = channel.config().isAutoRead();
        advanceSeconds(6);

        assertThat(readTooEarly).isFalse();
        assertThat(channel.config().isAutoRead()).isTrue();
    }

    @Test
    void requestsWaitUntilThrottlingEnds() {
        channel.writeInbound(Unpooled.wrappedBuffer(Frames.metadata(2)));
        int before = responseCount();

        advanceSeconds(11);

        assertThat(before).isEqualTo(1);
        assertThat(responseCount()).isEqualTo(2);
    }

    @Test
    void threadTimeOfDelayedRequestsIsRecorded() {
        channel.writeInbound(Unpooled.wrappedBuffer(Frames.metadata(2)));

        advanceSeconds(11);

        assertThat(time.totalNanos()).isGreaterThanOrEqualTo(WORK_NANOS);
    }

    @Test
    void pipelinedProducesDoNotRunPastTheQuota() {
        // given
        advanceSeconds(11);
        produced = new CompletableFuture<>();
        channel.writeInbound(
                Unpooled.wrappedBuffer(
                        Frames.concat(
                                Frames.produce(2, 1, new byte[1000]),
                                Frames.produce(3, 1, new byte[1000]))));

        // when
        produced.complete(new ProduceResponseData());

        // then
        assertThat(responseCount()).isEqualTo(2);
    }

    @Test
    void aThrottledConnectionIsNotIdle() {
        advanceSeconds(5);

        assertThat(channel.isActive()).isTrue();
    }

    @Test
    void memoryPressureUnthrottlesAConnectionWithAPartialFrame() {
        // given
        advanceSeconds(11);
        produced = new CompletableFuture<>();
        var next = Frames.produce(3, 1, new byte[1000]);
        channel.writeInbound(
                Unpooled.wrappedBuffer(
                        Frames.concat(
                                Frames.produce(2, 1, new byte[1000]), Arrays.copyOf(next, 500))));
        produced.complete(new ProduceResponseData());
        channel.runPendingTasks();
        boolean readWhileThrottled = channel.config().isAutoRead();

        // when
        handler.closeIfStalled(10_000);

        // then
        assertThat(readWhileThrottled).isFalse();
        assertThat(channel.config().isAutoRead()).isTrue();
    }

    @Test
    void shutdownProcessesReceivedRequests() {
        channel.writeInbound(Unpooled.wrappedBuffer(Frames.metadata(2)));

        handler.stop();

        assertThat(responseCount()).isEqualTo(2);
    }
}
