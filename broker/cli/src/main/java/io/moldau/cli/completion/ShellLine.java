package io.moldau.cli.completion;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// The words of a command line that may end within a word. Quotes are removed, and `~/` and
/// environment variables are expanded. Nothing is executed.
///
/// @param words the last one is unfinished, and is empty after a space
/// @param openQuote the quotation mark that the last word has not closed, or [#NO_QUOTE]
record ShellLine(List<String> words, char openQuote) {
    static final char NO_QUOTE = 0;

    private static final Pattern VARIABLE = Pattern.compile("\\$(?:(\\w+)|\\{(\\w+)})");

    static ShellLine parse(String text, Map<String, String> environment) {
        var words = new ArrayList<String>();
        var word = new StringBuilder();
        boolean inWord = false;
        char quote = NO_QUOTE;
        var variable = VARIABLE.matcher(text);
        int next = 0;
        while (next < text.length()) {
            char c = text.charAt(next++);
            if (quote == NO_QUOTE && Character.isWhitespace(c)) {
                if (inWord) {
                    words.add(word.toString());
                    word.setLength(0);
                }
                inWord = false;
                continue;
            }
            if (quote == NO_QUOTE ? c == '\'' || c == '"' : c == quote) {
                quote = quote == NO_QUOTE ? c : NO_QUOTE;
            } else if (quote == '\'') {
                word.append(c);
            } else if (c == '\\') {
                if (next < text.length() && text.charAt(next++) == '\n') {
                    continue;
                }
                word.append(text.charAt(next - 1));
            } else if (c == '$' && variable.region(next - 1, text.length()).lookingAt()) {
                // An unknown variable stays as it is: an empty word could select another cluster.
                var name = variable.group(variable.group(1) == null ? 2 : 1);
                word.append(environment.getOrDefault(name, variable.group()));
                next = variable.end();
            } else if (!inWord && text.startsWith("~/", next - 1)) {
                word.append(environment.getOrDefault("HOME", "~"));
            } else {
                word.append(c);
            }
            inWord = true;
        }
        words.add(word.toString());
        return new ShellLine(words, quote);
    }

    /// Returns the text that makes `name` of the last word if bash appends it to this line.
    ///
    /// It is empty if the open quote would not protect the name: Readline removes and adds
    /// quotation marks at the ends of what it inserts.
    Optional<String> bashCompletion(String name) {
        if (!name.startsWith(words.getLast())) {
            return Optional.empty();
        }
        var rest = name.substring(words.getLast().length());
        if (openQuote == NO_QUOTE) {
            return Optional.of(rest.replaceAll("[\\p{Punct} &&[^-_./:,+]]", "\\\\$0"));
        }
        var special = openQuote == '"' ? "\"$`\\!" : "'";
        return Optional.of(rest).filter(_ -> rest.chars().allMatch(c -> special.indexOf(c) < 0));
    }
}
