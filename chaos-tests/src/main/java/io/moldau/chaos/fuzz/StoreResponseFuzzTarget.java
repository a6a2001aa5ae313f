package io.moldau.chaos.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.moldau.broker.objectstore.ObjectContent;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.objectstore.ObjectStores;
import io.moldau.broker.objectstore.StoreConfig;
import io.moldau.broker.objectstore.StoreException;
import io.moldau.broker.objectstore.StoreStats;
import io.moldau.chaos.fuzz.ParserFuzzTarget.Sample;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/// Gives the S3 client mutated responses. A call must return a valid result or throw a
/// [StoreException], after a limited number of requests.
@NullMarked
final class StoreResponseFuzzTarget implements FuzzTarget {
    /// An opening tag or a part of a key, whose repetition nests deeply.
    private static final Pattern NESTING = Pattern.compile("<\\w+>|\\w+/");

    private static final int REPETITIONS = 20_000;
    private static final int INPUT_BYTES_MAX = 4_096;
    private static final String OK = "HTTP/1.1 200 OK\r\n\r\n";
    private static final String OBJECT =
            "<Contents><Key>p/a/%s</Key><Size>7</Size><LastModified>2026-01-31T12:00:00.000Z</LastModified></Contents>";

    private interface Call {
        void run() throws IOException;
    }

    /// The JDK's XML parser prints each invalid encoding, and the SDK offers no way to prevent
    /// that.
    private static final class WithoutXmlErrors extends FilterOutputStream {
        WithoutXmlErrors(PrintStream out) {
            super(out);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (!new String(bytes, offset, length, ISO_8859_1).startsWith("[Fatal Error] ")) {
                out.write(bytes, offset, length);
            }
        }
    }

    private final PrintStream standardError = System.err;
    private final ReplayServer server;
    private final ObjectStore store;
    private final ParserFuzzTarget parsers;

    StoreResponseFuzzTarget() throws IOException {
        server = new ReplayServer();
        var settings =
                Map.of(
                        StoreConfig.URL,
                        "s3://fuzzed/p",
                        "remote.storage.s3.endpoint",
                        server.url(),
                        "remote.storage.s3.access.key.id",
                        "id",
                        "remote.storage.s3.secret.access.key",
                        "secret",
                        "remote.storage.s3.retries",
                        "0");
        store = ObjectStores.open(StoreConfig.of(settings, Map.of()), new StoreStats());
        parsers = new ParserFuzzTarget(samples());
        System.setErr(
                new PrintStream(
                        new WithoutXmlErrors(standardError), true, standardError.charset()));
    }

    private List<Sample> samples() {
        var emptyPages =
                page("first", "") + ReplayServer.NEXT + page("second", "") + ReplayServer.NEXT;
        var directory = "<CommonPrefixes><Prefix>p/a/</Prefix></CommonPrefixes>";
        var deleted =
                "<DeleteResult><Deleted><Key>p/a</Key></Deleted><Deleted><Key>p/b</Key></Deleted></DeleteResult>";
        var error =
                """
                HTTP/1.1 404 Not Found\r
                Date: Sat, 31 Jan 2026 12:00:00 GMT\r
                \r
                <Error><Code>NoSuchKey</Code><Message>RequestTimeTooSkewed PermanentRedirect SlowDown 403 503</Message><Region>eu-west-1</Region></Error>\
                """;
        return List.of(
                sample("listing", page("", OBJECT.formatted(1) + OBJECT.formatted(2)), this::list),
                sample("paged listing", emptyPages + page("", OBJECT.formatted(1)), this::list),
                sample("directories", emptyPages + page("", directory), store::directories),
                sample(
                        "range",
                        "HTTP/1.1 206 Partial\r\nContent-Range: bytes 2-5/10\r\nContent-Length: 4\r\nLast-Modified: Sat, 31 Jan 2026 12:00:00 GMT\r\n\r\ntext",
                        () -> read(2)),
                sample("object", "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\ntext", () -> read(0)),
                sample(
                        "upload",
                        "HTTP/1.1 200 OK\r\nETag: \"1\"\r\n\r\n",
                        () -> store.put("a", ObjectContent.of(new byte[4]))),
                sample("deletion", OK + deleted, () -> store.deleteAll(List.of("a", "b"))),
                sample("error", error, () -> store.delete("a")));
    }

    private static String page(String token, String content) {
        return OK
                + "<ListBucketResult><Name>fuzzed</Name><EncodingType>url</EncodingType><IsTruncated>%s</IsTruncated><NextContinuationToken>%s</NextContinuationToken>%s</ListBucketResult>"
                        .formatted(!token.isEmpty(), token, content);
    }

    private Sample sample(String name, String responses, Call call) {
        return Sample.of(
                name,
                responses,
                input -> {
                    server.replay(new String(input, ISO_8859_1));
                    try {
                        call.run();
                    } catch (StoreException e) {
                        if (server.isExhausted()) {
                            throw new IllegalStateException(
                                    "the client repeats its requests without end", e);
                        }
                        throw new IOException(
                                name
                                        + ": "
                                        + e.kind()
                                        + " "
                                        + e.toString().replaceFirst(".* failed: ", ""),
                                e);
                    } catch (IOException e) {
                        throw new IllegalStateException("the failure is not a StoreException", e);
                    }
                });
    }

    private void list() throws IOException {
        store.forEach(
                "a/",
                object -> {
                    if (!object.key().startsWith("a/") || object.sizeBytes() < 0) {
                        throw new IllegalStateException(
                                "the listing has the invalid entry " + object);
                    }
                });
    }

    private void read(long position) throws IOException {
        var target = ByteBuffer.allocate(4);
        store.read("a", position, target);
        if (target.hasRemaining()) {
            throw new IllegalStateException("the read is incomplete");
        }
    }

    @Override
    public byte[] generate(Random random) {
        return parsers.generate(random);
    }

    @Override
    public byte[] mutate(byte[] input, Random random) {
        if (input.length > INPUT_BYTES_MAX) {
            return parsers.mutate(generate(random), random);
        }
        var text = new String(input, ISO_8859_1);
        var parts = NESTING.matcher(text).results().toList();
        if (parts.isEmpty() || random.nextInt(40) > 0) {
            return parsers.mutate(input, random);
        }
        var part = parts.get(random.nextInt(parts.size()));
        var closing = part.group().startsWith("<") ? part.group().replace("<", "</") : "";
        return (text.substring(0, part.end())
                        + part.group().repeat(REPETITIONS)
                        + closing.repeat(REPETITIONS)
                        + text.substring(part.end()))
                .getBytes(ISO_8859_1);
    }

    @Override
    public String run(byte[] input) {
        return parsers.run(input);
    }

    @Override
    public void close() {
        System.setErr(standardError);
        store.close();
        server.close();
    }
}
