package io.moldau.broker.registry.format.protobuf;

import static io.moldau.broker.records.value.CodecException.quote;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.moldau.broker.records.schema.ProtoLinker;
import io.moldau.broker.records.schema.ProtoSource;
import io.moldau.broker.registry.format.ClientLibrary;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.Incompatibility;
import io.moldau.broker.registry.format.InvalidSchemaException;
import io.moldau.broker.registry.format.ParsedSchema;
import io.moldau.broker.registry.format.protobuf.ProtoPrinter.Style;
import io.moldau.proto.registry.SchemaType;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/// A `.proto` file. It arrives as text or as a descriptor in Base64. Both become a linked
/// descriptor, from which the canonical text is printed.
///
/// A file is its own canonical text if it has an option that no import defines, a group, or escapes
/// that the parser misreads.
@NullMarked
public final class ParsedProtobufSchema implements ParsedSchema {
    private static final Pattern WORD = Pattern.compile("\\w++");

    /// The limit of a request, which must be able to send a stored text back.
    private static final int STORED_CHARS_MAX = 1 << 20;

    private enum Form {
        TEXT,
        DESCRIPTOR,

        /// From Confluent's Java serializer, with `schema.format=serialized`.
        JAVA_DESCRIPTOR
    }

    private final CompiledFile compiled;
    private final Form form;
    private final String text;
    private final String printed;
    private final boolean isVerbatim;

    /// Whether every client reads a printed text like the original one.
    private final boolean isPrintable;

    private ParsedProtobufSchema(ProtoCompiler compiler, String source)
            throws DescriptorValidationException {
        if (ProtoLinker.isText(source)) {
            form = Form.TEXT;
            text = source;
        } else {
            var described = compiler.describe(source);
            form =
                    described.name().equals(ProtoCompiler.ROOT)
                            ? Form.JAVA_DESCRIPTOR
                            : Form.DESCRIPTOR;
            text = described.text();
        }
        compiled = compiler.compile(text);
        printed = compiler.printCanonical(compiled);
        isPrintable = !compiled.hasGroups() && (!text.contains("\\") || compiler.isStable(printed));
        isVerbatim = !isPrintable || (!compiled.hasAllOptions() && !file().toProto().hasEdition());
    }

    @SuppressWarnings("CatchingUnchecked") // The parser has no exception of its own.
    public static ParsedProtobufSchema parse(
            String source, SequencedMap<String, String> references, Deadline deadline) {
        var compiler = new ProtoCompiler(references, deadline);
        try {
            return new ParsedProtobufSchema(compiler, source);
        } catch (ProtoCompiler.Stopped stopped) {
            throw stopped.reason;
        } catch (InvalidSchemaException described) {
            throw described;
        } catch (DescriptorValidationException | RuntimeException invalid) {
            throw InvalidSchemaException.of(
                    compiler.missing().isEmpty()
                            ? "The Protobuf schema is invalid"
                            : "The Protobuf schema is invalid, or needs references for the imports "
                                    + quote(compiler.missing()),
                    invalid);
        }
    }

    public FileDescriptor file() {
        return compiled.file();
    }

    @Override
    public SchemaType type() {
        return SchemaType.PROTOBUF;
    }

    @Override
    public String canonicalText() {
        return isVerbatim ? text : printed;
    }

    @Override
    public String normalizedText() {
        return isVerbatim ? text : compiled.print(Style.SORTED);
    }

    @Override
    public UUID fingerprint(boolean normalizes, Deadline deadline) {
        deadline.check();
        return ParsedSchema.fingerprintOf(normalizes ? compiled.print(Style.COMPARABLE) : printed);
    }

    /// Returns false if a text lacks the name of a field or constant, and so is another schema.
    public boolean mayEqual(String other, Deadline deadline) {
        var names = new HashSet<String>();
        addMembers(file().getMessageTypes(), file().getEnumTypes(), names);
        deadline.step(names.size() + other.length() / 16L);
        for (var words = WORD.matcher(other); !names.isEmpty() && words.find(); ) {
            names.remove(words.group());
        }
        return names.isEmpty();
    }

    /// A text does not declare the fields of a map, or the field of a group.
    private static void addMembers(
            List<Descriptor> messages, List<EnumDescriptor> enums, Set<String> names) {
        enums.forEach(type -> type.getValues().forEach(each -> names.add(each.getName())));
        for (var type : messages) {
            for (var field : type.getFields()) {
                if (!type.getOptions().getMapEntry()
                        && field.getType() != FieldDescriptor.Type.GROUP) {
                    names.add(field.getName());
                }
            }
            addMembers(type.getNestedTypes(), type.getEnumTypes(), names);
        }
    }

