package io.moldau.broker.admin;

import io.moldau.broker.admin.auth.HttpPeer;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.Caller;
import io.moldau.broker.admin.route.ApiException;
import java.util.Optional;

/// A node on which no client can authenticate.
record NoLogin(boolean protectsDiagnostics, boolean hasAuthorizer, boolean protectsMetrics)
        implements RouteSecurity {
    static final NoLogin UNPROTECTED = new NoLogin(false, false);

    NoLogin(boolean protectsDiagnostics, boolean protectsMetrics) {
        this(protectsDiagnostics, protectsDiagnostics, protectsMetrics);
    }

    @Override
    public boolean checksPermissions() {
        return false;
    }

    @Override
    public Caller authenticate(HttpPeer peer) {
        throw new ApiException(401, "AUTHENTICATION_REQUIRED", "Authentication is required.");
    }

    @Override
    public Optional<Caller> authenticateScraper(HttpPeer peer) {
        return Optional.empty();
    }

    @Override
    public ApiCall callOf(Caller caller) {
        throw new AssertionError("no client is authenticated");
    }
}
