package io.moldau.cli.schemas;

import io.moldau.broker.records.registry.RegistryTransport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/// The association of a topic with a subject, as it is copied to another registry.
///
/// @param part `key` or `value`
@NullMarked
public record Association(
        String topic,
        String part,
        String namespace,
        String resourceId,
        String subject,
        String lifecycle,
        boolean isFrozen) {
    /// @param json as the API returns it, or as `_schemas` has it
    static Association of(Map<?, ?> json) {
        return new Association(
                String.valueOf(json.get("resourceName")),
                String.valueOf(json.get("associationType")),
                String.valueOf(json.get("resourceNamespace")),
                String.valueOf(json.get("resourceId")),
                String.valueOf(json.get("subject")),
                String.valueOf(json.get("lifecycle")),
                Boolean.TRUE.equals(json.get("frozen")));
    }

    /// Identifies it in `_schemas`, and in a report.
    String name() {
        return "The association of %s-%s in %s with %s".formatted(topic, part, namespace, subject);
    }

    /// Returns the reason if the registry would reject it once the subject has been copied, or else
    /// an empty text.
    String check(RegistryClient registry) {
        // A frozen one is valid only while its subject is being imported.
        var response = put(registry, true);
        int lacksVersion = 40907;
        return response.errorCode() == 0 || response.errorCode() == lacksVersion
                ? ""
                : response.json().toString();
    }

    RegistryTransport.Response put(RegistryClient registry) {
        return put(registry, false);
    }

    private RegistryTransport.Response put(RegistryClient registry, boolean isDryRun) {
        var entry =
                new HashMap<String, Object>(
                        Map.of(
                                "subject",
                                subject,
                                "associationType",
                                part,
                                "lifecycle",
                                lifecycle));
        if (!isDryRun) {
            entry.put("frozen", isFrozen);
        }
        return registry.request(
                "PUT",
                "associations/resources/%s?dryRun=%s"
                        .formatted(RegistryClient.segment(resourceId), isDryRun),
                Map.of(
                        "resourceName",
                        topic,
                        "resourceNamespace",
                        namespace,
                        "resourceId",
                        resourceId,
                        "associations",
                        List.of(entry)));
    }
}
