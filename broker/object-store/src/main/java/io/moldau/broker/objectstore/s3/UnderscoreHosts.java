package io.moldau.broker.objectstore.s3;

import io.moldau.env.HostNames;
import io.moldau.env.HttpUrl;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import org.jspecify.annotations.NullMarked;

/// Replaces a host name that has an underscore by its current address, because the SDK and the
/// JDK's HTTP client reject the name. The methods throw [UnknownException].
@NullMarked
final class UnderscoreHosts {
    /// The name has no address. The callers implement interfaces without checked exceptions.
    static final class UnknownException extends UncheckedIOException {
        private static final long serialVersionUID = 1;

        UnknownException(UnknownHostException cause) {
            super(cause);
        }
    }

    private UnderscoreHosts() {}

    static URI resolve(URI uri) {
        if (uri.getHost() != null) {
            return uri;
        }
        var url = HttpUrl.of(uri);
        return new HttpUrl(url.scheme(), null, resolve(url.host()), url.writtenPort(), url.target())
                .toUri();
    }

    static String resolve(String host) {
        if (!HostNames.hasUnderscore(host)) {
            return host;
        }
        try {
            var address = InetAddress.getByName(host).getHostAddress();
            return address.contains(":") ? "[" + address + "]" : address;
        } catch (UnknownHostException e) {
            throw new UnknownException(e);
        }
    }
}
