package io.moldau.broker.security;

import io.moldau.env.CertificateReloader;
import io.moldau.env.Clock;
import java.security.cert.X509Certificate;
import java.util.concurrent.TimeUnit;

/// The remaining validity of one of this node's certificates.
///
/// @param port the listener that presents the certificate, or [#INTER_NODE_PORT]
/// @param daysLeft whole days until the certificate expires; negative once it has expired
public record CertificateValidity(String port, long daysLeft) {
    /// Identifies the inter-node port by the name of its setting.
    public static final String INTER_NODE_PORT = CertificateReloader.INTER_NODE_PORT;

    public static CertificateValidity of(String port, X509Certificate certificate, Clock clock) {
        long remainingMs = certificate.getNotAfter().toInstant().toEpochMilli() - clock.wallMs();
        return new CertificateValidity(port, Math.floorDiv(remainingMs, TimeUnit.DAYS.toMillis(1)));
    }
}
