package io.moldau.cli.top;

/// A line of the screen, without control characters.
public record ScreenLine(String text, Style style) {
    /// The appearance of the line if colors are enabled.
    public enum Style {
        PLAIN,
        HEADER,
        DIM,
        ALARM,
        SELECTED
    }

    ScreenLine withStyle(Style other) {
        return new ScreenLine(text, other);
    }

    /// Truncates the line to the width of the terminal.
    ScreenLine truncate(int width) {
        return text.codePointCount(0, text.length()) <= width
                ? this
                : new ScreenLine(text.substring(0, text.offsetByCodePoints(0, width)), style);
    }
}
