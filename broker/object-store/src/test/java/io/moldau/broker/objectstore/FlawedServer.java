package io.moldau.broker.objectstore;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// An S3 server in memory on 127.0.0.1, with the bucket `logs` and one flaw. It checks no
// signature.
final class FlawedServer implements AutoCloseable {
    enum Flaw {
        NONE,
        LISTS_IN_ORDER_OF_WRITES,
        LISTS_IN_REVERSE,
        SORTS_ONLY_EACH_PAGE,
        IGNORES_START_AFTER,
        IGNORES_PREFIX,
        IGNORES_MAX_KEYS,
        NEVER_TRUNCATED,
        LISTS_WRONG_SIZES,
        IGNORES_RANGE,
        IGNORES_DELETES,
        LACKS_BATCHES
    }

    final Map<String, byte[]> objects = Collections.synchronizedMap(new LinkedHashMap<>());
    private final Flaw flaw;
    private final HttpServer server;

    FlawedServer(Flaw flaw) throws IOException {
        this.flaw = flaw;
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext("/", this::handle);
        server.start();
    }

    ObjectStore open(StoreStats stats) {
        var settings =
                "endpoint=http://127.0.0.1:%s access.key.id=id secret.access.key=hunter2"
                        .formatted(server.getAddress().getPort());
        return ObjectStores.open(StoreConfigTest.config("s3://logs", settings, Map.of()), stats);
    }

    private void handle(HttpExchange exchange) throws IOException {
        var key = exchange.getRequestURI().getPath().replaceFirst("/logs/?", "");
        byte[] body = exchange.getRequestBody().readAllBytes();
        switch (exchange.getRequestMethod()) {
            case "PUT" -> {
                objects.put(key, body);
                exchange.getResponseHeaders().set("ETag", "1");
                respond(exchange, 200, "");
            }
            case "DELETE" -> {
                delete(key);
                respond(exchange, 204, "");
            }
            case "POST" -> deleteAll(exchange, new String(body, UTF_8));
            default -> {
                if (key.isEmpty()) {
                    list(exchange);
                } else {
                    read(exchange, objects.get(key));
                }
            }
        }
    }

    private void delete(String key) {
        if (flaw != Flaw.IGNORES_DELETES) {
            objects.remove(key);
        }
    }

    private void deleteAll(HttpExchange exchange, String request) throws IOException {
        if (flaw == Flaw.LACKS_BATCHES) {
            respond(exchange, 501, "<Error><Code>NotImplemented</Code></Error>");
            return;
        }
        var result = new StringBuilder("<DeleteResult>");
        for (var key : Pattern.compile("<Key>(.*?)</Key>").matcher(request).results().toList()) {
            delete(key.group(1));
            result.append("<Deleted>").append(key.group()).append("</Deleted>");
        }
        respond(exchange, 200, result + "</DeleteResult>");
    }

    private void read(HttpExchange exchange, byte[] object) throws IOException {
        if (flaw == Flaw.IGNORES_RANGE) {
            respond(exchange, 200, new String(object, UTF_8));
            return;
        }
        var range = exchange.getRequestHeaders().getFirst("range").split("[=-]", -1);
        exchange.getResponseHeaders()
                .set("Content-Range", "bytes %s-%s/*".formatted(range[1], range[2]));
        respond(
                exchange,
                206,
                new String(
                        Arrays.copyOfRange(
                                object, Integer.parseInt(range[1]), Integer.parseInt(range[2]) + 1),
                        UTF_8));
    }

    private void list(HttpExchange exchange) throws IOException {
        var query = new HashMap<String, String>();
        for (var pair : exchange.getRequestURI().getRawQuery().split("&", -1)) {
            var parts = (pair + "=").split("=", -1);
            query.put(parts[0], URLDecoder.decode(parts[1], UTF_8));
        }
        var keys =
                matching(query.getOrDefault("prefix", ""), query.getOrDefault("start-after", ""));
        int start = Integer.parseInt(query.getOrDefault("continuation-token", "0"));
        int end =
                flaw == Flaw.IGNORES_MAX_KEYS
                        ? keys.size()
                        : Math.min(keys.size(), start + Integer.parseInt(query.get("max-keys")));
        var page = keys.subList(start, end);
        if (flaw == Flaw.SORTS_ONLY_EACH_PAGE) {
            Collections.sort(page);
        }
        var result =
                new StringBuilder(
                        "<ListBucketResult><IsTruncated>%s</IsTruncated><NextContinuationToken>%s</NextContinuationToken>"
                                .formatted(end < keys.size() && flaw != Flaw.NEVER_TRUNCATED, end));
        for (var key : page) {
            result.append(
                    "<Contents><Key>%s</Key><Size>%s</Size><LastModified>1970-01-01T00:00:01Z</LastModified></Contents>"
                            .formatted(
                                    key,
                                    flaw == Flaw.LISTS_WRONG_SIZES ? 0 : objects.get(key).length));
        }
        respond(exchange, 200, result + "</ListBucketResult>");
    }

    private List<String> matching(String prefix, String after) {
        var keys = new ArrayList<>(objects.keySet());
        keys.removeIf(key -> flaw != Flaw.IGNORES_PREFIX && !key.startsWith(prefix));
        keys.removeIf(key -> flaw != Flaw.IGNORES_START_AFTER && key.compareTo(after) <= 0);
        if (flaw == Flaw.LISTS_IN_REVERSE) {
            keys.sort(Collections.reverseOrder());
        } else if (flaw != Flaw.LISTS_IN_ORDER_OF_WRITES && flaw != Flaw.SORTS_ONLY_EACH_PAGE) {
            Collections.sort(keys);
        }
        return keys;
    }

    private static void respond(HttpExchange exchange, int status, String body) throws IOException {
        byte[] bytes = body.getBytes(UTF_8);
        exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
