package io.moldau.log.segment;

/// The timestamp, offset and leader epoch of a record.
public record TimestampAndOffset(long timestampMs, long offset, int leaderEpoch) {}
