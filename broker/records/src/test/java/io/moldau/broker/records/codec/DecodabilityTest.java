package io.moldau.broker.records.codec;

import static io.moldau.broker.records.TestRecords.utf8;
import static io.moldau.broker.records.TestTopic.framed;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.TestRecords;
import io.moldau.broker.records.TestTopic;
import io.moldau.testing.StandInRegistry;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DecodabilityTest {
    private static final byte[] VALID = framed(1, new byte[] {2, 'a'});
    private static final byte[] TRUNCATED = framed(1, new byte[] {20, 'a'});
    private static final byte[] UNKNOWN_ID = framed(9, new byte[] {2, 'a'});

    private StandInRegistry registry;

    @BeforeEach
    void start() throws IOException {
        registry = new StandInRegistry(null);
        registry.register("orders-value", 1, "\"string\"");
    }

    @AfterEach
    void stop() {
        registry.close();
    }

    private List<String> check(String topic, DataFormat format, byte[]... values) {
        try (var client = TestTopic.clientOf(registry)) {
            return new TestTopic(topic, client)
                    .consume(format, List.of(values)).stream()
                            .map(record -> record.check().getClass().getSimpleName())
                            .toList();
        }
    }

    @Test
    void aTopicWithASubjectNeedsAKnownSchemaAndItsPayload() {
        assertThat(
                        check(
                                "orders",
                                DataFormat.AUTO,
                                VALID,
                                TRUNCATED,
                                UNKNOWN_ID,
                                utf8("{\"id\":1}"),
                                new byte[0]))
                .containsExactly("Decodes", "Fails", "Fails", "Fails", "Fails");
    }

    @Test
    void aNumberDoesNotDecodeInATopicWithASubject() {
        byte[] number = {0, 0, 0, 7};

        assertThat(check("orders", DataFormat.AUTO, number)).containsExactly("Fails");
        assertThat(check("other", DataFormat.AUTO, number)).containsExactly("Decodes");
    }

    @Test
    void noRecordFailsBecauseTheRegistryIsUnreachable() {
        registry.close();

        assertThat(check("orders", DataFormat.AUTO, VALID, TRUNCATED, utf8("plain")))
                .containsOnly("Unknown");
        assertThat(check("orders", DataFormat.AVRO, VALID)).containsOnly("Unknown");
    }

    @Test
    void theSchemaOfATopicWithoutASubjectMayBeInAnotherRegistry() {
        assertThat(check("other", DataFormat.AUTO, UNKNOWN_ID, UNKNOWN_ID, VALID, utf8("plain")))
                .containsExactly("Unknown", "Unknown", "Unknown", "Fails");
        assertThat(check("other", DataFormat.AVRO, UNKNOWN_ID)).containsExactly("Unknown");
        assertThat(TestRecords.view(0, null, VALID).check())
                .isInstanceOf(Decodability.Unknown.class);
    }

    @Test
    void aSchemaThatCannotBeParsedIsNotTheFaultOfItsRecords() {
        registry.register("orders-value", 2, "{\"type\": \"nothing\"}");

        assertThat(check("orders", DataFormat.AUTO, framed(2, new byte[] {2, 'a'})))
                .containsExactly("Unknown");
    }

    @Test
    void aTopicOfJsonObjectsNeedsJson() {
        assertThat(
                        check(
                                "other",
                                DataFormat.AUTO,
                                utf8(" { \"id\": 1}"),
                                utf8("{\"id\": "),
                                utf8("{\"id\": 3}"),
                                utf8("oops")))
                .containsExactly("Decodes", "Fails", "Decodes", "Fails");
    }

    @Test
    void textHasNoFormatUnlessOneIsSelected() {
        byte[][] lines = {utf8("{tenant}:1"), utf8("[INFO] up"), utf8("{\"cut\": ")};

        assertThat(check("other", DataFormat.AUTO, lines)).containsOnly("NoFormat");
        assertThat(check("other", DataFormat.JSON, lines)).containsOnly("Fails");
    }

    @Test
    void aValueBeyondTheLimitsOfTheDecoderMayBeValid() {
        var deep = utf8("{\"a\":".repeat(200) + "1" + "}".repeat(200));

        assertThat(check("other", DataFormat.AUTO, deep)).containsExactly("Unknown");
        assertThat(check("other", DataFormat.JSON, deep)).containsExactly("Unknown");
    }
}
