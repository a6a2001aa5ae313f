package io.moldau.broker.group.classic;

/// A loaded group that accepts JoinGroup, SyncGroup, Heartbeat and LeaveGroup requests.
public interface ClassicRequestHandler {
    /// @param request its caller is a [FutureCaller]
    void onClassicRequest(GroupEvent request);
}
