package io.moldau.broker.records.codec;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.registry.SchemaLookupException;
import io.moldau.broker.records.registry.TopicSchemas;
import io.moldau.broker.records.schema.AvroBytes;
import io.moldau.broker.records.schema.PayloadCodec;
import io.moldau.broker.records.schema.Schema;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.JsonValues;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.broker.records.value.UntypedText;
import io.moldau.broker.text.Json;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/// Encodes the keys or the values of one topic. It never registers a schema. Not thread-safe.
public final class Encoder {
    /// @param id null if the payloads have no prefix
    private record Selected(@Nullable Integer id, Schema schema) {}

    /// What a tool's user can do, each as the end of a sentence.
    ///
    /// @param withoutSchema how to send data unchanged
    /// @param selectingSubject how to encode with another subject than the topic's
    public record Advice(String withoutSchema, String selectingSubject) {}

    private record Target(@Nullable Integer id, PayloadCodec type) {}

    private final CodecOptions options;
    private final @Nullable TopicSchemas schemas;

    /// Null if the user has left the schema to each record, and otherwise to the topic.
    private final @Nullable Selected selected;

    /// By the name of the type, which may be null.
    private final Map<String, Target> targets = new HashMap<>();

    private AvroBytes avroBytes = AvroBytes.BASE64;

    /// Null unless the topic's subject selects the format of text.
    private @Nullable TopicFormat topicFormat;

    /// The result of [#forText], once it is known.
    private @Nullable Encoder textEncoder;

    private Encoder(
            CodecOptions options, @Nullable TopicSchemas schemas, @Nullable Selected selected) {
        if (selected != null) {
            options.requireFormatOf(selected.schema(), selected.id());
        }
        this.options = options;
        this.schemas = schemas;
        this.selected = selected;
    }

    /// Returns an encoder that needs no registry.
    ///
    /// @param schemaId the id to write before the payloads of the options' schema
    public static Encoder of(CodecOptions options, @Nullable Integer schemaId) {
        return new Encoder(
                options,
                null,
                options.schema() == null ? null : new Selected(schemaId, options.schema()));
    }

    /// Returns an encoder for the schemas of a registry.
    ///
    /// @param schemaId selects a schema, like `subject`; both may be null
    public static Encoder ofRegistry(
            CodecOptions options,
            TopicSchemas schemas,
            @Nullable Integer schemaId,
            @Nullable String subject) {
        if (schemaId != null) {
            return new Encoder(options, schemas, new Selected(schemaId, schemas.byId(schemaId)));
        }
        var latest = subject == null ? null : schemas.latest(subject);
        return new Encoder(
                options,
                schemas,
                latest == null ? null : new Selected(latest.id(), latest.schema()));
    }

    /// Returns an encoder without a format, whose [#forText] has that of the topic's subject.
    ///
    /// @param advice see [TopicFormat]
    public static Encoder ofTopic(RecordPart part, TopicSchemas schemas, Advice advice) {
        var encoder = new Encoder(CodecOptions.of(part, null), schemas, null);
        encoder.topicFormat = new TopicFormat(part, schemas, advice);
        return encoder;
    }

    /// Returns the encoder for what a user has written, as opposed to stored bytes.
    ///
    /// @throws CodecException if the topic may have a subject that cannot be read
    public Encoder forText() {
        if (textEncoder == null) {
            var format = topicFormat == null || hasFormat() ? null : topicFormat.forText();
            if (format == null) {
                textEncoder = this;
            } else {
                textEncoder = new Encoder(CodecOptions.of(options.part(), format), schemas, null);
                textEncoder.avroBytes = avroBytes;
                textEncoder.topicFormat = topicFormat;
            }
        }
        return textEncoder;
    }

    /// Returns true if [#forText()] has failed for a reason that a retry does not change.
    public boolean isRefused() {
        return topicFormat != null && topicFormat.isRefused();
    }

    /// Applies a user's selection to a result of [#forText()]. The arguments are those of
    /// [#ofRegistry] and [CodecOptions].
    public Encoder selecting(
            @Nullable Integer schemaId, @Nullable String subject, @Nullable String messageType) {
        if (!hasSchema() || (schemaId == null && subject == null && messageType == null)) {
            return this;
        }
        var narrowed = new CodecOptions(options.part(), options.format(), null, true, messageType);
        return ofRegistry(narrowed, schemas, schemaId, subject);
    }

    /// Like [#forText()], but text is already the payload if a header names its schema.
    public Encoder forText(List<Header> headers) {
        return options.part().hasSchemaHeader(headers) ? this : forText();
    }

