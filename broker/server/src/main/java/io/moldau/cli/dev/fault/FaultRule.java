package io.moldau.cli.dev.fault;

import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;

/// Applies a fault to the next `count` requests that match.
///
/// @param topic a topic that the request must name; empty for any request
/// @param clientId the client id that the request must have; empty for any client
public record FaultRule(
        ApiKeys api,
        Optional<String> topic,
        Optional<String> clientId,
        int count,
        RequestFault fault) {

    public FaultRule {
        if (topic.isPresent() && !RequestTopics.APIS.contains(api)) {
            var names = RequestTopics.APIS.stream().map(key -> key.name).toList();
            throw new IllegalArgumentException(
                    "%s requests cannot be selected by topic: use the client id, or one of %s."
                            .formatted(api.name, String.join(", ", names)));
        }
    }

    boolean matches(RequestSummary request) {
        return request.api() == api
                && topic.map(request.topics()::contains).orElse(true)
                && clientId.map(request.clientId()::equals).orElse(true);
    }
}
