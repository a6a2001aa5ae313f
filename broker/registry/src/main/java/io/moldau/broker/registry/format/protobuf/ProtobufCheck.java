package io.moldau.broker.registry.format.protobuf;

import static io.moldau.broker.records.value.CodecException.quote;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.Incompatibility;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/// Applies "Updating A Message Type" of Protobuf's guide to linked descriptors. As in Confluent's
/// registry, the package and the names of messages must also stay, because deserializers find a
/// record's class by them.
@NullMarked
final class ProtobufCheck {
    private static final int PAIR_BYTES = 100;

    private record Pair(Descriptor reader, Descriptor writer) {}

    private final Deadline deadline;
    private final Deque<Pair> pending = new ArrayDeque<>();
    private final Set<Pair> visited = new HashSet<>();
    private final Map<List<FileDescriptor>, Boolean> equalFiles = new HashMap<>();
    private final List<Incompatibility> problems = new ArrayList<>();

    ProtobufCheck(Deadline deadline) {
        this.deadline = deadline;
    }

    List<Incompatibility> run(FileDescriptor reader, FileDescriptor writer) {
        if (!reader.getPackage().equals(writer.getPackage())) {
            report(
                    "the package",
                    "The reader has %s, and the writer %s. The package must stay."
                            .formatted(quote(reader.getPackage()), quote(writer.getPackage())));
        }
        matchTypes(reader.getMessageTypes(), writer.getMessageTypes());
        while (!pending.isEmpty() && problems.size() < Incompatibility.REPORTED_MAX) {
            var pair = pending.remove();
            compare(pair.reader(), pair.writer());
        }
        return problems;
    }

    private void enqueue(Descriptor reader, Descriptor writer) {
        deadline.step();
        var pair = new Pair(reader, writer);
        boolean isUnchanged =
                reader.getFullName().equals(writer.getFullName())
                        && areEqual(reader.getFile(), writer.getFile());
        if (!isUnchanged && visited.add(pair)) {
            deadline.hold(PAIR_BYTES);
            pending.add(pair);
        }
    }

    /// Returns whether two files and all of their imports are equal.
    private boolean areEqual(FileDescriptor reader, FileDescriptor writer) {
        var pair = List.of(reader, writer);
        var known = equalFiles.get(pair);
        if (known != null) {
            return known;
        }
        deadline.hold(PAIR_BYTES);
        deadline.step(1 + reader.toProto().getSerializedSize() / 64);
        boolean areEqual = reader.toProto().equals(writer.toProto());
        for (int i = 0; areEqual && i < reader.getDependencies().size(); i++) {
            areEqual = areEqual(reader.getDependencies().get(i), writer.getDependencies().get(i));
        }
        equalFiles.put(pair, areEqual);
        return areEqual;
    }

    private void matchTypes(List<Descriptor> readers, List<Descriptor> writers) {
        deadline.step(readers.size() + writers.size());
        var byName = readers.stream().collect(Collectors.toMap(Descriptor::getName, type -> type));
        for (var writer : writers) {
            if (writer.getOptions().getMapEntry()) {
                continue;
            }
            var reader = byName.get(writer.getName());
            if (reader == null) {
                report(
                        writer.getFullName(),
                        "The reader lacks this message, which the writer may have used. A message cannot be removed or renamed.");
            } else {
                enqueue(reader, writer);
            }
        }
    }

    private void compare(Descriptor reader, Descriptor writer) {
        matchTypes(reader.getNestedTypes(), writer.getNestedTypes());
        for (var field : reader.getFields()) {
            deadline.step();
            var written = writer.findFieldByNumber(field.getNumber());
            if (field.isRequired() && (written == null || !written.isRequired())) {
                report(
                        field.getFullName(),
                        "The reader requires this field, but the writer may omit it.");
            } else if (written != null) {
                compare(field, written);
            }
        }
        for (var field : writer.getFields()) {
            deadline.step();
            if (field.isRequired() && reader.findFieldByNumber(field.getNumber()) == null) {
                report(
                        field.getFullName(),
                        "The writer requires this field, and the reader lacks it. A required field cannot be added or removed.");
            }
        }
        reader.getRealOneofs().forEach(oneOf -> checkExclusive(oneOf, writer));
        var readerOneOfs =
                reader.getRealOneofs().stream()
                        .map(OneofDescriptor::getName)
                        .collect(Collectors.toSet());
        writer.getRealOneofs().forEach(oneOf -> checkComplete(oneOf, reader, readerOneOfs));
    }

