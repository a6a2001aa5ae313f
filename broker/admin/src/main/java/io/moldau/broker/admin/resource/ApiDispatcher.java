package io.moldau.broker.admin.resource;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.moldau.broker.acl.AuthorizationRequest;
import io.moldau.broker.acl.AuthorizationResult;
import io.moldau.broker.acl.Resource;
import io.moldau.broker.admin.HttpApi;
import io.moldau.broker.admin.auth.Authenticator;
import io.moldau.broker.admin.auth.HttpPeer;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.Caller;
import io.moldau.broker.admin.cluster.LocalRegistry;
import io.moldau.broker.admin.cluster.NodeClient;
import io.moldau.broker.admin.cluster.NodeQueries;
import io.moldau.broker.admin.cluster.QuorumContact;
import io.moldau.broker.admin.cluster.ReportCache;
import io.moldau.broker.admin.json.InvalidJsonException;
import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.json.JsonWriter;
import io.moldau.broker.admin.model.ApiError;
import io.moldau.broker.admin.model.Empty;
import io.moldau.broker.admin.model.SessionModel.LoginRequest;
import io.moldau.broker.admin.model.TopicAction;
import io.moldau.broker.admin.operation.ShownTopic;
import io.moldau.broker.admin.records.CallerCluster;
import io.moldau.broker.admin.records.DeadLetterLister;
import io.moldau.broker.admin.records.IdempotenceToken;
import io.moldau.broker.admin.records.PositionFinder;
import io.moldau.broker.admin.records.ReadLimiter;
import io.moldau.broker.admin.records.RecordBrowser;
import io.moldau.broker.admin.records.RecordCodecs;
import io.moldau.broker.admin.records.RecordProducer;
import io.moldau.broker.admin.records.RecordResender;
import io.moldau.broker.admin.records.Redriver;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.admin.route.ApiRoute;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.admin.route.Download;
import io.moldau.broker.admin.route.OpenApi;
import io.moldau.broker.admin.route.Permission;
import io.moldau.broker.admin.route.RequestBinding;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.http.ExchangeMemory;
import io.moldau.broker.http.HttpExchange;
import io.moldau.broker.records.registry.RegistryUnavailableException;
import io.moldau.broker.records.value.CodecException;
import io.moldau.env.Clock;
import io.moldau.metadata.MinimumLevel;
import io.moldau.quorum.QuorumStatus;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Serves `/api/v1`. Each request is checked for its origin, authenticated, bound to its record,
/// authorized and then handled. The HTTP server has already checked the `Host` header. A request
/// from a Kafka listener starts with the binding.
public final class ApiDispatcher implements HttpApi {

    private static final String JSON = "application/json";

    /// Enough for a record of 1 MiB in Base64.
    private static final int BODY_BYTES_MAX = 2 << 20;

    private static final int LOGIN_BYTES_MAX = 32 << 10;

    private final Authenticator authenticator;
    private final NodeClient cluster;
    private final BooleanSupplier isRestoring;
    private final Clock clock;
    private final ApiHandlers handlers = new ApiHandlers();
    private final RecentChanges recentChanges = new RecentChanges();
    private final QuorumContact quorumContact;

    record Match(ApiRoute<?, ?> route, Map<String, String> parameters) {}

