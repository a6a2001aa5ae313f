package io.moldau.cli.apply;

import io.moldau.cli.apply.file.Ownership.Kind;
import io.moldau.cli.apply.file.Setup;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ProgressLine;
import io.moldau.cli.schemas.RegistryClient;
import io.moldau.cli.schemas.RegistryContent;
import io.moldau.cli.schemas.RegistryReader;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/// Compares the subjects of the schema registry and their settings.
@NullMarked
record SchemaPlanner(Setup setup, ClusterReader cluster, SubjectClient registry, Plan plan) {
    /// What the whole registry reports if nothing is set.
    static final Map<String, Object> REGISTRY_DEFAULTS = Map.of("compatibility", "BACKWARD");

    void planAll() throws Exception {
        var global = setup.registry();
        if (global != null && !(global.config().isEmpty() && cluster.registry().isAbsent())) {
            var target = new Target(EntryType.CLUSTER, "schema registry", global.location());
            plan.compare(target, () -> configure(target, global, registry.config("")));
        } else if (setup.ownership().ownsCluster() && !cluster.registry().isAbsent()) {
            var target = new Target(EntryType.CLUSTER, "schema registry", null);
            plan.compare(target, () -> reportUnlistedSettings(target));
        }
        int done = 0;
        for (var subject : setup.subjects().values()) {
            cluster.progress()
                    .show("Reading subjects " + ProgressLine.bar(done++, setup.subjects().size()));
            var target = new Target(EntryType.SCHEMA, subject.name(), subject.location());
            plan.compare(target, () -> compare(target, subject));
        }
        if (setup.ownership().ownsAny(Kind.SUBJECT)) {
            plan.search(EntryType.SCHEMA, "subjects", this::planUnlisted);
        }
    }

    private void reportUnlistedSettings(Target target) {
        var current = new TreeMap<>(registry.config(""));
        REGISTRY_DEFAULTS.forEach(current::remove);
        current.forEach((name, value) ->
                plan.keep(
                        target,
                        "No file lists %s. List it, or write 'cluster: {schemaRegistry: {}}' and remove it with --prune."
                                .formatted(describe(name, value, "the schema registry"))));
    }

    /// Returns whether a setting changes.
    private boolean configure(Target target, Setup.Subject subject, Map<String, Object> current) {
        var owner = subject.name().isEmpty() ? "the schema registry" : subject.name();
        int changeCount = plan.changes().size();
        subject.config()
                .forEach((name, value) -> {
                    var before = current.get(name);
                    if (before == null
                            || !Contracts.canonical(value).equals(Contracts.canonical(before))) {
                        plan.add(
                                target,
                                Change.Verb.SET,
                                "%s of %s to %s%s"
                                        .formatted(
                                                name,
                                                owner,
                                                Contracts.shown(value),
                                                before == null
                                                        ? ""
                                                        : " (from %s)"
                                                                .formatted(
                                                                        Contracts.shown(before))),
                                new Operation.ConfigureSubject(subject.name(), name, value));
                    }
                });
        current.forEach((name, value) -> {
            if (!subject.config().containsKey(name)
                    && !(subject.name().isEmpty() && value.equals(REGISTRY_DEFAULTS.get(name)))) {
                plan.prune(
                        target,
                        Change.Verb.REMOVE,
                        describe(name, value, owner),
                        new Operation.ConfigureSubject(subject.name(), name, null));
            }
        });
        return plan.changes().size() > changeCount;
    }

    private static String describe(String name, Object value, String owner) {
        return "the setting %s=%s of %s".formatted(name, Contracts.shown(value), owner);
    }

    private void compare(Target target, Setup.Subject subject) {
        var current = registry.config(subject.name());
        boolean isReconfigured = configure(target, subject, current);
        if (!current.containsKey("alias")) {
            compareVersions(target, subject, isReconfigured);
        } else if (plan.prunes()) {
            // Until the alias is removed, each request for a version would reach its target.
            subject.versions().forEach(version -> addRegistration(target, subject, version));
        }
    }

