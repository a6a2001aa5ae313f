package io.moldau.broker.records.schema;

import static io.moldau.broker.records.value.CodecException.quote;

import io.moldau.broker.records.value.Bytes;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.Numbers;
import io.moldau.broker.records.value.UntypedText;
import io.moldau.broker.records.value.ValueBudget;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.util.Utf8;
import org.jspecify.annotations.Nullable;

/// Converts one value into the objects that Avro's writer takes. It accepts what [AvroReader]
/// returns, and also a union's value without its branch if only one branch fits.
final class AvroDatums {
    private final ValueBudget budget = new ValueBudget();

    /// A value does not fit its type. Unlike an exceeded budget, it lets a union try another
    /// branch.
    private static final class Mismatch extends CodecException {
        private static final long serialVersionUID = 1;

        Mismatch(String path, String reason) {
            super(path.isEmpty() ? reason : "Field %s: %s".formatted(quote(path), reason));
        }
    }

    @Nullable Object convert(Schema schema, @Nullable Object value) {
        return convert(schema, value, "", 0);
    }

    private @Nullable Object convert(
            Schema schema, @Nullable Object value, String path, int depth) {
        budget.addElement(depth);
        var type = schema.getType();
        if (type == Schema.Type.UNION) {
            return union(schema, value, path, depth);
        }
        return switch (value) {
            case null -> {
                if (type != Schema.Type.NULL) {
                    throw mismatch(schema, null, path);
                }
                yield null;
            }
            case Map<?, ?> fields when type == Schema.Type.RECORD ->
                    record(schema, fields, path, depth + 1);
            case Map<?, ?> entries when type == Schema.Type.MAP -> {
                var map = new LinkedHashMap<Object, Object>();
                entries.forEach((key, entry) ->
                        map.put(
                                key,
                                convert(
                                        schema.getValueType(),
                                        entry,
                                        child(path, key),
                                        depth + 1)));
                yield map;
            }
            case List<?> elements when type == Schema.Type.ARRAY -> {
                var list = new ArrayList<Object>();
                for (var element : elements) {
                    list.add(
                            convert(
                                    schema.getElementType(),
                                    element,
                                    child(path, list.size()),
                                    depth + 1));
                }
                yield list;
            }
            default -> {
                if (!hasKind(schema, value)) {
                    throw mismatch(schema, value, path);
                }
                yield atPath(
                        path,
                        () -> {
                            var datum = scalar(schema, value.toString());
                            if (value instanceof UntypedText(var text)
                                    && datum instanceof Number number) {
                                AvroLogicalTypes.checkUntypedNumber(
                                        schema, text, number.longValue());
                            }
                            return datum;
                        });
            }
        };
    }

    /// Whether the JSON type of a scalar is one in which the schema's values are written.
    private static boolean hasKind(Schema schema, Object value) {
        boolean isNumber = value instanceof Number || value instanceof UntypedText;
        boolean isText = value instanceof String || value instanceof UntypedText;
        return switch (schema.getType()) {
            case BOOLEAN -> value instanceof Boolean || value instanceof UntypedText;
            case INT, LONG -> isNumber || (isText && AvroLogicalTypes.isTemporal(schema));
            case FLOAT, DOUBLE ->
                    isNumber || (isText && value.toString().matches("NaN|-?Infinity"));
            case STRING, ENUM -> isText;
            case BYTES, FIXED -> isText || (isNumber && AvroLogicalTypes.decimal(schema) != null);
            case NULL, RECORD, ARRAY, MAP, UNION -> false;
        };
    }

    private static Object scalar(Schema schema, String text) {
        return switch (schema.getType()) {
            case BOOLEAN -> {
                if (!text.strip().matches("(?i)true|false")) {
                    throw new CodecException("%s is not true or false.".formatted(quote(text)));
                }
                yield Boolean.parseBoolean(text.strip());
            }
            case INT -> Math.toIntExact(integer(schema, text, Integer.SIZE));
            case LONG -> integer(schema, text, Long.SIZE);
            case FLOAT -> Numbers.parseFloat(text);
            case DOUBLE -> Numbers.parseDouble(text);
            case ENUM -> {
                if (!schema.hasEnumSymbol(text)) {
                    throw new CodecException(
                            "%s is not one of %s."
                                    .formatted(quote(text), quote(schema.getEnumSymbols())));
                }
                yield new GenericData.EnumSymbol(schema, text);
            }
            case BYTES -> ByteBuffer.wrap(bytes(schema, text, 0));
            case FIXED -> {
                var bytes = bytes(schema, text, schema.getFixedSize());
                if (bytes.length != schema.getFixedSize()) {
                    throw new CodecException(
                            "It needs %s bytes, and has %s."
                                    .formatted(schema.getFixedSize(), bytes.length));
                }
                yield new GenericData.Fixed(schema, bytes);
            }
            default -> new Utf8(Bytes.fromText(text));
        };
    }

