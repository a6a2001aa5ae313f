package io.moldau.metadata;

import com.google.protobuf.ByteString;

/// A SCRAM credential (RFC 5802). It does not reveal the password, but it allows offline guessing,
/// so it must never appear in a log or message.
public record SaltedCredential(
        int iterations, ByteString salt, ByteString storedKey, ByteString serverKey) {
    /// Kafka's limits, which apply to both mechanisms.
    public static final int ITERATIONS_MIN = 4096;

    public static final int ITERATIONS_MAX = 16_384;

    /// The iteration count of the users that Moldau creates. Delegation tokens and the equivalents
    /// of Kafka's tools use [#ITERATIONS_MIN], as Kafka does.
    public static final int ITERATIONS_DEFAULT = 8192;

    @Override
    public String toString() {
        return "SaltedCredential[%s iterations]".formatted(iterations);
    }
}
