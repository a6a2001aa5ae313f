package io.moldau.broker.group;

/// The offsets of a group that will expire soon unless a member subscribes to their topics.
///
/// @param offsets the number of offsets
/// @param expiresInMs the time until the first of them expires
public record UpcomingOffsetExpiry(String groupId, int offsets, long expiresInMs) {}
