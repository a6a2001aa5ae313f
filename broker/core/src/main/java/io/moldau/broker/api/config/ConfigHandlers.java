package io.moldau.broker.api.config;

import io.moldau.broker.api.HandlerDependencies;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.security.CertificateValidity;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/// Lists the handlers for configs, log levels and client quotas.
public final class ConfigHandlers {
    private ConfigHandlers() {}

    /// @param localValidator returns the reason why this node cannot apply a changed configuration
    public static List<RequestHandler<?, ?>> create(
            HandlerDependencies node,
            Function<BrokerConfig, Optional<String>> localValidator,
            Supplier<List<CertificateValidity>> certificates) {
        var metadata = node.metadata();
        var levels = LogLevels.ofThisProcess();
        var configManager =
                new ConfigAdminManager(
                        node.nodeId(),
                        metadata,
                        node.settings(),
                        levels,
                        localValidator,
                        node.policies());
        return List.of(
                new DescribeConfigsHandler(
                        node.nodeId(), metadata, node.settings(), levels, certificates),
                new AlterConfigsHandler(configManager),
                new IncrementalAlterConfigsHandler(configManager),
                new ListConfigResourcesHandler(metadata),
                new DescribeClientQuotasHandler(metadata),
                new AlterClientQuotasHandler(metadata));
    }
}
