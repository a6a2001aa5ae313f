package io.moldau.cli.dev.fault;

import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/// The properties of a request by which a [FaultRule] selects it.
public record RequestSummary(ApiKeys api, String clientId, List<String> topics) {}
