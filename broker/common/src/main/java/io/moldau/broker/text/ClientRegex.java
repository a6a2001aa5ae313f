package io.moldau.broker.text;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// Compiles regular expressions that clients send.
///
/// RE2J matches in linear time, but it expands counted repetitions without a limit:
/// `((a{1000}){1000}){1000}` would compile to a billion instructions.
public final class ClientRegex {
    private static final int INSTRUCTIONS_MAX = 100_000;

    /// A counted repetition, quoted text, an escape, a character class, flags, or one character.
    private static final Pattern TOKEN =
            Pattern.compile(
                    String.join(
                            "|",
                            "\\{(\\d{1,4})(?:,(\\d{0,4}))?\\}",
                            "\\\\Q.*?(?:\\\\E|$)",
                            "\\\\.",
                            "\\[\\^?\\]?(?:\\[:\\^?[a-z]+:\\]|\\\\.|[^\\]])*(?:\\]|$)",
                            "\\(\\?[a-zA-Z-]*\\)",
                            "."),
                    Pattern.DOTALL);

    /// Tokens after which a repetition still applies to the preceding operand.
    private static final Pattern KEEPS_OPERAND = Pattern.compile("[*+?]|\\\\Q\\\\E|\\(\\?.*");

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

    /// Returns an upper bound of the number of instructions, or any value above the limit.
    private static long expandedSize(String regex) {
        var sizesAtOpenGroups = new ArrayDeque<Long>();
        long size = 0;
        long operandSize = 0;
        var token = TOKEN.matcher(regex);
        while (size <= INSTRUCTIONS_MAX && token.find()) {
            var text = token.group();
            if (token.group(1) != null) {
                int count = Math.max(count(token.group(1)), count(token.group(2)));
                size += operandSize * (count - 1);
                operandSize *= count;
                continue;
            }
            size += text.length();
            if (text.equals("(")) {
                sizesAtOpenGroups.push(size);
            } else if (text.equals(")") && !sizesAtOpenGroups.isEmpty()) {
                operandSize = size - sizesAtOpenGroups.pop();
            } else if (!KEEPS_OPERAND.matches(text)) {
                operandSize = 1;
            }
        }
        return size;
    }

    private static int count(@Nullable String digits) {
        return digits == null || digits.isEmpty() ? 1 : Math.max(1, Integer.parseInt(digits));
    }
}
