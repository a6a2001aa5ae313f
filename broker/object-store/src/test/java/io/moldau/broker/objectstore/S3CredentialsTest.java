package io.moldau.broker.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.objectstore.StoreException.Kind;
import io.moldau.env.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The sources of access keys. S3, STS and the instance metadata service are scripted servers.
@Timeout(60)
class S3CredentialsTest {
    @TempDir Path directory;
    private long nowMs;
    private ScriptedServer s3;
    private ScriptedServer issuer;
    private ObjectStore store;

    @BeforeEach
    void start() throws IOException {
        s3 = new ScriptedServer();
        issuer = new ScriptedServer();
    }

    @AfterEach
    void stop() {
        store.close();
        s3.close();
        issuer.close();
    }

    @Test
    void profileOfTheFileIsUsedAndReadAgainAfterAMinute() throws IOException {
        var file =
                Files.writeString(
                        directory.resolve("keys"),
                        profile("default", "other") + profile("logs", "first"));
        open("credentials.file=" + file + " credentials.profile=logs");
        assertThat(keyAtMinute(0)).isEqualTo("first");

        Files.writeString(file, profile("logs", "second"));

        assertThat(keyAtMinute(0)).isEqualTo("first");
        assertThat(keyAtMinute(1)).isEqualTo("second");
    }

    @Test
    void rejectedKeyIsReadAgainAtOnce() throws IOException {
        var file = Files.writeString(directory.resolve("keys"), profile("default", "first"));
        open("credentials.file=" + file);
        keyAtMinute(0);

        Files.writeString(file, profile("default", "second"));
        s3.fail(403, "InvalidAccessKeyId");

        assertThat(keyAtMinute(0)).isEqualTo("second");
    }

    @Test
    void commentMayFollowAProfileNameWithoutASpace() throws IOException {
        var text = profile("default", "first").replace("]", "]# [old]");
        open("credentials.file=" + Files.writeString(directory.resolve("keys"), text));

        assertThat(keyAtMinute(0)).isEqualTo("first");
    }

    @Test
    void fileMayHaveTheSyntaxThatOtherToolsAccept() throws IOException {
        var text =
                "keys\n[profile default]\n  AWS_ACCESS_KEY_ID = first\n  stray\n  aws_secret_access_key=hunter2";
        open("credentials.file=" + Files.writeString(directory.resolve("keys"), text));

        assertThat(keyAtMinute(0)).isEqualTo("first");
    }

    @Test
    void missingProfileIsNamed() throws IOException {
        open(
                "credentials.file="
                        + Files.writeString(directory.resolve("keys"), profile("logs", "first")));

        S3StoreTest.assertFails(() -> store.delete("a"), Kind.DENIED, "has no section [default]");
    }

    @Test
    void currentTokenIsExchangedAfterHalfOfTheKeysLifetime() throws IOException {
        openWithToken();
        issuer.respond(200, assumedRole("first", 60)).respond(200, assumedRole("second", 90));
        assertThat(keyAtMinute(0)).isEqualTo("first");

        Files.writeString(directory.resolve("token"), "new+token\n");

        assertThat(keyAtMinute(29)).isEqualTo("first");
        assertThat(keyAtMinute(30)).isEqualTo("second");
        assertThat(issuer.requests.getLast().body().split("&", -1))
                .containsExactlyInAnyOrder(
                        "Action=AssumeRoleWithWebIdentity",
                        "RoleArn=arn%3Arole%2Flogs",
                        "RoleSessionName=moldau",
                        "Version=2011-06-15",
                        "WebIdentityToken=new%2Btoken");
        assertThat(s3.requests.getLast().headers().getFirst("x-amz-security-token"))
                .isEqualTo("session");
    }

    @Test
    void keyIsUsedUntilItExpiresWhileStsFails() throws IOException {
        openWithToken();
        issuer.respond(200, assumedRole("first", 60)).respond(503, "").respond(503, "");
        keyAtMinute(0);

        assertThat(keyAtMinute(59)).isEqualTo("first");
        S3StoreTest.assertFails(() -> keyAtMinute(60), Kind.UNAVAILABLE, "issued no key");
    }

