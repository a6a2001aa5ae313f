package io.moldau.broker.objectstore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.moldau.broker.objectstore.StoreException.Kind;
import io.moldau.broker.objectstore.StoreStats.Operation;
import io.moldau.env.TestCertificateAuthority;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Faults and rare responses. `S3StoreContract` tests the store against real servers.
@Timeout(60)
class S3StoreTest {
    private static final String IMPATIENT = "request.timeout.ms=500 retries=0";

    private final StoreStats stats = new StoreStats();
    private ScriptedServer server;
    private ObjectStore store;

    @BeforeEach
    void start() throws IOException {
        server = new ScriptedServer();
        open("");
    }

    @AfterEach
    void stop() {
        store.close();
        server.close();
    }

    @Test
    void temporaryErrorsAreRetriedWithTheWholeContent() throws IOException {
        server.fail(503, "SlowDown").then(HttpExchange::close).respond(200, "", "ETag", "1");

        store.put("a", ObjectContent.of("text".getBytes(UTF_8)));

        assertThat(server.requests)
                .extracting(ScriptedServer.Request::body)
                .containsExactly("text", "text");
        assertThat(stats.requests(Operation.PUT)).isEqualTo(3);
        assertThat(stats.errors(Operation.PUT)).isEqualTo(2);
        assertThat(stats.bytes(Operation.PUT)).isEqualTo(4);
    }

    @ParameterizedTest
    @CsvSource({
        "200, InternalError",
        "200, SlowDown",
        "400, ThrottlingException",
        "400, KMS.ThrottlingException"
    })
    void temporaryErrorIsRecognizedByItsCode(int status, String code) throws IOException {
        server.fail(status, code)
                .respond(204, "")
                .fail(status, code)
                .respond(200, listing("", "p/b"));

        store.delete("a");

        assertThat(store.list("", "", 1).objects()).hasSize(1);
        assertThat(server.requests).hasSize(4);
    }

    @Test
    void throttlingDoesNotUseUpTheRetries() throws IOException {
        server.fail(503, "SlowDown").respond(429, "").fail(503, "SlowDown").respond(204, "");
        open("retries=1");

        store.delete("a");

        assertThat(stats.errors(Operation.DELETE)).isEqualTo(3);
    }

    @Test
    void throttlingEndsACallAfterTheTimeout() {
        for (int i = 0; i < 9; i++) {
            server.fail(503, "SlowDown");
        }
        open("request.timeout.ms=500 retries=1");

        assertFails(() -> store.delete("a"), Kind.UNAVAILABLE, "DELETE");

        assertThat(stats.errors(Operation.DELETE)).isLessThan(7);
    }

    @Test
    void keyThatABatchDidNotDeleteIsDeletedSingly() {
        server.respond(
                200,
                "<DeleteResult><Deleted><Key>p/a</Key></Deleted><Error><Key>p/b</Key><Code>AccessDenied</Code></Error></DeleteResult>");
        server.fail(403, "AccessDenied");

        assertFails(() -> store.deleteAll(List.of("a", "b")), Kind.DENIED, "/logs/p/b failed");

        assertThat(server.requests.getFirst().headers().keySet())
                .contains("Content-md5")
                .noneMatch(name -> name.contains("checksum"));
    }

    @Test
    void fullStoreIsExplained() {
        server.fail(507, "XMinioStorageFull").fail(507, "XMinioStorageFull");
        open("retries=1");

        assertFails(() -> store.delete("a"), Kind.UNAVAILABLE, "the store is full");
    }

    @Test
    void retriesAreLimited() {
        server.fail(500, "InternalError").fail(500, "InternalError").respond(204, "");
        open("retries=1");

        assertFails(() -> store.delete("a"), Kind.UNAVAILABLE, "500 InternalError");
    }

