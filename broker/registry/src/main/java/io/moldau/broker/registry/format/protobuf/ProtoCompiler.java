package io.moldau.broker.registry.format.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import io.moldau.broker.records.schema.ProtoLimits;
import io.moldau.broker.records.schema.ProtoLinker;
import io.moldau.broker.records.schema.ProtoSource;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.InvalidSchemaException;
import io.moldau.broker.registry.format.protobuf.ProtoPrinter.Style;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Converts a `.proto` file into a linked descriptor with all of its declarations. Its imports are
/// its references or are built in.
@NullMarked
final class ProtoCompiler {
    /// The name that Confluent's Java client also gives to a file.
    static final String ROOT = "default";

    /// For the objects that one byte of a descriptor can become.
    private static final int DESCRIPTOR_BYTE_BYTES = 80;

    /// For the canonical text, and for another one while it is printed.
    private static final int PRINTED_CHAR_BYTES = 8;

    private final ProtoLimits limits;
    private final ProtoLinker linker;
    private final Map<String, String> references;

    ProtoCompiler(Map<String, String> references, Deadline deadline) {
        this.references = references;
        this.limits =
                new ProtoLimits(
                        bytes -> passOn(() -> deadline.hold(bytes)),
                        steps -> passOn(() -> deadline.step(steps)));
        this.linker = new ProtoLinker(this::imported, references.keySet(), limits);
    }

    /// Carries the exception with which a deadline ends the work, and which says nothing about the
    /// schema.
    static final class Stopped extends RuntimeException {
        private static final long serialVersionUID = 1;

        final RuntimeException reason;

        private Stopped(RuntimeException reason) {
            super(null, null, false, false);
            this.reason = reason;
        }
    }

    @SuppressWarnings("CatchingUnchecked") // The owner of the deadline chooses the exception.
    private static void passOn(Runnable count) {
        try {
            count.run();
        } catch (RuntimeException reason) {
            throw new Stopped(reason);
        }
    }

    /// Returns the imports that were not found.
    Set<String> missing() {
        return linker.missing();
    }

    CompiledFile compile(String text) throws DescriptorValidationException {
        var source = ProtoSource.parse(ROOT, text, limits);
        var options = new ProtoOptions(ProtoExtensions.of(definingOptions(source), limits), limits);
        var declared = new ProtoDeclarations(options).convert(ROOT, source.element());
        var file = linker.link(declared);
        return new CompiledFile(
                file,
                ProtoExtensions.of(file, limits).registry(),
                declared.getDependencyCount(),
                source.hasComments(),
                source.hasGroups(),
                options.hasAll());
    }

    String printCanonical(CompiledFile file) {
        var printed = file.print(Style.CANONICAL);
        limits.hold((long) PRINTED_CHAR_BYTES * printed.length());
        limits.step(printed.length());
        return printed;
    }

    /// Returns whether a canonical text is printed as itself.
    boolean isStable(String printed) {
        long held = limits.held();
        boolean isStable;
        try {
            isStable = printCanonical(compile(printed)).equals(printed);
        } catch (DescriptorValidationException | IllegalStateException _) {
            isStable = false;
        }
        limits.releaseTo(held);
        return isStable;
    }

    /// An option may be defined in the file itself, which is then linked twice.
    private FileDescriptor definingOptions(ProtoSource source)
            throws DescriptorValidationException {
        var element = source.element();
        return linker.link(
                declaresExtensions(element)
                        ? new ProtoDeclarations(null).convert(ROOT, element)
                        : FileDescriptorProto.newBuilder()
                                .addAllDependency(element.getImports())
                                .addAllDependency(element.getWeakImports())
                                .addAllDependency(element.getPublicImports())
                                .build());
    }

    private static boolean declaresExtensions(ProtoFileElement file) {
        return !file.getExtendDeclarations().isEmpty() || declaresExtensions(file.getTypes());
    }

    private static boolean declaresExtensions(List<TypeElement> types) {
        return types.stream()
                .anyMatch(type ->
                        type instanceof MessageElement message
                                && (!message.getExtendDeclarations().isEmpty()
                                        || declaresExtensions(message.getNestedTypes())));
    }

    /// Of the options of an import, only those that affect the encoding count.
    private @Nullable FileDescriptorProto imported(String name) {
        var text =
                references.containsKey(name) ? references.get(name) : ProtoLinker.builtInText(name);
        return text == null
                ? null
                : new ProtoDeclarations(null)
                        .convert(name, ProtoSource.parse(name, text, limits).element());
    }

    /// @param name of the file, as the client has set it
    record Described(String name, String text) {}

    /// Prints a descriptor, so that both forms meet the same rules.
    Described describe(String base64) throws DescriptorValidationException {
        long held = limits.held();
        limits.hold(DESCRIPTOR_BYTE_BYTES * (base64.length() * 3L / 4));
        FileDescriptorProto proto;
        try {
            proto = FileDescriptorProto.parseFrom(Base64.getDecoder().decode(base64.strip()));
        } catch (InvalidProtocolBufferException | IllegalArgumentException _) {
            throw new InvalidSchemaException(
                    "The text is neither a .proto file nor a descriptor in Base64.");
        }
        var file = linker.link(proto.toBuilder().setName(ROOT).build());
        var extensions = ProtoExtensions.of(file, limits);
        var text =
                new ProtoPrinter(extensions.registry(), extensions::beforeParse, Style.CANONICAL)
                        .print(file, proto.getDependencyCount());
        limits.releaseTo(held);
        return new Described(proto.getName(), text);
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
        if (field.getType() == FieldDescriptor.Type.GROUP) {
            if (field.getFile().toProto().hasEdition()) {
                proto.setType(FieldDescriptorProto.Type.TYPE_MESSAGE);
            } else {
                proto.getOptionsBuilder().clearFeatures();
            }
        }
        if (proto.hasTypeName()) {
            proto.setTypeName(ProtoPrinter.typeOf(field));
        }
        if (field.isExtension()) {
            proto.setExtendee("." + field.getContainingType().getFullName());
        }
    }
}
