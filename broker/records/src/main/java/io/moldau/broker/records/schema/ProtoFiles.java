package io.moldau.broker.records.schema;

import static io.moldau.broker.records.value.CodecException.quote;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import io.moldau.broker.records.value.Bytes;
import io.moldau.broker.records.value.CodecException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the message types of a `.proto` file or of a descriptor set.
final class ProtoFiles {
    private ProtoFiles() {}

    static FileDescriptor link(SchemaSource source) {
        return link(source.text(), source.references()::get, source.references().keySet());
    }

    /// @param imports returns the text of an import, or null
    static FileDescriptor link(String text, Function<String, @Nullable String> imports) {
        return link(text, imports, Set.of());
    }

    private static FileDescriptor link(
            String text, Function<String, @Nullable String> imports, Set<String> references) {
        var limits = new ProtoLimits();
        return link(
                () -> parse("schema.proto", text, limits),
                name -> {
                    var imported = imports.apply(name);
                    return imported == null ? null : parse(name, imported, limits);
                },
                references,
                limits);
    }

    /// Links the file of a descriptor set that no other one imports.
    ///
    /// @param messageName selects the file if there are several
    static FileDescriptor linkSet(byte[] descriptorSet, @Nullable String messageName) {
        List<FileDescriptorProto> files;
        try {
            files = FileDescriptorSet.parseFrom(descriptorSet).getFileList();
        } catch (InvalidProtocolBufferException _) {
            files = List.of();
        }
        if (files.isEmpty()) {
            throw new CodecException(
                    "The file is not a Protobuf descriptor set. Write one with protoc --include_imports --descriptor_set_out, or use a file that ends in .proto.");
        }
        var byName = new HashMap<String, FileDescriptorProto>();
        files.forEach(file -> byName.put(file.getName(), file));
        var candidates = new ArrayList<>(files);
        if (messageName == null) {
            files.forEach(file ->
                    candidates.removeIf(each -> file.getDependencyList().contains(each.getName())));
        } else {
            candidates.removeIf(file -> !defines(file, messageName));
        }
        if (candidates.size() != 1) {
            throw new CodecException(
                    "The descriptor set has several files. Select a message type by its full name.");
        }
        return link(candidates::getFirst, byName::get, Set.of(), new ProtoLimits());
    }

    private static boolean defines(FileDescriptorProto file, String messageName) {
        var local =
                ("." + messageName)
                        .replaceFirst("^" + Pattern.quote("." + file.getPackage() + "."), ".");
        return file.getMessageTypeList().stream()
                .anyMatch(type -> (local + ".").startsWith("." + type.getName() + "."));
    }

    /// A registry may return the descriptor in Base64, as some clients register it.
    private static FileDescriptorProto parse(String name, String text, ProtoLimits limits) {
        if (ProtoLinker.isText(text)) {
            return ProtoText.convert(name, ProtoSource.parse(name, text, limits).element());
        }
        try {
            return FileDescriptorProto.parseFrom(Bytes.fromBase64(text)).toBuilder()
                    .setName(name)
                    .build();
        } catch (InvalidProtocolBufferException | CodecException _) {
            throw new IllegalArgumentException("%s is not a .proto file".formatted(quote(name)));
        }
    }

    private static FileDescriptor link(
            Supplier<FileDescriptorProto> root,
            Function<String, @Nullable FileDescriptorProto> imports,
            Set<String> references,
            ProtoLimits limits) {
        var linker =
                new ProtoLinker(
                        name -> {
                            var builtIn = ProtoLinker.builtInText(name);
                            var file =
                                    builtIn == null
                                            ? imports.apply(name)
                                            : parse(name, builtIn, limits);
                            return file == null ? null : typesOf(file);
                        },
                        references,
                        limits);
        try {
            return linker.link(typesOf(root.get()));
        } catch (DescriptorValidationException | RuntimeException | StackOverflowError invalid) {
            throw CodecException.of(
                    linker.missing().isEmpty()
                            ? "The Protobuf schema is invalid"
                            : "The Protobuf schema is invalid, or needs the missing imports "
                                    + quote(linker.missing()),
                    invalid);
        }
    }

    /// Extensions and services do not affect the encoding, and may need a missing import.
    private static FileDescriptorProto typesOf(FileDescriptorProto file) {
        return file.toBuilder().clearExtension().clearService().build();
    }
}
