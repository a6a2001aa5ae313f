package io.moldau.broker.admin.rest;

import static java.util.stream.Collectors.joining;

import io.moldau.broker.acl.Resource;
import io.moldau.broker.admin.ServiceLogin;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.Caller;
import io.moldau.broker.admin.records.BatchProducer;
import io.moldau.broker.admin.records.RecordCodecs;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.http.HttpBody;
import io.moldau.broker.http.HttpExchange;
import io.moldau.broker.http.HttpReply;
import io.moldau.broker.http.HttpService;
import io.moldau.broker.http.HttpStream;
import io.moldau.env.Clock;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.NullMarked;

/// Authenticates, routes and authorizes the requests of the port. The body is read only after that.
@NullMarked
public final class RestServer implements HttpService {
    private static final Map<String, String> V2_HEADERS = headers("application/vnd.kafka.v2+json");
    private static final Map<String, String> JSON_HEADERS = headers("application/json");

    private final ServiceLogin login;
    private final RestBackend backend;
    private final RestStats stats;
    private final ToIntFunction<InetAddress> connectionLimits;

    private volatile boolean isStopping;

    public RestServer(
            ServiceLogin login,
            RecordCodecs codecs,
            RestStats stats,
            ToIntFunction<InetAddress> connectionLimits,
            Clock clock,
            int bodyBytesMax) {
        this.login = login;
        this.backend =
                new RestBackend(
                        new BatchProducer(clock),
                        new ThrottledUsers(clock),
                        codecs,
                        clock,
                        bodyBytesMax);
        this.stats = stats;
        this.connectionLimits = connectionLimits;
    }

    @Override
    public int connectionsMaxOf(InetAddress address) {
        return connectionLimits.applyAsInt(address);
    }

    /// Rejects new requests, and ends the streams.
    public void stop() {
        isStopping = true;
    }

    /// Makes the running requests respond, also if they lack the result of a record.
    public void endRetries() {
        backend.producer().stop();
    }

    @Override
    public HttpReply respond(HttpExchange exchange) throws IOException {
        try {
            requireRunning();
            return authenticateAndHandle(exchange);
        } catch (RestException rejection) {
            return reply(RestResponse.of(rejection), JSON_HEADERS);
        } catch (ApiException rejection) {
            if (rejection.status() == 429) {
                exchange.responseHeaders().set("Retry-After", rejection.retryAfterS());
            }
            return reply(RestResponse.of(RestException.of(rejection)), JSON_HEADERS);
        }
    }

    private void requireRunning() {
        if (isStopping) {
            throw new RestException(
                    RestException.RETRIABLE,
                    "This node is stopping, and stores no more records. Use another node.");
        }
    }

    private ApiCall callOf(Caller caller, HttpExchange exchange) {
        var admitted = login.callOf(caller);
        return new ApiCall(caller, admitted.cluster(), admitted.image(), exchange.memory());
    }

    private HttpReply authenticateAndHandle(HttpExchange exchange) throws IOException {
        var user = login.authenticate(exchange);
        var caller =
                new Caller(
                        user.principal(),
                        user.listener(),
                        user.address(),
                        user.channel(),
                        Caller.PRODUCE_CLIENT_ID);
        exchange.memory().setClient(caller.clientName() + " records");
        var call = callOf(caller, exchange);
        var match = find(exchange);
        var cluster = match.parameters().get("cluster");
        if (cluster != null && !cluster.equals(call.image().clusterId())) {
            throw new RestException(
                    RestException.NOT_FOUND,
                    "The path names another cluster. This one has the id %s."
                            .formatted(call.image().clusterId()));
        }
        long startNanos = backend.clock().monotonicNanos();
        try {
            var response = handle(exchange, call, match);
            boolean isV2 =
                    match.route().isV2()
                            && !exchange.headers().get("Accept", "").equals("application/json");
            var reply = reply(response, isV2 ? V2_HEADERS : JSON_HEADERS);
            if (reply.body() instanceof HttpBody.Streamed) {
                exchange.memory().keepBodyForResponse();
            }
            return reply;
        } finally {
            stats.onHandled(match.route(), backend.clock().monotonicNanos() - startNanos);
        }
    }

    private static RestRoute.Match find(HttpExchange exchange) {
        var matches = RestRoute.find(exchange.target().getRawPath());
        var method = exchange.method().equals("HEAD") ? "GET" : exchange.method();
        for (var match : matches) {
            if (match.route().method().equals(method)) {
                return match;
            }
        }
        if (matches.isEmpty()) {
            throw new RestException(
                    RestException.NOT_FOUND,
                    "There is no such route. This port only produces records, with POST /topics/TOPIC or POST /v3/clusters/ID/topics/TOPIC/records.");
        }
        var methods = matches.stream().map(each -> each.route().method()).collect(joining(", "));
        exchange.responseHeaders().set("Allow", methods);
        throw new RestException(405, "This route accepts %s.".formatted(methods));
    }

