package io.moldau.broker.records.schema;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.value.Bytes;
import io.moldau.broker.records.value.CodecException;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.EncoderFactory;
import org.jspecify.annotations.Nullable;

/// Avro's binary encoding. As in Confluent's serializer, a payload whose whole schema is `bytes`
/// has no length.
record AvroSchema(org.apache.avro.Schema schema) implements SingleTypeSchema {
    static Schema parse(SchemaSource source) {
        var parser = new AvroParser(() -> {});
        try {
            source.references().values().stream().distinct().forEach(parser::parse);
            return new AvroSchema(parser.parse(source.text()));
        } catch (RuntimeException | StackOverflowError invalid) {
            throw CodecException.of("The Avro schema is invalid", invalid);
        }
    }

    @Override
    public DataFormat format() {
        return DataFormat.AVRO;
    }

    @Override
    public String name() {
        // The full name of a union lists its branches, which a later version may extend.
        return schema.isUnion() ? "union" : schema.getFullName();
    }

    @Override
    public PayloadCheck compileCheck() {
        return new AvroPayloadCheck(schema, name());
    }

    private boolean isBytes() {
        return schema.getType() == org.apache.avro.Schema.Type.BYTES;
    }

    @Override
    public @Nullable Object decode(ByteBuffer payload) {
        try {
            return isBytes()
                    ? AvroLogicalTypes.ofBytes(schema, Bytes.toArray(payload))
                    : new AvroReader(Bytes.toArray(payload)).readAll(schema);
        } catch (EOFException _) {
            throw new CodecException(
                    "The Avro data ends early: it is truncated, or has another schema.");
        } catch (CodecException described) {
            throw described;
        } catch (IOException | RuntimeException malformed) {
            throw CodecException.of("The Avro data does not match its schema", malformed);
        }
    }

    @Override
    public byte[] encode(@Nullable Object value) {
        return encode(value, AvroBytes.BASE64);
    }

    @Override
    public byte[] encode(@Nullable Object value, AvroBytes bytes) {
        try {
            var datum = new AvroDatums(bytes).convert(schema, value);
            if (isBytes()) {
                return Bytes.toArray((ByteBuffer) datum);
            }
            var out = new ByteArrayOutputStream();
            new GenericDatumWriter<>(schema)
                    .write(datum, EncoderFactory.get().directBinaryEncoder(out, null));
            return out.toByteArray();
        } catch (CodecException described) {
            throw described;
        } catch (IOException | RuntimeException | StackOverflowError invalid) {
            throw CodecException.of("The value cannot be encoded as Avro", invalid);
        }
    }
}
