package io.moldau.cli.text;

import io.moldau.broker.text.ShellWords;

/// Formats parts of messages.
public final class Words {
    private Words() {}

    public static String count(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    /// Quotes the text for a shell if necessary.
    public static String shellQuote(String text) {
        return ShellWords.quote(text);
    }
}
