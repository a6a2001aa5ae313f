package io.moldau.cli.endpoint;

import io.moldau.broker.admin.model.AccessModel.Denial;
import io.moldau.broker.admin.model.AccessModel.UserSummary;
import io.moldau.broker.admin.model.ClusterModel.Client;
import io.moldau.broker.admin.model.ClusterModel.ClientUsage;
import io.moldau.broker.admin.model.ClusterModel.ClientUsageRequest;
import io.moldau.broker.admin.model.ClusterModel.InvalidProducer;
import io.moldau.broker.admin.model.ClusterModel.NodeRequest;
import io.moldau.broker.admin.model.GroupModel.GroupListRequest;
import io.moldau.broker.admin.model.GroupModel.GroupOffset;
import io.moldau.broker.admin.model.GroupModel.GroupRequest;
import io.moldau.broker.admin.model.GroupModel.GroupSummary;
import io.moldau.broker.admin.model.GroupModel.GroupsRequest;
import io.moldau.broker.admin.model.GroupModel.OffsetExpiry;
import io.moldau.broker.admin.model.GroupModel.OffsetSnapshot;
import io.moldau.broker.admin.model.GroupModel.Rebalance;
import io.moldau.broker.admin.model.LagModel.LagExplanation;
import io.moldau.broker.admin.model.Page;
import io.moldau.broker.admin.model.PageQuery;
import io.moldau.broker.admin.model.PositionModel.GroupPositions;
import io.moldau.broker.admin.model.PositionModel.PositionsRequest;
import io.moldau.broker.admin.model.SettingsModel.BrokerSettingsPreviewRequest;
import io.moldau.broker.admin.model.SettingsModel.SettingsPreview;
import io.moldau.broker.admin.model.SettingsModel.TopicSettingsPreviewRequest;
import io.moldau.broker.admin.model.StrayModel.DiscardedRecords;
import io.moldau.broker.admin.model.StrayModel.StrayRecordPage;
import io.moldau.broker.admin.model.StrayModel.StrayRecordsRequest;
import io.moldau.broker.admin.model.StrayModel.TopicStray;
import io.moldau.broker.admin.model.TopicModel.PartitionTiers;
import io.moldau.broker.admin.model.TopicModel.SegmentsRequest;
import io.moldau.broker.admin.model.TopicModel.TopicListRequest;
import io.moldau.broker.admin.model.TopicModel.TopicRequest;
import io.moldau.broker.admin.model.TopicModel.TopicSegment;
import io.moldau.broker.admin.model.TrashModel.DeletedTopic;
import io.moldau.broker.admin.model.TrashModel.DeletedTopicRequest;
import io.moldau.broker.admin.route.ApiRoute;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.cli.common.CliException;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/// The state of a cluster that only its admin API has. Thread-safe.
///
/// The methods throw [CliException] if no node returns the data.
public final class Diagnostics {
    private static final String METRICS_PATH = "/metrics";

    /// The admin endpoint serves only a part of the metrics without a login.
    private static final Predicate<String> HIDES_SERIES =
            Pattern.compile("^moldau_metrics_hidden_series [1-9]").asPredicate();

    private final Admin admin;
    private final EndpointLocator locator;
    private final EndpointHttp http;
    private final ListenerPages listeners;
    private final AdminApiClient api;

    /// The nodes whose own endpoint failed to serve `/metrics`, so that another node is asked.
    private final Set<Integer> indirectNodes = ConcurrentHashMap.newKeySet();

    /// The items of several nodes.
    ///
    /// @param errors why the items of other nodes are missing
    public record Partial<T>(List<T> items, Set<String> errors) {}

    Diagnostics(Admin admin, EndpointLocator locator, EndpointHttp http, ListenerPages listeners) {
        this.admin = admin;
        this.locator = locator;
        this.http = http;
        this.listeners = listeners;
        this.api = new AdminApiClient(admin, locator, http, listeners);
    }

    public Partial<Client> clients() throws Exception {
        return fromEach(ApiRoutes.CLIENTS, page -> page, this::nodes);
    }

    public Partial<InvalidProducer> invalidProducers() throws Exception {
        return fromEach(ApiRoutes.INVALID_PRODUCERS, page -> page, this::nodes);
    }

    public Partial<Denial> denials() throws Exception {
        return fromEach(ApiRoutes.DENIALS, page -> page, this::nodes);
    }

    /// @param nodes the nodes whose segments are needed; those of others may be included
    public Partial<TopicSegment> segments(
            String topic, boolean withFollowers, Collection<Node> nodes) throws Exception {
        return fromEach(
                ApiRoutes.SEGMENTS,
                page -> new SegmentsRequest(topic, withFollowers, page),
                () -> nodes);
    }

