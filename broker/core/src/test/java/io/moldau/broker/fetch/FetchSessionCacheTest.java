package io.moldau.broker.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.Clock;
import io.moldau.env.MemoryAccount;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class FetchSessionCacheTest {
    private static final short VERSION = 12;
    private final TestClock clock = new TestClock();
    private final MemoryAccount account = MemoryAccount.unlimited();
    private final FetchSessionCache sessions = new FetchSessionCache(2, 100, account, clock);

    @Test
    void aSessionBeyondTheMemoryIsServedWithoutOne() {
        account.setLimitBytes(10_000);

        var plan = read(sessions.plan(request(0, 0, "t".repeat(10_000), 0), VERSION, false));

        assertThat(plan.sessionId()).isZero();
        assertThat(account.usedBytes()).isZero();
    }

    @Test
    void aSessionThatOutgrowsTheMemoryEndsAndHoldsNone() {
        account.setLimitBytes(10_000);
        int id = read(sessions.plan(request(0, 0, "t", 0), VERSION, false)).sessionId();

        var plan = sessions.plan(request(id, 1, "t".repeat(10_000), 0), VERSION, false);

        assertThat(plan).isEqualTo(new FetchPlan.Rejected(Errors.FETCH_SESSION_ID_NOT_FOUND));
        assertThat(account.usedBytes()).isZero();
    }

    @Test
    void anOldClientIsServedWithoutASession() {
        // when
        var plan = read(sessions.plan(request(0, 0, "t", 0, 1), (short) 6, false));

        // then
        assertThat(plan.sessionId()).isZero();
        assertThat(plan.full()).isTrue();
        assertThat(plan.targets()).hasSize(2);
    }

    /// Kafka 4.3.1 behaves the same, with and without a session.
    @Test
    void theLastEntryWinsForADuplicatePartition() {
        // given
        var request = request(0, 0, "t", 0, 0);
        request.topics().getFirst().partitions().getLast().setFetchOffset(7);

        // when
        var plan = read(sessions.plan(request, (short) 6, false));

        // then
        assertThat(plan.targets()).extracting(FetchTarget::fetchOffset).containsExactly(7L);
    }

    @Test
    void anIncrementalRequestReadsAllPartitionsOfItsSession() {
        // given
        var opened = read(sessions.plan(request(0, 0, "t", 0, 1), VERSION, false));

        // when
        var next = read(sessions.plan(request(opened.sessionId(), 1, "t", 2), VERSION, false));

        // then
        assertThat(next.sessionId()).isEqualTo(opened.sessionId());
        assertThat(next.full()).isFalse();
        assertThat(next.targets()).extracting(FetchTarget::partition).containsExactly(0, 1, 2);
    }

    @Test
    void forgottenPartitionsAreNoLongerRead() {
        // given
        int id = read(sessions.plan(request(0, 0, "t", 0, 1), VERSION, false)).sessionId();
        var request = request(id, 1, "t");
        request.forgottenTopicsData()
                .add(new ForgottenTopic().setTopic("t").setPartitions(List.of(0)));

        // when
        var next = read(sessions.plan(request, VERSION, false));

        // then
        assertThat(next.targets()).extracting(FetchTarget::partition).containsExactly(1);
    }

    @Test
    void anUnknownSessionIsRejected() {
        assertThat(sessions.plan(request(77, 1, "t", 0), VERSION, false))
                .isEqualTo(new FetchPlan.Rejected(Errors.FETCH_SESSION_ID_NOT_FOUND));
    }

    @Test
    void anUnexpectedSessionEpochIsRejected() {
        // given
        int id = read(sessions.plan(request(0, 0, "t", 0), VERSION, false)).sessionId();

        // when
        var plan = sessions.plan(request(id, 5, "t"), VERSION, false);

        // then
        assertThat(plan).isEqualTo(new FetchPlan.Rejected(Errors.INVALID_FETCH_SESSION_EPOCH));
    }

    @Test
    void aSessionByNameIsNotContinuedByTopicId() {
        // given
        int id = read(sessions.plan(request(0, 0, "t", 0), VERSION, false)).sessionId();

        // when
        var plan = sessions.plan(request(id, 1, ""), (short) 13, true);

        // then
        assertThat(plan).isEqualTo(new FetchPlan.Rejected(Errors.FETCH_SESSION_TOPIC_ID_ERROR));
    }

    @Test
    void theFinalEpochClosesTheSession() {
        // given
        int id = read(sessions.plan(request(0, 0, "t", 0), VERSION, false)).sessionId();

        // when
        var last = read(sessions.plan(request(id, -1, "t", 0), VERSION, false));

        // then
        assertThat(last.sessionId()).isZero();
        assertThat(sessions.size()).isZero();
    }

    @Test
    void aFullCacheServesSessionlessUntilAnIdleSessionIsEvicted() {
        // given
        sessions.plan(request(0, 0, "a", 0), VERSION, false);
        sessions.plan(request(0, 0, "b", 0), VERSION, false);

        // when
        var third = read(sessions.plan(request(0, 0, "c", 0), VERSION, false));
        clock.nanos += TimeUnit.MINUTES.toNanos(3);
        var fourth = read(sessions.plan(request(0, 0, "d", 0), VERSION, false));

        // then
        assertThat(third.sessionId()).isZero();
        assertThat(fourth.sessionId()).isPositive();
        assertThat(sessions.size()).isEqualTo(1);
    }

    private static FetchPlan.Read read(FetchPlan plan) {
        assertThat(plan).isInstanceOf(FetchPlan.Read.class);
        return (FetchPlan.Read) plan;
    }

    private static FetchRequestData request(int id, int epoch, String topic, int... partitions) {
        var request = new FetchRequestData().setSessionId(id).setSessionEpoch(epoch);
        if (partitions.length > 0) {
            var fetchTopic = new FetchTopic().setTopic(topic).setTopicId(Uuid.ZERO_UUID);
            for (int partition : partitions) {
                fetchTopic.partitions().add(new FetchPartition().setPartition(partition));
            }
            request.topics().add(fetchTopic);
        }
        return request;
    }

    private static final class TestClock implements Clock {
        private long nanos;

        @Override
        public long wallMs() {
            return TimeUnit.NANOSECONDS.toMillis(nanos);
        }

        @Override
        public long monotonicNanos() {
            return nanos;
        }
    }

    @Test
    void partitionsBeyondTheCacheLimitAreFetchedWithoutASession() {
        var cached = (FetchPlan.Read) sessions.plan(range(0, 60), (short) 12, false);
        var uncached = (FetchPlan.Read) sessions.plan(range(0, 60), (short) 12, false);
        var grown =
                sessions.plan(
                        range(60, 120).setSessionId(cached.sessionId()).setSessionEpoch(1),
                        (short) 12,
                        false);
        var afterEviction = (FetchPlan.Read) sessions.plan(range(0, 100), (short) 12, false);

        assertThat(uncached.sessionId()).isZero();
        assertThat(uncached.targets()).hasSize(60);
        assertThat(grown).isEqualTo(new FetchPlan.Rejected(Errors.FETCH_SESSION_ID_NOT_FOUND));
        assertThat(afterEviction.sessionId()).isPositive();
    }

    private static FetchRequestData range(int from, int to) {
        var topic = new FetchRequestData.FetchTopic().setTopic("t");
        for (int i = from; i < to; i++) {
            topic.partitions().add(new FetchRequestData.FetchPartition().setPartition(i));
        }
        return new FetchRequestData().setSessionEpoch(0).setTopics(List.of(topic));
    }
}
