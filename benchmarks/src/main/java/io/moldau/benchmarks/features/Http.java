package io.moldau.benchmarks.features;

import com.fasterxml.jackson.databind.JsonNode;
import io.moldau.benchmarks.compare.Cluster;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/// Sends requests to one port, and keeps the connections open. A status other than 200 is a
/// failure.
@NullMarked
record Http(URI base) {
    static Http ofAdminEndpoint(Cluster cluster) {
        return new Http(cluster.adminUri(1));
    }

    static Http ofPort(int port) {
        return new Http(URI.create("http://127.0.0.1:" + port));
    }

    byte[] get(String path) throws IOException {
        return responseOf(open(path));
    }

    JsonNode getJson(String path) throws IOException {
        return ResultStore.JSON.readTree(get(path));
    }

    byte[] post(String path, String contentType, String body) throws IOException {
        var connection = open(path);
        connection.setRequestProperty("Content-Type", contentType);
        connection.setDoOutput(true);
        connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
        return responseOf(connection);
    }

    /// Registers an Avro schema with a schema registry, and returns its id.
    int register(String subject, String schema) throws IOException {
        var response =
                post(
                        "/subjects/%s/versions".formatted(subject),
                        "application/vnd.schemaregistry.v1+json",
                        ResultStore.JSON.writeValueAsString(Map.of("schema", schema)));
        return ResultStore.JSON.readTree(response).required("id").intValue();
    }

    /// Sends requests that take the node no work.
    void probe(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            get("/livez");
        }
    }

    private HttpURLConnection open(String path) throws IOException {
        var connection = (HttpURLConnection) base.resolve(path).toURL().openConnection();
        connection.setRequestProperty("Accept", "*/*");
        return connection;
    }

    private static byte[] responseOf(HttpURLConnection connection) throws IOException {
        int status = connection.getResponseCode();
        try (var body = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            var bytes = body == null ? new byte[0] : body.readAllBytes();
            if (status != HttpURLConnection.HTTP_OK) {
                throw new IOException(
                        "%s returned %s: %.300s"
                                .formatted(
                                        connection.getURL(),
                                        status,
                                        new String(bytes, StandardCharsets.UTF_8)));
            }
            return bytes;
        }
    }
}
