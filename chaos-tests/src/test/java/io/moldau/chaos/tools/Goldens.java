package io.moldau.chaos.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.Acceptance;
import io.moldau.chaos.tools.Script.Run;
import io.moldau.chaos.tools.Script.Step;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Compares tool output with golden files that were recorded from Kafka.
///
/// `-Dmoldau.golden.record=DIRECTORY` writes the output to golden files instead of comparing it.
final class Goldens {
    /// Matches the human-readable message at the end of a line. The text before it is what programs
    /// may match on.
    private static final Pattern WORDING = Pattern.compile("(Exception:|command :|:) .*");

    private Goldens() {}

    /// The output of one script step.
    record Shown(Step step, String text) {}

    /// Asserts that the output matches Kafka's, and writes a side-by-side report.
    ///
    /// @param name the name of the golden file
    /// @param report the name of the report file
    static void judge(String name, String report, List<Shown> shown) {
        var record = System.getProperty("moldau.golden.record");
        if (record != null) {
            write(Path.of(record).resolve(name + ".golden"), text(shown));
            return;
        }
        var golden = golden(name);
        var differences = differences(shown, golden);
        write(Acceptance.report(report + ".md"), sideBySide(name, shown, golden));
        assertThat(differences).as("differences from the golden file " + name).isEmpty();
    }

    private static final String RULE = "----\n";

    /// Formats a golden file: one block per step in script order, with the step's line followed by
    /// its output.
    private static String text(List<Shown> shown) {
        var text = new StringBuilder();
        for (var one : shown) {
            text.append(one.step().line()).append('\n').append(one.text());
            text.append(one.text().isEmpty() || one.text().endsWith("\n") ? "" : "\n").append(RULE);
        }
        return text.toString();
    }

    private static List<String> golden(String name) {
        try (var in = Goldens.class.getResourceAsStream("/tools/" + name + ".golden")) {
            var text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return List.of(text.split(Pattern.quote(RULE), -1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> differences(List<Shown> shown, List<String> golden) {
        var differences = new ArrayList<String>();
        for (int i = 0; i < shown.size(); i++) {
            var one = shown.get(i);
            var expected = answerIn(golden.get(i), one.step().line());
            if (!same(one, expected)) {
                differences.add(
                        "%n%s%nKafka:%n%s%nhere:%n%s%n"
                                .formatted(one.step().line(), expected, one.text()));
            }
        }
        return differences;
    }

    private static boolean same(Shown shown, String expected) {
        if (shown.step() instanceof Run run && run.anyWording()) {
            return withoutWording(shown.text()).equals(withoutWording(expected));
        }
        return shown.text().strip().equals(expected.strip());
    }

    /// Reduces the output to the first line without its message, plus the exit status.
    private static String withoutWording(String text) {
        var lines = text.strip().lines().toList();
        return lines.isEmpty()
                ? ""
                : WORDING.matcher(lines.getFirst()).replaceFirst("$1")
                        + lines.getLast().replaceAll("^[^(].*", "");
    }

    private static String answerIn(String block, String line) {
        assertThat(block)
                .as("the golden file was recorded for a different script; record it again")
                .startsWith(line + "\n");
        return block.substring(line.length() + 1).stripTrailing();
    }

    private static String sideBySide(String name, List<Shown> shown, List<String> golden) {
        var text = new StringBuilder("# %s: Kafka 4.3.1 compared with Moldau%n".formatted(name));
        for (int i = 0; i < shown.size(); i++) {
            var one = shown.get(i);
            var expected = answerIn(golden.get(i), one.step().line());
            if (one.step() instanceof Script.Heading heading) {
                text.append("\n## ").append(heading.line().substring(1).strip()).append('\n');
                continue;
            }
            text.append("\n`").append(one.step().line()).append("`\n");
            if (one.text().strip().equals(expected.strip())) {
                text.append("\nBoth:\n```\n").append(expected).append("\n```\n");
            } else {
                text.append("\nKafka:\n```\n").append(expected).append("\n```\nMoldau:\n```\n");
                text.append(one.text()).append("\n```\n");
            }
        }
        return text.toString();
    }

    private static void write(Path file, String text) {
        try {
            Files.createDirectories(file.toAbsolutePath().getParent());
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
