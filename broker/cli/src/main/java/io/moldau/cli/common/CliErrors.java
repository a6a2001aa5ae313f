package io.moldau.cli.common;

import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.env.FailureCauses;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.security.KeyStoreException;
import java.security.NoSuchAlgorithmException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/// Maps exceptions to a one-line message and an exit status.
public final class CliErrors {
    private CliErrors() {}

    public static CliException toCliException(Throwable failure) {
        return switch (unwrap(failure)) {
            case CliException cliException -> cliException;
            case InvalidSettingException invalid ->
                    new CliException(ExitStatus.BAD_SETTING, invalid.getMessage());
            case InterruptException _, InterruptedException _ ->
                    CliException.failure("Interrupted.");
            case TimeoutException timeout ->
                    CliException.failure(
                            "The request to the broker timed out (%s)."
                                    .formatted(withoutPeriod(timeout.getMessage())));
            case UnknownTopicOrPartitionException _ ->
                    CliException.failure("There is no such topic or partition.");
            case UnsupportedVersionException unsupported ->
                    CliException.failure(
                            "The broker does not support a request that this command needs (%s)."
                                    .formatted(withoutPeriod(unsupported.getMessage())));
            case IllegalSaslStateException unexpected ->
                    CliException.failure(
                            "The listener does not use SASL: remove --user, or set security.protocol to PLAINTEXT or SSL (%s)."
                                    .formatted(withoutPeriod(unexpected.getMessage())));
            case SslAuthenticationException failed ->
                    CliException.failure(
                            "The TLS handshake failed: "
                                    + messageOf(FailureCauses.rootCause(failed)));
            case AuthenticationException rejected ->
                    CliException.failure(
                            "Authentication failed (%s)."
                                    .formatted(withoutPeriod(rejected.getMessage())));
            case KeyStoreException unknown
                    when unknown.getCause() instanceof NoSuchAlgorithmException ->
                    CliException.failure(
                            "The type of a key store is not known (%s): set ssl.truststore.type and ssl.keystore.type to JKS, PKCS12 or PEM, in upper case."
                                    .formatted(unknown.getMessage()));
            case InvalidTopicException invalid
                    when messageOf(invalid).endsWith("on an invalid topic.") ->
                    CliException.failure(
                            messageOf(invalid)
                                    + " A topic's name has up to 249 ASCII letters, digits, '.', '_' and '-'.");
            case AuthorizationException denied -> denial(denied);
            case ApiException rejected ->
                    rejected.status() == 403
                            ? denial(rejected)
                            : CliException.failure(messageOf(rejected));
            case CodecException invalid -> CliException.failure(invalid.getMessage());
            case KafkaException rejected -> CliException.failure(messageOf(rejected));
            case UncheckedIOException io -> CliException.failure(messageOf(io.getCause()));
            case FileSystemException file -> CliException.failure(messageOf(file));
            case IllegalArgumentException invalid -> CliException.usage(messageOf(invalid));
            case Throwable other ->
                    CliException.failure(
                            other.getClass().getSimpleName() + ": " + messageOf(other));
        };
    }

    private static CliException denial(Exception denied) {
        return CliException.failure(
                messageOf(denied)
                        + " An administrator can find the missing permission with: moldau acls denials");
    }

    /// Replaces an unknown-topic error with one that names the topic, and returns other failures
    /// unchanged.
    public static Exception forTopic(String topic, Exception failure) {
        return unwrap(failure) instanceof UnknownTopicOrPartitionException
                ? CliException.failure("There is no topic %s.".formatted(topic))
                : failure;
    }

    /// Removes the wrapper exceptions, which add no information.
    public static Throwable unwrap(Throwable failure) {
        Throwable inner = failure;
        while (inner.getCause() != null
                && (inner instanceof ExecutionException
                        || inner instanceof CompletionException
                        || inner.getClass() == KafkaException.class)) {
            inner = inner.getCause();
        }
        return inner;
    }

    private static String messageOf(Throwable failure) {
        if (failure instanceof FileSystemException file && file.getReason() == null) {
            return "%s: %s.".formatted(file.getMessage(), reasonOf(file));
        }
        var message = failure.getMessage();
        return message == null || message.isBlank()
                ? failure.getClass().getSimpleName() + "."
                : withoutPeriod(message) + ".";
    }

    /// Java reports these errors by the exception's type, with only the path as the message.
    private static String reasonOf(FileSystemException failure) {
        return switch (failure) {
            case AccessDeniedException _ -> "Permission denied";
            case NoSuchFileException _ -> "No such file or directory";
            case FileAlreadyExistsException _ -> "File exists";
            case NotDirectoryException _ -> "Not a directory";
            case DirectoryNotEmptyException _ -> "Directory not empty";
            default -> failure.getClass().getSimpleName();
        };
    }

    private static String withoutPeriod(String message) {
        return message == null
                ? "no reason given"
                : withoutClientInternals(message)
                        .strip()
                        .replaceAll("\\s*\\n\\s*", " ")
                        .replaceAll("\\.$", "");
    }

    /// Kafka's admin client puts the `toString()` of its own objects into some messages.
    private static String withoutClientInternals(String message) {
        return message.replaceAll("CoordinatorKey\\(idValue='(.*?)', type=\\w+\\)", "$1")
                .replaceAll(
                        "Call\\(callName=(.*?), deadlineMs=[^)]*\\) timed out at \\d+",
                        "$1 timed out");
    }

    /// The broker's reason for rejecting a request.
    ///
    /// @throws CliException the request failed without a response
    public static Throwable rejection(ExecutionException failure) {
        var cause = failure.getCause();
        if (cause instanceof AuthenticationException || cause instanceof TimeoutException) {
            throw toCliException(cause);
        }
        return cause;
    }
}
