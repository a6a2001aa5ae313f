package io.moldau.cli.schemas;

import io.moldau.broker.records.registry.RegistryTransport;
import io.moldau.broker.records.registry.SchemaLookupException;
import io.moldau.broker.records.registry.Subjects;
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
import java.util.stream.Collectors;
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
    private final RegistryContent before;
    private final SettingsPlan settings;
    private final TargetCheck check;
    private final boolean isChecked;
    private final boolean isToMoldau;
    private final boolean reusesDeletedIds;

    /// By the version or the subject that it concerns.
    private final Map<String, String> problems = new LinkedHashMap<>();

    /// What the user should know about a copy that has succeeded.
    private final List<String> notices = new ArrayList<>();

    /// Reads the target.
    ///
    /// @param reusesDeletedIds whether a schema may get the id of one that the target has deleted
    RegistryCopy(
            RegistryContent source,
            RegistryClient target,
            boolean reusesDeletedIds,
            ProgressLine progress) {
        this.reusesDeletedIds = reusesDeletedIds;
        this.source = source;
        this.target = target;
        this.progress = progress;
        this.isToMoldau = target.transport() instanceof ListenerRegistry;
        this.reader = new RegistryReader(target, progress);
        var subjects = reader.subjects();
        subjects.addAll(source.subjects());
        this.before = reader.read(subjects, source.contexts());
        this.check = new TargetCheck(source, target, this::report);
        this.isChecked = check.isOffered();
        if (isToMoldau || isChecked) {
            source.removeUnsupportedSettings();
        }
        this.settings = new SettingsPlan(source, before);
        notices.addAll(settings.notices);
    }

    List<String> problems() {
        return Stream.concat(problems.entrySet().stream(), source.leftOut().entrySet().stream())
                .map(each ->
                        (each.getKey().isEmpty() ? GLOBAL : each.getKey()) + ": " + each.getValue())
                .toList();
    }

    /// Returns true if there is no problem other than what the copy leaves out.
    boolean isPossible() {
        return problems.isEmpty();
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
        var inSource = new HashMap<String, Entry>();
        var inTarget = new HashMap<String, Entry>();
        before.versions().values().forEach(each -> inTarget.putIfAbsent(each.qualifiedId(), each));
        for (var entry : source.versions().values()) {
            var earlier = inSource.computeIfAbsent(entry.qualifiedId(), _ -> entry);
            var sameId = inTarget.get(entry.qualifiedId());
            var sameName = before.versions().get(entry.name());
            var excluded =
                    source.referencesOf(entry).values().stream()
                            .filter(name ->
                                    !source.versions().containsKey(name)
                                            && !before.versions().containsKey(name))
                            .findFirst();
            if (excluded.isPresent()) {
                report(
                        entry.name(),
                        "It refers to %s, which is excluded.".formatted(excluded.get()));
            } else if (hasEncryptedMetadata(entry)) {
                report(
                        entry.name(),
                        "The topic has its sensitive metadata only encrypted. Import with --from.");
            } else if (before.isAlias(entry.name().subject())
                    && (sameName == null || (entry.isDeleted() && !sameName.isDeleted()))) {
                report(
                        entry.name(),
                        "In the target, its subject is an alias. Remove the alias there first.");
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
        if (isChecked) {
            askTarget();
        }
        for (var association : missingAssociations()) {
            var problem =
                    source.versionsOf(association.subject()).stream().allMatch(Entry::isDeleted)
                            ? "The source lacks its subject, or hides it from this user."
                            : association.check(target);
            if (!problem.isEmpty()) {
                source.associations().remove(association.name());
                source.leftOut().put(association.name(), problem + " It is left out.");
            }
        }
        if (!source.associations().isEmpty()) {
            notices.add(
                    "The associations keep their namespaces. A Java serializer finds only those with the id of its Kafka cluster, unless it has subject.name.strategy.kafka.cluster.id.");
        }
    }

    private List<Association> missingAssociations() {
        return source.associations().values().stream()
                .filter(each -> !each.equals(before.associations().get(each.name())))
                .toList();
    }

    private static boolean hasEncryptedMetadata(Entry entry) {
        return entry.schema().get("metadata") instanceof Map<?, ?> metadata
                && metadata.get("properties") instanceof Map<?, ?> properties
                && properties.containsKey("__enc__");
    }

    private void askTarget() {
        var missing = missing();
        var added = new HashMap<String, Integer>();
        long chars = 0;
        int done = 0;
        for (var entry : missing) {
            progress.show(
                    "Checking %s %s of %s versions"
                            .formatted(
                                    ProgressLine.bar(done, missing.size()),
                                    done++,
                                    missing.size()));
            check.checkVersion(entry, reusesDeletedIds);
            added.merge(entry.name().subject(), 1, Integer::sum);
            chars += entry.schema().toString().length();
        }
        progress.clear();
        var deleting =
                deletions().stream().map(each -> each.name().subject()).collect(Collectors.toSet());
        var changed = new TreeSet<>(added.keySet());
        changed.addAll(settings.configs.keySet());
        changed.addAll(deleting);
        settings.withModes.stream()
                .filter(name -> !Objects.equals(wantedMode(name), before.modes().get(name)))
                .forEach(changed::add);
        for (var name : changed) {
            check.checkSubject(
                    name,
                    settings.configs.getOrDefault(name, Map.of()),
                    added.getOrDefault(name, 0),
                    deleting.contains(name));
        }
        var contexts = new TreeSet<>(source.contexts());
        contexts.removeAll(before.contexts());
        changed.removeAll(added.keySet());
        changed.removeAll(before.subjects());
        changed.remove("");
        check.checkLimits(missing.size() + contexts.size() + changed.size(), chars);
    }

    /// A registry may rewrite a schema's text, so it decides whether two texts are equal.
    private boolean hasSchema(Entry inTarget, Entry entry) {
        if (inTarget.schema().equals(entry.schema())) {
            return true;
        }
        if (!inTarget.hasContractOf(entry)) {
            return false;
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

    /// @param origin the cluster's registry, if that is the source
    void copy(@Nullable RegistryClient origin) {
        for (var context : source.contexts()) {
            reserveIds(context, origin);
        }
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
                report(
                        entry.name(),
                        target.request(
                                "POST",
                                "subjects/%s/versions%s"
                                        .formatted(
                                                RegistryClient.segment(subject),
                                                reusesDeletedIds ? "?force=true" : ""),
                                entry.registration()));
                if (isChecked
                        && entry.isDeleted()
                        && !problems.containsKey(entry.name().toString())) {
                    delete(entry); // Later, a version that refers to it would prevent that.
                }
            }
            for (var entry : deletions().reversed()) {
                if (!isChecked || before.versions().containsKey(entry.name())) {
                    delete(entry);
                }
            }
            for (var association : missingAssociations()) {
                if (association.isFrozen() && importing.add(association.subject())) {
                    change(
                            association.subject(),
                            "PUT",
                            "mode/%s?force=true",
                            Map.of("mode", IMPORT));
                }
                report(association.name(), association.put(target));
            }
            settings.configs.forEach((name, config) ->
                    change(name, "PUT", name.isEmpty() ? "config" : "config/%s", config));
        } finally {
            progress.clear();
            endImport(importing);
        }
    }

    /// Records may name the IDs of subjects that are excluded or were deleted. A target that cannot
    /// reserve them continues after its highest ID, so the source must continue elsewhere.
    private void reserveIds(String context, @Nullable RegistryClient origin) {
        int maxId = source.maxIds().getOrDefault(context, 0);
        var path = "schemas/max-id?subject=" + RegistryClient.segment(context);
        if (isToMoldau) {
            var _ = target.send("PUT", path, Map.of("maxId", maxId));
        } else if (!reserves(target, path, maxId)) {
            int lastId =
                    source.versions().values().stream()
                            .filter(each -> Subjects.context(each.name().subject()).equals(context))
                            .mapToInt(Entry::id)
                            .max()
                            .orElse(0);
            if (lastId < maxId) {
                notices.add(
                        "The source has assigned ids up to %s%s, and the target cannot reserve them. It may assign those that were not copied again."
                                .formatted(
                                        maxId,
                                        context.isEmpty() ? "" : " in the context " + context));
            }
            if (origin != null && !reserves(origin, path, lastId)) {
                report(
                        "New schemas",
                        "Both registries may give them the same ids. Repeat the command as a user with Alter on the cluster.");
            }
        }
    }

    private static boolean reserves(RegistryClient registry, String path, int maxId) {
        try {
            return registry.request("PUT", path, Map.of("maxId", maxId)).errorCode() == 0;
        } catch (SchemaLookupException _) {
            return false;
        }
    }

    /// Returns the versions that are deleted only in the source.
    private List<Entry> deletions() {
        return source.inOrderOfReferences().stream()
                .filter(entry -> {
                    var existing = before.versions().get(entry.name());
                    return entry.isDeleted() && (existing == null || !existing.isDeleted());
                })
                .toList();
    }

    /// A failure shows in the final check.
    private void delete(Entry entry) {
        var _ =
                target.request(
                        "DELETE",
                        "subjects/%s/versions/%s"
                                .formatted(
                                        RegistryClient.segment(entry.name().subject()),
                                        entry.name().version()),
                        null);
    }

    private @Nullable String wantedMode(String name) {
        return Stream.of(source.modes().get(name), before.modes().get(name))
                .filter(mode -> mode != null && !mode.equals(IMPORT))
                .findFirst()
                .orElse(null);
    }

    /// Also ends the mode where an earlier copy was interrupted.
    private void endImport(Set<String> importing) {
        for (var subject : settings.withModes) {
            var former = before.modes().get(subject);
            var wanted = wantedMode(subject);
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
        var after = reader.read(source.subjects(), source.contexts());
        var extra =
                before.versions().keySet().stream()
                        .filter(name -> !source.versions().containsKey(name))
                        .toList();
        if (!extra.isEmpty()) {
            notices.add(
                    "The target keeps %s that this copy does not have, such as %s."
                            .formatted(Words.count(extra.size(), "version"), extra.getFirst()));
        }
        source.associations()
                .forEach((name, association) -> {
                    if (!association.equals(after.associations().get(name))) {
                        report(name, "The target lacks it.");
                    }
                });
        for (var name : settings.configs.keySet()) {
            var lost = settings.lostFields(name, after);
            if (!lost.isEmpty()) {
                report(name, "The target has not stored %s.".formatted(String.join(", ", lost)));
            }
        }
        for (var entry : source.versions().values()) {
            var copy = after.versions().get(entry.name());
            if (copy == null) {
                report(entry.name(), "The target lacks it.");
            } else if (copy.id() != entry.id() || !hasSchema(copy, entry)) {
                report(entry.name(), "The target has another id, schema, metadata or rule set.");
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
