package io.moldau.broker.records.registry;

import static io.moldau.broker.records.value.CodecException.quote;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.schema.SchemaSource;
import io.moldau.broker.records.value.CodecException;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Reads one schema and its references from a registry, or facts about it.
///
/// An id is unique only within a context. The registry selects the context by the subject that the
/// request names.
final class SchemaDownload {
    private static final int REFERENCES_MAX = 200;
    private static final int CHARS_MAX = 4 << 20;
    private static final int CONTEXTS_MAX = 20;

    private final RegistryTransport transport;
    private final long deadlineNanos;
    private final LinkedHashMap<String, String> references = new LinkedHashMap<>();

    /// Also has the references that are being read, which ends a cycle.
    private final Set<Object> visited = new HashSet<>();

    private long chars;

    SchemaDownload(RegistryTransport transport, long deadlineNanos) {
        this.transport = transport;
        this.deadlineNanos = deadlineNanos;
    }

    /// @param subject with its context, which the registry finds if the request names none
    record Version(String subject, int number, int id) {}

    /// Returns empty if there is no such subject or version. Some registries omit the schema's type
    /// in this response, so its schema is not used.
    Optional<Version> version(String subject, Object version) {
        return transport
                .get(versionPath(subject, version), deadlineNanos)
                .map(body ->
                        new Version(
                                field(body, "subject") instanceof String found ? found : subject,
                                integer(field(body, "version"), "version"),
                                integer(field(body, "id"), "schema id")));
    }

    /// Returns the subjects that serializers use in place of `TOPIC-key` or `TOPIC-value`.
    List<String> associatedWith(String subject) {
        var name = Subjects.withoutContext(subject);
        int hyphen = name.lastIndexOf('-');
        if (!name.matches("[a-zA-Z0-9._-]+-(key|value)")
                || name.equals("-" + name.substring(hyphen))) {
            return List.of(); // In the route, a hyphen means all topics.
        }
        try {
            return list(
                            "associations/resources/-/%s?associationType=%s"
                                    .formatted(
                                            segment(name.substring(0, hyphen)),
                                            name.substring(hyphen + 1)))
                    .stream()
                    .map(each -> text(field(each, "subject"), "subject"))
                    .distinct()
                    .toList();
        } catch (RegistryUnavailableException unavailable) {
            throw unavailable;
        } catch (SchemaLookupException _) {
            return List.of(); // Most registries lack the route.
        }
    }

    /// Returns true if the subject's settings make it an alias.
    boolean isAlias(String subject) {
        var config = transport.get("config/" + segment(subject), deadlineNanos).orElse(null);
        return field(config, "alias") instanceof String alias && !alias.isEmpty();
    }

    /// Returns true if the subject has a version, even a deleted one.
    boolean hasVersions(String subject) {
        return !list("subjects/%s/versions?deleted=true".formatted(segment(subject))).isEmpty();
    }

    /// Returns the versions of a subject that are not deleted, in ascending order.
    List<Integer> versionNumbers(String subject) {
        return list("subjects/%s/versions".formatted(segment(subject))).stream()
                .map(number -> integer(number, "version"))
                .toList();
    }

    /// Returns the id and the GUID of a version's schema, or nothing if there is no such version.
    List<Object> idsOf(String subject, int version) {
        var body = transport.get(versionPath(subject, version), deadlineNanos).orElse(null);
        return body == null
                ? List.of()
                : List.of(
                        integer(field(body, "id"), "schema id"),
                        UUID.fromString(text(field(body, "guid"), "GUID")));
    }

    /// Returns the subjects that have a schema, including deleted ones.
    List<String> subjects(Object id, String subject) {
        if (!(id instanceof UUID)) {
            return list(
                            "schemas/ids/%s/versions?deleted=true&subject=%s"
                                    .formatted(id, segment(subject)))
                    .stream()
                    .map(version -> text(field(version, "subject"), "subject"))
                    .distinct()
                    .toList();
        }
        var subjects = new ArrayList<String>();
        for (var each :
                list("schemas/guids/%s/ids".formatted(id)).stream().limit(CONTEXTS_MAX).toList()) {
            var context = text(field(each, "context"), "context");
            subjects.addAll(subjects(integer(field(each, "id"), "schema id"), ":" + context + ":"));
        }
        return subjects;
    }

