package io.moldau.log.segment;

import org.jspecify.annotations.Nullable;

/// An additional check for batches whose size, CRC and offsets are valid.
@FunctionalInterface
public interface BatchCheck {
    BatchCheck NONE = _ -> null;

    /// Returns the reason why the scanner's current batch is invalid, or null if it is valid. Must
    /// not advance the scanner.
    @Nullable String validate(BatchScanner batch);
}
