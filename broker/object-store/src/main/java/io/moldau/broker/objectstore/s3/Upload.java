package io.moldau.broker.objectstore.s3;

import java.nio.ByteBuffer;
import java.util.Base64;
import software.amazon.awssdk.checksums.DefaultChecksumAlgorithm;
import software.amazon.awssdk.checksums.SdkChecksum;

/// A payload with its checksum, which is computed once for all attempts.
///
/// The server verifies `Content-MD5`, and the signature covers that header. Signing the payload's
/// SHA-256 as well would more than double the cost of hashing.
public final class Upload {
    private final Payload payload;
    private final String md5;

    /// Reads the whole payload.
    public Upload(Payload payload) {
        var digest = SdkChecksum.forAlgorithm(DefaultChecksumAlgorithm.MD5);
        var buffer = ByteBuffer.allocate(Payload.CHUNK_BYTES);
        for (long position = 0; position < payload.sizeBytes(); position += buffer.limit()) {
            digest.update(buffer.array(), 0, payload.chunk(position, buffer).limit());
        }
        this.payload = payload;
        md5 = Base64.getEncoder().encodeToString(digest.getChecksumBytes());
    }

    Payload payload() {
        return payload;
    }

    String md5() {
        return md5;
    }
}
