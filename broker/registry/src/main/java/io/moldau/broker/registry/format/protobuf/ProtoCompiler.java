package io.moldau.broker.registry.format.protobuf;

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
import io.moldau.broker.records.schema.ProtoLinker;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.InvalidSchemaException;
import java.util.Base64;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Converts a `.proto` file into a linked descriptor with all of its declarations. Its imports are
/// its references or are built in.
@NullMarked
final class ProtoCompiler {
    private static final String ROOT = "default";

    record Compiled(FileDescriptor file, boolean hasAllOptions) {}

    private record Declared(FileDescriptorProto file, boolean hasAllOptions) {}

    private final ProtoLinker linker = new ProtoLinker(this::imported);
    private final Map<String, String> references;
    private final Deadline deadline;

    ProtoCompiler(Map<String, String> references, Deadline deadline) {
        this.references = references;
        this.deadline = deadline;
    }

    /// Returns the imports that were not found.
    Set<String> missing() {
        return linker.missing();
    }

    Compiled compile(String text) throws DescriptorValidationException {
        var declared = declare(ROOT, text);
        return new Compiled(linker.link(declared.file()), declared.hasAllOptions());
    }

    private @Nullable FileDescriptorProto imported(String name)
            throws DescriptorValidationException {
        var text =
                references.containsKey(name) ? references.get(name) : ProtoLinker.builtInText(name);
        return text == null ? null : declare(name, text).file();
    }

    private Declared declare(String name, String text) throws DescriptorValidationException {
        deadline.check();
        var element =
                ProtoParser.Companion.parse(Location.get(name), ProtoLimits.withoutComments(text));
        // An option may be defined in the file itself, so the options follow in a second pass.
        var options = new ProtoOptions(link(new ProtoDeclarations(null).convert(name, element)));
        var file = new ProtoDeclarations(options).convert(name, element);
        return new Declared(file, options.hasAll());
    }

    /// Prints a descriptor, so that both forms meet the same rules.
    String toText(String text) throws DescriptorValidationException {
        if (ProtoLinker.isText(text)) {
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
        var described = link(file.toBuilder().setName(ROOT).build());
        return new ProtoPrinter(ProtoOptions.extensionsOf(described), ProtoPrinter.Style.CANONICAL)
                .print(described);
    }

    private FileDescriptor link(FileDescriptorProto file) throws DescriptorValidationException {
        ProtoLimits.checkNames(file);
        return linker.link(file);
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
