package io.moldau.broker.registry.subject;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.metadata.schema.StoredSchema.Reference;
import io.moldau.proto.registry.Contract;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/// Calculates the digests and the GUID of a schema. They are stored, and must never change.
@NullMarked
final class Digests {
    private Digests() {}

    static UUID of(String text, List<Reference> references) {
        var digest = algorithm("SHA-256");
        add(digest, text, references, each -> each.length() + ":" + each);
        return finish(digest);
    }

    /// Returns the GUID that Confluent's registry assigns.
    static UUID guid(String text, List<Reference> references, Contract contract) {
        var digest = algorithm("MD5");
        add(digest, text, references, each -> each);
        Contracts.forEachText(contract, each -> digest.update(each.getBytes(UTF_8)));
        return finish(digest);
    }

    /// Returns a GUID for a schema whose usual one belongs to another schema.
    static UUID distinctGuid(String context, UUID schemaDigest, Contract contract) {
        if (context.isEmpty() && contract.getSerializedSize() == 0) {
            return schemaDigest;
        }
        var digest = algorithm("SHA-256");
        digest.update((context + schemaDigest).getBytes(UTF_8));
        digest.update(contract.toByteArray());
        return finish(digest);
    }

    private static void add(
            MessageDigest digest,
            String text,
            List<Reference> references,
            UnaryOperator<String> frame) {
        digest.update(frame.apply(text).getBytes(UTF_8));
        for (var reference : references) {
            digest.update(frame.apply(reference.name()).getBytes(UTF_8));
            digest.update(frame.apply(reference.subject()).getBytes(UTF_8));
            digest.update(
                    ByteBuffer.allocate(Integer.BYTES)
                            .putInt(reference.target().version())
                            .array());
        }
    }

    private static MessageDigest algorithm(String name) {
        try {
            return MessageDigest.getInstance(name);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("the JDK does not provide " + name, impossible);
        }
    }

    private static UUID finish(MessageDigest digest) {
        var bytes = ByteBuffer.wrap(digest.digest());
        return new UUID(bytes.getLong(), bytes.getLong());
    }
}