    /// Rejects stored bytes that name no schema, if the topic's subject would select their format.
    /// An import does not depend on the registry, so they pass while that is unavailable.
    public void requireSchemaId(byte @Nullable [] bytes, List<Header> headers) {
        if (topicFormat != null
                && bytes != null
                && !options.part().hasSchemaHeader(headers)
                && !WireFormat.hasPrefix(ByteBuffer.wrap(bytes))
                && topicFormat.findIfAvailable().isPresent()) {
            throw topicFormat.explain(
                    "It was exported without a schema id. Set --%s-format to encode it."
                            .formatted(options.part().label()));
        }
    }

    /// Whether [#forText()] looks for the topic's subject.
    public boolean dependsOnTopic() {
        return topicFormat != null;
    }

    public boolean isFor(@Nullable Object topic) {
        return schemas != null && schemas.topic().equals(topic);
    }

    /// Runs a conversion. If the topic has selected the format, a failure says so.
    public <T> T explaining(Supplier<T> conversion) {
        try {
            return conversion.get();
        } catch (SchemaLookupException unknown) {
            throw unknown;
        } catch (CodecException invalid) {
            throw topicFormat != null && hasFormat()
                    ? topicFormat.explain(invalid.getMessage())
                    : invalid;
        }
    }

    public void setAvroBytes(AvroBytes encoding) {
        avroBytes = encoding;
    }

    CodecOptions options() {
        return options;
    }

    /// Whether a format was selected. Otherwise the input already has the bytes of the record.
    public boolean hasFormat() {
        return options.format() != DataFormat.AUTO;
    }

    public boolean hasSchema() {
        return options.format().hasSchema();
    }

    boolean hasRegistry() {
        return schemas != null && schemas.hasRegistry();
    }

    /// Returns a decoder that reads data as a consumer of the topic would.
    Decoder decoder(DataFormat format) {
        return new Decoder(
                format == options.format() ? options : CodecOptions.of(options.part(), format),
                schemas);
    }

    /// Whether data with this schema and type satisfies what the user has selected.
    boolean accepts(@Nullable Integer schemaId, @Nullable String typeName) {
        var message = options.messageType();
        return (selected == null || Objects.equals(selected.id(), schemaId))
                && (message == null || ("." + typeName).endsWith("." + message));
    }

    /// Encodes what [Decoded.Value#text] returns. A string of a schema needs no quotes.
    public byte[] encodeText(String text) {
        return hasSchema()
                ? encodeValue(parse(text))
                : SimpleFormats.encode(options.format(), text);
    }

    /// Returns the value for which [#encodeText] takes the text.
    public @Nullable Object parse(String text) {
        if (!options.format().isStructured()) {
            return text;
        }
        return JsonValues.startsWithAny(text, "{[\"")
                        || text.equals("null")
                        || options.format() == DataFormat.JSON
                        || options.format() == DataFormat.JSON_SCHEMA
                ? JsonValues.parse(text)
                : new UntypedText(text);
    }

    /// Encodes a cell of a table.
    public byte[] encodeCell(UntypedText cell) {
        if (!hasSchema()) {
            return SimpleFormats.encodeCell(options.format(), cell);
        }
        var value = parse(cell.text());
        return encodeValue(value instanceof UntypedText ? cell : value);
    }

    /// Encodes what [Decoded.Value#value] returns.
    public byte[] encodeValue(@Nullable Object value) {
        return encodeValue(value, null);
    }

    /// @param typeName the type that the value has, if it is known
    public byte[] encodeValue(@Nullable Object value, @Nullable String typeName) {
        if (!hasSchema()) {
            boolean isJson =
                    options.format().isStructured()
                            || value instanceof Map
                            || value instanceof List;
            if (value == null && !isJson) {
                throw new CodecException(
                        "The format %s has no null.".formatted(options.format().label()));
            }
            return encodeText(isJson ? Json.of(value) : value.toString());
        }
        var target = targets.computeIfAbsent(typeName, this::target);
        var payload = target.type().encode(value, avroBytes);
        return target.id() == null
                ? payload
                : WireFormat.withId(target.id(), target.type().selector(), payload);
    }

    private Target target(@Nullable String typeName) {
        var part = options.part().label();
        var message = options.messageType();
        var chosen = selected;
        if (chosen == null) {
            var found =
                    typeName != null
                            ? schemas.latestWith(typeName)
                            : message != null ? schemas.latest() : schemas.latestOfOnlyType();
            options.requireFormatOf(found.schema(), found.id());
            chosen = new Selected(found.id(), found.schema());
        }
        boolean selectsByName =
                message == null
                        && options.format() == DataFormat.PROTOBUF
                        && typeName != null
                        && chosen.schema().typeNames().contains(typeName);
        var type = chosen.schema().type(selectsByName ? typeName : message);
        if (typeName != null && !typeName.equals(type.name())) {
            throw new CodecException(
                    "It has the type %s, but the selected one is %s. Select no schema to keep each record's, or remove %sType to convert it."
                            .formatted(
                                    CodecException.quote(typeName),
                                    CodecException.quote(type.name()),
                                    part));
        }
        return new Target(chosen.id(), type);
    }
}
