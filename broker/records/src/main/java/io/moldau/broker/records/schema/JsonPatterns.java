package io.moldau.broker.records.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.re2j.PatternSyntaxException;
import com.networknt.schema.regex.RegularExpression;
import com.networknt.schema.regex.RegularExpressionFactory;
import io.moldau.broker.text.RegexBudget;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/// The regular expressions of one JSON Schema. A match counts against [ValidationBudget#CURRENT].
///
/// RE2J matches in linear time. Java's engine takes what RE2J lacks, such as lookahead, and is
/// stopped when it has backtracked for too long.
@NullMarked
final class JsonPatterns implements RegularExpressionFactory {
    /// An escape, a class, the start of a special group, or in group 1 a repetition.
    private static final Pattern TOKEN =
            Pattern.compile(
                    "\\\\[pPx]\\{[^}]*+\\}|\\\\.|\\[(?:\\\\.|[^\\]\\\\])*+\\]|\\(\\?.|((?:[*+?]|\\{[0-9,]++\\})[?+]?)|.",
                    Pattern.DOTALL);

    /// Syntax that ECMAScript lacks and that would mislead [#TOKEN], or a count above 9999.
    private static final Pattern UNSUPPORTED =
            Pattern.compile("\\\\[Qc]|\\(\\?[^:=!<]|\\{.*[0-9]{5}.*", Pattern.DOTALL);

    /// Matches everywhere, and asks the text for its length. So the engine cannot try an
    /// alternative or a repetition without a call of [CountedText], even at the end of the text.
    private static final String PROBE = "(?=)";

    /// What a call of [CountedText] costs, compared with a step of RE2J.
    private static final int STEPS_PER_CALL = 16;

    private final RegexBudget compiled = new RegexBudget();

    /// Compiles the patterns of a schema early, so that [#memoryBytes] includes them.
    void preload(JsonNode schema) {
        if (schema.path("pattern").isTextual()) {
            preload(schema.path("pattern").textValue());
        }
        schema.path("patternProperties").fieldNames().forEachRemaining(this::preload);
        schema.forEach(this::preload);
    }

    private void preload(String regex) {
        try {
            var _ = compiled.compile(regex);
        } catch (PatternSyntaxException _) {
            // It fails only the values that need it.
        }
    }

    long memoryBytes() {
        return compiled.memoryBytes();
    }

    @Override
    public RegularExpression getRegularExpression(String regex) {
        try {
            var linear = compiled.compile(regex);
            return text -> {
                ValidationBudget.CURRENT
                        .get()
                        .addPatternSteps((long) linear.size() * (text.length() + 1));
                return linear.find(text);
            };
        } catch (PatternSyntaxException _) {
            var pattern = Pattern.compile(withProbes(regex));
            return text ->
                    pattern.matcher(new CountedText(text, ValidationBudget.CURRENT.get()))
                            .useTransparentBounds(true)
                            .find();
        }
    }

    private static String withProbes(String regex) {
        return TOKEN.matcher(regex)
                .replaceAll(token -> {
                    var text = token.group();
                    if (UNSUPPORTED.matcher(text).matches()) {
                        throw new IllegalArgumentException(
                                "a pattern uses the unsupported syntax " + text);
                    }
                    return Matcher.quoteReplacement(
                            token.group(1) != null
                                    ? text + PROBE
                                    : text.equals(")") || text.equals("|") ? PROBE + text : text);
                });
    }

    private record CountedText(String text, ValidationBudget budget) implements CharSequence {
        @Override
        public int length() {
            budget.addPatternSteps(STEPS_PER_CALL);
            return text.length();
        }

        @Override
        public char charAt(int index) {
            budget.addPatternSteps(STEPS_PER_CALL);
            return text.charAt(index);
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.subSequence(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
