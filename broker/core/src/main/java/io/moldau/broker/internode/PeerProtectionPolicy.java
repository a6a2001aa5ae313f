package io.moldau.broker.internode;

import io.moldau.broker.config.ClusterSecret;
import io.moldau.broker.config.NodeListener;
import io.moldau.broker.internode.PeerProtectionInputs.Mode;
import io.moldau.broker.setting.InvalidSettingException;
import java.util.ArrayList;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.event.Level;

/// The decision on how the inter-node port is protected. Computing it has no side effects.
///
/// @param description states which peers can use the port, and how to change that
/// @param severity the level at which the description is logged
/// @param expectsAuthentication whether to raise the alert while the port accepts unauthenticated
///   connections
/// @param history the value to store for the next start
public record PeerProtectionPolicy(
        Kind kind,
        String description,
        Level severity,
        boolean expectsAuthentication,
        PeerProtectionHistory history) {
    private static final String ANYONE =
            "anyone who reaches the port between nodes can join the cluster and read everything";
    private static final String ANY_LOCAL_PROCESS =
            "any process on this machine can join the cluster through the loopback port";
    private static final String SECRET_REMEDY =
            "set the same cluster.secret on all nodes (openssl rand -hex 32) or cluster.tls.*";
    private static final String ADD_SECRET =
            "restart each node with the same cluster.secret (openssl rand -hex 32) and cluster.secret.required=false, then each without the latter";
    private static final String USE_LISTENER =
            "restart each node with cluster.protection=optional, then each with cluster.protection=required, which uses %s";
    private static final String REMEDY =
            SECRET_REMEDY
                    + ", use SSL or SASL with PLAIN or SCRAM on the controller listener, or accept"
                    + " the risk with cluster.protection=none";

    public enum Kind {
        /// `cluster.tls.*` or `cluster.secret`.
        EXPLICIT,
        /// The credentials of a Kafka listener.
        LISTENER,
        /// No protection, at the configured address.
        OPEN,
        /// No other node is accepted.
        CLOSED
    }

    /// @param credentialError returns why a listener's credentials cannot be used; called only if
    ///   they are needed
    /// @throws InvalidSettingException if the node needs other nodes and cannot protect the port,
    ///   or if the port would bypass the protection of the clients
    public static PeerProtectionPolicy decide(
            PeerProtectionInputs inputs, Function<NodeListener, Optional<String>> credentialError) {
        if (inputs.isExplicit()) {
            return explicit(inputs);
        }
        if (inputs.mode() == Mode.NONE) {
            return open(inputs, ANYONE + ", as cluster.protection=none allows", Level.WARN);
        }
        if (inputs.mode() == Mode.AUTO && inputs.protectsClients()) {
            var remedy = remedyForUnauthenticatedPeers(inputs, credentialError);
            if (remedy.isPresent()) {
                throw new InvalidSettingException(
                        "Clients need a login or an ACL, but the nodes of this cluster do not authenticate each other, so %s. To protect the port without an interruption, %s. Or accept the risk with cluster.protection=none."
                                .formatted(ANYONE, remedy.get()));
            }
        }
        return implicit(inputs, credentialError);
    }

    /// Returns empty unless the cluster already has other nodes that do not authenticate.
    private static Optional<String> remedyForUnauthenticatedPeers(
            PeerProtectionInputs inputs, Function<NodeListener, Optional<String>> credentialError) {
        if (inputs.history() == PeerProtectionHistory.OPEN) {
            return Optional.of(rollingRemedy(inputs, credentialError));
        }
        // Releases up to 0.5.0 admitted nodes without credentials on loopback.
        if (inputs.listener().isEmpty()
                && inputs.history() == PeerProtectionHistory.CONFINED
                && inputs.hasPeers()) {
            return Optional.of(
                    "set cluster.listen to the loopback address that the other nodes use, and "
                            + ADD_SECRET);
        }
        return inputs.listener()
                .filter(listener -> !inputs.authenticatesPeers(listener))
                .filter(listener -> credentialError.apply(listener).isEmpty())
                .map(USE_LISTENER::formatted);
    }

    private static PeerProtectionPolicy implicit(
            PeerProtectionInputs inputs, Function<NodeListener, Optional<String>> credentialError) {
        if (inputs.mode() == Mode.AUTO && inputs.history() == PeerProtectionHistory.OPEN) {
            return existing(inputs, credentialError);
        }
        if (inputs.listener().isEmpty()) {
            return withoutCredentials(inputs);
        }
        var listener = inputs.listener().get();
        return credentialError
                .apply(listener)
                .map(error -> closed(inputs, "%s cannot protect it: %s".formatted(listener, error)))
                .orElseGet(() -> byListener(inputs, listener));
    }

    private static PeerProtectionPolicy explicit(PeerProtectionInputs inputs) {
        boolean tls = inputs.cluster().tls().isPresent() && !inputs.isTlsOptional();
        boolean secret = inputs.cluster().secret().filter(ClusterSecret::required).isPresent();
        if (!tls && !secret) {
            if (inputs.isTlsOptional()
                    && inputs.history() == PeerProtectionHistory.AUTHENTICATED
                    && inputs.mode() != Mode.NONE) {
                throw new InvalidSettingException(
                        "With cluster.tls.required=false and no required cluster.secret, %s, although the port was protected at the last start. Add a cluster.secret first, or accept the risk with cluster.protection=none."
                                .formatted(ANYONE));
            }
            var description =
                    "%s until cluster.%s.required=false is removed"
                            .formatted(ANYONE, inputs.isTlsOptional() ? "tls" : "secret");
            return new PeerProtectionPolicy(
                    Kind.EXPLICIT, description, Level.WARN, true, PeerProtectionHistory.OPEN);
        }
        var requirements = new ArrayList<String>();
        if (tls) {
            requirements.add("a certificate that cluster.tls.trusted accepts");
        }
        if (secret) {
            requirements.add("the cluster.secret");
        }
        var warnings = explicitWarnings(inputs);
        return new PeerProtectionPolicy(
                Kind.EXPLICIT,
                "the port between nodes requires " + String.join(" and ", requirements) + warnings,
                warnings.isEmpty() ? Level.DEBUG : Level.WARN,
                true,
                PeerProtectionHistory.AUTHENTICATED);
    }

    private static String explicitWarnings(PeerProtectionInputs inputs) {
        var warnings = new StringBuilder();
        if (inputs.isTlsOptional()) {
            warnings.append(
                    "; traffic can be unencrypted until cluster.tls.required=false is removed");
        }
        inputs.listener()
                .filter(listener -> listener.usesTls() && inputs.cluster().tls().isEmpty())
                .map(
                        "; traffic is not encrypted although %s uses TLS: set cluster.tls.* too"
                                ::formatted)
                .ifPresent(warnings::append);
        if (inputs.cluster().secret().flatMap(ClusterSecret::previous).isPresent()) {
            warnings.append(
                    "; the previous secret is accepted until cluster.secret.previous is removed");
        }
        return warnings.toString();
    }

    /// The other nodes may run a version or settings without protection, so this node cannot
    /// require it unilaterally.
    private static PeerProtectionPolicy existing(
            PeerProtectionInputs inputs, Function<NodeListener, Optional<String>> credentialError) {
        if (inputs.listener().isEmpty() && !inputs.expectsAuthentication()) {
            return unprotected(inputs);
        }
        return open(
                inputs,
                "%s, because this cluster was bootstrapped without protection: %s"
                        .formatted(ANYONE, rollingRemedy(inputs, credentialError)),
                Level.ERROR);
    }

    /// A secret would replace the TLS of a listener, and cut off the nodes that still use it.
    private static String rollingRemedy(
            PeerProtectionInputs inputs, Function<NodeListener, Optional<String>> credentialError) {
        return inputs.listener()
                .filter(listener -> credentialError.apply(listener).isEmpty())
                .map(USE_LISTENER::formatted)
                .orElse(ADD_SECRET);
    }

    private static PeerProtectionPolicy byListener(
            PeerProtectionInputs inputs, NodeListener listener) {
        var requirements = new ArrayList<String>();
        if (inputs.requiresCertificate(listener)) {
            requirements.add(NodePrincipals.describe(listener));
        }
        if (listener.usesSasl()) {
            requirements.add("this node's %s password".formatted(listener.mechanism()));
        }
        boolean authenticates = inputs.authenticatesPeers(listener);
        var description =
                "the port between nodes uses %s, is %s and requires %s"
                        .formatted(
                                listener,
                                listener.usesTls() ? "encrypted" : "not encrypted",
                                authenticates
                                        ? String.join(" and ", requirements)
                                        : "no credentials, so anyone who reaches it can join");
        if (inputs.mode() == Mode.OPTIONAL) {
            description += "; but while cluster.protection=optional, " + ANYONE;
        } else if (inputs.controllersMayBeOpen()) {
            description +=
                    "; if the controllers lack these settings, only replication is protected and"
                            + " anyone can change the metadata through their plaintext listener";
        }
        return new PeerProtectionPolicy(
                Kind.LISTENER,
                description,
                authenticates && inputs.mode() != Mode.OPTIONAL ? Level.INFO : Level.WARN,
                authenticates,
                authenticates
                        ? PeerProtectionHistory.AUTHENTICATED
                        : PeerProtectionHistory.ENCRYPTED);
    }

    private static PeerProtectionPolicy withoutCredentials(PeerProtectionInputs inputs) {
        if (inputs.history() == PeerProtectionHistory.AUTHENTICATED
                || inputs.history() == PeerProtectionHistory.ENCRYPTED) {
            return closed(
                    inputs, "it was protected at the last start, and those settings are missing");
        }
        if (inputs.mode() != Mode.AUTO) {
            return closed(inputs, "cluster.protection is set, but no setting provides credentials");
        }
        if (!inputs.protectsClients()) {
            return unprotected(inputs);
        }
        return closed(
                inputs,
                "%s, but no setting makes other nodes authenticate"
                        .formatted(
                                inputs.authenticatesClients()
                                        ? "clients must authenticate"
                                        : "ACLs apply to clients"));
    }

    private static PeerProtectionPolicy unprotected(PeerProtectionInputs inputs) {
        return inputs.loopback()
                ? open(inputs, ANY_LOCAL_PROCESS, Level.DEBUG)
                : open(inputs, ANYONE + ": set the same cluster.secret on all nodes", Level.WARN);
    }

    private static PeerProtectionPolicy open(
            PeerProtectionInputs inputs, String description, Level severity) {
        boolean expected = inputs.expectsAuthentication() || inputs.listener().isPresent();
        return new PeerProtectionPolicy(
                Kind.OPEN, description, severity, expected, PeerProtectionHistory.OPEN);
    }

    private static PeerProtectionPolicy closed(PeerProtectionInputs inputs, String cause) {
        if (inputs.needsPeers()) {
            throw new InvalidSettingException(
                    "The port between nodes (%s) would let anyone join the cluster and read everything: %s. To start, %s."
                            .formatted(inputs.cluster().listen(), cause, REMEDY));
        }
        return new PeerProtectionPolicy(
                Kind.CLOSED,
                "the port between nodes accepts no other node: %s. To add nodes, %s"
                        .formatted(cause, REMEDY),
                inputs.listener().isPresent() || inputs.mode() != Mode.AUTO
                        ? Level.WARN
                        : Level.INFO,
                false,
                PeerProtectionHistory.CONFINED);
    }
}
