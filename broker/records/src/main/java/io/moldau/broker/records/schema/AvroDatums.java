package io.moldau.broker.records.schema;

import static io.moldau.broker.records.value.CodecException.quote;
import static io.moldau.broker.records.value.FieldException.child;

import io.moldau.broker.records.value.BinaryValue;
import io.moldau.broker.records.value.Bytes;
import io.moldau.broker.records.value.Cells;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.FieldException;
import io.moldau.broker.records.value.NonFinite;
import io.moldau.broker.records.value.Numbers;
import io.moldau.broker.records.value.TimeValue;
import io.moldau.broker.records.value.UntypedText;
import io.moldau.broker.records.value.ValueBudget;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.util.Utf8;
import org.jspecify.annotations.Nullable;

/// Converts one value into the objects that Avro's writer takes. It accepts what [AvroReader]
/// returns, and also a union's value without its branch if only one branch fits.
final class AvroDatums {
    private final AvroBytes encoding;
    private final ValueBudget budget = new ValueBudget();

    /// Whether the value names a branch where only Avro's own JSON encoding does.
    private boolean isAvroJson;

    /// The first field whose bytes were read from Base64.
    private @Nullable String base64Path;

    AvroDatums(AvroBytes encoding) {
        this.encoding = encoding;
    }

