package io.moldau.broker.text;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.NullMarked;

/// Writes the words of command lines that an operator may paste into a shell.
@NullMarked
public final class ShellWords {
    private ShellWords() {}

    /// A text with [ControlCharacters] gets the escapes of bash and zsh, so that it can be printed.
    public static String quote(String text) {
        if (ControlCharacters.occursIn(text)) {
            var escaped = new StringBuilder("$'");
            for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
                boolean isPlain = each >= ' ' && each < 0x7f && each != '\'' && each != '\\';
                escaped.append(
                        isPlain
                                ? String.valueOf((char) each)
                                : "\\x" + HexFormat.of().toHexDigits(each));
            }
            return escaped.append('\'').toString();
        }
        return text.matches("[\\w.:@%+=/,-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
