package io.moldau.broker.api.group;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.group.GroupCoordinator;
import io.moldau.broker.group.common.GroupView;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.Errors;

/// `ListGroups`, API key 16, versions 0–5.
///
/// - v3: flexible versions
/// - v4: filter by state (KIP-518)
/// - v5: filter by type (KIP-848)
///
/// Filters are case-insensitive. An unknown state or type matches no group.
public record ListGroupsHandler(GroupCoordinator groups)
        implements RequestHandler<ListGroupsRequestData, ListGroupsResponseData> {
    @Override
    public CompletableFuture<ListGroupsResponseData> handle(
            RequestContext context, ListGroupsRequestData request) {
        return groups.list().thenApply(views -> response(request, views));
    }

    private static ListGroupsResponseData response(
            ListGroupsRequestData request, Collection<GroupView> views) {
        var types = filterOf(request.typesFilter());
        var states = filterOf(request.statesFilter());
        return new ListGroupsResponseData()
                .setGroups(
                        views.stream()
                                .filter(view -> types.test(view.type()))
                                .filter(view -> states.test(view.state()))
                                .sorted(Comparator.comparing(GroupView::groupId))
                                .map(view ->
                                        new ListedGroup()
                                                .setGroupId(view.groupId())
                                                .setProtocolType(view.protocolType())
                                                .setGroupState(view.state())
                                                .setGroupType(view.type()))
                                .toList());
    }

    private static Predicate<String> filterOf(List<String> values) {
        var accepted = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        accepted.addAll(values);
        return value -> accepted.isEmpty() || accepted.contains(value);
    }

    @Override
    public ListGroupsResponseData errorResponse(
            ListGroupsRequestData request, Errors error, String message) {
        return new ListGroupsResponseData().setErrorCode(error.code());
    }
}
