package io.moldau.broker.app;

import io.moldau.broker.api.Auditor;
import io.moldau.broker.api.EnvelopeHandler;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.audit.AuditDestination;
import io.moldau.broker.audit.AuditLog;
import io.moldau.broker.audit.AuditMetrics;
import io.moldau.broker.audit.AuditedRequests;
import io.moldau.broker.audit.NodeLogAuditor;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.AccessSettings;
import io.moldau.broker.metrics.MetricSource;
import io.moldau.broker.security.DelegationTokens;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The audit log. Without `audit.log.file`, it has no thread and wraps no handler.
///
/// It is opened before the node joins its cluster and closed after the quorum, so that an invalid
/// file stops the start early, and the requests that a shutdown ends are recorded.
final class AuditSubsystem implements Subsystem, AutoCloseable {
    private final @Nullable AuditDestination file;
    private Auditor auditor = new NodeLogAuditor();
    private @Nullable AuditLog log;
    private @Nullable AuditedRequests requests;

    /// @throws StartupException if the file cannot be opened
    AuditSubsystem(BrokerConfig config) {
        var path = config.getString(AccessSettings.AUDIT_LOG_FILE);
        try {
            file = path.isEmpty() ? null : AuditDestination.at(Path.of(path));
        } catch (IOException | InvalidPathException e) {
            throw new StartupException(
                    ExitReason.BAD_SETTING,
                    "The audit log cannot be opened (%s). Set audit.log.file to a file in an existing directory that this user can write."
                            .formatted(e),
                    e);
        }
    }

    /// Must be called before the node serves requests.
    AuditSubsystem begin(NodeContext node, DelegationTokens tokens) {
        if (file != null) {
            var quorum = node.quorum();
            log = AuditLog.start(file, node.nodeId(), quorum::image, node.clock());
            requests = new AuditedRequests(log, quorum::image, quorum::offsets, tokens);
            auditor = log;
        }
        return this;
    }

    Auditor auditor() {
        return auditor;
    }

    List<RequestHandler<?, ?>> wrap(
            List<RequestHandler<?, ?>> handlers, List<EnvelopeHandler.Service<?>> services) {
        return requests == null ? handlers : requests.wrap(handlers, services);
    }

    @Override
    public List<MetricSource> metrics() {
        return log == null ? List.of() : List.of(new AuditMetrics(log));
    }

    @Override
    public void close() {
        if (log != null) {
            log.close();
        }
    }
}
