package io.moldau.broker.records.schema;

import static io.moldau.broker.records.value.CodecException.quote;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.UntypedText;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Rejects input that Protobuf's JSON parser would change without an error: it reads February 30 as
/// a day in March, and the cell `1.000` as 1.
final class ProtobufInput {
    private ProtobufInput() {}

    static void check(Descriptor type, @Nullable Object value) {
        if (value != null && type.getFullName().equals("google.protobuf.Timestamp")) {
            checkTime(value.toString());
        } else if (type.getFile().getName().equals(ProtobufReader.WRAPPERS)) {
            checkField(type.findFieldByNumber(1), value);
        } else if (value instanceof Map<?, ?> fields) {
            for (var field : type.getFields()) {
                checkField(
                        field,
                        fields.get(
                                fields.containsKey(field.getName())
                                        ? field.getName()
                                        : field.getJsonName()));
            }
        }
    }

    private static void checkField(FieldDescriptor field, @Nullable Object value) {
        if (value instanceof List<?> elements) {
            elements.forEach(element -> checkField(field, element));
        } else if (field.isMapField() && value instanceof Map<?, ?> entries) {
            entries.values()
                    .forEach(entry ->
                            checkField(field.getMessageType().findFieldByNumber(2), entry));
        } else if (value != null) {
            switch (field.getJavaType()) {
                case MESSAGE -> check(field.getMessageType(), value);
                case INT, LONG -> {
                    if (value instanceof UntypedText(var text) && !text.matches("[+-]?[0-9]+")) {
                        throw new CodecException(
                                "%s in the field %s is not an integer."
                                        .formatted(quote(text), quote(field.getName())));
                    }
                }
                default -> {}
            }
        }
    }

    private static void checkTime(String text) {
        try {
            var _ = OffsetDateTime.parse(text);
        } catch (DateTimeParseException _) {
            throw new CodecException(
                    "%s is not a valid time; write it like 2026-01-31T12:00:00Z."
                            .formatted(quote(text)));
        }
    }
}
