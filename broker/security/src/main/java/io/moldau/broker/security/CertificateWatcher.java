package io.moldau.broker.security;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.env.Clock;
import io.moldau.env.DaemonThreads;
import io.moldau.env.Tasks;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks this node's certificate files for changes once a second, and warns before a certificate
/// expires. It polls modification times, which also works where file change notifications do not:
/// on network file systems and in containers.
public final class CertificateWatcher implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(CertificateWatcher.class);
    private static final long CHECK_INTERVAL_MS = 1_000;

    private final List<DynamicListenerSecurity> listeners;
    private final Optional<InterNodeCertificate> interNodeCertificate;

    /// Without certificates there is no periodic task, and the thread exits when it is idle.
    private final ScheduledExecutorService thread = DaemonThreads.onDemandScheduler("certificates");

    private CertificateWatcher(
            List<DynamicListenerSecurity> listeners,
            Optional<InterNodeCertificate> interNodeCertificate) {
        this.listeners = listeners;
        this.interNodeCertificate = interNodeCertificate;
    }

    /// @param interNodeCertificateFile the PEM file of the inter-node port, if it has one
    public static CertificateWatcher start(
            Collection<DynamicListenerSecurity> listeners,
            Optional<Path> interNodeCertificateFile,
            Clock clock) {
        var watcher =
                new CertificateWatcher(
                        List.copyOf(listeners),
                        interNodeCertificateFile.flatMap(
                                file -> InterNodeCertificate.read(file, clock)));
        watcher.listeners.stream()
                .filter(DynamicListenerSecurity::usesTls)
                .forEach(listener ->
                        watcher.schedule(() -> listener.tls().ifPresent(ListenerTls::refresh)));
        watcher.interNodeCertificate.ifPresent(
                certificate -> watcher.schedule(certificate::refresh));
        return watcher;
    }

    /// Applies a changed configuration to the listeners. This reads files, so it runs
    /// asynchronously on the watcher's thread.
    public void reconfigure(BrokerConfig changed) {
        thread.execute(() ->
                Tasks.runSafely(
                        () -> listeners.forEach(listener -> listener.reconfigure(changed)),
                        LOGGER,
                        "failed to reconfigure listener security"));
    }

    private void schedule(Runnable check) {
        DaemonThreads.repeat(
                thread, CHECK_INTERVAL_MS, check, LOGGER, "failed to check certificate files");
    }

    /// Returns the remaining validity of each certificate.
    public List<CertificateValidity> validities() {
        return Stream.concat(
                        listeners.stream()
                                .flatMap(listener -> listener.tls().stream())
                                .flatMap(tls -> tls.validity().stream()),
                        interNodeCertificate.stream().map(InterNodeCertificate::validity))
                .toList();
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
