package io.moldau.broker.registry.api;

import static io.moldau.broker.records.value.CodecException.quote;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import io.moldau.broker.http.ExchangeMemory;
import io.moldau.broker.registry.subject.Access;
import io.moldau.broker.registry.subject.Registrar;
import io.moldau.broker.registry.subject.RegistryError;
import io.moldau.broker.registry.subject.RegistryException;
import io.moldau.broker.registry.subject.SchemaReader;
import io.moldau.broker.registry.subject.SchemaRequest;
import io.moldau.broker.registry.subject.SchemaStore;
import io.moldau.broker.registry.subject.SubjectChanges;
import io.moldau.broker.registry.subject.SubjectNames;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.StoredSchema.Reference;
import io.moldau.metadata.schema.SubjectVersion;
import io.moldau.proto.registry.SchemaType;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A request of Confluent's API that matches a route.
///
/// @param acceptsNewFields whether the response may have fields that old clients reject
@NullMarked
record Request(
        SchemaStore store,
        Access access,
        Map<String, String> path,
        Map<String, String> query,
        RequestBody body,
        ExchangeMemory memory,
        boolean acceptsNewFields) {
    private static final int GENERATED_BYTES_MAX = 32 << 20;

    private static final Set<String> SCHEMA_FIELDS =
            Set.of(
                    "schema",
                    "schemaType",
                    "references",
                    "id",
                    "version",
                    "guid",
                    "metadata",
                    "ruleSet");

    SchemaReader reader() {
        return new SchemaReader(store, access);
    }

    /// Returns [SchemasImage#GLOBAL] if the path has no subject, or names only the default context.
    String subjectOrGlobal() {
        return SubjectNames.withoutContext(path.getOrDefault("subject", "")).isEmpty()
                ? SchemasImage.GLOBAL
                : subject();
    }

    String subject() {
        return SubjectNames.parse(path.getOrDefault("subject", ""));
    }

    SubjectChanges changes(String subject) {
        return new SubjectChanges(store, access, subject);
    }

    int version() {
        var text = path.getOrDefault("version", "").strip();
        if (text.equalsIgnoreCase("latest") || text.equals("-1")) {
            return SchemaReader.LATEST;
        }
        if (!text.matches("[0-9]{1,10}")
                || Long.parseLong(text) < 1
                || Long.parseLong(text) > Integer.MAX_VALUE) {
            throw RegistryError.INVALID_VERSION.with(
                    "%s is not a version. Use a number from 1, or latest.".formatted(quote(text)));
        }
        return Integer.parseInt(text);
    }

    int id() {
        var _ = SubjectNames.withoutContext(query.getOrDefault("subject", ""));
        try {
            return Integer.parseInt(path.getOrDefault("id", ""));
        } catch (NumberFormatException _) {
            throw RegistryError.SCHEMA_NOT_FOUND.with(
                    "Schema %s not found".formatted(quote(path.get("id"))));
        }
    }

    UUID guid() {
        var text = path.getOrDefault("guid", "");
        return parseGuid(text)
                .orElseThrow(() ->
                        RegistryError.SCHEMA_NOT_FOUND.with(
                                "Schema %s not found".formatted(quote(text))));
    }

    private static Optional<UUID> parseGuid(String text) {
        var digits = text.replace("-", "");
        return digits.matches("\\p{XDigit}{32}")
                ? Optional.of(
                        new UUID(
                                HexFormat.fromHexDigitsToLong(digits, 0, 16),
                                HexFormat.fromHexDigitsToLong(digits, 16, 32)))
                : Optional.empty();
    }

    /// Python's clients write `True`.
    boolean flag(String name) {
        return Boolean.parseBoolean(query.get(name));
    }

    String subjectPrefix() {
        return SubjectNames.withoutContext(query.getOrDefault("subjectPrefix", ""));
    }

    /// Applies `offset` and `limit`.
    <T> List<T> page(Stream<T> items) {
        return page(items, Integer.MAX_VALUE);
    }

    <T> List<T> page(Stream<T> items, int limitMax) {
        int limit = number("limit");
        return items.skip(Math.max(0, number("offset")))
                .limit(limit > 0 ? Math.min(limit, limitMax) : limitMax)
                .toList();
    }

    private int number(String name) {
        try {
            return Integer.parseInt(query.getOrDefault(name, "0"));
        } catch (NumberFormatException _) {
            throw new RegistryException(400, "The parameter %s must be a number.".formatted(name));
        }
    }

    boolean hasBody() {
        return !body.isEmpty();
    }

    /// Returns the `known` fields of the body. Others are ignored.
    JsonNode json(Set<String> known) {
        return body.read(known);
    }

    /// Counts a text of the response that the metadata does not hold.
    String generated(String text) {
        memory.require(2L * text.length());
        if (memory.responseBytes() > GENERATED_BYTES_MAX) {
            throw RegistryError.SCHEMA_TOO_LARGE.with(
                    "In this format, the schemas exceed %s characters. Ask for fewer, with limit and offset."
                            .formatted(GENERATED_BYTES_MAX / 2));
        }
        return text;
    }

    /// Ignoring these fields would report a success without its effect.
    static void rejectUnlessEmpty(JsonNode json, String... names) {
        for (var name : names) {
            if (json.hasNonNull(name) && !isEmpty(json.get(name))) {
                throw name.matches("(?i).*(metadata|ruleset)")
                        ? RegistryError.INVALID_RULE_SET.with(
                                "Moldau's schema registry does not support data contracts, and the request has the field %s."
                                        .formatted(quote(name)))
                        : RegistryException.unsupported("the field " + quote(name));
            }
        }
    }

    private static boolean isEmpty(JsonNode value) {
        return value.isContainerNode()
                ? value.valueStream().allMatch(Request::isEmpty)
                : value.isNull() || value.equals(BooleanNode.FALSE) || value.asText().isEmpty();
    }

    /// @param isRegistration whether the ID and the version count
    Registrar registrar(boolean isRegistration) {
        var json = json(SCHEMA_FIELDS);
        rejectUnlessEmpty(json, "metadata", "ruleSet");
        if (!json.path("schema").isTextual() || json.get("schema").asText().isBlank()) {
            throw invalid("The body needs the field schema, with the schema as a string.");
        }
        var references = new ArrayList<Reference>();
        if (json.hasNonNull("references") && !json.get("references").isArray()) {
            throw invalid("The field references must be an array.");
        }
        for (var each : json.path("references")) {
            if (!each.path("name").isTextual()
                    || !each.path("subject").isTextual()
                    || !each.path("version").isInt()) {
                throw invalid("Each reference needs a name, a subject and a version number.");
            }
            references.add(
                    new Reference(
                            each.get("name").asText(),
                            new SubjectVersion(
                                    SubjectNames.parse(each.get("subject").asText()),
                                    each.get("version").asInt())));
        }
        // Some clients send 0 for a missing value, but an old registry has the ID 0.
        var version = isRegistration ? atLeast(1, json, "version") : null;
        var id = isRegistration ? atLeast(version == null ? 1 : 0, json, "id") : null;
        var guid = id == null ? null : parseGuid(json.path("guid").asText()).orElse(null);
        return new Registrar(
                store,
                access,
                subject(),
                new SchemaRequest(
                        typeOf(json),
                        json.get("schema").asText(),
                        references,
                        flag("normalize"),
                        id,
                        version,
                        guid));
    }

    private static @Nullable Integer atLeast(int min, JsonNode json, String name) {
        if (json.hasNonNull(name) && !json.get(name).isInt()) {
            throw invalid("The field %s must be a number of 32 bits.".formatted(name));
        }
        return json.hasNonNull(name) && json.get(name).asInt() >= min
                ? json.get(name).asInt()
                : null;
    }

    private static SchemaType typeOf(JsonNode json) {
        return switch (json.path("schemaType").asText("")) {
            case "", "AVRO" -> SchemaType.AVRO;
            case "PROTOBUF" -> SchemaType.PROTOBUF;
            case "JSON" -> SchemaType.JSON;
            case String other ->
                    throw invalid(
                            "The schemaType must be AVRO, PROTOBUF or JSON, not %s."
                                    .formatted(quote(other)));
        };
    }

    private static RegistryException invalid(String reason) {
        return RegistryError.INVALID_SCHEMA.with("Invalid schema. " + reason);
    }
}
