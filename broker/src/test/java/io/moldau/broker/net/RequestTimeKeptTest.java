package io.moldau.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestRouter;
import io.moldau.broker.group.MemoryGroupStore;
import io.moldau.broker.quota.ClientQuotas;
import io.moldau.broker.quota.QuotaWindows;
import io.moldau.broker.shard.WorkTime;
import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.AlterQuotas;
import io.moldau.metadata.MetadataCommand.QuotaChange;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaEntity.Name;
import io.moldau.metadata.QuotaKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/// Tests `request_percentage` with a client that always has requests in flight. Each request is
/// charged one second of thread time, so the load on the machine does not affect the result.
class RequestTimeKeptTest {
    private static final double PERCENT = 5000;
    private static final long WORK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int AT_ONCE = 10;

    private static final int MEASURED = 150;

    private final List<Long> begunNanos = Collections.synchronizedList(new ArrayList<>());

    private static ClientQuotas quotas() {
        var metadata = new MemoryGroupStore();
        metadata.apply(new RaiseFeatureLevel("", ClusterImage.SECURITY_LEVEL));
        metadata.apply(
                new AlterQuotas(
                        QuotaEntity.ofUser(Name.DEFAULT),
                        List.of(new QuotaChange(QuotaKey.REQUEST_PERCENTAGE, PERCENT))));
        var quotas = new ClientQuotas(Clock.system(), new QuotaWindows(1, 1, 1, 1));
        quotas.start(metadata.image());
        return quotas;
    }

    /// Charges thread time to the client, as a shard thread does.
    private CompletableFuture<MetadataResponseData> serve(RequestContext context) {
        long now = System.nanoTime();
        begunNanos.add(now);
        WorkTime.end(context.connection().workTime(), now - WORK_NANOS);
        return CompletableFuture.completedFuture(new MetadataResponseData());
    }

    @Test
    void theTimeThatThreadsSpendOnAClientIsTheShareThatItsQuotaSays() {
        // given
        var router =
                new RequestRouter(
                        List.of(new Toy<>(ApiKeys.METADATA, (context, _) -> serve(context))));
        var paused = new ArrayList<Integer>(); // Indexes of the throttled requests.

        // when
        try (var endpoint = Endpoint.bind(EndpointFixture.loopback(), router, quotas());
                var client = WireClient.dial(endpoint.listeners().getFirst().port())) {
            int answered = 0;
            while (paused.isEmpty() || paused.getLast() - paused.getFirst() < MEASURED) {
                for (int i = 0; i < AT_ONCE; i++) {
                    client.send(Frames.metadata(i));
                }
                for (int i = 0; i < AT_ONCE; i++) {
                    if (pauseMs(client) > 0) {
                        paused.add(answered);
                    }
                    answered++;
                }
            }
            client.send(Frames.metadata(0)).receive();
        }

        // then
        int first = paused.getFirst() + 1;
        int last = paused.getLast() + 1;
        long passed = begunNanos.get(last) - begunNanos.get(first);
        assertThat(100.0 * (last - first) * WORK_NANOS / passed)
                .isCloseTo(PERCENT, withinPercentage(10));
    }

    private static int pauseMs(WireClient client) {
        return Frames.answer(new MetadataResponseData(), 9, client.receive().orElseThrow())
                .throttleTimeMs();
    }
}
