package io.moldau.broker.link.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/// The SHA-256 hash of a sequence of values, which two clusters calculate alike.
@NullMarked
public final class Hash {
    private final MessageDigest digest;

    public Hash() {
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("the JDK does not provide SHA-256", impossible);
        }
    }

    public Hash add(long value) {
        digest.update(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
        return this;
    }

    public Hash add(byte[] bytes) {
        add(bytes.length).digest.update(bytes);
        return this;
    }

    public Hash add(ByteString bytes) {
        add(bytes.size()).digest.update(bytes.asReadOnlyByteBuffer());
        return this;
    }

    public Hash add(String text) {
        return add(text.getBytes(UTF_8));
    }

    public Hash add(UUID uuid) {
        return add(uuid.getMostSignificantBits()).add(uuid.getLeastSignificantBits());
    }

    public long toLong() {
        return ByteBuffer.wrap(digest.digest()).getLong();
    }

    public ByteString toBytes() {
        return ByteString.copyFrom(digest.digest());
    }
}
