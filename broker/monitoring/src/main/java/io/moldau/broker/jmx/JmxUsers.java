package io.moldau.broker.jmx;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.MetricsSettings;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URL;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.jar.Manifest;
import org.apache.kafka.common.metrics.JmxReporter;

/// Detects whether anything could read the MBeans of this process.
public final class JmxUsers {
    private JmxUsers() {}

    /// Returns true if the node has a metrics reporter, a Java agent or a JMX port.
    public static boolean existAtStartup(BrokerConfig config) {
        for (var argument : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            if (argument.startsWith("-javaagent:")
                    || argument.startsWith("-Dcom.sun.management.")
                    || argument.startsWith("-D" + LoopbackJmx.PORT + "=")) {
                return true;
            }
        }
        return !reporterClasses(config).isEmpty();
    }

    /// Returns `metric.reporters` without Kafka's `JmxReporter`, which is always used.
    public static Set<String> reporterClasses(BrokerConfig config) {
        var names = new LinkedHashSet<>(config.getList(MetricsSettings.METRIC_REPORTERS));
        names.remove(JmxReporter.class.getName());
        return names;
    }

    /// Returns true if a tool has started the JMX agent or loaded a Java agent. A thread dump or
    /// another diagnostic command does not count: it must not increase the memory use of a node
    /// that has a problem.
    public static boolean haveAttached() {
        var root = Thread.currentThread().getThreadGroup();
        while (root.getParent() != null) {
            root = root.getParent();
        }
        var threads = new Thread[root.activeCount() + 1];
        for (int i = root.enumerate(threads, false) - 1; i >= 0; i--) {
            var name = threads[i].getName();
            if (name.startsWith("RMI TCP Accept")
                    || (name.equals("Attach Listener") && hasAgentJar())) {
                return true;
            }
        }
        return false;
    }

    /// The JVM appends the jar of an agent to the system class path.
    private static boolean hasAgentJar() {
        return ClassLoader.getSystemClassLoader()
                .resources("META-INF/MANIFEST.MF")
                .anyMatch(JmxUsers::declaresAgent);
    }

    private static boolean declaresAgent(URL manifest) {
        try (var in = manifest.openStream()) {
            return new Manifest(in).getMainAttributes().getValue("Agent-Class") != null;
        } catch (IOException _) {
            return true; // Some tools delete their jar after they have loaded it.
        }
    }
}