    /// Returns no items unless the topic is tiered.
    public List<PartitionTiers> tiers(String topic) throws Exception {
        return orFail(() -> api.list(ApiRoutes.TIERS, page -> new TopicListRequest(topic, page)))
                .items();
    }

    public Page<TopicStray> strays(String topic) throws Exception {
        return orFail(() -> api.list(ApiRoutes.STRAYS, page -> new TopicListRequest(topic, page)));
    }

    public DiscardedRecords discardSaved(String topic) throws Exception {
        var _ = strays(topic); // Selects the node, and rejects an unknown topic.
        return orFail(() -> api.delete(ApiRoutes.DISCARD_SAVED, new TopicRequest(topic)));
    }

    public StrayRecordPage strayRecords(StrayRecordsRequest request) throws Exception {
        return orFail(() -> api.call(ApiRoutes.STRAY_RECORDS, request));
    }

    public List<Rebalance> rebalances(String group) throws Exception {
        return listOf(ApiRoutes.REBALANCES, group);
    }

    public LagExplanation lag(String group) throws Exception {
        return orFail(() -> api.call(ApiRoutes.LAG_EXPLANATION, new GroupRequest(group)));
    }

    public GroupPositions positions(PositionsRequest request) throws Exception {
        return orFail(() -> api.call(ApiRoutes.POSITIONS, request));
    }

    /// Returns the `progress` of the groups that have one, or nothing if the API is unavailable.
    public Map<String, String> groupProgress() throws Exception {
        return tryApi(() ->
                        api.list(
                                ApiRoutes.GROUPS,
                                page -> new GroupsRequest(page, null, null, null)))
                .stream()
                .flatMap(page -> page.items().stream())
                .filter(group -> group.progress() != null)
                .collect(
                        Collectors.toMap(
                                GroupSummary::id, GroupSummary::progress, (first, _) -> first));
    }

    public List<OffsetSnapshot> offsetHistory(String group) throws Exception {
        return listOf(ApiRoutes.OFFSET_HISTORY, group);
    }

    /// Omits the partitions whose leader is unavailable.
    public List<GroupOffset> sharePartitions(String group) throws Exception {
        return listOf(ApiRoutes.GROUP_OFFSETS, group).stream()
                .filter(offset -> offset.share() != null)
                .toList();
    }

    /// Returns empty if none of the group's offsets expires soon.
    public Optional<OffsetExpiry> offsetExpiry(String group) throws Exception {
        var detail = orFail(() -> api.call(ApiRoutes.GROUP, new GroupRequest(group)));
        return Optional.ofNullable(detail.offsetsExpireInMs())
                .map(inMs -> new OffsetExpiry(group, detail.expiringOffsets(), inMs));
    }

    /// Returns the names of the users that bypass ACLs.
    public List<String> adminUsers() throws Exception {
        return orFail(() -> api.list(ApiRoutes.USERS, page -> page)).items().stream()
                .filter(UserSummary::admin)
                .map(UserSummary::name)
                .toList();
    }

    /// Returns the lines of a node's metrics. A client that may not read all of them through the
    /// API gets those that `/metrics` shows it.
    public List<String> metrics(Node node) throws Exception {
        var request = new NodeRequest(node.id());
        var direct = tryNode(() -> api.callNode(node, ApiRoutes.NODE_METRICS, request).text());
        Callable<String> fromApi = () -> api.call(ApiRoutes.NODE_METRICS, request).text();
        return linesOf(direct.isPresent() ? direct.get() : metricsWithoutListener(node, fromApi));
    }

    /// Only a line feed ends a line of metrics. The format does not escape a carriage return in a
    /// label, such as a group id.
    private static List<String> linesOf(String metrics) {
        return List.of(metrics.split("\n"));
    }

    /// Prefers the node's own endpoint to the API, because it depends on no other node.
    private String metricsWithoutListener(Node node, Callable<String> fromApi) throws Exception {
        if (!locator.given().isEmpty()) {
            try {
                return orFail(fromApi);
            } catch (CliException failure) {
                try {
                    return listeners.read(node.id(), METRICS_PATH);
                } catch (CliException unreadable) {
                    throw listeners.hasResponded() ? unreadable : failure;
                }
            }
        }
        // The node stays in the set if its endpoint fails or the request is interrupted.
        boolean triesApiFirst = !indirectNodes.add(node.id());
        var indirect = triesApiFirst ? tryApi(fromApi) : Optional.<String>empty();
        if (indirect.isPresent()) {
            return indirect.get();
        }
        try {
            var text = scrape(node);
            indirectNodes.remove(node.id());
            return text;
        } catch (CliException failure) {
            locator.forget(node);
            if (triesApiFirst) {
                throw failure;
            }
            return orFail(fromApi); // Its failure names a missing permission.
        }
    }

