package io.moldau.peer;

import java.nio.file.Path;

/// Mutual TLS between nodes: each shows its certificate to the other, and speaks only to one that
/// shows a trusted one. Every node uses the same three files, or its own of the same kind. Files
/// that change are taken for new connections.
///
/// @param certificateChain PEM, this node's certificate first; it must name the host under which
///   others dial this node
/// @param privateKey PEM, not encrypted: PKCS #8, or OpenSSL's traditional form for RSA and EC
/// @param trustedCertificates PEM, whoever signs the nodes' certificates
public record PeerTls(Path certificateChain, Path privateKey, Path trustedCertificates) {}
