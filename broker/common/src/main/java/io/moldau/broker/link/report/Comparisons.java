package io.moldau.broker.link.report;

import io.moldau.proto.link.Check;
import io.moldau.proto.link.Comparison;
import io.moldau.proto.link.Subject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/// Creates and interprets the reports of comparisons.
public final class Comparisons {
    public static final List<Subject> SUBJECTS =
            Arrays.stream(Subject.values())
                    .filter(subject -> subject != Subject.UNRECOGNIZED)
                    .toList();

    public static final String NO_REGISTRY =
            "the source has no registry of its own, so schemas are not compared; 'moldau schemas import' copies those of a separate one";

    private Comparisons() {}

    public static Comparison.Builder begin(int topics, long wallMs) {
        var comparison = Comparison.newBuilder().setTopics(topics).setTimeMs(wallMs);
        SUBJECTS.forEach(subject -> comparison.addChecksBuilder().setSubject(subject));
        return comparison;
    }

    /// Returns the report of a comparison that could not run.
    public static Comparison.Builder unchecked(int topics, long wallMs, String reason) {
        var comparison = begin(topics, wallMs);
        SUBJECTS.forEach(subject -> new Findings(comparison, subject).unchecked("all", reason));
        return comparison;
    }

    /// Checksums cover only the stable offsets that both logs have, and the markers among them are
    /// the outcomes of the transactions. Neither subject is equal unless those are all offsets.
    public static void limitToComparedRecords(Comparison.Builder comparison) {
        Predicate<Subject> hasFailed =
                subject -> Verdict.of(comparison.getChecks(SUBJECTS.indexOf(subject))).isFailure();
        if (!hasFailed.test(Subject.RECORDS)
                && (hasFailed.test(Subject.END_OFFSETS) || hasFailed.test(Subject.TRANSACTIONS))) {
            new Findings(comparison, Subject.RECORDS)
                    .unchecked(
                            "remainder",
                            "only the stable offsets that both clusters have were compared");
        }
        if (hasFailed.test(Subject.RECORDS) && !hasFailed.test(Subject.TRANSACTIONS)) {
            new Findings(comparison, Subject.TRANSACTIONS)
                    .unchecked(
                            "remainder",
                            "the outcomes are known only as far as the records are equal");
        }
    }

    public static Comparison accept(Comparison.Builder comparison, Acceptance accepted) {
        for (var check : comparison.getChecksBuilderList()) {
            check.setAccepted(accepted.remaining(check).isEmpty() && Verdict.of(check).isFailure());
        }
        return comparison.build();
    }

    /// Returns the checks that have failed and were not accepted.
    public static List<Check> failures(Comparison comparison) {
        return comparison.getChecksList().stream()
                .filter(check -> Verdict.of(check).isFailure() && !check.getAccepted())
                .toList();
    }

    /// Returns the failures that stop a cutover. A quota neither loses data nor changes access.
    public static List<Check> obstacles(Comparison comparison) {
        return failures(comparison).stream()
                .filter(check -> check.getSubject() != Subject.QUOTAS)
                .toList();
    }

    /// Returns the reason for a rollback, with the first finding of each obstacle.
    public static String describeObstacles(Comparison comparison, Acceptance accepted) {
        var reasons = new ArrayList<String>();
        var names = new ArrayList<String>();
        for (var check : obstacles(comparison)) {
            var subject = Acceptance.subjectName(check.getSubject());
            var remaining = accepted.remaining(check);
            boolean differs =
                    Verdict.of(check) == Verdict.DIFFERENT
                            && !remaining.stream()
                                    .map(Acceptance::kindOf)
                                    .allMatch((subject + ":" + Findings.UNCHECKED)::equals);
            // If some findings are accepted, the first one may be among them.
            var example =
                    remaining.size() < check.getNamesCount()
                            ? "see the report"
                            : findingsOf(check).getFirst();
            reasons.add(
                    "the %s %s (%s)"
                            .formatted(
                                    subject, differs ? "differ" : "could not be checked", example));
            remaining.stream()
                    .map(name ->
                            remaining.contains(Acceptance.kindOf(name))
                                    ? Acceptance.kindOf(name)
                                    : name)
                    .distinct()
                    .forEach(names::add);
        }
        return "%s. Resolve that, or add --accept %s to proceed"
                .formatted(String.join("; ", reasons), String.join(",", names));
    }

    public static List<String> namesOf(List<Check> checks) {
        return checks.stream().map(check -> Acceptance.subjectName(check.getSubject())).toList();
    }

    /// Returns all findings of a check, the differences first.
    public static List<String> findingsOf(Check check) {
        var findings = new ArrayList<>(check.getDifferencesList());
        if (check.getDifferenceCount() > check.getDifferencesCount()) {
            findings.add(
                    "and %s more"
                            .formatted(check.getDifferenceCount() - check.getDifferencesCount()));
        }
        findings.addAll(check.getUncheckedList());
        check.getNotesList().forEach(note -> findings.add("note: " + note));
        return findings;
    }
}
