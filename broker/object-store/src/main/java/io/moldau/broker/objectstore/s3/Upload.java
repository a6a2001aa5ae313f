package io.moldau.broker.objectstore.s3;

import java.nio.ByteBuffer;
import java.util.Base64;

/// A payload with its checksum, which is computed once for all attempts.
///
/// The server verifies `Content-MD5`, and the signature covers that header. Signing the payload's
/// SHA-256 as well would more than double the cost of hashing.
public final class Upload {
    private final Payload payload;
    private final String md5;

    /// Reads the whole payload.
    public Upload(Payload payload) {
        var digest = Signer.digest("MD5");
        var buffer = ByteBuffer.allocate(Payload.CHUNK_BYTES);
        for (long position = 0; position < payload.sizeBytes(); position += buffer.limit()) {
            digest.update(payload.chunk(position, buffer));
        }
        this.payload = payload;
        md5 = Base64.getEncoder().encodeToString(digest.digest());
    }

    Payload payload() {
        return payload;
    }

    String md5() {
        return md5;
    }
}
