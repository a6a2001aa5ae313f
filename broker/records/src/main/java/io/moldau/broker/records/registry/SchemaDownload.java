package io.moldau.broker.records.registry;

import static io.moldau.broker.records.value.CodecException.quote;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.schema.SchemaSource;
import io.moldau.broker.records.value.CodecException;
import java.net.URLEncoder;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Reads one schema and its references from a registry.
final class SchemaDownload {
    private static final int REFERENCES_MAX = 200;
    private static final int CHARS_MAX = 4 << 20;

    private final RegistryHttp http;
    private final long deadlineNanos;
    private final LinkedHashMap<String, String> references = new LinkedHashMap<>();

    /// Also has the references that are being read, which ends a cycle.
    private final Set<Object> visited = new HashSet<>();

    private long chars;

    SchemaDownload(RegistryHttp http, long deadlineNanos) {
        this.http = http;
        this.deadlineNanos = deadlineNanos;
    }

    /// Some registries omit the schema's type in this response, so only its id is used.
    int latestId(String subject) {
        if (get(versionPath(subject, "latest"), "subject " + quote(subject)).get("id")
                instanceof Long id) {
            return id.intValue();
        }
        throw new CodecException("The schema registry returned no id for the subject.");
    }

    private Map<?, ?> get(String path, String description) {
        return http.get(path, deadlineNanos)
                .orElseThrow(() ->
                        new CodecException(
                                "The schema registry has no %s.".formatted(description)));
    }

    private static String versionPath(Object subject, Object version) {
        return "subjects/%s/versions/%s".formatted(segment(subject), segment(version));
    }

    private static String segment(Object value) {
        if (value.toString().matches("\\.{0,2}")) {
            throw new CodecException(
                    "%s is not a valid subject or version.".formatted(quote(value)));
        }
        return URLEncoder.encode(value.toString(), UTF_8).replace("+", "%20");
    }

    /// @param description completes "The schema registry has no"
    SchemaSource read(String path, String description) {
        var body = readWithReferences(path, description);
        var format =
                switch (String.valueOf(body.get("schemaType"))) {
                    case "null", "AVRO" -> DataFormat.AVRO;
                    case "PROTOBUF" -> DataFormat.PROTOBUF;
                    case "JSON" -> DataFormat.JSON_SCHEMA;
                    case String other ->
                            throw new CodecException(
                                    "The schema type %s is not supported.".formatted(quote(other)));
                };
        return new SchemaSource(format, (String) body.get("schema"), references);
    }

    private Map<?, ?> readWithReferences(String path, String description) {
        var body = get(path, description);
        chars += ((String) body.get("schema")).length();
        if (chars > CHARS_MAX || visited.size() > REFERENCES_MAX) {
            throw new CodecException(
                    "The schema exceeds the limit of %s references and %s MiB."
                            .formatted(REFERENCES_MAX, CHARS_MAX >> 20));
        }
        for (var each : body.get("references") instanceof List<?> list ? list : List.of()) {
            if (each instanceof Map<?, ?> reference && visited.add(reference.get("name"))) {
                var subject = String.valueOf(reference.get("subject"));
                var version = String.valueOf(reference.get("version"));
                var referenced =
                        readWithReferences(
                                // A reference remains valid after its version has been deleted.
                                versionPath(subject, version) + "?deleted=true",
                                "version %s of the referenced subject %s"
                                        .formatted(quote(version), quote(subject)));
                references.put(
                        String.valueOf(reference.get("name")), (String) referenced.get("schema"));
            }
        }
        return body;
    }
}