    /// @param explainer decides an ACL request; throws [ApiException] if the node cannot
    public ApiDispatcher(
            Authenticator authenticator,
            NodeClient cluster,
            Supplier<QuorumStatus> quorum,
            ProblemFinder problems,
            Supplier<BrokerConfig> settings,
            Function<AuthorizationRequest, AuthorizationResult> explainer,
            BooleanSupplier isRestoring,
            @Nullable LocalRegistry registry,
            Clock clock) {
        this.isRestoring = isRestoring;
        this.authenticator = authenticator;
        this.cluster = cluster;
        this.clock = clock;
        this.quorumContact = new QuorumContact(cluster::barrier, clock);
        handlers.on(ApiRoutes.PERMISSIONS, PermissionResource::list);
        var groups = new GroupSummaries(new ReportCache<>(cluster, NodeQueries.GROUPS, clock));
        new ClusterResource(quorum, groups, problems, clock).register(handlers);
        new TopicResource(new ReportCache<>(cluster, NodeQueries.TOPICS, clock), settings)
                .register(handlers);
        new GroupResource(groups, new LagExplainer(clock)).register(handlers);
        new AclResource(explainer).register(handlers);
        BalancerResource.register(handlers);
        var previews = new SettingsPreviewer(settings, clock);
        previews.register(handlers);
        BrokerConfigResource.register(handlers, previews);
        LinkResource.register(handlers, clock);
        TopicConfigResource.register(handlers, previews);
        handlers.on(ApiRoutes.TRIM_TOPIC, new TopicTrimmer(settings, clock)::trim);
        handlers.on(ApiRoutes.RESET_OFFSETS, new OffsetResetter(clock)::reset);
        handlers.on(ApiRoutes.TRAFFIC, (call, _) -> ClusterTraffic.read(call, clock.wallMs()));
        TransactionResource.register(handlers);
        TrashResource.register(handlers, settings);
        UserResource.register(handlers, settings);
        QuotaResource.register(handlers);
        new SchemaResource(registry).register(handlers);
        var reads = new ReadLimiter();
        var codecs = new RecordCodecs(settings.get(), registry);
        var browser = new RecordBrowser(reads, codecs, clock);
        var producer = new RecordProducer(clock, codecs);
        var resender = new RecordResender(clock, reads);
        handlers.on(ApiRoutes.RECORDS, browser::read);
        handlers.on(
                ApiRoutes.POSITIONS,
                new PositionResource(new LagExplainer(clock), new PositionFinder(reads, codecs))
                        ::find);
        handlers.on(ApiRoutes.EXPORT, browser::export);
        handlers.on(ApiRoutes.STRAY_RECORDS, browser::readStray);
        handlers.on(ApiRoutes.PRODUCE, producer::produce);
        handlers.on(
                ApiRoutes.TOPIC_SUBJECTS,
                (call, request) -> RecordCodecs.subjectsOf(call, request.topic()));
        handlers.on(ApiRoutes.IDEMPOTENCE_TOKEN, IdempotenceToken::issue);
        handlers.on(ApiRoutes.RESEND_PLAN, resender::plan);
        handlers.on(ApiRoutes.RESEND, resender::resend);
        handlers.on(ApiRoutes.DEAD_LETTERS, new DeadLetterLister(clock, reads)::list);
        handlers.on(ApiRoutes.REDRIVE, new Redriver(clock, reads)::step);
    }

    @Override
    public Download respond(HttpExchange exchange) throws IOException {
        var peer = HttpPeer.of(exchange);
        authenticator.checkConnection(peer);
        requireServing();
        var byMethod = find(exchange.target());
        var match = byMethod.get(exchange.method());
        if (match == null) {
            var methods = String.join(", ", byMethod.keySet()) + ", OPTIONS";
            exchange.responseHeaders().set("Allow", methods);
            if (exchange.method().equals("OPTIONS")) {
                return new Download("text/plain", "", Map.of());
            }
            throw wrongMethod(methods);
        }
        return handle(exchange, peer, match);
    }

    /// Serves a client that a Kafka listener has authenticated. It has no session.
    ///
    /// @throws ApiException for a status other than 200
    public Download respond(
            Caller caller,
            String method,
            URI target,
            ByteString body,
            boolean isForThisNodeOnly,
            ExchangeMemory memory) {
        requireServing();
        var byMethod = find(target);
        byMethod.remove("HEAD");
        var match = byMethod.get(method);
        if (match == null) {
            throw wrongMethod(String.join(", ", byMethod.keySet()));
        }
        var route = match.route();
        if (route.equals(ApiRoutes.OPEN_API)) {
            return openApi();
        }
        if (route.path().equals(ApiRoutes.SESSION.path())) {
            throw new ApiException(
                    404,
                    ApiError.UNKNOWN_ROUTE,
                    "A Kafka connection has no session: its listener has authenticated it.");
        }
        var nodes = isForThisNodeOnly ? cluster.thisNodeOnly() : cluster;
        memory.setClient(caller.clientName());
        memory.awaitBody(Math.min(body.size(), BODY_BYTES_MAX));
        var request = bind(match, target, body.toByteArray(), BODY_BYTES_MAX);
        return handleAs(
                new ApiCall(caller, nodes, cluster.image(), memory), route, target, request);
    }

