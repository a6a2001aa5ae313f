package io.moldau.chaos.sim.group;

import io.moldau.broker.group.GroupAnswer;

/// Describes an in-flight request of a classic protocol member.
///
/// @param type the expected response type
/// @param timeoutMs the request timeout
record Asking<A extends GroupAnswer>(
        Class<A> type, String memberId, int generation, long timeoutMs) {}
