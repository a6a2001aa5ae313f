package io.moldau.broker.admin;

import io.moldau.broker.http.HttpExchange;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Checks the `Host` header to prevent DNS rebinding, in which a web page points its own domain at
/// the admin endpoint so that the browser lets it read the responses.
///
/// IP addresses, `localhost` and the node's own names are always accepted. Any other name is
/// accepted only for routes that are public anyway: probes and metrics on an address other than
/// loopback. `admin.allowed.hosts` adds names and removes that exception.
public final class AllowedHosts {
    public static final String REJECTION =
            "The Host header does not name this node. Use its IP address, or add the name to"
                    + " admin.allowed.hosts.\n";

    private static final Pattern HOST_AND_PORT = Pattern.compile("(.*?)\\.?(:\\d*)?");
    private static final Pattern IP_ADDRESS =
            Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:.]+(%[^\\]]+)?]");

    /// Names that no public name server resolves: those of containers, and of Kubernetes' services.
    private static final Pattern PRIVATE_NAME =
            Pattern.compile("[a-z0-9_-]+|[a-z0-9_.-]+\\.(svc|cluster\\.local|internal)");

    private static final Path LINUX_HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    private final Set<String> names;
    private final boolean configured;

    /// Most clients of a service send the same header.
    private volatile String lastAccepted = "localhost";

    /// @param own the host names in the node's settings
    /// @param allowed `admin.allowed.hosts`: names, `*.suffix` or `*`
    public AllowedHosts(Collection<String> own, Collection<String> allowed) {
        this.names =
                Stream.of(own, allowed, Set.of("localhost", "*.localhost"))
                        .flatMap(Collection::stream)
                        .map(AllowedHosts::normalized)
                        .collect(Collectors.toUnmodifiableSet());
        this.configured = !allowed.isEmpty();
    }

    private static String normalized(String host) {
        var lower = host.strip().toLowerCase(Locale.ROOT);
        var parts = HOST_AND_PORT.matcher(lower);
        return parts.matches() ? parts.group(1) : lower;
    }

    /// @param isPublic whether other machines get the same response
    boolean accepts(String header, boolean isPublic) {
        var host = normalized(header);
        return (isPublic && !configured)
                || IP_ADDRESS.matcher(host).matches()
                || names.stream().anyMatch(name -> matches(name, host))
                || isMachineName(host);
    }

    private static boolean matches(String name, String host) {
        return name.equals(host)
                || name.equals("*")
                || (name.startsWith("*.") && host.endsWith(name.substring(1)));
    }

    /// Never resolves `host`: with rebinding it does resolve to this machine.
    private static boolean isMachineName(String host) {
        try {
            return host.equalsIgnoreCase(machineName());
        } catch (IOException _) {
            return false;
        }
    }

    /// `getLocalHost` resolves the name, so it waits for a name server that does not respond.
    private static String machineName() throws IOException {
        return Files.exists(LINUX_HOST_NAME)
                ? Files.readString(LINUX_HOST_NAME).strip()
                : InetAddress.getLocalHost().getHostName();
    }

    /// @param isRestricted whether the route never accepts an unknown name
    public boolean acceptsRequest(HttpExchange exchange, boolean isRestricted) {
        boolean isPublic = !isRestricted && !exchange.local().getAddress().isLoopbackAddress();
        return namesOf(exchange).allMatch(host -> accepts(host, isPublic));
    }

    /// Checks a request to a port for applications that has neither a login nor TLS. Its clients
    /// use the names of services, which the admin endpoint's setting must not exclude. A browser
    /// needs a known name on every address, because it could change data. A private name does not
    /// admit it to a loopback address, because the local network may resolve that name.
    public boolean acceptsServiceRequest(HttpExchange exchange) {
        var headers = exchange.headers();
        boolean isLoopback = exchange.local().getAddress().isLoopbackAddress();
        boolean isBrowser =
                headers.contains("Origin") || headers.get("User-Agent", "").startsWith("Mozilla/");
        if (isBrowser && isLoopback) {
            return acceptsRequest(exchange, true);
        }
        return (!isBrowser && !isLoopback && !configured)
                || namesOf(exchange)
                        .allMatch(host -> host.equals(lastAccepted) || acceptsForService(host));
    }

    private boolean acceptsForService(String header) {
        boolean isKnown =
                PRIVATE_NAME.matcher(normalized(header)).matches() || accepts(header, false);
        if (isKnown) {
            lastAccepted = header;
        }
        return isKnown;
    }

    private static Stream<String> namesOf(HttpExchange exchange) {
        var target = exchange.target();
        return Stream.concat(
                Stream.ofNullable(target.isAbsolute() ? target.getRawAuthority() : null),
                exchange.headers().getAll("Host").stream());
    }
}
