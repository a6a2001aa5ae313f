import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Formats maps, lists, strings and integers as JSON, with sorted keys.
final class Json {
    private Json() {}

    static String format(Object value) {
        return switch (value) {
            case String text -> quote(text);
            case Integer number -> number.toString();
            case List<?> list -> block("[", list.stream().map(Json::format), "]");
            case Map<?, ?> map ->
                    block("{", new TreeMap<>(map).entrySet().stream().map(Json::member), "}");
            default -> throw new IllegalArgumentException("no JSON form for " + value.getClass());
        };
    }

    private static String member(Map.Entry<?, ?> entry) {
        return format(entry.getKey()) + ": " + format(entry.getValue());
    }

    private static String block(String open, Stream<String> elements, String close) {
        return open + "\n" + elements.collect(Collectors.joining(",\n")).indent(2) + close;
    }

    private static String quote(String text) {
        var quoted = new StringBuilder("\"");
        for (char c : text.toCharArray()) {
            boolean escaped = c < ' ' || c == '"' || c == '\\';
            quoted.append(escaped ? "\\u" + HexFormat.of().toHexDigits(c) : c);
        }
        return quoted.append('"').toString();
    }
}
