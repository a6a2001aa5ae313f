package io.moldau.broker.text;

import org.jspecify.annotations.NullMarked;

/// Writes the words of command lines that an operator may paste into a shell.
@NullMarked
public final class ShellWords {
    private ShellWords() {}

    public static String quote(String text) {
        return text.matches("[\\w.:@%+=/,-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
