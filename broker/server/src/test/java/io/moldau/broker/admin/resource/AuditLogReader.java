package io.moldau.broker.admin.resource;

import static org.assertj.core.api.Assertions.assertThat;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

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

    /// A node writes its lines in order, so all earlier ones precede that of a marker request. That
    /// request must succeed, because the lines of failed requests are rate-limited.
    public List<JsonNode> next() throws IOException {
        for (var admin : admins) {
            var marker = "marker-" + markers++ + "-end";
            var response =
                    admin.send(
                            ApiRoutes.CREATE_ACL,
                            new AccessModel.AclEntry(
                                    "User:none",
                                    "*",
                                    AclOperation.READ,
                                    AclPermissionType.ALLOW,
                                    ResourceType.TOPIC,
                                    marker,
                                    PatternType.LITERAL));
            assertThat(response.status()).as(response.body()).isEqualTo(200);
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
