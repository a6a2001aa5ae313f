package io.moldau.broker.records.codec;

import static io.moldau.broker.records.TestRecords.int64;
import static io.moldau.broker.records.TestRecords.utf8;
import static io.moldau.broker.records.TestTopic.framed;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.TestTopic;
import io.moldau.broker.records.registry.CachingRegistryClient;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.testing.StandInRegistry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class FormatGuessTest {
    private static final String NAMED =
            "{\"type\":\"record\",\"name\":\"a.Named\",\"fields\":[{\"name\":\"id\",\"type\":\"long\"}]}";

    private static StandInRegistry server;
    private static CachingRegistryClient registry;

    @BeforeAll
    static void start() throws IOException {
        server = new StandInRegistry(null);
        server.register("own-value", 1, "\"long\"");
        server.register("own-a.Named", 2, NAMED);
        server.register("own-eu-value", 3, "\"long\"");
        server.register("own-key", 4, "\"long\"");
        registry = TestTopic.clientOf(server);
    }

    @AfterAll
    static void stop() {
        registry.close();
        server.close();
    }

    private static List<String> guess(String topic, Stream<byte[]> values) {
        return new TestTopic(topic, registry)
                .consume(DataFormat.AUTO, values.toList()).stream()
                        .map(record ->
                                switch (record.decoded(RecordPart.VALUE)) {
                                    case Decoded.Value value -> value.format().label();
                                    case Decoded.Failed _ -> "error";
                                    default -> "plain";
                                })
                        .toList();
    }

    @Test
    void longsStayLongsWhateverSchemaTheySeemToName() {
        for (var topic : List.of("other", "own")) {
            assertThat(
                            guess(
                                    topic,
                                    IntStream.range(30_000_000, 30_001_000)
                                            .mapToObj(i -> int64(i))))
                    .containsOnly("int64");
        }
    }

    @Test
    void dataOfEightBytesMayHaveTheTopicsSchema() {
        var value = framed(1, new byte[] {-128, -128, 2});

        assertThat(guess("own", Stream.of(value, value))).containsOnly("avro");
        assertThat(guess("other", Stream.of(value, value))).containsOnly("int64");
    }

    @Test
    void onlyTheSubjectsOfTheTopicAndPartAreGuessed() {
        assertThat(
                        guess(
                                "own",
                                IntStream.rangeClosed(1, 4)
                                        .mapToObj(id -> framed(id, new byte[] {2}))))
                .containsExactly("avro", "avro", "error", "error");
    }

    @Test
    void allNumbersOfATopicHaveOneFormat() {
        assertThat(
                        guess(
                                "other",
                                DoubleStream.of(0, 19.99, 1e12, 2.5)
                                        .mapToObj(number ->
                                                ByteBuffer.allocate(8).putDouble(number).array())))
                .containsOnly("float64");
        assertThat(
                        guess(
                                "other",
                                IntStream.of(5, 30_000_000, 1_633_837_924)
                                        .mapToObj(number ->
                                                ByteBuffer.allocate(4).putInt(number).array())))
                .containsOnly("int32");
    }

    @Test
    void dataOfDifferentSizesIsNoNumber() {
        assertThat(
                        guess(
                                "other",
                                Stream.of(
                                        new byte[] {0, 1}, utf8("abc"), new byte[] {-1, 1, 2, 3})))
                .containsOnly("plain");
    }
}
