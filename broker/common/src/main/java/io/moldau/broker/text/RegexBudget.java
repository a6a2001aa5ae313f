package io.moldau.broker.text;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/// Compiles the regular expressions of one schema, and limits their total size. Thread-safe.
@NullMarked
public final class RegexBudget {
    /// In instructions: about one for each character, with the repetitions expanded.
    public static final int SIZE_MAX = 250_000;

    /// RE2J parses a literal in quadratic time.
    private static final int CHARS_MAX = 20_000;

    /// With the queues of a matcher.
    private static final int INSTRUCTION_BYTES = 128;

    /// What an empty expression needs.
    private static final int SIZE_MIN = 10;

    /// The expression is valid, but the budget has no room for it.
    public static final class TooLargeException extends PatternSyntaxException {
        private static final long serialVersionUID = 1;

        TooLargeException() {
            super(
                    "the schema's regular expressions have more than %s characters together, with their repetitions expanded"
                            .formatted(SIZE_MAX));
        }
    }

    /// @param size a match takes at most this many steps for each character, and cannot be stopped
    public record Regex(Pattern pattern, int size) {
        public boolean find(CharSequence text) {
            return pattern.matcher(text).find();
        }
    }

    private final Map<String, Regex> compiled = new HashMap<>();
    private final LongConsumer reserve;
    private long size;

    public RegexBudget() {
        this(_ -> {});
    }

    /// @param reserve is given the bytes that an expression needs, and may throw
    public RegexBudget(LongConsumer reserve) {
        this.reserve = reserve;
    }

    /// @throws PatternSyntaxException if the expression is invalid or too large
    public synchronized Regex compile(String regex) {
        var known = compiled.get(regex);
        if (known != null) {
            return known;
        }
        if (regex.length() > CHARS_MAX) {
            throw new PatternSyntaxException("expression too large");
        }
        long estimate = SIZE_MIN + ClientRegex.checkedSize(regex);
        if (size + estimate > SIZE_MAX) {
            throw new TooLargeException();
        }
        reserve.accept(estimate * INSTRUCTION_BYTES);
        var pattern = ClientRegex.compile(regex);
        reserve.accept(Math.max(0, pattern.programSize() - estimate) * INSTRUCTION_BYTES);
        size += Math.max(estimate, pattern.programSize());
        var result = new Regex(pattern, pattern.programSize());
        compiled.put(regex, result);
        return result;
    }

    public synchronized long memoryBytes() {
        return size * INSTRUCTION_BYTES;
    }
}
