package io.moldau.broker.text;

import java.util.List;
import java.util.regex.Pattern;

/// Splits the value of a setting that is a list.
public final class CommaList {
    private static final Pattern COMMA = Pattern.compile("\\s*,\\s*");

    private CommaList() {}

    /// Returns the items without surrounding white space. Empty items are omitted.
    public static List<String> items(String list) {
        return COMMA.splitAsStream(list.strip()).filter(item -> !item.isEmpty()).toList();
    }
}
