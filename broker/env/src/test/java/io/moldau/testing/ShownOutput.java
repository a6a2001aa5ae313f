package io.moldau.testing;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// The output of a command as a tutorial shows it.
///
/// A `<name>` stands for text within a line that differs between runs, `<2,3>` for as many numbers
/// as it has, and a line with only `…` for any number of lines. Empty lines and the number of
/// spaces do not count, because the width of a column depends on its values.
record ShownOutput(String text) {
    private static final Pattern VARIABLE = Pattern.compile("<(?:[a-z][a-z0-9-]*|[0-9,]+)>");

    /// Returns the text of each `<name>`, or empty if the output is not the one shown.
    Optional<Map<String, String>> match(String output) {
        var names = new ArrayList<String>();
        var regex = new StringBuilder();
        for (var line : lines(text)) {
            if (line.equals("…")) {
                regex.append("(?s:|.*?\n)");
                continue;
            }
            var parts = VARIABLE.splitWithDelimiters(line, -1);
            for (int i = 0; i < parts.length; i++) {
                if (i % 2 == 0) {
                    regex.append(Pattern.quote(parts[i]));
                } else if (Character.isDigit(parts[i].charAt(1))) {
                    regex.append(parts[i].replaceAll("[<>]", "").replaceAll("[0-9]+", "[0-9]+"));
                } else {
                    names.add(parts[i]);
                    regex.append("(.+?)");
                }
            }
            regex.append('\n');
        }
        var actual = new StringBuilder();
        lines(output).forEach(line -> actual.append(line).append('\n'));
        var matcher = Pattern.compile(regex.toString()).matcher(actual);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        var values = new HashMap<String, String>();
        for (int i = 0; i < names.size(); i++) {
            values.put(names.get(i), matcher.group(i + 1));
        }
        return Optional.of(values);
    }

    private static List<String> lines(String text) {
        return text.lines()
                .map(line -> line.strip().replaceAll("\\s+", " "))
                .filter(line -> !line.isEmpty())
                .toList();
    }
}
