package io.moldau.chaos.history;

import org.jspecify.annotations.NullMarked;

/// The conventions of the tool that wrote a history, which its first line identifies.
@NullMarked
public enum HistoryFormat {
    /// Jepsen's Kafka workload, or any other tool.
    JEPSEN,
    /// Earlier releases of this project, which began a history with the partition of each key.
    MOLDAU_1,
    /// What [HistoryWriter] writes.
    MOLDAU_2;

    /// The comment in the first line of [#MOLDAU_2].
    static final String HEADER = "Moldau history, format 2";

    static HistoryFormat ofFirstLine(String line) {
        if (line.equals("; " + HEADER)) {
            return MOLDAU_2;
        }
        return line.startsWith("; key 0 is ") ? MOLDAU_1 : JEPSEN;
    }

    /// Returns true if a `:send` may be a transaction. Jepsen gives that name to a transaction
    /// without polls.
    public boolean hasTransactionalSends() {
        return this == JEPSEN;
    }

    /// Returns true if a consumer's position changes only as the history shows. Otherwise every
    /// `:assign` may seek, and a failed transaction may omit the records that it polled.
    public boolean recordsAllPositionChanges() {
        return this != MOLDAU_1;
    }
}
