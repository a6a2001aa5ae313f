package io.moldau.broker.registry.format.protobuf;

import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import io.moldau.broker.records.schema.ProtoLimits;
import io.moldau.broker.records.schema.ProtoLinker;
import io.moldau.broker.records.schema.ProtoSource;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/// The extensions, and so the custom options, that a file and all of its imports declare.
@NullMarked
final class ProtoExtensions {
    /// Connect's converter uses its options without importing it.
    private static final String META = "confluent/meta.proto";

    private static final FileDescriptor META_FILE = metaFile();

    private static final int EXTENSION_BYTES = 200;
    private static final int VALUE_BYTES = 200;
    private static final int FIELD_BYTES = 8;

    private final ExtensionRegistry registry = ExtensionRegistry.newInstance();
    private final Map<Descriptor, DynamicMessage> defaults = new HashMap<>();
    private final ProtoLimits limits;

    /// Of any message that can be in the value of an extension.
    private int fieldsMax;

    private ProtoExtensions(ProtoLimits limits) {
        this.limits = limits;
    }

    static ProtoExtensions of(FileDescriptor root, ProtoLimits limits) {
        var extensions = new ProtoExtensions(limits);
        extensions.register(META_FILE.getExtensions(), List.of());
        var visited = new HashSet<FileDescriptor>();
        for (var pending = new ArrayDeque<>(List.of(root)); !pending.isEmpty(); ) {
            var file = pending.remove();
            if (visited.add(file)) {
                pending.addAll(file.getDependencies());
                extensions.register(file.getExtensions(), file.getMessageTypes());
            }
        }
        extensions.findWidestMessage();
        return extensions;
    }

    private static FileDescriptor metaFile() {
        var text = Objects.requireNonNull(ProtoLinker.builtInText(META));
        var element = ProtoSource.parse(META, text, new ProtoLimits()).element();
        try {
            return FileDescriptor.buildFrom(
                    new ProtoDeclarations(null).convert(META, element),
                    new FileDescriptor[] {DescriptorProtos.getDescriptor()});
        } catch (DescriptorValidationException impossible) {
            throw new IllegalStateException(META + " is invalid", impossible);
        }
    }

    ExtensionRegistry registry() {
        return registry;
    }

    /// Returns the most heap for this many messages in options. Each has a slot for every oneof of
    /// its type, and the library visits all of its fields.
    long heapBytes(long messages) {
        return messages * (VALUE_BYTES + (long) FIELD_BYTES * fieldsMax);
    }

    /// Counts the parsing of one declaration's options, in which a message takes at least two
    /// bytes. They are garbage before the next ones are parsed.
    void beforeParse(int serializedBytes) {
        long held = limits.held();
        long bytes = heapBytes(serializedBytes / 2);
        limits.hold(bytes);
        limits.step((int) (bytes / VALUE_BYTES));
        limits.releaseTo(held);
    }

    private void register(List<FieldDescriptor> fields, List<Descriptor> types) {
        limits.hold((long) EXTENSION_BYTES * fields.size());
        limits.step(1 + fields.size());
        for (var field : fields) {
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                registry.add(
                        field,
                        defaults.computeIfAbsent(
                                field.getMessageType(), DynamicMessage::getDefaultInstance));
            } else {
                registry.add(field);
            }
        }
        types.forEach(type -> register(type.getExtensions(), type.getNestedTypes()));
    }

    private void findWidestMessage() {
        var visited = new HashSet<>(defaults.keySet());
        for (var pending = new ArrayDeque<>(visited); !pending.isEmpty(); ) {
            var fields = pending.remove().getFields();
            fieldsMax = Math.max(fieldsMax, fields.size());
            limits.step(1 + fields.size());
            for (var field : fields) {
                if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                        && visited.add(field.getMessageType())) {
                    pending.add(field.getMessageType());
                }
            }
        }
    }
}
