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
final class NodesCertificate {
    private static final Logger LOGGER = LoggerFactory.getLogger(NodesCertificate.class);

    private final Path file;
    private final Clock clock;
    private final TermAlarm alarm = new TermAlarm("replace the file of cluster.tls.certificate");
    private volatile long endMs;

    private NodesCertificate(Path file, long endMs, Clock clock) {
        this.file = file;
        this.endMs = endMs;
        this.clock = clock;
    }

    /// @return empty if the file cannot be read; that error is reported when the port is opened
    static Optional<NodesCertificate> read(Path file, Clock clock) {
        return endMs(file).map(endMs -> new NodesCertificate(file, endMs, clock));
    }

    private static Optional<Long> endMs(Path file) {
        try (var in = Files.newInputStream(file)) {
            var first = CertificateFactory.getInstance("X.509").generateCertificate(in);
            return Optional.of(((X509Certificate) first).getNotAfter().toInstant().toEpochMilli());
        } catch (IOException | CertificateException unreadable) {
            LOGGER.atDebug().setCause(unreadable).log("failed to read cluster.tls.certificate");
            return Optional.empty();
        }
    }

    CertificateTerm term() {
        long daysLeft = Math.floorDiv(endMs - clock.wallMs(), TimeUnit.DAYS.toMillis(1));
        return new CertificateTerm(CertificateTerm.BETWEEN_NODES, daysLeft);
    }

    /// Reads the file again, because it may have been replaced. If it is only partially written,
    /// the previous expiry time is kept.
    void lookAgain() {
        endMs(file).ifPresent(end -> endMs = end);
        alarm.look(term());
    }
}
