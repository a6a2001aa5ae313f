package io.moldau.chaos.check;

import java.util.List;

/// A violation of one of the broker's guarantees.
///
/// @param index the history index of the operation that shows it, or -1 if the anomaly is a missing
///   record or has no single operation
/// @param detail a description with the processes, keys and offsets involved
/// @param excerpt the relevant lines of the history
public record Anomaly(Kind kind, long index, String detail, List<String> excerpt) {
    public Anomaly {
        excerpt = List.copyOf(excerpt);
    }

    /// Creates an anomaly without an excerpt.
    public Anomaly(Kind kind, String detail) {
        this(kind, -1, detail, List.of());
    }

    public enum Kind {
        /// An acknowledged record is missing from the log.
        LOST_WRITE("lost-write"),
        /// A record is in the log more than once.
        DUPLICATE("duplicate"),
        /// A record is in the log although no producer sent it, or although the broker rejected it.
        UNEXPECTED_WRITE("unexpected-write"),
        /// A record was read although its send or its transaction definitely failed.
        ABORTED_READ("aborted-read"),
        /// A transaction read one of its own uncommitted records.
        PRECOMMITTED_READ("precommitted-read"),
        /// Only some of the records of a transaction are visible.
        TORN_TRANSACTION("torn-transaction"),
        /// Operations form a cycle in which each one read the records of the previous one, or began
        /// after it had completed.
        CIRCULAR_READ("G1c"),
        /// A record is not at its acknowledged offset, or two records have the same offset.
        INCONSISTENT_OFFSETS("inconsistent-offsets"),
        /// The records of one producer are not in the order in which it sent them.
        NONMONOTONIC_SEND("nonmonotonic-send"),
        /// A consumer read an offset after a higher one.
        NONMONOTONIC_POLL("nonmonotonic-poll"),
        /// A consumer skipped a record.
        POLL_SKIP("poll-skip"),
        /// No consumer received a record.
        UNSEEN("unseen"),
        /// A group member received a record of a partition that is not assigned to it.
        UNOWNED_POLL("unowned-poll"),
        /// A group resumed below an offset whose commit was acknowledged.
        COMMIT_WENT_BACK("commit-went-back"),
        /// A restored group's offset does not match the restored records.
        MISMATCHED_COMMIT("mismatched-commit"),
        /// A transaction is open in a restored cluster.
        HANGING_TRANSACTION("hanging-transaction"),
        /// No sequential order of the operations on a topic explains their responses.
        NOT_LINEARIZABLE("not-linearizable"),
        /// The history is invalid: for example, a process continues after an operation with an
        /// unknown outcome, or a completion has no invocation.
        MALFORMED_HISTORY("malformed-history");

        private final String label;

        Kind(String label) {
            this.label = label;
        }

        public String label() {
            return label;
        }
    }

    @Override
    public String toString() {
        return kind.label() + ": " + detail;
    }
}
