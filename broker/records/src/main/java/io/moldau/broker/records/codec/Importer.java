package io.moldau.broker.records.codec;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.registry.RegistryUnavailableException;
import io.moldau.broker.records.registry.SchemaLookupException;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.Edits;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.broker.text.Json;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Decides which bytes an exported key or value stands for, given its bytes and its decoded form,
/// either of which a user may have edited. Not thread-safe.
///
/// - Unedited data keeps its bytes. So does data of which only the bytes were edited.
/// - An edited decoded form is encoded only if the user has selected its format. It keeps its
///   schema and everything that was not edited.
/// - If the schema id means something else to the topic's registry, or the user has selected
///   another schema, the decoded form is encoded with a schema of the same type. Without a selected
///   format, such data is rejected.
@NullMarked
public final class Importer {
    /// @param bytes null for a tombstone
    /// @param typeName null in the exports of earlier versions; likewise `checksum`
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Exported(
            byte @Nullable [] bytes,
            DataFormat format,
            boolean isGuess,
            @Nullable Integer schemaId,
            @Nullable String typeName,
            @Nullable ExportChecksum checksum,
            @Nullable Object decoded) {}

    /// @param outdatesHeader whether a header that names the schema of the old bytes is now wrong
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Imported(byte @Nullable [] bytes, boolean outdatesHeader) {
        public static Imported unchanged(byte @Nullable [] bytes) {
            return new Imported(bytes, false);
        }

        public static Imported encoded(byte[] bytes) {
            return new Imported(bytes, true);
        }

        /// Text that is encoded without a schema is still the payload that a header describes.
        public static Imported ofText(Encoder encoder, byte[] bytes) {
            return new Imported(bytes, encoder.hasSchema());
        }

        /// Omits the headers that name the schema of data that was encoded anew.
        public static List<Header> validHeaders(
                List<Header> headers, Imported key, Imported value) {
            if (!key.outdatesHeader && !value.outdatesHeader) {
                return headers;
            }
            return headers.stream()
                    .filter(header ->
                            !key.outdates(RecordPart.KEY, header)
                                    && !value.outdates(RecordPart.VALUE, header))
                    .toList();
        }

        private boolean outdates(RecordPart part, Header header) {
            return outdatesHeader && header.key().equals(part.schemaHeader());
        }
    }

    private static final String CONFIRMATION = "Remove the record's bytes to confirm that.";

    private final Encoder encoder;
    private final DataFormat selected;
    private final String part;
    private final Map<DataFormat, Decoder> decoders = new EnumMap<>(DataFormat.class);

    /// The schema id and the message indexes of the first data that named no type and changed its
    /// schema.
    private @Nullable String untypedSource;

    /// The type of the first data that was converted to a schema of another format.
    private @Nullable String convertedType;

    /// Bytes are imported without a registry, so it is not awaited again.
    private boolean isRegistryDown;

    private @Nullable Importer textImporter;

    public Importer(Encoder encoder) {
        this.encoder = encoder;
        selected = encoder.options().format();
        part = encoder.options().part().label();
    }

    /// Returns the importer of [Encoder#forText()].
    public Importer forText() {
        if (textImporter == null) {
            textImporter = new Importer(encoder.forText());
        }
        return textImporter;
    }

    public Imported toBytes(Exported data, List<Header> headerList) {
        var headers = headerList.toArray(Header[]::new);
        var checksum = data.checksum();
        if (checksum != null && !checksum.matchesBytes(data.bytes())) {
            return withEditedBytes(data, checksum, headers);
        }
        if (!encoder.hasFormat()) {
            if (isEdited(data, headers)) {
                throw new CodecException(
                        "%sDecoded differs from the bytes. Set --%s-format %s to encode it, or remove it to send the bytes."
                                .formatted(part, part, data.format().label()));
            }
            requireSameMeaning(data, headers);
            return Imported.unchanged(data.bytes());
        }
        return selected == data.format() ? inSameFormat(data, headers) : converted(data, headers);
    }

