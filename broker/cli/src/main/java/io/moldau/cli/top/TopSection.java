package io.moldau.cli.top;

import java.util.Locale;

/// The sections of the screen, in display order.
public enum TopSection {
    NODES('n'),
    REQUESTS('r'),
    TOPICS('t'),
    GROUPS('g'),
    CLIENTS('c');

    private final char key;

    TopSection(char key) {
        this.key = key;
    }

    char key() {
        return key;
    }

    /// Whether a row can be opened to show its partitions.
    boolean hasPartitions() {
        return this != REQUESTS && this != CLIENTS;
    }

    String jsonField() {
        return name().toLowerCase(Locale.ROOT);
    }
}
