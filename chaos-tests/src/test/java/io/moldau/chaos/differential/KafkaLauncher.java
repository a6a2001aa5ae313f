package io.moldau.chaos.differential;

import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The main class of an Apache Kafka node, run in its own JVM with Kafka's jars. It formats the
/// data directory if necessary and starts the broker, in one process instead of the two that
/// Kafka's scripts use.
///
/// It uses reflection, because this module is not compiled against Kafka's server classes.
final class KafkaLauncher {
    private KafkaLauncher() {}

    /// Arguments: the properties file, the data directory, and the quorum options of `kafka-storage
    /// format`, such as `--standalone`.
    public static void main(String[] arguments) throws ReflectiveOperationException {
        var properties = arguments[0];
        if (!Files.exists(Path.of(arguments[1], "meta.properties"))) {
            var format = new String[arguments.length + 3];
            System.arraycopy(
                    new String[] {
                        "format", "--cluster-id", "kafka-to-compare-with0", "--config", properties
                    },
                    0,
                    format,
                    0,
                    5);
            System.arraycopy(arguments, 2, format, 5, arguments.length - 2);
            format(format);
        }
        Class.forName("kafka.Kafka")
                .getMethod("main", String[].class)
                .invoke(null, (Object) new String[] {properties});
    }

    private static void format(String[] arguments) throws ReflectiveOperationException {
        try {
            var status =
                    Class.forName("kafka.tools.StorageTool")
                            .getMethod("execute", String[].class, PrintStream.class)
                            .invoke(null, arguments, System.out);
            if (!status.equals(0)) {
                System.exit(1);
            }
        } catch (InvocationTargetException e) {
            throw new IllegalStateException("cannot format Kafka's data directory", e.getCause());
        }
    }
}
