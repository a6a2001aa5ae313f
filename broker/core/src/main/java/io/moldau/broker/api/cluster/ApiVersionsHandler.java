package io.moldau.broker.api.cluster;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.security.DelayedAuthenticationFailure;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersionCollection;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// `ApiVersions`, API key 18, versions 0–5.
///
/// - v1: throttle time
/// - v3: flexible versions, except in the response header; the client's software name and version
///   (KIP-511); feature levels (KIP-584)
/// - v4: the range of a supported feature may start at level 0; older versions omit such features
/// - v5: the cluster id and node id that the client expects to reach (KIP-1242)
///
/// A request with an unsupported version gets a v0 response with UNSUPPORTED_VERSION and the
/// version range of this API only. The connection handler builds it with [#errorResponse].
public final class ApiVersionsHandler
        implements RequestHandler<ApiVersionsRequestData, ApiVersionsResponseData> {
    /// Letters and digits, with dots and hyphens between them.
    private static final Pattern SOFTWARE_NAME_OR_VERSION =
            Pattern.compile("[a-zA-Z0-9](?:[-.a-zA-Z0-9]*[a-zA-Z0-9])?");

    private static final int FEATURES_SINCE = 3;
    private static final int FEATURES_FROM_ZERO_SINCE = 4;

    private final Collection<? extends RequestHandler<?, ?>> others;
    private final ApiVersionCollection supportedApis = new ApiVersionCollection();
    private final Supplier<BrokerFeatures> features;
    private final Supplier<String> clusterId;
    private final int nodeId;

    /// @param others all other handlers of the listener, whose version ranges are advertised
    /// @param features called for each request, because feature levels change at run time
    public ApiVersionsHandler(
            Collection<? extends RequestHandler<?, ?>> others,
            Supplier<BrokerFeatures> features,
            Supplier<String> clusterId,
            int nodeId) {
        this.others = List.copyOf(others);
        this.features = features;
        this.clusterId = clusterId;
        this.nodeId = nodeId;
        others.forEach(handler -> supportedApis.add(range(handler)));
        supportedApis.add(range(this));
    }

    private static ApiVersion range(RequestHandler<?, ?> handler) {
        return new ApiVersion()
                .setApiKey(handler.key().id)
                .setMinVersion(advertisedMin(handler))
                .setMaxVersion(handler.maxVersion());
    }

    /// Produce is advertised from v0 although v0–2 are rejected: librdkafka up to 2.8 would
    /// otherwise disable compression and other features (KAFKA-18659).
    private static short advertisedMin(RequestHandler<?, ?> handler) {
        return handler.key() == ApiKeys.PRODUCE
                ? ApiKeys.PRODUCE_API_VERSIONS_RESPONSE_MIN_VERSION
                : handler.minVersion();
    }

    @Override
    public CompletableFuture<ApiVersionsResponseData> handle(
            RequestContext context, ApiVersionsRequestData request) {
        var authenticator = context.connection().saslAuthenticator();
        if (authenticator.isPresent() && authenticator.get().abortExchange()) {
            return DelayedAuthenticationFailure.respondAndClose(
                    context.connection(),
                    authenticator.get(),
                    errorResponse(request, Errors.ILLEGAL_SASL_STATE, ""));
        }
        var error = validate(context.apiVersion(), request);
        if (error.isPresent()) {
            return reject(request, error.get(), error.get().message());
        }
        if (context.apiVersion() >= FEATURES_SINCE) {
            context.connection()
                    .clientSoftware(request.clientSoftwareName(), request.clientSoftwareVersion());
        }
        return CompletableFuture.completedFuture(response(context.apiVersion()));
    }

    private Optional<Errors> validate(short version, ApiVersionsRequestData request) {
        if (version < FEATURES_SINCE) {
            return Optional.empty();
        }
        boolean hasOnlyOneId = (request.clusterId() == null) != (request.nodeId() == -1);
        if (hasOnlyOneId
                || !SOFTWARE_NAME_OR_VERSION.matcher(request.clientSoftwareName()).matches()
                || !SOFTWARE_NAME_OR_VERSION.matcher(request.clientSoftwareVersion()).matches()) {
            return Optional.of(Errors.INVALID_REQUEST);
        }
        return isMisrouted(request) ? Optional.of(Errors.REBOOTSTRAP_REQUIRED) : Optional.empty();
    }

    private boolean isMisrouted(ApiVersionsRequestData request) {
        return request.clusterId() != null
                && (!request.clusterId().equals(clusterId.get()) || request.nodeId() != nodeId);
    }

    private ApiVersionCollection advertised() {
        var apis = supportedApis.duplicate();
        for (var handler : others) {
            if (!handler.isAdvertised()) {
                apis.remove(apis.find(handler.key().id));
            }
        }
        return apis;
    }

    private ApiVersionsResponseData response(short version) {
        var response = new ApiVersionsResponseData().setApiKeys(advertised());
        if (version < FEATURES_SINCE) {
            return response;
        }
        var levels = features.get();
        levels.supported()
                .forEach((name, range) -> {
                    if (range.min() > 0 || version >= FEATURES_FROM_ZERO_SINCE) {
                        response.supportedFeatures()
                                .add(
                                        new SupportedFeatureKey()
                                                .setName(name)
                                                .setMinVersion(range.min())
                                                .setMaxVersion(range.max()));
                    }
                });
        levels.finalized()
                .forEach((name, level) ->
                        response.finalizedFeatures()
                                .add(
                                        new FinalizedFeatureKey()
                                                .setName(name)
                                                .setMinVersionLevel(level)
                                                .setMaxVersionLevel(level)));
        return response.setFinalizedFeaturesEpoch(levels.finalizedEpoch());
    }

    @Override
    public ApiVersionsResponseData errorResponse(
            ApiVersionsRequestData request, Errors error, String message) {
        var response = new ApiVersionsResponseData().setErrorCode(error.code());
        if (error == Errors.UNSUPPORTED_VERSION) {
            response.apiKeys().add(range(this)); // The client retries with a supported version.
        }
        return response;
    }
}
