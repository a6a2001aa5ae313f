package io.moldau.broker.records.codec;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.registry.RegistryUnavailableException;
import io.moldau.broker.records.registry.SchemaLookupException;
import io.moldau.broker.records.registry.TopicSchemas;
import io.moldau.broker.records.registry.UnknownSchemaException;
import io.moldau.broker.records.schema.PayloadCodec;
import io.moldau.broker.records.schema.Schema;
import io.moldau.broker.records.value.Bytes;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.FieldException;
import io.moldau.broker.records.value.ValueBudget;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/// Decodes the keys or the values of one topic. Not thread-safe.
///
/// Without a selected format, it guesses once, from a sample: either all data has one binary format
/// of a fixed size, or each is text or names a schema of the topic's subjects.
public final class Decoder {
    private static final Decoded PLAIN = new Decoded.Plain();
    private static final int SAMPLE_MAX = 500;

    /// Data with a schema, taken apart.
    ///
    /// @param schemaId null if the data names no schema, or names it by a GUID
    /// @param type null for JSON whose schema is not available
    record Framed(
            DataFormat format,
            @Nullable Integer schemaId,
            @Nullable PayloadCodec type,
            ByteBuffer payload) {
        /// @param remedy ends the message of a failure
        void requireLossless(String remedy) {
            try {
                if (type != null) {
                    type.requireLossless(payload);
                }
            } catch (FieldException lossy) {
                throw new CodecException(lossy.getMessage() + " " + remedy);
            }
        }
    }

    private final CodecOptions options;
    private final @Nullable TopicSchemas schemas;

    /// The type of payloads that have no prefix.
    private final @Nullable PayloadCodec fixedType;

    /// Copies of the first data, which all have one size. Null once the guess is made.
    private @Nullable List<ByteBuffer> sample;

    /// Also counts null, so that a topic without keys is not sampled for ever.
    private int offered;

    private @Nullable DataFormat guessed;

    private final ExpectedFormat expected;

    /// @param schemas null if there is no registry
    public Decoder(CodecOptions options, @Nullable TopicSchemas schemas) {
        this.options = options;
        this.schemas = schemas;
        expected = new ExpectedFormat(options.part(), schemas);
        fixedType = options.hasPrefix() ? null : options.schema().type(options.messageType());
        sample = options.format() == DataFormat.AUTO ? new ArrayList<>() : null;
    }

    public boolean needsSample() {
        return options.format() == DataFormat.AUTO && offered < SAMPLE_MAX;
    }

    /// Shows the decoder data that it will be asked to decode. It guesses at the first [#decode].
    public void addToSample(@Nullable ByteBuffer bytes, Header[] headers) {
        offered++;
        if (bytes != null) {
            expected.addToSample(bytes, schemaHeader(headers) != null);
        }
        addToGuess(bytes, headers);
    }

    private void addToGuess(@Nullable ByteBuffer bytes, Header[] headers) {
        if (sample == null
                || sample.size() == SAMPLE_MAX
                || bytes == null
                || !bytes.hasRemaining()) {
            return;
        }
        if (SimpleFormats.isFixedSize(bytes.remaining())
                && (sample.isEmpty() || sample.getFirst().remaining() == bytes.remaining())
                && schemaHeader(headers) == null) {
            sample.add(ByteBuffer.wrap(Bytes.toArray(bytes)));
        } else {
            sample = null;
        }
    }

    public Decoded decode(ByteBuffer bytes, Header[] headers) {
        var format = options.format();
        try {
            if (format == DataFormat.AUTO) {
                return detect(bytes, headers);
            }
            ValueBudget.checkSize(bytes.remaining());
            return format.hasSchema()
                    ? decode(unframe(bytes, headers))
                    : new Decoded.Value(format, false, null, SimpleFormats.decode(format, bytes));
        } catch (CodecException failure) {
            return new Decoded.Failed(failure, format == DataFormat.AUTO);
        }
    }

    /// Tells from a result of [#decode] whether the data is at fault.
    Decodability check(Decoded decoded, ByteBuffer bytes, Header[] headers) {
        return switch (decoded) {
            case Decoded.Value value when value.format() == guessed ->
                    expected.checkGuess(value.format());
            case Decoded.Value value -> new Decodability.Decodes(value.format());
            case Decoded.Plain _ -> expected.check(bytes);
            case Decoded.Failed(var cause, _) ->
                    cause instanceof SchemaLookupException
                                    || cause instanceof ValueBudget.Exceeded
                                    || lacksSchema(bytes, headers)
                            ? new Decodability.Unknown(cause)
                            : new Decodability.Fails(cause);
        };
    }

