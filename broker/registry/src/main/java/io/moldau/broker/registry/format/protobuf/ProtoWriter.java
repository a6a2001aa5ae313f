package io.moldau.broker.registry.format.protobuf;

import io.moldau.broker.registry.format.InvalidSchemaException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/// Lays out the lines and blocks of a `.proto` file.
@NullMarked
final class ProtoWriter {
    private static final int CHARS_MAX = 4 << 20;
    private static final String INDENT = "  ";

    private final boolean isConfluent;
    private final StringBuilder out = new StringBuilder();
    private String indent = "";
    private boolean isBlockEmpty;

    /// @param isConfluent whether the white space is that of Confluent's registry
    ProtoWriter(boolean isConfluent) {
        this.isConfluent = isConfluent;
    }

    static void checkLength(long chars) {
        if (chars > CHARS_MAX) {
            throw new InvalidSchemaException(
                    "With the full names of its types, the schema exceeds %s characters."
                            .formatted(CHARS_MAX));
        }
    }

    /// Separates the items from what precedes them in their block.
    <T> void section(List<T> items, Consumer<T> printer) {
        if (!items.isEmpty() && !isBlockEmpty) {
            out.append(isConfluent ? indent.replaceFirst(INDENT, "") : "").append('\n');
        }
        items.forEach(printer);
    }

    void open(String head) {
        line(head + " {");
        indent += INDENT;
        isBlockEmpty = true;
    }

    void close() {
        close("}");
    }

    void close(String end) {
        indent = indent.substring(INDENT.length());
        if (isConfluent && isBlockEmpty) {
            out.insert(out.length() - 1, end);
            isBlockEmpty = false;
        } else {
            line(end);
        }
    }

    /// Returns the options of a field or a constant, with a space before them.
    String bracketed(List<String> options) {
        if (isConfluent && options.size() > 1) {
            return (" [\n" + String.join(",\n", options)).replace("\n", "\n" + INDENT) + "\n]";
        }
        return options.isEmpty() ? "" : " [" + String.join(", ", options) + "]";
    }

    /// @param text has several lines if the value of an option does
    void line(String text) {
        for (var each : text.split("\n", -1)) {
            out.append(indent).append(each).append('\n');
            checkLength(out.length());
        }
        isBlockEmpty = false;
    }

    String text() {
        return out.toString();
    }
}
