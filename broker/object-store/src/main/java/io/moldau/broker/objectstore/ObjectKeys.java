package io.moldau.broker.objectstore;

import java.util.regex.Pattern;

/// Checks the arguments that every [ObjectStore] restricts in the same way.
final class ObjectKeys {
    private static final String PART = "[ -~&&[^./]][ -~&&[^/]]*";
    private static final Pattern KEY = Pattern.compile("(?:%s/)*%s".formatted(PART, PART));

    private ObjectKeys() {}

    static boolean isValid(String key) {
        return KEY.matcher(key).matches();
    }

    static void check(String key) {
        if (!isValid(key)) {
            throw new IllegalArgumentException("invalid object key: " + key);
        }
    }

    static void checkListing(String prefix, int limit) {
        if (!isValid(prefix + "x") || limit < 1) {
            throw new IllegalArgumentException(
                    "invalid listing: prefix %s, limit %s".formatted(prefix, limit));
        }
    }
}
