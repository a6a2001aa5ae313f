package io.moldau.broker.text;

import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Puts names that clients have chosen into the commands that messages suggest.
@NullMarked
public final class SuggestedCommands {
    private static final Pattern PLAIN = Pattern.compile("\\w[\\w.:-]*");

    private SuggestedCommands() {}

    /// Returns the name if a shell passes it unchanged and it is no option, and otherwise the
    /// placeholder. Quoting it would conflict with the quotes around the command.
    public static String operand(@Nullable String name, String placeholder) {
        return name != null && PLAIN.matcher(name).matches() ? name : placeholder;
    }
}
