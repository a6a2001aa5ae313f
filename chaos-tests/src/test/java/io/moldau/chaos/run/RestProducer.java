package io.moldau.chaos.run;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.regex.Pattern;

/// Produces JSON to the HTTP produce port of one node.
public final class RestProducer implements AutoCloseable {
    public static final String SETTING = "http.produce.listen=127.0.0.1:0";

    private static final Pattern URL = Pattern.compile("HTTP produce port available url=(\\S+)");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String url;

    /// @param node has the [#SETTING]
    public RestProducer(BrokerProcess node) {
        this.url = urlOf(node);
    }

    public static String urlOf(BrokerProcess node) {
        return await().atMost(Duration.ofMinutes(1))
                .until(() -> URL.matcher(node.logText()).results().toList(), all -> !all.isEmpty())
                .getLast()
                .group(1);
    }

    /// @param records JSON objects, separated by commas
    public HttpResponse<String> send(String topic, String records)
            throws IOException, InterruptedException {
        var request =
                HttpRequest.newBuilder(URI.create(url + "/topics/" + topic))
                        .header("Content-Type", "application/vnd.kafka.json.v2+json")
                        .POST(
                                HttpRequest.BodyPublishers.ofString(
                                        "{\"records\":[" + records + "]}"));
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    @Override
    public void close() {
        http.close();
    }
}
