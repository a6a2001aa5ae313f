package io.moldau.broker.text;

import java.util.Collection;
import java.util.stream.Collectors;

/// Lists the first few names of a collection in a message.
public final class NameLists {
    private static final int NAMES_MAX = 5;

    private NameLists() {}

    /// Keeps the order, as in `a, b, c, d, e and 3 more`.
    public static String abbreviate(Collection<String> names) {
        var first = names.stream().limit(NAMES_MAX).collect(Collectors.joining(", "));
        int more = names.size() - NAMES_MAX;
        return more > 0 ? "%s and %s more".formatted(first, more) : first;
    }

    /// Sorts the names first.
    public static String summary(Collection<?> names) {
        return abbreviate(names.stream().map(Object::toString).sorted().toList());
    }
}
