package io.moldau.broker.admin.auth;

import io.moldau.broker.api.Auditor;
import java.util.List;

/// The settings and the cluster state that authentication depends on.
public interface LoginPolicy {
    /// What the messages call a service and its settings.
    ///
    /// @param prefix of the settings `tls` and `remote.insecure`
    record Service(String name, String prefix) {
        public static final Service ADMIN_API = new Service("admin API", "admin");
    }

    default Service service() {
        return Service.ADMIN_API;
    }

    /// Returns for how long a verified password or token is accepted again without a SASL exchange,
    /// unless the stored credentials change.
    default long verificationLifetimeMs() {
        return 0;
    }

    /// Whether the cluster authenticates or authorizes clients. If not, local clients are
    /// anonymous, and all others are rejected.
    boolean isLoginRequired();

    /// Whether the operator accepts clients on other machines under the rules for local ones.
    default boolean allowsInsecureRemoteClients() {
        return false;
    }

    /// Returns the listeners that verify credentials, in the order in which they are tried. Never
    /// empty.
    List<LoginListener> listeners();

    /// Whether a user name is the id of a delegation token.
    boolean isDelegationToken(String user);

    long sessionTimeoutMs();

    default Auditor auditor() {
        return Auditor.NONE;
    }

    /// Returns a value that changes when the stored credentials of a user or a token change.
    Object credentialsOf(String user);
}
