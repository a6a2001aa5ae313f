package io.moldau.broker.admin;

import io.moldau.broker.text.ControlCharacters;

/// Builds a page of tab-separated values.
///
/// Each of the [ControlCharacters] in a field is replaced by U+FFFD, so that a name chosen by a
/// client cannot add a field or a line, or send an escape sequence to a terminal.
final class TsvWriter {
    private final StringBuilder page = new StringBuilder();

    /// @param columns the header; none for a page without a header line
    TsvWriter(String... columns) {
        if (columns.length > 0) {
            row((Object[]) columns);
        }
    }

    void row(Object... fields) {
        for (int i = 0; i < fields.length; i++) {
            if (i > 0) {
                page.append('\t');
            }
            page.append(ControlCharacters.replace(String.valueOf(fields[i])));
        }
        page.append('\n');
    }

    String text() {
        return page.toString();
    }
}
