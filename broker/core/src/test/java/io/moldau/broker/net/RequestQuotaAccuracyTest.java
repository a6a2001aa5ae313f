package io.moldau.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.group.InMemoryMetadataStore;
import io.moldau.broker.quota.ClientQuotas;
import io.moldau.broker.quota.QuotaWindows;
import io.moldau.broker.shard.WorkTime;
import io.moldau.env.Clock;
import io.moldau.metadata.FeatureLevel;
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
/// charged one second of thread time, and a busy machine only lengthens the run and shortens the
/// throttles.
class RequestQuotaAccuracyTest {
    private static final double PERCENT = 5000;
    private static final long WORK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int IN_FLIGHT = 10;

    private static final int MEASURED_REQUESTS = 150;

    private final List<Long> startNanos = Collections.synchronizedList(new ArrayList<>());

    private static ClientQuotas quotas() {
        var metadata = new InMemoryMetadataStore();
        metadata.apply(new RaiseFeatureLevel("", FeatureLevel.SECURITY.number()));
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
        startNanos.add(now);
        WorkTime.end(context.connection().workTime(), now - WORK_NANOS);
        return CompletableFuture.completedFuture(new MetadataResponseData());
    }

    @Test
    void threadTimeMatchesTheRequestPercentageQuota() {
        // given
        var handler = new StubRequestHandler<>(ApiKeys.METADATA, (context, _) -> serve(context));
        var throttled = new ArrayList<Integer>(); // Indexes of the throttled requests.
        long throttledMs = 0; // Without the first throttle, which precedes the measurement.

        // when
        try (var broker = SocketServerFixture.start(quotas(), handler);
                var client = RawFrameClient.connect(broker.port())) {
            int responses = 0;
            while (throttled.isEmpty()
                    || throttled.getLast() - throttled.getFirst() < MEASURED_REQUESTS) {
                for (int i = 0; i < IN_FLIGHT; i++) {
                    client.send(Frames.metadata(i));
                }
                for (int i = 0; i < IN_FLIGHT; i++) {
                    int throttleMs = throttleTimeMs(client);
                    if (throttleMs > 0) {
                        throttledMs += throttled.isEmpty() ? 0 : throttleMs;
                        throttled.add(responses);
                    }
                    responses++;
                }
            }
            client.send(Frames.metadata(0)).receive();
        }

        // then
        int first = throttled.getFirst() + 1;
        int last = throttled.getLast() + 1;
        long elapsedNanos = startNanos.get(last) - startNanos.get(first);
        double quotaNanos = 100.0 * (last - first) * WORK_NANOS / PERCENT;
        assertThat((double) elapsedNanos).isGreaterThan(quotaNanos / 1.1);
        assertThat(throttledMs * 1e6).isLessThan(quotaNanos / 0.9);
    }

    private static int throttleTimeMs(RawFrameClient client) {
        return Frames.parseResponse(new MetadataResponseData(), 9, client.receive().orElseThrow())
                .throttleTimeMs();
    }
}
