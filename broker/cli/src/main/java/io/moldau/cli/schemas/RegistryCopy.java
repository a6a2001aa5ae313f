package io.moldau.cli.schemas;

import io.moldau.broker.records.registry.RegistryTransport;
import io.moldau.broker.records.registry.SchemaLookupException;
import io.moldau.cli.common.ProgressLine;
import io.moldau.cli.endpoint.ListenerRegistry;
import io.moldau.cli.schemas.RegistryContent.Entry;
import io.moldau.cli.text.Words;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Copies subjects to a registry with their ids, versions, deletions and settings, and then reads
/// them back. A repetition adds what is missing, also after an interruption.
///
/// Only the subjects that are being written are in the mode IMPORT, so the target's other clients
/// continue.
@NullMarked
final class RegistryCopy {
    private static final String IMPORT = "IMPORT";
    private static final String GLOBAL = "The global configuration";

    private final RegistryContent source;
    private final RegistryClient target;
    private final RegistryReader reader;
    private final ProgressLine progress;
    private final Set<String> targetSubjects;
    private final RegistryContent before;
    private final boolean isToMoldau;

    /// By the version or the subject that it concerns.
    private final Map<String, String> problems = new LinkedHashMap<>();

    /// What the user should know about a copy that has succeeded.
    private final List<String> notices = new ArrayList<>();

    /// Reads the target.
    RegistryCopy(RegistryContent source, RegistryClient target, ProgressLine progress) {
        this.source = source;
        this.target = target;
        this.progress = progress;
        this.isToMoldau = target.transport() instanceof ListenerRegistry;
        this.reader = new RegistryReader(target, progress);
        this.targetSubjects = reader.subjects();
        this.before = reader.read(targetSubjects);
    }

    List<String> problems() {
        return problems.entrySet().stream()
                .map(each -> each.getKey() + ": " + each.getValue())
                .toList();
    }

    List<String> notices() {
        return notices;
    }

    List<Entry> missing() {
        return source.inOrderOfReferences().stream()
                .filter(each -> !before.versions().containsKey(each.name()))
                .toList();
    }

    /// Finds the ids and versions that have two schemas, and what the target cannot hold. Changes
    /// nothing.
    void checkConflicts() {
        var inSource = new HashMap<Integer, Entry>();
        var inTarget = new HashMap<Integer, Entry>();
        before.versions().values().forEach(each -> inTarget.putIfAbsent(each.id(), each));
        for (var entry : source.versions().values()) {
            var earlier = inSource.computeIfAbsent(entry.id(), _ -> entry);
            var sameId = inTarget.get(entry.id());
            var sameName = before.versions().get(entry.name());
            if (isToMoldau && entry.name().subject().startsWith(":.")) {
                report(
                        entry.name(),
                        "Moldau's schema registry does not support contexts. Leave it out with --exclude.");
            } else if (isToMoldau
                    && (entry.schema().containsKey("metadata")
                            || entry.schema().containsKey("ruleSet"))) {
                report(
                        entry.name(),
                        "It has metadata or rules, and Moldau's schema registry does not support data contracts. Leave it out with --exclude.");
            } else if (!earlier.schema().equals(entry.schema())) {
                report(
                        entry.name(),
                        "In the source, %s has the same id, %s, and another schema."
                                .formatted(earlier.name(), entry.id()));
            } else if (sameName != null && sameName.id() != entry.id()) {
                report(
                        entry.name(),
                        "It has the id %s, and in the target the id %s."
                                .formatted(entry.id(), sameName.id()));
            } else if (sameId != null && !hasSchema(sameId, entry)) {
                report(
                        entry.name(),
                        "Its id, %s, belongs to another schema in the target: %s."
                                .formatted(entry.id(), sameId.name()));
            }
        }
    }

    /// A registry may respell a schema, so it decides whether two texts are equal.
    private boolean hasSchema(Entry inTarget, Entry entry) {
        if (inTarget.schema().equals(entry.schema())) {
            return true;
        }
        var found =
                target.request(
                        "POST",
                        "subjects/%s?deleted=true"
                                .formatted(RegistryClient.segment(inTarget.name().subject())),
                        entry.schema());
        return found.json() instanceof Map<?, ?> version
                && RegistryClient.number(version.get("id")) == entry.id();
    }

    /// Reports each setting that Moldau lacks, so that the others of its subject are still copied.
    void dropUnsupportedSettings() {
        source.configs()
                .forEach((subject, config) -> {
                    var unsupported =
                            config.keySet().stream()
                                    .filter(name ->
                                            isToMoldau
                                                    && !Set.of("compatibility", "normalize")
                                                            .contains(name))
                                    .toList();
                    if (!unsupported.isEmpty()) {
                        report(
                                subject.isEmpty() ? GLOBAL : subject,
                                "Moldau's schema registry does not support %s, which is left out."
                                        .formatted(String.join(", ", unsupported)));
                        unsupported.forEach(config::remove);
                    }
                });
    }

    /// @param origin the cluster's registry, if that is the source
    /// @param reusesDeletedIds whether a schema may get the id of one that the target has deleted
    void copy(@Nullable RegistryClient origin, boolean reusesDeletedIds) {
        reserveIds(origin);
        var missing = missing();
        var importing = new TreeSet<String>();
        int done = 0;
        try {
            for (var entry : missing) {
                progress.show(
                        "Copying %s %s of %s versions"
                                .formatted(
                                        ProgressLine.bar(done, missing.size()),
                                        done++,
                                        missing.size()));
                var subject = entry.name().subject();
                if (importing.add(subject)) {
                    change(subject, "PUT", "mode/%s?force=true", Map.of("mode", IMPORT));
                }
                var body = new HashMap<String, Object>(entry.schema());
                body.putAll(Map.of("id", entry.id(), "version", entry.name().version()));
                if (entry.guid() != null) {
                    body.put("guid", entry.guid());
                }
                report(
                        entry.name(),
                        target.request(
                                "POST",
                                "subjects/%s/versions%s"
                                        .formatted(
                                                RegistryClient.segment(subject),
                                                reusesDeletedIds ? "?force=true" : ""),
                                body));
            }
            copyDeletions();
            copyConfigs();
        } finally {
            progress.clear();
            endImport(importing);
        }
    }

