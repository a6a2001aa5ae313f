package io.moldau.chaos.fuzz;

import io.moldau.broker.logging.Logging;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;

/// Fails a target once this process logs an error. A broker survives a failed log or task and
/// continues to respond, so its responses do not show every fault.
final class ErrorLogCheck implements FuzzTarget {
    private final FuzzTarget target;
    private final AtomicReference<String> firstError = new AtomicReference<>();

    ErrorLogCheck(FuzzTarget target) {
        this.target = target;
        Logging.setErrorListener(message -> firstError.compareAndSet(null, message));
    }

    @Override
    public byte[] generate(Random random) {
        return target.generate(random);
    }

    @Override
    public byte[] mutate(byte[] input, Random random) {
        return target.mutate(input, random);
    }

    @Override
    public String run(byte[] input) {
        var behaviour = target.run(input);
        var error = firstError.get();
        if (error != null) {
            throw new FuzzFailureException(
                    "this input or an earlier one caused the error '%s'; see the log above"
                            .formatted(error),
                    null);
        }
        return behaviour;
    }

    @Override
    public void close() {
        Logging.setErrorListener(null);
        target.close();
    }
}
