package io.moldau.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestRouter;
import io.moldau.broker.group.MemoryGroupStore;
import io.moldau.broker.quota.ClientQuotas;
import io.moldau.broker.quota.QuotaWindows;
import io.moldau.broker.security.ListenerSecurity;
import io.moldau.broker.shard.WorkTime;
import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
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
final class ThrottleTest {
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
                                                    new Toy<>(ApiKeys.PRODUCE, (_, _) -> produced),
                                                    new Toy<>(
                                                            ApiKeys.METADATA,
                                                            (context, _) -> work(context))))),
                            new MemoryBudget(100_000),
                            NetConfig.of(List.of()).withIdleMsMax(2_000))
                    .bound(quotas());

    /// The thread time that has not yet been charged to the client's quota.
    private WorkTime time = new WorkTime();

    private CompletableFuture<ApiMessage> work(RequestContext context) {
        time = context.connection().workTime();
        LockSupport.parkNanos(WORK_NANOS);
        return CompletableFuture.completedFuture(new MetadataResponseData());
    }

    private static ClientQuotas quotas() {
        var metadata = new MemoryGroupStore();
        metadata.apply(new RaiseFeatureLevel("", ClusterImage.SECURITY_LEVEL));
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
    void produceTooMuch() {
        channel.freezeTime();
        channel.pipeline().addLast(handler);
        handler.channelActive(channel.pipeline().firstContext());
        channel.writeInbound(Unpooled.wrappedBuffer(Frames.produce(1, 1, new byte[1000])));
    }

    @AfterEach
    void releaseWhatTheConnectionHolds() {
        channel.finishAndReleaseAll();
    }

    private int answers() {
        channel.runPendingTasks();
        return channel.outboundMessages().size();
    }

    private void pass(long seconds) {
        channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();
    }

    @Test
    void isAnsweredAtOnceAndNotReadFromUntilItHasPaused() {
        assertThat(answers()).isEqualTo(1);
        assertThat(channel.config().isAutoRead()).isFalse();

        pass(5);
        boolean readTooEarly = channel.config().isAutoRead();
        pass(6);

        assertThat(readTooEarly).isFalse();
        assertThat(channel.config().isAutoRead()).isTrue();
    }

    @Test
    void whatArrivedMeanwhileWaitsForTheEndOfThePause() {
        channel.writeInbound(Unpooled.wrappedBuffer(Frames.metadata(2)));
        int before = answers();

        pass(11);

        assertThat(before).isEqualTo(1);
        assertThat(answers()).isEqualTo(2);
    }

    @Test
    void theTimeOfWhatWaitedForTheEndOfThePauseIsCounted() {
        channel.writeInbound(Unpooled.wrappedBuffer(Frames.metadata(2)));

        pass(11);

        assertThat(time.takeNanos()).isGreaterThanOrEqualTo(WORK_NANOS);
    }

    @Test
    void pipelinedProducesDoNotRunPastTheQuota() {
        // given
        pass(11);
        produced = new CompletableFuture<>();
        channel.writeInbound(
                Unpooled.wrappedBuffer(
                        Frames.joined(
                                Frames.produce(2, 1, new byte[1000]),
                                Frames.produce(3, 1, new byte[1000]))));

        // when
        produced.complete(new ProduceResponseData());

        // then
        assertThat(answers()).isEqualTo(2);
    }

    @Test
    void whoPausesIsNotTakenForIdle() {
        pass(5);

        assertThat(channel.isActive()).isTrue();
    }

    @Test
    void whoHoldsHalfARequestGoesOnWhenOthersWaitForMemory() {
        // given
        pass(11);
        produced = new CompletableFuture<>();
        var next = Frames.produce(3, 1, new byte[1000]);
        channel.writeInbound(
                Unpooled.wrappedBuffer(
                        Frames.joined(
                                Frames.produce(2, 1, new byte[1000]), Arrays.copyOf(next, 500))));
        produced.complete(new ProduceResponseData());
        channel.runPendingTasks();
        boolean readWhilePausing = channel.config().isAutoRead();

        // when
        handler.closeIfStalled(10_000);

        // then
        assertThat(readWhilePausing).isFalse();
        assertThat(channel.config().isAutoRead()).isTrue();
    }

    @Test
    void aNodeThatStopsCarriesOutWhatHasArrived() {
        channel.writeInbound(Unpooled.wrappedBuffer(Frames.metadata(2)));

        handler.stop();

        assertThat(answers()).isEqualTo(2);
    }
}
