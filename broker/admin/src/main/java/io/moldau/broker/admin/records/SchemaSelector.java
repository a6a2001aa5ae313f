package io.moldau.broker.admin.records;

import static io.moldau.broker.records.value.CodecException.quote;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.LocalRegistry;
import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.admin.model.SchemaModel.PartSubjects;
import io.moldau.broker.admin.records.SchemaSelection.SubjectStrategy;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.records.codec.CodecOptions;
import io.moldau.broker.records.codec.Encoder;
import io.moldau.broker.records.registry.RegistryTransport;
import io.moldau.broker.records.registry.TopicSchemas;
import io.moldau.broker.records.schema.AvroBytes;
import io.moldau.broker.records.schema.Schema;
import io.moldau.broker.records.schema.SchemaParser;
import io.moldau.broker.records.schema.SchemaSource;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.JsonValues;
import io.moldau.broker.text.Json;
import java.net.URLEncoder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Finds the schemas that one request selects, as a serializer of its user would.
///
/// The built-in registry gets the requests with the user's permissions, and registers a schema that
/// is new. Another registry gets them with the node's login, so it is only read.
@NullMarked
public record SchemaSelector(RecordCodecs codecs, ApiCall call, String topic) {
    private static final AvroBytes AVRO_JSON = new AvroBytes(true, () -> {});

    /// @param encoder reads Avro's own JSON encoding, and the first message type of Protobuf
    public record Selected(
            DataFormat format, String subject, int id, int version, Encoder encoder) {}

    private record Version(String subject, int id, int number) {}

    /// @throws CodecException if there is no such schema, or it is invalid
    /// @throws ApiException if the user may not use it, or the registry is unavailable
    public Selected select(SchemaSelection selection) {
        var schemas = codecs.schemasOf(call, selection.part(), topic);
        var subject = subjectOf(selection, schemas);
        Version version;
        if (selection.id() != null) {
            version = byId(selection.id(), subject, schemas);
        } else if (selection.text() != null) {
            version = byText(selection, subject);
        } else {
            version = byNumber(Objects.toString(selection.version(), "latest"), subject);
        }
        var schema = schemas.registered(version.id(), version.subject()).schema();
        var format = Objects.requireNonNullElse(selection.format(), schema.format());
        var type = format == DataFormat.PROTOBUF ? firstType(schema) : null;
        var encoder =
                Encoder.of(
                        new CodecOptions(selection.part(), format, schema, true, type),
                        version.id());
        encoder.setAvroBytes(AVRO_JSON);
        return new Selected(format, version.subject(), version.id(), version.number(), encoder);
    }

    private String subjectOf(SchemaSelection selection, TopicSchemas schemas) {
        if (selection.subject() != null) {
            return schemas.qualified(selection.subject());
        }
        if (selection.strategy() == SubjectStrategy.TOPIC_NAME) {
            return schemas.subject();
        }
        if (selection.id() == null && selection.text() == null) {
            throw new CodecException(
                    "The strategy %s needs a schema or its id.".formatted(selection.strategy()));
        }
        var schema =
                selection.id() != null
                        ? schemas.byId(selection.id())
                        : SchemaParser.parse(
                                new SchemaSource(
                                        selection.format(),
                                        selection.text(),
                                        new LinkedHashMap<>()));
        var prefix = selection.strategy() == SubjectStrategy.RECORD_NAME ? "" : topic + "-";
        return schemas.qualified(prefix + firstType(schema));
    }

    private static String firstType(Schema schema) {
        return schema.typeNames().stream()
                .findFirst()
                .orElseThrow(() -> new CodecException("The schema has no named type."));
    }

    /// The subject may be an alias of one of the topic's others.
    private Version byId(int id, String subject, TopicSchemas schemas) {
        var ofTopic = schemas.known().map(PartSubjects::all).orElse(List.of());
        var names = subject.equals(schemas.subject()) ? ofTopic : List.<String>of();
        var path = "schemas/ids/%s/versions?subject=%s".formatted(id, segment(subject));
        if (find("GET", path, null) instanceof List<?> versions) {
            for (var version : versions) {
                if (field(version, "subject") instanceof String name
                        && (name.equals(subject) || names.contains(name))) {
                    return new Version(name, id, integer(version, "version"));
                }
            }
        }
        throw new CodecException(
                "The subject %s has no schema with the id %s.".formatted(quote(subject), id));
    }

    private Version byNumber(String number, String subject) {
        var found =
                find("GET", "subjects/%s/versions/%s".formatted(segment(subject), number), null);
        if (found == null) {
            throw new CodecException(
                    "The schema registry has no version %s of the subject %s. Register a schema, or select a format without one."
                            .formatted(quote(number), quote(subject)));
        }
        return versionOf(found, subject);
    }

    private Version byText(SchemaSelection selection, String subject) {
        var format = Objects.requireNonNull(selection.format());
        var type = format == DataFormat.JSON_SCHEMA ? "JSON" : format.name();
        var text = Objects.requireNonNull(selection.text());
        var body = Json.of(Map.of("schemaType", type, "schema", text));
        var path = "subjects/" + segment(subject);
        var found = find("POST", path, body);
        if (found == null && codecs.builtInRegistry() != null) {
            var _ = find("POST", path + "/versions", body);
            found = find("POST", path, body);
        }
        if (found == null) {
            throw new CodecException(
                    "The subject %s does not have this schema. Register it first."
                            .formatted(quote(subject)));
        }
        return versionOf(found, subject);
    }

    /// Returns the JSON of the response, or null if the registry lacks the resource.
    private @Nullable Object find(String method, String path, @Nullable String body) {
        var builtIn = codecs.builtInRegistry();
        var response =
                builtIn == null
                        ? codecs.sendToRegistry(method, path, body)
                        : asUser(builtIn, method, path, Objects.requireNonNullElse(body, ""));
        if (response.errorCode() != 0 && !response.isNotFound()) {
            throw CodecException.of(
                    "The schema registry rejected the schema", String.valueOf(response.json()));
        }
        return response.isNotFound() ? null : response.json();
    }

    private RegistryTransport.Response asUser(
            LocalRegistry registry, String method, String path, String body) {
        try {
            var json = JsonValues.parse(registry.forward(call, method, "/" + path, body).text());
            return new RegistryTransport.Response(0, Objects.requireNonNull(json));
        } catch (ApiException rejection) {
            if (rejection.status() == 403) {
                throw rejection;
            }
            return RegistryTransport.Response.ofError(rejection.status(), rejection.error());
        }
    }

    private static Version versionOf(Object json, String subject) {
        return new Version(
                field(json, "subject") instanceof String found ? found : subject,
                integer(json, "id"),
                integer(json, "version"));
    }

    private static @Nullable Object field(@Nullable Object json, String name) {
        return json instanceof Map<?, ?> fields ? fields.get(name) : null;
    }

    private static int integer(@Nullable Object json, String name) {
        if (field(json, name) instanceof Long number && number == number.intValue()) {
            return number.intValue();
        }
        throw new CodecException("The response of the schema registry has no %s.".formatted(name));
    }

    private static String segment(String subject) {
        if (subject.matches("\\.{0,2}")) {
            throw new CodecException("%s is not a valid subject.".formatted(quote(subject)));
        }
        return URLEncoder.encode(subject, UTF_8).replace("+", "%20");
    }
}
