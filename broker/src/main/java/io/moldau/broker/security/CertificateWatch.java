package io.moldau.broker.security;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.env.Clock;
import io.moldau.env.Tasks;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks this node's certificate files for changes once a second, and warns before a certificate
/// expires. It polls modification times, which also works where file change notifications do not:
/// on network file systems and in containers.
public final class CertificateWatch implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(CertificateWatch.class);
    private static final long LOOK_MS = 1_000;

    private final List<LiveSecurity> listeners;
    private final Optional<NodesCertificate> betweenNodes;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("certificates").daemon(true).factory());

    private CertificateWatch(
            List<LiveSecurity> listeners, Optional<NodesCertificate> betweenNodes) {
        this.listeners = listeners;
        this.betweenNodes = betweenNodes;
    }

    /// @param nodesCertificate the PEM file of the port between nodes, if it has one
    public static CertificateWatch start(
            Collection<LiveSecurity> listeners, Optional<Path> nodesCertificate, Clock clock) {
        var watch =
                new CertificateWatch(
                        List.copyOf(listeners),
                        nodesCertificate.flatMap(file -> NodesCertificate.read(file, clock)));
        watch.listeners.forEach(
                listener -> watch.follow(() -> listener.tls().ifPresent(ListenerTls::lookAgain)));
        watch.betweenNodes.ifPresent(certificate -> watch.follow(certificate::lookAgain));
        return watch;
    }

    /// Applies a changed configuration to the listeners. This reads files, so it runs
    /// asynchronously on the watcher's thread.
    public void take(BrokerConfig changed) {
        thread.execute(() ->
                Tasks.runSafely(
                        () -> listeners.forEach(listener -> listener.take(changed)),
                        LOGGER,
                        "failed to reconfigure listener security"));
    }

    private void follow(Runnable look) {
        var _ =
                thread.scheduleWithFixedDelay(
                        () -> Tasks.runSafely(look, LOGGER, "failed to check certificate files"),
                        LOOK_MS,
                        LOOK_MS,
                        TimeUnit.MILLISECONDS);
    }

    /// Returns the remaining validity of each certificate.
    public List<CertificateTerm> terms() {
        return Stream.concat(
                        listeners.stream()
                                .flatMap(listener -> listener.tls().stream())
                                .flatMap(tls -> tls.term().stream()),
                        betweenNodes.stream().map(NodesCertificate::term))
                .toList();
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
