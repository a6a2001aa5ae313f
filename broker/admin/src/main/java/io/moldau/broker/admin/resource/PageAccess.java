package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.route.ApiRoute;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.env.HostPort;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/// The diagnostic pages that a node serves to anonymous clients whom its listeners otherwise reject
/// with `LOCAL_ONLY`. The listeners serve these clients the routes with the same data.
@NullMarked
public enum PageAccess {
    NONE,
    /// `/segments`, to every client.
    SEGMENTS,
    /// Also the other pages, to the clients on the node's machine.
    ALL;

    /// Their pages show one node, so the request must be for this node only.
    private static final List<ApiRoute<?, ?>> NODE_ROUTES =
            List.of(ApiRoutes.CLIENTS, ApiRoutes.CLIENT_USAGE, ApiRoutes.DENIALS);

    /// What these have beyond the pages, the client can read with Kafka's requests.
    private static final List<ApiRoute<?, ?>> GROUP_ROUTES =
            List.of(
                    ApiRoutes.GROUP,
                    ApiRoutes.GROUP_OFFSETS,
                    ApiRoutes.REBALANCES,
                    ApiRoutes.OFFSET_HISTORY);

    /// @param hasAuthorizer whether any node has one
    /// @param requiresLogin whether the pages do, in which case the listeners serve them
    /// @param endpoint the node's `admin.listen`
    /// @param isLoopback says whether only the node's machine reaches an address
    public static PageAccess of(
            boolean hasAuthorizer,
            boolean requiresLogin,
            Optional<HostPort> endpoint,
            Predicate<HostPort> isLoopback) {
        if (hasAuthorizer || endpoint.isEmpty()) {
            return NONE;
        }
        if (requiresLogin) {
            return ALL;
        }
        return isLoopback.test(endpoint.get()) ? NONE : SEGMENTS;
    }

    boolean allows(ApiRoute<?, ?> route, InetAddress client, boolean isForThisNodeOnly) {
        if (route.equals(ApiRoutes.SEGMENTS)) {
            return this != NONE && isForThisNodeOnly;
        }
        return this == ALL
                && (GROUP_ROUTES.contains(route)
                        || (NODE_ROUTES.contains(route) && isForThisNodeOnly))
                && HostPort.isLocal(client);
    }
}
