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

    private static final int UNICODE_CLASS_SIZE = 100;
    private static final int FOLDS_PER_INSTRUCTION = 32;

    /// RE2J's tables lack these letters, and it never ends its search for their other cases.
    private static final int UNFOLDABLE_FIRST = 0x1C80;

    private static final int UNFOLDABLE_LAST = 0x1C88;

    private static final Pattern IGNORES_CASE = Pattern.compile("\\(\\?[msU]*i");
    private static final Pattern CHARACTER =
            Pattern.compile("\\\\x\\{0*([0-9a-fA-F]{1,6})\\}|\\\\.|.", Pattern.DOTALL);

    /// A counted repetition, quoted text, an escape, a character class, flags, or one character.
    private static final Pattern TOKEN =
            Pattern.compile(
                    String.join(
                            "|",
                            "\\{(\\d{1,4})(?:,(\\d{0,4}))?\\}",
                            "\\\\Q.*?(?:\\\\E|$)",
                            "\\\\x\\{[0-9a-fA-F]+\\}",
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
        var _ = checkedSize(regex);
        try {
            return Pattern.compile(regex);
        } catch (StackOverflowError _) {
            throw new PatternSyntaxException("expression nests too deeply", regex);
        }
    }

    /// Returns about the number of instructions. Tables of characters count by their cost.
    static long checkedSize(String regex) {
        long size = expandedSize(regex);
        size += size <= INSTRUCTIONS_MAX ? tableSize(regex) : 0;
        if (size > INSTRUCTIONS_MAX) {
            throw new PatternSyntaxException("expression too large", regex);
        }
        return size;
    }

    /// Returns any value above the limit for an expression that exceeds it.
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

    /// Returns the cost of the Unicode classes and of case folding. After the first bracket, every
    /// hyphen counts as a range.
    private static long tableSize(String regex) {
        boolean ignoresCase = IGNORES_CASE.matcher(regex).find();
        if (!ignoresCase && !regex.contains("\\p") && !regex.contains("\\P")) {
            return 0;
        }
        long size = 0;
        int bracket = regex.indexOf('[');
        int start = 0;
        boolean isRange = false;
        for (var character = CHARACTER.matcher(regex); character.find(); ) {
            var text = character.group();
            size += text.equalsIgnoreCase("\\p") ? UNICODE_CLASS_SIZE : 0;
            int last =
                    character.group(1) != null
                            ? Integer.parseInt(character.group(1), 16)
                            : text.codePointBefore(text.length());
            int first = isRange ? Math.min(start, last) : last;
            if (ignoresCase && first <= UNFOLDABLE_LAST && last >= UNFOLDABLE_FIRST) {
                throw new PatternSyntaxException(
                        "cannot ignore the case of U+1C80 to U+1C88", regex);
            }
            size += ignoresCase ? (last - first) / FOLDS_PER_INSTRUCTION : 0;
            boolean isHyphen = text.equals("-") && bracket >= 0 && character.start() > bracket;
            start = isHyphen && !isRange ? start : last;
            isRange = isHyphen;
        }
        return size;
    }

    private static int count(@Nullable String digits) {
        return digits == null || digits.isEmpty() ? 1 : Math.max(1, Integer.parseInt(digits));
    }
}
