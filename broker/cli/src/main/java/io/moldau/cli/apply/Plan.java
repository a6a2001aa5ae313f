package io.moldau.cli.apply;

import io.moldau.cli.apply.file.Ownership;
import io.moldau.cli.common.CliException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// The differences between the files and the cluster.
@NullMarked
final class Plan {
    private final Ownership ownership;
    private final Mode mode;
    private final boolean prunes;
    private final List<Change> changes = new ArrayList<>();
    private final List<Outcome> notes = new ArrayList<>();

    enum Mode {
        APPLY,
        DRY_RUN,
        /// Only reads.
        CHECK
    }

    Plan(Ownership ownership, Mode mode, boolean prunes) {
        this.ownership = ownership;
        this.mode = mode;
        this.prunes = prunes;
    }

    Mode mode() {
        return mode;
    }

    boolean prunes() {
        return prunes;
    }

    List<Change> changes() {
        return changes;
    }

    /// Returns the rows that no change removes.
    List<Outcome> notes() {
        return notes;
    }

    void add(Target target, Change.Verb verb, String object, Operation operation) {
        changes.add(new Change(target, verb, object, operation));
    }

    /// Adds the removal of a part of a listed object, such as a setting that its entry lacks.
    void prune(Target target, Change.Verb verb, String object, Operation operation) {
        if (prunes) {
            add(target, verb, object, operation);
        } else {
            keep(
                    target,
                    "No file lists %s. %s"
                            .formatted(
                                    object,
                                    ownership.isDeclared()
                                            ? "List it, or remove it with --prune."
                                            : "List it, or add 'owns' and remove it with --prune."));
        }
    }

    /// Adds the removal of an owned object that no file lists.
    ///
    /// @throws CliException if the files look incomplete
    void pruneUnlisted(
            Ownership.Kind kind,
            String name,
            Target target,
            Change.Verb verb,
            String object,
            Operation operation) {
        if (prunes) {
            CliException.rejectUsage(
                    ownership.pruningProblem(kind, name, target.type() == EntryType.QUOTA));
        }
        prune(target, verb, object, operation);
    }

    void keep(Target target, String message) {
        notes.add(new Outcome(target, Outcome.Result.KEPT, message));
    }

    /// Notes a listed object that is missing, and that the command cannot create.
    void cannotProvide(Target target, String message) {
        if (mode == Mode.CHECK) {
            keep(target, message);
        } else {
            notes.add(Outcome.failed(target, message));
        }
    }

    void unchecked(Target target, String message) {
        notes.add(new Outcome(target, Outcome.Result.UNCHECKED, message));
    }

    /// Drops the changes of an entry that the cluster would reject.
    void reject(Target target, String reason) {
        changes.removeIf(change -> change.target().equals(target));
        notes.add(Outcome.failed(target, reason));
    }

    /// Notes a listed object that cannot be read.
    void unreadable(Target target, String reason) {
        if (mode == Mode.CHECK) {
            unchecked(target, "Could not check %s. %s".formatted(target, reason));
        } else {
            notes.add(Outcome.failed(target, reason));
        }
    }

    /// Runs the comparison of a listed object.
    void compare(Target target, Rejections.Request comparison) throws Exception {
        Rejections.of(comparison).ifPresent(reason -> unreadable(target, reason));
    }

    /// Runs a search for objects that no file lists.
    ///
    /// @param objects such as `topics`
    void search(EntryType type, String objects, Rejections.Request search) throws Exception {
        Rejections.of(search)
                .ifPresent(reason ->
                        unchecked(
                                new Target(type, Ownership.ALL, null),
                                "Could not look for %s that no file lists. %s"
                                        .formatted(objects, reason)));
    }
}