    @ParameterizedTest
    @CsvSource({
        "403, AccessDenied, DENIED, Allow s3:DeleteObject",
        "401, Unauthorized, DENIED, does not accept the access key",
        "401, AccessDenied, DENIED, does not accept the access key",
        "401, '', DENIED, does not accept the access key",
        "403, QuotaExceeded, DENIED, Raise the quota",
        "400, XMinioAdminBucketQuotaExceeded, DENIED, Raise the quota",
        "403, AccountProblem, DENIED, check the state of the account",
        "400, ExpiredToken, DENIED, is expired or invalid",
        "301, PermanentRedirect, MISCONFIGURED, Set remote.storage.s3.region=eu-west-1",
        "400, KMS.DisabledException, MISCONFIGURED, cannot use the KMS key",
        "404, NoSuchBucket, MISCONFIGURED, the bucket logs does not exist"
    })
    void permanentErrorIsExplainedAndNotRetried(int status, String code, Kind kind, String text) {
        server.fail(
                status,
                code,
                "x-amz-bucket-region",
                "eu-west-1",
                "Location",
                server.url() + "/other");

        assertFails(() -> store.delete("a"), kind, text);

        assertThat(stats.requests(Operation.DELETE)).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 404})
    void webPageIsNeitherAnObjectNorAMissingOne(int status) {
        for (int i = 0; i < 3; i++) {
            server.respond(status, "<html><p>Welcome</html>");
        }

        assertFails(
                () -> store.put("a", ObjectContent.of(new byte[1])),
                Kind.MISCONFIGURED,
                "does not respond as S3");
        assertFails(
                () -> store.read("a", 1, ByteBuffer.allocate(5)),
                Kind.MISCONFIGURED,
                "does not respond as S3");
        assertFails(() -> store.list("", "", 1), Kind.MISCONFIGURED, "does not respond as S3");
    }

    @Test
    void otherRangeIsRejected() {
        server.respond(206, "ab", "Content-Range", "bytes 0-1/9");

        assertFails(
                () -> store.read("a", 1, ByteBuffer.allocate(2)),
                Kind.MISCONFIGURED,
                "not the requested range");
    }

    @Test
    void truncatedBodyIsReadAgainFromItsStart() throws IOException {
        server.then(exchange -> {
            sendFirstByte(exchange, 2);
            exchange.close();
        });
        server.respond(206, "ab", "Content-Range", "bytes 0-1/9");
        var target = ByteBuffer.allocate(2);

        store.read("a", 0, target);

        assertThat(target.array()).asString(UTF_8).isEqualTo("ab");
    }

    @Test
    void responseThatStallsFails() {
        server.then(exchange -> {
            sendFirstByte(exchange, 8 << 20);
            ScriptedServer.hang();
        });
        open(IMPATIENT);

        assertFails(
                () -> store.read("a", 0, ByteBuffer.allocate(8 << 20)),
                Kind.UNAVAILABLE,
                "nothing was transferred for 500 ms");
    }

    @Test
    void responseThatIsTooSlowFails() {
        server.then(exchange -> {
            sendFirstByte(exchange, 100_000);
            while (ScriptedServer.waitFor(10)) {
                exchange.getResponseBody().write('x');
                exchange.getResponseBody().flush();
            }
        });
        open(IMPATIENT);

        assertFails(
                () -> store.read("a", 0, ByteBuffer.allocate(100_000)),
                Kind.UNAVAILABLE,
                "raise remote.storage.s3.request.timeout.ms");
    }

    @Test
    void uploadThatTheServerDoesNotReadFails() {
        server.then(_ -> ScriptedServer.hang());
        open(IMPATIENT);

        assertFails(
                () -> store.put("a", ObjectContent.of(new byte[16 << 20])),
                Kind.UNAVAILABLE,
                "nothing was transferred for 500 ms");
    }

    @Test
    void closingEndsARequestInFlight() {
        open("request.timeout.ms=3600000");
        server.then(_ -> {
            store.close();
            ScriptedServer.hang();
        });

        assertFails(() -> store.delete("a"), Kind.UNAVAILABLE, "DELETE");
    }

    @Test
    void contentThatFailsWhileItIsSentIsNotRetried() {
        server.respond(200, "", "ETag", "1");
        var failure = new IOException("disk");
        var reads = new AtomicInteger();
        var content =
                new ObjectContent() {
                    @Override
                    public long sizeBytes() {
                        return 1;
                    }

                    @Override
                    public void read(long position, ByteBuffer target) throws IOException {
                        if (reads.incrementAndGet() == 2) {
                            throw failure;
                        }
                        target.put((byte) 0);
                    }
                };

        assertThatThrownBy(() -> store.put("a", content)).isSameAs(failure);
    }

    @Test
    void listingContinuesPastPagesWithoutObjects() throws IOException {
        server.respond(200, listing("next", "p/folder/")).respond(200, listing("", "p/g"));

        var page = store.list("", "a", 10);

        assertThat(page).isEqualTo(new ObjectPage(List.of(new StoredObject("g", 7, 1_000)), false));
        assertThat(server.requests.getLast().line()).contains("continuation-token=next");
    }

    @ParameterizedTest
    @CsvSource({"p/c, p/b", "p/a, p/b", "p/b, q/c"})
    void listingOutOfOrderOrOutsideThePrefixIsRejected(String first, String second) {
        server.respond(200, listing("", first, second));

        assertFails(() -> store.list("", "a", 10), Kind.MISCONFIGURED, "ascending order");
    }

    @Test
    void serverOfAPrivateCaIsTrustedOnlyIfTheCaIsSet(@TempDir Path directory) throws Exception {
        var authority = new TestCertificateAuthority(directory);
        var https = HttpsServer.create();
        https.setHttpsConfigurator(
                new HttpsConfigurator(authority.sslContext(authority.keyManagers())));
        server.close();
        server = new ScriptedServer(https).respond(200, "", "ETag", "1");
        var content = ObjectContent.of("abc".getBytes(UTF_8));

        open("");
        assertFails(
                () -> store.put("a", content),
                Kind.MISCONFIGURED,
                "Set remote.storage.s3.ssl.ca.location");
        open(
                "ssl.ca.location="
                        + authority.trusted()
                        + " sse.type=aws:kms sse.kms.key.id=alias/logs");
        store.put("a", content);

        assertThat(server.requests.getFirst().headers().getFirst("content-md5"))
                .isEqualTo("kAFQmDzST7DWlj99KOF/cg==");
        assertThat(server.requests.getFirst().headers().getFirst("x-amz-content-sha256"))
                .isEqualTo("UNSIGNED-PAYLOAD");
        assertThat(server.requests.getFirst().headers().keySet())
                .noneMatch(name -> name.matches("(?i).*(checksum|trailer|encoding).*"));
        assertThat(server.requests.getFirst().headers().getFirst("authorization"))
                .contains(
                        "content-md5;",
                        "x-amz-server-side-encryption;x-amz-server-side-encryption-aws-kms-key-id");
    }

    @Test
    void emptyPagesThatLeadBackToEachOtherEndTheListing() {
        for (var token : List.of("first", "second", "first", "second")) {
            server.respond(200, listing(token));
        }

        assertFails(() -> store.list("", "", 1), Kind.MISCONFIGURED, "it repeats a page");
    }

    @ParameterizedTest
    @CsvSource({">7<, >-1<", "1970, +999999999"})
    void anImpossibleSizeOrTimeIsRejected(String valid, String impossible) {
        server.respond(200, listing("", "p/a").replace(valid, impossible));

        assertFails(() -> store.list("", "", 1), Kind.MISCONFIGURED, "does not respond as S3");
    }

    @Test
    void aKeyMayHaveAnyNumberOfParts() throws IOException {
        server.respond(200, listing("", "p/" + "a/".repeat(20_000) + "b"));

        assertThat(store.list("", "", 1).objects()).hasSize(1);
    }

    static void assertFails(ThrowingCallable call, Kind kind, String text) {
        assertThatThrownBy(call)
                .hasMessageContaining(text)
                .hasMessageNotContaining("hunter2")
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.kind()).isEqualTo(kind));
    }

    private void open(String settings) {
        if (store != null) {
            store.close();
        }
        store =
                ObjectStores.open(
                        StoreConfigTest.config(
                                "s3://logs/p",
                                "endpoint=%s access.key.id=id secret.access.key=hunter2 %s"
                                        .formatted(server.url(), settings),
                                Map.of()),
                        stats);
    }

    private static void sendFirstByte(HttpExchange exchange, int length) throws IOException {
        exchange.getResponseHeaders().set("Content-Range", "bytes 0-%s/*".formatted(length - 1));
        exchange.sendResponseHeaders(206, length);
        exchange.getResponseBody().write('x');
        exchange.getResponseBody().flush();
    }

    private static String listing(String token, String... keys) {
        var contents =
                Stream.of(keys)
                        .map(
                                "<Contents><Key>%s</Key><Size>7</Size><LastModified>1970-01-01T00:00:01.000Z</LastModified></Contents>"
                                        ::formatted)
                        .collect(Collectors.joining());
        return "<ListBucketResult><IsTruncated>%s</IsTruncated><NextContinuationToken>%s</NextContinuationToken>%s</ListBucketResult>"
                .formatted(!token.isEmpty(), token, contents);
    }
}
