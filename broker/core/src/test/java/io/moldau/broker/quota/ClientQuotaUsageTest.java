package io.moldau.broker.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.InMemoryMetadataStore;
import io.moldau.broker.shard.WorkTime;
import io.moldau.env.ManualClock;
import io.moldau.env.MemoryAccount;
import io.moldau.metadata.FeatureLevel;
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

class ClientQuotaUsageTest {
    private static final int KILO = 1000;
    private static final Name EDU = new Name("edu");
    private static final Name ETL = new Name("etl");

    private final InMemoryMetadataStore metadata = new InMemoryMetadataStore();
    private final ManualClock clock = new ManualClock();

    private final MemoryAccount account = MemoryAccount.unlimited();

    /// Two windows allow a burst of one window.
    private final ClientQuotas quotas =
            new ClientQuotas(clock, new QuotaWindows(2, 1, 1, 1), account);

    @BeforeEach
    void startQuotas() {
        metadata.apply(new RaiseFeatureLevel("", FeatureLevel.SECURITY.number()));
        quotas.start(metadata.image());
    }

    private void quota(QuotaEntity entity, QuotaKey key, double rate) {
        var before = metadata.image();
        metadata.apply(new AlterQuotas(entity, List.of(new QuotaChange(key, rate))));
        quotas.onImageChanged(before, metadata.image());
    }

    private void producerRate(QuotaEntity entity, double rate) {
        quota(entity, QuotaKey.PRODUCER_BYTE_RATE, rate);
    }

    /// Returns the throttle time in seconds after a new connection produces 100 kB.
    private long throttleSeconds(String user, String clientId) {
        return produce(new ClientQuotaUsage(quotas), user, clientId, 100 * KILO) / KILO;
    }

    private static long produce(ClientQuotaUsage usage, String user, String clientId, int bytes) {
        var request = new ProduceRequestData();
        usage.begin(user, clientId, request, (short) 12);
        return usage.end(request, bytes);
    }

    @Test
    void clientsBeyondTheMemoryAreStillThrottled() {
        account.setLimitBytes(100_000);
        producerRate(QuotaEntity.ofClient(QuotaEntity.Name.DEFAULT), 10 * KILO);

        for (int i = 0; i < 100; i++) {
            assertThat(throttleSeconds("edu", i + "c".repeat(30_000))).isPositive();
        }

        assertThat(quotas.tracked()).hasSize(3);
    }

    @Test
    void noClientIsThrottledWithoutQuotas() {
        assertThat(quotas.isEmpty()).isTrue();
        assertThat(throttleSeconds("edu", "etl")).isZero();
    }

    @Test
    void theMostSpecificQuotaTakesPrecedence() {
        producerRate(QuotaEntity.ofClient(Name.DEFAULT), 50 * KILO);
        assertThat(throttleSeconds("edu", "etl")).isEqualTo(1);
        producerRate(QuotaEntity.ofClient(ETL), 25 * KILO);
        assertThat(throttleSeconds("edu", "etl")).isEqualTo(3);
        producerRate(QuotaEntity.ofUser(Name.DEFAULT), 20 * KILO);
        assertThat(throttleSeconds("edu", "etl")).isEqualTo(4);
        producerRate(QuotaEntity.ofUser(EDU), 10 * KILO);
        assertThat(throttleSeconds("edu", "etl")).isEqualTo(9);
        producerRate(QuotaEntity.ofUserAndClient(EDU, Name.DEFAULT), 5 * KILO);
        assertThat(throttleSeconds("edu", "etl")).isEqualTo(19);
        producerRate(QuotaEntity.ofUserAndClient(EDU, ETL), 4 * KILO);
        assertThat(throttleSeconds("edu", "etl")).isEqualTo(24);
    }

    @Test
    void allConnectionsOfAUserShareItsQuota() {
        producerRate(QuotaEntity.ofUser(EDU), 100 * KILO);

        assertThat(throttleSeconds("edu", "etl")).isZero();
        assertThat(throttleSeconds("edu", "other")).isEqualTo(1);
        assertThat(throttleSeconds("eva", "etl")).isZero();
    }

