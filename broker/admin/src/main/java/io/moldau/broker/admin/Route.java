package io.moldau.broker.admin;

import io.moldau.broker.admin.route.Permission;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// One resource of the admin endpoint: its paths, its access rule and its handler.
///
/// A path segment of the form `{name}` matches any value, which the handler reads with
/// [AdminRequest#parameter].
///
/// @param paths the documented path, followed by the aliases
public record Route(
        List<String> paths,
        Access access,
        Supplier<Permission> permission,
        boolean isExpensive,
        Function<AdminRequest, AdminResponse> handler) {
    /// Who may read a route.
    enum Access {
        /// Every client. The handler must filter names with [AdminRequest#names].
        PUBLIC,
        /// Every client, unless [RouteSecurity#protectsMetrics]. The handler must filter names with
        /// [AdminRequest#names].
        METRICS,
        /// Every client, unless [RouteSecurity#protectsDiagnostics].
        DIAGNOSTIC,
        /// Clients on the node's machine, unless [RouteSecurity#protectsDiagnostics].
        LOCAL_DIAGNOSTIC,

        /// The users of the admin API. [AdminRequest#names] is their `ApiCall`.
        API
    }

    /// Returns a route that every client may read.
    static Route unrestricted(String path, Function<AdminRequest, AdminResponse> handler) {
        return of(path, Access.PUBLIC, () -> new Permission.None(), handler);
    }

    /// @param permission what a user needs if the route requires a login: that of the admin API's
    ///   route for the same data. It is a supplier so that an unused API is not loaded
    static Route of(
            String path,
            Access access,
            Supplier<Permission> permission,
            Function<AdminRequest, AdminResponse> handler) {
        return new Route(List.of(path), access, permission, false, handler);
    }

    /// Returns a copy that is also served under the path that the commands of 0.5.0 request if the
    /// admin API fails.
    Route withAlias(String path) {
        var all = Stream.concat(paths.stream(), Stream.of(path)).toList();
        return new Route(all, access, permission, isExpensive, handler);
    }

    /// Returns a copy whose handler never runs concurrently with that of any expensive route.
    Route expensive() {
        return new Route(paths, access, permission, true, handler);
    }

    boolean isLocal() {
        return access == Access.LOCAL_DIAGNOSTIC;
    }

    boolean requiresLogin(RouteSecurity security) {
        return switch (access) {
            case PUBLIC -> false;
            case API -> true;
            case METRICS -> security.protectsMetrics();
            case DIAGNOSTIC, LOCAL_DIAGNOSTIC -> security.protectsDiagnostics();
        };
    }

    /// Whether Kafka listeners serve it. Other routes rely on the address of the admin endpoint.
    boolean isServedByListeners(RouteSecurity security) {
        return requiresLogin(security)
                || (access == Access.METRICS && security.checksPermissions());
    }

    /// Whether a listener without an authorizer serves it to anonymous clients on other machines.
    boolean allowsRemoteAnonymous(RouteSecurity security) {
        return !security.hasAuthorizer()
                && (access == Access.API
                        || (access == Access.DIAGNOSTIC && requiresLogin(security)));
    }

    /// Returns the text that follows the reason for a failed login.
    String loginAdvice() {
        if (access == Access.API) {
            return "";
        }
        return access == Access.METRICS
                ? " This route needs the login of the admin API: send credentials, or set admin.metrics.login.required=false on the node."
                : " This route needs the login of the admin API: send credentials, or use the moldau command of the node's version.";
    }

    AdminResponse handle(AdminRequest request) {
        return handler.apply(request);
    }
}
