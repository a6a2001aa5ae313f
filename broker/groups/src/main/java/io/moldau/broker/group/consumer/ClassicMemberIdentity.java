package io.moldau.broker.group.consumer;

import java.util.Optional;

/// The member id, instance id and generation in a classic protocol request.
public record ClassicMemberIdentity(String memberId, Optional<String> instanceId, int generation) {}
