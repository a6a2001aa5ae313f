package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.resource.ApiTestClient;
import io.moldau.broker.records.value.JsonValues;
import io.moldau.broker.text.Json;
import java.net.URI;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.SocketFactory;

/// Sends requests of Confluent's API. In bodies and responses, `'` stands for `"`.
public record RegistryTestClient(ApiTestClient http) {
    static final Map<String, String> ENABLED = Map.of("schema.registry.listen", "127.0.0.1:0");

    public static RegistryTestClient of(BrokerNode node) {
        return new RegistryTestClient(
                new ApiTestClient(
                        URI.create(node.schemaRegistryUrl().orElseThrow()).getPort(),
                        Map.of(),
                        SocketFactory.getDefault()));
    }

    /// Returns an Avro record with these fields, which have a default if they end in `?`.
    public static String record(String... fields) {
        return Stream.of(fields)
                .map(field ->
                        "{'name':'%s','type':'int'%s}"
                                .formatted(
                                        field.replace("?", ""),
                                        field.endsWith("?") ? ",'default':0" : ""))
                .collect(
                        Collectors.joining(
                                ",", "{'type':'record','name':'Order','fields':[", "]}"));
    }

    /// @param more further members, each after a comma
    public static String body(String schema, String more) {
        return "{\"schema\":%s%s}".formatted(Json.of(schema.replace('\'', '"')), more);
    }

    /// Returns the body that associates the resource `id-TOPIC` of the namespace `site`.
    static String association(String topic, String members) {
        return "{'resourceName':'%s','resourceNamespace':'site','resourceId':'id-%s','associations':[{%s}]}"
                .formatted(topic, topic, members);
    }

    RegistryTestClient as(String user) {
        return new RegistryTestClient(http.withPassword(user, TestNodes.PASSWORD));
    }

    RegistryTestClient with(String header, String value) {
        return new RegistryTestClient(http.with(header, value));
    }

    /// Returns the body of a success, or the code and the message of an error.
    public String send(String line, String body) {
        var parts = line.split(" ", 2);
        var response = http.send(parts[0], parts[1], body.replace('\'', '"'));
        if (response.status() == 200 || response.status() == 204) {
            return response.body().replace("\\\"", "'").replace('"', '\'');
        }
        var error = (Map<?, ?>) JsonValues.parse(response.body());
        assertThat(error.get("error_code").toString())
                .startsWith(Integer.toString(response.status()));
        return error.get("error_code") + " " + error.get("message");
    }

    public String send(String line) {
        return send(line, "");
    }

    public String register(String subject, String schema) {
        return send("POST /subjects/%s/versions".formatted(subject), body(schema, ""));
    }

    /// Returns the ID.
    public int add(String subject, String schema, String more) {
        var response = send("POST /subjects/%s/versions".formatted(subject), body(schema, more));
        assertThat(response).matches("\\{'id':[0-9]+}");
        return Integer.parseInt(response.replaceAll("\\D", ""));
    }
}
