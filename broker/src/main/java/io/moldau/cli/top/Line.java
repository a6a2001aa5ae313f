package io.moldau.cli.top;

/// A line of the screen, without control characters.
public record Line(String text, Style style) {
    /// The appearance of the line if colors are enabled.
    public enum Style {
        PLAIN,
        HEAD,
        DIM,
        ALARM,
        CHOSEN
    }

    Line styled(Style other) {
        return new Line(text, other);
    }

    /// Truncates the line to the width of the terminal.
    Line within(int width) {
        return text.codePointCount(0, text.length()) <= width
                ? this
                : new Line(text.substring(0, text.offsetByCodePoints(0, width)), style);
    }
}
