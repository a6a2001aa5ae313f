package io.moldau.broker.admin;

import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;

import io.moldau.broker.access.RecentDenials;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.model.ClusterModel.ClientUsage;
import io.moldau.broker.admin.model.ClusterModel.Problem;
import io.moldau.broker.admin.model.Finding;
import io.moldau.broker.admin.model.GroupModel.GroupOffset;
import io.moldau.broker.admin.model.GroupModel.OffsetExpiry;
import io.moldau.broker.admin.model.NodeFindings;
import io.moldau.broker.admin.report.GroupFilter;
import io.moldau.broker.admin.report.GroupReporter;
import io.moldau.broker.admin.report.NodeReporter;
import io.moldau.broker.admin.report.TopicReporter;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.admin.route.PageFormats;
import io.moldau.broker.admin.route.Permission;
import io.moldau.broker.group.StoredRebalances;
import io.moldau.broker.group.UpcomingOffsetExpiry;
import io.moldau.broker.net.ConnectedClient;
import io.moldau.broker.partition.PartitionReport;
import io.moldau.broker.text.ControlCharacters;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.OffsetHistoryEntry;
import io.moldau.metadata.UserImage;
import io.moldau.proto.share.SharePartitionStatus;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;

/// The routes that show records of the admin API in the [PageFormats]. The functions that supply
/// the data may block.
public final class DiagnosticPages {
    private DiagnosticPages() {}

    public static Route problems(int nodeId, Function<ApiCall, List<Problem>> finder) {
        return Route.of(
                PageFormats.PROBLEMS_PATH,
                Route.Access.API,
                () -> ApiRoutes.OVERVIEW.permission(),
                request -> {
                    var problems = finder.apply((ApiCall) request.names());
                    return AdminResponse.tabSeparated(PageFormats.PROBLEMS.write(nodeId, problems));
                });
    }

    public static Route checks(int nodeId, Function<ApiCall, List<Finding>> checker) {
        return Route.of(
                PageFormats.CHECKS_PATH,
                Route.Access.API,
                () -> ApiRoutes.OVERVIEW.permission(),
                request -> {
                    var findings = checker.apply((ApiCall) request.names());
                    return AdminResponse.tabSeparated(PageFormats.CHECKS.write(nodeId, findings));
                });
    }

    public static Route nodeChecks(int nodeId, Supplier<List<NodeFindings>> checker) {
        return Route.of(
                PageFormats.NODE_CHECKS_PATH,
                Route.Access.API,
                () -> Permission.onCluster(AclOperation.DESCRIBE_CONFIGS, ApiKeys.DESCRIBE_CONFIGS),
                _ ->
                        AdminResponse.tabSeparated(
                                PageFormats.NODE_CHECKS.write(nodeId, checker.get())));
    }

    /// @param metrics a summary of each client's pushed metrics, by address
    public static Route clients(
            int nodeId,
            Supplier<List<ConnectedClient>> connected,
            Supplier<Map<String, String>> metrics) {
        return page(
                "/clients",
                () -> ApiRoutes.CLIENTS.permission(),
                _ ->
                        PageFormats.CLIENTS.write(
                                nodeId,
                                NodeReporter.clients(nodeId, connected.get(), metrics.get())));
    }

    public static Route clientUsage(int nodeId, Supplier<List<ClientUsage>> heaviest) {
        return page(
                PageFormats.CLIENT_USAGE_PATH,
                () -> ApiRoutes.CLIENT_USAGE.permission(),
                _ -> PageFormats.CLIENT_USAGE.write(nodeId, heaviest.get()));
    }

    public static Route denials(int nodeId, RecentDenials denials) {
        return page(
                        "/acl-denials",
                        () -> ApiRoutes.DENIALS.permission(),
                        request ->
                                PageFormats.denials(request.usesAlias())
                                        .write(nodeId, NodeReporter.denials(nodeId, denials)))
                .withAlias("/denials");
    }

    /// Lists the users that bypass ACLs, without a header.
    public static Route adminUsers(Supplier<Collection<UserImage>> users) {
        return Route.of(
                "/admins",
                Route.Access.LOCAL_DIAGNOSTIC,
                () -> ApiRoutes.USERS.permission(),
                _ -> {
                    var names = users.get().stream().filter(UserImage::admin).map(UserImage::name);
                    var lines = names.sorted().map(name -> ControlCharacters.replace(name) + "\n");
                    return AdminResponse.text(200, lines.collect(Collectors.joining()));
                });
    }

