package io.moldau.broker.admin;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/// One resource of the admin endpoint: its paths, its access rule and its handler.
///
/// A path segment of the form `{name}` matches any value, which the handler reads with
/// [AdminRequest#parameter].
public final class Route {
    private final List<String> paths;
    private final boolean isLocalOnly;
    private final boolean isExpensive;
    private final Function<AdminRequest, AdminResponse> handler;

    private Route(
            List<String> paths,
            boolean isLocalOnly,
            boolean isExpensive,
            Function<AdminRequest, AdminResponse> handler) {
        this.paths = paths;
        this.isLocalOnly = isLocalOnly;
        this.isExpensive = isExpensive;
        this.handler = handler;
    }

    /// Returns a route that every client may read.
    static Route unrestricted(String path, Function<AdminRequest, AdminResponse> handler) {
        return new Route(List.of(path), false, false, handler);
    }

    /// Returns a route that only clients on the node's machine may read; see [LocalOnlyCheck].
    static Route localOnly(String path, Function<AdminRequest, AdminResponse> handler) {
        return new Route(List.of(path), true, false, handler);
    }

    /// Returns a copy that is also served under the path that earlier releases used.
    Route withAlias(String path) {
        return new Route(
                Stream.concat(paths.stream(), Stream.of(path)).toList(),
                isLocalOnly,
                isExpensive,
                handler);
    }

    /// Returns a copy whose handler never runs concurrently with that of any expensive route.
    Route expensive() {
        return new Route(paths, isLocalOnly, true, handler);
    }

    /// Returns the documented path, followed by the aliases.
    List<String> paths() {
        return paths;
    }

    boolean isLocalOnly() {
        return isLocalOnly;
    }

    boolean isExpensive() {
        return isExpensive;
    }

    AdminResponse handle(AdminRequest request) {
        return handler.apply(request);
    }
}
