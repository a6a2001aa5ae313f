package io.moldau.broker.share.core;

/// Consecutive records that must be written to the dead-letter topic. Both offsets are inclusive.
///
/// @param isRejected true if a member rejected them, false if they reached the delivery limit
public record ArchivingRange(long first, long last, int deliveryCount, boolean isRejected) {}
