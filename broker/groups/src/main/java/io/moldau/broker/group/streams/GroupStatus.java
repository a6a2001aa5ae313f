package io.moldau.broker.group.streams;

import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;

/// A condition that a heartbeat response reports without rejecting the member.
public record GroupStatus(Status code, String detail) {}
