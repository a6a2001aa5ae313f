package io.moldau.chaos.check;

import io.moldau.chaos.check.Anomaly.Kind;
import java.util.List;

/// An anomaly whose excerpt has not been collected yet.
///
/// @param index the history index of the operation that shows it, or -1 if the anomaly is a missing
///   record
/// @param filters the filters that select the lines of its excerpt
record Finding(Kind kind, long index, String detail, List<LineFilter> filters) {
    static final int ANY_PROCESS = -1;
    static final long ANY = Long.MIN_VALUE;

    Finding {
        filters = List.copyOf(filters);
    }

    /// Selects history lines: either the line with an index, or the lines with a record of a key
    /// that has a given value or offset.
    ///
    /// @param index [#ANY] to select by record
    /// @param process [#ANY_PROCESS] to match every process
    /// @param value [#ANY] to select by offset
    /// @param offset [#ANY] to select by value
    record LineFilter(long index, int process, long key, long value, long offset) {
        static LineFilter ofIndex(long index) {
            return new LineFilter(index, ANY_PROCESS, ANY, ANY, ANY);
        }

        static LineFilter ofValue(long key, long value) {
            return new LineFilter(ANY, ANY_PROCESS, key, value, ANY);
        }

        static LineFilter ofOffset(long key, long offset) {
            return new LineFilter(ANY, ANY_PROCESS, key, ANY, offset);
        }

        static LineFilter ofOffset(int process, long key, long offset) {
            return new LineFilter(ANY, process, key, ANY, offset);
        }

        boolean matches(int process, long key, long value, long offset) {
            return key == this.key
                    && (this.process == ANY_PROCESS || this.process == process)
                    && ((this.value != ANY && this.value == value)
                            || (this.offset != ANY && this.offset == offset));
        }
    }
}
