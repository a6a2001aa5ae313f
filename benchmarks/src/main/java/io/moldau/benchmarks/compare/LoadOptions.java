package io.moldau.benchmarks.compare;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Command-line arguments of the form `name=value`.
record LoadOptions(Map<String, String> values) {
    static LoadOptions of(String... arguments) {
        var values = new HashMap<String, String>();
        for (var argument : arguments) {
            int separator = argument.indexOf('=');
            if (separator < 0) {
                throw new IllegalArgumentException(argument + " is not NAME=VALUE");
            }
            values.put(argument.substring(0, separator), argument.substring(separator + 1));
        }
        return new LoadOptions(values);
    }

    String text(String name, String defaultValue) {
        return values.getOrDefault(name, defaultValue);
    }

    int number(String name, int defaultValue) {
        var value = values.get(name);
        return value == null ? defaultValue : Integer.parseInt(value);
    }

    /// Returns the options of the cluster.
    Options ofCluster() {
        var options = new Options();
        options.nodes = number("nodes", 3);
        options.moldau = Path.of(text("moldau", options.moldau.toString())).toAbsolutePath();
        if (!Files.isRegularFile(options.moldau) || !Files.isExecutable(options.moldau)) {
            throw new IllegalArgumentException(
                    "%s is not an executable: build it with ./mvnw package, or set moldau=FILE"
                            .formatted(options.moldau));
        }
        options.directory = Path.of(text("dir", options.directory.toString())).toAbsolutePath();
        options.firstPort = number("port", 17_000);
        options.keepsData = Boolean.parseBoolean(text("keep", "false"));
        options.jvmOptions = List.of(PauseLog.JVM_OPTION, text("jvm", ""));
        return options;
    }
}
