package io.moldau.broker.config;

import static io.moldau.broker.config.definition.NetworkSettings.MAX_CONNECTIONS_PER_IP;

import io.moldau.metadata.ClusterImage;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.NullMarked;

/// Validates the constraints on a broker's dynamic config that involve several settings or the
/// cluster.
@NullMarked
public record BrokerChangeRules(BrokerConfig broker, ClusterImage image) {

    /// Returns the reason why a resource cannot have the dynamic config `after`. Only what the
    /// change breaks is rejected, so that an earlier conflict blocks no other change.
    public Optional<String> rejection(ConfigResource resource, Map<String, String> after) {
        if (resource.type() != ConfigResource.Type.BROKER) {
            return Optional.empty();
        }
        return lockout(resource, after)
                .or(() -> ClientProtectionRules.changeRejection(broker, resource, after, image));
    }

    private Optional<String> lockout(ConfigResource resource, Map<String, String> after) {
        return rejectsEveryAddress(broker.proposed(resource, after, image))
                        && !rejectsEveryAddress(
                                broker.proposed(resource, image.configs(resource), image))
                ? Optional.of(
                        "max.connections.per.ip=0 would reject every client; list the addresses that may connect in max.connections.per.ip.overrides.")
                : Optional.empty();
    }

    private static boolean rejectsEveryAddress(BrokerConfig config) {
        return config.getInt(MAX_CONNECTIONS_PER_IP) == 0
                && config.connectionsPerIpOverrides().isEmpty();
    }
}
