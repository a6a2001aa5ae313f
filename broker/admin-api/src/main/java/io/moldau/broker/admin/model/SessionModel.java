package io.moldau.broker.admin.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Authentication.
public final class SessionModel {
    /// The header that carries [Session#csrfToken] in every request other than GET.
    public static final String TOKEN_HEADER = "X-Moldau-Token";

    /// The header of a client that chooses its credentials itself. It receives no challenge to
    /// which its browser or HTTP library would respond.
    public static final String CLIENT_HEADER = "X-Requested-With";

    private SessionModel() {}

    /// The credentials of a cluster user: `user` and `password`, or `token`.
    ///
    /// @param token an OAuth access token
    public record LoginRequest(
            @Nullable String user, @Nullable String password, @Nullable String token) {
        @Override
        public String toString() {
            return "LoginRequest[user=" + user + "]";
        }
    }

    public enum LoginMethod {
        PASSWORD,
        TOKEN,
        CERTIFICATE
    }

    /// @param principal null until the client has authenticated; `User:ANONYMOUS` if the cluster
    ///   has no authentication
    /// @param loginMethods the credentials that this node accepts from the console, which has no
    ///   Kerberos login
    /// @param expiresAtMs null if the session does not expire
    public record Session(
            boolean loginRequired,
            List<LoginMethod> loginMethods,
            @Nullable String principal,
            @Nullable String csrfToken,
            @Nullable Long expiresAtMs) {}

    /// The resources to decide for. One that is null stands for any resource of its type.
    public record PermissionsRequest(
            @Nullable String topic, @Nullable String group, @Nullable String transactionalId) {}

    /// @param routes such as `DELETE /topics/{topic}`
    public record PermittedRoutes(List<String> routes) {}
}
