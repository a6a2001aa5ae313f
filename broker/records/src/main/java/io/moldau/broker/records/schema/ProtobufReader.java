package io.moldau.broker.records.schema;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.WireFormat;
import io.moldau.broker.records.value.BinaryValue;
import io.moldau.broker.records.value.FieldException;
import io.moldau.broker.records.value.JsonValues;
import io.moldau.broker.records.value.ValueBudget;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads one Protobuf payload into a value.
///
/// The value follows Protobuf's JSON mapping, with the field names of the schema and with the
/// fields that have their default. 64-bit integers are numbers, so that filters can compare them.
final class ProtobufReader {
    private final TypeRegistry types;
    private final boolean requiresUtf8;
    private final ValueBudget parsed = new ValueBudget();
    private final ValueBudget converted = new ValueBudget();
    private boolean hasAny;

    /// @param requiresUtf8 whether to reject a string of proto2 in which the parser replaces bytes
    ProtobufReader(TypeRegistry types, boolean requiresUtf8) {
        this.types = types;
        this.requiresUtf8 = requiresUtf8;
    }

    @Nullable Object read(Descriptor type, byte[] payload, int depth) throws IOException {
        count(type, CodedInputStream.newInstance(payload), depth);
        return message(DynamicMessage.parseFrom(type, payload), depth);
    }

    /// Only checks a payload that [#read] accepts. It is parsed only to find the content of an
    /// `Any`.
    void check(Descriptor type, byte[] payload) throws IOException {
        count(type, CodedInputStream.newInstance(payload), 0);
        if (hasAny) {
            var _ = message(DynamicMessage.parseFrom(type, payload), 0);
        }
    }

