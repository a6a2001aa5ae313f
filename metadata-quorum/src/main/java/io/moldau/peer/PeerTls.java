package io.moldau.peer;

import java.nio.file.Path;
import java.util.Optional;
import org.apache.kafka.common.config.types.Password;

/// The files for mutual TLS between nodes: each node presents its certificate and accepts only
/// trusted certificates. Nodes may share the same three files or have their own. Changed files
/// apply to new connections.
///
/// @param certificateChain PEM, with this node's certificate first; it must match the host name
///   that other nodes use for this node
/// @param privateKey PEM, in a form that [io.moldau.env.Pem] reads
/// @param keyPassword ignored if the key is not encrypted
/// @param trustedCertificates PEM, the CAs that sign the nodes' certificates
public record PeerTls(
        Path certificateChain,
        Path privateKey,
        Optional<Password> keyPassword,
        Path trustedCertificates) {}
