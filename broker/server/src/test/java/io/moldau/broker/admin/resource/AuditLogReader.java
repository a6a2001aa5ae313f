package io.moldau.broker.admin.resource;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.moldau.broker.admin.model.AccessModel;
import io.moldau.broker.admin.route.ApiRoutes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reads the lines that have been added to an audit log since the previous call.
public final class AuditLogReader {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path file;
    private final List<ApiTestClient> admins;
    private int readLines;
    private int markers;

    /// @param admins one for each node that writes to the file
    public AuditLogReader(Path file, List<ApiTestClient> admins) {
        this.file = file;
        this.admins = admins;
    }

    /// A node writes its lines in order, so all earlier ones precede that of a marker request.
    public List<JsonNode> next() throws IOException {
        for (var admin : admins) {
            var marker = "marker-" + markers++ + "-end";
            // A change that succeeds without an effect, because the lines of failures are limited.
            admin.call(
                    ApiRoutes.ALTER_QUOTA,
                    new AccessModel.AlterQuotaRequest(
                            marker, null, null, Map.of(), List.of("producer_byte_rate")));
            await().atMost(Duration.ofSeconds(60))
                    .pollInterval(Duration.ofMillis(2))
                    .until(() -> Files.readString(file).contains(marker));
        }
        var text = Files.readString(file);
        var lines = new ArrayList<JsonNode>();
        for (var line :
                text.substring(0, text.lastIndexOf('\n')).lines().skip(readLines).toList()) {
            readLines++;
            var parsed = JSON.readTree(line);
            if (parsed.has("request") && !parsed.has("notice") && !line.contains("marker-")) {
                lines.add(parsed);
            }
        }
        return lines;
    }

    /// Returns the values of the fields that each line has, without quotes.
    public List<String> next(String... fields) throws IOException {
        return next().stream()
                .map(line ->
                        Stream.of(fields)
                                .filter(line::has)
                                .map(line::get)
                                .map(value ->
                                        value.isTextual()
                                                ? value.asText()
                                                : value.toString().replace("\"", ""))
                                .collect(Collectors.joining(" ")))
                .toList();
    }
}
