package io.moldau.broker.partition.append;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.shard.Shards;
import io.moldau.env.Clock;
import io.moldau.log.AppendResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DelayedAcksTest {
    private static final int LONG_MS = 60_000;

    private final Shards shards = Shards.start(1, "ack", Clock.system());
    private volatile boolean awaitsOnlyOwnStep;
    private final DelayedAcks<AppendResult> queue =
            new DelayedAcks<>(
                    shards.all().getFirst(),
                    Clock.system(),
                    new AppendResult.Rejected(Errors.REQUEST_TIMED_OUT, "late", List.of()),
                    offset -> awaitsOnlyOwnStep && offset <= 5);
    private final List<String> responses = Collections.synchronizedList(new ArrayList<>());

    @AfterEach
    void close() {
        shards.close();
    }

    private void onShard(Runnable step) {
        CompletableFuture.runAsync(step, shards.all().getFirst()).join();
    }

    private void add(long endOffset, int timeoutMs) {
        onShard(() ->
                queue.add(
                        endOffset,
                        timeoutMs,
                        new AppendResult.Appended(endOffset - 1, endOffset - 1, -1, 10),
                        recordingCallback(endOffset)));
    }

    private Consumer<AppendResult> recordingCallback(long endOffset) {
        return result ->
                responses.add(
                        endOffset
                                + (result instanceof AppendResult.Rejected rejected
                                        ? " " + rejected.error()
                                        : ""));
    }

    @Test
    void completesRequestsInOrderWhenTheirOffsetIsReached() {
        add(5, LONG_MS);
        add(7, LONG_MS);
        add(9, LONG_MS);

        onShard(() -> queue.advance(8));

        assertThat(responses).containsExactly("5", "7");
    }

    @Test
    void aRetryDoesNotWaitForLaterBatches() {
        add(5, LONG_MS);
        add(7, LONG_MS);
        add(9, LONG_MS);
        add(5, LONG_MS);

        onShard(() -> queue.advance(7));

        assertThat(responses).containsExactly("5", "5", "7");
    }

    @Test
    void timesOutOnlyExpiredRequests() {
        add(5, LONG_MS);
        add(7, 20);
        add(9, DelayedAcks.NO_TIMEOUT);
        add(11, 40);

        await().atMost(Duration.ofSeconds(10))
                .untilAsserted(() ->
                        assertThat(responses)
                                .containsExactly(
                                        "7 " + Errors.REQUEST_TIMED_OUT,
                                        "11 " + Errors.REQUEST_TIMED_OUT));
    }

    @Test
    void timesOutASingleRequest() {
        add(7, 20);

        await().atMost(Duration.ofSeconds(10))
                .untilAsserted(() ->
                        assertThat(responses).containsExactly("7 " + Errors.REQUEST_TIMED_OUT));
    }

    @Test
    void aRequestOutlastsItsTimeoutOnlyUntilItWaitsForAFollower() {
        // given
        awaitsOnlyOwnStep = true;
        add(5, 0);
        add(7, 20);
        await().until(() -> !responses.isEmpty());
        assertThat(responses).containsExactly("7 " + Errors.REQUEST_TIMED_OUT);

        // when
        awaitsOnlyOwnStep = false;

        // then
        await().atMost(Duration.ofMillis(DelayedAcks.OWN_STEP_TIMEOUT_MS_MIN - 1_000))
                .until(() -> responses.contains("5 " + Errors.REQUEST_TIMED_OUT));
    }

    @Test
    void failsAllRequestsAtOnce() {
        add(5, LONG_MS);
        add(7, LONG_MS);

        onShard(() ->
                queue.failAll(
                        new AppendResult.Rejected(
                                Errors.NOT_LEADER_OR_FOLLOWER, "deposed", List.of())));

        assertThat(responses)
                .containsExactly("5 NOT_LEADER_OR_FOLLOWER", "7 NOT_LEADER_OR_FOLLOWER");
        assertThat(queue.isEmpty()).isTrue();
    }
}
