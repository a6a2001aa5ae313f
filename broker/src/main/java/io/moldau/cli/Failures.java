package io.moldau.cli;

import java.io.UncheckedIOException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/// Maps exceptions to a one-line message and an exit status.
final class Failures {
    private Failures() {}

    static CliException explained(Throwable failure) {
        return switch (unwrapped(failure)) {
            case CliException said -> said;
            case InterruptException _, InterruptedException _ ->
                    CliException.failure("Interrupted.");
            case TimeoutException late ->
                    CliException.failure(
                            "The request to the broker timed out (%s)."
                                    .formatted(withoutStop(late.getMessage())));
            case UnknownTopicOrPartitionException _ ->
                    CliException.failure("There is no such topic or partition.");
            case UnsupportedVersionException unsupported ->
                    CliException.failure(
                            "The broker does not support a request that this command needs (%s)."
                                    .formatted(withoutStop(unsupported.getMessage())));
            case IllegalSaslStateException unexpected ->
                    CliException.failure(
                            "The listener does not use SASL: remove --user, or set security.protocol to PLAINTEXT or SSL (%s)."
                                    .formatted(withoutStop(unexpected.getMessage())));
            case SslAuthenticationException failed ->
                    CliException.failure(
                            "The TLS handshake failed: " + sentence(rootCause(failed)));
            case AuthenticationException refused ->
                    CliException.failure(
                            "Authentication failed (%s)."
                                    .formatted(withoutStop(refused.getMessage())));
            case KafkaException refused -> CliException.failure(sentence(refused));
            case UncheckedIOException io -> CliException.failure(sentence(io.getCause()));
            case IllegalArgumentException wrong -> CliException.usage(sentence(wrong));
            case Throwable other ->
                    CliException.failure(other.getClass().getSimpleName() + ": " + sentence(other));
        };
    }

    /// Replaces an unknown-topic error with one that names the topic, and returns other failures
    /// unchanged.
    static Exception ofTopic(String topic, Exception failure) {
        return unwrapped(failure) instanceof UnknownTopicOrPartitionException
                ? CliException.failure("There is no topic %s.".formatted(topic))
                : failure;
    }

    /// Removes the wrapper exceptions, which add no information.
    static Throwable unwrapped(Throwable failure) {
        Throwable inner = failure;
        while (inner.getCause() != null
                && (inner instanceof ExecutionException
                        || inner instanceof CompletionException
                        || inner.getClass() == KafkaException.class)) {
            inner = inner.getCause();
        }
        return inner;
    }

    static Throwable rootCause(Throwable failure) {
        return failure.getCause() == null ? failure : rootCause(failure.getCause());
    }

    private static String sentence(Throwable failure) {
        var message = failure.getMessage();
        return message == null || message.isBlank()
                ? failure.getClass().getSimpleName() + "."
                : withoutStop(message) + ".";
    }

    private static String withoutStop(String message) {
        return message == null
                ? "no reason given"
                : message.strip().replaceAll("\\s*\\n\\s*", " ").replaceAll("\\.$", "");
    }
}
