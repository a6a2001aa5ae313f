package io.moldau.log;

/// The result of an offset lookup by timestamp.
///
/// @param leaderEpoch the leader epoch of the record's batch; -1 if it has none
public record TimestampOffset(long timestampMs, long offset, int leaderEpoch) {}
