package io.moldau.broker.registry.format.protobuf;

import static io.moldau.broker.records.value.CodecException.quote;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import io.moldau.broker.records.schema.ProtoLinker;
import io.moldau.broker.registry.format.InvalidSchemaException;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/// Sets the options of a `.proto` file in its descriptor, as the compiler does: it writes each in
/// Protobuf's text format, which the library can parse.
@NullMarked
final class ProtoOptions {
    /// Connect's converter uses its options without importing it.
    private static final String META = "confluent/meta.proto";

    private static final FileDescriptor META_FILE = metaFile();

    private final ExtensionRegistry extensions;
    private boolean hasAll = true;

    /// @param file defines or imports the custom options
    ProtoOptions(FileDescriptor file) {
        extensions = extensionsOf(file);
    }

    private static FileDescriptor metaFile() {
        var element =
                ProtoParser.Companion.parse(
                        Location.get(META), Objects.requireNonNull(ProtoLinker.builtInText(META)));
        try {
            return FileDescriptor.buildFrom(
                    new ProtoDeclarations(null).convert(META, element),
                    new FileDescriptor[] {DescriptorProtos.getDescriptor()});
        } catch (DescriptorValidationException impossible) {
            throw new IllegalStateException(META + " is invalid", impossible);
        }
    }

    /// Returns false if an option was left out, because no import defines it.
    boolean hasAll() {
        return hasAll;
    }

    static ExtensionRegistry extensionsOf(FileDescriptor root) {
        var registry = ExtensionRegistry.newInstance();
        register(META_FILE.getExtensions(), List.of(), registry);
        var visited = new HashSet<FileDescriptor>();
        for (var pending = new ArrayDeque<>(List.of(root)); !pending.isEmpty(); ) {
            var file = pending.remove();
            if (visited.add(file)) {
                pending.addAll(file.getDependencies());
                register(file.getExtensions(), file.getMessageTypes(), registry);
            }
        }
        return registry;
    }

    private static void register(
            List<FieldDescriptor> fields, List<Descriptor> types, ExtensionRegistry registry) {
        for (var field : fields) {
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                registry.add(field, DynamicMessage.getDefaultInstance(field.getMessageType()));
            } else {
                registry.add(field);
            }
        }
        types.forEach(type -> register(type.getExtensions(), type.getNestedTypes(), registry));
    }

    /// @param scope the full name of the enclosing message or package
    void add(OptionElement option, String scope, Message.Builder target) {
        if (option.isParenthesized() && resolve(option.getName(), scope).isEmpty()) {
            hasAll = false;
            return;
        }
        var text = textOf(option, scope);
        try {
            TextFormat.merge(text, extensions, target);
        } catch (TextFormat.ParseException invalid) {
            throw InvalidSchemaException.of(
                    "The option %s is invalid".formatted(quote(option.getName())), invalid);
        }
    }

    private String textOf(OptionElement option, String scope) {
        var name =
                option.isParenthesized()
                        ? "[" + resolve(option.getName(), scope).orElse(option.getName()) + "]"
                        : option.getName();
        return name
                + ": "
                + (option.getValue() instanceof OptionElement nested
                        ? "{" + textOf(nested, scope) + "}"
                        : textOf(option.getKind(), option.getValue()));
    }

    private static String textOf(OptionElement.Kind kind, Object value) {
        return switch (value) {
            case OptionElement.OptionPrimitive primitive ->
                    textOf(primitive.getKind(), primitive.getValue());
            case List<?> values ->
                    values.stream()
                            .map(each -> textOf(OptionElement.Kind.STRING, each))
                            .collect(Collectors.joining(", ", "[", "]"));
            case Map<?, ?> fields ->
                    fields.entrySet().stream()
                            .map(each ->
                                    each.getKey()
                                            + ": "
                                            + textOf(OptionElement.Kind.STRING, each.getValue()))
                            .collect(Collectors.joining(" ", "{", "}"));
            default ->
                    kind == OptionElement.Kind.STRING
                            ? '"' + TextFormat.escapeBytes(value.toString().getBytes(UTF_8)) + '"'
                            : value.toString();
        };
    }

    /// Searches from the innermost scope outward.
    private Optional<String> resolve(String name, String scope) {
        for (var prefix = name.startsWith(".") ? "" : scope + "."; ; ) {
            var candidate = (prefix + name).replaceFirst("^\\.+", "");
            if (extensions.findImmutableExtensionByName(candidate) != null) {
                return Optional.of(candidate);
            }
            if (prefix.isEmpty()) {
                return Optional.empty();
            }
            prefix = prefix.substring(0, prefix.lastIndexOf('.', prefix.length() - 2) + 1);
        }
    }
}
