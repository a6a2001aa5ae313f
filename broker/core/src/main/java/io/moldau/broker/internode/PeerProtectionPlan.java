package io.moldau.broker.internode;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ClusterSecret;
import io.moldau.broker.config.NodeListener;
import io.moldau.broker.internode.PeerProtectionPolicy.Kind;
import io.moldau.broker.replication.stream.PlainTransport;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.env.HostPort;
import io.moldau.peer.PeerProtection;
import io.moldau.peer.PeerProtection.Fallback;
import io.moldau.peer.PeerSecret;
import io.moldau.peer.PeerSslEngineFactory;
import io.moldau.peer.PeerTls;
import io.moldau.proto.admin.AdminNodesGrpc;
import io.moldau.proto.link.LogProbesGrpc;
import io.moldau.proto.logstarts.LogStartsGrpc;
import io.moldau.proto.share.SharePartitionsGrpc;
import io.moldau.proto.trash.TrashedLogAgesGrpc;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.slf4j.event.Level;

/// Applies [PeerProtectionPolicy] to a node's settings and files.
public final class PeerProtectionPlan {
    private final BrokerConfig config;
    private final PeerProtectionInputs inputs;
    private final PeerProtectionPolicy policy;

    private PeerProtectionPlan(BrokerConfig config) {
        this.config = config;
        var history = PeerProtectionHistory.read(quorumDirectory());
        this.inputs =
                PeerProtectionInputs.of(
                        config, history, hasPeers(), isLoopback(config.cluster().listen()));
        this.policy = checkingSecret(PeerProtectionPolicy.decide(inputs, this::credentialError));
    }

    /// A node that has data keeps its secret, because the other nodes expect it.
    private PeerProtectionPolicy checkingSecret(PeerProtectionPolicy decided) {
        if (inputs.cluster()
                .secret()
                .filter(each -> each.current().isMostlyMalformed())
                .isEmpty()) {
            return decided;
        }
        var cause =
                "cluster.secret has too few characters besides bytes that are not UTF-8, which all count as one character, so it could be guessed; generate one with 'openssl rand -hex 32', and in a running cluster keep the old one as cluster.secret.previous until all nodes have it";
        if (inputs.history() == PeerProtectionHistory.NEW) {
            throw new InvalidSettingException(cause + ".");
        }
        return new PeerProtectionPolicy(
                decided.kind(),
                decided.description() + "; " + cause,
                Level.ERROR,
                decided.expectsAuthentication(),
                decided.history());
    }

    /// Determines the policy and validates the credentials. Reads files, but writes no file and
    /// binds no socket.
    ///
    /// @throws InvalidSettingException if the node must not start with these settings
    /// @throws IllegalStateException if the quorum directory is corrupt
    /// @throws UncheckedIOException if the quorum directory cannot be read
    public static PeerProtectionPlan of(BrokerConfig config) {
        var plan = new PeerProtectionPlan(config);
        if (plan.policy.kind() == Kind.EXPLICIT) {
            var _ = plan.explicit();
        }
        return plan;
    }

    /// Whether a port that is bound to `listen` is unreachable from other machines.
    public static boolean isLoopback(HostPort listen) {
        if (listen.host().isEmpty()) {
            return false;
        }
        var address = new InetSocketAddress(listen.host(), listen.port());
        return !address.isUnresolved() && address.getAddress().isLoopbackAddress();
    }

    public PeerProtectionPolicy policy() {
        return policy;
    }

    private boolean hasPeers() {
        try {
            return !StoredPeers.read(quorumDirectory()).members().isEmpty();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(
                    "%s cannot be read (%s): check its permissions"
                            .formatted(quorumDirectory(), unreadable),
                    unreadable);
        }
    }

    public Path quorumDirectory() {
        return config.quorumDir();
    }

    /// Whether the port is bound to loopback instead of the configured address.
    public boolean movesToLoopback() {
        return policy.kind() == Kind.CLOSED
                && !inputs.loopback()
                && !inputs.cluster().listenRequired();
    }

