package io.moldau.broker.records.codec;

import io.moldau.broker.records.value.RecordPart;
import java.nio.ByteBuffer;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/// A record whose key and value are decoded when they are first needed.
public final class RecordView {
    /// @param timestampMs -1 if the record has none
    public record Position(String topic, int partition, long offset, long timestampMs) {
        /// Puts the position before a message about the record.
        public String describe(String message) {
            return "Offset %s of %s-%s: %s".formatted(offset, topic, partition, message);
        }
    }

    /// The decoders of one topic.
    public record Decoders(Decoder key, Decoder value) {
        public boolean needsSample() {
            return key.needsSample() || value.needsSample();
        }

        public void addToSample(
                @Nullable ByteBuffer keyBytes, @Nullable ByteBuffer valueBytes, Header[] headers) {
            key.addToSample(keyBytes, headers);
            value.addToSample(valueBytes, headers);
        }
    }

    private final Position position;
    private final @Nullable ByteBuffer key;
    private final @Nullable ByteBuffer value;
    private final Header[] headers;
    private final Decoders decoders;
    private @Nullable Decoded decodedKey;
    private @Nullable Decoded decodedValue;
    private @Nullable Decodability decodability;

    public RecordView(
            Position position,
            @Nullable ByteBuffer key,
            @Nullable ByteBuffer value,
            Header[] headers,
            Decoders decoders) {
        this.position = position;
        this.key = key;
        this.value = value;
        this.headers = headers;
        this.decoders = decoders;
    }

    public Position position() {
        return position;
    }

    public Header[] headers() {
        return headers;
    }

    /// The caller must not move the buffer's position.
    public @Nullable ByteBuffer bytes(RecordPart part) {
        return part == RecordPart.KEY ? key : value;
    }

    /// Like [#decoded], for a value that is passed on without its bytes. It is a failure if
    /// encoding it again would change data.
    public @Nullable Decoded lossless(RecordPart part) {
        var decoded = decoded(part);
        var decoder = part == RecordPart.KEY ? decoders.key() : decoders.value();
        return decoded == null ? null : decoder.lossless(decoded, bytes(part), headers);
    }

    /// Decodes the key and the value. Afterwards, [#decoded] also has the failure of plain data
    /// that should have had a format.
    public Decodability check() {
        if (decodability == null) {
            decodability = Decodability.of(check(RecordPart.KEY), check(RecordPart.VALUE));
        }
        return decodability;
    }

    private Decodability check(RecordPart part) {
        var decoded = decoded(part);
        if (decoded == null) {
            return Decodability.NO_FORMAT;
        }
        var decoder = part == RecordPart.KEY ? decoders.key() : decoders.value();
        var result = decoder.check(decoded, bytes(part), headers);
        if (!(decoded instanceof Decoded.Failed)
                && result instanceof Decodability.Fails(var cause)) {
            if (part == RecordPart.KEY) {
                decodedKey = new Decoded.Failed(cause, true);
            } else {
                decodedValue = new Decoded.Failed(cause, true);
            }
        }
        return result;
    }

    /// Returns null if the part is null.
    public @Nullable Decoded decoded(RecordPart part) {
        if (part == RecordPart.KEY) {
            if (decodedKey == null && key != null) {
                decodedKey = decoders.key().decode(key, headers);
            }
            return decodedKey;
        }
        if (decodedValue == null && value != null) {
            decodedValue = decoders.value().decode(value, headers);
        }
        return decodedValue;
    }
}
