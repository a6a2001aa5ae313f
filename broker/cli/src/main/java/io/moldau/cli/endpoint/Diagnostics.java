package io.moldau.cli.endpoint;

import io.moldau.broker.admin.model.AccessModel.Denial;
import io.moldau.broker.admin.model.AccessModel.UserSummary;
import io.moldau.broker.admin.model.ClusterModel.Client;
import io.moldau.broker.admin.model.ClusterModel.ClientUsage;
import io.moldau.broker.admin.model.ClusterModel.ClientUsageRequest;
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
import io.moldau.broker.admin.model.StrayModel.StrayRecordPage;
import io.moldau.broker.admin.model.StrayModel.StrayRecordsRequest;
import io.moldau.broker.admin.model.StrayModel.TopicStray;
import io.moldau.broker.admin.model.TopicModel.PartitionTiers;
import io.moldau.broker.admin.model.TopicModel.SegmentsRequest;
import io.moldau.broker.admin.model.TopicModel.TopicListRequest;
import io.moldau.broker.admin.model.TopicModel.TopicSegment;
import io.moldau.broker.admin.model.TrashModel.DeletedTopic;
import io.moldau.broker.admin.model.TrashModel.DeletedTopicRequest;
import io.moldau.broker.admin.route.ApiRoute;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.admin.route.PageFormats;
import io.moldau.cli.common.CliException;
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
import org.jspecify.annotations.Nullable;

/// The state of a cluster that only its admin API has. Thread-safe.
///
/// The tab-separated pages are used if the admin API does not return the data: the nodes run an
/// earlier release, the upgrade is not finalized, or the client may not use the API. The methods
/// throw [CliException] if neither returns it.
public final class Diagnostics {
    /// The admin endpoint serves only a part of the metrics without a login.
    private static final Predicate<String> HIDES_SERIES =
            Pattern.compile("^moldau_metrics_hidden_series [1-9]").asPredicate();

    private final Admin admin;
    private final EndpointLocator locator;
    private final EndpointHttp http;
    private final ListenerPages listeners;
    private final AdminApiClient api;

    /// The pages that their node's own endpoint failed to serve, so that their data is read through
    /// another node.
    private final Set<NodePage> indirectPages = ConcurrentHashMap.newKeySet();

