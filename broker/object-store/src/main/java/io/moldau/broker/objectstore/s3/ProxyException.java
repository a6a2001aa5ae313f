package io.moldau.broker.objectstore.s3;

import io.moldau.env.FailureCauses;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/// A proxy did not pass a request on. The message has the cause and the remedy.
@NullMarked
public final class ProxyException extends IOException {
    private static final long serialVersionUID = 1;
    private static final String SETTINGS = "HTTPS_PROXY or HTTP_PROXY";

    /// The JDK's client reports the status of a CONNECT request only in this message.
    private static final Pattern TUNNEL = Pattern.compile("Tunnel failed, got: ([0-9]{3})");

    private final boolean isTemporary;

    private ProxyException(String message, boolean isTemporary) {
        super(message);
        this.isTemporary = isTemporary;
    }

    /// For the status 407.
    static ProxyException ofLogin(boolean hasLogin) {
        return new ProxyException(
                hasLogin
                        ? "the proxy rejected the login. Correct the user and the password in "
                                + SETTINGS
                        : "the proxy requires a login. Add it to the URL in " + SETTINGS,
                false);
    }

    /// Returns the failure of a request through a proxy, unchanged if it may be the server's.
    static IOException classify(IOException failure) {
        if (FailureCauses.hasCause(failure, UnresolvedAddressException.class)
                || FailureCauses.hasCause(failure, UnknownHostException.class)) {
            return new ProxyException(
                    "the proxy's host name is not known. Check " + SETTINGS, true);
        }
        if (failure instanceof ConnectException) {
            return new ProxyException(
                    "no connection to the proxy could be opened. Check that it runs, and "
                            + SETTINGS,
                    true);
        }
        var tunnel = TUNNEL.matcher(String.valueOf(failure.getMessage()));
        if (!tunnel.find()) {
            return failure;
        }
        int status = Integer.parseInt(tunnel.group(1));
        return S3Exception.isTemporary(status)
                ? new ProxyException(
                        "the proxy did not reach the server (status %s). Check the endpoint, and the proxy's log"
                                .formatted(status),
                        true)
                : new ProxyException(
                        "the proxy refused the connection with status %s. Allow the server's host and port there, or add the host to NO_PROXY"
                                .formatted(status),
                        false);
    }

    public boolean isTemporary() {
        return isTemporary;
    }
}
