package io.moldau.broker.security;

import io.moldau.env.Clock;
import io.moldau.env.PemFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the expiry of the certificate that this node presents to other nodes.
final class InterNodeCertificate {
    private static final Logger LOGGER = LoggerFactory.getLogger(InterNodeCertificate.class);

    private final Path file;
    private final Clock clock;
    private final CertificateExpiryWarning expiryWarning =
            new CertificateExpiryWarning("replace the file of cluster.tls.certificate");
    private volatile X509Certificate current;

    private InterNodeCertificate(Path file, X509Certificate current, Clock clock) {
        this.file = file;
        this.current = current;
        this.clock = clock;
    }

    /// @return empty if the file cannot be read; that error is reported when the port is opened
    static Optional<InterNodeCertificate> read(Path file, Clock clock) {
        return parse(file).map(current -> new InterNodeCertificate(file, current, clock));
    }

    private static Optional<X509Certificate> parse(Path file) {
        try {
            return Optional.of(PemFile.certificates(file).getFirst());
        } catch (IOException | GeneralSecurityException unreadable) {
            LOGGER.atDebug().setCause(unreadable).log("failed to read cluster.tls.certificate");
            return Optional.empty();
        }
    }

    CertificateValidity validity() {
        return CertificateValidity.of(CertificateValidity.INTER_NODE_PORT, current, clock);
    }

    /// Reads the file again, because it may have been replaced. If it is only partially written,
    /// the previous expiry time is kept.
    void refresh() {
        parse(file).ifPresent(latest -> current = latest);
        expiryWarning.check(validity());
    }
}
