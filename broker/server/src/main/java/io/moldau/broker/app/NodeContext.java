package io.moldau.broker.app;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ConfigService;
import io.moldau.env.Clock;
import io.moldau.quorum.MetadataQuorum;
import java.util.concurrent.CompletableFuture;

/// The state that all subsystems of a node share. It exists once the node belongs to a cluster.
///
/// @param config the static settings, with the node id
/// @param settings the settings including dynamic changes
/// @param components receives everything that must be closed when the node stops
/// @param failure completed with a message when a fatal error requires the process to stop
record NodeContext(
        BrokerConfig config,
        ConfigService settings,
        MetadataQuorum quorum,
        Clock clock,
        Components components,
        CompletableFuture<String> failure) {
    int nodeId() {
        return config.nodeId();
    }
}
