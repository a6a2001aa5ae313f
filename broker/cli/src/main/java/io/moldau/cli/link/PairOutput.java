package io.moldau.cli.link;

import static io.moldau.cli.link.LinkStatusCommand.seconds;
import static io.moldau.cli.text.Words.count;

import io.moldau.broker.admin.model.PairSummary;
import io.moldau.broker.admin.model.PairSummary.CopiedState;
import io.moldau.cli.text.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The part of `link status` that describes a pair.
@NullMarked
final class PairOutput {
    private PairOutput() {}

    static List<String> facts(PairSummary pair, String peerAddress) {
        var lines = new ArrayList<String>();
        lines.add(line("This cluster", "%s, epoch %s".formatted(pair.role(), pair.epoch())));
        var peerRole = Objects.requireNonNullElse(pair.peerRole(), "role unknown");
        lines.add(line("Other cluster", "%s, at %s".formatted(peerRole, peerAddress)));
        lines.add(line("Last contact", contactOf(pair)));
        if (pair.operation() != null) {
            lines.add(line("In progress", pair.operation()));
        }
        var ageSeconds = pair.copyAgeSeconds();
        lines.add(
                line(
                        "Standby's copy",
                        ageSeconds == null
                                ? "not complete"
                                : "at most %s old".formatted(seconds(ageSeconds))));
        if (pair.copies().stream().anyMatch(copy -> copy.ageSeconds() != null)) {
            lines.add(
                    line(
                            "",
                            pair.copies().stream()
                                    .map(copy -> copy.kind() + " " + age(copy.ageSeconds()))
                                    .collect(Collectors.joining(", "))));
        }
        lines.add(line("Not copied", String.join(", ", pair.notCopied())));
        if (pair.savedRecords() > 0) {
            lines.add(
                    line(
                            "Saved",
                            count(pair.savedRecords(), "record")
                                    + "; 'moldau strays export TOPIC' prints them"));
        }
        return lines;
    }

    static Map<String, @Nullable Object> asObject(PairSummary pair) {
        var object = new LinkedHashMap<String, @Nullable Object>();
        object.put("role", pair.role());
        object.put("peerRole", pair.peerRole());
        object.put("epoch", pair.epoch());
        object.put("operation", pair.operation());
        object.put("contactAgeSeconds", pair.contactAgeSeconds());
        object.put("contactProblem", pair.contactProblem());
        object.put("copyAgeSeconds", pair.copyAgeSeconds());
        object.put(
                "copies",
                Table.of(pair.copies())
                        .column("kind", CopiedState::kind)
                        .column("ageSeconds", CopiedState::ageSeconds)
                        .build()
                        .asObjects());
        object.put("notCopied", pair.notCopied());
        object.put("savedRecords", pair.savedRecords());
        object.put("nextStep", pair.nextStep());
        object.put("nextCommand", pair.nextCommand());
        return object;
    }

    private static String contactOf(PairSummary pair) {
        var ageSeconds = pair.contactAgeSeconds();
        return (ageSeconds == null ? "none" : seconds(ageSeconds) + " ago")
                + (pair.contactProblem() == null ? "" : "; " + pair.contactProblem());
    }

    private static String age(@Nullable Long ageSeconds) {
        return ageSeconds == null ? "missing" : seconds(ageSeconds);
    }

    private static String line(String label, String value) {
        return "  %-16s%s".formatted(label, value);
    }
}
