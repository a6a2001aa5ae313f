package io.moldau.peer;

import io.moldau.env.TestCertificateAuthority;
import java.nio.file.Path;
import java.util.Optional;

/// Creates test certificates with `openssl`, as an operator would.
public final class PeerTestCertificates {
    private PeerTestCertificates() {}

    /// Creates the files of one node: a certificate for 127.0.0.1, signed by a new CA.
    public static PeerTls createIn(Path directory) throws Exception {
        var authority = new TestCertificateAuthority(directory);
        authority.pem("node");
        return new PeerTls(
                directory.resolve("node.crt"),
                directory.resolve("node.key"),
                Optional.empty(),
                authority.trusted());
    }
}
