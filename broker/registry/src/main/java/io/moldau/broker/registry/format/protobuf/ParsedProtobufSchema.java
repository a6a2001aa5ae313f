package io.moldau.broker.registry.format.protobuf;

import static io.moldau.broker.records.value.CodecException.quote;

import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.ExtensionRegistry;
import io.moldau.broker.registry.format.CheckLimitException;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.Incompatibility;
import io.moldau.broker.registry.format.InvalidSchemaException;
import io.moldau.broker.registry.format.ParsedSchema;
import io.moldau.broker.registry.format.protobuf.ProtoPrinter.Style;
import io.moldau.proto.registry.SchemaType;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.NullMarked;

/// A `.proto` file. It arrives as text or as a descriptor in Base64. Both become a linked
/// descriptor, from which the canonical text is printed.
///
/// A file keeps its own text if the descriptor cannot hold all of it: an option that no import
/// defines, or escapes that the parser misreads.
///
/// @param extensions the custom options that the file can use
@NullMarked
public record ParsedProtobufSchema(
        FileDescriptor file, ExtensionRegistry extensions, String canonicalText, boolean isVerbatim)
        implements ParsedSchema {
    @SuppressWarnings("CatchingUnchecked") // The parser has no exception of its own.
    public static ParsedProtobufSchema parse(
            String source, SequencedMap<String, String> references, Deadline deadline) {
        var compiler = new ProtoCompiler(references, deadline);
        try {
            var text = compiler.toText(source);
            var linked = compiler.compile(text);
            var printed = print(linked.file());
            boolean isVerbatim =
                    !linked.hasAllOptions()
                            || (text.contains("\\")
                                    && !print(compiler.compile(printed).file()).equals(printed));
            return new ParsedProtobufSchema(
                    linked.file(),
                    ProtoOptions.extensionsOf(linked.file()),
                    isVerbatim ? text : printed,
                    isVerbatim);
        } catch (InvalidSchemaException | CheckLimitException described) {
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

    private static String print(FileDescriptor file) {
        return new ProtoPrinter(ProtoOptions.extensionsOf(file), Style.CANONICAL).print(file);
    }

    @Override
    public SchemaType type() {
        return SchemaType.PROTOBUF;
    }

    @Override
    public List<Incompatibility> problemsReading(ParsedSchema writer, Deadline deadline) {
        return writer instanceof ParsedProtobufSchema protobuf
                ? new ProtobufCheck(deadline).run(file, protobuf.file)
                : ParsedSchema.super.problemsReading(writer, deadline);
    }

    @Override
    public String normalizedText() {
        return isVerbatim ? canonicalText : new ProtoPrinter(extensions, Style.SORTED).print(file);
    }

    /// Such a client does not count the types of maps in the indexes of nested messages.
    @Override
    public String textOfNormalizingClient() {
        return isVerbatim
                ? canonicalText
                : new ProtoPrinter(extensions, Style.ALL_MAPS).print(file);
    }

    @Override
    public String readableText() {
        return canonicalText.stripTrailing();
    }

    @Override
    public Optional<String> formatted(String format) {
        return format.equals("serialized")
                ? Optional.of(
                        Base64.getEncoder()
                                .encodeToString(ProtoCompiler.resolved(file).toByteArray()))
                : Optional.empty();
    }
}