    /// Rejects bytes whose schema id the topic's registry has for another schema, or could still
    /// assign to one.
    private void requireSameMeaning(Exported data, Header[] headers) {
        if (data.schemaId() == null || data.checksum() == null || !encoder.hasRegistry()) {
            return;
        }
        var decoded = decode(data.format(), data.bytes(), headers);
        if (decoded instanceof Decoded.Failed(SchemaLookupException unknown, _)) {
            throw unknown;
        }
        if (!(decoded instanceof Decoded.Value original && isSameSchema(data, original))) {
            throw new CodecException(
                    "The registry lacks the schema id %s, or has it for another schema, so consumers would misread the %s. Copy the schemas with 'moldau schemas import', set --%s-format %s to encode it with the topic's schema, or name the consumers' registry with --schema-registry."
                            .formatted(data.schemaId(), part, part, data.format().label()));
        }
    }

    private Imported withEditedBytes(Exported data, ExportChecksum checksum, Header[] headers) {
        if (!checksum.matchesDecoded(data.decoded())
                && !(decode(data.format(), data.bytes(), headers) instanceof Decoded.Value value
                        && Edits.isSame(value.value(), data.decoded()))) {
            throw new CodecException(
                    "Both the bytes and %sDecoded were edited. Remove one of them."
                            .formatted(part));
        }
        return withSelectedFormat(data.bytes(), headers);
    }

    /// Without a checksum, an edit is noticed only if the bytes can be decoded here.
    private boolean isEdited(Exported data, Header[] headers) {
        if (data.checksum() != null) {
            return !data.checksum().matchesDecoded(data.decoded());
        }
        var decoded =
                isRegistryDown && data.format().hasSchema()
                        ? null
                        : decode(data.format(), data.bytes(), headers);
        isRegistryDown |= decoded instanceof Decoded.Failed(RegistryUnavailableException _, _);
        return decoded instanceof Decoded.Value value
                && value.format() == data.format()
                && !Edits.isSame(value.value(), data.decoded());
    }

    private Imported converted(Exported data, Header[] headers) {
        if (data.format() == DataFormat.HEX || data.format() == DataFormat.BASE64) {
            return ofSpelledBytes(data, headers);
        }
        if (data.format() == DataFormat.TEXT && data.decoded() instanceof String text) {
            return Imported.ofText(encoder, encoder.encodeText(text));
        }
        if (!data.isGuess()) {
            requireOneConvertedType(data.typeName());
            requireFaithful(data, headers);
            return Imported.encoded(encoder.encodeValue(data.decoded()));
        }
        if (data.checksum() != null
                && !isEdited(data, headers)
                && selected != DataFormat.TEXT // Any small number is also text.
                && selected != DataFormat.HEX
                && selected != DataFormat.BASE64
                && decode(selected, data.bytes(), headers) instanceof Decoded.Value) {
            return Imported.unchanged(data.bytes());
        }
        throw new CodecException(
                "%sDecoded was decoded as %s, which is a guess, and is not encoded as %s. Omit --%s-format to send the bytes, or export with it."
                        .formatted(part, data.format().label(), selected.label(), part));
    }

    /// The decoded form only spells bytes, which must have the selected format.
    private Imported ofSpelledBytes(Exported data, Header[] headers) {
        if (!(data.decoded() instanceof String text)) {
            throw new CodecException(
                    "%sDecoded must be a string in %s.".formatted(part, data.format().label()));
        }
        return withSelectedFormat(SimpleFormats.encode(data.format(), text), headers);
    }

    private Imported withSelectedFormat(byte @Nullable [] bytes, Header[] headers) {
        if (encoder.hasFormat()
                && decode(selected, bytes, headers) instanceof Decoded.Failed failed) {
            throw failed.cause();
        }
        return Imported.unchanged(bytes);
    }

    /// All converted data gets one type, which would merge the types of a file.
    private void requireOneConvertedType(@Nullable String type) {
        if (type == null || !selected.hasSchema()) {
            return;
        }
        if (convertedType != null && !convertedType.equals(type)) {
            throw new CodecException(
                    "It has the type %s, and an earlier record %s. Import the records of each type separately, or remove %sType to give them one type."
                            .formatted(
                                    CodecException.quote(type),
                                    CodecException.quote(convertedType),
                                    part));
        }
        convertedType = type;
    }

