package io.moldau.broker.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.schema.PayloadCheck;
import io.moldau.broker.records.schema.PayloadChecks;
import io.moldau.broker.records.schema.SchemaSource;
import io.moldau.broker.records.value.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.io.Decoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.util.Utf8;
import org.apache.kafka.common.utils.internals.ByteUtils;

/// A check accepts what the format's library writes, and the library reads what the check accepts.
class PayloadCheckPropertyTest {
    private static final int TRIES = 60;
    private static final int RECORDS = 4;
    private static final int MUTANTS = 40;
    private static final byte[] EDGES = {0, 1, 2, 3, 4, 0x7f, -0x80, -0x40, -0x13, -0x0c, -1};

    private interface LibraryReader {
        void read(byte[] payload) throws IOException;
    }

    @Property(tries = TRIES, seed = "1", shrinking = ShrinkingMode.OFF)
    void agreesWithAvro(@ForAll long seed) throws IOException {
        var random = new Random(seed);
        var type = new RandomAvroType("Order", random);
        var schema = new Schema.Parser().parse(type.schema());

        compare(DataFormat.AVRO, type, payload -> readAvro(schema, payload), random);
    }

    @Property(tries = TRIES, seed = "1", shrinking = ShrinkingMode.OFF)
    void agreesWithProtobuf(@ForAll long seed) throws Exception {
        var random = new Random(seed);
        var type = (RandomProtobufType) RandomProtobufType.ofOneFile(random).get(random.nextInt(3));

        compare(DataFormat.PROTOBUF, type, payload -> readProtobuf(type.type(), payload), random);
    }

    private static void compare(
            DataFormat format, RandomType type, LibraryReader library, Random random)
            throws IOException {
        var check =
                PayloadChecks.compile(
                        new SchemaSource(format, type.schema(), new LinkedHashMap<>()));
        for (int i = 0; i < RECORDS; i++) {
            var payload = type.next().payload();
            assertThat(accepts(check, payload)).as(type.schema()).isTrue();
            for (int j = 0; j < MUTANTS; j++) {
                var mutant =
                        mutate(random.nextInt(4) == 0 ? mutate(payload, random) : payload, random);
                if (accepts(check, mutant)) {
                    assertThatCode(() -> library.read(mutant))
                            .as(() -> HexFormat.of().formatHex(mutant) + " " + type.schema())
                            .doesNotThrowAnyException();
                }
            }
        }
    }

    /// The payload lies between other bytes, as in a batch.
    private static boolean accepts(PayloadCheck check, byte[] payload) {
        var buffer = ByteBuffer.allocate(payload.length + 16).position(3).put(payload);
        buffer.flip().position(3);
        boolean isValid = check.check(buffer, buffer) == null;
        assertThat(Bytes.toArray(buffer)).isEqualTo(payload);
        return isValid;
    }

    private static byte[] mutate(byte[] payload, Random random) {
        int at = random.nextInt(payload.length + 1);
        int next = Math.min(at + 1, payload.length);
        var out = new ByteArrayOutputStream();
        out.write(payload, 0, at);
        int rest =
                switch (random.nextInt(6)) {
                    case 0 -> payload.length;
                    case 1 -> next;
                    case 2 -> random.nextInt(payload.length + 1);
                    case 3 -> {
                        out.write(at == next ? 0 : payload[at] ^ 1 << random.nextInt(8));
                        yield next;
                    }
                    default -> {
                        out.write(EDGES[random.nextInt(EDGES.length)]);
                        yield random.nextBoolean() ? at : next;
                    }
                };
        out.writeBytes(Arrays.copyOfRange(payload, rest, payload.length));
        return out.toByteArray();
    }

    private static void readAvro(Schema schema, byte[] payload) throws IOException {
        var data = new GenericData().setFastReaderEnabled(false);
        var reader =
                new GenericDatumReader<>(schema, schema, data) {
                    @Override
                    protected Object readString(Object old, Schema expected, Decoder in)
                            throws IOException {
                        var text = (Utf8) super.readString(null, expected, in);
                        var bytes = ByteBuffer.wrap(text.getBytes(), 0, text.getByteLength());
                        assertThat(Bytes.isUtf8(bytes)).isTrue();
                        return text;
                    }
                };
        var in = DecoderFactory.get().binaryDecoder(payload, null);
        reader.read(null, in);
        assertThat(in.isEnd()).isTrue();

        // A consumer whose schema lacks a field skips it by the sizes of its blocks.
        var skipping = DecoderFactory.get().binaryDecoder(payload, null);
        GenericDatumReader.skip(schema, skipping);
        assertThat(skipping.isEnd()).isTrue();
    }

    private static void readProtobuf(Descriptor written, byte[] payload) throws IOException {
        var in = ByteBuffer.wrap(payload);
        int count = ByteUtils.readVarint(in);
        var type =
                written.getFile().getMessageTypes().get(count == 0 ? 0 : ByteUtils.readVarint(in));
        assertThat(count).as("no type has a nested message").isLessThan(2);
        var _ = DynamicMessage.parseFrom(type, Bytes.toArray(in));
    }
}
