package io.moldau.broker.records.codec;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.registry.SchemaRegistry;
import io.moldau.broker.records.schema.PayloadCodec;
import io.moldau.broker.records.schema.Schema;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.JsonValues;
import io.moldau.broker.records.value.UntypedText;
import io.moldau.broker.text.Json;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/// Encodes the keys or the values of records. It never registers a schema.
public final class Encoder {
    private final CodecOptions options;
    private final @Nullable PayloadCodec type;

    /// Null if the payloads have no prefix.
    private final @Nullable Integer schemaId;

    private Encoder(CodecOptions options, @Nullable Schema schema, @Nullable Integer schemaId) {
        if (schema != null && schema.format() != options.format()) {
            throw new CodecException(
                    "Schema %s has the format %s, not %s."
                            .formatted(
                                    schemaId, schema.format().label(), options.format().label()));
        }
        this.options = options;
        this.type = schema == null ? null : schema.type(options.messageType());
        this.schemaId = schemaId;
    }

    /// Returns an encoder that needs no registry.
    ///
    /// @param schemaId the id to write before the payloads of the options' schema
    public static Encoder of(CodecOptions options, @Nullable Integer schemaId) {
        return new Encoder(options, options.schema(), schemaId);
    }

    /// Returns an encoder for a schema of the registry.
    ///
    /// @param schemaId null for the latest version of the subject
    /// @param subject null for `TOPIC-key` or `TOPIC-value`
    public static Encoder ofRegistry(
            CodecOptions options,
            SchemaRegistry registry,
            String topic,
            @Nullable Integer schemaId,
            @Nullable String subject) {
        int id =
                schemaId != null
                        ? schemaId
                        : registry.latestId(
                                subject == null ? topic + "-" + options.part().label() : subject);
        return new Encoder(options, registry.byId(id, () -> true), id);
    }

    /// Whether a format was selected. Otherwise the input already has the bytes of the record.
    public boolean hasFormat() {
        return options.format() != DataFormat.AUTO;
    }

    /// Whether a header names the schema of the bytes that this encoder replaces.
    public boolean outdates(Header header) {
        return hasFormat() && header.key().equals(options.part().schemaHeader());
    }

    /// Encodes what [Decoded.Value#text] returns. A string of a schema needs no quotes.
    public byte[] encodeText(String text) {
        if (type == null) {
            return SimpleFormats.encode(options.format(), text);
        }
        return encodeValue(
                JsonValues.startsWithAny(text, "{[\"")
                                || (options.format() == DataFormat.JSON_SCHEMA)
                        ? JsonValues.parse(text)
                        : new UntypedText(text));
    }

    /// Encodes what [Decoded.Value#value] returns.
    public byte[] encodeValue(@Nullable Object value) {
        if (type == null) {
            boolean isJson =
                    options.format().isStructured()
                            || value instanceof Map
                            || value instanceof List;
            return encodeText(isJson ? Json.of(value) : String.valueOf(value));
        }
        var payload = type.encode(value);
        return schemaId == null ? payload : WireFormat.withId(schemaId, type.selector(), payload);
    }
}
