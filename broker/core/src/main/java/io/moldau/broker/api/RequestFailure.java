package io.moldau.broker.api;

import io.moldau.quorum.NotLeaderException;
import io.moldau.quorum.common.QuorumUnavailableException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Maps an exception to a protocol error code and a message. All code that builds a response for a
/// failed future uses this mapping.
///
/// UNKNOWN_SERVER_ERROR is reserved for bugs in the broker. Clients treat it as fatal, so transient
/// failures must map to retriable errors.
///
/// @param cause the exception, without its `CompletionException` and `ExecutionException` wrappers
public record RequestFailure(Errors error, String message, Throwable cause) {
    /// Begins the message for a change that may still be applied.
    public static final String UNKNOWN_OUTCOME = "The change is not known to be committed";

    /// @param apiKey the API of the failed request; the retriable error code depends on it
    public static RequestFailure of(ApiKeys apiKey, Throwable failure) {
        var cause = causeOf(failure);
        return switch (cause) {
            case QuorumUnavailableException _, NotLeaderException _, TimeoutException _ ->
                    new RequestFailure(
                            retriableError(apiKey), withCause(UNKNOWN_OUTCOME, cause), cause);
            case RejectedExecutionException _ ->
                    new RequestFailure(
                            retriableError(apiKey), "The broker is shutting down.", cause);
            case UncheckedIOException _, IOException _ ->
                    new RequestFailure(
                            Errors.KAFKA_STORAGE_ERROR,
                            "A disk operation failed. See the broker's log.",
                            cause);
            default -> fromException(cause);
        };
    }

    private static Throwable causeOf(Throwable failure) {
        var cause = failure;
        while (cause.getCause() != null
                && (cause instanceof CompletionException || cause instanceof ExecutionException)) {
            cause = cause.getCause();
        }
        return cause;
    }

    /// Uses Kafka's own mapping. The message of an unexpected exception is not exposed to clients.
    private static RequestFailure fromException(Throwable cause) {
        var error = Errors.forException(cause);
        boolean useDefaultMessage =
                error == Errors.UNKNOWN_SERVER_ERROR || cause.getMessage() == null;
        return new RequestFailure(
                error, useDefaultMessage ? error.message() : cause.getMessage(), cause);
    }

    private static String withCause(String summary, Throwable cause) {
        return cause.getMessage() == null
                ? summary + "."
                : summary + ": " + cause.getMessage() + ".";
    }

    /// Returns the error code on which clients retry this API, within their configured limits.
    private static Errors retriableError(ApiKeys apiKey) {
        return switch (apiKey) {
            case FIND_COORDINATOR,
                    JOIN_GROUP,
                    SYNC_GROUP,
                    HEARTBEAT,
                    LEAVE_GROUP,
                    OFFSET_COMMIT,
                    OFFSET_FETCH,
                    OFFSET_DELETE,
                    DESCRIBE_GROUPS,
                    LIST_GROUPS,
                    DELETE_GROUPS,
                    SHARE_GROUP_HEARTBEAT,
                    SHARE_GROUP_DESCRIBE,
                    DESCRIBE_SHARE_GROUP_OFFSETS,
                    ALTER_SHARE_GROUP_OFFSETS,
                    DELETE_SHARE_GROUP_OFFSETS,
                    CONSUMER_GROUP_HEARTBEAT,
                    CONSUMER_GROUP_DESCRIBE,
                    STREAMS_GROUP_HEARTBEAT,
                    STREAMS_GROUP_DESCRIBE,
                    STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE ->
                    Errors.COORDINATOR_NOT_AVAILABLE;
            case INIT_PRODUCER_ID -> Errors.COORDINATOR_LOAD_IN_PROGRESS;
            case METADATA, DESCRIBE_TOPIC_PARTITIONS -> Errors.LEADER_NOT_AVAILABLE;
            case PRODUCE, FETCH, LIST_OFFSETS, OFFSET_FOR_LEADER_EPOCH, DELETE_RECORDS ->
                    Errors.NOT_LEADER_OR_FOLLOWER;
            default -> Errors.REQUEST_TIMED_OUT;
        };
    }
}
