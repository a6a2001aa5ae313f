package io.moldau.chaos.sim.group;

import io.moldau.broker.group.classic.GroupResponse;

/// Describes an in-flight request of a classic protocol member.
///
/// @param type the expected response type
/// @param timeoutMs the request timeout
record ClassicRequestInfo<A extends GroupResponse>(
        Class<A> type, String memberId, int generation, long timeoutMs) {}
