package io.moldau.broker.coordinator;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/// Compiles regular expressions that clients send.
///
/// RE2J matches in linear time, but it expands counted repetitions without a limit:
/// `((a{1000}){1000}){1000}` would compile to a billion instructions.
public final class ClientRegex {
    private static final int INSTRUCTIONS_MAX = 100_000;
    private static final Pattern REPETITION = Pattern.compile("\\{(\\d{1,4})(?:,(\\d{0,4}))?\\}");

    private ClientRegex() {}

    /// @throws PatternSyntaxException if the expression is invalid or too large
    public static Pattern compile(String regex) {
        if (expandedSize(regex) > INSTRUCTIONS_MAX) {
            throw new PatternSyntaxException("expression too large", regex);
        }
        try {
            return Pattern.compile(regex);
        } catch (StackOverflowError _) {
            throw new PatternSyntaxException("expression nests too deeply", regex);
        }
    }

    /// Returns an upper bound without parsing: a repetition that may apply to a group is assumed to
    /// repeat everything before it.
    private static long expandedSize(String regex) {
        long size = 0;
        int end = 0;
        var repetition = REPETITION.matcher(regex);
        while (size <= INSTRUCTIONS_MAX && repetition.find()) {
            int start = repetition.start();
            int count = Math.max(count(repetition.group(1)), count(repetition.group(2)));
            boolean mayRepeatGroup =
                    regex.startsWith(")", start - 1) || regex.startsWith("\\E", start - 2);
            size += start - end;
            size = mayRepeatGroup ? size * count : size + count;
            end = repetition.end();
        }
        return size + regex.length() - end;
    }

    private static int count(@Nullable String digits) {
        return digits == null || digits.isEmpty() ? 1 : Math.max(1, Integer.parseInt(digits));
    }
}
