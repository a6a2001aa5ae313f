package io.moldau.broker.records.schema;

import static io.moldau.broker.records.value.CodecException.quote;
import static io.moldau.broker.records.value.FieldException.child;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.TypeRegistry;
import io.moldau.broker.records.value.BinaryValue;
import io.moldau.broker.records.value.Bytes;
import io.moldau.broker.records.value.Cells;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.FieldException;
import io.moldau.broker.records.value.Numbers;
import io.moldau.broker.records.value.UntypedText;
import io.moldau.broker.records.value.ValueBudget;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Converts one value into a message. It accepts what [ProtobufReader] returns, and Protobuf's JSON
/// mapping.
///
/// Protobuf's own parser names no field in most errors, and changes values silently: it reads
/// February 30 as a day in March, `-0.0` as 0, and the cell `1.000` as 1.
@NullMarked
final class ProtobufMessages {
    private static final String ANY_TYPE = "@type";

    private final TypeRegistry types;
    private final ValueBudget budget = new ValueBudget();

    ProtobufMessages(TypeRegistry types) {
        this.types = types;
    }

    Message convert(Descriptor type, @Nullable Object value) {
        return message(type, value, "", 0);
    }

    private Message message(Descriptor type, @Nullable Object input, String path, int depth) {
        var value = input == null ? null : FieldException.at(path, () -> Cells.structure(input));
        if (ProtobufWellKnownTypes.isJson(type)) {
            return FieldException.at(path, () -> ProtobufWellKnownTypes.ofJson(type, value));
        }
        if (input != null && !(input instanceof Map)) {
            if (ProtobufWellKnownTypes.isWrapper(type)) {
                var field = type.findFieldByNumber(1);
                return DynamicMessage.newBuilder(type)
                        .setField(field, single(field, input, path, depth))
                        .build();
            }
            if (ProtobufWellKnownTypes.isTime(type)) {
                return FieldException.at(path, () -> ProtobufWellKnownTypes.ofTime(type, input));
            }
            if (ProtobufWellKnownTypes.isFieldMask(type)) {
                return FieldException.at(path, () -> ProtobufWellKnownTypes.ofJson(type, input));
            }
        }
        if (!(value instanceof Map<?, ?> fields)) {
            throw FieldException.mismatch(path, type.getFullName(), value);
        }
        return ProtobufWellKnownTypes.isAny(type) && fields.get(ANY_TYPE) instanceof String url
                ? pack(type, url, fields, path, depth)
                : fields(type, fields, path, depth + 1);
    }

    private Message pack(Descriptor any, String url, Map<?, ?> fields, String path, int depth) {
        var type = types.find(url.substring(url.lastIndexOf('/') + 1));
        if (type == null) {
            throw new FieldException(path, "The schema has no type %s.".formatted(quote(url)));
        }
        var content = new LinkedHashMap<Object, @Nullable Object>(fields);
        content.remove(ANY_TYPE);
        boolean hasOwnForm = ProtobufWellKnownTypes.hasOwnForm(type);
        if (hasOwnForm && !(content.size() == 1 && content.containsKey("value"))) {
            throw new FieldException(path, "It must have only the fields @type and value.");
        }
        var packed = message(type, hasOwnForm ? content.get("value") : content, path, depth + 1);
        return DynamicMessage.newBuilder(any)
                .setField(any.findFieldByNumber(1), url)
                .setField(any.findFieldByNumber(2), packed.toByteString())
                .build();
    }

    private Message fields(Descriptor type, Map<?, ?> fields, String path, int depth) {
        var message = DynamicMessage.newBuilder(type);
        var seen = new HashSet<Object>();
        fields.forEach((name, value) -> {
            var at = child(path, name);
            if (value instanceof ProtobufUnknownFields unknown) {
                message.setUnknownFields(unknown.fields());
                return;
            }
            var field = find(type, name.toString(), at);
            if (value == null
                    ? field.isRepeated() || !ProtobufWellKnownTypes.hasNull(field)
                    : value instanceof UntypedText cell && cell.text().isEmpty()) {
                return;
            }
            if (!seen.add(
                    field.getContainingOneof() == null ? field : field.getContainingOneof())) {
                throw new FieldException(at, "It is set twice, or so is its oneof.");
            }
            if (field.isRepeated()) {
                addAll(message, field, value, at, depth);
            } else {
                message.setField(field, single(field, value, at, depth));
            }
        });
        for (var field : type.getFields()) {
            if (field.isRequired() && !message.hasField(field)) {
                throw new FieldException(child(path, field.getName()), "It is required.");
            }
        }
        return message.buildPartial();
    }

