package io.moldau.chaos.clients;

import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A single Kafka Connect worker with exactly-once support for source connectors.
final class ConnectWorker {
    private static final int CREATED = 201;

    private final String address = "http://127.0.0.1:" + AcceptanceSupport.freePort();

    /// Returns the command line that starts the worker.
    ///
    /// @param directory the directory to which the worker's configuration is written
    List<String> commandLine(String bootstrap, Path directory) throws IOException {
        var settings =
                """
                bootstrap.servers=%s
                listeners=%s
                group.id=connect
                exactly.once.source.support=enabled
                key.converter=org.apache.kafka.connect.storage.StringConverter
                value.converter=org.apache.kafka.connect.storage.StringConverter
                config.storage.topic=connect-configs
                offset.storage.topic=connect-offsets
                status.storage.topic=connect-status
                plugin.discovery=service_load
                """
                        .formatted(bootstrap, address);
        var line = new ArrayList<>(AcceptanceSupport.java("256m"));
        line.addAll(
                List.of(
                        "-cp",
                        AcceptanceSupport.client("kafka-connect-4.3.1") + "/*",
                        "org.apache.kafka.connect.cli.ConnectDistributed",
                        Files.writeString(directory.resolve("worker.properties"), settings)
                                .toString()));
        return line;
    }

    /// Creates a connector that sends the existing and future lines of a file. Retries until the
    /// worker accepts the request.
    ///
    /// The batch size is never reached, because after a full batch the source holds back the
    /// remaining lines until the file grows.
    void createFileSource(Path file, String topic) {
        var connector =
                """
                {"connector.class": "FileStreamSource", "exactly.once.support": "required",
                 "batch.size": "1000000", "file": "%s", "topic": "%s"}
                """
                        .formatted(file, topic);
        var request =
                HttpRequest.newBuilder(URI.create(address + "/connectors/lines/config"))
                        .header("Content-Type", "application/json")
                        .PUT(BodyPublishers.ofString(connector))
                        .build();
        try (var http = HttpClient.newHttpClient()) {
            await("the worker accepts the connector")
                    .atMost(Duration.ofMinutes(2))
                    .ignoreExceptions()
                    .until(() ->
                            http.send(request, BodyHandlers.discarding()).statusCode() <= CREATED);
        }
    }
}
