package io.moldau.cli.top;

import java.util.Locale;

/// The sections of the screen, in display order.
public enum TopSection {
    NODES('n'),
    REQUESTS('r'),
    TOPICS('t'),
    GROUPS('g');

    private final char key;

    TopSection(char key) {
        this.key = key;
    }

    char key() {
        return key;
    }

    String jsonField() {
        return name().toLowerCase(Locale.ROOT);
    }
}
