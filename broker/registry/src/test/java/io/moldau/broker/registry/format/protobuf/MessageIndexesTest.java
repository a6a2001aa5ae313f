package io.moldau.broker.registry.format.protobuf;

import static io.moldau.broker.registry.format.ClientLibrary.JAVA;
import static io.moldau.broker.registry.format.ClientLibrary.JAVASCRIPT;
import static io.moldau.broker.registry.format.ClientLibrary.OTHER;
import static io.moldau.broker.registry.format.TestSchemas.deadline;
import static io.moldau.broker.registry.format.protobuf.TestProtos.descriptorOf;
import static io.moldau.broker.registry.format.protobuf.TestProtos.schema;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import io.moldau.broker.registry.format.ClientLibrary;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The schema that a client gets must have each message at the index that the client writes.
class MessageIndexesTest {
    private static final String FILE =
            "syntax = 'proto3'; %s message A { %s message B {} message C {} }";
    private static final String MAP =
            "repeated %s m = 1; message %1$s { option map_entry = true; string key = 1; string value = 2; }";

    /// Has the types in the compiler's order.
    private static final String COMPILED = FILE.formatted("", MAP.formatted("MEntry"));

    private static final String WRITTEN = FILE.formatted("", "map<string, string> m = 1;");

    private static ParsedProtobufSchema sent(
            String text, ClientLibrary client, boolean normalizes) {
        return schema(schema(text).textOfClient(client, normalizes));
    }

    private static List<String> nested(ParsedProtobufSchema schema) {
        return schema.file().getMessageTypes().getFirst().getNestedTypes().stream()
                .map(Descriptor::getName)
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        // Python
        "OTHER, a.proto, false, 1",
        "OTHER, a.proto, true, 1",
        "JAVASCRIPT, a.proto, false, 0",
        "JAVASCRIPT, a.proto, true, 0",
        // With schema.format=serialized
        "JAVA, default, false, 1",
        "JAVA, default, true, 0"
    })
    void aDescriptorIsNumberedLikeTheRecordsOfItsClient(
            ClientLibrary client, String fileName, boolean normalizes, int index) {
        var schema = sent(descriptorOf(COMPILED, fileName), client, normalizes);

        assertThat(nested(schema).indexOf("B")).isEqualTo(index);
        assertThat(
                        schema.fingerprint(true, deadline())
                                .equals(schema(WRITTEN).fingerprint(true, deadline())))
                .isEqualTo(index == 0);
    }

    @ParameterizedTest
    @CsvSource({"'', MEntry", "'', mEntry", "option (undefined) = 1;, MEntry"})
    void javaCountsNoMapIfItNormalizes(String option, String entry) {
        var text = FILE.formatted(option, MAP.formatted(entry));

        assertThat(nested(sent(text, JAVA, false))).containsExactly(entry, "B", "C");
        assertThat(nested(sent(text, JAVA, true))).containsExactly("B", "C", entry);
        assertThat(sent(text, JAVA, true).canonicalText()).contains(option);
    }

    @Test
    void javaCountsNoMapAtTheTopLevelIfItNormalizes() {
        var text =
                "syntax = 'proto3'; message E { option map_entry = true; string key = 1; string value = 2; } message A {}";

        assertThat(sent(text, JAVA, true).file().findMessageTypeByName("A").getIndex()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "option (undefined) = 1;"})
    void noEqualityIgnoresTheOrderOfMessages(String option) {
        var first = schema(FILE.formatted(option, ""));
        var second = schema(FILE.formatted(option, "").replace("B {} message C", "C {} message B"));

        assertThat(first.normalizedText()).isNotEqualTo(second.normalizedText());
        assertThat(first.fingerprint(true, deadline()))
                .isNotEqualTo(second.fingerprint(true, deadline()));
    }

    @Test
    void anEntryThatNoMapStandsForKeepsItsFields() {
        var swapped =
                schema(
                        "syntax = 'proto3'; message A { repeated MEntry m = 1; message MEntry { option map_entry = true; int32 value = 2; string key = 1; } }");

        assertThat(swapped.canonicalText()).contains("int32 value = 2;", "string key = 1;");
    }

    @Test
    void aFieldMayUseTheEntryOfAnotherMap() {
        var text =
                "syntax = 'proto3'; message A { message NEntry {} map<string, A> m = 1; repeated MEntry n = 2; }";

        assertThat(nested(schema(schema(text).canonicalText())))
                .containsExactly("NEntry", "MEntry");
    }

    @Test
    void theHeadersIdentifyTheLibrary() {
        assertThat(ClientLibrary.of("java/8.3.1", "axios/1.7")).isEqualTo(JAVA);
        assertThat(ClientLibrary.of(null, "Java/17.0.2")).isEqualTo(JAVA);
        assertThat(ClientLibrary.of("javascript/1.8.0", null)).isEqualTo(JAVASCRIPT);
        assertThat(ClientLibrary.of(null, "axios/1.7")).isEqualTo(JAVASCRIPT);
        assertThat(ClientLibrary.of("python/2.14.0", null)).isEqualTo(OTHER);
        assertThat(ClientLibrary.of(null, "Java-http-client/25")).isEqualTo(OTHER);
        assertThat(ClientLibrary.of(null, null)).isEqualTo(OTHER);
    }
}
