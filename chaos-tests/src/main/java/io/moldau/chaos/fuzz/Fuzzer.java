package io.moldau.chaos.fuzz;

import io.moldau.chaos.fuzz.FuzzTarget.FuzzFailureException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/// Runs inputs against one target until the deadline or the first failure.
final class Fuzzer {
    private final FuzzTarget target;
    private final Corpus corpus;
    private final Random random;
    private final Map<String, Integer> unexpectedErrors = new LinkedHashMap<>();
    private long inputs;
    private int newBehaviours;

    Fuzzer(FuzzTarget target, Corpus corpus, long seed) {
        this.target = target;
        this.corpus = corpus;
        this.random = new Random(seed);
    }

    /// A failure, and the file with the input that reproduces it.
    record Failure(String message, Path file, Throwable cause) {}

    /// Runs the stored corpus, and then new inputs.
    ///
    /// @param deadlineNanos the deadline, in terms of [System#nanoTime()]
    /// @param inputsMax the maximum number of new inputs
    /// @return the first failure, or empty if there was none
    Optional<Failure> run(long deadlineNanos, long inputsMax) {
        var failure = runInputs(deadlineNanos, inputsMax);
        corpus.clearRunning();
        return failure;
    }

    private Optional<Failure> runInputs(long deadlineNanos, long inputsMax) {
        for (var stored : corpus.stored()) {
            var failure = run(stored);
            if (failure.isPresent()) {
                return failure;
            }
        }
        int known = corpus.size();
        for (long i = 0; i < inputsMax && System.nanoTime() < deadlineNanos; i++) {
            var failure = run(next());
            newBehaviours = corpus.size() - known;
            if (failure.isPresent()) {
                return failure;
            }
        }
        return Optional.empty();
    }

    private byte[] next() {
        if (corpus.isEmpty() || random.nextInt(4) == 0) {
            return target.generate(random);
        }
        return target.mutate(
                random.nextInt(4) == 0 ? target.generate(random) : corpus.pick(random), random);
    }

    private Optional<Failure> run(byte[] input) {
        inputs++;
        corpus.markRunning(input);
        try {
            var behaviour = target.run(input);
            corpus.offer(input, behaviour);
            if (RequestFuzzTarget.isUnexpectedError(behaviour)) {
                unexpectedErrors.merge(behaviour, 1, Integer::sum);
            }
            return Optional.empty();
        } catch (FuzzFailureException e) {
            return Optional.of(new Failure(e.getMessage(), corpus.saveCrash(input), e.getCause()));
        }
    }

    long inputs() {
        return inputs;
    }

    /// Returns the number of behaviours that the stored corpus did not trigger.
    int newBehaviours() {
        return newBehaviours;
    }

    int corpusSize() {
        return corpus.size();
    }

    /// Returns the behaviours with `UNKNOWN_SERVER_ERROR`, and how often each occurred.
    Map<String, Integer> unexpectedErrors() {
        return unexpectedErrors;
    }
}
