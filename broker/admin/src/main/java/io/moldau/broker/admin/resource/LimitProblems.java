package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.LimitUsage;
import io.moldau.broker.admin.cluster.NodeQueries.NodeReport;
import io.moldau.broker.admin.cluster.NodeResults;
import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.model.ProblemList;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.limits.StateCounts;
import io.moldau.metadata.MetadataStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.NullMarked;

/// Warns of the limits that are nearly reached, and names the applications that use most of them.
@NullMarked
public record LimitProblems(MetadataStore store, Supplier<BrokerConfig> settings)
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
        for (var count : StateCounts.of(store, settings.get(), ProblemList.LIMIT_USAGE_MAX)) {
            problems.addNearLimit(
                    "The cluster uses %s of %s=%s."
                            .formatted(count.used(), count.setting(), count.limit()),
                    largestShare(call, count.type()));
        }
    }

    static void checkNodes(ApiCall call, NodeResults<NodeReport> reports, ProblemList problems) {
        var metadataCauses = new HashMap<ResourceType, String>(); // The same for all nodes.
        reports.byNode()
                .forEach((node, report) -> {
                    for (var usage : report.limits()) {
                        if (usage.fraction() > ProblemList.LIMIT_USAGE_MAX) {
                            problems.addNodeNearLimit(
                                    node,
                                    usage.fraction(),
                                    nameOf(usage.kind()),
                                    causesOf(usage, call, metadataCauses),
                                    remedyFor(usage.kind()));
                        }
                    }
                });
    }

    private static String nameOf(LimitUsage.Kind kind) {
        return switch (kind) {
            case FILES -> "its limit of open files";
            case CONNECTIONS -> "its limit of connections";
            case METADATA -> "its memory for metadata";
            case GROUP_MEMBERS -> "its memory for group members";
            case PRODUCER_STATE -> "its memory for producer state";
        };
    }

    private static String remedyFor(LimitUsage.Kind kind) {
        return switch (kind) {
            case FILES -> "Raise 'ulimit -n'.";
            case CONNECTIONS ->
                    "Close unused clients, or raise max.connections, 'ulimit -n' or the heap size.";
            case METADATA ->
                    "Delete what is unused, or raise the heap size or max.metadata.bytes.per.node.";
            case GROUP_MEMBERS ->
                    "Stop unused consumers, or raise the heap size or max.group.member.bytes.per.node.";
            case PRODUCER_STATE ->
                    "Reuse producers, lower producer.id.expiration.ms, or raise the heap size.";
        };
    }

    private static String causesOf(
            LimitUsage usage, ApiCall call, Map<ResourceType, String> known) {
        var largest = usage.largestUser();
        Function<ResourceType, String> shareOf =
                type -> known.computeIfAbsent(type, _ -> largestShare(call, type));
        return switch (usage.kind()) {
            case FILES -> "";
            case CONNECTIONS ->
                    largest == null
                            ? ""
                            : " The client address with the most is %s.".formatted(largest);
            case PRODUCER_STATE ->
                    largest == null
                                    || call.describable(ResourceType.TOPIC, List.of(largest))
                                            .isEmpty()
                            ? ""
                            : " The producers of topic %s use the most.".formatted(largest);
            case METADATA ->
                    Stream.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)
                            .map(shareOf)
                            .collect(Collectors.joining());
            case GROUP_MEMBERS ->
                    StateCounts.largestGroup(call.image())
                                    .filter(group ->
                                            !call.describable(ResourceType.GROUP, List.of(group))
                                                    .isEmpty())
                                    .map(group ->
                                            " The cluster's largest group is %s.".formatted(group))
                                    .orElse("")
                            + shareOf.apply(ResourceType.GROUP);
        };
    }

    /// Returns a sentence that begins with a space, or an empty string if the user may not see it.
    private static String largestShare(ApiCall call, ResourceType type) {
        var counts =
                StateCounts.names(type, call.image(), call.cluster().offsets())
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

    private static boolean mayDescribe(ApiCall call, ResourceType type, String prefix) {
        var names =
                StateCounts.names(type, call.image(), call.cluster().offsets())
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
