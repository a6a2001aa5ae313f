package io.moldau.broker.security;

import java.net.InetAddress;
import java.security.NoSuchAlgorithmException;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.NullMarked;

/// Creates the SASL server of one authentication.
@FunctionalInterface
@NullMarked
interface ServerFactory {
    /// @param local the address that the client connected to
    SaslServer create(InetAddress local) throws SaslException, NoSuchAlgorithmException;

    /// Creates the server for the credentials of an HTTP request.
    default SaslServer createForHttp(InetAddress local)
            throws SaslException, NoSuchAlgorithmException {
        return create(local);
    }
}
