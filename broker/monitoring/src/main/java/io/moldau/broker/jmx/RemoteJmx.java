package io.moldau.broker.jmx;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;

/// Checks the protection of the JVM's remote JMX port.
public final class RemoteJmx {
    private static final String PREFIX = "com.sun.management.jmxremote.";

    private RemoteJmx() {}

    /// Returns a warning if other machines can use the port without authentication.
    public static Optional<String> warning(Properties system) {
        var options = new Properties();
        var file = system.getProperty("com.sun.management.config.file");
        if (file != null) {
            try (var in = Files.newInputStream(Path.of(file))) {
                options.load(in);
            } catch (IOException e) {
                return Optional.of(
                        "Cannot check whether the JMX port requires authentication: " + e);
            }
        }
        options.putAll(system);
        var port = options.getProperty(PREFIX + "port");
        if (port == null
                || isSet(options, "authenticate", true)
                || (isSet(options, "ssl", true) && isSet(options, "ssl.need.client.auth", false))
                || isLoopback(options.getProperty(PREFIX + "host", ""))) {
            return Optional.empty();
        }
        return Optional.of(
                "The JMX port %s accepts unauthenticated connections from the network, which can read this node's secrets and run code in it; enable authentication in KAFKA_JMX_OPTS, or add -D%shost=127.0.0.1 -Djava.rmi.server.hostname=127.0.0.1 to KAFKA_OPTS."
                        .formatted(port, PREFIX));
    }

    private static boolean isSet(Properties options, String name, boolean byDefault) {
        return Boolean.parseBoolean(
                options.getProperty(PREFIX + name, Boolean.toString(byDefault)));
    }

    private static boolean isLoopback(String host) {
        try {
            return !host.isEmpty() && InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException _) {
            return false;
        }
    }
}
