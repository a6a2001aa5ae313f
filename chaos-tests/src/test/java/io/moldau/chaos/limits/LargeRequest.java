package io.moldau.chaos.limits;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.CompactArrayOf;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.internals.ByteUtils;

/// A request of which one array, or the tagged fields of the body, has many entries. The arrays
/// that enclose it have one element and all others are empty.
///
/// @param path field names from the body down to the large array, each preceded by a dot
record LargeRequest(ApiKeys key, short version, String path) {
    /// The name of a topic that exists; also used for groups and other resources.
    static final String NAME = "limits";

    private static final String TAGS = "._tagged_fields";
    private static final int HEADER_BYTES_MAX = 1000;

    enum Entries {
        /// The shortest encoding, so that the most entries fit into a frame.
        EMPTY,
        /// Each entry has its own name or number.
        DISTINCT,
        /// Every entry names the same existing resource.
        REPEATED
    }

    /// Returns one request for each array of the schema, at any depth.
    static List<LargeRequest> allOf(ApiKeys key, short version) {
        var paths = new ArrayList<String>();
        collect(key.messageType.requestSchemas()[version], "", paths);
        return paths.stream().map(path -> new LargeRequest(key, version, path)).toList();
    }

    private static void collect(Schema schema, String prefix, List<String> paths) {
        for (var field : schema.fields()) {
            var path = prefix + "." + field.def.name;
            if (field.def.type.isArray() || path.equals(TAGS)) {
                paths.add(path);
            }
            if (field.def.type.arrayElementType().orElse(field.def.type) instanceof Schema nested) {
                collect(nested, path, paths);
            }
        }
    }

    boolean isTags() {
        return path.equals(TAGS);
    }

    /// Returns the number of [Entries#EMPTY] entries that fit into the buffer.
    int capacity(ByteBuffer buffer) {
        int one = write(buffer, 1, Entries.EMPTY).remaining();
        int each = write(buffer, 2, Entries.EMPTY).remaining() - one;
        return (buffer.capacity() - HEADER_BYTES_MAX) / each;
    }

    /// Writes the frame, with its length, from the start of the buffer.
    ByteBuffer write(ByteBuffer buffer, int count, Entries entries) {
        buffer.clear().putInt(0).putShort(key.id).putShort(version).putInt(1).putShort((short) 0);
        if (key.requestHeaderVersion(version) >= 2) {
            buffer.put((byte) 0);
        }
        new Writer(buffer, count, entries).write(key.messageType.requestSchemas()[version], "", -1);
        return buffer.putInt(0, buffer.position() - Integer.BYTES).flip();
    }

    @Override
    public String toString() {
        return "%s v%s %s".formatted(key.name, version, path.substring(1));
    }

    private final class Writer {
        private final ByteBuffer out;
        private final int count;
        private final Entries entries;

        Writer(ByteBuffer out, int count, Entries entries) {
            this.out = out;
            this.count = count;
            this.entries = entries;
        }

        /// @param index of the enclosing entry of the large array; -1 outside it
        void write(Type type, String at, int index) {
            if (type instanceof TaggedFields) {
                boolean large = at.equals(path);
                ByteUtils.writeUnsignedVarint(large ? count : 0, out);
                if (large) {
                    repeat(_ -> out.put((byte) 99).put((byte) 0));
                }
            } else if (type.isArray()) {
                writeArray(type, at, index);
            } else if (type instanceof Schema schema) {
                if (schema.isNullable()) {
                    out.put((byte) 1);
                }
                for (var field : schema.fields()) {
                    write(field.def.type, at + "." + field.def.name, index);
                }
            } else {
                type.write(
                        out, scalar(type.toString(), at.substring(at.lastIndexOf('.') + 1), index));
            }
        }

        private void writeArray(Type type, String at, int index) {
            var element = type.arrayElementType().orElseThrow();
            int length = at.equals(path) ? count : path.startsWith(at + ".") ? 1 : 0;
            if (type instanceof CompactArrayOf) {
                ByteUtils.writeUnsignedVarint(length + 1, out);
            } else {
                out.putInt(length);
            }
            if (at.equals(path)) {
                repeat(i -> write(element, at, i));
            } else if (length == 1) {
                write(element, at, index);
            }
        }

        /// Equal entries are encoded once and copied.
        private void repeat(IntConsumer entry) {
            if (entries == Entries.DISTINCT) {
                IntStream.range(0, count).forEach(entry);
                return;
            }
            int start = out.position();
            entry.accept(0);
            int end = start + (out.position() - start) * count;
            while (out.position() < end) {
                out.put(out.slice(start, Math.min(out.position() - start, end - out.position())));
            }
        }

        private Object scalar(String type, String field, int index) {
            boolean distinct = index >= 0 && entries == Entries.DISTINCT;
            if (type.endsWith("STRING")) {
                // Metadata auto-creates its topics; CreateTopics must name others.
                var prefix = key == ApiKeys.METADATA ? "m" : "n";
                return distinct
                        ? prefix + index
                        : index >= 0 && entries == Entries.EMPTY ? "" : NAME;
            }
            return switch (type) {
                case "BOOLEAN" -> field.startsWith("allow") || field.startsWith("include");
                case "INT8" ->
                        field.equals("resource_type") ? ConfigResource.Type.TOPIC.id() : (byte) 0;
                case "INT16" -> (short) 1;
                case "INT32", "UINT16" -> number(field, distinct ? index : 0);
                case "INT64" -> 0L;
                case "FLOAT64" -> 1.0;
                case "UUID" ->
                        distinct && key != ApiKeys.METADATA
                                ? new Uuid(1, new SplittableRandom(index).nextLong())
                                : Uuid.ZERO_UUID;
                default -> type.endsWith("BYTES") ? ByteBuffer.allocate(0) : MemoryRecords.EMPTY;
            };
        }

        private static int number(String field, int index) {
            return switch (field) {
                case "num_partitions" -> 1;
                case "session_timeout_ms" -> 6000;
                case "generation_id_or_member_epoch", "current_leader_epoch" -> -1;
                case "broker_id", "voter_id" -> 99;
                default -> index;
            };
        }
    }
}
