package io.moldau.broker.app.operator;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ThrowingRunnable;

/// Waits for conditions. `-Dmoldau.operator.timeout.seconds` shortens a run that is expected to
/// fail.
final class Patience {
    static final Duration TIMEOUT =
            Duration.ofSeconds(Long.getLong("moldau.operator.timeout.seconds", 90));

    /// Several periods of every background task that deletes something.
    private static final Duration OBSERVATION = Duration.ofSeconds(1);

    private Patience() {}

    /// An assertion that fails in the condition ends the wait.
    static void until(String description, Callable<Boolean> condition) {
        polling(description).until(condition);
    }

    static void eventually(ThrowingRunnable assertion) {
        polling(null).untilAsserted(assertion);
    }

    /// Fails as soon as the assertion does.
    static void holds(Site.Action assertion) {
        polling(null)
                .during(OBSERVATION)
                .until(() -> {
                    assertion.run();
                    return true;
                });
    }

    private static ConditionFactory polling(String description) {
        return await(description)
                .dontCatchUncaughtExceptions()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(30))
                .atMost(TIMEOUT);
    }
}
