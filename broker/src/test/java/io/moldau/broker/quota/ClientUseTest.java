package io.moldau.broker.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.MemoryGroupStore;
import io.moldau.broker.shard.WorkTime;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.AlterQuotas;
import io.moldau.metadata.MetadataCommand.QuotaChange;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaEntity.Name;
import io.moldau.metadata.QuotaKey;
import java.net.InetAddress;
import java.util.List;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClientUseTest {
    private static final int KILO = 1000;
    private static final Name EDU = new Name("edu");
    private static final Name ETL = new Name("etl");

    private final MemoryGroupStore metadata = new MemoryGroupStore();
    private final HandClock clock = new HandClock();

    /// Two windows allow a burst of one window.
    private final ClientQuotas quotas = new ClientQuotas(clock, new QuotaWindows(2, 1, 1, 1));

    @BeforeEach
    void follow() {
        metadata.apply(new RaiseFeatureLevel("", ClusterImage.SECURITY_LEVEL));
        quotas.start(metadata.image());
    }

    private void quota(QuotaEntity entity, QuotaKey key, double rate) {
        var before = metadata.image();
        metadata.apply(new AlterQuotas(entity, List.of(new QuotaChange(key, rate))));
        quotas.published(before, metadata.image());
    }

    private void producerRate(QuotaEntity entity, double rate) {
        quota(entity, QuotaKey.PRODUCER_BYTE_RATE, rate);
    }

    /// Returns the throttle time in seconds after a new connection produces 100 kB.
    private long pauseSeconds(String user, String clientId) {
        return produce(new ClientUse(quotas), user, clientId, 100 * KILO) / KILO;
    }

    private static long produce(ClientUse use, String user, String clientId, int bytes) {
        var request = new ProduceRequestData();
        use.begin(user, clientId, request, (short) 12);
        return use.end(request, bytes);
    }

    @Test
    void withoutQuotasNobodyPauses() {
        assertThat(quotas.isOff()).isTrue();
        assertThat(pauseSeconds("edu", "etl")).isZero();
    }

    @Test
    void theMoreIsSaidOfAClientTheSoonerItCounts() {
        producerRate(QuotaEntity.ofClient(Name.DEFAULT), 50 * KILO);
        assertThat(pauseSeconds("edu", "etl")).isEqualTo(1);
        producerRate(QuotaEntity.ofClient(ETL), 25 * KILO);
        assertThat(pauseSeconds("edu", "etl")).isEqualTo(3);
        producerRate(QuotaEntity.ofUser(Name.DEFAULT), 20 * KILO);
        assertThat(pauseSeconds("edu", "etl")).isEqualTo(4);
        producerRate(QuotaEntity.ofUser(EDU), 10 * KILO);
        assertThat(pauseSeconds("edu", "etl")).isEqualTo(9);
        producerRate(QuotaEntity.ofClientOfUser(EDU, Name.DEFAULT), 5 * KILO);
        assertThat(pauseSeconds("edu", "etl")).isEqualTo(19);
        producerRate(QuotaEntity.ofClientOfUser(EDU, ETL), 4 * KILO);
        assertThat(pauseSeconds("edu", "etl")).isEqualTo(24);
    }

    @Test
    void allConnectionsOfAUserShareItsQuota() {
        producerRate(QuotaEntity.ofUser(EDU), 100 * KILO);

        assertThat(pauseSeconds("edu", "etl")).isZero();
        assertThat(pauseSeconds("edu", "other")).isEqualTo(1);
        assertThat(pauseSeconds("eva", "etl")).isZero();
    }

    @Test
    void theTimeOfThreadsIsCountedInPercentOfOne() {
        quota(QuotaEntity.ofUser(EDU), QuotaKey.REQUEST_PERCENTAGE, 0.001);
        var use = new ClientUse(quotas);
        var request = new MetadataRequestData();
        use.begin("edu", "etl", request, (short) 12);

        long begun = WorkTime.begin(use.time());
        while (System.nanoTime() - begun < 1_000_000) {
            Thread.onSpinWait();
        }
        WorkTime.end(use.time(), begun);

        // 1 ms is 0.1 % of a second, which uses 100 s of this quota. The throttle time is capped at
        // one window.
        assertThat(use.end(request, 0)).isEqualTo(1000);
    }

    @Test
    void topicsBeyondTheMutationQuotaAreRejected() {
        quota(QuotaEntity.ofUser(EDU), QuotaKey.CONTROLLER_MUTATION_RATE, 1);
        var use = new ClientUse(quotas);
        var request = new DeleteTopicsRequestData();

        use.begin("edu", "", request, (short) 5);
        assertThat(use.mutationQuota().tryRecord(10)).isTrue();
        assertThat(use.end(request, 0)).isZero();

        use.begin("edu", "", request, (short) 5);
        assertThat(use.mutationQuota().tryRecord(10)).isFalse();
        assertThat(use.end(request, 0)).isBetween(9000L, 9001L);
    }

    @Test
    void anOldClientBeyondTheMutationQuotaIsServedAndThrottled() {
        quota(QuotaEntity.ofUser(EDU), QuotaKey.CONTROLLER_MUTATION_RATE, 1);
        var use = new ClientUse(quotas);
        var request = new DeleteTopicsRequestData();

        use.begin("edu", "", request, (short) 4);

        assertThat(use.mutationQuota().tryRecord(10)).isTrue();
        assertThat(use.mutationQuota().tryRecord(10)).isTrue();
        assertThat(use.end(request, 0)).isBetween(19_000L, 19_001L);
    }

    @Test
    void theFirstProduceAfterAReconnectIsDelayedOnce() {
        producerRate(QuotaEntity.ofUser(EDU), 20 * KILO);
        assertThat(pauseSeconds("edu", "etl")).isEqualTo(4);
        var reconnected = new ClientUse(quotas);

        assertThat(reconnected.begin("edu", "etl", new MetadataRequestData(), (short) 12)).isZero();
        assertThat(reconnected.begin("edu", "etl", new ProduceRequestData(), (short) 12))
                .isBetween(4000L, 4001L);
        assertThat(reconnected.begin("edu", "etl", new ProduceRequestData(), (short) 12)).isZero();
    }

    @Test
    void aThrottledConsumerIsNotStarvedByAnotherThatSharesItsQuota() {
        quota(QuotaEntity.ofUser(EDU), QuotaKey.CONSUMER_BYTE_RATE, KILO);
        var request = new FetchRequestData();
        var fast = new ClientUse(quotas);
        var slow = new ClientUse(quotas);
        fast.begin("edu", "fast", request, (short) 12);
        slow.begin("edu", "slow", request, (short) 12);

        fast.fetchQuota().record(fast.fetchQuota().availableBytes());
        assertThat(slow.fetchQuota().availableBytes()).isZero();
        clock.pass(slow.end(request, 0));
        fast.fetchQuota().record(fast.fetchQuota().availableBytes());

        assertThat(slow.fetchQuota().availableBytes()).isEqualTo(KILO);
    }

    @Test
    void eachAddressHasItsOwnNewConnections() {
        quota(QuotaEntity.ofAddress(Name.DEFAULT), QuotaKey.CONNECTION_CREATION_RATE, 2);
        quota(
                QuotaEntity.ofAddress(new Name("127.0.0.9")),
                QuotaKey.CONNECTION_CREATION_RATE,
                1000);

        assertThat(comeIn("127.0.0.1")).isEqualTo(3);
        assertThat(comeIn("127.0.0.2")).isEqualTo(3);
        assertThat(comeIn("127.0.0.9")).isEqualTo(100);
        clock.pass(1000);
        assertThat(comeIn("127.0.0.1")).isEqualTo(2);
    }

    /// Returns how many of 100 connection attempts are allowed.
    private int comeIn(String address) {
        int in = 0;
        for (int i = 0; i < 100; i++) {
            in += quotas.connect(InetAddress.ofLiteral(address)) == 0 ? 1 : 0;
        }
        return in;
    }
}
