package io.moldau.broker.link.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/// The SHA-256 hash of a sequence of values, which two clusters calculate alike.
@NullMarked
final class Hash {
    private final MessageDigest digest;

    Hash() {
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("the JDK does not provide SHA-256", impossible);
        }
    }

    Hash add(long value) {
        digest.update(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
        return this;
    }

    Hash add(byte[] bytes) {
        add(bytes.length).digest.update(bytes);
        return this;
    }

    Hash add(String text) {
        return add(text.getBytes(UTF_8));
    }

    Hash add(UUID uuid) {
        return add(uuid.getMostSignificantBits()).add(uuid.getLeastSignificantBits());
    }

    long toLong() {
        return ByteBuffer.wrap(digest.digest()).getLong();
    }
}
