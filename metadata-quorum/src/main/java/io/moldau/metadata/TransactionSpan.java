package io.moldau.metadata;

import org.jspecify.annotations.NullMarked;

/// Where a transaction is in one partition, as the leader that writes its marker sees it. This
/// identifies the transaction of a producer that keeps its epoch.
///
/// @param start the first record; equal to `end` if the transaction was not open in the log
/// @param end a position after its records, and not after those of the producer's next transaction
/// @param lastSequence the sequence of the producer's last record, or -1 if the log has none
@NullMarked
public record TransactionSpan(LogPosition start, LogPosition end, int lastSequence) {}