    private Optional<String> credentialError(NodeListener listener) {
        try {
            if (listener.usesSasl()) {
                var _ = password(listener);
            }
            if (listener.usesTls()) {
                engines(listener).close();
            }
            return Optional.empty();
        } catch (InvalidSettingException | IllegalArgumentException unusable) {
            return Optional.of(String.valueOf(unusable.getMessage()).replaceFirst("\\.$", ""));
        }
    }

    private String password(NodeListener listener) {
        return config.plugins().call(() -> ListenerPassword.of(listener));
    }

    private ListenerSslEngineFactory engines(NodeListener listener) {
        return new ListenerSslEngineFactory(
                listener,
                NodeListener.interBroker(config),
                inputs.requiresCertificate(listener),
                config.plugins());
    }

    /// Checks that other nodes would accept this node's certificate at `address`.
    ///
    /// @throws InvalidSettingException if the certificate does not name the host
    public void checkCertificate(HostPort address) {
        var engines = protection().tls();
        try {
            var mismatch = engines.flatMap(tls -> SelfHandshake.hostMismatch(tls, address));
            if (mismatch.isPresent()) {
                throw new InvalidSettingException(
                        "Other nodes would reject this node's certificate when they connect to %s (%s). Issue one with the subject alternative name %s:%s, or set cluster.listen to a host that it names."
                                .formatted(
                                        address,
                                        mismatch.get(),
                                        HostPort.isIpAddress(address.host()) ? "IP" : "DNS",
                                        address.host()));
            }
        } finally {
            if (engines.orElse(null) instanceof ListenerSslEngineFactory listener) {
                listener.close();
            }
        }
    }

    /// Loads the credentials.
    public PeerProtection protection() {
        return switch (policy.kind()) {
            case EXPLICIT -> explicit();
            case LISTENER -> byListener(inputs.listener().orElseThrow());
            case OPEN -> PeerProtection.of(Optional.empty(), Optional.empty());
            // The node must still be able to connect to itself.
            case CLOSED ->
                    PeerProtection.ofListener(
                            Optional.empty(),
                            Optional.of(PeerSecret.random()),
                            new Fallback.Never(),
                            policy.description());
        };
    }

    private PeerProtection explicit() {
        var cluster = inputs.cluster();
        try {
            return PeerProtection.of(
                    cluster.tls()
                            .map(tls ->
                                    new PeerTls(
                                            tls.certificate(),
                                            tls.key(),
                                            tls.keyPassword(),
                                            tls.trusted())),
                    cluster.secret()
                            .map(secret ->
                                    new PeerSecret(
                                            secret.current().read(),
                                            secret.previous().map(ClusterSecret.Source::read),
                                            secret.required())),
                    inputs.isTlsOptional() ? new Fallback.WithoutTls() : new Fallback.Never());
        } catch (UncheckedIOException unusable) {
            throw new InvalidSettingException(
                    "%s; check cluster.tls.certificate, cluster.tls.key and cluster.tls.trusted."
                            .formatted(unusable.getMessage()));
        }
    }

    private PeerProtection byListener(NodeListener listener) {
        var only = Optional.of(listener);
        var hint =
                "this node uses the credentials of %s; all nodes need that listener's settings%s, or the same cluster.secret; to join a cluster without protection, set cluster.protection=none"
                        .formatted(listener, listener.usesSasl() ? " and the same password" : "");
        return PeerProtection.ofListener(
                only.filter(NodeListener::usesTls).<PeerSslEngineFactory>map(this::engines),
                only.filter(NodeListener::usesSasl).map(this::password).map(PeerSecret::ofPassword),
                fallback(),
                hint);
    }

    private Fallback fallback() {
        if (inputs.mode() == PeerProtectionInputs.Mode.OPTIONAL) {
            return new Fallback.Always();
        }
        if (!inputs.controllersMayBeOpen()) {
            return new Fallback.Never();
        }
        return new Fallback.WithOpenControllers(
                Set.copyOf(inputs.cluster().join()),
                Set.of(
                        PlainTransport.SERVICE_NAME,
                        SharePartitionsGrpc.SERVICE_NAME,
                        LogStartsGrpc.SERVICE_NAME,
                        LogProbesGrpc.SERVICE_NAME,
                        TrashedLogAgesGrpc.SERVICE_NAME,
                        AdminNodesGrpc.SERVICE_NAME));
    }
}
