package io.moldau.broker.api.config;

import io.moldau.broker.api.Futures;
import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ConfigEntry;
import io.moldau.broker.config.ReplicationDefaults;
import io.moldau.broker.config.ResourceSettings;
import io.moldau.broker.security.CertificateValidity;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;

/// `DescribeConfigs`, API key 32, versions 1–4.
///
/// - v1: the source and the synonyms of each value (KIP-226)
/// - v3: types and documentation (KIP-569)
/// - v4: flexible versions
///
/// Describes topics, brokers (the empty name is the cluster-wide default), loggers, groups and
/// client metrics. An error for one resource does not affect the others.
public final class DescribeConfigsHandler
        implements RequestHandler<DescribeConfigsRequestData, DescribeConfigsResponseData> {
    /// The most resources that are described on the event loop. More would delay other connections.
    private static final int INLINE_RESOURCES_MAX = 8;

    private final MetadataAccess metadata;
    private final Supplier<BrokerConfig> settings;
    private final ConfigResourceValidator resourceValidator;
    private final LogLevels levels;
    private final Supplier<List<CertificateValidity>> certificates;

    /// @param settings the current broker configuration
    /// @param certificates the validity of this node's certificates
    public DescribeConfigsHandler(
            int nodeId,
            MetadataAccess metadata,
            Supplier<BrokerConfig> settings,
            LogLevels levels,
            Supplier<List<CertificateValidity>> certificates) {
        this.metadata = metadata;
        this.settings = settings;
        this.levels = levels;
        this.certificates = certificates;
        resourceValidator = new ConfigResourceValidator(metadata, nodeId);
    }

    @Override
    public CompletableFuture<DescribeConfigsResponseData> handle(
            RequestContext context, DescribeConfigsRequestData request) {
        return request.resources().size() > INLINE_RESOURCES_MAX
                ? CompletableFuture.supplyAsync(
                        () -> describe(request), Futures.BACKGROUND_EXECUTOR)
                : CompletableFuture.completedFuture(describe(request));
    }

    /// Adds the cluster's admin users to `super.users`, unless an authorizer plug-in is configured:
    /// a plug-in does not treat them as super users.
    private ConfigEntry withAdmins(ConfigEntry entry) {
        return settings.get().authorizerPlugin().isPresent()
                ? entry
                : SuperUsersConfigEntry.withAdmins(entry, metadata.image());
    }

    private DescribeConfigsResponseData describe(DescribeConfigsRequestData request) {
        var response = new DescribeConfigsResponseData();
        boolean hasGroups =
                request.resources().stream()
                        .anyMatch(requested ->
                                requested.resourceType() == ConfigResource.Type.GROUP.id());
        Function<String, Optional<ConfigEntry>> groupDefaults =
                hasGroups ? brokerGroupDefaults() : _ -> Optional.empty();
        for (var requested : request.resources()) {
            response.results().add(describe(request, requested, groupDefaults));
        }
        return response;
    }

    private DescribeConfigsResult describe(
            DescribeConfigsRequestData request,
            DescribeConfigsResource requested,
            Function<String, Optional<ConfigEntry>> groupDefaults) {
        var resource =
                new ConfigResource(
                        ConfigResource.Type.forId(requested.resourceType()),
                        requested.resourceName());
        var rejection = resourceValidator.validateDescribe(resource);
        if (rejection.isPresent()) {
            return resourceError(requested, rejection.get().error(), rejection.get().message());
        }
        var keys =
                new HashSet<>(Objects.requireNonNullElse(requested.configurationKeys(), List.of()));
        return new DescribeConfigsResult()
                .setErrorMessage("")
                .setResourceType(requested.resourceType())
                .setResourceName(requested.resourceName())
                .setConfigs(
                        entries(resource, groupDefaults).stream()
                                .filter(entry -> keys.isEmpty() || keys.contains(entry.name()))
                                .map(entry -> withAdmins(entry))
                                .map(entry -> result(request, entry))
                                .toList());
    }

    private List<ConfigEntry> entries(
            ConfigResource resource, Function<String, Optional<ConfigEntry>> groupDefaults) {
        var image = metadata.image();
        var overrides = image.configs(resource);
        return switch (resource.type()) {
            case TOPIC -> {
                var topic = image.topic(resource.name());
                var entries = settings.get().describeTopic(overrides);
                yield topic == null ? entries : ReplicationDefaults.describe(topic, entries, image);
            }
            case BROKER ->
                    resource.isDefault()
                            ? settings.get().describeClusterDefault()
                            : Stream.of(
                                            settings.get().describeBroker(),
                                            BuildConfigEntries.ALL,
                                            CertificateConfigEntries.of(certificates.get()))
                                    .flatMap(List::stream)
                                    .toList();
            case BROKER_LOGGER ->
                    levels.levels().entrySet().stream()
                            .sorted(Map.Entry.comparingByKey())
                            .map(DescribeConfigsHandler::loggerEntry)
                            .toList();
            case GROUP -> ResourceSettings.GROUP.describe(overrides, groupDefaults);
            case CLIENT_METRICS -> ResourceSettings.CLIENT_METRICS.describe(overrides);
            case UNKNOWN -> List.of();
        };
    }

    /// Returns the broker's entry for the name of a group config.
    private Function<String, Optional<ConfigEntry>> brokerGroupDefaults() {
        var brokerEntries =
                settings.get().describeBroker().stream()
                        .filter(entry -> entry.name().startsWith("group."))
                        .collect(Collectors.toMap(ConfigEntry::name, entry -> entry));
        return name ->
                Optional.ofNullable(
                        brokerEntries.get(ResourceSettings.brokerSynonymOfGroupConfig(name)));
    }

    private static ConfigEntry loggerEntry(Map.Entry<String, String> logger) {
        return new ConfigEntry(
                logger.getKey(),
                Optional.of(logger.getValue()),
                ConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG,
                ConfigType.STRING,
                List.of(
                        new ConfigEntry.Synonym(
                                logger.getKey(),
                                Optional.of(logger.getValue()),
                                ConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG)),
                "The minimum level of the events that this logger writes.",
                false,
                false);
    }

    private static DescribeConfigsResourceResult result(
            DescribeConfigsRequestData request, ConfigEntry entry) {
        var result =
                new DescribeConfigsResourceResult()
                        .setName(entry.name())
                        .setValue(entry.value().orElse(null))
                        .setReadOnly(entry.readOnly())
                        .setConfigSource(entry.source().id())
                        .setIsSensitive(entry.sensitive())
                        .setConfigType(entry.type().id());
        if (request.includeSynonyms()) {
            result.setSynonyms(
                    entry.synonyms().stream()
                            .map(synonym -> synonym(synonym, entry.sensitive()))
                            .toList());
        }
        return result.setDocumentation(
                request.includeDocumentation() && !entry.documentation().isEmpty()
                        ? entry.documentation()
                        : null);
    }

    private static DescribeConfigsSynonym synonym(ConfigEntry.Synonym synonym, boolean sensitive) {
        return new DescribeConfigsSynonym()
                .setName(synonym.name())
                .setValue(sensitive ? null : synonym.value().orElse(null))
                .setSource(synonym.source().id());
    }

    private static DescribeConfigsResult resourceError(
            DescribeConfigsResource requested, Errors error, String message) {
        return new DescribeConfigsResult()
                .setErrorCode(error.code())
                .setErrorMessage(message)
                .setResourceType(requested.resourceType())
                .setResourceName(requested.resourceName());
    }

    @Override
    public DescribeConfigsResponseData errorResponse(
            DescribeConfigsRequestData request, Errors error, String message) {
        var response = new DescribeConfigsResponseData();
        request.resources()
                .forEach(requested ->
                        response.results().add(resourceError(requested, error, message)));
        return response;
    }
}
