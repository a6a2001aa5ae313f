package io.moldau.broker.group.classic;

/// An opaque handle for a request that awaits its response. The group returns it together with the
/// response.
public interface Caller {}
