package io.moldau.cli.link;

import io.moldau.broker.link.report.Acceptance;
import io.moldau.broker.link.report.Comparisons;
import io.moldau.cli.common.CliException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/// The option that accepts the findings of a comparison.
final class AcceptOption {
    @Option(
            names = "--accept",
            split = ",",
            paramLabel = "FINDING",
            description =
                    "succeed despite these findings, named as SUBJECT:KIND:ITEM in the report; SUBJECT:KIND accepts all of a kind, and SUBJECT all that differs or cannot be checked in: topics, end-offsets, records, transactions, offsets, settings, acls, quotas, users, schemas")
    private List<String> names = new ArrayList<>();

    Acceptance parse() {
        var known = Comparisons.SUBJECTS.stream().map(Acceptance::subjectName).toList();
        for (var name : names) {
            var subject = name.split(":", 2)[0];
            if (!known.contains(subject)) {
                throw CliException.usage(
                        "--accept has no subject '%s'; use %s."
                                .formatted(subject, String.join(", ", known)));
            }
        }
        return new Acceptance(
                Comparisons.SUBJECTS.stream()
                        .filter(subject -> names.contains(Acceptance.subjectName(subject)))
                        .toList(),
                names.stream().filter(name -> !known.contains(name)).toList());
    }

    boolean isPresent() {
        return !names.isEmpty();
    }
}
