package io.moldau.broker.app;

import io.moldau.broker.app.ClusterPart.PeerLink;
import io.moldau.broker.internode.PeerPolicy;
import io.moldau.broker.security.CertificateTerm;
import io.moldau.env.Clock;
import io.moldau.peer.PeerEngines;
import io.moldau.peer.PeerProtection;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// The state of the port between nodes, for metrics.
///
/// @param link empty while the port is not open
record PeerPortView(PeerPolicy policy, Supplier<Optional<PeerLink>> link, Clock clock) {
    private Optional<PeerProtection> protection() {
        return link.get().map(open -> open.server().protection());
    }

    boolean isUnprotected() {
        return policy.expectsAuthentication()
                && protection().filter(PeerProtection::acceptsUnauthenticated).isPresent();
    }

    /// Returns the validity of the port's certificate if it comes from a listener's key store.
    Optional<CertificateTerm> listenerCertificate() {
        return protection()
                .filter(_ -> policy.kind() == PeerPolicy.Kind.LISTENER)
                .flatMap(PeerProtection::tls)
                .flatMap(PeerEngines::certificate)
                .map(shown -> shown.getNotAfter().toInstant().toEpochMilli() - clock.wallMs())
                .map(leftMs -> Math.floorDiv(leftMs, TimeUnit.DAYS.toMillis(1)))
                .map(days -> new CertificateTerm(CertificateTerm.BETWEEN_NODES, days));
    }
}