    /// Counts the elements before they are parsed: two bytes can become an object of hundreds.
    ///
    /// @param type null for an unknown group
    private void count(@Nullable Descriptor type, CodedInputStream in, int depth)
            throws IOException {
        hasAny |= requiresUtf8 && type != null && ProtobufWellKnownTypes.isAny(type);
        // Each parsed message has a slot for every oneof, and so for every optional field of
        // proto3.
        parsed.addBytes(type == null ? 0 : Integer.BYTES * type.toProto().getOneofDeclCount());
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            parsed.addElement(depth);
            var field =
                    type == null ? null : type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            var nested =
                    field != null && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                            ? field.getMessageType()
                            : null;
            int wireType = WireFormat.getTagWireType(tag);
            if (wireType == WireFormat.WIRETYPE_END_GROUP) {
                return;
            } else if (wireType == WireFormat.WIRETYPE_START_GROUP) {
                count(nested, in, depth + 1);
            } else if (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED
                    && field != null
                    && (nested != null || field.isPackable())) {
                int outer = in.pushLimit(in.readRawVarint32());
                if (nested == null) {
                    countPacked(field, in, depth);
                } else {
                    count(nested, in, depth + 1);
                }
                in.popLimit(outer);
            } else if (requiresUtf8
                    && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED
                    && field != null
                    && field.getType() == FieldDescriptor.Type.STRING) {
                if (!in.readBytes().isValidUtf8()) {
                    throw new FieldException(
                            field.getName(),
                            "Its bytes are not UTF-8, so encoding its text again would change them.");
                }
            } else {
                in.skipField(tag);
            }
        }
    }

    private void countPacked(FieldDescriptor field, CodedInputStream in, int depth)
            throws IOException {
        while (!in.isAtEnd()) {
            parsed.addElement(depth);
            in.skipField(field.getNumber() << 3 | field.getLiteType().getWireType());
        }
    }

    private @Nullable Object message(Message message, int depth) throws IOException {
        var type = message.getDescriptorForType();
        var unknown = message.getUnknownFields();
        // A message that the form of its type would not show completely is shown by its fields.
        if (ProtobufWellKnownTypes.isWrapper(type) && unknown.isEmpty()) {
            var field = type.findFieldByNumber(1);
            return single(field, message.getField(field), depth);
        }
        var time =
                ProtobufWellKnownTypes.isTime(type) && unknown.isEmpty()
                        ? ProtobufWellKnownTypes.toTime(message)
                        : null;
        if (time != null) {
            return time;
        }
        if (ProtobufWellKnownTypes.isJson(type) || ProtobufWellKnownTypes.isFieldMask(type)) {
            var json = ProtobufWellKnownTypes.toJson(message);
            if (ProtobufWellKnownTypes.isJson(type)
                    || ProtobufWellKnownTypes.ofJson(type, json).equals(message)) {
                return json;
            }
        }
        var any =
                ProtobufWellKnownTypes.isAny(type) && unknown.isEmpty()
                        ? unpack(message, depth)
                        : null;
        if (any != null) {
            return any;
        }
        var fields = new LinkedHashMap<String, Object>();
        for (var field : type.getFields()) {
            if (!field.hasPresence() || message.hasField(field)) {
                fields.put(
                        converted.addText(field.getName()),
                        field(field, message.getField(field), depth + 1));
            }
        }

        if (!unknown.isEmpty()) {
            fields.put(ProtobufUnknownFields.NAME, new ProtobufUnknownFields(unknown));
        }
        return fields;
    }

    /// Returns null if the schema lacks the packed type.
    private @Nullable Map<Object, Object> unpack(Message any, int depth) throws IOException {
        var url = (String) any.getField(any.getDescriptorForType().findFieldByNumber(1));
        var type = types.find(url.substring(url.lastIndexOf('/') + 1));
        if (type == null) {
            return null;
        }
        var bytes = (ByteString) any.getField(any.getDescriptorForType().findFieldByNumber(2));
        parsed.addBytes(bytes.size()); // Each level of nested types copies its bytes.
        var value = read(type, bytes.toByteArray(), depth + 1);
        var fields = new LinkedHashMap<Object, Object>();
        fields.put("@type", url);
        if (value instanceof Map<?, ?> map && !ProtobufWellKnownTypes.hasOwnForm(type)) {
            fields.putAll(map);
        } else {
            fields.put("value", value);
        }
        return fields;
    }

    private @Nullable Object field(FieldDescriptor field, Object value, int depth)
            throws IOException {
        if (!field.isRepeated()) {
            return single(field, value, depth);
        }
        converted.addElement(depth);
        if (field.isMapField()) {
            var keyField = field.getMessageType().findFieldByNumber(1);
            var valueField = field.getMessageType().findFieldByNumber(2);
            var map = new LinkedHashMap<String, Object>();
            for (var element : (List<?>) value) {
                var entry = (Message) element;
                map.put(
                        String.valueOf(single(keyField, entry.getField(keyField), depth)),
                        single(valueField, entry.getField(valueField), depth));
            }
            return map;
        }
        var list = new ArrayList<Object>();
        for (var element : (List<?>) value) {
            list.add(single(field, element, depth));
        }
        return list;
    }

    private @Nullable Object single(FieldDescriptor field, Object value, int depth)
            throws IOException {
        converted.addElement(depth);
        return switch (field.getType()) {
            case INT32, SINT32, SFIXED32 -> ((Integer) value).longValue();
            case UINT32, FIXED32 -> Integer.toUnsignedLong((Integer) value);
            case INT64, SINT64, SFIXED64, BOOL -> value;
            case UINT64, FIXED64 ->
                    (Long) value >= 0 ? value : new BigInteger(Long.toUnsignedString((Long) value));
            case FLOAT, DOUBLE -> JsonValues.ofFloating((Number) value);
            case STRING -> converted.addText((String) value);
            case BYTES -> new BinaryValue(((ByteString) value).asReadOnlyByteBuffer());
            case ENUM -> {
                var constant = (EnumValueDescriptor) value;
                yield constant.getIndex() < 0
                        ? (Object) (long) constant.getNumber()
                        : converted.addText(constant.getName());
            }
            case MESSAGE, GROUP -> message((Message) value, depth);
        };
    }
}
