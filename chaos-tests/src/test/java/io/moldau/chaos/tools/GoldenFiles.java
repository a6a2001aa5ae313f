package io.moldau.chaos.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.tools.ToolScript.Run;
import io.moldau.chaos.tools.ToolScript.Step;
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
final class GoldenFiles {
    /// Matches the human-readable message at the end of a line. The text before it is what programs
    /// may match on.
    private static final Pattern MESSAGE = Pattern.compile("(Exception:|command :|:) .*");

    private GoldenFiles() {}

    /// The output of one script step.
    record StepOutput(Step step, String text) {}

    /// Asserts that the output matches Kafka's, and writes a side-by-side report.
    ///
    /// @param name the name of the golden file
    /// @param report the name of the report file
    static void assertMatches(String name, String report, List<StepOutput> outputs) {
        var recordDirectory = System.getProperty("moldau.golden.record");
        if (recordDirectory != null) {
            write(Path.of(recordDirectory).resolve(name + ".golden"), text(outputs));
            return;
        }
        var golden = readGoldenBlocks(name);
        var differences = differences(outputs, golden);
        write(AcceptanceSupport.report(report + ".md"), sideBySide(name, outputs, golden));
        assertThat(differences).as("differences from the golden file " + name).isEmpty();
    }

    private static final String SEPARATOR = "----\n";

    /// Formats a golden file: one block per step in script order, with the step's line followed by
    /// its output.
    private static String text(List<StepOutput> outputs) {
        var text = new StringBuilder();
        for (var output : outputs) {
            text.append(output.step().line()).append('\n').append(output.text());
            text.append(output.text().isEmpty() || output.text().endsWith("\n") ? "" : "\n")
                    .append(SEPARATOR);
        }
        return text.toString();
    }

    private static List<String> readGoldenBlocks(String name) {
        try (var in = GoldenFiles.class.getResourceAsStream("/tools/" + name + ".golden")) {
            var text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return List.of(text.split(Pattern.quote(SEPARATOR), -1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> differences(List<StepOutput> outputs, List<String> golden) {
        var differences = new ArrayList<String>();
        for (int i = 0; i < outputs.size(); i++) {
            var output = outputs.get(i);
            var expected = expectedOutput(golden.get(i), output.step().line());
            if (!matches(output, expected)) {
                differences.add(
                        "%n%s%nKafka:%n%s%nhere:%n%s%n"
                                .formatted(output.step().line(), expected, output.text()));
            }
        }
        return differences;
    }

    private static boolean matches(StepOutput output, String expected) {
        if (output.step() instanceof Run run && run.anyWording()) {
            return withoutMessage(output.text()).equals(withoutMessage(expected));
        }
        return output.text().strip().equals(expected.strip());
    }

    /// Reduces the output to the first line without its message, plus the exit status.
    private static String withoutMessage(String text) {
        var lines = text.strip().lines().toList();
        return lines.isEmpty()
                ? ""
                : MESSAGE.matcher(lines.getFirst()).replaceFirst("$1")
                        + lines.getLast().replaceAll("^[^(].*", "");
    }

    private static String expectedOutput(String block, String line) {
        assertThat(block)
                .as("the golden file was recorded for a different script; record it again")
                .startsWith(line + "\n");
        return block.substring(line.length() + 1).stripTrailing();
    }

    private static String sideBySide(String name, List<StepOutput> outputs, List<String> golden) {
        var text = new StringBuilder("# %s: Kafka 4.3.1 compared with Moldau%n".formatted(name));
        for (int i = 0; i < outputs.size(); i++) {
            var output = outputs.get(i);
            var expected = expectedOutput(golden.get(i), output.step().line());
            if (output.step() instanceof ToolScript.Heading heading) {
                text.append("\n## ").append(heading.line().substring(1).strip()).append('\n');
                continue;
            }
            text.append("\n`").append(output.step().line()).append("`\n");
            if (output.text().strip().equals(expected.strip())) {
                text.append("\nBoth:\n```\n").append(expected).append("\n```\n");
            } else {
                text.append("\nKafka:\n```\n").append(expected).append("\n```\nMoldau:\n```\n");
                text.append(output.text()).append("\n```\n");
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
