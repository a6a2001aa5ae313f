package io.moldau.log;

import io.moldau.log.segment.FileSlice;

/// A range of the log that ends at a batch boundary. The caller must release the slice.
///
/// @param nextOffset the offset to read next; the slice has all records from the requested offset
///   up to this one
public record WholeBatches(FileSlice slice, long nextOffset) {
    public int sizeBytes() {
        return slice.length();
    }
}
