package io.moldau.chaos.history;

import java.util.List;
import java.util.Locale;

/// One line of a history: the invocation or the completion of an operation.
///
/// @param index the zero-based position in the history, or -1 if the line has none
/// @param timeNanos the time since the start of the run, or -1 if the line has none
/// @param process the client's process number, or [#NEMESIS] for a fault
/// @param f the function: `send`, `poll`, `txn`, `assign`, `subscribe` or `crash`; metadata
///   operations and faults have their own names
/// @param annotations the fields that only this project's clients write
public record Operation(
        long index,
        long timeNanos,
        int process,
        Stage type,
        String f,
        OperationValue value,
        OperationAnnotations annotations) {
    public static final int NEMESIS = -1;

    public enum Stage {
        /// The operation starts.
        INVOKE,
        /// The operation succeeded.
        OK,
        /// The operation definitely had no effect.
        FAIL,
        /// The outcome is unknown: the operation may take effect at any time, or never. The process
        /// number is not used again.
        INFO;

        /// Returns the name that is used in a history.
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public boolean isClient() {
        return process >= 0;
    }

    public Operation withValue(OperationValue other) {
        return new Operation(index, timeNanos, process, type, f, other, annotations);
    }

    /// Returns the sends and polls of this operation, or nothing if it has another kind of value.
    public Iterable<MicroOp> microOps() {
        return value instanceof OperationValue.MicroOps(var microOps) ? microOps : List.of();
    }

    /// Returns the keys of an `assign` or `subscribe`, or nothing if it has another kind of value.
    public List<Long> keys() {
        return value instanceof OperationValue.Keys(var keys) ? keys : List.of();
    }

    @Override
    public String toString() {
        return OperationFormatter.of(this);
    }
}
