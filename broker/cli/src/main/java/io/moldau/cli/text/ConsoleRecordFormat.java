package io.moldau.cli.text;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Writes a record as the default formatter of `kafka-console-consumer` does.
public final class ConsoleRecordFormat {
    private interface Field {
        void write(ConsumerRecord<byte[], byte[]> record, OutputStream out, OutputStream literals)
                throws IOException;
    }

    /// Writes a key, a value or the value of a header.
    private interface Payload {
        void write(ConsumerRecord<byte[], byte[]> record, byte @Nullable [] data, OutputStream out)
                throws IOException;
    }

    private final Map<String, String> properties;
    private final List<Field> fields = new ArrayList<>();
    private final byte[] fieldSeparator;
    private final byte[] lineSeparator;

    /// @param properties the values of `--formatter-property`
    /// @throws IllegalArgumentException a deserializer cannot be loaded
    public ConsoleRecordFormat(Map<String, String> properties) {
        this.properties = Map.copyOf(properties);
        fieldSeparator = bytes(properties.getOrDefault("key.separator", "\t"));
        lineSeparator = bytes(properties.getOrDefault("line.separator", "\n"));
        addText("print.timestamp", ConsoleRecordFormat::timestamp);
        addText("print.partition", record -> "Partition:" + record.partition());
        addText("print.offset", record -> "Offset:" + record.offset());
        addText("print.delivery", record -> "Delivery:" + optional(record.deliveryCount()));
        addText("print.epoch", record -> "Epoch:" + optional(record.leaderEpoch()));
        if (isTrue("print.headers")) {
            fields.add(headers());
        }
        if (isTrue("print.key")) {
            var key = payload("key");
            fields.add((record, out, _) -> key.write(record, record.key(), out));
        }
        if (!properties.containsKey("print.value") || isTrue("print.value")) {
            var value = payload("value");
            fields.add((record, out, _) -> value.write(record, record.value(), out));
        }
    }

    /// @param literals receives the separators
    public void write(
            ConsumerRecord<byte[], byte[]> record, OutputStream out, OutputStream literals)
            throws IOException {
        for (int i = 0; i < fields.size(); i++) {
            fields.get(i).write(record, out, literals);
            literals.write(i < fields.size() - 1 ? fieldSeparator : lineSeparator);
        }
    }

    private void addText(String property, Function<ConsumerRecord<byte[], byte[]>, String> text) {
        if (isTrue(property)) {
            fields.add((record, out, _) -> out.write(bytes(text.apply(record))));
        }
    }

    private static String timestamp(ConsumerRecord<?, ?> record) {
        return record.timestampType() == TimestampType.NO_TIMESTAMP_TYPE
                ? "NO_TIMESTAMP"
                : record.timestampType() + ":" + record.timestamp();
    }

    private static String optional(Optional<?> value) {
        return value.map(Object::toString).orElse("NOT_PRESENT");
    }

    private Field headers() {
        var separator = bytes(properties.getOrDefault("headers.separator", ","));
        var value = payload("headers");
        return (record, out, literals) -> {
            var headers = record.headers().toArray();
            if (headers.length == 0) {
                out.write(bytes("NO_HEADERS"));
            }
            for (int i = 0; i < headers.length; i++) {
                if (i > 0) {
                    literals.write(separator);
                }
                out.write(bytes(headers[i].key() + ":"));
                value.write(record, headers[i].value(), out);
            }
        };
    }

    private Payload payload(String part) {
        var nullLiteral = bytes(properties.getOrDefault("null.literal", "null"));
        var className = properties.get(part + ".deserializer");
        if (className == null) {
            return (_, data, out) -> out.write(data == null ? nullLiteral : data);
        }
        var deserializer = deserializer(className, part);
        return (record, data, out) ->
                out.write(
                        data == null
                                ? nullLiteral
                                : bytes(
                                        String.valueOf(
                                                deserializer.deserialize(
                                                        record.topic(), record.headers(), data))));
    }

    private Deserializer<?> deserializer(String className, String part) {
        try {
            Deserializer<?> deserializer = Utils.newInstance(className, Deserializer.class);
            deserializer.configure(
                    Utils.entriesWithPrefix(properties, part + ".deserializer."),
                    part.equals("key"));
            return deserializer;
        } catch (ClassNotFoundException missing) {
            throw new IllegalArgumentException(
                    "The deserializer %s is not on the class path".formatted(className), missing);
        }
    }

    private boolean isTrue(String property) {
        return Boolean.parseBoolean(properties.get(property));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