    private static long integer(Schema schema, String text, int bits) {
        return AvroLogicalTypes.isTemporal(schema) && !text.strip().matches("-?[0-9]+")
                ? AvroLogicalTypes.parseTemporal(schema, text.strip())
                : Numbers.parseInteger(text, bits);
    }

    private static byte[] bytes(Schema schema, String text, int size) {
        var decimal = AvroLogicalTypes.decimal(schema);
        return decimal == null
                ? Bytes.fromBase64(text)
                : AvroLogicalTypes.parseDecimal(decimal, text, size);
    }

    private GenericData.Record record(Schema schema, Map<?, ?> fields, String path, int depth) {
        for (var name : fields.keySet()) {
            if (schema.getField(name.toString()) == null) {
                throw new Mismatch(child(path, name), "The schema has no such field.");
            }
        }
        var record = new GenericData.Record(schema);
        for (var field : schema.getFields()) {
            var at = child(path, field.name());
            if (fields.containsKey(field.name())) {
                record.put(
                        field.pos(), convert(field.schema(), fields.get(field.name()), at, depth));
            } else if (field.hasDefaultValue()) {
                budget.addElement(depth);
                record.put(field.pos(), GenericData.get().getDefaultValue(field));
            } else if (!field.schema().isNullable()) {
                throw new Mismatch(at, "It is missing, and has no default.");
            }
        }
        return record;
    }

    private @Nullable Object union(Schema union, @Nullable Object value, String path, int depth) {
        if (union.isNullable()
                && (value == null || (value instanceof UntypedText(var text) && text.isEmpty()))) {
            return null;
        }
        var branches = union.getTypes().stream().filter(type -> !type.isNullable()).toList();
        var named =
                value instanceof Map<?, ?> map && map.size() == 1
                        ? branches.stream()
                                .filter(type -> map.containsKey(type.getFullName()))
                                .findAny()
                                .orElse(null)
                        : null;
        var fitting = new LinkedHashMap<String, Object>();
        var failure = mismatch(union, value, path);
        for (var branch : named != null && branches.size() > 1 ? List.<Schema>of() : branches) {
            try {
                fitting.put(branch.getFullName(), convert(branch, value, path, depth));
            } catch (Mismatch mismatch) {
                failure = branches.size() == 1 ? mismatch : failure;
            }
        }
        if (fitting.size() > 1) {
            throw new Mismatch(
                    path,
                    "The value fits the branches %s of a union; name one, as in {\"%s\": ...}."
                            .formatted(fitting.keySet(), fitting.firstEntry().getKey()));
        }
        if (fitting.size() == 1) {
            return fitting.firstEntry().getValue();
        }
        if (named == null) {
            throw failure;
        }
        return convert(named, ((Map<?, ?>) value).get(named.getFullName()), path, depth);
    }

    private static Object atPath(String path, Supplier<Object> conversion) {
        try {
            return conversion.get();
        } catch (CodecException invalid) {
            throw new Mismatch(path, invalid.getMessage());
        }
    }

    private static Mismatch mismatch(Schema schema, @Nullable Object value, String path) {
        var found =
                switch (value) {
                    case null -> "null";
                    case Map<?, ?> _ -> "an object";
                    case List<?> _ -> "an array";
                    case String text -> "the string " + quote(text);
                    default -> quote(value);
                };
        return new Mismatch(
                path, "The type is %s, but the value is %s.".formatted(schema.getName(), found));
    }

    private static String child(String path, Object name) {
        return path.isEmpty() ? name.toString() : path + "." + name;
    }
}
