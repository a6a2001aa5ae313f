package io.moldau.broker.jmx;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.rmi.AlreadyBoundException;
import java.rmi.registry.LocateRegistry;
import java.rmi.registry.Registry;
import java.rmi.server.RMIServerSocketFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.management.remote.JMXServiceURL;
import javax.management.remote.rmi.RMIConnectorServer;
import javax.management.remote.rmi.RMIJRMPServerImpl;
import org.jspecify.annotations.NullMarked;

/// Serves JMX on one loopback port. The JVM's agent cannot: it always opens a further port, for
/// local tools, on all interfaces.
@NullMarked
public final class LoopbackJmx {
    /// The system property in which the launcher passes the port.
    public static final String PORT = "moldau.jmx.port";

    private static final String HOST_NAME = "java.rmi.server.hostname";

    /// RMI stops serving an object that nothing references.
    private static final List<Object> EXPORTED = new ArrayList<>();

    private LoopbackJmx() {}

    /// Serves the RMI registry and the connector until the process ends.
    public static synchronized void start(int port) throws IOException {
        var loopback = InetAddress.getLoopbackAddress();
        System.setProperty(HOST_NAME, loopback.getHostAddress());
        RMIServerSocketFactory sockets = bound -> new ServerSocket(bound, 0, loopback);
        var environment =
                Map.of(RMIConnectorServer.CREDENTIALS_FILTER_PATTERN, "java.lang.String;!*");
        Registry registry = LocateRegistry.createRegistry(port, null, sockets);
        var server = new RMIJRMPServerImpl(port, null, sockets, environment);
        var connector =
                new RMIConnectorServer(
                        new JMXServiceURL("rmi", loopback.getHostAddress(), port),
                        environment,
                        server,
                        ManagementFactory.getPlatformMBeanServer());
        connector.start();
        try {
            registry.bind("jmxrmi", server.toStub());
        } catch (AlreadyBoundException impossible) {
            throw new IllegalStateException(impossible);
        }
        EXPORTED.addAll(List.of(registry, connector));
    }
}