    private void compare(FieldDescriptor reader, FieldDescriptor writer) {
        var location = reader.getFullName() + " (field " + reader.getNumber() + ")";
        if (!encodingOf(reader).equals(encodingOf(writer))) {
            report(
                    location,
                    "The reader has %s, and the writer %s, which is another encoding or type. Use a new field number."
                            .formatted(describe(reader), describe(writer)));
        } else if (reader.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            enqueue(reader.getMessageType(), writer.getMessageType());
        } else if (writer.isPacked() && !reader.isRepeated()) {
            report(
                    location,
                    "The writer packs repeated numbers, which the reader's single field cannot read. Use a new field number.");
        } else if (isNumber(reader)
                && hasLabel(reader)
                && hasLabel(writer)
                && reader.isRepeated() != writer.isRepeated()) {
            report(
                    location,
                    "A numeric field cannot change between repeated and single. Use a new field number.");
        }
    }

    private static boolean isNumber(FieldDescriptor field) {
        return field.getLiteType().isPackable();
    }

    private static boolean hasLabel(FieldDescriptor field) {
        return field.isRepeated()
                || (field.hasPresence() && field.getRealContainingOneof() == null);
    }

    private static String describe(FieldDescriptor field) {
        var type = ProtoPrinter.typeOf(field).replaceFirst("^\\.", "");
        return field.isMapField()
                ? "a map"
                : field.getType() == FieldDescriptor.Type.GROUP ? "the group " + type : type;
    }

    /// Types with the same result can replace each other.
    private static String encodingOf(FieldDescriptor field) {
        return switch (field.getType()) {
            case INT32, INT64, UINT32, UINT64, BOOL, ENUM -> "varint";
            case SINT32, SINT64 -> "zigzag";
            case FIXED32, SFIXED32 -> "fixed32";
            case FIXED64, SFIXED64 -> "fixed64";
            case STRING, BYTES -> "bytes";
            case FLOAT -> "float";
            case DOUBLE -> "double";
            case MESSAGE, GROUP -> {
                var type = field.getMessageType();
                var local = type.getFullName().substring(type.getFile().getPackage().length());
                yield field.isMapField()
                        ? "map"
                        : field.getType() + " " + local.substring(local.startsWith(".") ? 1 : 0);
            }
        };
    }

    /// The reader keeps one field of a oneof, so the writer must not set two.
    private void checkExclusive(OneofDescriptor oneOf, Descriptor writer) {
        long groups =
                oneOf.getFields().stream()
                        .map(field -> writer.findFieldByNumber(field.getNumber()))
                        .filter(Objects::nonNull)
                        .map(field ->
                                Objects.<Object>requireNonNullElse(
                                        field.getRealContainingOneof(), field))
                        .distinct()
                        .count();
        if (groups > 1) {
            report(
                    oneOf.getFullName(),
                    "The writer may set several fields of the reader's oneof, and all but one would be lost. Only one existing field can move into a new oneof.");
        }
    }

    /// The reader would take a field that it lacks for a oneof that is not set.
    private void checkComplete(OneofDescriptor oneOf, Descriptor reader, Set<String> readerOneOfs) {
        var missing =
                oneOf.getFields().stream()
                        .filter(field -> reader.findFieldByNumber(field.getNumber()) == null)
                        .toList();
        if (missing.size() < oneOf.getFieldCount() || readerOneOfs.contains(oneOf.getName())) {
            missing.forEach(field ->
                    report(
                            field.getFullName(),
                            "The reader lacks this field of the writer's oneof, and would take the oneof for unset."));
        }
    }

    private void report(String location, String rule) {
        if (problems.size() < Incompatibility.REPORTED_MAX) {
            problems.add(new Incompatibility(location, rule));
        }
    }
}