    private String scrape(Node node) throws Exception {
        var url = locator.urlOf(node);
        var response = http.get(url, METRICS_PATH);
        if (response.requiresLogin() || linesOf(response.body()).stream().anyMatch(HIDES_SERIES)) {
            return listeners.read(node.id(), METRICS_PATH);
        }
        if (response.status() != HttpURLConnection.HTTP_OK) {
            throw CliException.failure(
                    "The admin endpoint %s rejected the request: %s"
                            .formatted(url, response.body().strip()));
        }
        return response.body();
    }

    /// Returns the clients that use the most of a node's thread time and memory.
    public List<ClientUsage> clientUsage(Node node) throws Exception {
        Function<PageQuery, ClientUsageRequest> request =
                page -> new ClientUsageRequest(node.id(), page);
        var direct = tryNode(() -> api.listNode(node, ApiRoutes.CLIENT_USAGE, request));
        if (direct.isPresent()) {
            return direct.get();
        }
        var usage = orFail(() -> api.list(ApiRoutes.CLIENT_USAGE, request));
        if (!usage.unavailableNodes().isEmpty()) {
            throw CliException.failure(usage.unavailableNodes().getFirst().reason());
        }
        return usage.items();
    }

    /// Returns what a change of the settings of a topic, a node or the cluster deletes.
    ///
    /// @param topicId the topic must still have this id; null for any
    public SettingsPreview previewSettings(
            ConfigResource resource, @Nullable String topicId, String changes) throws Exception {
        return orFail(() ->
                resource.type() == ConfigResource.Type.TOPIC
                        ? api.call(
                                ApiRoutes.PREVIEW_TOPIC_CONFIGS,
                                new TopicSettingsPreviewRequest(resource.name(), topicId, changes))
                        : api.call(
                                ApiRoutes.PREVIEW_BROKER_CONFIGS,
                                new BrokerSettingsPreviewRequest(
                                        resource.isDefault()
                                                ? null
                                                : Integer.valueOf(resource.name()),
                                        changes)));
    }

    /// Returns the deleted topics that can be restored, newest first.
    public List<DeletedTopic> trash() throws Exception {
        return orFail(() -> api.list(ApiRoutes.TRASH, page -> page)).items();
    }

    public void purge(DeletedTopicRequest topic) throws Exception {
        var _ = trash(); // Finds an endpoint of this cluster.
        var _ = orFail(() -> api.delete(ApiRoutes.PURGE_TOPIC, topic));
    }

    private <T> List<T> listOf(ApiRoute<GroupListRequest, Page<T>> route, String group)
            throws Exception {
        return orFail(() -> api.list(route, page -> new GroupListRequest(group, page))).items();
    }

    private static <T> T orFail(Callable<T> fromApi) throws Exception {
        try {
            return fromApi.call();
        } catch (AdminApiClient.RejectedException rejected) {
            throw CliException.failure(rejected.getMessage());
        }
    }

    private static <T> Optional<T> tryApi(Callable<T> fromApi) throws Exception {
        try {
            return Optional.of(orFail(fromApi));
        } catch (CliException _) {
            return Optional.empty();
        }
    }

    private Collection<Node> nodes() throws Exception {
        return admin.describeCluster().nodes().get();
    }

    /// The endpoints that the user has named come before a node's listener.
    private <T> Optional<T> tryNode(Callable<T> fromListener) throws Exception {
        return locator.given().isEmpty() ? tryApi(fromListener) : Optional.empty();
    }

    /// Returns the items of all nodes. If no node serves them to this client, each node may still
    /// serve its own.
    private <Q, T> Partial<T> fromEach(
            ApiRoute<Q, Page<T>> route,
            Function<PageQuery, Q> request,
            Callable<Collection<Node>> nodes)
            throws Exception {
        var result = new Partial<T>(new ArrayList<>(), new LinkedHashSet<>());
        try {
            var page = api.list(route, request);
            result.items().addAll(page.items());
            page.unavailableNodes().forEach(missing -> result.errors().add(missing.reason()));
        } catch (AdminApiClient.RejectedException rejected) {
            var asked = rejected.isAboutConnection ? nodes.call() : List.<Node>of();
            for (var node : asked) {
                try {
                    result.items().addAll(api.listNode(node, route, request));
                } catch (CliException | AdminApiClient.RejectedException failure) {
                    result.errors()
                            .add(
                                    "Node %s is not shown. %s"
                                            .formatted(node.id(), failure.getMessage()));
                }
            }
            if (result.errors().size() == asked.size()) {
                throw CliException.failure(rejected.getMessage());
            }
        }
        return result;
    }
}
