package io.moldau.broker.config;

import static io.moldau.broker.config.definition.NetworkSettings.MAX_CONNECTIONS_PER_IP;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.NullMarked;

/// Validates the constraints on a broker's dynamic config that involve several settings or the
/// cluster.
@NullMarked
public record BrokerChangeRules(BrokerConfig broker, ClusterImage image) {
    /// Below [FeatureLevel#DYNAMIC_LIMITS], a node may run a version that ignores dynamic values of
    /// these.
    private static final Pattern FORMERLY_READ_ONLY =
            Pattern.compile(
                    "(listener\\.name\\.[^.]+\\.)?max\\.connections(\\.per\\.ip(\\.overrides)?)?|metric\\.reporters"
                            + "|errors\\.deadletterqueue\\.(topic\\.name\\.prefix|auto\\.create\\.topics\\.enable)"
                            + "|remote\\.log\\.(manager\\.(copier|expiration)\\.thread\\.pool\\.size|reader\\.threads)"
                            + "|remote\\.list\\.offsets\\.request\\.timeout\\.ms");

    /// Returns the reason why a resource cannot have the dynamic config `after`. Only what the
    /// change breaks is rejected, so that an earlier conflict blocks no other change.
    public Optional<String> rejection(ConfigResource resource, Map<String, String> after) {
        if (resource.type() != ConfigResource.Type.BROKER) {
            return Optional.empty();
        }
        return ignoredByEarlierVersions(image.configs(resource), after)
                .or(() -> lockout(resource, after))
                .or(() -> ClientProtectionRules.changeRejection(broker, resource, after, image));
    }

    private Optional<String> ignoredByEarlierVersions(
            Map<String, String> before, Map<String, String> after) {
        if (image.supports(FeatureLevel.DYNAMIC_LIMITS)) {
            return Optional.empty();
        }
        return after.entrySet().stream()
                .filter(entry -> !entry.getValue().equals(before.get(entry.getKey())))
                .map(Map.Entry::getKey)
                .filter(FORMERLY_READ_ONLY.asMatchPredicate())
                .findFirst()
                .map(name ->
                        name
                                + " cannot be changed at run time until every node runs this version and 'moldau cluster upgrade finalize' has been run, because earlier versions would ignore it.");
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
