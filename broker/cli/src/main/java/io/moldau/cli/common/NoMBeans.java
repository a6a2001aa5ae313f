package io.moldau.cli.common;

import java.lang.reflect.Proxy;
import javax.management.MBeanServer;
import javax.management.MBeanServerBuilder;
import javax.management.MBeanServerDelegate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Builds a platform MBean server that discards all MBeans. Kafka's clients always register some,
/// and the JVM then registers its own, which is a large part of a short command's time.
@NullMarked
public final class NoMBeans extends MBeanServerBuilder {
    private static final String BUILDER_PROPERTY = "javax.management.builder.initial";

    /// Has no effect if the user has selected a builder, or a JMX agent has created the server.
    public static void install() {
        System.getProperties().putIfAbsent(BUILDER_PROPERTY, NoMBeans.class.getName());
    }

    @Override
    public MBeanServer newMBeanServer(
            String domain, @Nullable MBeanServer outer, @Nullable MBeanServerDelegate delegate) {
        return (MBeanServer)
                Proxy.newProxyInstance(
                        NoMBeans.class.getClassLoader(),
                        new Class<?>[] {MBeanServer.class},
                        (_, method, _) ->
                                switch (method.getName()) {
                                    case "registerMBean", "unregisterMBean" -> null;
                                    case "isRegistered" -> false;
                                    default ->
                                            throw new UnsupportedOperationException(
                                                    "this command has no MBeans");
                                });
    }
}
