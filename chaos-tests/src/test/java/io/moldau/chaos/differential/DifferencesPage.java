package io.moldau.chaos.differential;

import io.moldau.chaos.differential.IntendedDifferences.Entry;
import io.moldau.chaos.differential.IntendedDifferences.Rule;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/// Generates `docs/reference/differences.md` from [IntendedDifferences] and [RegistryDifferences].
final class DifferencesPage {
    private static final String HEADER =
            """
            # Differences from Apache Kafka

            This page is generated from `IntendedDifferences` and `RegistryDifferences`; change it there.

            Every build sends the same random requests to Apache Kafka 4.4.0 and to Moldau, and compares the
            responses field by field, except for ids and times. The differences below are intended; any other
            difference is a bug.
            [apis.md](apis.md#unsupported-apis) lists the unsupported APIs. The [schema registry](#schema-registry) is compared with Confluent's.

            Where Kafka's result depends on chance, Moldau always returns one of the possible results: it names a
            broker as the controller, a share fetch can acquire the records that it releases, the records of a
            closed share session are available when the response is sent, and a group that a rejected request
            creates is listed at once.

            Each difference is kept for one of two reasons:

            - *safer:* Kafka's behavior can lose, misreport or disclose data, accepts a stale or invalid request, or stops a client.
            - *design:* it follows from how Moldau stores its state or processes requests, or from a feature that Kafka lacks.

            `A → B` means that Moldau may return the error code B where Kafka returns A. Any code on the left may be paired with any on the
            right, and NONE means success. Only these codes and those of [single cases](#error-codes) may differ.

            | difference | kept as | responses to |
            |---|---|---|
            """;

    private static final String ERRORS_HEADER =
            """

            ## Error codes

            | response to | Kafka → Moldau | case |
            |---|---|---|
            """;

    private DifferencesPage() {}

    static String text() {
        var text = new StringBuilder(HEADER);
        for (var entry : IntendedDifferences.all()) {
            text.append(
                    "| %s%s | %s | %s |\n"
                            .formatted(
                                    entry.reason(),
                                    codesOf(entry),
                                    entry.category(),
                                    apis(entry.rules())));
        }
        text.append(ERRORS_HEADER);
        IntendedDifferences.all().stream()
                .flatMap(entry -> entry.rules().stream())
                .filter(rule -> rule.namesErrorCode() && !rule.caseText().isEmpty())
                .map(rule ->
                        "| %s | %s | %s |\n"
                                .formatted(apis(List.of(rule)), pair(rule), rule.caseText()))
                .distinct()
                .sorted()
                .forEach(text::append);
        return text + RegistryDifferences.TEXT;
    }

    /// Names the APIs of a pair only if they are not all of the entry's.
    private static String codesOf(Entry entry) {
        var pairs =
                entry.rules().stream()
                        .filter(rule -> rule.namesErrorCode() && rule.caseText().isEmpty())
                        .map(rule ->
                                apis(List.of(rule)).equals(apis(entry.rules()))
                                        ? pair(rule)
                                        : apis(List.of(rule)) + ": " + pair(rule))
                        .distinct()
                        .collect(Collectors.joining("; "));
        return pairs.isEmpty() ? "" : " (" + pairs + ")";
    }

    private static String pair(Rule rule) {
        return codes(rule.expected()) + " → " + codes(rule.actual());
    }

    private static String apis(List<Rule> rules) {
        var apis =
                rules.stream()
                        .flatMap(rule -> Stream.of(rule.api().pattern().split("\\|", -1)))
                        .distinct()
                        .toList();
        return apis.contains(IntendedDifferences.ANY) ? "all" : String.join(", ", apis);
    }

    /// Names the codes that a pattern matches, or those that it does not match if they are fewer.
    private static String codes(Pattern pattern) {
        var matches = pattern.asMatchPredicate();
        var included = names(matches);
        var excluded = names(matches.negate());
        if (included.isEmpty()) {
            throw new IllegalArgumentException(pattern + " matches no error code");
        }
        if (excluded.isEmpty()) {
            return "any";
        }
        return included.length() < excluded.length() ? included : "any except " + excluded;
    }

    private static String names(Predicate<String> filter) {
        return Stream.of(Errors.values())
                .map(Errors::name)
                .filter(filter)
                .sorted()
                .collect(Collectors.joining(", "));
    }
}
