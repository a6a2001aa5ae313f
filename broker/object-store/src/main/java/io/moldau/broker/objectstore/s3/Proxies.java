package io.moldau.broker.objectstore.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// Selects the proxy of `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`. The JVM's proxy properties take
/// precedence, and a loopback address has no proxy. The SDK reads these variables only for its own
/// HTTP clients, and logs a malformed one with its password.
final class Proxies extends ProxySelector {
    private final AwsEnvironment environment;

    Proxies(AwsEnvironment environment) {
        this.environment = environment;
    }

    /// Returns the proxy that the variables give to a URL.
    ///
    /// @throws IllegalArgumentException if its variable is invalid
    Optional<URI> of(URI url) {
        var host = url.getHost().toLowerCase(Locale.ROOT);
        if (System.getProperty(url.getScheme() + ".proxyHost") != null
                || host.matches("localhost|127(\\.\\d+){3}|\\[::1]")
                || isExempt(host, url.getPort())) {
            return Optional.empty();
        }
        return variable(url.getScheme() + "_proxy").map(Proxies::parse);
    }

    /// Returns the `Proxy-Authorization` header for a URL, if its proxy has a login.
    Optional<String> authorization(URI url) {
        return of(url).map(URI::getUserInfo)
                .map(login -> "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)));
    }

    private boolean isExempt(String host, int port) {
        return variable("no_proxy").stream()
                .flatMap(list -> Stream.of(list.text().toLowerCase(Locale.ROOT).split("[,\\s]+")))
                .map(entry -> entry.replaceFirst("^\\*?\\.", "").replaceFirst(":" + port + "$", ""))
                .anyMatch(entry ->
                        entry.equals("*") || host.equals(entry) || host.endsWith("." + entry));
    }

    private Optional<NamedValue> variable(String name) {
        return environment
                .variable(name)
                .or(() -> environment.variable(name.toUpperCase(Locale.ROOT)));
    }

    private static URI parse(NamedValue proxy) {
        try {
            var url =
                    new URI(proxy.text().contains("://") ? proxy.text() : "http://" + proxy.text());
            if ("http".equals(url.getScheme())
                    && url.getHost() != null
                    && url.getPort() <= 65_535) {
                return url;
            }
        } catch (URISyntaxException malformed) {
            // Its message has the value, which may contain a password.
        }
        throw proxy.invalid("must be an HTTP URL, such as http://proxy.example:3128");
    }

    @Override
    public List<Proxy> select(URI url) {
        return of(url).map(proxy ->
                        InetSocketAddress.createUnresolved(
                                proxy.getHost(), proxy.getPort() < 0 ? 80 : proxy.getPort()))
                .map(address -> List.of(new Proxy(Proxy.Type.HTTP, address)))
                .orElseGet(() -> getDefault().select(url));
    }

    /// The request reports the failure.
    @Override
    public void connectFailed(URI url, SocketAddress address, IOException failure) {}
}
