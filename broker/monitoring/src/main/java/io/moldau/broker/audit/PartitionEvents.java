package io.moldau.broker.audit;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Combines the partitions of a request into one event per topic and error.
final class PartitionEvents {
    private final ItemErrors errors;
    private final Map<String, Map<Errors, Map<Integer, @Nullable Object>>> topics =
            new LinkedHashMap<>();

    PartitionEvents() {
        this(Errors.NONE.code());
    }

    /// @param requestErrorCode the top-level error of the response
    PartitionEvents(short requestErrorCode) {
        errors = new ItemErrors(requestErrorCode);
    }

    void addResult(String topic, int partition, short errorCode) {
        errors.add(partition + ":" + topic, errorCode);
    }

    /// Must follow the partition's result.
    ///
    /// @param value the partition's new offset, replicas or directory
    void addChange(String topic, int partition, @Nullable Object value) {
        topics.computeIfAbsent(topic, _ -> new LinkedHashMap<>())
                .computeIfAbsent(errors.next(partition + ":" + topic), _ -> new LinkedHashMap<>())
                .put(partition, value);
    }

    List<AuditEvent> ofTopics() {
        return events((topic, error) -> AuditEvent.of("TOPIC", topic, error));
    }

    List<AuditEvent> ofGroup(String group) {
        return events((topic, error) -> AuditEvent.of("GROUP", group, error).with("topic", topic));
    }

    private List<AuditEvent> events(BiFunction<String, Errors, AuditEvent> factory) {
        var events = new ArrayList<AuditEvent>();
        topics.forEach((topic, byError) ->
                byError.forEach((error, partitions) ->
                        events.add(
                                factory.apply(topic, error)
                                        .withEntries("partitions", partitions))));
        return events;
    }
}
