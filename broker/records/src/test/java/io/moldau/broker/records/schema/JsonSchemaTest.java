package io.moldau.broker.records.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.value.JsonValues;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class JsonSchemaTest {
    private static byte[] encode(String schema, String json) {
        var references =
                new LinkedHashMap<>(
                        Map.of("name.json", "{\"type\": \"string\", \"pattern\": \"^[a-z]+$\"}"));
        return SchemaParser.parse(
                        new SchemaSource(
                                DataFormat.JSON_SCHEMA, schema.replace('\'', '"'), references))
                .type(null)
                .encode(JsonValues.parse(json.replace('\'', '"')));
    }

    @Test
    void validatesWithReferences() {
        var schema =
                "{'$schema': 'https://json-schema.org/draft/2020-12/schema', 'properties': {'name': {'$ref': 'name.json'}}}";

        assertThat(encode(schema, "{'name': 'ada'}")).asString().isEqualTo("{\"name\":\"ada\"}");
        assertThatThrownBy(() -> encode(schema, "{'name': 'Ada'}"))
                .hasMessageContaining("violates")
                .hasMessageContaining("$.name");
    }

    @Test
    void fetchesNoReference() throws IOException {
        try (var server =
                ServerSocketChannel.open()
                        .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            server.configureBlocking(false);
            var url = "http://127.0.0.1:" + server.socket().getLocalPort() + "/other.json";

            assertThatThrownBy(() -> encode("{'$ref': '" + url + "'}", "1"))
                    .hasMessageContaining("JSON Schema");
            assertThatThrownBy(() -> encode("{'$schema': '" + url + "', 'type': 'string'}", "1"))
                    .hasMessageContaining("violates the JSON Schema");
            assertThat(server.accept()).isNull();
        }
    }

    @Test
    void endsEndlessAndExponentialReferences() {
        var levels =
                IntStream.range(0, 40)
                        .mapToObj(i ->
                                "'d%s': {'allOf': [{'$ref': '#/definitions/d%s'}, {'$ref': '#/definitions/d%s'}]}"
                                        .formatted(i, i + 1, i + 1))
                        .collect(Collectors.joining(", "));

        assertThatThrownBy(() -> encode("{'$ref': '#'}", "1"))
                .hasMessageContaining("cannot be applied");
        assertThatThrownBy(() ->
                        encode(
                                "{'$ref': '#/definitions/d0', 'definitions': {"
                                        + levels
                                        + ", 'd40': {}}}",
                                "1"))
                .hasMessageContaining("steps");
    }
}
