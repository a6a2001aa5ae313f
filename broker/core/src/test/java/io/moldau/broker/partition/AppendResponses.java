package io.moldau.broker.partition;

import static org.awaitility.Awaitility.await;

import io.moldau.log.AppendResult;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.awaitility.core.ThrowingRunnable;

/// Waits for append responses and conditions, with a timeout that allows for a busy machine.
final class AppendResponses {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private AppendResponses() {}

    static AppendResult of(CompletableFuture<AppendResult> response) {
        return response.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }

    /// Returns the error of the response, or [Errors#NONE] if the append succeeded.
    static Errors errorOf(CompletableFuture<AppendResult> response) {
        return of(response) instanceof AppendResult.Rejected rejected
                ? rejected.error()
                : Errors.NONE;
    }

    static void eventually(ThrowingRunnable assertion) {
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(10)).untilAsserted(assertion);
    }
}
