package io.moldau.broker.app;

import io.moldau.broker.access.PluginAuthorizer;
import io.moldau.broker.access.PluginExecutor;
import io.moldau.broker.api.AdminPolicies;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.AccessSettings;
import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.net.BoundListener;
import io.moldau.broker.setting.Authorizers;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.broker.setting.Plugins;
import io.moldau.env.FailureCauses;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The life cycle of the authorizer and policy plug-ins: create, configure, start and close.
///
/// They are created before the data directories are opened, configured when the node id is known,
/// and the authorizer is started when the listeners are bound.
final class AccessPlugins implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(AccessPlugins.class);
    private static final long LOG_INTERVAL_MS = 10_000;

    /// Kafka calls an authorizer from its request threads, of which it has eight by default.
    private static final int AUTHORIZER_THREADS = 8;

    /// Kafka calls a policy from one thread, so a policy need not be thread-safe.
    private static final int POLICY_THREADS = 1;

    private final Plugins plugins;
    private final long timeoutMs;
    private final @Nullable Authorizer authorizerPlugin;
    private final @Nullable CreateTopicPolicy topicPolicy;
    private final @Nullable AlterConfigPolicy configPolicy;
    private final List<AutoCloseable> configured = new ArrayList<>();
    private final List<PluginExecutor> executors = new ArrayList<>();
    private @Nullable PluginAuthorizer authorizer;
    private @Nullable CompletableFuture<Boolean> ready;
    private AdminPolicies policies = AdminPolicies.NONE;

    /// @throws InvalidSettingException if a setting is invalid or a plug-in cannot be created
    AccessPlugins(BrokerConfig config) {
        AccessSettingsValidator.validate(config);
        plugins = config.plugins();
        timeoutMs = config.getInt(AccessSettings.ACCESS_PLUGIN_TIMEOUT_MS);
        authorizerPlugin =
                config.authorizerPlugin()
                        .map(name -> plugins.create(Authorizers.SETTING, name, Authorizer.class))
                        .orElse(null);
        topicPolicy =
                create(
                        config,
                        AccessSettings.CREATE_TOPIC_POLICY_CLASS_NAME,
                        CreateTopicPolicy.class);
        configPolicy =
                create(
                        config,
                        AccessSettings.ALTER_CONFIG_POLICY_CLASS_NAME,
                        AlterConfigPolicy.class);
    }

    private <T> @Nullable T create(BrokerConfig config, Setting setting, Class<T> type) {
        return config.find(setting)
                .map(name -> plugins.create(setting.name(), name, type))
                .orElse(null);
    }

    /// @param config the settings, including the node id
    /// @throws InvalidSettingException if a plug-in rejects the configuration
    void configure(BrokerConfig config) {
        if (authorizerPlugin != null) {
            var executor =
                    configure(Authorizers.SETTING, authorizerPlugin, config, AUTHORIZER_THREADS);
            authorizer = new PluginAuthorizer(authorizerPlugin, executor);
        }
        policies =
                new AdminPolicies(
                        policy(AccessSettingsValidator.TOPIC_POLICY, topicPolicy, config),
                        policy(AccessSettingsValidator.CONFIG_POLICY, configPolicy, config));
    }

    private <P extends Configurable> AdminPolicies.@Nullable Policy<P> policy(
            String setting, @Nullable P plugin, BrokerConfig config) {
        return plugin == null
                ? null
                : new AdminPolicies.Policy<>(
                        plugin, configure(setting, plugin, config, POLICY_THREADS));
    }

    private PluginExecutor configure(
            String setting, Configurable plugin, BrokerConfig config, int threads) {
        try {
            configured.add(
                    plugins.call(() -> {
                        plugin.configure(new HashMap<>(config.originals()));
                        // A Monitorable plug-in needs a registry. Its metrics are not exported.
                        return Plugin.wrapInstance(plugin, new Metrics(), setting);
                    }));
        } catch (Throwable failure) {
            throw startFailure(setting, plugin, "configure()", failure);
        }
        var executor = new PluginExecutor(setting, plugins.loader(), threads, timeoutMs);
        executors.add(executor);
        return executor;
    }

    Optional<PluginAuthorizer> authorizer() {
        return Optional.ofNullable(authorizer);
    }

    AdminPolicies policies() {
        return policies;
    }

    /// Like [#start], but does not wait.
    void beginStart(BrokerConfig config, String clusterId, List<BoundListener> bound) {
        if (authorizer == null || ready != null) {
            return;
        }
        var server = ServerInfo.of(config, clusterId, bound);
        try {
            ready = plugins.call(() -> authorizer.start(server)).thenApply(_ -> true);
        } catch (Throwable failure) {
            throw startFailure(Authorizers.SETTING, authorizerPlugin, "start()", failure);
        }
    }

    /// Starts the authorizer plug-in and waits, without a time limit as in Kafka, until it is ready
    /// for every listener. Each listener serves requests as soon as the plug-in is ready for it.
    ///
    /// @param bound the client listeners, with their actual ports
    /// @throws InvalidSettingException if the plug-in fails to start
    void start(BrokerConfig config, String clusterId, List<BoundListener> bound) {
        beginStart(config, clusterId, bound);
        if (ready == null) {
            return;
        }
        var server = ServerInfo.of(config, clusterId, bound);
        try {
            while (!ready.copy()
                    .completeOnTimeout(false, LOG_INTERVAL_MS, TimeUnit.MILLISECONDS)
                    .join()) {
                LOGGER.atWarn()
                        .addKeyValue("listeners", notReady(server))
                        .log(
                                "waiting for the authorizer to start; these listeners close every"
                                        + " connection until then");
            }
        } catch (Throwable failure) {
            throw startFailure(Authorizers.SETTING, authorizerPlugin, "start()", failure);
        }
    }

    private List<String> notReady(ServerInfo server) {
        return server.endpoints().stream()
                .map(Endpoint::listener)
                .filter(listener -> !authorizer.isReady(listener))
                .toList();
    }

    private static InvalidSettingException startFailure(
            String setting, Object plugin, String method, Throwable failure) {
        LOGGER.atError()
                .addKeyValue("setting", setting)
                .setCause(failure)
                .log("plug-in failed to start");
        return new InvalidSettingException(
                "%s names %s, whose %s failed (%s); correct the plug-in's settings or its class path."
                        .formatted(
                                setting,
                                plugin.getClass().getName(),
                                method,
                                FailureCauses.unwrap(failure)));
    }

    private record ServerInfo(
            ClusterResource clusterResource,
            int brokerId,
            List<Endpoint> endpoints,
            Endpoint interBrokerEndpoint,
            List<String> earlyStartListeners)
            implements AuthorizerServerInfo {

        static ServerInfo of(BrokerConfig config, String clusterId, List<BoundListener> bound) {
            Map<String, Endpoint> endpoints = new LinkedHashMap<>();
            var ports =
                    bound.stream()
                            .collect(Collectors.toMap(BoundListener::name, BoundListener::port));
            for (var spec : config.listeners()) {
                var host = spec.host().isEmpty() ? null : spec.host();
                var name = spec.name();
                endpoints.put(
                        name, new Endpoint(name, spec.securityProtocol(), host, ports.get(name)));
            }
            return new ServerInfo(
                    new ClusterResource(clusterId),
                    config.nodeId(),
                    List.copyOf(endpoints.values()),
                    endpoints.isEmpty() ? null : endpoints.get(config.interBrokerListener().name()),
                    AccessSettingsValidator.earlyStartListeners(config));
        }
    }

    /// Waits for each plug-in's `close()` up to the time limit. The executor logs a failure.
    @Override
    public void close() {
        executors.forEach(PluginExecutor::close);
        for (var plugin : configured) {
            try (var closing = new PluginExecutor("plugin-close", plugins.loader(), 1, timeoutMs)) {
                closing.call(
                                () -> {
                                    plugin.close();
                                    return true;
                                })
                        .exceptionally(_ -> false)
                        .join();
            }
        }
    }
}