    private void requireServing() {
        MinimumLevel.problem(cluster.image())
                .ifPresent(problem -> {
                    throw ApiException.of(Errors.BROKER_NOT_AVAILABLE, problem);
                });
        if (isRestoring.getAsBoolean()) {
            throw ApiException.of(
                    Errors.BROKER_NOT_AVAILABLE,
                    "The cluster is being restored from a backup. 'moldau backup list' shows the progress.");
        }
    }

    private static ApiException wrongMethod(String methods) {
        return new ApiException(
                405, ApiError.UNKNOWN_ROUTE, "This route accepts %s.".formatted(methods));
    }

    private static Download openApi() {
        return new Download(JSON, OpenApi.document() + "\n", Map.of());
    }

    private Download handle(HttpExchange exchange, HttpPeer peer, Match match) throws IOException {
        var route = match.route();
        if (route.equals(ApiRoutes.OPEN_API)) {
            return openApi();
        }
        if (route.equals(ApiRoutes.SESSION)) {
            var session = authenticator.session(peer);
            if (session.principal() != null) {
                addClusterId(exchange);
            }
            return json(route.response(), session);
        }
        if (route.equals(ApiRoutes.LOGIN)) {
            var login =
                    authenticator.login(
                            peer, (LoginRequest) bind(match, exchange, LOGIN_BYTES_MAX));
            exchange.responseHeaders().set("Set-Cookie", login.cookie());
            addClusterId(exchange);
            return json(route.response(), login.session());
        }
        var imageAtLogin = cluster.image();
        var caller = authenticator.authenticate(peer, isChange(route));
        if (route.equals(ApiRoutes.LOGOUT)) {
            exchange.responseHeaders().set("Set-Cookie", authenticator.logout(peer));
            return json(route.response(), new Empty());
        }
        var admitted = new ApiCall(caller, cluster, imageAtLogin);
        exchange.memory().setClient(caller.clientName());
        var request = bind(match, exchange, BODY_BYTES_MAX);
        rejectIfRemoved(admitted);
        if (isChange(route)) {
            recentChanges.add(caller, peer.header(ApiRoutes.REQUEST_ID_HEADER));
        } else if (!quorumContact.confirm()) {
            exchange.responseHeaders()
                    .set(
                            ApiRoutes.STALE_HEADER,
                            "Node %s has no contact with the metadata quorum, so it may not know of recent changes."
                                    .formatted(cluster.localNodeId()));
        }
        // The body may have taken long, so the image is read now.
        var call = new ApiCall(caller, cluster, cluster.image(), exchange.memory());
        var response = handleAs(call, route, exchange.target(), request);
        if (!isChange(route)) {
            rejectIfRemoved(admitted);
        }
        addClusterId(exchange);
        return response;
    }

    private void addClusterId(HttpExchange exchange) {
        exchange.responseHeaders()
                .set(
                        ApiRoutes.CLUSTER_ID_HEADER,
                        URLEncoder.encode(cluster.image().clusterId(), UTF_8));
    }

    private static void rejectIfRemoved(ApiCall admitted) {
        if (admitted.isUserRemoved()) {
            throw new ApiException(
                    403,
                    ApiError.AUTHENTICATION_REQUIRED,
                    "The user was removed while its request was running. Log in as another user.");
        }
    }

    private Download handleAs(ApiCall call, ApiRoute<?, ?> route, URI target, Object request) {
        authorize(call, route, request);
        if (request instanceof TopicAction action) {
            requireShownTopic(call, route, action);
        }
        var memory = Objects.requireNonNull(call.memory());
        Supplier<Download> counted =
                () -> {
                    var response = run(call, route, target, request);
                    memory.addResponse(response.heapBytes());
                    return response;
                };
        return isChange(route) ? counted.get() : memory.repeatable(counted);
    }

