package io.moldau.broker.api;

import io.moldau.broker.config.Authorizers;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ConfigEntry;
import io.moldau.broker.config.ResourceSettings;
import io.moldau.broker.security.CertificateTerm;
import java.util.List;
import java.util.Map;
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
import org.apache.kafka.common.protocol.ApiKeys;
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
    private static final int FEW = 8;

    private final MetadataAccess metadata;
    private final Supplier<BrokerConfig> settings;
    private final ConfigTargets targets;
    private final LogLevels levels;
    private final Supplier<List<CertificateTerm>> certificates;

    /// @param settings the current broker configuration
    /// @param certificates the validity of this node's certificates
    public DescribeConfigsHandler(
            int self,
            MetadataAccess metadata,
            Supplier<BrokerConfig> settings,
            LogLevels levels,
            Supplier<List<CertificateTerm>> certificates) {
        this.metadata = metadata;
        this.settings = settings;
        this.levels = levels;
        this.certificates = certificates;
        targets = new ConfigTargets(metadata, self);
    }

    @Override
    public ApiKeys key() {
        return ApiKeys.DESCRIBE_CONFIGS;
    }

    @Override
    public CompletableFuture<DescribeConfigsResponseData> handle(
            RequestContext context, DescribeConfigsRequestData request) {
        return request.resources().size() > FEW
                ? CompletableFuture.supplyAsync(() -> describe(request), Futures.ASIDE)
                : CompletableFuture.completedFuture(describe(request));
    }

    /// Adds the cluster's admin users to `super.users`, unless an authorizer plug-in is configured:
    /// a plug-in does not treat them as super users.
    private ConfigEntry withAdmins(ConfigEntry entry) {
        return Authorizers.plugin(settings.get()).isPresent()
                ? entry
                : SuperUsers.described(entry, metadata.image());
    }

    private DescribeConfigsResponseData describe(DescribeConfigsRequestData request) {
        var response = new DescribeConfigsResponseData();
        boolean hasGroups =
                request.resources().stream()
                        .anyMatch(asked -> asked.resourceType() == ConfigResource.Type.GROUP.id());
        Function<String, Optional<ConfigEntry>> groupDefaults =
                hasGroups ? ofAllGroups() : _ -> Optional.empty();
        for (var asked : request.resources()) {
            response.results().add(describe(request, asked, groupDefaults));
        }
        return response;
    }

    private DescribeConfigsResult describe(
            DescribeConfigsRequestData request,
            DescribeConfigsResource asked,
            Function<String, Optional<ConfigEntry>> groupDefaults) {
        var resource =
                new ConfigResource(
                        ConfigResource.Type.forId(asked.resourceType()), asked.resourceName());
        var refusal = targets.refusal(resource);
        if (refusal.isPresent()) {
            return refused(asked, refusal.get().error(), refusal.get().message());
        }
        var keys = asked.configurationKeys();
        return new DescribeConfigsResult()
                .setErrorMessage("")
                .setResourceType(asked.resourceType())
                .setResourceName(asked.resourceName())
                .setConfigs(
                        entries(resource, groupDefaults).stream()
                                .filter(entry ->
                                        keys == null
                                                || keys.isEmpty()
                                                || keys.contains(entry.name()))
                                .map(entry -> withAdmins(entry))
                                .map(entry -> result(request, entry))
                                .toList());
    }

    private List<ConfigEntry> entries(
            ConfigResource resource, Function<String, Optional<ConfigEntry>> groupDefaults) {
        var overrides = metadata.image().configs(resource);
        return switch (resource.type()) {
            case TOPIC -> settings.get().describeTopic(overrides);
            case BROKER ->
                    resource.isDefault()
                            ? settings.get().describeClusterDefault()
                            : Stream.concat(
                                            settings.get().describeBroker().stream(),
                                            CertificateEntries.of(certificates.get()).stream())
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

    /// The broker-level default of a consumer group config (KIP-848) has the same name with the
    /// prefix `group.`.
    private Function<String, Optional<ConfigEntry>> ofAllGroups() {
        var ofBroker =
                settings.get().describeBroker().stream()
                        .filter(entry -> entry.name().startsWith("group.consumer."))
                        .collect(Collectors.toMap(ConfigEntry::name, entry -> entry));
        return name -> Optional.ofNullable(ofBroker.get("group." + name));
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

    private static DescribeConfigsResult refused(
            DescribeConfigsResource asked, Errors error, String message) {
        return new DescribeConfigsResult()
                .setErrorCode(error.code())
                .setErrorMessage(message)
                .setResourceType(asked.resourceType())
                .setResourceName(asked.resourceName());
    }

    @Override
    public DescribeConfigsResponseData errorResponse(
            DescribeConfigsRequestData request, Errors error, String message) {
        var response = new DescribeConfigsResponseData();
        request.resources()
                .forEach(asked -> response.results().add(refused(asked, error, message)));
        return response;
    }
}
