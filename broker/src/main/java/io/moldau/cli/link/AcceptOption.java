package io.moldau.cli.link;

import io.moldau.broker.link.compare.Comparisons;
import io.moldau.cli.common.CliException;
import io.moldau.proto.link.Subject;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/// The option that accepts the findings of a comparison.
final class AcceptOption {
    @Option(
            names = "--accept",
            split = ",",
            paramLabel = "SUBJECT",
            description =
                    "succeed even if these differ or cannot be checked: topics, end-offsets, records, transactions, offsets, settings, acls, quotas, users")
    private List<String> names = new ArrayList<>();

    List<Subject> subjects() {
        var known = Comparisons.SUBJECTS.stream().map(Comparisons::nameOf).toList();
        for (var name : names) {
            if (!known.contains(name)) {
                throw CliException.usage(
                        "--accept has no subject '%s'; use %s."
                                .formatted(name, String.join(", ", known)));
            }
        }
        return Comparisons.SUBJECTS.stream()
                .filter(subject -> names.contains(Comparisons.nameOf(subject)))
                .toList();
    }
}
