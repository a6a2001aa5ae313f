package io.moldau.broker.records.codec;

import static io.moldau.broker.admin.model.RecordModel.DataFormat.AUTO;
import static io.moldau.broker.admin.model.RecordModel.DataFormat.AVRO;
import static io.moldau.broker.admin.model.RecordModel.DataFormat.BASE64;
import static io.moldau.broker.admin.model.RecordModel.DataFormat.HEX;
import static io.moldau.broker.admin.model.RecordModel.DataFormat.INT32;
import static io.moldau.broker.admin.model.RecordModel.DataFormat.INT64;
import static io.moldau.broker.admin.model.RecordModel.DataFormat.JSON;
import static io.moldau.broker.admin.model.RecordModel.DataFormat.PROTOBUF;
import static io.moldau.broker.admin.model.RecordModel.DataFormat.TEXT;
import static io.moldau.broker.admin.model.RecordModel.DataFormat.UUID;
import static io.moldau.broker.records.TestRecords.int64;
import static io.moldau.broker.records.TestRecords.utf8;
import static io.moldau.broker.records.TestTopic.framed;
import static io.moldau.broker.records.TestTopic.ofEarlierVersion;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.admin.model.SchemaModel.PartSubjects;
import io.moldau.broker.admin.model.SchemaModel.TopicSubjects;
import io.moldau.broker.records.TestTopic;
import io.moldau.broker.records.registry.CachingRegistryClient;
import io.moldau.broker.records.registry.TopicRegistry;
import io.moldau.broker.records.registry.TopicSchemas;
import io.moldau.broker.records.registry.TopicSchemas.Permissions;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.testing.StandInRegistry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class ImporterTest {
    private static final byte[] PLACED = framed(1, new byte[] {2});
    private static final byte[] CANCELLED = framed(2, new byte[] {4});

    private static StandInRegistry server;
    private static CachingRegistryClient registry;
    private static TestTopic events;

    @BeforeAll
    static void start() throws IOException {
        server = new StandInRegistry(null);
        server.register("events-value", 1, type("Placed"));
        server.register("events-value", 2, type("Cancelled"));
        server.register(":.b:moved-value", 2, type("Refunded"));
        server.register(":.b:moved-value", 1, type("Cancelled"));
        server.register("moved-Placed", 8, type("Placed"));
        server.register(
                ":.p:proto-value",
                3,
                "PROTOBUF",
                "syntax = 'proto3'; message Placed { int64 id = 1; } message Cancelled { int64 id = 1; }",
                "[]");
        server.register(
                ":.q:single-value",
                4,
                "PROTOBUF",
                "syntax = 'proto3'; message Placed { int64 id = 1; }",
                "[]");
        server.register(
                "events-Placed", 20, type("Placed").replace("\"long\"", "\"long\",\"doc\":\"2\""));
        server.register(
                "latin-value",
                21,
                "PROTOBUF",
                "syntax = 'proto2'; message M { optional int64 id = 1; optional string city = 2; }",
                "[]");
        registry = TestTopic.clientOf(server);
        events = new TestTopic("events", registry);
    }

    @AfterAll
    static void stop() {
        registry.close();
        server.close();
    }

    @Test
    void textIsNotSentPlainIfTheRegistryLacksASubjectThatTheClusterHas() {
        var subjects = new PartSubjects(List.of("lost-value"), List.of("lost-value"));
        var known = Optional.of(new TopicSubjects(subjects, subjects, "", Map.of()));
        var schemas =
                new TopicSchemas(
                        new TopicRegistry(registry, "lost", true, () -> known),
                        RecordPart.VALUE,
                        () -> true,
                        Permissions.ALL);
        var encoder = Encoder.ofTopic(RecordPart.VALUE, schemas, new Encoder.Advice("", ""));

        assertThatThrownBy(encoder::forText)
                .hasMessageContaining("Cannot read the subject 'lost-value'");
    }

    private static String type(String name) {
        return "{\"type\":\"record\",\"name\":\"%s\",\"fields\":[{\"name\":\"id\",\"type\":\"long\"}]}"
                .formatted(name);
    }

    @Test
    void recordGetsTheSchemaOfItsTypeWhereItsIdMeansAnother() throws IOException {
        var json = events.exportJson(AVRO, List.of(PLACED, CANCELLED));

        assertThat(new TestTopic("moved", registry).importJson(AVRO, json))
                .containsExactly(framed(8, new byte[] {2}), framed(1, new byte[] {4}));
    }

    @Test
    void refusesASelectedSchemaOfAnotherType() throws IOException {
        var json = events.exportJson(AVRO, List.of(CANCELLED));

        assertThatThrownBy(() -> events.importJson(events.encoder(AVRO, 1), json))
                .hasMessageContaining("type 'Cancelled', but the selected one is 'Placed'");
    }

    @Test
    void earlierExportChangesItsSchemaOnlyIfItHasOneType() throws IOException {
        var proto = new TestTopic("proto", registry);
        var single = new TestTopic("single", registry);
        var placed = framed(3, new byte[] {0, 8, 1});
        var one = ofEarlierVersion(proto.exportJson(PROTOBUF, List.of(placed)));
        var two =
                ofEarlierVersion(
                        proto.exportJson(
                                PROTOBUF, List.of(placed, framed(3, new byte[] {2, 2, 8, 1}))));
        var avro = ofEarlierVersion(events.exportJson(AVRO, List.of(PLACED, CANCELLED)));

        assertThat(single.importJson(PROTOBUF, one))
                .containsExactly(framed(4, new byte[] {0, 8, 1}));
        assertThatThrownBy(() -> single.importJson(PROTOBUF, two))
                .hasMessageContaining("does not name the types");
        assertThatThrownBy(() ->
                        events.importJson(
                                events.encoder(AVRO, 1),
                                avro + avro.replace("SchemaId\":1", "SchemaId\":5")))
                .hasMessageContaining("does not name the types");
    }

    @Test
    void editIsNeitherIgnoredNorEncodedWithoutAFormat() throws IOException {
        var json = events.exportJson(AUTO, List.of(PLACED)).replace("\"id\":1", "\"id\":5");
        var csv = events.exportCsv(AUTO, List.of(PLACED)).replace("\"\":1", "\"\":5");

        assertThatThrownBy(() -> events.importJson(AUTO, json))
                .hasMessageContaining("Set --value-format avro");
        assertThatThrownBy(() -> events.importJson(AUTO, ofEarlierVersion(json)))
                .hasMessageContaining("Set --value-format avro");
        assertThatThrownBy(() -> events.importCsv(AUTO, csv))
                .hasMessageContaining("valueDecoded was changed");
    }

    @Test
    void editedRecordKeepsTheHeaderThatNamesItsSchema() throws IOException {
        var header =
                new RecordHeader(
                        "__value_schema_id",
                        ByteBuffer.allocate(17).put((byte) 1).putLong(0).putLong(2).array());
        var json =
                events.exportJson(AVRO, List.of(new byte[] {4}), header)
                        .replace("\"id\":2", "\"id\":3");

        var record = events.importJson(events.encoder(AVRO, null), json).getFirst();

        assertThat(record.value()).containsExactly(6);
        assertThat(record.headers()).containsExactly(header);
    }

    @Test
    void editOfTheTextIsSentAndTwoEditsAreRefused() throws IOException {
        var json = events.exportJson(JSON, List.of(utf8("[1, 2]"))).replace("[1, 2]", "[1, 3]");

        assertThat(events.importJson(JSON, json)).containsExactly(utf8("[1, 3]"));
        assertThatThrownBy(() -> events.importJson(JSON, json.replace("[1,2]", "[4]")))
                .hasMessageContaining("Both the bytes and valueDecoded");
    }

    @Test
    void otherOrderAndSpellingAreNoEdit() throws IOException {
        var value = utf8("{\"a\": 12.50, \"b\": 1e2}");
        var json =
                events.exportJson(JSON, List.of(value))
                        .replace("{\"a\":12.50,\"b\":1e2}", "{\"b\":100,\"a\":12.5}");

        assertThat(events.importJson(AUTO, json)).containsExactly(value);
        assertThat(events.importJson(JSON, json)).containsExactly(value);
    }

    @Test
    void refusesANumberThatAToolHasRounded() throws IOException {
        var json =
                events.exportJson(INT64, List.of(int64((1L << 60) + 1)))
                        .replace("1152921504606846977", "1152921504606847000");

        assertThatThrownBy(() -> events.importJson(INT64, json))
                .hasMessageContaining("reads numbers as doubles");
    }

    @Test
    void refusesARoundedNumberInAListWhoseElementsHaveMoved() throws IOException {
        var json = events.exportJson(JSON, List.of(utf8("[ 7, {\"id\": 1152921504606846977} ]")));
        var shown = "[7,{\"id\":1152921504606846977}]";

        for (var edited :
                List.of("[{\"id\":1152921504606847000}]", "[{\"id\":1152921504606847000},7]")) {
            assertThatThrownBy(() -> events.importJson(JSON, json.replace(shown, edited)))
                    .hasMessageContaining("Field '0.id': 1152921504606846977 became");
        }
        assertThat(events.importJson(JSON, json.replace("[7,", "[")))
                .containsExactly(utf8("[{\"id\":1152921504606846977}]"));
    }

    @Test
    void refusesARoundedNumberForAnotherSchemaOrFormat() throws IOException {
        var value = events.encoder(AVRO, 1).encodeText("{\"id\": 1152921504606846977}");
        var json =
                events.exportJson(AVRO, List.of(value))
                        .replace("1152921504606846977", "1152921504606847000");

        assertThatThrownBy(() -> events.importJson(events.encoder(AVRO, 20), json))
                .hasMessageContaining("reads numbers as doubles");
        assertThatThrownBy(() -> events.importJson(JSON, json))
                .hasMessageContaining("reads numbers as doubles");
    }

    @Test
    void editDoesNotReplaceTheBytesOfAStringThatIsNotUtf8() throws IOException {
        var latin = new TestTopic("latin", registry);
        var value = framed(21, new byte[] {0, 8, 1, 18, 2, 'K', (byte) 0xf6});
        var json = latin.exportJson(PROTOBUF, List.of(value));

        assertThat(latin.importJson(PROTOBUF, json)).containsExactly(value);
        assertThatThrownBy(() -> latin.importJson(PROTOBUF, json.replace("\"id\":1", "\"id\":2")))
                .hasMessageContaining("Field 'city': Its bytes are not UTF-8");
    }

    @Test
    void copyWithoutAChecksumIsNotConvertedWithAReplacedString() throws IOException {
        var latin = new TestTopic("latin", registry);
        var value = framed(21, new byte[] {0, 8, 1, 18, 2, 'K', (byte) 0xf6});
        var json =
                latin.exportJson(PROTOBUF, List.of(value))
                        .replaceFirst(",\"valueChecksum\":\"[^\"]*\"", "");

        assertThatThrownBy(() -> latin.importJson(JSON, json))
                .hasMessageContaining("Field 'city': Its bytes are not UTF-8");
    }

    @Test
    void conversionDoesNotMergeTypes() throws IOException {
        var single = new TestTopic("single", registry);

        assertThat(single.importJson(PROTOBUF, events.exportJson(AVRO, List.of(PLACED, PLACED))))
                .hasSize(2);
        assertThatThrownBy(() ->
                        single.importJson(
                                PROTOBUF, events.exportJson(AVRO, List.of(PLACED, CANCELLED))))
                .hasMessageContaining("type 'Cancelled', and an earlier record 'Placed'");
    }

    @Test
    void textThatIsJsonIsNotQuoted() throws IOException {
        var value = utf8("{\"id\": 1}");
        var json = events.exportJson(TEXT, List.of(value));

        assertThat(events.importJson(JSON, json)).containsExactly(value);
        assertThat(events.importJson(events.encoder(AVRO, 1), json).getFirst().value())
                .isEqualTo(PLACED);
    }

    @Test
    void spellingOfBytesIsNotReadInAnotherFormat() throws IOException {
        var json = events.exportJson(HEX, List.of(int64(16)));

        assertThat(events.importJson(INT64, json)).containsExactly(int64(16));
        assertThat(events.importJson(BASE64, json)).containsExactly(int64(16));
        assertThatThrownBy(() -> events.importJson(INT32, json))
                .hasMessageContaining("needs 4 bytes");
    }

    @Test
    void recordThatIsEditedAsJsonKeepsTheHeaderThatNamesItsSchema() throws IOException {
        var header = new RecordHeader("__value_schema_id", framed(9, new byte[0]));
        var json = events.exportJson(JSON, List.of(utf8("[ 1 ]")), header).replace("[1]", "[2]");

        var record = events.importJson(events.encoder(JSON, null), json).getFirst();

        assertThat(record.value()).isEqualTo(utf8("[2]"));
        assertThat(record.headers()).containsExactly(header);
    }

    @Test
    void guessIsNotEncodedInAnotherFormat() throws IOException {
        var json = events.exportJson(AUTO, List.of(int64(7)));

        assertThatThrownBy(() -> events.importJson(INT32, json))
                .hasMessageContaining("which is a guess");
    }

    @Test
    void undecodableRecordKeepsItsBytes() throws IOException {
        var json = events.exportJson(INT64, List.of(utf8("12345")));

        assertThat(events.importJson(INT64, json)).containsExactly(utf8("12345"));
        assertThatThrownBy(() -> events.importJson(INT64, ofEarlierVersion(json)))
                .hasMessageContaining("could not decode it");
    }

    @Test
    void uuidOfKafkasSerializerStaysText() throws IOException {
        var text = "00112233-4455-6677-8899-aabbccddeeff";
        var json = events.exportJson(UUID, List.of(utf8(text)));

        assertThat(events.importJson(UUID, json)).containsExactly(utf8(text));
        assertThat(events.importJson(UUID, json.replace("Decoded\":\"00", "Decoded\":\"11")))
                .containsExactly(utf8("11" + text.substring(2)));
    }

    /// The next version must find the same checksum for this version's files.
    @Test
    void checksumIsStable() throws IOException {
        assertThat(events.exportJson(JSON, List.of(utf8("{\"b\":[1.50,null,true],\"a\":\"x\"}"))))
                .contains("\"valueChecksum\":\"crc:57c20bac:cbdaf28d\"");
    }
}
