package io.moldau.broker.registry.format.json;

import static io.moldau.broker.records.value.CodecException.quote;

import com.google.re2j.PatternSyntaxException;
import io.moldau.broker.registry.format.CheckLimitException;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.text.RegexBudget;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// Matches the names of properties with `patternProperties`, within the limits of one check.
@NullMarked
final class JsonPatterns {
    /// For one match, which nothing can stop.
    private static final long STEPS_MAX = 10_000_000;

    private final Deadline deadline;
    private final RegexBudget budget;
    private final Map<String, Optional<RegexBudget.Regex>> compiled = new HashMap<>();

    JsonPatterns(Deadline deadline) {
        this.deadline = deadline;
        this.budget = new RegexBudget(deadline::hold);
    }

    /// Returns empty if RE2 cannot evaluate the pattern.
    Optional<Boolean> matches(String pattern, String name) {
        deadline.step();
        return compiled.computeIfAbsent(pattern, this::compile)
                .map(regex -> {
                    long steps = (long) regex.size() * (name.length() + 1);
                    if (steps > STEPS_MAX) {
                        throw new CheckLimitException(
                                "The pattern %s is too large to be matched with the property %s. Shorten one of them, or set the subject's compatibility to NONE."
                                        .formatted(quote(pattern), quote(name)));
                    }
                    deadline.step(steps / 16);
                    return regex.find(name);
                });
    }

    private Optional<RegexBudget.Regex> compile(String pattern) {
        deadline.check();
        try {
            return Optional.of(budget.compile(pattern));
        } catch (RegexBudget.TooLargeException _) {
            throw new CheckLimitException(
                    "With their repetitions expanded, the patternProperties exceed the limit of %s characters. Use fewer repetitions, or set the subject's compatibility to NONE."
                            .formatted(RegexBudget.SIZE_MAX));
        } catch (PatternSyntaxException _) {
            return Optional.empty();
        }
    }
}
