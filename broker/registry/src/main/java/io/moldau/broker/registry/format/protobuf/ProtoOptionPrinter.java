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
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/// Prints the options of a descriptor as `name = value`, in the order of their numbers.
@NullMarked
record ProtoOptionPrinter(ExtensionRegistry extensions) {
    List<String> print(Message options) {
        Message parsed;
        try {
            parsed = options.getParserForType().parseFrom(options.toByteString(), extensions);
        } catch (InvalidProtocolBufferException invalid) {
            throw InvalidSchemaException.of("An option is invalid", invalid);
        }
        var lines = new ArrayList<String>();
        fieldsOf(parsed)
                .forEach((field, value) -> {
                    var name =
                            field.isExtension() ? "(" + field.getFullName() + ")" : field.getName();
                    for (var each : value instanceof List<?> list ? list : List.of(value)) {
                        lines.add(name + " = " + valueOf(field, each));
                    }
                });
        return lines;
    }

    private static Map<FieldDescriptor, Object> fieldsOf(Message message) {
        var unknown = message.getUnknownFields().asMap().keySet();
        if (!unknown.isEmpty()) {
            throw new InvalidSchemaException(
                    "No import defines the option with the number %s in %s."
                            .formatted(
                                    unknown.iterator().next(),
                                    message.getDescriptorForType().getName()));
        }
        return message.getAllFields();
    }

    static String valueOf(FieldDescriptor field, Object value) {
        return switch (value) {
            case String text -> literal(text);
            case ByteString bytes -> '"' + TextFormat.escapeBytes(bytes) + '"';
            case EnumValueDescriptor constant -> constant.getName();
            case Integer number when isUnsigned(field) -> Integer.toUnsignedString(number);
            case Long number when isUnsigned(field) -> Long.toUnsignedString(number);
            case List<?> values -> {
                var texts = values.stream().map(each -> valueOf(field, each));
                // A compiler may write the entries of a map in any order.
                yield (field.isMapField() ? texts.sorted() : texts)
                        .collect(Collectors.joining(", ", "[", "]"));
            }
            case Message message ->
                    fieldsOf(message).entrySet().stream()
                            .map(each ->
                                    nameOf(each.getKey())
                                            + ": "
                                            + valueOf(each.getKey(), each.getValue()))
                            .collect(Collectors.joining(", ", "{", "}"));
            default -> value.toString().replace("Infinity", "inf").replace("NaN", "nan");
        };
    }

    private static boolean isUnsigned(FieldDescriptor field) {
        return field.getType().name().matches("UINT..|FIXED..");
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