    private RestResponse handle(HttpExchange exchange, ApiCall call, RestRoute.Match match)
            throws IOException {
        var topic = match.topic();
        return switch (match.route()) {
            case V2_PRODUCE, V2_PRODUCE_TO_PARTITION -> {
                var type = V2Produce.typeOf(mediaTypeOf(exchange));
                var partition = match.partition().orElse(null);
                var body = authorizeAndRead(exchange, call, topic);
                yield new V2Produce(new ProduceCall(call, topic, backend, body.length), type)
                        .respond(body, partition);
            }
            case V3_PRODUCE, V3_PRODUCE_BATCH -> {
                V3Produce.checkType(mediaTypeOf(exchange));
                var stream = exchange.stream();
                if (stream != null && match.route() == RestRoute.V3_PRODUCE) {
                    yield respondToStream(exchange, stream, call, topic);
                }
                var body = authorizeAndRead(exchange, call, topic);
                var request = new V3Produce(new ProduceCall(call, topic, backend, body.length));
                yield match.route() == RestRoute.V3_PRODUCE
                        ? request.respondToRecords(body)
                        : request.respondToBatch(body);
            }
            case ROOT -> RestResponse.of(Map.of());
            case V2_TOPICS -> RestResponse.of(views(exchange, call).v2Topics());
            case V2_TOPIC -> RestResponse.of(views(exchange, call).v2Topic(topic));
            case V2_PARTITIONS -> RestResponse.of(views(exchange, call).v2Partitions(topic));
            case V2_PARTITION ->
                    RestResponse.of(
                            views(exchange, call)
                                    .v2Partition(topic, match.partition().orElseThrow()));
            case V3_CLUSTERS -> RestResponse.of(views(exchange, call).v3Clusters());
            case V3_CLUSTER -> RestResponse.of(views(exchange, call).v3Cluster());
            case V3_TOPIC -> RestResponse.of(views(exchange, call).v3Topic(topic));
        };
    }

    private static MetadataViews views(HttpExchange exchange, ApiCall call) {
        return new MetadataViews(
                call,
                "%s://%s%s/v3"
                        .formatted(
                                exchange.tls() == null ? "http" : "https",
                                exchange.headers().get("Host", "localhost"),
                                exchange.target().getRawPath().startsWith("/kafka/")
                                        ? "/kafka"
                                        : ""));
    }

    /// A web page can send none of the accepted types to another origin without its consent.
    private static String mediaTypeOf(HttpExchange exchange) {
        var header = exchange.headers().get("Content-Type", "");
        int end = header.indexOf(';');
        return (end < 0 ? header : header.substring(0, end)).strip().toLowerCase(Locale.ROOT);
    }

    private byte[] authorizeAndRead(HttpExchange exchange, ApiCall call, String topic)
            throws IOException {
        admit(exchange, call, topic);
        var body = exchange.body().read(backend.bodyBytesMax() + 1);
        if (body.length > backend.bodyBytesMax()) {
            throw RestException.bodyTooLarge(backend.bodyBytesMax());
        }
        checkAfterRead(call);
        return body;
    }

    private void admit(HttpExchange exchange, ApiCall call, String topic) {
        call.authorize(AclOperation.WRITE, Resource.topic(topic), ApiKeys.PRODUCE);
        if (Long.parseLong(exchange.headers().get("Content-Length", "0"))
                > backend.bodyBytesMax()) {
            throw RestException.bodyTooLarge(backend.bodyBytesMax());
        }
        backend.throttled().await(call);
    }

    /// The client decides how long its body takes. The leaders check the ACLs again.
    private void checkAfterRead(ApiCall call) {
        requireRunning();
        if (call.isUserRemoved()) {
            throw new RestException(
                    RestException.NOT_AUTHORIZED,
                    "The user was removed while its request was running.");
        }
        backend.throttled().rejectIfLong(call);
    }

    /// Sends the results of all groups but the last, which is also the first with a failure.
    private RestResponse respondToStream(
            HttpExchange exchange, HttpStream stream, ApiCall first, String topic)
            throws IOException {
        admit(exchange, first, topic);
        var groups = new V3Stream(stream, exchange.memory(), backend, this::requireRunning);
        var response = produceGroup(first, first, topic, groups.nextGroup());
        while (response.failure() == null && !groups.hasEnded()) {
            stream.write(reply(response, JSON_HEADERS));
            response = RestResponse.EMPTY; // Frees the records.
            var group = groups.nextGroup();
            if (group.length > 0) {
                authenticateAgain(exchange);
                var call = callOf(first.caller(), exchange);
                admit(exchange, call, topic);
                response = produceGroup(first, call, topic, group);
            }
        }
        return response;
    }

    private RestResponse produceGroup(ApiCall first, ApiCall call, String topic, byte[] group) {
        checkAfterRead(first);
        return new V3Produce(new ProduceCall(call, topic, backend, group.length))
                .respondToRecords(group);
    }

    /// A stream ends with its password or token. Kerberos would take its ticket for a replay.
    private void authenticateAgain(HttpExchange exchange) {
        var authorization = exchange.headers().get("Authorization", "");
        if (!authorization.toLowerCase(Locale.ROOT).startsWith("negotiate")) {
            var _ = login.authenticate(exchange);
        }
    }

    @Override
    public HttpReply error(String target, int status, String message) {
        return reply(RestResponse.of(new RestException(status, message)), JSON_HEADERS);
    }

    private HttpReply reply(RestResponse response, Map<String, String> headers) {
        stats.onResponse(response);
        return new HttpReply(response.status(), headers, HttpBody.of(response.body()));
    }

    private static Map<String, String> headers(String contentType) {
        return Map.of(
                "Content-Type", contentType,
                "Cache-Control", "no-store",
                "X-Content-Type-Options", "nosniff");
    }
}
