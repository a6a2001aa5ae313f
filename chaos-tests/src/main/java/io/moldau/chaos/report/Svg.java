package io.moldau.chaos.report;

import java.util.Locale;

/// Builds an SVG image. It escapes all text, so callers must not.
final class Svg {
    private final StringBuilder out = new StringBuilder();

    void rect(double x, double y, double width, double height, String style, String title) {
        out.append("<rect x=\"").append(number(x));
        out.append("\" y=\"").append(number(y));
        out.append("\" width=\"").append(number(Math.max(width, 0.75)));
        out.append("\" height=\"").append(number(height));
        out.append("\" rx=\"1\" class=\"").append(style).append('"');
        if (title.isEmpty()) {
            out.append("/>\n");
        } else {
            out.append("><title>").append(Html.escaped(title)).append("</title></rect>\n");
        }
    }

    void line(double x1, double y1, double x2, double y2, String style) {
        path("M%s %sL%s %s".formatted(number(x1), number(y1), number(x2), number(y2)), style);
    }

    void path(String path, String style) {
        if (!path.isEmpty()) {
            out.append("<path d=\"").append(path);
            out.append("\" class=\"").append(style).append("\"/>\n");
        }
    }

    /// @param anchor `start`, `middle` or `end`
    void text(double x, double y, String anchor, String style, String text) {
        out.append("<text x=\"").append(number(x));
        out.append("\" y=\"").append(number(y));
        out.append("\" text-anchor=\"").append(anchor);
        out.append("\" class=\"").append(style).append("\">");
        out.append(Html.escaped(text)).append("</text>\n");
    }

    /// Returns the `svg` element, with a view box of the given size.
    String element(double width, double height, String label) {
        return "<svg viewBox=\"0 0 %s %s\" role=\"img\" aria-label=\"%s\">%n%s</svg>%n"
                .formatted(number(width), number(height), Html.escaped(label), out);
    }

    static String number(double value) {
        var text = String.format(Locale.ROOT, "%.1f", value);
        return text.endsWith(".0") ? text.substring(0, text.length() - 2) : text;
    }
}
