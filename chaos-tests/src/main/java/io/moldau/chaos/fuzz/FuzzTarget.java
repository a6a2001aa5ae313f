package io.moldau.chaos.fuzz;

import java.util.Random;

/// A component that the fuzzer tests. Not thread-safe.
interface FuzzTarget extends AutoCloseable {
    /// Generates a valid or almost valid input.
    byte[] generate(Random random);

    /// Mutates an input with [ByteMutations]. A target may then repair lengths or checksums, so
    /// that its first check does not reject the input.
    default byte[] mutate(byte[] input, Random random) {
        return ByteMutations.mutate(input, random);
    }

    /// Runs the target with one input.
    ///
    /// @return a short description of the behaviour, which is equal for inputs with equivalent
    ///   behaviour
    /// @throws FuzzFailureException if the target did something that no external input may cause
    String run(byte[] input);

    @Override
    default void close() {}

    /// Thrown if an input exposes a bug in the target.
    final class FuzzFailureException extends RuntimeException {
        private static final long serialVersionUID = 1;

        FuzzFailureException(String message, Throwable cause) {
            super(message, cause);
        }
    }
}
