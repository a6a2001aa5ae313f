package io.moldau.broker.registry.format.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.moldau.broker.registry.format.InvalidSchemaException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Prints the options of one file as `name = value`, in the order of their numbers. As in
/// Confluent's registry, an option of a descriptor is lost if no import defines its number.
@NullMarked
final class ProtoOptionPrinter {
    private final ExtensionRegistry extensions;
    private final IntConsumer beforeParse;
    private final boolean isConfluent;
    private long chars;

    /// @param beforeParse gets the size of the options of each declaration, in bytes
    /// @param isConfluent whether values are laid out as Confluent's registry normalizes them
    ProtoOptionPrinter(ExtensionRegistry extensions, IntConsumer beforeParse, boolean isConfluent) {
        this.isConfluent = isConfluent;
        this.extensions = extensions;
        this.beforeParse = beforeParse;
    }

    List<String> print(Message options) {
        if (options.getSerializedSize() == 0) {
            return List.of();
        }
        beforeParse.accept(options.getSerializedSize());
        Message parsed;
        try {
            parsed = options.getParserForType().parseFrom(options.toByteString(), extensions);
        } catch (InvalidProtocolBufferException invalid) {
            throw InvalidSchemaException.of("An option is invalid", invalid);
        }
        var lines = new ArrayList<String>();
        parsed.getAllFields()
                .forEach((field, value) -> {
                    var name =
                            field.isExtension() ? "(" + field.getFullName() + ")" : field.getName();
                    for (var each : value instanceof List<?> list ? list : List.of(value)) {
                        lines.add(
                                counted(name)
                                        + " = "
                                        + (isConfluent
                                                ? linesOf(field, each, "")
                                                : valueOf(field, each)));
                    }
                });
        lines.addAll(RawOptions.of(parsed));
        return lines;
    }

    /// One byte of a descriptor can refer to a long name.
    private String counted(String text) {
        chars += text.length();
        ProtoWriter.checkLength(chars);
        return text;
    }

    String valueOf(FieldDescriptor field, Object value) {
        return switch (value) {
            case String text -> literal(text);
            case ByteString bytes -> '"' + TextFormat.escapeBytes(bytes) + '"';
            case EnumValueDescriptor constant -> counted(constant.getName());
            case Integer number when isUnsigned(field) -> Integer.toUnsignedString(number);
            case Long number when isUnsigned(field) -> Long.toUnsignedString(number);
            case List<?> values -> {
                var texts = values.stream().map(each -> valueOf(field, each));
                // A compiler may write the entries of a map in any order.
                yield (field.isMapField() ? texts.sorted() : texts)
                        .collect(Collectors.joining(", ", "[", "]"));
            }
            case Message message ->
                    message.getAllFields().entrySet().stream()
                            .map(each ->
                                    counted(nameOf(each.getKey()))
                                            + ": "
                                            + valueOf(each.getKey(), each.getValue()))
                            .collect(Collectors.joining(", ", "{", "}"));
            default -> value.toString().replace("Infinity", "inf").replace("NaN", "nan");
        };
    }

    private String linesOf(FieldDescriptor field, Object value, String indent) {
        var inner = indent + "  ";
        return switch (value) {
            case List<?> values when values.size() == 1 ->
                    linesOf(field, values.getFirst(), indent);
            case List<?> values ->
                    block(
                            "[",
                            values.stream().map(each -> linesOf(field, each, inner)),
                            indent,
                            "]");
            case Message message ->
                    block(
                            "{",
                            message.getAllFields().entrySet().stream()
                                    .sorted(Comparator.comparing(each -> nameOf(each.getKey())))
                                    .map(each ->
                                            counted(nameOf(each.getKey()))
                                                    + ": "
                                                    + linesOf(
                                                            each.getKey(), each.getValue(), inner)),
                            indent,
                            "}");
            case Number number -> valueOf(field, number).replaceFirst("(?<!-0)\\.0$", "");
            default -> valueOf(field, value);
        };
    }

    private String block(String start, Stream<String> items, String indent, String end) {
        return items.map(each -> counted("\n  " + indent) + each)
                .collect(Collectors.joining(",", start, counted("\n" + indent) + end));
    }

    private static boolean isUnsigned(FieldDescriptor field) {
        return switch (field.getType()) {
            case UINT32, UINT64, FIXED32, FIXED64 -> true;
            default -> false;
        };
    }

    private static String nameOf(FieldDescriptor field) {
        return field.isExtension() ? "[" + field.getFullName() + "]" : field.getName();
    }

    /// Keeps characters outside ASCII, because parsers disagree on the escapes of their bytes.
    static String literal(String text) {
        var literal = new StringBuilder("\"");
        text.chars()
                .forEach(c ->
                        literal.append(
                                c < 0x80 && c != '\''
                                        ? TextFormat.escapeBytes(new byte[] {(byte) c})
                                        : Character.toString(c)));
        return literal.append('"').toString();
    }
}
