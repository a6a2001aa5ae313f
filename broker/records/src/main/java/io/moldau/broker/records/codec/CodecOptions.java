package io.moldau.broker.records.codec;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.schema.Schema;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.RecordPart;
import org.jspecify.annotations.Nullable;

/// How the keys or the values of a topic are decoded or encoded.
///
/// @param schema the schema of all records; null to use the registry
/// @param hasPrefix false if the payloads do not use the [WireFormat]
/// @param messageType the Protobuf type, if the wire format does not select it
public record CodecOptions(
        RecordPart part,
        DataFormat format,
        @Nullable Schema schema,
        boolean hasPrefix,
        @Nullable String messageType) {

    /// @param format null to detect it
    public static CodecOptions of(RecordPart part, @Nullable DataFormat format) {
        return new CodecOptions(part, format == null ? DataFormat.AUTO : format, null, true, null);
    }

    /// Whether a registry is required.
    public boolean needsRegistry() {
        return format.hasSchema() && schema == null && format != DataFormat.JSON_SCHEMA;
    }

    void requireFormatOf(Schema named, @Nullable Object id) {
        if (named.format() != format) {
            throw new CodecException(
                    "Schema %s has the format %s, not %s."
                            .formatted(id, named.format().label(), format.label()));
        }
    }

    /// @throws CodecException if payloads without a prefix would have no single type
    public void requireType() {
        if (!hasPrefix) {
            var _ = schema.type(messageType);
        }
    }
}
