package io.moldau.broker.records.schema;

import static io.moldau.broker.records.schema.PayloadCursor.zigzag;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.apache.avro.Schema;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Checks Avro's binary encoding, and allocates nothing for a valid payload. Like Avro's generic
/// writer and reader, it ignores logical types.
@NullMarked
final class AvroPayloadCheck implements PayloadCheck {
    /// The most records, arrays and maps that can enclose a value.
    static final int DEPTH_MAX = 1_000;

    /// A type of the schema. It does not change after the compilation.
    private static final class Node {
        final Schema.Type type;

        /// The bytes of a `fixed`, or the symbols of an enum.
        int size;

        /// The fields of a record that have bytes, the branches of a union, or the type of items.
        Node[] children = {};

        String[] fieldNames = {};

        /// Whether no value of this type has bytes.
        boolean isEmpty;

        Node(Schema.Type type) {
            this.type = type;
        }
    }

    private final String name;
    private final Node root;

    AvroPayloadCheck(Schema schema, String name) {
        this.name = name;
        root = compile(schema, new IdentityHashMap<>());
    }

    private static Node compile(Schema schema, Map<Schema, Node> compiled) {
        var known = compiled.get(schema);
        if (known != null) {
            return known;
        }
        var node = new Node(schema.getType());
        compiled.put(schema, node);
        switch (schema.getType()) {
            case NULL -> node.isEmpty = true;
            case FIXED -> {
                node.size = schema.getFixedSize();
                node.isEmpty = node.size == 0;
            }
            case ENUM -> node.size = schema.getEnumSymbols().size();
            case ARRAY -> node.children = compile(List.of(schema.getElementType()), compiled);
            case MAP -> node.children = compile(List.of(schema.getValueType()), compiled);
            case UNION -> node.children = compile(schema.getTypes(), compiled);
            case RECORD -> compileFields(schema, node, compiled);
            case BOOLEAN, INT, LONG, FLOAT, DOUBLE, STRING, BYTES -> {}
        }
        return node;
    }

    private static Node[] compile(List<Schema> schemas, Map<Schema, Node> compiled) {
        var nodes = new Node[schemas.size()];
        for (int i = 0; i < nodes.length; i++) {
            nodes[i] = compile(schemas.get(i), compiled);
        }
        return nodes;
    }

    private static void compileFields(Schema record, Node node, Map<Schema, Node> compiled) {
        var types = new ArrayList<Node>();
        var names = new ArrayList<String>();
        for (var field : record.getFields()) {
            var type = compile(field.schema(), compiled);
            if (!type.isEmpty) {
                types.add(type);
                names.add(field.name());
            }
        }
        node.children = types.toArray(Node[]::new);
        node.fieldNames = names.toArray(String[]::new);
        node.isEmpty = types.isEmpty();
    }

    @Override
    public String typeName(ByteBuffer selector) {
        return name;
    }

    @Override
    public @Nullable Violation check(ByteBuffer selector, ByteBuffer payload) {
        if (root.type == Schema.Type.BYTES) {
            return null; // The serializers write such a payload without its length.
        }
        try (var in = PayloadCursor.open(payload)) {
            skip(root, in, 0);
            return in.remaining() == 0
                    ? null
                    : new Violation(
                            "",
                            "%s bytes follow the Avro data: it has another schema."
                                    .formatted(in.remaining()));
        } catch (InvalidPayload invalid) {
            return invalid.violation();
        }
    }

    private static void skip(Node declared, PayloadCursor in, int depth) {
        // A union cannot be a branch of a union.
        var node =
                declared.type == Schema.Type.UNION
                        ? declared.children[readIndex(in, declared.children.length, "union")]
                        : declared;
        switch (node.type) {
            case NULL, UNION -> {}
            case BOOLEAN -> {
                if ((in.readByte() & ~1) != 0) {
                    throw new InvalidPayload("The boolean is neither 0 nor 1.");
                }
            }
            case INT -> in.readVarint32();
            case LONG -> in.readVarint();
            case FLOAT -> in.skip(Float.BYTES);
            case DOUBLE -> in.skip(Double.BYTES);
            case STRING -> in.skipUtf8(zigzag(in.readVarint32()));
            case BYTES -> in.skip(zigzag(in.readVarint32()));
            case FIXED -> in.skip(node.size);
            case ENUM -> readIndex(in, node.size, "enum");
            case ARRAY, MAP -> skipBlocks(node, in, deeper(depth));
            case RECORD -> skipFields(node, in, deeper(depth));
        }
    }

    private static int deeper(int depth) {
        if (depth == DEPTH_MAX) {
            throw new InvalidPayload(
                    "The data has more than %s levels of nesting.".formatted(DEPTH_MAX));
        }
        return depth + 1;
    }

    private static int readIndex(PayloadCursor in, int count, String kind) {
        long index = zigzag(in.readVarint32());
        if (index < 0 || index >= count) {
            throw new InvalidPayload(
                    "The %s has %s choices, and none has the index %s."
                            .formatted(kind, count, index));
        }
        return (int) index;
    }

    private static void skipFields(Node record, PayloadCursor in, int depth) {
        in.addEmptyValues(1);
        var fields = record.children;
        int i = 0;
        try {
            for (; i < fields.length; i++) {
                skip(fields[i], in, depth);
            }
        } catch (InvalidPayload invalid) {
            throw invalid.in(record.fieldNames[i]);
        }
    }

    /// A block has a count and that many items. A negative count is followed by the bytes of the
    /// items, which a reader that skips the field relies on.
    private static void skipBlocks(Node collection, PayloadCursor in, int depth) {
        long index = 0;
        for (long count = zigzag(in.readVarint()); count != 0; count = zigzag(in.readVarint())) {
            if (count == Long.MIN_VALUE) {
                throw new InvalidPayload("The count of a block is out of range.");
            }
            long size = count < 0 ? zigzag(in.readVarint()) : 0;
            int start = in.position();
            skipItems(collection, index, Math.abs(count), in, depth);
            if (count < 0 && size != in.position() - start) {
                throw new InvalidPayload("The size of a block is not that of its items.");
            }
            index += Math.abs(count);
        }
    }

    /// The path names an entry of a map by its index, because its key is data of the record.
    private static void skipItems(
            Node collection, long firstIndex, long count, PayloadCursor in, int depth) {
        var item = collection.children[0];
        boolean hasKeys = collection.type == Schema.Type.MAP;
        if (item.isEmpty && !hasKeys) {
            in.addEmptyValues(count);
            return;
        }
        if (count > in.remaining()) {
            throw new InvalidPayload(
                    "A block has more items than bytes: the data is truncated, or has another schema.");
        }
        int i = 0;
        try {
            for (; i < count; i++) {
                if (hasKeys) {
                    in.skipUtf8(zigzag(in.readVarint32()));
                }
                skip(item, in, depth);
            }
        } catch (InvalidPayload invalid) {
            throw invalid.in(firstIndex + i);
        }
    }
}
