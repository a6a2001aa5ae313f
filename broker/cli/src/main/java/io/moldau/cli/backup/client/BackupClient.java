package io.moldau.cli.backup.client;

import io.moldau.broker.acl.EnvelopeOperations;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ClientOptions;
import io.moldau.cli.common.EnvelopeClient;
import io.moldau.env.HostPort;
import io.moldau.proto.backup.BackupCall;
import io.moldau.proto.backup.BackupListing;
import io.moldau.proto.backup.BackupReply;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/// Sends the requests of `moldau backup` to any broker.
public final class BackupClient implements AutoCloseable {
    /// A node may list all objects of a topic before it responds.
    private static final int REQUEST_TIMEOUT_MS = 120_000;

    private final ClientOptions options;
    private final Properties settings;
    private final EnvelopeClient client;
    private boolean hasResponded;

    public BackupClient(ClientOptions options) {
        this(options, REQUEST_TIMEOUT_MS);
    }

    /// @param timeoutMs how long a node may take to respond
    public BackupClient(ClientOptions options, int timeoutMs) {
        this.options = options;
        settings = options.properties(Map.of("request.timeout.ms", timeoutMs));
        client = new EnvelopeClient(settings);
    }

    /// Returns the state without the list of backups, or empty if one attempt does not get it.
    public static Optional<BackupListing> findState(ClientOptions options, int timeoutMs) {
        try (var backups = new BackupClient(options, timeoutMs)) {
            var reply =
                    backups.sendTo(
                            backups.client.cluster().anyBroker(),
                            BackupCall.newBuilder().setListAfter(Long.MAX_VALUE).build());
            return reply.hasListing() ? Optional.of(reply.getListing()) : Optional.empty();
        } catch (IOException | CliException unavailable) {
            return Optional.empty();
        }
    }

    /// Returns the backups above this number, with the work in progress.
    public BackupListing listAfter(long number) throws InterruptedException {
        return send(BackupCall.newBuilder().setListAfter(number)).getListing();
    }

    /// Repeats a change only if it is known to have had no effect.
    ///
    /// @throws CliException if the request is rejected, unless the reply is `busy`
    public BackupReply send(BackupCall.Builder request) throws InterruptedException {
        var call = request.build();
        var reply =
                EnvelopeClient.retry(
                        () -> attempt(call), each -> isRejected(each) && each.getRetriable());
        if (isRejected(reply)) {
            throw CliException.failure(reply.getError());
        }
        return reply;
    }

    private static boolean isRejected(BackupReply reply) {
        return !reply.getError().isEmpty() && !reply.getBusy();
    }

    /// @throws IOException only if the call may be repeated
    private BackupReply attempt(BackupCall call) throws IOException {
        boolean isSent = false;
        try {
            var broker = client.cluster().anyBroker();
            isSent = true;
            return sendTo(broker, call);
        } catch (IOException e) {
            if (!hasResponded) {
                options.checkConnection(settings);
            }
            if (isSent && !EnvelopeOperations.isRead(call)) {
                throw EnvelopeClient.outcomeUnknown(
                        e, call.hasStore() ? "remote status" : "backup list");
            }
            if (!hasResponded) {
                throw EnvelopeClient.failed(e);
            }
            throw e;
        }
    }

    private BackupReply sendTo(HostPort broker, BackupCall call) throws IOException {
        if (!client.isMoldau(broker)) {
            throw CliException.failure("%s is not a Moldau node.".formatted(broker));
        }
        var topicPermission =
                "Read on the topic %s, and Create on the new topic or the cluster"
                        .formatted(call.getRestore().getTopic());
        var reply = client.send(broker, call, BackupReply.parser(), topicPermission);
        hasResponded = true;
        return reply;
    }

    /// Learns the addresses of the other brokers, so that a wait outlasts the failure of this one.
    public void discoverBrokers() {
        try {
            var _ = client.cluster().metadata(List.of());
        } catch (IOException _) {
            // The bootstrap addresses remain.
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
