package io.moldau.chaos.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.moldau.broker.objectstore.ObjectContent;
import io.moldau.broker.objectstore.StoreException.Kind;
import io.moldau.env.Clock;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag(Tier.FULL)
class MinioStoreIT extends S3StoreContract {
    private static final String KMS_KEY = "test-key";

    @Override
    S3Server newServer() {
        return S3Servers.minio("minio-store")
                .withVariable(
                        "MINIO_KMS_SECRET_KEY",
                        KMS_KEY + ":" + Base64.getEncoder().encodeToString(bytes(32)));
    }

    @Test
    void probeNamesTheRightRegion() {
        assertFails(
                () -> probe(Map.of("remote.storage.s3.region", "us-west-2"), Clock.system()),
                Kind.MISCONFIGURED,
                "Set remote.storage.s3.region=" + S3Server.REGION);
    }

    @ParameterizedTest
    @CsvSource({"AES256,''", "aws:kms," + KMS_KEY})
    void serverAcceptsTheEncryptionHeaders(String type, String keyId) {
        assertThatCode(() ->
                        probe(
                                Map.of(
                                        "remote.storage.s3.sse.type",
                                        type,
                                        "remote.storage.s3.sse.kms.key.id",
                                        keyId),
                                Clock.system()))
                .doesNotThrowAnyException();
    }

    @Test
    void unknownKmsKeyIsRejected() {
        assertFails(
                () ->
                        probe(
                                Map.of(
                                        "remote.storage.s3.sse.type",
                                        "aws:kms",
                                        "remote.storage.s3.sse.kms.key.id",
                                        "other"),
                                Clock.system()),
                Kind.MISCONFIGURED,
                "remote.storage.s3.sse");
    }

    @Test
    void objectsSurviveARestartOfTheServer() throws IOException {
        store.put("a", ObjectContent.of(bytes(3)));

        server.stop();
        try {
            assertFails(() -> read("a", 0, 3), Kind.UNAVAILABLE, "no connection could be opened");
        } finally {
            server.start();
        }

        assertThat(read("a", 0, 3)).isEqualTo(bytes(3));
    }
}