    private void requireShownTopic(ApiCall call, ApiRoute<?, ?> route, TopicAction action) {
        var id = action.topicId();
        if (id == null) {
            return;
        }
        if (route.permission() instanceof Permission.ByHandler) {
            call.authorize(AclOperation.DESCRIBE, Resource.topic(action.topic()), ApiKeys.METADATA);
        }
        call.cluster().catchUp();
        ShownTopic.require(new CallerCluster(call, clock), action.topic(), id);
    }

    private Download run(ApiCall call, ApiRoute<?, ?> route, URI target, Object request) {
        Object response;
        try {
            response = handlers.handle(route, call, request);
        } catch (RegistryUnavailableException unavailable) {
            throw ApiException.of(Errors.BROKER_NOT_AVAILABLE, unavailable.getMessage());
        } catch (InvalidJsonException | CodecException invalid) {
            throw ApiException.invalid(invalid.getMessage());
        }
        if (isChange(route)) {
            cluster.auditor()
                    .onHttpRequestCompleted(call.caller().actor(), route.method() + " " + target);
        }
        return response instanceof Download download ? download : json(route.response(), response);
    }

    private static boolean isChange(ApiRoute<?, ?> route) {
        return !route.method().equals("GET");
    }

    /// Returns the routes of the request's path by method.
    static Map<String, Match> find(URI target) {
        var rawPath = Objects.requireNonNullElse(target.getRawPath(), "");
        var path =
                rawPath.startsWith(ApiRoutes.PREFIX)
                        ? rawPath.substring(ApiRoutes.PREFIX.length())
                        : "";
        var byMethod = new TreeMap<String, Match>();
        for (var route : ApiRoutes.all()) {
            route.match(path)
                    .ifPresent(parameters ->
                            byMethod.putIfAbsent(route.method(), new Match(route, parameters)));
        }
        if (byMethod.isEmpty()) {
            throw new ApiException(
                    404,
                    ApiError.UNKNOWN_ROUTE,
                    "There is no such route. /api/v1/openapi.json lists the routes.");
        }
        if (byMethod.containsKey("GET")) {
            byMethod.put("HEAD", byMethod.get("GET"));
        }
        return byMethod;
    }

    private static Object bind(Match match, HttpExchange exchange, int bodyBytesMax)
            throws IOException {
        var body = exchange.body().read(bodyBytesMax + 1);
        return bind(match, exchange.target(), body, bodyBytesMax);
    }

    private static Object bind(Match match, URI target, byte[] body, int bodyBytesMax) {
        if (body.length > bodyBytesMax) {
            throw new ApiException(
                    413,
                    Errors.MESSAGE_TOO_LARGE.name(),
                    "The body must not exceed %s bytes.".formatted(bodyBytesMax)
                            + (match.route().equals(ApiRoutes.PRODUCE)
                                    ? " This is a limit of the admin API, not of the topic; 'moldau produce' sends larger records."
                                    : ""));
        }
        // All its fields are optional, so this would store a record without a key or a value.
        if (body.length == 0 && match.route().equals(ApiRoutes.PRODUCE)) {
            throw ApiException.invalid(
                    "The request has no body. Send the record as JSON, such as {\"value\": {\"text\": \"hello\"}}.");
        }
        try {
            return RequestBinding.bind(
                    match.route(), match.parameters(), target.getRawQuery(), body);
        } catch (InvalidJsonException invalid) {
            throw ApiException.invalid(invalid.getMessage());
        }
    }

    private static void authorize(ApiCall call, ApiRoute<?, ?> route, Object request) {
        var fields = route.request();
        call.authorize(
                route.permission(),
                name -> (String) fields.fields().get(fields.indexOf(name)).get(request));
    }

    private static Download json(JsonType type, Object value) {
        return new Download(JSON, JsonWriter.write(type, value) + "\n", Map.of());
    }
}
