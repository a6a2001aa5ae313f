package io.moldau.broker.registry.format.protobuf;

import static io.moldau.broker.records.value.CodecException.quote;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import io.moldau.broker.records.schema.ProtoFiles;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.InvalidSchemaException;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// Links a `.proto` file with its imports, which are its references or are built in. Any other
/// import counts as empty, because many define only options.
@NullMarked
final class ProtoLinker {
    static final String ROOT = "default";

    record Linked(FileDescriptor file, boolean hasAllOptions) {}

    private final Set<String> missing = new LinkedHashSet<>();
    private final Map<String, String> references;
    private final Deadline deadline;
    private final Map<String, FileDescriptor> linked = new HashMap<>();
    private final Set<String> linking = new HashSet<>();

    ProtoLinker(Map<String, String> references, Deadline deadline) {
        this.references = references;
        this.deadline = deadline;
    }

    /// Returns the imports that were not found.
    Set<String> missing() {
        return missing;
    }

    Linked link(String name, String text) throws DescriptorValidationException {
        deadline.check();
        var element =
                ProtoParser.Companion.parse(Location.get(name), ProtoLimits.withoutComments(text));
        // An option may be defined in the file itself, so the options follow in a second pass.
        var options = new ProtoOptions(build(new ProtoDeclarations(null).convert(name, element)));
        return new Linked(
                build(new ProtoDeclarations(options).convert(name, element)), options.hasAll());
    }

    /// Prints a descriptor, so that both forms meet the same rules.
    String toText(String text) throws DescriptorValidationException {
        if (ProtoFiles.isText(text)) {
            return text;
        }
        FileDescriptorProto file;
        try {
            file = FileDescriptorProto.parseFrom(Base64.getDecoder().decode(text.strip()));
        } catch (InvalidProtocolBufferException | IllegalArgumentException _) {
            throw new InvalidSchemaException(
                    "The text is neither a .proto file nor a descriptor in Base64.");
        }
        if (file.hasEdition()) {
            throw new InvalidSchemaException(
                    "Editions of Protobuf are not supported. Use proto2 or proto3.");
        }
        var described = build(file.toBuilder().setName(ROOT).build());
        return new ProtoPrinter(ProtoOptions.extensionsOf(described), ProtoPrinter.Style.CANONICAL)
                .print(described);
    }

    private FileDescriptor build(FileDescriptorProto file) throws DescriptorValidationException {
        ProtoLimits.checkNames(file);
        var imports = new FileDescriptor[file.getDependencyCount()];
        for (int i = 0; i < imports.length; i++) {
            imports[i] = imported(file.getDependency(i));
        }
        return FileDescriptor.buildFrom(file, imports);
    }

    private FileDescriptor imported(String name) throws DescriptorValidationException {
        var file = linked.get(name);
        if (file != null) {
            return file;
        }
        if (!linking.add(name)) {
            throw new InvalidSchemaException("%s imports itself.".formatted(quote(name)));
        }
        file = ProtoFiles.builtIn(name);
        if (file == null) {
            var text =
                    references.containsKey(name)
                            ? references.get(name)
                            : ProtoFiles.builtInText(name);
            if (text == null) {
                missing.add(name);
            }
            file = link(name, Objects.requireNonNullElse(text, "")).file();
        }
        linked.put(name, file);
        return file;
    }

    /// Returns the descriptor as the compiler writes it: with the kinds and full names of all
    /// types.
    static FileDescriptorProto resolved(FileDescriptor file) {
        var proto = file.toProto().toBuilder();
        file.getMessageTypes()
                .forEach(type -> resolve(type, proto.getMessageTypeBuilder(type.getIndex())));
        file.getExtensions()
                .forEach(field -> resolve(field, proto.getExtensionBuilder(field.getIndex())));
        for (var service : file.getServices()) {
            for (var method : service.getMethods()) {
                proto.getServiceBuilder(service.getIndex())
                        .getMethodBuilder(method.getIndex())
                        .setInputType("." + method.getInputType().getFullName())
                        .setOutputType("." + method.getOutputType().getFullName());
            }
        }
        return proto.build();
    }

    private static void resolve(Descriptor type, DescriptorProto.Builder proto) {
        type.getNestedTypes()
                .forEach(nested -> resolve(nested, proto.getNestedTypeBuilder(nested.getIndex())));
        type.getFields().forEach(field -> resolve(field, proto.getFieldBuilder(field.getIndex())));
        type.getExtensions()
                .forEach(field -> resolve(field, proto.getExtensionBuilder(field.getIndex())));
    }

    private static void resolve(FieldDescriptor field, FieldDescriptorProto.Builder proto) {
        proto.setType(field.getType().toProto()).setJsonName(field.getJsonName());
        if (proto.hasTypeName()) {
            proto.setTypeName(ProtoPrinter.typeOf(field));
        }
        if (field.isExtension()) {
            proto.setExtendee("." + field.getContainingType().getFullName());
        }
    }
}
