package io.moldau.broker.registry.api;

import static io.moldau.broker.records.value.CodecException.quote;

import com.fasterxml.jackson.databind.JsonNode;
import io.moldau.broker.registry.subject.Registrar;
import io.moldau.broker.registry.subject.RegistryError;
import io.moldau.broker.registry.subject.RegistryException;
import io.moldau.broker.registry.subject.SchemaRequest;
import io.moldau.broker.registry.subject.SubjectNames;
import io.moldau.metadata.schema.StoredSchema.Reference;
import io.moldau.metadata.schema.SubjectVersion;
import io.moldau.proto.registry.SchemaType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Reads the schema in the body of a request.
@NullMarked
final class SchemaBody {
    static final Set<String> FIELDS =
            Set.of(
                    "schema",
                    "schemaType",
                    "references",
                    "metadata",
                    "ruleSet",
                    "id",
                    "version",
                    "guid",
                    "schemaTagsToAdd",
                    "schemaTagsToRemove",
                    "propagateSchemaTags");

    private SchemaBody() {}

    /// @param isRegistration whether the ID and the version count, and the text may be missing
    static SchemaRequest parse(Request request, JsonNode json, boolean isRegistration) {
        return parse(request, json, request.flag("normalize"), isRegistration);
    }

    static SchemaRequest parse(
            Request request, JsonNode json, boolean normalizes, boolean isRegistration) {
        if (!json.path("schemaTagsToAdd").isEmpty()
                || !json.path("schemaTagsToRemove").isEmpty()
                || json.path("propagateSchemaTags").asBoolean()) {
            throw RegistryError.unsupported("editing the tags in a schema's text");
        }
        var contract = ContractJson.parse(json);
        // The latest version has the text for new metadata or rules.
        boolean needsText =
                !isRegistration
                        || !(contract.hasMetadata()
                                || contract.hasRuleSet()
                                || json.hasNonNull("version"));
        var text = json.path("schema").asText("");
        if ((json.hasNonNull("schema") && !json.get("schema").isTextual())
                || (needsText && text.isBlank())) {
            throw invalid("The body needs the field schema, with the schema as a string.");
        }
        // Some clients send 0 for a missing value, but an old registry has the ID 0.
        var version = isRegistration ? number(json, "version") : null;
        if (version != null && version < 1 && version != SchemaRequest.LATEST) {
            version = null;
        }
        var id = isRegistration ? number(json, "id") : null;
        if (id != null && id < (version != null && version > 0 ? 0 : 1)) {
            id = null;
        }
        return new SchemaRequest(
                typeOf(json),
                text,
                references(json),
                contract,
                request.client().library(),
                normalizes,
                id,
                version,
                id == null ? null : Request.parseGuid(json.path("guid").asText()).orElse(null));
    }

    private static List<Reference> references(JsonNode json) {
        if (json.hasNonNull("references") && !json.get("references").isArray()) {
            throw invalid("The field references must be an array.");
        }
        var references = new ArrayList<Reference>();
        for (var each : json.path("references")) {
            var version = number(each, "version");
            if (!each.path("name").isTextual()
                    || !each.path("subject").isTextual()
                    || version == null) {
                throw invalid("Each reference needs a name, a subject and a version number.");
            }
            references.add(
                    new Reference(
                            each.get("name").asText(),
                            new SubjectVersion(
                                    SubjectNames.parse(each.get("subject").asText()), version)));
        }
        return references;
    }

    /// Like Confluent's registry, accepts a number in a string.
    private static @Nullable Integer number(JsonNode json, String name) {
        try {
            return json.hasNonNull(name) ? Integer.valueOf(json.get(name).asText()) : null;
        } catch (NumberFormatException _) {
            throw invalid("The field %s must be a number of 32 bits.".formatted(name));
        }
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

    /// @param isRegistration whether the ID and the version count, and the text may be missing
    static Registrar registrar(Request request, boolean isRegistration) {
        return new Registrar(
                request.store(),
                request.access(),
                request.subject(),
                parse(request, request.json(FIELDS), isRegistration));
    }
}
