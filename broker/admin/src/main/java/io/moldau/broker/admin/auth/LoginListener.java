package io.moldau.broker.admin.auth;

import io.moldau.broker.security.ListenerSecurity;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/// A listener that verifies the credentials of the admin API's users.
///
/// @param providesTls whether the admin endpoint has this listener's TLS settings. Otherwise its
///   trust store has not verified a client's certificate, which therefore counts for nothing.
public record LoginListener(
        ListenerSecurity security, boolean requiresCertificate, boolean providesTls) {
    String name() {
        return security.listener();
    }

    /// Whether the client has the certificate that it needs in addition to other credentials.
    boolean admits(HttpPeer peer) {
        return !requiresCertificate || (providesTls && peer.hasCertificate());
    }

    /// Whether a certificate alone identifies a user.
    boolean acceptsCertificates() {
        return providesTls && security.protocol() == SecurityProtocol.SSL;
    }
}
