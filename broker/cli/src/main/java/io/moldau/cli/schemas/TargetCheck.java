package io.moldau.cli.schemas;

import io.moldau.broker.records.registry.RegistryUnavailableException;
import io.moldau.broker.records.registry.SchemaLookupException;
import io.moldau.cli.endpoint.ListenerRegistry;
import io.moldau.cli.schemas.RegistryContent.Entry;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Asks a registry of Moldau which requests of a copy it would reject. Changes nothing.
///
/// @param report takes a version or a subject, and its problem
@NullMarked
record TargetCheck(
        RegistryContent source, RegistryClient target, BiConsumer<Object, String> report) {
    /// Returns false if the target cannot tell.
    boolean isOffered() {
        try {
            return target.request("POST", "import-check", Map.of()).errorCode() == 0;
        } catch (SchemaLookupException rejection) {
            if (target.transport() instanceof ListenerRegistry) {
                throw rejection;
            }
            return false;
        }
    }

    void checkLimits(int entries, long chars) {
        check("The new versions", "import-check", Map.of("entries", entries, "chars", chars));
    }

    void checkSubject(String name, Map<String, Object> config, int added, boolean deletes) {
        check(
                name,
                "import-check/%s?added=%s&deletes=%s"
                        .formatted(
                                RegistryClient.segment(name.isEmpty() ? ":.:" : name),
                                added,
                                deletes),
                config);
    }

    void checkVersion(Entry entry, boolean reusesDeletedIds) {
        var path =
                "import-check/%s/versions?force=%s"
                        .formatted(
                                RegistryClient.segment(entry.name().subject()), reusesDeletedIds);
        var body = entry.registration();
        if (problemOf(path, body) != null) {
            // Without its references, the target may take the schema for another than it has had.
            var referenced = new LinkedHashMap<String, Object>();
            addReferenced(entry, new HashSet<>(), referenced);
            body.put("referenced", referenced);
            check(entry.name(), path, body);
        }
    }

    private void addReferenced(Entry entry, Set<String> visited, Map<String, Object> texts) {
        source.referencesOf(entry)
                .forEach((name, version) -> {
                    var referenced = source.versions().get(version);
                    if (referenced != null && visited.add(name)) {
                        addReferenced(referenced, visited, texts);
                        texts.put(name, referenced.schema().getOrDefault("schema", ""));
                    }
                });
    }

    private void check(Object name, String path, Map<String, ?> body) {
        var problem = problemOf(path, body);
        if (problem != null) {
            report.accept(name, problem);
        }
    }

    private @Nullable String problemOf(String path, Map<String, ?> body) {
        try {
            var response = target.request("POST", path, body);
            return response.errorCode() == 0 ? null : response.json().toString();
        } catch (RegistryUnavailableException unavailable) {
            throw unavailable;
        } catch (SchemaLookupException denial) {
            return String.valueOf(denial.getMessage());
        }
    }
}
