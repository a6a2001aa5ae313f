package io.moldau.broker.registry.api;

import io.moldau.broker.registry.format.ClientLibrary;
import io.moldau.broker.registry.subject.References;
import io.moldau.broker.registry.subject.SchemaReader.Found;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.StoredSchema;
import io.moldau.metadata.schema.StoredSchema.Reference;
import io.moldau.metadata.schema.SubjectVersion;
import io.moldau.proto.registry.SchemaType;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/// Renders schemas for the response to a request.
///
/// @param qualifiesReferences whether they name their contexts even if the request does not ask
@NullMarked
record SchemaJson(Request request, boolean qualifiesReferences) {
    private static final Set<String> PROTOBUF_FORMATS =
            Set.of("serialized", "ignore_extensions", "proto2");
    private static final Pattern EDITION = Pattern.compile("\\bedition\\s*+=\\s*+[\"']20");

    SchemaJson(Request request) {
        this(request, false);
    }

    /// Returns the text in the request's `format`, if the schema's type has that one and the
    /// registry can parse it.
    String text(StoredSchema schema, SchemasImage registry) {
        var format = formatOf(schema);
        boolean applies =
                schema.type() == SchemaType.PROTOBUF
                        ? PROTOBUF_FORMATS.contains(format)
                        : schema.type() == SchemaType.AVRO && format.equals("resolved");
        return !applies
                ? schema.text()
                : request.generated(
                        request.store()
                                .parsing(deadline ->
                                        References.tryParse(schema, registry, deadline)
                                                .flatMap(parsed -> parsed.formatted(format))
                                                .orElse(schema.text())));
    }

    /// Confluent's Java client cannot parse a file that has an edition.
    private String formatOf(StoredSchema schema) {
        var format = request.query().getOrDefault("format", "");
        return schema.type() == SchemaType.PROTOBUF
                        && isJava()
                        && !PROTOBUF_FORMATS.contains(format)
                        && EDITION.matcher(schema.text()).find()
                ? "proto2"
                : format;
    }

    private boolean isJava() {
        return request.client().library() == ClientLibrary.JAVA;
    }

    Map<String, Object> of(StoredSchema schema, SchemasImage registry) {
        return of(schema, text(schema, registry));
    }

    /// A client that has sent a descriptor caches the response under the ID, and cannot parse text.
    /// Java's can, and needs the stored one, whose messages may have other indexes.
    Map<String, Object> ofRegistered(StoredSchema schema, SchemasImage registry, String sent) {
        if (schema.type() != SchemaType.PROTOBUF || isJava()) {
            return of(schema, registry);
        }
        return sent.strip().matches("[A-Za-z0-9+/]++=*+") ? of(schema, sent) : of(schema, registry);
    }

    Map<String, Object> of(StoredSchema schema, String text) {
        var json = new LinkedHashMap<String, Object>();
        if (request.acceptsNewFields()) {
            json.put("guid", schema.guid().toString());
        }
        if (request.acceptsNewFields() || schema.type() != SchemaType.AVRO) {
            json.put("schemaType", schema.type().name());
        }
        // A client would define the types of an inlined reference twice.
        boolean isInlined = schema.type() == SchemaType.AVRO && !text.equals(schema.text());
        if (!schema.references().isEmpty() && !isInlined) {
            json.put("references", schema.references().stream().map(this::of).toList());
        }
        if (schema.hasContract()) {
            json.putAll(ContractJson.of(schema.contract()));
        }
        json.put("schema", text);
        return json;
    }

    private Map<String, Object> of(Reference reference) {
        var json = new LinkedHashMap<String, Object>();
        json.put("name", reference.name());
        json.putAll(of(reference.target()));
        if (!qualifiesReferences
                && !request.query().getOrDefault("referenceFormat", "").equals("qualified")) {
            json.put("subject", reference.subject());
        }
        return json;
    }

    static Map<String, Object> of(SubjectVersion version) {
        var json = new LinkedHashMap<String, Object>();
        json.put("subject", version.subject());
        json.put("version", version.version());
        return json;
    }

    Map<String, Object> of(Found found) {
        return of(found, text(found.schema(), found.registry()));
    }

    Map<String, Object> of(Found found, String text) {
        var json = of(found.name());
        json.put("id", found.version().schemaId());
        json.putAll(of(found.schema(), text));
        addState(found, json);
        return json;
    }

    void addState(Found found, Map<String, Object> json) {
        if (request.acceptsNewFields()) {
            json.put("ts", found.version().timeMs());
            json.put("deleted", found.version().deleted());
        }
    }
}