    /// A record selects a nested message by its index, and readers count the messages of the stored
    /// text. The writers differ in whether they count the types that the compiler generates for
    /// maps: Java does not if it normalizes, JavaScript never does, and the others always do.
    @Override
    public String textOfClient(ClientLibrary client, boolean normalizes) {
        boolean skipsMaps =
                form == Form.DESCRIPTOR ? client == ClientLibrary.JAVASCRIPT : normalizes;
        return skipsMaps && (!isVerbatim || hasMessageAfterMap(file().getMessageTypes()))
                ? compiled.print(Style.MAPS_LAST)
                : canonicalText();
    }

    private static boolean hasMessageAfterMap(List<Descriptor> types) {
        return types.stream()
                        .map(type -> type.getOptions().getMapEntry())
                        .dropWhile(isMap -> !isMap)
                        .anyMatch(isMap -> !isMap)
                || types.stream().anyMatch(type -> hasMessageAfterMap(type.getNestedTypes()));
    }

    /// The Java client expects the text that Confluent's registry stores, from which it also
    /// derives the GUID: the one that the client has sent, or its normalized form.
    @Override
    public String storedText(ClientLibrary client, boolean normalizes) {
        if (client != ClientLibrary.JAVA || form != Form.TEXT || file().toProto().hasEdition()) {
            return textOfClient(client, normalizes);
        }
        if (!normalizes) {
            return compiled.hasComments() ? canonicalText() : text;
        }
        var normalized = isPrintable ? confluentText() : "";
        // A file without declarations has no such text.
        return ProtoLinker.isText(normalized) ? normalized : textOfClient(client, true);
    }

    /// Returns an empty text if the layout, with a line for each value of an option, is too long.
    private String confluentText() {
        try {
            var normalized = compiled.print(Style.CONFLUENT);
            checkLimits(normalized);
            return normalized.length() <= STORED_CHARS_MAX ? normalized : "";
        } catch (InvalidSchemaException _) {
            return "";
        }
    }

    @Override
    public String readableText() {
        return canonicalText().stripTrailing();
    }

    @Override
    public Optional<String> formatted(String format) {
        return switch (format) {
            case "serialized" ->
                    Optional.of(
                            Base64.getEncoder()
                                    .encodeToString(ProtoCompiler.resolved(file()).toByteArray()));
            case "ignore_extensions" -> Optional.of(compiled.print(Style.WITHOUT_EXTENSIONS));
            case "proto2" ->
                    file().toProto().hasEdition()
                            ? Optional.of(compiled.print(Style.PROTO2))
                            : Optional.empty();
            default -> Optional.empty();
        };
    }

    /// The stored text must stay readable, and it can have more blocks and longer names than the
    /// one that was sent.
    @Override
    public void validate(boolean isStrict, Deadline deadline) {
        checkLimits(canonicalText());
    }

    private static void checkLimits(String printed) {
        try {
            ProtoSource.checkLimits(printed);
        } catch (IllegalArgumentException exceeded) {
            throw InvalidSchemaException.of(
                    "The Protobuf schema's canonical text is too large", exceeded);
        }
    }

    @Override
    public void validateFields() {
        var imports = file().toProto().getDependencyList();
        if (imports.size() > compiled.declaredImports()) {
            throw new InvalidSchemaException(
                    "The Protobuf schema uses a type of %s, which validateFields requires it to import."
                            .formatted(quote(imports.get(compiled.declaredImports()))));
        }
    }

    @Override
    public Set<String> topLevelFields() {
        return ProtoLinker.withMessages(file()).getMessageTypes().stream()
                .flatMap(type -> type.getFields().stream())
                .filter(field -> field.getRealContainingOneof() == null)
                .map(FieldDescriptor::getName)
                .collect(Collectors.toSet());
    }

    @Override
    public List<Incompatibility> problemsReading(ParsedSchema writer, Deadline deadline) {
        return writer instanceof ParsedProtobufSchema protobuf
                ? new ProtobufCheck(deadline)
                        .run(
                                ProtoLinker.withMessages(file()),
                                ProtoLinker.withMessages(protobuf.file()))
                : ParsedSchema.super.problemsReading(writer, deadline);
    }
}
