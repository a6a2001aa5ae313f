package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.model.ProblemList;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.LimitSettings;
import io.moldau.broker.limits.StateCounts;
import io.moldau.metadata.MetadataStore;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.NullMarked;

/// Warns of the limits of the cluster that are nearly reached, and names the applications that have
/// created most of that state.
///
/// @param metadataUsage the used fraction of this node's memory for metadata
@NullMarked
public record LimitProblems(
        MetadataStore store, Supplier<BrokerConfig> settings, DoubleSupplier metadataUsage)
        implements ProblemSource {
    /// An application's generated names, such as `orders-sink-3-1742`, differ from the first part
    /// with a digit on.
    private static final Pattern GENERATED_PART =
            Pattern.compile("(\\b[a-fA-F]+)?[0-9].*", Pattern.DOTALL);

    private static final int PREFIX_CHARS_MAX = 100;

    /// The user must be allowed to describe so many of the names that a message counts.
    private static final int AUTHORIZED_NAMES = 1_000;

    @Override
    public void check(ApiCall call, ProblemList problems) {
        for (var count : StateCounts.of(store, settings.get())) {
            if (count.used() > ProblemList.LIMIT_USAGE_MAX * count.limit()) {
                problems.addNearLimit(
                        "The cluster uses %s of %s=%s."
                                .formatted(count.used(), count.setting(), count.limit()),
                        largestShare(call, count.type()));
            }
        }
        double usage = metadataUsage.getAsDouble();
        if (usage > ProblemList.LIMIT_USAGE_MAX) {
            problems.addNearLimit(
                    "The metadata uses %s%% of %s on node %s."
                            .formatted(
                                    Math.round(100 * usage),
                                    LimitSettings.MAX_METADATA_BYTES_PER_NODE.name(),
                                    call.cluster().localNodeId()),
                    Stream.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)
                            .map(type -> largestShare(call, type))
                            .collect(Collectors.joining()));
        }
    }

    /// Returns a sentence that begins with a space, or an empty string if the user may not see it.
    private String largestShare(ApiCall call, ResourceType type) {
        var counts =
                StateCounts.names(type, store)
                        .collect(
                                Collectors.groupingBy(
                                        LimitProblems::prefixOf, Collectors.counting()));
        return counts.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .filter(largest ->
                        largest.getValue() > 1
                                && !largest.getKey().isEmpty()
                                && mayDescribe(call, type, largest.getKey()))
                .map(largest ->
                        " %s %ss begin with '%s'."
                                .formatted(
                                        largest.getValue(),
                                        JsonType.nameOf(type).replace('_', ' '),
                                        largest.getKey()))
                .orElse("");
    }

    private boolean mayDescribe(ApiCall call, ResourceType type, String prefix) {
        var names =
                StateCounts.names(type, store)
                        .filter(name -> name.startsWith(prefix))
                        .limit(AUTHORIZED_NAMES)
                        .toList();
        return call.describable(type, names).size() == names.size();
    }

    private static String prefixOf(String name) {
        return GENERATED_PART
                .matcher(name.substring(0, Math.min(name.length(), PREFIX_CHARS_MAX)))
                .replaceFirst("");
    }
}
