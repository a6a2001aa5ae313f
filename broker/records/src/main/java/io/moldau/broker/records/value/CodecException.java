package io.moldau.broker.records.value;

import org.jspecify.annotations.Nullable;

/// Data, a schema or an option is invalid. The message is one or more sentences for the user.
///
/// It has no stack trace, because every record of a topic may cause one.
public class CodecException extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final int QUOTED_CHARS_MAX = 60;
    private static final int REASON_CHARS_MAX = 300;

    public CodecException(String message) {
        super(message, null, false, false);
    }

    /// @param context a sentence without its period, which the library's reason completes
    public static CodecException of(String context, String reason) {
        var message =
                context + ": " + shorten(reason.strip(), REASON_CHARS_MAX).replaceAll("\\s+", " ");
        return new CodecException(message.endsWith(".") ? message : message + ".");
    }

    public static CodecException of(String context, Throwable cause) {
        if (cause instanceof StackOverflowError) {
            return of(context, "it is nested too deeply, or refers to itself without end");
        }
        return of(
                context,
                cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage());
    }

    /// Returns the start of a text of the user, in quotes.
    public static String quote(@Nullable Object text) {
        return "'" + shorten(String.valueOf(text), QUOTED_CHARS_MAX) + "'";
    }

    private static String shorten(String text, int charsMax) {
        return text.length() <= charsMax ? text : text.substring(0, charsMax) + "...";
    }
}
