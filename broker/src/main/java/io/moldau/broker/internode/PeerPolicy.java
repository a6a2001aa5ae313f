package io.moldau.broker.internode;

import io.moldau.broker.config.ClusterSecret;
import io.moldau.broker.config.InvalidSettingException;
import io.moldau.broker.config.NodeListener;
import io.moldau.broker.internode.PeerFacts.Mode;
import java.util.ArrayList;
import java.util.Optional;
import java.util.function.Function;

/// The decision on how the port between nodes is protected. Computing it has no side effects.
///
/// @param description states which peers can use the port, and how to change that
/// @param severity the level at which the description is logged
/// @param expectsAuthentication whether to raise the alert while the port accepts unauthenticated
///     connections
/// @param history the value to store for the next start
public record PeerPolicy(
        Kind kind,
        String description,
        Severity severity,
        boolean expectsAuthentication,
        PeerHistory history) {
    private static final String ANYONE =
            "anyone who reaches the port between nodes can join the cluster and read everything";
    private static final String SECRET_REMEDY =
            "set the same cluster.secret on all nodes (openssl rand -hex 32) or cluster.tls.*";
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
        /// No protection, on loopback instead of the configured address.
        LOOPBACK,
        /// No other node is accepted.
        CLOSED
    }

    public enum Severity {
        NONE,
        INFO,
        WARNING,
        ERROR
    }

    /// @param defectOf returns why a listener's credentials cannot be used; called only if they are
    ///     needed
    /// @throws InvalidSettingException if the node needs other nodes and cannot protect the port
    public static PeerPolicy decide(
            PeerFacts facts, Function<NodeListener, Optional<String>> defectOf) {
        if (facts.isExplicit()) {
            return explicit(facts);
        }
        if (facts.mode() == Mode.NONE) {
            return open(facts, ANYONE + ", as cluster.protection=none allows", Severity.WARNING);
        }
        if (facts.mode() == Mode.AUTO && facts.history() == PeerHistory.OPEN) {
            return existing(facts);
        }
        if (facts.listener().isEmpty()) {
            return withoutCredentials(facts);
        }
        var listener = facts.listener().get();
        return defectOf.apply(listener)
                .map(defect ->
                        closed(facts, "%s cannot protect it: %s".formatted(listener, defect)))
                .orElseGet(() -> byListener(facts, listener));
    }

    private static PeerPolicy explicit(PeerFacts facts) {
        boolean tls = facts.cluster().tls().isPresent();
        boolean secret = facts.cluster().secret().filter(ClusterSecret::required).isPresent();
        if (!tls && !secret) {
            var description = ANYONE + " until cluster.secret.required=false is removed";
            return new PeerPolicy(
                    Kind.EXPLICIT, description, Severity.WARNING, true, PeerHistory.OPEN);
        }
        var needs = new ArrayList<String>();
        if (tls) {
            needs.add("a certificate that cluster.tls.trusted accepts");
        }
        if (secret) {
            needs.add("the cluster.secret");
        }
        var unused = facts.listener().filter(listener -> listener.usesTls() && !tls);
        var warning = "; traffic is not encrypted although %s uses TLS: set cluster.tls.* too";
        return new PeerPolicy(
                Kind.EXPLICIT,
                "the port between nodes requires "
                        + String.join(" and ", needs)
                        + unused.map(warning::formatted).orElse(""),
                unused.isPresent() ? Severity.WARNING : Severity.NONE,
                true,
                PeerHistory.AUTHENTICATED);
    }

    /// The other nodes may run a version or settings without protection, so this node cannot
    /// require it unilaterally.
    private static PeerPolicy existing(PeerFacts facts) {
        if (facts.listener().isEmpty() && !facts.expectsAuthentication()) {
            return unprotected(facts);
        }
        var remedy =
                facts.listener()
                        .map(listener ->
                                "to protect it with %s, restart each node with cluster.protection=optional, then each with cluster.protection=required"
                                        .formatted(listener))
                        .orElse(
                                "restart each node with the same cluster.secret and cluster.secret.required=false, then each without the latter");
        return open(
                facts,
                "%s, because this cluster was bootstrapped without protection: %s"
                        .formatted(ANYONE, remedy),
                Severity.ERROR);
    }

    private static PeerPolicy byListener(PeerFacts facts, NodeListener listener) {
        var needs = new ArrayList<String>();
        if (facts.requiresCertificate(listener)) {
            needs.add(NodePrincipals.describe(listener));
        }
        if (listener.usesSasl()) {
            needs.add("this node's %s password".formatted(listener.mechanism()));
        }
        boolean authenticates = !needs.isEmpty();
        var description =
                "the port between nodes uses %s, is %s and requires %s"
                        .formatted(
                                listener,
                                listener.usesTls() ? "encrypted" : "not encrypted",
                                authenticates
                                        ? String.join(" and ", needs)
                                        : "no credentials, so anyone who reaches it can join");
        if (facts.mode() == Mode.OPTIONAL) {
            description += "; but while cluster.protection=optional, " + ANYONE;
        } else if (facts.controllersMayBeOpen()) {
            description +=
                    "; if the controllers lack these settings, only replication is protected and"
                            + " anyone can change the metadata through their plaintext listener";
        }
        return new PeerPolicy(
                Kind.LISTENER,
                description,
                authenticates && facts.mode() != Mode.OPTIONAL ? Severity.INFO : Severity.WARNING,
                authenticates,
                authenticates ? PeerHistory.AUTHENTICATED : PeerHistory.ENCRYPTED);
    }

    private static PeerPolicy withoutCredentials(PeerFacts facts) {
        if (facts.history() == PeerHistory.AUTHENTICATED
                || facts.history() == PeerHistory.ENCRYPTED) {
            return closed(
                    facts, "it was protected at the last start, and those settings are missing");
        }
        if (facts.mode() != Mode.AUTO) {
            return closed(facts, "cluster.protection is set, but no setting provides credentials");
        }
        if (!facts.authenticatesClients()) {
            return unprotected(facts);
        }
        var local = "any process on this machine can join the cluster through the loopback port";
        if (facts.loopback()) {
            return new PeerPolicy(Kind.OPEN, local, Severity.NONE, false, PeerHistory.CONFINED);
        }
        var cause = "clients must authenticate, but no setting makes other nodes authenticate";
        if (facts.needsPeers() || facts.cluster().listenNamed()) {
            return closed(facts, cause);
        }
        var description =
                "%s, but no other machine can, because %s. To add nodes, %s"
                        .formatted(local, cause, REMEDY);
        return new PeerPolicy(
                Kind.LOOPBACK, description, Severity.INFO, false, PeerHistory.CONFINED);
    }

    private static PeerPolicy unprotected(PeerFacts facts) {
        return facts.loopback()
                ? open(
                        facts,
                        "any process on this machine can join the cluster through the loopback port",
                        Severity.NONE)
                : open(facts, ANYONE + ": set the same cluster.secret on all nodes", Severity.WARNING);
    }

    private static PeerPolicy open(PeerFacts facts, String description, Severity severity) {
        boolean expected = facts.expectsAuthentication() || facts.listener().isPresent();
        return new PeerPolicy(Kind.OPEN, description, severity, expected, PeerHistory.OPEN);
    }

    private static PeerPolicy closed(PeerFacts facts, String cause) {
        if (facts.needsPeers()) {
            throw new InvalidSettingException(
                    "The port between nodes (%s) would let anyone join the cluster and read everything: %s. To start, %s."
                            .formatted(facts.cluster().listen(), cause, REMEDY));
        }
        return new PeerPolicy(
                Kind.CLOSED,
                "the port between nodes accepts no other node: %s. To add nodes, %s"
                        .formatted(cause, REMEDY),
                Severity.WARNING,
                false,
                PeerHistory.CONFINED);
    }
}