    private static FieldDescriptor find(Descriptor type, String name, String path) {
        if (name.equals(ProtobufUnknownFields.NAME)) {
            throw new FieldException(
                    path,
                    "Fields that the schema lacks can be kept only with the record's bytes and its own schema, in a message that has not moved within a list. Remove this entry to drop them.");
        }
        var field = type.findFieldByName(name);
        return field != null
                ? field
                : type.getFields().stream()
                        .filter(each -> each.getJsonName().equals(name))
                        .findFirst()
                        .orElseThrow(
                                () -> new FieldException(path, "The schema has no such field."));
    }

    private void addAll(
            Message.Builder message,
            FieldDescriptor field,
            @Nullable Object input,
            String path,
            int depth) {
        var value = input == null ? null : FieldException.at(path, () -> Cells.structure(input));
        if (field.isMapField() && value instanceof Map<?, ?> entries) {
            var type = field.getMessageType();
            var keyField = type.findFieldByNumber(1);
            var valueField = type.findFieldByNumber(2);
            var keys = new HashSet<Object>();
            entries.forEach((name, entry) -> {
                var at = child(path, name);
                var key = single(keyField, name, at, depth);
                if (!keys.add(key)) {
                    throw new FieldException(at, "The map has this key twice.");
                }
                message.addRepeatedField(
                        field,
                        DynamicMessage.newBuilder(type)
                                .setField(keyField, key)
                                .setField(valueField, single(valueField, entry, at, depth))
                                .build());
            });
        } else if (!field.isMapField() && value instanceof List<?> elements) {
            for (int i = 0; i < elements.size(); i++) {
                message.addRepeatedField(
                        field, single(field, elements.get(i), child(path, i), depth));
            }
        } else {
            throw FieldException.mismatch(path, field.isMapField() ? "map" : "repeated", value);
        }
    }

    private Object single(FieldDescriptor field, @Nullable Object value, String path, int depth) {
        budget.addElement(depth);
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            return message(field.getMessageType(), value, path, depth);
        }
        if (value == null && ProtobufWellKnownTypes.hasNull(field)) {
            return field.getEnumType().getValues().getFirst();
        }
        if (value == null || value instanceof Map || value instanceof List) {
            throw FieldException.mismatch(
                    path, field.getType().name().toLowerCase(Locale.ROOT), value);
        }
        return FieldException.at(path, () -> scalar(field, value));
    }

    private static Object scalar(FieldDescriptor field, Object value) {
        return switch (field.getType()) {
            case INT32, SINT32, SFIXED32 ->
                    (int) Numbers.parseInteger(integer(value), Integer.SIZE);
            case UINT32, FIXED32 -> (int) Numbers.parseUnsigned(integer(value), Integer.SIZE);
            case INT64, SINT64, SFIXED64 -> Numbers.parseInteger(integer(value), Long.SIZE);
            case UINT64, FIXED64 -> Numbers.parseUnsigned(integer(value), Long.SIZE);
            case FLOAT -> Numbers.toFloat(value);
            case DOUBLE -> Numbers.toDouble(value);
            case BOOL -> Cells.parseBoolean(value.toString());
            case STRING -> Bytes.requireEncodable(value.toString());
            case BYTES ->
                    ByteString.copyFrom(
                            value instanceof BinaryValue binary
                                    ? Bytes.toArray(binary.bytes())
                                    // The mapping also allows the alphabet for URLs.
                                    : Bytes.fromBase64(
                                            value.toString().replace('-', '+').replace('_', '/')));
            case ENUM -> constant(field.getEnumType(), value.toString().strip());
            case MESSAGE, GROUP -> throw new IllegalStateException(field + " is not a scalar");
        };
    }

    /// The mapping allows `1e2` and `1.0` for an integer.
    private static String integer(Object value) {
        return value instanceof UntypedText || value instanceof Long
                ? Cells.integer(value)
                : Numbers.parseDecimal(value.toString()).stripTrailingZeros().toPlainString();
    }

    private static EnumValueDescriptor constant(EnumDescriptor type, String text) {
        var constant = type.findValueByName(text);
        if (constant == null && text.matches("-?[0-9]+")) {
            int number = (int) Numbers.parseInteger(text, Integer.SIZE);
            constant =
                    type.isClosed()
                            ? type.findValueByNumber(number)
                            : type.findValueByNumberCreatingIfUnknown(number);
        }
        if (constant == null) {
            throw new CodecException(
                    "%s is not one of %s."
                            .formatted(
                                    quote(text),
                                    quote(
                                            type.getValues().stream()
                                                    .map(EnumValueDescriptor::getName)
                                                    .toList())));
        }
        return constant;
    }
}
