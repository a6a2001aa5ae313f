package io.moldau.chaos.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.moldau.broker.objectstore.ObjectContent;
import io.moldau.broker.objectstore.StoreException.Kind;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.env.Clock;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag(Tier.FULL)
class MinioStoreIT extends S3StoreContract {
    private static final String DOMAIN = "store.test";
    private static final String KMS_KEY = "test-key";

    @Override
    S3Server newServer() {
        return S3Servers.minio("minio-store")
                .withVariable("MINIO_DOMAIN", DOMAIN)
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

    /// Only a new JVM can resolve the bucket's host name from a file.
    @Test
    void checkCommandReachesTheBucketByItsHostName(@TempDir Path directory) throws Exception {
        var hosts =
                Files.writeString(
                        directory.resolve("hosts"),
                        "127.0.0.1 localhost %s.%s".formatted(S3Server.BUCKET, DOMAIN));
        var settings = settings(prefix);
        settings.put("remote.storage.s3.endpoint", "http://" + DOMAIN + ":" + server.port());
        settings.put("remote.storage.s3.path.style.access", "false");
        var file =
                Files.write(
                        directory.resolve("server.properties"),
                        settings.entrySet().stream().map(Object::toString).toList());
        var command =
                new ProcessBuilder(
                        AcceptanceSupport.executable().toString(),
                        "check",
                        "--config=" + file,
                        "--data=" + directory.resolve("data"));
        command.environment().put("MOLDAU_JVM_OPTS", "-Djdk.net.hosts.file=" + hosts);

        var check = command.redirectErrorStream(true).start();

        assertThat(check.getInputStream().readAllBytes())
                .asString()
                .contains("can write, read, list and delete objects in s3://")
                .doesNotContain(S3Server.SECRET_KEY);
        assertThat(check.waitFor()).isZero();
    }
}
