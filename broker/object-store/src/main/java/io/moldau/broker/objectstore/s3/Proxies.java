package io.moldau.broker.objectstore.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.env.HostPort;
import io.moldau.env.HttpUrl;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Selects the proxy of `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`. The JVM's proxy properties take
/// precedence, and a loopback address has no proxy. The SDK reads these variables only for its own
/// HTTP clients, and logs a malformed one with its password.
final class Proxies extends ProxySelector {
    private final AwsEnvironment environment;
    private final Set<String> exemptAddresses = ConcurrentHashMap.newKeySet();

    Proxies(AwsEnvironment environment) {
        this.environment = environment;
    }

    /// Returns a URL that the SDK accepts; see [UnderscoreHosts]. If its name has no proxy, neither
    /// has the address that replaces it.
    URI resolve(URI url) {
        return replace(url, UnderscoreHosts.resolve(url));
    }

    URI replace(URI url, URI resolved) {
        if (!resolved.equals(url) && addressFor(url).isEmpty()) {
            exemptAddresses.add(resolved.getHost());
        }
        return resolved;
    }

    /// Returns the proxy that the variables give to a URL.
    ///
    /// @throws IllegalArgumentException if its variable is invalid
    Optional<HttpUrl> of(URI uri) {
        var url = HttpUrl.of(uri);
        if (System.getProperty(url.scheme() + ".proxyHost") != null
                || HostPort.isLoopback(url.host())
                || exemptAddresses.contains(url.host())
                || variable("no_proxy")
                        .filter(list -> new NoProxyList(list.text()).contains(url))
                        .isPresent()) {
            return Optional.empty();
        }
        return variable(url.scheme() + "_proxy").map(Proxies::parse);
    }

    /// Returns the `Proxy-Authorization` header for a URL, if its proxy has a login.
    Optional<String> authorization(URI url) {
        return of(url).map(HttpUrl::login)
                .map(Proxies::decode)
                .map(login -> "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)));
    }

    /// A plus sign, and a percent sign without two digits, stand for themselves.
    private static String decode(String login) {
        return URLDecoder.decode(
                login.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), UTF_8);
    }

    /// Returns the host of the proxy that a variable or the JVM's properties give to a URL.
    Optional<String> hostFor(URI url) {
        return addressFor(url).map(InetSocketAddress::getHostString);
    }

    private Optional<InetSocketAddress> addressFor(URI url) {
        if (exemptAddresses.contains(HttpUrl.of(url).host())) {
            return Optional.empty();
        }
        return of(url).map(proxy -> InetSocketAddress.createUnresolved(proxy.host(), proxy.port()))
                .or(() ->
                        getDefault().select(url).stream()
                                .limit(1)
                                .filter(proxy -> proxy.type() == Proxy.Type.HTTP)
                                .map(proxy -> (InetSocketAddress) proxy.address())
                                .findFirst());
    }

    private Optional<NamedValue> variable(String name) {
        return environment
                .variable(name)
                .or(() -> environment.variable(name.toUpperCase(Locale.ROOT)));
    }

    private static HttpUrl parse(NamedValue proxy) {
        return HttpUrl.parse(proxy.text().contains("://") ? proxy.text() : "http://" + proxy.text())
                .filter(url -> !url.usesTls())
                .orElseThrow(() ->
                        proxy.invalid(
                                "must be an HTTP URL, such as http://proxy.example:3128, with any /, ? or # of its password percent-encoded"));
    }

    @Override
    public List<Proxy> select(URI url) {
        return List.of(
                addressFor(url)
                        .map(proxy ->
                                InetSocketAddress.createUnresolved(
                                        UnderscoreHosts.resolve(proxy.getHostString()),
                                        proxy.getPort()))
                        .map(address -> new Proxy(Proxy.Type.HTTP, address))
                        .orElse(Proxy.NO_PROXY));
    }

    /// The request reports the failure.
    @Override
    public void connectFailed(URI url, SocketAddress address, IOException failure) {}
}
