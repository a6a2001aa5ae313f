package io.moldau.env;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;
import org.jspecify.annotations.NullMarked;

/// Applies the default timeout of JUnit's tests to every property. jqwik has no timeouts.
@NullMarked
public final class PropertyTimeoutHook implements AroundPropertyHook {
    private final Duration timeout;

    public PropertyTimeoutHook() {
        this(
                Duration.ofMinutes(
                        Long.parseLong(
                                System.getProperty(
                                                "junit.jupiter.execution.timeout.default", "10 m")
                                        .replace(" m", ""))));
    }

    PropertyTimeoutHook(Duration timeout) {
        this.timeout = timeout;
    }

    @Override
    public PropagationMode propagateTo() {
        return PropagationMode.ALL_DESCENDANTS;
    }

    @Override
    public PropertyExecutionResult aroundProperty(
            PropertyLifecycleContext context, PropertyExecutor property) {
        var thread = Thread.currentThread();
        var finished = new CompletableFuture<Boolean>();
        var timedOut =
                finished.completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
                        .thenApply(inTime -> {
                            if (!inTime) {
                                thread.interrupt();
                            }
                            return !inTime;
                        });
        PropertyExecutionResult result;
        try {
            result = property.execute();
        } finally {
            finished.complete(true);
        }
        if (!timedOut.join()) {
            return result;
        }
        var _ = Thread.interrupted();
        var failure = new TimeoutException("the property timed out after " + timeout);
        result.throwable().ifPresent(failure::initCause);
        return result.mapToFailed(failure);
    }
}
