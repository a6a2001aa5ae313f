package io.moldau.broker.registry.subject;

import static io.moldau.broker.records.value.CodecException.quote;

import io.moldau.broker.registry.format.CheckLimitException;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.InvalidSchemaException;
import io.moldau.broker.registry.format.ParsedSchema;
import io.moldau.broker.registry.format.protobuf.ParsedProtobufSchema;
import io.moldau.metadata.schema.Contexts;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.StoredSchema;
import io.moldau.metadata.schema.StoredSchema.Reference;
import io.moldau.metadata.schema.SubjectImage.Version;
import io.moldau.proto.registry.Contract;
import io.moldau.proto.registry.SchemaType;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The schema of a request, parsed with its references.
///
/// @param schema as it would be stored, without its ID, its contract and its GUID
/// @param parsed null if the text is invalid, which only an import may store
/// @param invalidity why it is
@NullMarked
record Candidate(
        StoredSchema schema, @Nullable ParsedSchema parsed, @Nullable RuntimeException invalidity) {
    private static final int CHARS_MAX = 1 << 20;

    static Candidate of(
            SchemaRequest request,
            String subject,
            SchemasImage registry,
            Access access,
            Deadline deadline) {
        var context = Contexts.of(subject);
        if (request.text().isBlank()) {
            return ofLatest(registry.subject(subject).latest(), registry, deadline);
        }
        var references = references(request, subject, registry, access);
        return of(
                request,
                context,
                references,
                registry,
                text -> References.parse(request.type(), text, references, registry, deadline));
    }

    /// Returns the references with their targets, which exist and which the user may read.
    static List<Reference> references(
            SchemaRequest request, String subject, SchemasImage registry, Access access) {
        return request.references().stream()
                .map(each -> resolve(each, Contexts.of(subject), registry, access))
                .toList();
    }

    /// @param parser knows the texts of the references
    static Candidate of(
            SchemaRequest request,
            String context,
            List<Reference> references,
            SchemasImage registry,
            Function<String, ParsedSchema> parser) {
        checkText(request.text());
        references.forEach(each -> checkText(each.name()));
        var type = request.type();
        var sameId = request.id() == null ? null : registry.schema(context, request.id());
        ParsedSchema sent;
        ParsedSchema parsed;
        try {
            sent = parser.apply(request.text());
            parsed = forClient(sent, request, parser);
        } catch (InvalidSchemaException | CheckLimitException | RegistryException invalid) {
            var digest = Digests.of("unparsed " + type + request.text(), references);
            var schema = stored(context, type, request.text(), references, digest, digest);
            return new Candidate(orStored(schema, sameId), null, invalid);
        }
        // An imported schema keeps its text, from which other registries derive its GUID.
        var text =
                request.id() == null
                        ? sent.storedText(request.client(), request.normalizes())
                        : type != SchemaType.PROTOBUF || request.text().contains(";")
                                ? request.text()
                                : sent.canonicalText();
        var byName = references.stream().sorted(Comparator.comparing(Reference::name)).toList();
        var schema =
                stored(
                        context,
                        type,
                        text,
                        references,
                        Digests.of(type + parsed.canonicalText(), references),
                        Digests.of(type + parsed.normalizedText(), byName));
        return new Candidate(orStored(schema, sameId), parsed, null);
    }

    private static ParsedSchema forClient(
            ParsedSchema sent, SchemaRequest request, Function<String, ParsedSchema> parser) {
        var parsed = sent;
        if (request.id() == null) {
            var text = parsed.textOfClient(request.client(), request.normalizes());
            parsed = text.equals(parsed.canonicalText()) ? parsed : parser.apply(text);
        }
        checkText(parsed.canonicalText());
        return parsed;
    }

    private static Candidate ofLatest(
            @Nullable Version latest, SchemasImage registry, Deadline deadline) {
        if (latest == null) {
            throw RegistryError.INVALID_SCHEMA.with(
                    "Invalid schema. The body needs the field schema, because the subject has no version to take it from.");
        }
        var schema = registry.schemaOf(latest);
        return new Candidate(schema, References.parse(schema, registry, deadline), null);
    }

    private static StoredSchema stored(
            String context,
            SchemaType type,
            String text,
            List<Reference> references,
            UUID digest,
            UUID normalized) {
        return new StoredSchema(
                context,
                0,
                type,
                text,
                references,
                Contract.getDefaultInstance(),
                digest,
                digest,
                normalized);
    }

    /// The digests of a text depend on whether the node that has stored it could parse it.
    private static StoredSchema orStored(StoredSchema schema, @Nullable StoredSchema stored) {
        return stored != null && hasSameText(schema, stored) ? stored : schema;
    }

    /// Compares the types and the references too.
    static boolean hasSameText(StoredSchema one, StoredSchema other) {
        return one.type() == other.type()
                && one.text().equals(other.text())
                && one.references().equals(other.references());
    }

    boolean hasEdition() {
        return parsed instanceof ParsedProtobufSchema protobuf
                && protobuf.file().toProto().hasEdition();
    }

    /// Throws the reason if the text is invalid.
    ParsedSchema valid() {
        if (parsed == null) {
            throw Objects.requireNonNull(invalidity);
        }
        return parsed;
    }

    /// Returns the schema for a new version.
    StoredSchema toStored(SchemaRequest request, Contract contract, SchemasImage registry) {
        Contracts.checkSize(contract);
        var guid =
                Objects.requireNonNullElseGet(
                        request.guid(),
                        () -> Digests.guid(schema.text(), schema.references(), contract));
        for (var id : registry.idsByGuid().get(guid)) {
            var other = Objects.requireNonNull(registry.schemas().get(id));
            // A text can be a schema of two types, and its references depend on its context.
            boolean isSame =
                    (other.hasDigestOf(schema, false) || hasSameText(other, schema))
                            && other.contract().equals(contract)
                            && (request.id() != null
                                    || referencedGuids(other, registry)
                                            .equals(referencedGuids(schema, registry)));
            if (!isSame) {
                guid = Digests.distinctGuid(schema.context(), schema.digest(), contract);
                break;
            }
        }
        return new StoredSchema(
                schema.context(),
                Objects.requireNonNullElse(request.id(), 0),
                schema.type(),
                schema.text(),
                schema.references(),
                contract,
                guid,
                schema.digest(),
                schema.normalizedDigest());
    }

    private static List<UUID> referencedGuids(StoredSchema schema, SchemasImage registry) {
        return References.targets(schema, registry).stream()
                .map(version -> registry.schemaOf(version).guid())
                .toList();
    }

    private static void checkText(String text) {
        if (text.length() > CHARS_MAX) {
            throw RegistryError.SCHEMA_TOO_LARGE.with(
                    "The schema has %s characters, and the limit is %s. Move parts of it into references."
                            .formatted(text.length(), CHARS_MAX));
        }
        if (!SubjectNames.isUnicode(text)) {
            throw RegistryError.INVALID_SCHEMA.with(
                    "Invalid schema. It contains half of a surrogate pair.");
        }
    }

    private static Reference resolve(
            Reference requested, String context, SchemasImage registry, Access access) {
        var reference =
                Reference.in(
                        context,
                        requested.name(),
                        requested.subject(),
                        requested.target().version());
        var latest = registry.subject(reference.target().subject()).latest();
        if (reference.target().version() == SchemaRequest.LATEST && latest != null) {
            reference =
                    Reference.in(context, requested.name(), requested.subject(), latest.number());
        }
        access.requireRead(reference.target(), registry);
        if (registry.version(reference.target()) == null) {
            throw RegistryError.INVALID_SCHEMA.with(
                    "Invalid schema. The reference %s names %s, which does not exist. Register that first."
                            .formatted(quote(reference.name()), reference.target()));
        }
        return reference;
    }
}
