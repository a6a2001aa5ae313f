package io.moldau.chaos.tools;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Parses a script of terminal commands, with one step per line:
///
/// - `$ TOOL ARG…` runs a tool. It may end with `2>&1`, `| sort` or `| head N`. Any following `<
///   TEXT` lines are its standard input.
/// - `~$ TOOL ARG…` does the same, but the wording of the message may differ from Kafka's.
/// - `$ [NAME] TOOL ARG…` starts a tool in the background.
/// - `% stop NAME…` stops background tools and yields their combined output, sorted.
/// - `% members GROUP N` waits until the group has N members.
/// - `% read GROUP` waits until the group's lag is 0.
/// - `% restart KEY=VALUE` restarts the broker with that setting.
/// - `# …` is a heading.
///
/// `BROKER` is replaced by the bootstrap address.
final class ToolScript {
    private ToolScript() {}

    sealed interface Step {
        String line();
    }

    record Heading(String line) implements Step {}

    /// @param name the name of a background tool; empty for a foreground tool
    record Run(
            String line,
            boolean anyWording,
            String name,
            String tool,
            List<String> arguments,
            OutputFilter output,
            String input)
            implements Step {}

    record Directive(String line, List<String> words) implements Step {}

    /// Selects the part of the output that is compared.
    record OutputFilter(boolean withErrors, boolean sorted, int linesMax) {}

    static List<Step> load(String resource) {
        try (var in = ToolScript.class.getResourceAsStream(resource)) {
            return parse(new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Step> parse(List<String> lines) {
        var steps = new ArrayList<Step>();
        for (int i = 0; i < lines.size(); i++) {
            var line = lines.get(i);
            if (line.startsWith("#")) {
                steps.add(new Heading(line));
            } else if (line.startsWith("%")) {
                steps.add(new Directive(line, words(line.substring(1))));
            } else if (line.contains("$ ")) {
                var input = new StringBuilder();
                while (i + 1 < lines.size() && lines.get(i + 1).startsWith("< ")) {
                    input.append(lines.get(++i).substring(2)).append('\n');
                }
                steps.add(run(line, input.toString()));
            }
        }
        return steps;
    }

    private static Run run(String line, String input) {
        var command = line.substring(line.indexOf('$') + 1);
        boolean sorted = command.contains("| sort");
        boolean withErrors = command.contains("2>&1");
        int linesMax =
                command.contains("| head ")
                        ? Integer.parseInt(words(command).getLast())
                        : Integer.MAX_VALUE;
        var words = new ArrayList<>(words(command.replaceFirst("(2>&1|\\|).*", "")));
        var name = words.getFirst().startsWith("[") ? words.removeFirst() : "";
        var tool = words.removeFirst();
        var output = new OutputFilter(withErrors, sorted, linesMax);
        return new Run(line, line.startsWith("~"), name, tool, List.copyOf(words), output, input);
    }

    private static List<String> words(String text) {
        return Arrays.asList(text.strip().split(" +"));
    }
}
