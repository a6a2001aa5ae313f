package io.moldau.chaos.check;

import java.util.List;

/// An admin request for one topic, with its response and timing.
///
/// @param partitions the requested or described partition count; 0 if the topic does not exist
/// @param endNanos [Long#MAX_VALUE] if the outcome is unknown: the operation may take effect at any
///   time after its invocation, or never
/// @param lines the operation's lines in the history
record TopicOperation(
        Request request,
        Response response,
        int partitions,
        long startNanos,
        long endNanos,
        List<String> lines) {
    /// The result of [#applyTo] if the response is inconsistent with the state of the topic.
    static final int IMPOSSIBLE = -1;

    enum Request {
        CREATE,
        DELETE,
        CREATE_PARTITIONS,
        DESCRIBE
    }

    enum Response {
        /// The request succeeded.
        SUCCESS,
        /// Rejected: the topic already exists.
        EXISTS,
        /// Rejected: the topic does not exist.
        ABSENT,
        /// Rejected: the topic already has at least that many partitions.
        INVALID_PARTITIONS,
        /// The outcome is unknown.
        UNKNOWN
    }

    /// Returns the partition count after applying this operation to a topic with `before`
    /// partitions, or [#IMPOSSIBLE] if the response would have been different.
    int applyTo(int before) {
        return switch (response) {
            case SUCCESS, UNKNOWN -> applySuccess(before);
            case EXISTS -> before > 0 ? before : IMPOSSIBLE;
            case ABSENT -> before == 0 ? before : IMPOSSIBLE;
            case INVALID_PARTITIONS -> before >= partitions ? before : IMPOSSIBLE;
        };
    }

    private int applySuccess(int before) {
        return switch (request) {
            case CREATE -> before == 0 ? partitions : IMPOSSIBLE;
            case DELETE -> before > 0 ? 0 : IMPOSSIBLE;
            case CREATE_PARTITIONS -> before > 0 && before < partitions ? partitions : IMPOSSIBLE;
            case DESCRIBE -> before == partitions ? before : IMPOSSIBLE;
        };
    }

    boolean isOptional() {
        return response == Response.UNKNOWN;
    }
}
