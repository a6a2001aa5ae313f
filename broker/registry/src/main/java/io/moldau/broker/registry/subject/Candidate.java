package io.moldau.broker.registry.subject;

import static io.moldau.broker.records.value.CodecException.quote;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.registry.format.ClientLibrary;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.ParsedSchema;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.schema.StoredSchema;
import io.moldau.metadata.schema.StoredSchema.Reference;
import io.moldau.metadata.schema.SubjectVersion;
import io.moldau.proto.registry.Contract;
import io.moldau.proto.registry.SchemaType;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/// A schema of a request, parsed with its references.
///
/// @param schema as it would be stored, without its ID
/// @param referencedIds the schema of each reference
@NullMarked
record Candidate(StoredSchema schema, ParsedSchema parsed, List<Integer> referencedIds) {
    private static final int CHARS_MAX = 1 << 20;

    static Candidate of(
            SchemaRequest request, SchemasImage registry, Access access, Deadline deadline) {
        checkText(request.text());
        var references =
                request.references().stream().map(each -> resolve(each, registry, access)).toList();
        var parsed =
                References.parse(request.type(), request.text(), references, registry, deadline);
        if (request.normalizes()
                && request.id() == null
                && !parsed.textOfClient(ClientLibrary.OTHER, true).equals(parsed.canonicalText())) {
            parsed =
                    References.parse(
                            request.type(),
                            parsed.textOfClient(ClientLibrary.OTHER, true),
                            references,
                            registry,
                            deadline);
        }
        checkText(parsed.canonicalText());
        // An imported schema keeps its text, from which other registries derive its GUID.
        boolean keepsText =
                request.id() != null
                        && (request.type() != SchemaType.PROTOBUF || request.text().contains(";"));
        var text = keepsText ? request.text() : parsed.canonicalText();
        var digest = digest("SHA-256", request.type() + parsed.canonicalText(), references, true);
        var byName = references.stream().sorted(Comparator.comparing(Reference::name)).toList();
        var guid =
                Objects.requireNonNullElseGet(
                        request.guid(), () -> digest("MD5", text, references, false));
        if (registry.idsByGuid().get(guid).stream()
                .anyMatch(id ->
                        !Objects.requireNonNull(registry.schemas().get(id))
                                .digest()
                                .equals(digest))) {
            guid = digest; // The same text can be a schema of two types.
        }
        return new Candidate(
                new StoredSchema(
                        "",
                        0,
                        request.type(),
                        text,
                        references,
                        Contract.getDefaultInstance(),
                        guid,
                        digest,
                        digest("SHA-256", request.type() + parsed.normalizedText(), byName, true)),
                parsed,
                references.stream()
                        .map(each ->
                                Objects.requireNonNull(registry.version(each.target())).schemaId())
                        .toList());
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

    private static Reference resolve(Reference reference, SchemasImage registry, Access access) {
        checkText(reference.name());
        var target = reference.target();
        var live = registry.subject(target.subject()).versions(false);
        if (target.version() == -1 && !live.isEmpty()) {
            target = new SubjectVersion(target.subject(), live.getLast().number());
        }
        access.requireRead(target, registry);
        if (registry.version(target) == null) {
            throw RegistryError.INVALID_SCHEMA.with(
                    "Invalid schema. The reference %s names %s, which does not exist. Register that first."
                            .formatted(quote(reference.name()), target));
        }
        return new Reference(reference.name(), target);
    }

    /// With MD5 and without lengths, this is the GUID that Confluent's registry assigns.
    private static UUID digest(
            String algorithm, String text, List<Reference> references, boolean withLengths) {
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance(algorithm);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("the JDK does not provide " + algorithm, impossible);
        }
        Consumer<String> add =
                each ->
                        digest.update(
                                ((withLengths ? each.length() + ":" : "") + each).getBytes(UTF_8));
        add.accept(text);
        for (var reference : references) {
            add.accept(reference.name());
            add.accept(reference.target().subject());
            digest.update(
                    ByteBuffer.allocate(Integer.BYTES)
                            .putInt(reference.target().version())
                            .array());
        }
        var bytes = ByteBuffer.wrap(digest.digest());
        return new UUID(bytes.getLong(), bytes.getLong());
    }
}
