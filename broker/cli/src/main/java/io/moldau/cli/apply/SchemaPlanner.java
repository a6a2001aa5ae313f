package io.moldau.cli.apply;

import io.moldau.cli.apply.file.Ownership.Kind;
import io.moldau.cli.apply.file.Setup;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ProgressLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/// Compares the subjects of the schema registry and their settings.
@NullMarked
record SchemaPlanner(Setup setup, ClusterReader cluster, SubjectClient registry, Plan plan) {
    /// What the whole registry reports if nothing is set.
    static final Map<String, Object> REGISTRY_DEFAULTS = Map.of("compatibility", "BACKWARD");

    void planAll() throws Exception {
        var global = setup.registry();
        if (global != null) {
            var target = new Target(EntryType.CLUSTER, "schema registry", global.location());
            plan.compare(target, () -> configure(target, global));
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

    /// Returns whether a setting changes.
    private boolean configure(Target target, Setup.Subject subject) {
        var current = registry.config(subject.name());
        var owner = subject.name().isEmpty() ? "the schema registry" : subject.name();
        int changeCount = plan.changes().size();
        subject.config()
                .forEach((name, value) -> {
                    var before = current.get(name);
                    if (!value.equals(before)) {
                        plan.add(
                                target,
                                Change.Verb.SET,
                                "%s of %s to %s%s"
                                        .formatted(
                                                name,
                                                owner,
                                                value,
                                                before == null
                                                        ? ""
                                                        : " (from %s)".formatted(before)),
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
        return "the setting %s=%s of %s".formatted(name, value, owner);
    }

    private void compare(Target target, Setup.Subject subject) {
        boolean isReconfigured = configure(target, subject);
        if (subject.versions().isEmpty()) {
            return;
        }
        var registered = registry.versions(subject.name());
        var missing = new ArrayList<Setup.Version>();
        int last = 0;
        for (var version : subject.versions()) {
            last = registered.isEmpty() ? 0 : registry.find(subject, version).orElse(0);
            if (last == 0) {
                missing.add(version);
            }
        }
        if (last > 0 && !missing.isEmpty()) {
            // Registering it would make an older schema the latest.
            plan.keep(
                    target,
                    "%s lacks %s, but has a version that is listed after it. Remove it from 'versions', or move it to the end."
                            .formatted(subject.name(), missing.getFirst().file()));
        } else if (last > 0 && last != registered.getLast()) {
            plan.keep(
                    target,
                    "%s is version %s of %s, but the latest is %s. Add that one to the files, or delete it with 'moldau schemas delete'."
                            .formatted(
                                    subject.versions().getLast().file(),
                                    last,
                                    subject.name(),
                                    registered.getLast()));
        } else {
            missing.forEach(version -> register(target, subject, version, isReconfigured));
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
        plan.add(
                target,
                Change.Verb.REGISTER,
                "%s in %s".formatted(version.file(), subject.name()),
                new Operation.RegisterSchema(subject, version));
    }

    private void planUnlisted() throws Exception {
        var names = cluster.ownedSubjects(setup.ownership());
        names.removeAll(setup.subjects().keySet());
        for (var name : names) {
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
}
