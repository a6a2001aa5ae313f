package io.moldau.chaos.history;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses and prints EDN values. They map to `Long`, `Double`, `Boolean`, `String`, [Keyword],
/// `List` (lists and vectors), `Map`, `Set`, and null for `nil`. Tags are ignored, and symbols
/// become strings.
public final class Edn {
    private Edn() {}

    /// An EDN keyword, such as `:kill`.
    ///
    /// @param name the name without the colon
    public record Keyword(String name) {
        @Override
        public String toString() {
            return ":" + name;
        }
    }

    /// @throws IllegalArgumentException if the text is not valid EDN; the message has the column
    public static Object parse(String text) {
        var cursor = new EdnCursor(text);
        var value = read(cursor);
        if (cursor.peek() != EdnCursor.END) {
            throw cursor.syntaxError("the end of the input");
        }
        return value;
    }

    static Object read(EdnCursor cursor) {
        char first = cursor.peek();
        return switch (first) {
            case '[' -> sequence(cursor, '[', ']');
            case '(' -> sequence(cursor, '(', ')');
            case '{' -> map(cursor);
            case '"' -> cursor.string();
            case ':' -> new Keyword(cursor.keyword());
            case '#' -> setOrTaggedValue(cursor);
            case EdnCursor.END -> throw cursor.syntaxError("a value");
            default -> cursor.atNumber() ? cursor.number() : symbol(cursor);
        };
    }

    private static @Nullable Object symbol(EdnCursor cursor) {
        var name = cursor.symbol();
        return switch (name) {
            case "nil" -> null;
            case "true" -> true;
            case "false" -> false;
            default -> name;
        };
    }

    private static List<Object> sequence(EdnCursor cursor, char open, char close) {
        cursor.expect(open);
        return cursor.readUntil(close, () -> read(cursor));
    }

    private static Map<Object, Object> map(EdnCursor cursor) {
        cursor.expect('{');
        var map = new LinkedHashMap<>();
        while (!cursor.tryConsume('}')) {
            var key = read(cursor);
            map.put(key, read(cursor));
        }
        return map;
    }

    private static Object setOrTaggedValue(EdnCursor cursor) {
        cursor.expect('#');
        if (cursor.peek() == '{') {
            return new LinkedHashSet<>(sequence(cursor, '{', '}'));
        }
        cursor.symbol();
        return read(cursor);
    }

    /// Prints a value in the form that [#parse(String)] accepts.
    public static void print(StringBuilder out, Object value) {
        switch (value) {
            case null -> out.append("nil");
            case String text -> printString(out, text);
            case List<?> list -> printAll(out, '[', list, ']');
            case Set<?> set -> printAll(out.append('#'), '{', set, '}');
            case Map<?, ?> map -> printMap(out, map);
            default -> out.append(value);
        }
    }

    private static void printAll(StringBuilder out, char open, Iterable<?> values, char close) {
        out.append(open);
        var separator = "";
        for (var value : values) {
            print(out.append(separator), value);
            separator = " ";
        }
        out.append(close);
    }

    private static void printMap(StringBuilder out, Map<?, ?> map) {
        out.append('{');
        var separator = "";
        for (var entry : map.entrySet()) {
            print(out.append(separator), entry.getKey());
            print(out.append(' '), entry.getValue());
            separator = ", ";
        }
        out.append('}');
    }

    static void printString(StringBuilder out, String text) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"' -> out.append("\\\"");
                case '\\' -> out.append("\\\\");
                case '\n' -> out.append("\\n");
                case '\r' -> out.append("\\r");
                case '\t' -> out.append("\\t");
                default -> out.append(c);
            }
        }
        out.append('"');
    }
}
