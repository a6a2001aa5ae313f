package io.moldau.broker.records.schema;

import static io.moldau.broker.records.value.CodecException.quote;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.TypeRegistry;
import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.value.Bytes;
import io.moldau.broker.records.value.CodecException;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/// The message types of a `.proto` file.
///
/// The wire format selects one by its path of indexes, from the top level through the nested types:
/// a count and the indexes, as zigzag varints. A count of 0 means the first type of the file. Some
/// serializers do not count the types that the compiler generates for maps. If a path selects such
/// a type, or none, all of its indexes are read in their way.
record ProtobufSchema(FileDescriptor file, TypeRegistry types) implements Schema {
    static final String NO_TYPE =
            "The message indexes after the schema id select no type of the Protobuf schema.";

    static Schema parse(SchemaSource source) {
        return of(ProtoFiles.link(source));
    }

    static Schema of(FileDescriptor linked) {
        var file = ProtoLinker.withMessages(linked);
        return new ProtobufSchema(
                file, TypeRegistry.newBuilder().add(file.getMessageTypes()).build());
    }

    @Override
    public DataFormat format() {
        return DataFormat.PROTOBUF;
    }

    @Override
    public PayloadCodec readType(ByteBuffer afterId) {
        try {
            int count = ByteUtils.readVarint(afterId);
            var type = file.getMessageTypes().get(count == 0 ? 0 : ByteUtils.readVarint(afterId));
            var withoutMaps = type;
            for (int i = 1; i < count && (type != null || withoutMaps != null); i++) {
                int index = ByteUtils.readVarint(afterId);
                type = type == null ? null : select(type.getNestedTypes(), index);
                withoutMaps = withoutMaps == null ? null : select(declared(withoutMaps), index);
            }
            var selected = type != null ? type : withoutMaps;
            if (count >= 0 && selected != null) {
                return new MessageCodec(selected, types);
            }
        } catch (IndexOutOfBoundsException
                | BufferUnderflowException
                | IllegalArgumentException _) {
            // Reported below.
        }
        throw new CodecException(NO_TYPE);
    }

    private static @Nullable Descriptor select(List<Descriptor> types, int index) {
        return index < types.size() && !isMap(types.get(index)) ? types.get(index) : null;
    }

    private static List<Descriptor> declared(Descriptor parent) {
        return parent.getNestedTypes().stream().filter(type -> !isMap(type)).toList();
    }

    static boolean isMap(Descriptor type) {
        return type.getOptions().getMapEntry();
    }

    @Override
    public PayloadCheck compileCheck() {
        return new ProtobufPayloadCheck(file);
    }

    @Override
    public List<String> typeNames() {
        return file.getMessageTypes().stream()
                .flatMap(ProtobufSchema::withNested)
                .map(Descriptor::getFullName)
                .toList();
    }

    @Override
    public PayloadCodec type(@Nullable String name) {
        var all = file.getMessageTypes().stream().flatMap(ProtobufSchema::withNested).toList();
        if (all.isEmpty()) {
            throw new CodecException(
                    "The Protobuf schema has no message type. Check that its file is complete, and that its lines end with line feeds.");
        }
        var exact = all.stream().filter(type -> type.getFullName().equals(name)).toList();
        var matches =
                name == null
                        ? file.getMessageTypes()
                        : exact.isEmpty()
                                ? all.stream()
                                        .filter(type -> type.getFullName().endsWith("." + name))
                                        .toList()
                                : exact;
        if (matches.size() != 1) {
            throw new CodecException(
                    "%s Select one of these message types: %s."
                            .formatted(
                                    name == null
                                            ? "The Protobuf schema does not have exactly one message type."
                                            : "%s does not name exactly one message type."
                                                    .formatted(quote(name)),
                                    String.join(
                                            ", ",
                                            all.stream()
                                                    .map(Descriptor::getFullName)
                                                    .limit(50)
                                                    .toList())));
        }
        return new MessageCodec(matches.getFirst(), types);
    }

    private static Stream<Descriptor> withNested(Descriptor type) {
        return isMap(type)
                ? Stream.empty()
                : Stream.concat(
                        Stream.of(type),
                        type.getNestedTypes().stream().flatMap(ProtobufSchema::withNested));
    }

    private record MessageCodec(Descriptor type, TypeRegistry types) implements PayloadCodec {
        @Override
        public @Nullable Object decode(ByteBuffer payload) {
            return read(payload, false);
        }

        @Override
        public void requireLossless(ByteBuffer payload) {
            var _ = read(payload, true);
        }

        private @Nullable Object read(ByteBuffer payload, boolean onlyChecks) {
            try {
                var reader = new ProtobufReader(types, onlyChecks);
                if (onlyChecks) {
                    reader.check(type, Bytes.toArray(payload));
                    return null;
                }
                return reader.read(type, Bytes.toArray(payload), 0);
            } catch (CodecException described) {
                throw described;
            } catch (IOException | RuntimeException malformed) {
                throw CodecException.of(
                        "The Protobuf data is truncated, or is not a " + type.getFullName(),
                        malformed);
            }
        }

        @Override
        public byte[] encode(@Nullable Object value) {
            try {
                return new ProtobufMessages(types).convert(type, value).toByteArray();
            } catch (CodecException described) {
                throw described;
            } catch (RuntimeException invalid) {
                throw CodecException.of("The value is not a " + type.getFullName(), invalid);
            }
        }

        @Override
        public String name() {
            return type.getFullName();
        }

        @Override
        public byte[] selector() {
            var indexes = new ArrayDeque<Integer>();
            for (var each = type; each != null; each = each.getContainingType()) {
                indexes.addFirst(each.getIndex());
            }
            if (List.copyOf(indexes).equals(List.of(0))) {
                return new byte[1];
            }
            var bytes = ByteBuffer.allocate(5 * (1 + indexes.size()));
            ByteUtils.writeVarint(indexes.size(), bytes);
            indexes.forEach(index -> ByteUtils.writeVarint(index, bytes));
            return Bytes.toArray(bytes.flip());
        }
    }
}
