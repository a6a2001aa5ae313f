package io.moldau.broker.registry.format.protobuf;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.squareup.wire.schema.internal.parser.OptionElement;
import io.moldau.broker.records.schema.ProtoLimits;
import io.moldau.broker.records.schema.ProtoNames;
import io.moldau.broker.registry.format.InvalidSchemaException;
import io.moldau.broker.registry.format.ParsedSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// Sets the options of a `.proto` file in its descriptor, as the compiler does: it writes each in
/// Protobuf's text format, which the library can parse. An option that has no definition, or does
/// not meet it, becomes one of the [RawOptions].
@NullMarked
final class ProtoOptions {
    private static final int STEPS_PER_OPTION = 32;

    private final ProtoExtensions extensions;
    private final ProtoLimits limits;
    private boolean hasAll = true;

    ProtoOptions(ProtoExtensions extensions, ProtoLimits limits) {
        this.extensions = extensions;
        this.limits = limits;
    }

    /// Returns false if no import defines one of the custom options.
    boolean hasAll() {
        return hasAll;
    }

    /// @param scope the full name of the enclosing message or package, with a leading dot
    void addAll(List<OptionElement> options, String scope, Message.Builder target) {
        var raw = new ArrayList<OptionElement>();
        for (var option : options) {
            limits.step(STEPS_PER_OPTION);
            checkDepth(option);
            if (option.isParenthesized() && resolve(option.getName(), scope).isEmpty()) {
                hasAll = false;
                raw.add(option);
            } else if (!merge(textOf(option, scope), target)) {
                raw.add(option);
            }
        }
        if (!target.isInitialized()) {
            // The value of a custom option lacks a required field.
            List.copyOf(target.getAllFields().keySet()).stream()
                    .filter(FieldDescriptor::isExtension)
                    .forEach(target::clearField);
            raw.removeIf(OptionElement::isParenthesized);
            options.stream().filter(OptionElement::isParenthesized).forEach(raw::add);
        }
        RawOptions.set(raw, target);
    }

    private static void checkDepth(OptionElement option) {
        int depth = 0;
        for (var part = option; part.getValue() instanceof OptionElement next; part = next) {
            if (++depth > ParsedSchema.DEPTH_MAX) {
                throw new InvalidSchemaException(
                        "The name of an option has more than %s parts."
                                .formatted(ParsedSchema.DEPTH_MAX));
            }
        }
    }

    private boolean merge(String text, Message.Builder target) {
        limits.hold(extensions.heapBytes(text.chars().filter(c -> c == '{').count()));
        limits.step(text.length());
        try {
            // A failure may leave a part of the value behind.
            TextFormat.merge(
                    text,
                    extensions.registry(),
                    target.getDefaultInstanceForType().newBuilderForType());
            TextFormat.merge(text, extensions.registry(), target);
            return true;
        } catch (TextFormat.ParseException _) {
            return false;
        }
    }

    private String textOf(OptionElement option, String scope) {
        var value =
                option.getValue() instanceof OptionElement nested
                        ? "{" + textOf(nested, scope) + "}"
                        : RawOptions.textOf(
                                option.getKind(), option.getValue(), ProtoOptions::bytesLiteral);
        if (option.isParenthesized()) {
            return "[" + resolve(option.getName(), scope).orElse(option.getName()) + "]: " + value;
        }
        // The parser does not split a name like features.enum_type.
        var name = option.getName();
        return name.replace(".", ": {")
                + ": "
                + value
                + "}".repeat((int) name.chars().filter(c -> c == '.').count());
    }

    private static String bytesLiteral(String text) {
        return '"' + TextFormat.escapeBytes(text.getBytes(UTF_8)) + '"';
    }

    /// Searches from the innermost scope outward.
    private Optional<String> resolve(String name, String scope) {
        return Optional.ofNullable(
                        ProtoNames.resolve(
                                scope,
                                name,
                                fullName -> {
                                    limits.step(1 + fullName.length() / 32);
                                    return extensions
                                                    .registry()
                                                    .findImmutableExtensionByName(
                                                            fullName.substring(1))
                                            != null;
                                }))
                .map(fullName -> fullName.substring(1));
    }
}