    /// Rejects a decoded form that differs from its bytes in a way that no user has intended, if
    /// the bytes mean here what they meant in the export.
    private void requireFaithful(Exported data, Header[] headers) {
        var bytes = data.bytes();
        var checksum = data.checksum();
        // Without a checksum, only a replacement character suggests a difference.
        boolean isSuspect = checksum != null || Json.of(data.decoded()).indexOf('\ufffd') >= 0;
        if (bytes == null || !isSuspect || (isRegistryDown && data.format().hasSchema())) {
            return;
        }
        var decoded = decode(data.format(), bytes, headers);
        isRegistryDown |= decoded instanceof Decoded.Failed(RegistryUnavailableException _, _);
        if (decoded instanceof Decoded.Value original
                && (checksum == null || checksum.matchesDecoded(original.value()))) {
            if (checksum != null) {
                Edits.requireExactNumbers(original.value(), data.decoded());
            }
            if (data.format().hasSchema()) {
                decoder(data.format())
                        .unframe(ByteBuffer.wrap(bytes), headers)
                        .requireLossless(CONFIRMATION);
            }
        }
    }

    private Imported inSameFormat(Exported data, Header[] headers) {
        var bytes = data.bytes();
        var decoded = decode(selected, bytes, headers);
        if (decoded instanceof Decoded.Failed(SchemaLookupException unknown, _)) {
            throw unknown;
        }
        if (bytes == null
                || !(decoded instanceof Decoded.Value original)
                || !isSameSchema(data, original)) {
            requireOneUntypedSource(data);
            requireFaithful(data, headers);
            return Imported.encoded(encoder.encodeValue(data.decoded(), data.typeName()));
        }
        if (Edits.isSame(original.value(), data.decoded())) {
            return Imported.unchanged(bytes);
        }
        var edited = Edits.apply(original.value(), data.decoded());
        if (!selected.hasSchema()) {
            return Imported.unchanged(
                    SimpleFormats.inFormOf(bytes, selected, encoder.encodeValue(edited)));
        }
        var framed = decoder(selected).unframe(ByteBuffer.wrap(bytes), headers);
        framed.requireLossless(CONFIRMATION);
        var payload = Objects.requireNonNull(framed.type()).encode(edited);
        int prefixBytes = bytes.length - framed.payload().remaining();
        return Imported.unchanged(
                ByteBuffer.allocate(prefixBytes + payload.length)
                        .put(bytes, 0, prefixBytes)
                        .put(payload)
                        .array());
    }

    /// Whether the bytes mean here what they meant when they were exported.
    private boolean isSameSchema(Exported data, Decoded.Value original) {
        return (data.checksum() == null || data.checksum().matchesDecoded(original.value()))
                && (data.typeName() == null || data.typeName().equals(original.typeName()))
                && (data.schemaId() == null || data.schemaId().equals(original.schemaId()))
                && encoder.accepts(original.schemaId(), original.typeName());
    }

    /// Data that names no type gets the topic's. That would merge the types of a file.
    private void requireOneUntypedSource(Exported data) {
        if (data.typeName() != null || data.checksum() != null || !selected.hasSchema()) {
            return;
        }
        var bytes = data.bytes();
        var source =
                data.schemaId()
                        + (selected == DataFormat.PROTOBUF
                                        && data.schemaId() != null
                                        && bytes != null
                                ? WireFormat.messageIndexes(bytes)
                                : "");
        if (untypedSource != null && !untypedSource.equals(source)) {
            throw new CodecException(
                    "It has another schema or message type than an earlier record, and the file does not name the types. Export it again with this version, or import the records of each type separately.");
        }
        untypedSource = source;
    }

    private @Nullable Decoded decode(DataFormat format, byte @Nullable [] bytes, Header[] headers) {
        return bytes == null ? null : decoder(format).decode(ByteBuffer.wrap(bytes), headers);
    }

    private Decoder decoder(DataFormat format) {
        return decoders.computeIfAbsent(format, encoder::decoder);
    }
}
