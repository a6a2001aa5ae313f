package io.moldau.broker.app;

import io.moldau.broker.admin.resource.ApiTestClient;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import javax.net.SocketFactory;

/// Sends requests of the REST Proxy's API. In bodies and responses, `'` stands for `"`. Each method
/// returns the status, a space and the body.
public record RestTestClient(ApiTestClient http, String clusterId) {
    static final Map<String, String> ENABLED = Map.of("http.produce.listen", "127.0.0.1:0");

    public static RestTestClient of(BrokerNode node) {
        return of(node, SocketFactory.getDefault());
    }

    static RestTestClient of(BrokerNode node, SocketFactory sockets) {
        int port = URI.create(node.httpProduceUrl().orElseThrow()).getPort();
        return new RestTestClient(new ApiTestClient(port, Map.of(), sockets), node.clusterId());
    }

    RestTestClient as(String user) {
        return new RestTestClient(http.withPassword(user, TestNodes.PASSWORD), clusterId);
    }

    RestTestClient with(String header, String value) {
        return new RestTestClient(http.with(header, value), clusterId);
    }

    /// @param target a topic, which `/partitions/P` may follow
    public String v2(String format, String target, String body) {
        return post("/topics/" + target, "application/vnd.kafka." + format + ".v2+json", body);
    }

    String v3(String topic, String body) {
        return post(recordsPath(topic), "application/json", body);
    }

    RestTestStream stream(String topic) throws IOException {
        return new RestTestStream(this, recordsPath(topic));
    }

    String batch(String topic, String body) {
        return post("/kafka" + recordsPath(topic) + ":batch", "application/json", body);
    }

    String recordsPath(String topic) {
        return "/v3/clusters/" + clusterId + "/topics/" + topic + "/records";
    }

    String post(String path, String contentType, String body) {
        return text(
                http.with("Content-Type", contentType).send("POST", path, body.replace('\'', '"')));
    }

    String get(String path) {
        return text(http.send("GET", path, ""));
    }

    private static String text(ApiTestClient.Response response) {
        return response.status() + " " + response.body().replace('"', '\'');
    }
}
