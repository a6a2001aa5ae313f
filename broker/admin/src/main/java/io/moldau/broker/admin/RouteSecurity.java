package io.moldau.broker.admin;

import io.moldau.broker.admin.auth.HttpPeer;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.Caller;
import java.util.Optional;

/// Says which [Route]s require a login, and provides the admin API's login and permissions.
public interface RouteSecurity {
    /// Whether the cluster requires a login. The diagnostic pages then do too, and the probes and
    /// the metrics hide names without one.
    boolean protectsDiagnostics();

    /// Whether any node has an authorizer. No page is then open to all anonymous clients of a Kafka
    /// listener.
    boolean hasAuthorizer();

    /// Whether even the metrics without names require a login.
    boolean protectsMetrics();

    /// Whether this node has an authorizer. Without one, every caller has every permission.
    boolean checksPermissions();

    /// @throws io.moldau.broker.admin.route.ApiException if the admin API would reject the client
    Caller authenticate(HttpPeer peer);

    /// Returns empty if the client sends no credentials that this node could verify. A recent
    /// verification is reused.
    ///
    /// @throws io.moldau.broker.admin.route.ApiException if the admin API would reject them
    Optional<Caller> authenticateScraper(HttpPeer peer);

    ApiCall callOf(Caller caller);
}
