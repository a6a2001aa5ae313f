package io.moldau.chaos.fuzz;

import java.util.regex.Pattern;

/// Turns error messages into behaviours, so that errors of the same kind have the same text.
final class Behaviours {
    private static final Pattern NUMBER = Pattern.compile("\\b[0-9a-f]{8}\\b|-?\\d+");
    private static final Pattern WORD = Pattern.compile("(?<!\\S)[A-Za-z][a-z]+(?!\\S)");
    private static final int WORDS_MAX = 6;

    private Behaviours() {}

    static String withoutNumbers(String message) {
        return NUMBER.matcher(message).replaceAll("#");
    }

    /// Returns the first plain words of a message that may quote the input.
    static String firstWords(String message) {
        var words = WORD.matcher(message).results().limit(WORDS_MAX);
        return String.join(" ", words.map(word -> word.group()).toList());
    }
}
