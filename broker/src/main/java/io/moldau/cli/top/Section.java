package io.moldau.cli.top;

import java.util.Locale;

/// The sections of the screen, in display order.
public enum Section {
    NODES('n'),
    REQUESTS('r'),
    TOPICS('t'),
    GROUPS('g');

    private final char key;

    Section(char key) {
        this.key = key;
    }

    char key() {
        return key;
    }

    String field() {
        return name().toLowerCase(Locale.ROOT);
    }
}
