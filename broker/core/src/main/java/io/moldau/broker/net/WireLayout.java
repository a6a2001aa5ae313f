package io.moldau.broker.net;

import java.lang.reflect.ParameterizedType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.CompactArrayOf;
import org.apache.kafka.common.protocol.types.Field;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashCollection;

/// The encoding of a message or field, derived from its Kafka schema: enough to skip it without
/// decoding it.
sealed interface WireLayout {
    /// The encoding of the length that precedes a string, a byte array or an array.
    enum Length {
        INT16,
        INT32,
        COMPACT
    }

    record Fixed(int bytes) implements WireLayout {}

    /// @param copied false for records, which stay in the frame
    record Bytes(Length length, boolean copied) implements WireLayout {}

    /// @param keyed whether the elements are decoded into a hash table
    record Array(Length length, WireLayout element, boolean keyed) implements WireLayout {}

    /// @param nullable whether a byte precedes the fields, which is negative if they are absent
    record Structure(List<WireLayout> fields, boolean nullable) implements WireLayout {}

    record Tags(Map<Integer, WireLayout> known) implements WireLayout {}

    /// Returns the layout of a request's header and body.
    static WireLayout ofRequest(ApiKeys key, short version) {
        var header = RequestHeaderData.SCHEMAS[key.requestHeaderVersion(version)];
        var body = key.messageType.requestSchemas()[version];
        return new Structure(
                List.of(
                        of(header, RequestHeaderData.class),
                        of(body, key.messageType.newRequest().getClass())),
                false);
    }

    /// @param javaType the type that the generated class uses for the field
    private static WireLayout of(Type type, java.lang.reflect.Type javaType) {
        if (type.isArray()) {
            boolean keyed =
                    javaType instanceof Class<?> table
                            && ImplicitLinkedHashCollection.class.isAssignableFrom(table);
            var collection =
                    (ParameterizedType)
                            (keyed ? ((Class<?>) javaType).getGenericSuperclass() : javaType);
            return new Array(
                    type instanceof CompactArrayOf ? Length.COMPACT : Length.INT32,
                    of(
                            type.arrayElementType().orElseThrow(),
                            collection.getActualTypeArguments()[0]),
                    keyed);
        }
        if (type instanceof Schema schema) {
            var fields =
                    Stream.of(schema.fields())
                            .map(field -> ofField(field.def, (Class<?>) javaType))
                            .toList();
            return new Structure(fields, schema.isNullable());
        }
        return switch (type.toString()) {
            case "BOOLEAN", "INT8" -> new Fixed(Byte.BYTES);
            case "INT16", "UINT16" -> new Fixed(Short.BYTES);
            case "INT32", "UINT32" -> new Fixed(Integer.BYTES);
            case "INT64", "FLOAT64" -> new Fixed(Long.BYTES);
            case "UUID" -> new Fixed(2 * Long.BYTES);
            case "STRING", "NULLABLE_STRING" -> new Bytes(Length.INT16, true);
            case "BYTES", "NULLABLE_BYTES" -> new Bytes(Length.INT32, true);
            case "COMPACT_STRING",
                    "COMPACT_NULLABLE_STRING",
                    "COMPACT_BYTES",
                    "COMPACT_NULLABLE_BYTES" ->
                    new Bytes(Length.COMPACT, true);
            case "RECORDS", "NULLABLE_RECORDS" -> new Bytes(Length.INT32, false);
            case "COMPACT_RECORDS", "COMPACT_NULLABLE_RECORDS" -> new Bytes(Length.COMPACT, false);
            default -> throw new IllegalArgumentException("unknown protocol type " + type);
        };
    }

    private static WireLayout ofField(Field field, Class<?> owner) {
        if (field.type instanceof TaggedFields tagged) {
            var known = new HashMap<Integer, WireLayout>();
            tagged.fields().forEach((tag, value) -> known.put(tag, ofField(value, owner)));
            return new Tags(known);
        }
        var name = field.name.replace("_", "");
        for (var declared : owner.getDeclaredFields()) {
            if (declared.getName().replace("_", "").equalsIgnoreCase(name)) {
                return of(field.type, declared.getGenericType());
            }
        }
        throw new IllegalArgumentException(owner + " has no field " + field.name);
    }
}