    public static Route segments(
            int nodeId,
            Supplier<ClusterImage> image,
            Function<String, List<PartitionReport>> byTopic) {
        Function<AdminRequest, AdminResponse> handler =
                request -> {
                    var topic = request.parameter("topic");
                    if (image.get().topic(topic) == null) {
                        return AdminResponse.line(404, "There is no topic %s.".formatted(topic));
                    }
                    var segments = TopicReporter.segments(nodeId, byTopic.apply(topic));
                    return AdminResponse.tabSeparated(PageFormats.SEGMENTS.write(nodeId, segments));
                };
        return Route.of(
                        "/segments",
                        Route.Access.DIAGNOSTIC,
                        () -> ApiRoutes.SEGMENTS.permission(),
                        handler)
                .expensive();
    }

    public static Route expiringOffsets(int nodeId, Supplier<List<UpcomingOffsetExpiry>> expiring) {
        Renderer renderer =
                request -> {
                    var all = expiring.get().stream().map(DiagnosticPages::expiry).toList();
                    var visible = request.names().describable(GROUP, all, OffsetExpiry::group);
                    return PageFormats.expiringOffsets(request.usesAlias()).write(nodeId, visible);
                };
        return page("/expiring-offsets", () -> ApiRoutes.GROUPS.permission(), renderer)
                .withAlias("/expiring");
    }

    private static OffsetExpiry expiry(UpcomingOffsetExpiry upcoming) {
        return new OffsetExpiry(upcoming.groupId(), upcoming.offsets(), upcoming.expiresInMs());
    }

    public static Route rebalances(
            int nodeId, Function<String, List<StoredRebalances.Entry>> byGroup) {
        Renderer renderer =
                request -> {
                    var visible =
                            byGroup.apply(request.parameter("group")).stream()
                                    .map(GroupReporter::rebalance)
                                    .map(new GroupFilter(request.names())::rebalance)
                                    .toList();
                    return PageFormats.rebalances(request.usesAlias()).write(nodeId, visible);
                };
        return page("/groups/{group}/rebalances", () -> ApiRoutes.REBALANCES.permission(), renderer)
                .withAlias("/groups");
    }

    public static Route offsetHistory(
            int nodeId,
            Supplier<ClusterImage> image,
            Function<String, List<OffsetHistoryEntry>> byGroup) {
        Renderer renderer =
                request -> {
                    var group = request.parameter("group");
                    var visible =
                            new GroupFilter(request.names())
                                    .history(byGroup.apply(group), image.get());
                    return PageFormats.OFFSET_HISTORY.write(nodeId, visible);
                };
        return page(
                        "/groups/{group}/offset-history",
                        () -> ApiRoutes.OFFSET_HISTORY.permission(),
                        renderer)
                .withAlias("/past");
    }

    /// @param byGroup collects the share partitions from their leaders
    public static Route sharePartitions(
            int nodeId, Function<String, List<SharePartitionStatus>> byGroup) {
        Renderer renderer =
                request -> {
                    var group = request.parameter("group");
                    var filter = new GroupFilter(request.names());
                    var all =
                            byGroup.apply(group).stream()
                                    .map(status -> GroupReporter.shareOffset(status, null))
                                    .map(offset -> filter.offset(group, offset, null))
                                    .sorted(
                                            Comparator.comparing(GroupOffset::topic)
                                                    .thenComparingInt(GroupOffset::partition))
                                    .toList();
                    var visible = request.names().describable(TOPIC, all, GroupOffset::topic);
                    return PageFormats.SHARE_PARTITIONS.write(nodeId, visible);
                };
        return page(
                "/groups/{group}/share-partitions",
                () -> ApiRoutes.GROUP_OFFSETS.permission(),
                renderer);
    }

    private interface Renderer {
        String render(AdminRequest request);
    }

    /// @param permission that of the API's route for the same data
    private static Route page(String path, Supplier<Permission> permission, Renderer renderer) {
        return Route.of(
                path,
                Route.Access.LOCAL_DIAGNOSTIC,
                permission,
                request -> AdminResponse.tabSeparated(renderer.render(request)));
    }
}