    @Test
    void rejectedTokenIsNamed() throws IOException {
        openWithToken();
        issuer.respond(
                400,
                "<ErrorResponse><Error><Code>InvalidIdentityToken</Code></Error></ErrorResponse>");

        S3StoreTest.assertFails(() -> store.delete("a"), Kind.DENIED, "InvalidIdentityToken");
    }

    @Test
    void instanceMetadataIsReadWithAToken() throws IOException {
        openWithInstanceMetadata(
                """
                {"Code": "Success", "AccessKeyId": "instance", "SecretAccessKey": "hunter2",
                 "Token": "session", "Expiration": "1970-01-01T06:00:00Z"}\
                """);

        assertThat(keyAtMinute(0)).isEqualTo("instance");

        assertThat(issuer.requests)
                .extracting(ScriptedServer.Request::line)
                .containsExactly(
                        "PUT /latest/api/token",
                        "GET /latest/meta-data/iam/security-credentials/",
                        "GET /latest/meta-data/iam/security-credentials/node-role");
        assertThat(issuer.requests.getLast().headers().getFirst("x-aws-ec2-metadata-token"))
                .isEqualTo("imds-token");
    }

    @Test
    void expiredKeyOfTheInstanceIsNotFetchedForEachRequest() throws IOException {
        openWithInstanceMetadata(
                """
                {"AccessKeyId": "instance", "SecretAccessKey": "hunter2",
                 "Token": "session", "Expiration": "1970-01-01T00:01:00Z"}\
                """);

        assertThat(keyAtMinute(2)).isEqualTo("instance");
        assertThat(keyAtMinute(2)).isEqualTo("instance");

        assertThat(issuer.requests).hasSize(3);
    }

    @Test
    void malformedInstanceMetadataIsNotQuoted() {
        openWithInstanceMetadata("{\"SecretAccessKey\": hunter2");

        S3StoreTest.assertFails(() -> store.delete("a"), Kind.DENIED, "has no access key");
    }

    /// Makes a request, and returns the id of the key that signed it.
    private String keyAtMinute(int minute) throws IOException {
        nowMs = TimeUnit.MINUTES.toMillis(minute);
        s3.respond(204, "");
        store.delete("a");
        return s3.requests
                .getLast()
                .headers()
                .getFirst("authorization")
                .replaceAll(".*Credential=|/.*", "");
    }

    private void openWithToken() throws IOException {
        open(
                "sts.endpoint=%s role.arn=arn:role/logs web.identity.token.file=%s"
                        .formatted(
                                issuer.url(),
                                Files.writeString(directory.resolve("token"), "hunter2")));
    }

    private void openWithInstanceMetadata(String key) {
        issuer.respond(200, "imds-token").respond(200, "node-role\n").respond(200, key);
        open("instance.metadata.enable=true instance.metadata.endpoint=" + issuer.url());
    }

    private void open(String settings) {
        var clock =
                new Clock() {
                    @Override
                    public long wallMs() {
                        return nowMs;
                    }

                    @Override
                    public long monotonicNanos() {
                        return TimeUnit.MILLISECONDS.toNanos(nowMs);
                    }
                };
        store =
                ObjectStores.open(
                        StoreConfigTest.config(
                                "s3://logs",
                                "retries=0 endpoint=" + s3.url() + " " + settings,
                                Map.of()),
                        new StoreStats(),
                        clock);
    }

    private static String profile(String name, String keyId) {
        return "[%s]\r\n# A comment\naws_access_key_id = %s ; another\naws_secret_access_key=hunter2\n"
                .formatted(name, keyId);
    }

    private static String assumedRole(String keyId, int expiresAtMinute) {
        return """
        <AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/">
          <AssumeRoleWithWebIdentityResult><Credentials>
            <AccessKeyId>%s</AccessKeyId><SecretAccessKey>hunter2</SecretAccessKey>
            <SessionToken>session</SessionToken><Expiration>%s</Expiration>
          </Credentials></AssumeRoleWithWebIdentityResult>
        </AssumeRoleWithWebIdentityResponse>
        """
                .formatted(keyId, Instant.ofEpochSecond(60L * expiresAtMinute));
    }
}
