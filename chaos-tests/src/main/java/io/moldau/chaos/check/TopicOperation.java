package io.moldau.chaos.check;

import java.util.List;

/// An admin request for one topic, with its response and timing.
///
/// @param partitions the requested or described partition count; 0 if the topic does not exist
/// @param endNanos [Long#MAX_VALUE] if the outcome is unknown: the operation may take effect at any
///     time after its invocation, or never
/// @param lines the operation's lines in the history
record TopicOperation(
        Ask ask,
        Answer answer,
        int partitions,
        long beganNanos,
        long endNanos,
        List<String> lines) {
    /// The result of [#after] if the response is inconsistent with the state of the topic.
    static final int IMPOSSIBLE = -1;

    enum Ask {
        CREATE,
        DELETE,
        GROW,
        DESCRIBE
    }

    enum Answer {
        /// The request succeeded.
        DONE,
        /// Rejected: the topic already exists.
        EXISTS,
        /// Rejected: the topic does not exist.
        ABSENT,
        /// Rejected: the topic already has at least that many partitions.
        NOT_MORE,
        /// The outcome is unknown.
        UNKNOWN
    }

    /// Returns the partition count after applying this operation to a topic with `before`
    /// partitions, or [#IMPOSSIBLE] if the response would have been different.
    int after(int before) {
        return switch (answer) {
            case DONE, UNKNOWN -> done(before);
            case EXISTS -> before > 0 ? before : IMPOSSIBLE;
            case ABSENT -> before == 0 ? before : IMPOSSIBLE;
            case NOT_MORE -> before >= partitions ? before : IMPOSSIBLE;
        };
    }

    private int done(int before) {
        return switch (ask) {
            case CREATE -> before == 0 ? partitions : IMPOSSIBLE;
            case DELETE -> before > 0 ? 0 : IMPOSSIBLE;
            case GROW -> before > 0 && before < partitions ? partitions : IMPOSSIBLE;
            case DESCRIBE -> before == partitions ? before : IMPOSSIBLE;
        };
    }

    boolean mayBeLeftOut() {
        return answer == Answer.UNKNOWN;
    }
}