    private void compareVersions(Target target, Setup.Subject subject, boolean isReconfigured) {
        var versions = subject.versions();
        var registered =
                versions.isEmpty() ? List.<Integer>of() : registry.versions(subject.name());
        var missing = new ArrayList<Setup.Version>();
        SubjectClient.Found last = null;
        for (var version : versions) {
            last = registered.isEmpty() ? null : registry.find(subject, version).orElse(null);
            if (last == null) {
                missing.add(version);
                continue;
            }
            // Registering one would make an older schema the latest.
            missing.forEach(older ->
                    plan.keep(
                            target,
                            "%s lacks %s, but has a version that is listed after it. Remove it from 'versions', or move it to the end."
                                    .formatted(subject.name(), older.file())));
            missing.clear();
        }
        if (last == null) {
            missing.forEach(version -> register(target, subject, version, isReconfigured));
        } else if (last.number() != registered.getLast()) {
            plan.keep(
                    target,
                    "%s is version %s of %s, but the latest is %s. Add that one to the files, or delete it with 'moldau schemas delete'."
                            .formatted(
                                    versions.getLast().file(),
                                    last.number(),
                                    subject.name(),
                                    registered.getLast()));
        } else {
            reportUnlistedContract(target, subject, last);
        }
    }

    /// A version that lists no metadata or no rules inherits those of the one before it.
    private void reportUnlistedContract(
            Target target, Setup.Subject subject, SubjectClient.Found latest) {
        for (var field : RegistryContent.CONTRACT_FIELDS) {
            if (Contracts.hasContent(latest.json().get(field))
                    && subject.versions().stream().noneMatch(each -> each.body().containsKey(field))
                    && !registry.addsToVersions(subject.name(), field)) {
                plan.keep(
                        target,
                        "No file lists the %s of version %s of %s. List it, or write '%s: {}' to register a version without it."
                                .formatted(field, latest.number(), subject.name(), field));
            }
        }
    }

    /// @param isReconfigured whether the subject may get another compatibility level first
    private void register(
            Target target, Setup.Subject subject, Setup.Version version, boolean isReconfigured) {
        var problems = version.force() ? List.<String>of() : registry.problems(subject, version);
        if (!problems.isEmpty() && problems.getFirst().startsWith("Invalid schema")) {
            if (!Objects.equals(subject.config().get("validateNewSchemas"), false)) {
                throw version.location()
                        .invalid("%s: %s".formatted(version.file(), problems.getFirst()));
            }
        } else if (!problems.isEmpty() && !isReconfigured && plan.mode() == Plan.Mode.DRY_RUN) {
            throw CliException.failure(
                    "%s is incompatible: %s".formatted(version.file(), String.join(" ", problems)));
        }
        addRegistration(target, subject, version);
    }

    private void addRegistration(Target target, Setup.Subject subject, Setup.Version version) {
        plan.add(
                target,
                Change.Verb.REGISTER,
                "%s in %s".formatted(version.file(), subject.name()),
                new Operation.RegisterSchema(subject, version));
    }

    private void planUnlisted() throws Exception {
        var names = cluster.ownedSubjects(setup.ownership());
        names.removeAll(setup.subjects().keySet());
        for (var name : plan.prunes() && names.size() > 1 ? referrersFirst(names) : names) {
            var target = new Target(EntryType.SCHEMA, name, null);
            var config = registry.config(name);
            config.forEach((setting, value) ->
                    plan.pruneUnlisted(
                            Kind.SUBJECT,
                            name,
                            target,
                            Change.Verb.REMOVE,
                            describe(setting, value, name),
                            new Operation.ConfigureSubject(name, setting, null)));
            // A request for an alias would reach its target.
            if (!config.containsKey("alias") && !registry.versions(name).isEmpty()) {
                plan.pruneUnlisted(
                        Kind.SUBJECT,
                        name,
                        target,
                        Change.Verb.DELETE,
                        "the subject " + name,
                        new Operation.DeleteSubject(name));
            }
        }
    }

    /// The registry rejects the deletion of a subject that another one refers to.
    private Collection<String> referrersFirst(Set<String> names) {
        var content =
                new RegistryReader(new RegistryClient(cluster.registry()), cluster.progress())
                        .read(names, List.of());
        var referrers = new HashMap<String, Set<String>>();
        for (var version : content.versions().values()) {
            if (!version.isDeleted()) {
                for (var target : content.referencesOf(version).values()) {
                    referrers
                            .computeIfAbsent(target.subject(), _ -> new TreeSet<>())
                            .add(version.name().subject());
                }
            }
        }
        var ordered = new LinkedHashSet<String>();
        names.forEach(name -> addAfterReferrers(name, referrers, ordered));
        return ordered;
    }

    /// Consumes `referrers`, which ends a cycle.
    private static void addAfterReferrers(
            String name, Map<String, Set<String>> referrers, Set<String> ordered) {
        Objects.requireNonNullElse(referrers.remove(name), Set.<String>of()).stream()
                .filter(each -> !each.equals(name))
                .forEach(each -> addAfterReferrers(each, referrers, ordered));
        ordered.add(name);
    }
}