    /// Returns true if the data names a schema that its consumers may have, and this decoder has
    /// not.
    private boolean lacksSchema(ByteBuffer bytes, Header[] headers) {
        boolean isGuess = options.format() == DataFormat.AUTO;
        var header = schemaHeader(headers);
        var prefix = header == null ? bytes.duplicate() : header;
        if (options.schema() != null
                || !(isGuess || options.format().hasSchema())
                || !WireFormat.hasPrefix(prefix)) {
            return false;
        }
        if (schemas == null || !schemas.hasRegistry()) {
            return isGuess;
        }
        var id = WireFormat.readId(prefix);
        try {
            try {
                var _ = isGuess && header == null ? schemas.ownById(id) : schemas.byId(id);
                return false;
            } catch (UnknownSchemaException _) {
                // The consumers of a topic without a subject may use another registry.
                return !expected.hasSubject();
            }
        } catch (CodecException _) {
            return true;
        }
    }

    /// Returns a result of [#decode], or a failure if its value lacks some data of the bytes.
    Decoded lossless(Decoded decoded, ByteBuffer bytes, Header[] headers) {
        if (decoded instanceof Decoded.Value value && value.format() == DataFormat.PROTOBUF) {
            try {
                unframe(bytes, headers)
                        .requireLossless("Use --format json, which keeps the bytes.");
            } catch (CodecException lossy) {
                return new Decoded.Failed(lossy, value.isGuess());
            }
        }
        return decoded;
    }

    private Decoded detect(ByteBuffer bytes, Header[] headers) {
        addToGuess(bytes, headers);
        if (sample != null && !sample.isEmpty()) {
            var simple = SimpleFormats.guess(sample);
            guessed = simple == null || sample.stream().allMatch(this::hasSchema) ? null : simple;
            sample = null;
        }
        boolean hasHeader = schemaHeader(headers) != null;
        if (guessed != null && !hasHeader && bytes.remaining() == SimpleFormats.size(guessed)) {
            return new Decoded.Value(guessed, true, null, SimpleFormats.decode(guessed, bytes));
        }
        if (!hasHeader && WireFormat.likelyId(bytes) == null) {
            return PLAIN;
        }
        ValueBudget.checkSize(bytes.remaining());
        return decode(unframe(bytes, headers));
    }

    private boolean hasSchema(ByteBuffer bytes) {
        if (WireFormat.likelyId(bytes) == null) {
            return false;
        }
        try {
            var _ = decode(unframe(bytes, new Header[0]));
            return true;
        } catch (RegistryUnavailableException unknown) {
            throw unknown;
        } catch (CodecException _) {
            return false;
        }
    }

    private Decoded.Value decode(Framed framed) {
        var type = framed.type();
        return new Decoded.Value(
                framed.format(),
                options.format() == DataFormat.AUTO,
                framed.schemaId(),
                type == null ? null : type.name(),
                type == null
                        ? SimpleFormats.decode(DataFormat.JSON, framed.payload())
                        : type.decode(framed.payload()));
    }

    Framed unframe(ByteBuffer bytes, Header[] headers) {
        if (fixedType != null) {
            return new Framed(options.format(), null, fixedType, bytes);
        }
        var header = schemaHeader(headers);
        var payload = bytes.duplicate();
        var prefix = header == null ? payload : header;
        var id = WireFormat.readId(prefix);
        var schemaId = id instanceof Integer number ? number : null;
        boolean isGuess = options.format() == DataFormat.AUTO;
        if (options.schema() == null && (schemas == null || !schemas.hasRegistry())) {
            // JSON needs no schema to be read.
            if (isGuess
                    && (payload.remaining() <= Long.BYTES
                            || payload.get(payload.position()) != '{')) {
                throw new CodecException(
                        "The record seems to name schema %s, but no schema registry is configured."
                                .formatted(id));
            }
            return new Framed(DataFormat.JSON_SCHEMA, schemaId, null, payload);
        }
        // A header names a schema for certain, and a prefix may be the start of other data.
        Schema schema =
                options.schema() != null
                        ? options.schema()
                        : isGuess && header == null ? schemas.ownById(id) : schemas.byId(id);
        if (!isGuess) {
            options.requireFormatOf(schema, id);
        }
        return new Framed(schema.format(), schemaId, schema.readType(prefix), payload);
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
