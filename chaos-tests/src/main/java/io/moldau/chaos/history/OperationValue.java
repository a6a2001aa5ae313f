package io.moldau.chaos.history;

import java.util.List;

/// The `:value` field of an operation.
public sealed interface OperationValue {
    /// Sends and polls.
    record MicroOps(List<MicroOp> microOps) implements OperationValue {
        public MicroOps {
            microOps = List.copyOf(microOps);
        }
    }

    /// The partitions of an `assign` or `subscribe` operation.
    record Keys(List<Long> keys) implements OperationValue {
        public Keys {
            keys = List.copyOf(keys);
        }
    }

    /// No value: `nil`.
    record None() implements OperationValue {}

    /// Any other value, as parsed by [Edn]; never null.
    record Other(Object edn) implements OperationValue {}

    static OperationValue of(MicroOp... microOps) {
        return new MicroOps(List.of(microOps));
    }
}
