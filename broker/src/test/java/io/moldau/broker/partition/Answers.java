package io.moldau.broker.partition;

import static org.awaitility.Awaitility.await;

import io.moldau.log.AppendResult;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.awaitility.core.ThrowingRunnable;

/// Waits for append responses and conditions, with a timeout that allows for a busy machine.
final class Answers {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private Answers() {}

    static AppendResult of(CompletableFuture<AppendResult> answer) {
        return answer.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    }

    /// Returns the error of the response, or [Errors#NONE] if the append succeeded.
    static Errors errorOf(CompletableFuture<AppendResult> answer) {
        return of(answer) instanceof AppendResult.Refused refused ? refused.error() : Errors.NONE;
    }

    static void eventually(ThrowingRunnable holds) {
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(10)).untilAsserted(holds);
    }
}