    /// @param id an `Integer`, or a `UUID` for a GUID
    SchemaSource schema(Object id, String subject) {
        var body =
                id instanceof UUID
                        ? get("schemas/guids/" + id, "schema with the GUID " + id)
                        : get(
                                "schemas/ids/%s?subject=%s".formatted(id, segment(subject)),
                                "schema with the id " + id);
        var format =
                switch (String.valueOf(field(body, "schemaType"))) {
                    case "null", "AVRO" -> DataFormat.AVRO;
                    case "PROTOBUF" -> DataFormat.PROTOBUF;
                    case "JSON" -> DataFormat.JSON_SCHEMA;
                    case String other ->
                            throw new CodecException(
                                    "The schema type %s is not supported.".formatted(quote(other)));
                };
        var context = referencesOf(body).isEmpty() ? "" : contextOf(body, id, subject);
        return new SchemaSource(format, readWithReferences(body, context), references);
    }

    private String contextOf(Object body, Object id, String subject) {
        // Some registries repeat the request's subject here, without the context that they found.
        if (field(body, "subject") instanceof String named && !Subjects.context(named).isEmpty()) {
            return Subjects.context(named);
        }
        try {
            return Subjects.context(subjects(id, subject).stream().findFirst().orElse(subject));
        } catch (RegistryUnavailableException unavailable) {
            throw unavailable;
        } catch (SchemaLookupException _) {
            return Subjects.context(subject); // As Confluent's client does.
        }
    }

    /// @param context that of the schema, and so of the subjects that it names without one
    private String readWithReferences(Object body, String context) {
        var schema = text(field(body, "schema"), "schema");
        chars += schema.length();
        if (chars > CHARS_MAX || visited.size() > REFERENCES_MAX) {
            throw new CodecException(
                    "The schema exceeds the limit of %s references and %s MiB."
                            .formatted(REFERENCES_MAX, CHARS_MAX >> 20));
        }
        for (var reference : referencesOf(body)) {
            var name = text(field(reference, "name"), "name of a reference");
            if (visited.add(name)) {
                var named = text(field(reference, "subject"), "subject of a reference");
                var subject = Subjects.context(named).isEmpty() ? context + named : named;
                var version = String.valueOf(field(reference, "version"));
                var referenced =
                        get(
                                // A reference remains valid after its version has been deleted.
                                versionPath(subject, version) + "?deleted=true",
                                "version %s of the referenced subject %s"
                                        .formatted(quote(version), quote(subject)));
                references.put(name, readWithReferences(referenced, Subjects.context(subject)));
            }
        }
        return schema;
    }

    private static List<?> referencesOf(Object body) {
        return field(body, "references") instanceof List<?> list ? list : List.of();
    }

    private Object get(String path, String description) {
        return transport
                .get(path, deadlineNanos)
                .orElseThrow(() ->
                        new UnknownSchemaException(
                                "The schema registry has no %s.".formatted(description)));
    }

    private List<?> list(String path) {
        if (transport.get(path, deadlineNanos).orElse(List.of()) instanceof List<?> list) {
            return list;
        }
        throw invalid("list");
    }

    private static @Nullable Object field(@Nullable Object body, String name) {
        return body instanceof Map<?, ?> fields ? fields.get(name) : null;
    }

    private static String text(@Nullable Object value, String description) {
        if (value instanceof String text) {
            return text;
        }
        throw invalid(description);
    }

    private static int integer(@Nullable Object value, String description) {
        if (value instanceof Long number && number == number.intValue()) {
            return number.intValue();
        }
        throw invalid(description);
    }

    private static SchemaLookupException invalid(String description) {
        return new SchemaLookupException(
                "The response of the schema registry has no valid %s; check its URL."
                        .formatted(description));
    }

    private static String versionPath(Object subject, Object version) {
        return "subjects/%s/versions/%s".formatted(segment(subject), segment(version));
    }

    static String segment(Object value) {
        if (value.toString().matches("\\.{0,2}")) {
            throw new CodecException(
                    "%s is not a valid subject or version.".formatted(quote(value)));
        }
        return URLEncoder.encode(value.toString(), UTF_8).replace("+", "%20");
    }
}
