package io.moldau.broker.validation.rule;

import io.moldau.log.batch.RecordCursor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Applies a [ValidationRule] with one state of the registry. Not thread-safe.
@NullMarked
public interface RecordCheck {
    /// Returns null if the record that the cursor has read is valid.
    ///
    /// @param memoryBytesMax the heap that the check may use
    @Nullable InvalidRecord check(RecordCursor record, long memoryBytesMax);
}
