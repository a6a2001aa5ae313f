package io.moldau.broker.records.codec;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.registry.RegistryUnavailableException;
import io.moldau.broker.records.registry.SchemaRegistry;
import io.moldau.broker.records.schema.PayloadCodec;
import io.moldau.broker.records.schema.Schema;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.ValueBudget;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/// Decodes the keys or the values of records.
public final class Decoder {
    private static final Decoded PLAIN = new Decoded.Plain();

    private final CodecOptions options;
    private final @Nullable SchemaRegistry registry;
    private final BooleanSupplier keepWaiting;

    /// The type of payloads that have no prefix.
    private final @Nullable PayloadCodec fixedType;

    /// @param keepWaiting see [SchemaRegistry#byId]
    public Decoder(
            CodecOptions options, @Nullable SchemaRegistry registry, BooleanSupplier keepWaiting) {
        this.options = options;
        this.registry = registry;
        this.keepWaiting = keepWaiting;
        fixedType = options.hasPrefix() ? null : options.schema().type(options.messageType());
    }

    public Decoded decode(ByteBuffer bytes, Header[] headers) {
        var format = options.format();
        if (format == DataFormat.AUTO) {
            return detect(bytes, schemaHeader(headers));
        }
        try {
            ValueBudget.checkSize(bytes.remaining());
            if (fixedType != null) {
                return new Decoded.Value(format, false, null, fixedType.decode(bytes));
            }
            return format.hasSchema()
                    ? decodeWireFormat(bytes, schemaHeader(headers))
                    : new Decoded.Value(format, false, null, SimpleFormats.decode(format, bytes));
        } catch (CodecException failure) {
            return new Decoded.Failed(failure, false);
        }
    }

    private Decoded detect(ByteBuffer bytes, @Nullable ByteBuffer header) {
        var simple = SimpleFormats.guess(bytes);
        if (header != null || WireFormat.likelyId(bytes) != null) {
            try {
                ValueBudget.checkSize(bytes.remaining());
                return decodeWireFormat(bytes, header);
            } catch (CodecException failure) {
                if (header != null
                        || simple == null
                        || failure instanceof RegistryUnavailableException) {
                    return new Decoded.Failed(failure, true);
                }
            }
        }
        return simple == null
                ? PLAIN
                : new Decoded.Value(simple, true, null, SimpleFormats.decode(simple, bytes));
    }

    private Decoded decodeWireFormat(ByteBuffer bytes, @Nullable ByteBuffer header) {
        var payload = bytes.duplicate();
        var prefix = header == null ? payload : header;
        var id = WireFormat.readId(prefix);
        var schemaId = id instanceof Integer number ? number : null;
        boolean isGuess = options.format() == DataFormat.AUTO;
        if (options.schema() == null && registry == null) {
            // JSON needs no schema to be read.
            if (isGuess
                    && (payload.remaining() <= Long.BYTES
                            || payload.get(payload.position()) != '{')) {
                throw new CodecException(
                        "The record seems to name schema %s, but no schema registry is configured."
                                .formatted(id));
            }
            return new Decoded.Value(
                    DataFormat.JSON_SCHEMA,
                    isGuess,
                    schemaId,
                    SimpleFormats.decode(DataFormat.JSON, payload));
        }
        Schema schema =
                options.schema() == null ? registry.byId(id, keepWaiting) : options.schema();
        if (!isGuess && schema.format() != options.format()) {
            throw new CodecException(
                    "Schema %s has the format %s, not %s."
                            .formatted(id, schema.format().label(), options.format().label()));
        }
        var type = schema.readType(prefix);
        return new Decoded.Value(schema.format(), isGuess, schemaId, type.decode(payload));
    }

    private @Nullable ByteBuffer schemaHeader(Header[] headers) {
        for (int i = headers.length - 1; i >= 0; i--) {
            if (headers[i].key().equals(options.part().schemaHeader())
                    && headers[i].value() != null) {
                return ByteBuffer.wrap(headers[i].value());
            }
        }
        return null;
    }
}
