package io.moldau.broker.tiering;

/// Background work whose attempts keep failing.
///
/// @param activity completes the sentence "failed to", such as "upload a segment"
/// @param subject the partition, or "store"
/// @param sinceMs the first of the consecutive failures, from the wall clock
public record TieringFailure(String activity, String subject, String reason, long sinceMs) {}
