package io.moldau.broker.admin.auth;

import io.moldau.broker.admin.model.SessionModel;
import io.moldau.broker.api.Actor;
import io.moldau.broker.http.HttpExchange;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// The client of an HTTP request, and its connection.
///
/// @param local the address that the client connected to
/// @param tls null on a connection without TLS
/// @param responseHeaders receives the challenges
public record HttpPeer(
        InetSocketAddress address,
        InetAddress local,
        @Nullable SSLSession tls,
        HttpHeaders headers,
        HttpHeaders responseHeaders) {
    private static final List<String> PROXY_HEADERS =
            List.of("Forwarded", "X-Forwarded-For", "X-Real-IP");

    public static HttpPeer of(HttpExchange exchange) {
        return new HttpPeer(
                exchange.client(),
                exchange.local().getAddress(),
                exchange.tls(),
                exchange.headers(),
                exchange.responseHeaders());
    }

    /// Returns a copy whose authentication does not affect the response, and so may outlast it.
    public HttpPeer withoutResponse() {
        return new HttpPeer(address, local, tls, headers, new DefaultHttpHeaders());
    }

    Actor unauthenticated() {
        return new Actor(null, address, "", Actor.Channel.HTTP, "");
    }

    /// Whether a script of the console sends the request.
    boolean isConsole() {
        return header(SessionModel.CLIENT_HEADER).equals("moldau-console");
    }

    /// A browser sends `Origin` with every change, and `Sec-Fetch-Site` with every request over TLS
    /// or to its own machine.
    boolean isBrowser() {
        return isConsole() || headers.contains("Origin") || headers.contains("Sec-Fetch-Site");
    }

    /// Whether the connection does not leave this machine.
    boolean isLocal() {
        return isLocal(RootlessContainer.IS_THIS_PROCESS);
    }

    boolean isLocal(boolean isRootless) {
        return address.getAddress().isLoopbackAddress()
                || (!isRootless && address.getAddress().equals(local));
    }

    /// Whether a proxy declares that it sends the request for another client.
    public boolean isProxied() {
        return PROXY_HEADERS.stream().anyMatch(headers::contains);
    }

    /// Whether the client presented a trusted certificate.
    boolean hasCertificate() {
        try {
            return tls != null && tls.getPeerCertificates().length > 0;
        } catch (SSLPeerUnverifiedException _) {
            return false;
        }
    }

    /// Whether the browser uses TLS, to this node or to a proxy.
    boolean usesHttps() {
        return tls != null || header("Origin").startsWith("https://");
    }

    /// Returns false if a browser sends the request for a page of another origin. Another port of
    /// the same host is another origin, but receives the same cookies.
    boolean isSameOrigin() {
        var host = header("Host");
        return Set.of("", "same-origin", "none").contains(header("Sec-Fetch-Site"))
                && headers.getAll("Origin").stream()
                        .allMatch(origin ->
                                origin.equalsIgnoreCase("https://" + host)
                                        || (tls == null
                                                && origin.equalsIgnoreCase("http://" + host)));
    }

    /// Returns an empty string if the header is absent.
    public String header(String name) {
        return Objects.requireNonNullElse(headers.get(name), "");
    }

    List<String> cookies(String name) {
        return headers.getAll("Cookie").stream()
                .flatMap(line -> Stream.of(line.split(";")))
                .map(String::strip)
                .filter(cookie -> cookie.startsWith(name + "="))
                .map(cookie -> cookie.substring(name.length() + 1))
                .toList();
    }
}
