package io.moldau.broker.security;

import io.moldau.env.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the expiry of the certificate that this node presents to other nodes.
final class InterNodeCertificate {
    private static final Logger LOGGER = LoggerFactory.getLogger(InterNodeCertificate.class);

    private final Path file;
    private final Clock clock;
    private final CertificateExpiryWarning expiryWarning =
            new CertificateExpiryWarning("replace the file of cluster.tls.certificate");
    private volatile long expiryMs;

    private InterNodeCertificate(Path file, long expiryMs, Clock clock) {
        this.file = file;
        this.expiryMs = expiryMs;
        this.clock = clock;
    }

    /// @return empty if the file cannot be read; that error is reported when the port is opened
    static Optional<InterNodeCertificate> read(Path file, Clock clock) {
        return readExpiryMs(file).map(expiryMs -> new InterNodeCertificate(file, expiryMs, clock));
    }

    private static Optional<Long> readExpiryMs(Path file) {
        try (var in = Files.newInputStream(file)) {
            var first = CertificateFactory.getInstance("X.509").generateCertificate(in);
            return Optional.of(((X509Certificate) first).getNotAfter().toInstant().toEpochMilli());
        } catch (IOException | CertificateException unreadable) {
            LOGGER.atDebug().setCause(unreadable).log("failed to read cluster.tls.certificate");
            return Optional.empty();
        }
    }

    CertificateValidity validity() {
        long daysLeft = Math.floorDiv(expiryMs - clock.wallMs(), TimeUnit.DAYS.toMillis(1));
        return new CertificateValidity(CertificateValidity.INTER_NODE_PORT, daysLeft);
    }

    /// Reads the file again, because it may have been replaced. If it is only partially written,
    /// the previous expiry time is kept.
    void refresh() {
        readExpiryMs(file).ifPresent(latestExpiryMs -> expiryMs = latestExpiryMs);
        expiryWarning.check(validity());
    }
}
