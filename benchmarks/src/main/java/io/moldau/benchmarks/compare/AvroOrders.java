package io.moldau.benchmarks.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import java.util.UUID;
import org.apache.kafka.common.utils.internals.ByteUtils;

/// Avro records of about 1,000 B in Confluent's wire format, each with about 70 values. They are
/// the same in every run.
public final class AvroOrders {
    public static final String SCHEMA =
            """
            {"type": "record", "name": "Order", "namespace": "shop", "fields": [
              {"name": "id", "type": {"type": "string", "logicalType": "uuid"}},
              {"name": "customerId", "type": "long"},
              {"name": "placedAt", "type": {"type": "long", "logicalType": "timestamp-millis"}},
              {"name": "status", "type": {"type": "enum", "name": "Status", "symbols": ["NEW", "PAID", "SENT"]}},
              {"name": "email", "type": "string"},
              {"name": "isGift", "type": "boolean"},
              {"name": "total", "type": "double"},
              {"name": "coupon", "type": ["null", "string"], "default": null},
              {"name": "address", "type": {"type": "record", "name": "Address", "fields": [
                {"name": "name", "type": "string"}, {"name": "street", "type": "string"},
                {"name": "city", "type": "string"}, {"name": "country", "type": "string"}]}},
              {"name": "items", "type": {"type": "array", "items": {"type": "record", "name": "Item", "fields": [
                {"name": "sku", "type": "string"}, {"name": "title", "type": "string"},
                {"name": "quantity", "type": "int"}, {"name": "price", "type": "double"},
                {"name": "discount", "type": ["null", "float"], "default": null}]}}},
              {"name": "labels", "type": {"type": "map", "values": "string"}},
              {"name": "note", "type": "string"}]}
            """;

    private static final int RECORD_BYTES = 1_000;
    private static final int ITEMS = 8;
    private static final int LABELS = 4;

    private final Random random = new Random(1);
    private final byte[][] texts = RecordSender.values(RECORD_BYTES);
    private final ByteBuffer out = ByteBuffer.allocate(2 * RECORD_BYTES);

    private AvroOrders() {}

    public static byte[][] values(int schemaId) {
        var orders = new AvroOrders();
        var values = new byte[1000][];
        Arrays.setAll(values, _ -> orders.next(schemaId));
        return values;
    }

    private byte[] next(int schemaId) {
        out.clear().put((byte) 0).putInt(schemaId);
        string(new UUID(random.nextLong(), random.nextLong()).toString());
        number(random.nextInt(10_000_000));
        number(1_700_000_000_000L + random.nextInt(1_000_000_000));
        number(random.nextInt(3));
        text(24);
        out.put((byte) random.nextInt(2));
        price();
        if (isPresent()) {
            text(10);
        }
        string("Zoë Müller");
        text(28);
        text(12);
        string("DE");
        number(ITEMS);
        for (int i = 0; i < ITEMS; i++) {
            text(12);
            text(20 + random.nextInt(40));
            number(1 + random.nextInt(5));
            price();
            if (isPresent()) {
                out.putInt(Integer.reverseBytes(Float.floatToIntBits(random.nextFloat())));
            }
        }
        number(0);
        number(LABELS);
        for (int i = 0; i < LABELS; i++) {
            string("label-" + i);
            text(16);
        }
        number(0);
        text(Math.max(0, RECORD_BYTES - 2 - out.position()));
        return Arrays.copyOf(out.array(), out.position());
    }

    /// Writes the branch of a union with null.
    private boolean isPresent() {
        int branch = random.nextInt(2);
        number(branch);
        return branch == 1;
    }

    private void price() {
        out.putLong(Long.reverseBytes(Double.doubleToLongBits(random.nextInt(10_000) / 100.0)));
    }

    private void text(int length) {
        string(new String(texts[random.nextInt(texts.length)], 0, length, UTF_8));
    }

    private void string(String text) {
        var bytes = text.getBytes(UTF_8);
        number(bytes.length);
        out.put(bytes);
    }

    private void number(long value) {
        ByteUtils.writeVarlong(value, out);
    }
}