    @Test
    void requestQuotaIsAPercentageOfOneThread() {
        quota(QuotaEntity.ofUser(EDU), QuotaKey.REQUEST_PERCENTAGE, 0.001);
        var usage = new ClientQuotaUsage(quotas);
        var request = new MetadataRequestData();
        usage.begin("edu", "etl", request, (short) 12);

        long startNanos = WorkTime.begin(usage.time());
        while (System.nanoTime() - startNanos < 1_000_000) {
            Thread.onSpinWait();
        }
        WorkTime.end(usage.time(), startNanos);

        // 1 ms is 0.1 % of a second, which uses 100 s of this quota. The throttle time is capped at
        // one window.
        assertThat(usage.end(request, 0)).isEqualTo(1000);
    }

    @Test
    void topicsBeyondTheMutationQuotaAreRejected() {
        quota(QuotaEntity.ofUser(EDU), QuotaKey.CONTROLLER_MUTATION_RATE, 1);
        var usage = new ClientQuotaUsage(quotas);
        var request = new DeleteTopicsRequestData();

        usage.begin("edu", "", request, (short) 5);
        assertThat(usage.mutationQuota().tryRecord(10)).isTrue();
        assertThat(usage.end(request, 0)).isZero();

        usage.begin("edu", "", request, (short) 5);
        assertThat(usage.mutationQuota().tryRecord(10)).isFalse();
        assertThat(usage.end(request, 0)).isBetween(9000L, 9001L);
    }

    @Test
    void anOldClientBeyondTheMutationQuotaIsServedAndThrottled() {
        quota(QuotaEntity.ofUser(EDU), QuotaKey.CONTROLLER_MUTATION_RATE, 1);
        var usage = new ClientQuotaUsage(quotas);
        var request = new DeleteTopicsRequestData();

        usage.begin("edu", "", request, (short) 4);

        assertThat(usage.mutationQuota().tryRecord(10)).isTrue();
        assertThat(usage.mutationQuota().tryRecord(10)).isTrue();
        assertThat(usage.end(request, 0)).isBetween(19_000L, 19_001L);
    }

    @Test
    void theFirstProduceAfterAReconnectIsDelayedOnce() {
        producerRate(QuotaEntity.ofUser(EDU), 20 * KILO);
        assertThat(throttleSeconds("edu", "etl")).isEqualTo(4);
        var reconnected = new ClientQuotaUsage(quotas);

        assertThat(reconnected.begin("edu", "etl", new MetadataRequestData(), (short) 12)).isZero();
        assertThat(reconnected.begin("edu", "etl", new ProduceRequestData(), (short) 12))
                .isBetween(4000L, 4001L);
        assertThat(reconnected.begin("edu", "etl", new ProduceRequestData(), (short) 12)).isZero();
    }

    @Test
    void aThrottledConsumerIsNotStarvedByAnotherThatSharesItsQuota() {
        quota(QuotaEntity.ofUser(EDU), QuotaKey.CONSUMER_BYTE_RATE, KILO);
        var request = new FetchRequestData();
        var fast = new ClientQuotaUsage(quotas);
        var slow = new ClientQuotaUsage(quotas);
        fast.begin("edu", "fast", request, (short) 12);
        slow.begin("edu", "slow", request, (short) 12);

        fast.fetchQuota().record(fast.fetchQuota().availableBytes());
        assertThat(slow.fetchQuota().availableBytes()).isZero();
        clock.advance(slow.end(request, 0));
        fast.fetchQuota().record(fast.fetchQuota().availableBytes());

        assertThat(slow.fetchQuota().availableBytes()).isEqualTo(KILO);
    }

    @Test
    void connectionRateIsTrackedPerAddress() {
        quota(QuotaEntity.ofIp(Name.DEFAULT), QuotaKey.CONNECTION_CREATION_RATE, 2);
        quota(QuotaEntity.ofIp(new Name("127.0.0.9")), QuotaKey.CONNECTION_CREATION_RATE, 1000);

        assertThat(allowedConnections("127.0.0.1")).isEqualTo(3);
        assertThat(allowedConnections("127.0.0.2")).isEqualTo(3);
        assertThat(allowedConnections("127.0.0.9")).isEqualTo(100);
        clock.advance(1000);
        assertThat(allowedConnections("127.0.0.1")).isEqualTo(2);
    }

    /// Returns how many of 100 connection attempts are allowed.
    private int allowedConnections(String address) {
        int allowed = 0;
        for (int i = 0; i < 100; i++) {
            allowed += quotas.tryRecordIpConnection(InetAddress.ofLiteral(address)) == 0 ? 1 : 0;
        }
        return allowed;
    }
}