    /// Records may name the IDs of subjects that are excluded or were deleted. A target that cannot
    /// reserve them continues after its highest ID, so the source must continue elsewhere.
    private void reserveIds(@Nullable RegistryClient origin) {
        int maxId = source.maxId().get();
        if (isToMoldau) {
            var _ = target.send("PUT", "schemas/max-id", Map.of("maxId", maxId));
        } else if (!reserves(target, maxId)) {
            int lastId = source.versions().values().stream().mapToInt(Entry::id).max().orElse(0);
            if (lastId < maxId) {
                notices.add(
                        "The source has assigned ids up to %s, and the target cannot reserve them. It may assign those that were not copied again."
                                .formatted(maxId));
            }
            if (origin != null && !reserves(origin, lastId)) {
                report(
                        "New schemas",
                        "Both registries may give them the same ids. Repeat the command as a user with Alter on the cluster.");
            }
        }
    }

    private static boolean reserves(RegistryClient registry, int maxId) {
        try {
            return registry.request("PUT", "schemas/max-id", Map.of("maxId", maxId)).errorCode()
                    == 0;
        } catch (SchemaLookupException _) {
            return false;
        }
    }

    private void copyDeletions() {
        for (var entry : source.inOrderOfReferences().reversed()) {
            var existing = before.versions().get(entry.name());
            if (entry.isDeleted() && (existing == null || !existing.isDeleted())) {
                // A failure shows in the final check.
                var _ =
                        target.request(
                                "DELETE",
                                "subjects/%s/versions/%s"
                                        .formatted(
                                                RegistryClient.segment(entry.name().subject()),
                                                entry.name().version()),
                                null);
            }
        }
    }

    /// The global configuration is copied unless the target has other subjects, which it would
    /// affect. The copied subjects then get it as their own.
    private void copyConfigs() {
        var subjects = source.subjects();
        var global = source.configs().getOrDefault("", Map.of());
        boolean differs = !hasConfig(before, "", global);
        boolean copiesGlobal = differs && subjects.containsAll(targetSubjects);
        if (copiesGlobal) {
            report(GLOBAL, target.request("PUT", "config", global));
        }
        for (var subject : subjects) {
            var config =
                    new HashMap<>(differs && !copiesGlobal ? global : Map.<String, Object>of());
            config.putAll(source.configs().getOrDefault(subject, Map.of()));
            if (!hasConfig(before, subject, config)) {
                change(subject, "PUT", "config/%s", config);
            } else if (config.isEmpty() && before.configs().containsKey(subject)) {
                notices.add(
                        "%s keeps a configuration that it has only in the target."
                                .formatted(subject));
            }
        }
    }

    private static boolean hasConfig(
            RegistryContent content, String subject, Map<String, Object> config) {
        return content.configs()
                .getOrDefault(subject, Map.of())
                .entrySet()
                .containsAll(config.entrySet());
    }

    /// Also ends the mode where an earlier copy was interrupted.
    private void endImport(Set<String> importing) {
        for (var subject : source.subjects()) {
            var former = before.modes().get(subject);
            var wanted =
                    Stream.of(source.modes().get(subject), former)
                            .filter(mode -> mode != null && !mode.equals(IMPORT))
                            .findFirst()
                            .orElse(null);
            if (!Objects.equals(wanted, importing.contains(subject) ? IMPORT : former)) {
                change(
                        subject,
                        wanted == null ? "DELETE" : "PUT",
                        "mode/%s",
                        wanted == null ? null : Map.of("mode", wanted));
            }
        }
    }

    /// Reads the target again, and compares each version with the source.
    void verify() {
        var after = reader.read(source.subjects());
        var extra =
                before.versions().keySet().stream()
                        .filter(name -> !source.versions().containsKey(name))
                        .toList();
        if (!extra.isEmpty()) {
            notices.add(
                    "The target keeps %s that this copy does not have, such as %s."
                            .formatted(Words.count(extra.size(), "version"), extra.getFirst()));
        }
        for (var entry : source.versions().values()) {
            var copy = after.versions().get(entry.name());
            if (copy == null) {
                report(entry.name(), "The target lacks it.");
            } else if (copy.id() != entry.id() || !hasSchema(copy, entry)) {
                report(entry.name(), "The target has another id or schema.");
            } else if (copy.isDeleted() != entry.isDeleted()) {
                report(
                        entry.name(),
                        "It is soft deleted only in the %s."
                                .formatted(copy.isDeleted() ? "target" : "source"));
            } else if (entry.guid() != null
                    && copy.guid() != null
                    && !entry.guid().equals(copy.guid())) {
                report(
                        entry.name(),
                        "The target has its id, but another GUID. A record that names it by its GUID cannot be decoded there.");
            }
        }
    }

    private void change(String subject, String method, String path, @Nullable Map<String, ?> body) {
        report(
                subject,
                target.request(method, path.formatted(RegistryClient.segment(subject)), body));
    }

    private void report(Object name, RegistryTransport.Response response) {
        if (response.errorCode() != 0) {
            report(name, response.json().toString());
        }
    }

    private void report(Object name, String problem) {
        problems.putIfAbsent(name.toString(), problem);
    }
}
