package io.moldau.broker.net;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class RequestScannerTest {
    private static final int LENGTH = 3;

    private int entries;
    private int fieldBytes;

    static Stream<Arguments> versions() {
        return Stream.of(ApiKeys.values())
                .filter(ApiKeys::hasValidVersion)
                .flatMap(key ->
                        key.allVersions().stream().map(version -> Arguments.of(key, version)));
    }

    /// Exact counts up to the last field show that the scanner follows the encoding of every
    /// schema.
    @ParameterizedTest
    @MethodSource("versions")
    void countsEveryEntryAndByteOfARequest(ApiKeys key, short version) {
        var frame = ByteBuffer.allocate(1 << 16);
        for (var schema :
                List.of(
                        RequestHeaderData.SCHEMAS[key.requestHeaderVersion(version)],
                        key.messageType.requestSchemas()[version])) {
            schema.write(frame, valueOf(schema));
        }
        frame.flip();

        RequestScanner.check(frame, key, version, new RequestLimits(entries, 0, fieldBytes));

        assertThatThrownBy(() ->
                        RequestScanner.check(
                                frame, key, version, new RequestLimits(entries, 0, fieldBytes - 1)))
                .hasMessageContaining("max.request.field.bytes");
        if (entries > 0) {
            assertThatThrownBy(() ->
                            RequestScanner.check(
                                    frame,
                                    key,
                                    version,
                                    new RequestLimits(entries - 1, 0, fieldBytes)))
                    .hasMessageContaining("max.request.entries");
        }
    }

    @Test
    void limitsLongKeyedArrays() {
        var request = new CreateTopicsRequestData();
        for (int i = 0; i < 201; i++) {
            request.topics().add(new CreateTopicsRequestData.CreatableTopic().setName("same"));
        }
        var frame =
                ByteBuffer.wrap(Frames.frame(ApiKeys.CREATE_TOPICS, 7, 1, request))
                        .position(Integer.BYTES);

        assertThatThrownBy(() ->
                        RequestScanner.check(
                                frame,
                                ApiKeys.CREATE_TOPICS,
                                (short) 7,
                                new RequestLimits(1000, 200, 10_000)))
                .hasMessageContaining("max.request.keyed.entries=200");
    }

    @Test
    void limitsRepeatedKeys() {
        var request = new DeleteGroupsRequestData().setGroupsNames(Collections.nCopies(50, "same"));
        var frame =
                ByteBuffer.wrap(Frames.frame(ApiKeys.DELETE_GROUPS, 2, 1, request))
                        .position(Integer.BYTES);

        assertThatThrownBy(() ->
                        RequestScanner.check(
                                frame, ApiKeys.DELETE_GROUPS, (short) 2, RequestLimits.DEFAULTS))
                .hasMessageContaining("repeated keys");
    }

    private Object valueOf(Type type) {
        if (type.isArray()) {
            entries += LENGTH;
            return Stream.generate(() -> valueOf(type.arrayElementType().orElseThrow()))
                    .limit(LENGTH)
                    .toArray();
        }
        if (type instanceof Schema schema) {
            var struct = new Struct(schema);
            for (var field : schema.fields()) {
                struct.set(field, valueOf(field.def.type));
            }
            return struct;
        }
        if (type instanceof TaggedFields tagged) {
            var values = new TreeMap<Integer, Object>();
            tagged.fields().forEach((tag, field) -> values.put(tag, valueOf(field.type)));
            values.put(99, new RawTaggedField(99, new byte[LENGTH]));
            entries += values.size();
            fieldBytes += LENGTH;
            return values;
        }
        return scalar(type.toString());
    }

    private Object scalar(String type) {
        if (type.endsWith("STRING") || type.endsWith("BYTES")) {
            fieldBytes += LENGTH;
            return type.endsWith("STRING") ? "x".repeat(LENGTH) : ByteBuffer.allocate(LENGTH);
        }
        return switch (type) {
            case "BOOLEAN" -> true;
            case "INT8" -> (byte) 7;
            case "INT16" -> (short) 7;
            case "INT32", "UINT16" -> 7;
            case "INT64", "UINT32" -> 7L;
            case "FLOAT64" -> 7.0;
            case "UUID" -> Uuid.ONE_UUID;
            default -> MemoryRecords.readableRecords(ByteBuffer.allocate(100));
        };
    }
}
