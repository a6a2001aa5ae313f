package io.moldau.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.engine.execution.lifecycle.PlainExecutionResult;
import org.junit.jupiter.api.Test;

class PropertyTimeoutHookTest {
    @Test
    void interruptsAndFailsAPropertyThatHangs() {
        var result =
                new PropertyTimeoutHook(Duration.ofMillis(10))
                        .aroundProperty(null, PropertyTimeoutHookTest::hang);

        assertThat(result.status()).isEqualTo(PropertyExecutionResult.Status.FAILED);
        assertThat(result.throwable().orElseThrow()).hasMessageContaining("timed out");
        assertThat(Thread.currentThread().isInterrupted()).isFalse();
    }

    private static PropertyExecutionResult hang() {
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return PlainExecutionResult.successful();
    }
}
