package io.moldau.chaos.history;

import java.util.List;

/// The `:value` field of an operation.
public sealed interface Value {
    /// Sends and polls.
    record Mops(List<Mop> mops) implements Value {
        public Mops {
            mops = List.copyOf(mops);
        }
    }

    /// The partitions of an `assign` or `subscribe` operation.
    record Keys(List<Long> keys) implements Value {
        public Keys {
            keys = List.copyOf(keys);
        }
    }

    /// No value: `nil`.
    record None() implements Value {}

    /// Any other value, as parsed by [Edn]; never null.
    record Other(Object edn) implements Value {}

    static Value of(Mop... mops) {
        return new Mops(List.of(mops));
    }
}
