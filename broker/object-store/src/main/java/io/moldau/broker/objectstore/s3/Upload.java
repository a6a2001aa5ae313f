package io.moldau.broker.objectstore.s3;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HexFormat;

/// A payload with its checksums, which are computed once for all attempts.
///
/// The server verifies `Content-MD5`, which is signed. Without TLS, the signature also covers the
/// payload's SHA-256.
public final class Upload {
    private final Payload payload;
    private final String md5;
    private final String signedHash;

    Upload(Payload payload, boolean signsPayload) {
        var md5Digest = Signer.digest("MD5");
        var sha256Digest = Signer.digest("SHA-256");
        var buffer = ByteBuffer.allocate(Payload.CHUNK_BYTES);
        for (long position = 0; position < payload.sizeBytes(); position += buffer.limit()) {
            md5Digest.update(payload.chunk(position, buffer));
            if (signsPayload) {
                sha256Digest.update(buffer.rewind());
            }
        }
        this.payload = payload;
        md5 = Base64.getEncoder().encodeToString(md5Digest.digest());
        signedHash =
                signsPayload
                        ? HexFormat.of().formatHex(sha256Digest.digest())
                        : Signer.UNSIGNED_PAYLOAD;
    }

    Payload payload() {
        return payload;
    }

    String md5() {
        return md5;
    }

    String signedHash() {
        return signedHash;
    }
}
