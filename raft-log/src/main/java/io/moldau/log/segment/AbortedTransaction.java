package io.moldau.log.segment;

/// An aborted transaction, whose records `read_committed` consumers skip.
///
/// @param firstOffset the offset of its first record in this partition
/// @param lastOffset the offset of its abort marker
/// @param lastStableOffset the last stable offset when the transaction was aborted
public record AbortedTransaction(
        long producerId, long firstOffset, long lastOffset, long lastStableOffset) {}
