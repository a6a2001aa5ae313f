package io.moldau.chaos.fuzz;

import io.moldau.chaos.fuzz.FuzzTarget.BrokenByInput;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/// Runs inputs against one target until the deadline or the first failure.
final class Fuzzing {
    private final FuzzTarget target;
    private final Corpus corpus;
    private final Random random;
    private final Map<String, Integer> surprises = new LinkedHashMap<>();
    private long inputs;
    private int learned;

    Fuzzing(FuzzTarget target, Corpus corpus, long seed) {
        this.target = target;
        this.corpus = corpus;
        this.random = new Random(seed);
    }

    /// A failure, and the file with the input that reproduces it.
    record Broken(String message, Path file, Throwable cause) {}

    /// Runs the stored corpus, and then new inputs.
    ///
    /// @param endNanos the deadline, in terms of [System#nanoTime()]
    /// @param inputsMax the maximum number of new inputs
    /// @return the first failure, or empty if there was none
    Optional<Broken> run(long endNanos, long inputsMax) {
        for (var stored : corpus.stored()) {
            var broken = run(stored);
            if (broken.isPresent()) {
                return broken;
            }
        }
        int known = corpus.size();
        for (long i = 0; i < inputsMax && System.nanoTime() < endNanos; i++) {
            var broken = run(next());
            learned = corpus.size() - known;
            if (broken.isPresent()) {
                return broken;
            }
        }
        return Optional.empty();
    }

    private byte[] next() {
        if (corpus.isEmpty() || random.nextInt(4) == 0) {
            return target.fresh(random);
        }
        return target.mutated(
                random.nextInt(4) == 0 ? target.fresh(random) : corpus.pick(random), random);
    }

    private Optional<Broken> run(byte[] input) {
        inputs++;
        try {
            var behaviour = target.run(input);
            corpus.offer(input, behaviour);
            if (NodeTarget.isSurprise(behaviour)) {
                surprises.merge(behaviour, 1, Integer::sum);
            }
            return Optional.empty();
        } catch (BrokenByInput e) {
            return Optional.of(new Broken(e.getMessage(), corpus.keepCrash(input), e.getCause()));
        }
    }

    long inputs() {
        return inputs;
    }

    /// Returns the number of behaviours that the stored corpus did not trigger.
    int learned() {
        return learned;
    }

    int corpusSize() {
        return corpus.size();
    }

    /// Returns the behaviours with `UNKNOWN_SERVER_ERROR`, and how often each occurred.
    Map<String, Integer> surprises() {
        return surprises;
    }
}
