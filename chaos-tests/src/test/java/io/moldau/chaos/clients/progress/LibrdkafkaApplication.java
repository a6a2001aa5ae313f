package io.moldau.chaos.clients.progress;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;

/// Runs an [Application] with the distribution's librdkafka, in a process of Python.
final class LibrdkafkaApplication {
    private LibrdkafkaApplication() {}

    static void run(Application app, int run, String bootstrap, Duration timeout)
            throws IOException, InterruptedException {
        String script;
        try (var in =
                LibrdkafkaApplication.class.getResourceAsStream(
                        "/drivers/progress_confluent_kafka_python.py")) {
            script = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
        var process =
                new ProcessBuilder("/usr/bin/python3", "-c", script)
                        .redirectErrorStream(true)
                        .start();
        try {
            try (var out = process.outputWriter(StandardCharsets.UTF_8)) {
                out.write(describe(app, run, bootstrap, timeout));
            }
            if (!process.waitFor(timeout.multipliedBy(2)) || process.exitValue() != 0) {
                throw new IOException(
                        process.isAlive()
                                ? "did not finish"
                                : new String(
                                                process.getInputStream().readAllBytes(),
                                                StandardCharsets.UTF_8)
                                        .strip());
            }
        } finally {
            process.destroyForcibly();
        }
    }

    private static String describe(Application app, int run, String bootstrap, Duration timeout) {
        var text = new StringBuilder();
        Map.of(
                        "app",
                        Map.of(
                                "bootstrap",
                                bootstrap,
                                "kind",
                                app.kind(),
                                "members",
                                app.members(),
                                "partitions",
                                app.partitions(),
                                "records",
                                app.records(),
                                "recordBytes",
                                app.recordBytes(),
                                "headers",
                                app.headers(),
                                "timeoutSeconds",
                                timeout.toSeconds()),
                        "producer",
                        app.settings().producer(),
                        "consumer",
                        app.settings().consumer())
                .forEach((section, values) ->
                        values.forEach((key, value) ->
                                text.append("%s %s %s\n".formatted(section, key, value))));
        app.subscription(run).forEach(topic -> text.append("topic - ").append(topic).append('\n'));
        return text.toString();
    }
}