    private record NodePage(int nodeId, String path) {}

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
        return fromEach(
                () -> api.list(ApiRoutes.CLIENTS, page -> page),
                this::nodes,
                TabSeparatedPages::clients);
    }

    public Partial<Denial> denials() throws Exception {
        return fromEach(
                () -> api.list(ApiRoutes.DENIALS, page -> page),
                this::nodes,
                TabSeparatedPages::denials);
    }

    /// @param nodes the nodes whose segments are needed; those of others may be included
    public Partial<TopicSegment> segments(
            String topic, boolean withFollowers, Collection<Node> nodes) throws Exception {
        return fromEach(
                () ->
                        api.list(
                                ApiRoutes.SEGMENTS,
                                page -> new SegmentsRequest(topic, withFollowers, page)),
                () -> nodes,
                pages -> pages.segments(topic));
    }

    /// Returns no items unless the topic is tiered.
    public List<PartitionTiers> tiers(String topic) throws Exception {
        return withoutFallback(
                        () -> api.list(ApiRoutes.TIERS, page -> new TopicListRequest(topic, page)))
                .items();
    }

    public Page<TopicStray> strays(String topic) throws Exception {
        return withoutFallback(
                () -> api.list(ApiRoutes.STRAYS, page -> new TopicListRequest(topic, page)));
    }

    public StrayRecordPage strayRecords(StrayRecordsRequest request) throws Exception {
        return withoutFallback(() -> api.call(ApiRoutes.STRAY_RECORDS, request));
    }

    public List<Rebalance> rebalances(String group, Node coordinator) throws Exception {
        return fromOne(
                () -> listOf(ApiRoutes.REBALANCES, group),
                () -> List.of(coordinator),
                pages -> pages.rebalances(group));
    }

    public LagExplanation lag(String group) throws Exception {
        return withoutFallback(() -> api.call(ApiRoutes.LAG_EXPLANATION, new GroupRequest(group)));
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
        return fromOne(
                () -> listOf(ApiRoutes.OFFSET_HISTORY, group),
                this::nodes,
                pages -> pages.offsetHistory(group));
    }

    /// Omits the partitions whose leader is unavailable.
    public List<GroupOffset> sharePartitions(String group, Node coordinator) throws Exception {
        return fromOne(
                () ->
                        listOf(ApiRoutes.GROUP_OFFSETS, group).stream()
                                .filter(offset -> offset.share() != null)
                                .toList(),
                () -> List.of(coordinator),
                pages -> pages.sharePartitions(group));
    }

    /// Returns empty if none of the group's offsets expires soon.
    public Optional<OffsetExpiry> offsetExpiry(String group, Node coordinator) throws Exception {
        return fromOne(
                () -> {
                    var detail = api.call(ApiRoutes.GROUP, new GroupRequest(group));
                    return Optional.ofNullable(detail.offsetsExpireInMs())
                            .map(inMs -> new OffsetExpiry(group, detail.expiringOffsets(), inMs));
                },
                () -> List.of(coordinator),
                pages -> pages.offsetExpiry(group));
    }

    /// Returns the names of the users that bypass ACLs.
    public List<String> adminUsers() throws Exception {
        return fromOne(
                () ->
                        api.list(ApiRoutes.USERS, page -> page).items().stream()
                                .filter(UserSummary::admin)
                                .map(UserSummary::name)
                                .toList(),
                this::nodes,
                pages -> pages.lines("/admins"));
    }

    /// Returns the lines of a node's metrics.
    public List<String> metrics(Node node) throws Exception {
        var direct = api.callNode(node, ApiRoutes.NODE_METRICS, new NodeRequest(node.id()));
        if (direct.isPresent()) {
            return direct.get().text().lines().toList();
        }
        return fromNode(
                node,
                () ->
                        api.call(ApiRoutes.NODE_METRICS, new NodeRequest(node.id()))
                                .text()
                                .lines()
                                .toList(),
                "/metrics",
                lines ->
                        lines.stream().anyMatch(HIDES_SERIES)
                                ? listeners.read(node.id(), "/metrics").lines().toList()
                                : lines);
    }

    /// Returns the clients that use the most of a node's thread time and memory.
    public List<ClientUsage> clientUsage(Node node) throws Exception {
        var all = new PageQuery(null, null, false, 0, PageQuery.LIMIT_MAX);
        var direct =
                api.callNode(node, ApiRoutes.CLIENT_USAGE, new ClientUsageRequest(node.id(), all))
                        .filter(usage -> usage.unavailableNodes().isEmpty());
        if (direct.isPresent()) {
            return direct.get().items();
        }
        Callable<List<ClientUsage>> fromApi =
                () -> {
                    var usage =
                            api.list(
                                    ApiRoutes.CLIENT_USAGE,
                                    page -> new ClientUsageRequest(node.id(), page));
                    if (!usage.unavailableNodes().isEmpty()) {
                        throw CliException.failure(usage.unavailableNodes().getFirst().reason());
                    }
                    return usage.items();
                };
        return fromNode(
                node, fromApi, PageFormats.CLIENT_USAGE_PATH, PageFormats.CLIENT_USAGE::read);
    }

    /// For a node whose listener does not serve the API. Prefers the node's own endpoint to the
    /// API, because it depends on no other node.
    private <T> T fromNode(
            Node node, Callable<T> fromApi, String path, Function<List<String>, T> fromPage)
            throws Exception {
        if (!locator.given().isEmpty()) {
            try {
                return withoutFallback(fromApi);
            } catch (CliException failure) {
                try {
                    return fromPage.apply(listeners.read(node.id(), path).lines().toList());
                } catch (CliException unreadable) {
                    throw listeners.hasResponded() ? unreadable : failure;
                }
            }
        }
        // The page stays in the set if the node's endpoint fails or the request is interrupted.
        var page = new NodePage(node.id(), path);
        boolean triesApiFirst = !indirectPages.add(page);
        var indirect = triesApiFirst ? tryApi(fromApi) : Optional.<T>empty();
        if (indirect.isPresent()) {
            return indirect.get();
        }
        try {
            var lines = pagesOf(node).lines(path);
            indirectPages.remove(page);
            return fromPage.apply(lines);
        } catch (CliException failure) {
            locator.forget(node);
            return (triesApiFirst ? indirect : tryApi(fromApi)).orElseThrow(() -> failure);
        }
    }

    /// Returns the deleted topics that can be restored, newest first.
    public List<DeletedTopic> trash() throws Exception {
        return withoutFallback(() -> api.list(ApiRoutes.TRASH, page -> page)).items();
    }

    public void purge(DeletedTopicRequest topic) throws Exception {
        var _ = trash(); // Finds an endpoint of this cluster.
        var _ = withoutFallback(() -> api.delete(ApiRoutes.PURGE_TOPIC, topic));
    }

    private <T> List<T> listOf(ApiRoute<GroupListRequest, Page<T>> route, String group)
            throws Exception {
        return api.list(route, page -> new GroupListRequest(group, page)).items();
    }

    private static <T> T withoutFallback(Callable<T> fromApi) throws Exception {
        try {
            return fromApi.call();
        } catch (AdminApiClient.RejectedException rejected) {
            throw CliException.failure(rejected.getMessage());
        }
    }

    private static <T> Optional<T> tryApi(Callable<T> fromApi) throws Exception {
        try {
            return Optional.of(withoutFallback(fromApi));
        } catch (CliException _) {
            return Optional.empty();
        }
    }

    private Collection<Node> nodes() throws Exception {
        return admin.describeCluster().nodes().get();
    }

    private TabSeparatedPages pagesOf(Node node) throws Exception {
        return new TabSeparatedPages(http, listeners, locator.urlOf(node), node.id());
    }

    private List<Callable<TabSeparatedPages>> pagesOf(Callable<Collection<Node>> nodes)
            throws Exception {
        return locator.given().isEmpty()
                ? nodes.call().stream()
                        .<Callable<TabSeparatedPages>>map(node -> () -> pagesOf(node))
                        .toList()
                : locator.given().stream()
                        .<Callable<TabSeparatedPages>>map(
                                url -> () -> new TabSeparatedPages(http, listeners, url, null))
                        .toList();
    }

    /// Returns the result of the API, or else that of the first node whose page can be read.
    private <T> T fromOne(
            Callable<T> fromApi,
            Callable<Collection<Node>> nodes,
            Function<TabSeparatedPages, T> fromPage)
            throws Exception {
        Exception failure;
        try {
            return fromApi.call();
        } catch (CliException | AdminApiClient.RejectedException unavailable) {
            failure = unavailable;
        }
        for (var pages : pagesOf(nodes)) {
            try {
                return fromPage.apply(pages.call());
            } catch (CliException unreadable) {
                failure =
                        failure instanceof AdminApiClient.RejectedException
                                        && !listeners.hasResponded()
                                ? failure
                                : unreadable;
            }
        }
        throw CliException.failure(failure.getMessage());
    }

    /// Returns the items of the API, completed from the pages of the nodes that it lacks.
    private <T> Partial<T> fromEach(
            Callable<Page<T>> fromApi,
            Callable<Collection<Node>> nodes,
            Function<TabSeparatedPages, List<T>> fromPage)
            throws Exception {
        Page<T> page;
        try {
            page = fromApi.call();
        } catch (AdminApiClient.RejectedException rejected) {
            return fromPages(nodes, fromPage, rejected.getMessage());
        } catch (CliException _) {
            return fromPages(nodes, fromPage, null);
        }
        var result = new Partial<T>(new ArrayList<>(page.items()), new LinkedHashSet<>());
        for (var missing : page.unavailableNodes()) {
            // A fenced node and a controller are not among the nodes.
            var node =
                    nodes.call().stream().filter(each -> each.id() == missing.node()).findFirst();
            try {
                var pages = pagesOf(node.orElseThrow(() -> CliException.failure(missing.reason())));
                result.items().addAll(fromPage.apply(pages));
            } catch (CliException _) {
                result.errors().add(missing.reason());
            }
        }
        return result;
    }

    /// @param rejection the API's reason, which says more than the failure of a page, unless a
    ///   listener has authenticated the client
    private <T> Partial<T> fromPages(
            Callable<Collection<Node>> nodes,
            Function<TabSeparatedPages, List<T>> fromPage,
            @Nullable String rejection)
            throws Exception {
        var result = new Partial<T>(new ArrayList<>(), new LinkedHashSet<>());
        boolean anyResponded = false;
        for (var pages : pagesOf(nodes)) {
            try {
                result.items().addAll(fromPage.apply(pages.call()));
                anyResponded = true;
            } catch (CliException failure) {
                result.errors().add(failure.getMessage());
            }
        }
        if (!anyResponded && !result.errors().isEmpty()) {
            throw CliException.failure(
                    rejection == null || listeners.hasResponded()
                            ? result.errors().iterator().next()
                            : rejection);
        }
        return result;
    }
}
