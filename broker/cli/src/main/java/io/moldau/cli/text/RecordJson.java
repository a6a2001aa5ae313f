package io.moldau.cli.text;

import io.moldau.broker.text.Json;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/// Formats a record as a JSON object. A key or value that is not valid UTF-8 is written as Base64
/// in `keyBase64` or `valueBase64`.
public final class RecordJson {
    private RecordJson() {}

    public static String of(ConsumerRecord<byte[], byte[]> record) {
        var object = new LinkedHashMap<String, Object>();
        object.put("topic", record.topic());
        object.put("partition", record.partition());
        object.put("offset", record.offset());
        object.put("timestamp", record.timestamp());
        put(object, "key", record.key());
        put(object, "value", record.value());
        var headers = new ArrayList<Map<String, Object>>();
        for (var header : record.headers()) {
            var headerObject = new LinkedHashMap<String, Object>();
            headerObject.put("name", header.key());
            put(headerObject, "value", header.value());
            headers.add(headerObject);
        }
        object.put("headers", headers);
        return Json.of(object);
    }

    private static void put(Map<String, Object> object, String name, byte[] bytes) {
        if (bytes == null) {
            object.put(name, null);
            return;
        }
        try {
            object.put(
                    name,
                    StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
        } catch (CharacterCodingException notText) {
            object.put(name + "Base64", Base64.getEncoder().encodeToString(bytes));
        }
    }
}