    @Nullable Object convert(Schema schema, @Nullable Object value) {
        var datum = convert(schema, value, "", 0);
        if (isAvroJson && base64Path != null) {
            throw new FieldException(
                    base64Path,
                    "The bytes are ambiguous: the value names the branch of a union with null, like Avro's own JSON encoding, in which bytes are not Base64. Write such unions without their branch, and bytes in Base64, or use moldau produce --avro-json.");
        }
        if (base64Path != null) {
            encoding.onBase64().run();
        }
        return datum;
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
                if (isStructure(type) && value instanceof UntypedText) {
                    var structure = FieldException.at(path, () -> Cells.structure(value));
                    if (!(structure instanceof UntypedText)) {
                        yield convert(schema, structure, path, depth);
                    }
                }
                if (!hasKind(schema, value)) {
                    throw mismatch(schema, value, path);
                }
                yield FieldException.at(path, () -> scalar(schema, value, path));
            }
        };
    }

    private static boolean isStructure(Schema.Type type) {
        return type == Schema.Type.RECORD || type == Schema.Type.MAP || type == Schema.Type.ARRAY;
    }

    /// Whether the JSON type of a scalar is one in which the schema's values are written.
    private static boolean hasKind(Schema schema, Object value) {
        boolean isNumber = value instanceof Number || value instanceof UntypedText;
        boolean isText = value instanceof String || value instanceof UntypedText;
        return switch (schema.getType()) {
            case BOOLEAN -> value instanceof Boolean || value instanceof UntypedText;
            case INT, LONG ->
                    isNumber
                            || ((isText || value instanceof TimeValue)
                                    && AvroLogicalTypes.isTemporal(schema));
            case FLOAT, DOUBLE ->
                    isNumber
                            || value instanceof NonFinite
                            || (isText && value.toString().matches("NaN|-?Infinity"));
            case STRING, ENUM -> isText;
            case BYTES, FIXED ->
                    isText
                            || (AvroLogicalTypes.decimal(schema) == null
                                    ? value instanceof BinaryValue
                                    : isNumber);
            case NULL, RECORD, ARRAY, MAP, UNION -> false;
        };
    }

    private Object scalar(Schema schema, Object value, String path) {
        return switch (schema.getType()) {
            case BOOLEAN -> Cells.parseBoolean(value.toString());
            case INT -> (int) integer(schema, value, Integer.SIZE);
            case LONG -> integer(schema, value, Long.SIZE);
            case FLOAT -> Numbers.toFloat(value);
            case DOUBLE -> Numbers.toDouble(value);
            case ENUM -> {
                var symbol =
                        value instanceof UntypedText cell ? cell.text().strip() : value.toString();
                if (!schema.hasEnumSymbol(symbol)) {
                    throw new CodecException(
                            "%s is not one of %s."
                                    .formatted(quote(symbol), quote(schema.getEnumSymbols())));
                }
                yield new GenericData.EnumSymbol(schema, symbol);
            }
            case BYTES -> ByteBuffer.wrap(bytes(schema, value, 0, path));
            case FIXED -> {
                var bytes = bytes(schema, value, schema.getFixedSize(), path);
                if (bytes.length != schema.getFixedSize()) {
                    throw new CodecException(
                            "It needs %s bytes, and has %s."
                                    .formatted(schema.getFixedSize(), bytes.length));
                }
                yield new GenericData.Fixed(schema, bytes);
            }
            default -> new Utf8(Bytes.fromText(value.toString()));
        };
    }

    private static long integer(Schema schema, Object value, int bits) {
        if (AvroLogicalTypes.isTemporal(schema)) {
            return AvroLogicalTypes.toUnits(schema, value, bits);
        }
        return value instanceof Long number && Numbers.fits(number, bits)
                ? number
                : Numbers.parseInteger(Cells.integer(value), bits);
    }

    private byte[] bytes(Schema schema, Object value, int size, String path) {
        if (encoding.areCharacters() && value instanceof String text) {
            if (!StandardCharsets.ISO_8859_1.newEncoder().canEncode(text)) {
                throw new CodecException(
                        "%s has a character above U+00FF, which stands for no byte."
                                .formatted(quote(value)));
            }
            return text.getBytes(StandardCharsets.ISO_8859_1);
        }
        var decimal = AvroLogicalTypes.decimal(schema);
        if (decimal != null) {
            return AvroLogicalTypes.toDecimalBytes(decimal, value, size);
        }
        if (value instanceof BinaryValue binary) {
            return Bytes.toArray(binary.bytes());
        }
        // The lenient decoder would accept much of Avro's own JSON, which has a character for each
        // byte.
        var bytes = Bytes.fromBase64(value.toString());
        if (!Bytes.toBase64(ByteBuffer.wrap(bytes)).equals(value.toString().strip())) {
            throw new CodecException("%s is not Base64 with its padding.".formatted(quote(value)));
        }
        if (base64Path == null && size == 0 && bytes.length > 0) {
            base64Path = path;
        }
        return bytes;
    }

    private GenericData.Record record(Schema schema, Map<?, ?> fields, String path, int depth) {
        for (var name : fields.keySet()) {
            if (schema.getField(name.toString()) == null) {
                throw new FieldException(child(path, name), "The schema has no such field.");
            }
        }
        var record = new GenericData.Record(schema);
        for (var field : schema.getFields()) {
            var at = child(path, field.name());
            var value = fields.get(field.name());
            if (value != null || fields.containsKey(field.name())) {
                record.put(field.pos(), convert(field.schema(), value, at, depth));
            } else if (field.hasDefaultValue()) {
                budget.addElement(depth);
                record.put(field.pos(), GenericData.get().getDefaultValue(field));
            } else if (!field.schema().isNullable()) {
                throw new FieldException(at, "It is missing, and has no default.");
            }
        }
        return record;
    }

    private @Nullable Object union(Schema union, @Nullable Object value, String path, int depth) {
        if (union.isNullable()
                && (value == null
                        || (value instanceof UntypedText cell && cell.text().isEmpty()))) {
            return null;
        }
        var types = union.getTypes();
        if (types.size() == 2 && union.isNullable() && !(value instanceof Map)) {
            return convert(types.get(types.getFirst().isNullable() ? 1 : 0), value, path, depth);
        }
        var branches = types.stream().filter(type -> !type.isNullable()).toList();
        var named =
                value instanceof Map<?, ?> map && map.size() == 1
                        ? branches.stream()
                                .filter(type -> map.containsKey(type.getFullName()))
                                .findAny()
                                .orElse(null)
                        : null;
        var fitting = new LinkedHashMap<String, Object>();
        FieldException failure = null;
        boolean isNamed = named != null && (branches.size() > 1 || encoding.areCharacters());
        for (var branch : isNamed ? List.<Schema>of() : branches) {
            try {
                fitting.put(branch.getFullName(), convert(branch, value, path, depth));
            } catch (FieldException mismatch) {
                failure = branches.size() == 1 ? mismatch : failure;
            }
        }
        if (fitting.size() > 1) {
            throw new FieldException(
                    path,
                    "The value fits the branches %s of a union; name one, as in {\"%s\": ...}."
                            .formatted(fitting.keySet(), fitting.firstEntry().getKey()));
        }
        if (fitting.size() == 1) {
            return fitting.firstEntry().getValue();
        }
        if (named == null) {
            throw failure == null ? mismatch(union, value, path) : failure;
        }
        isAvroJson |= branches.size() == 1;
        return convert(named, ((Map<?, ?>) value).get(named.getFullName()), path, depth);
    }

    private static FieldException mismatch(Schema schema, @Nullable Object value, String path) {
        return FieldException.mismatch(path, schema.getName(), value);
    }
}
