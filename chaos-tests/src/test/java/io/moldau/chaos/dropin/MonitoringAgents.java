package io.moldau.chaos.dropin;

import io.moldau.chaos.run.AcceptanceSupport;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// The third-party Java agents that read MBeans.
final class MonitoringAgents {
    private MonitoringAgents() {}

    static Path jar(String prefix) throws IOException {
        try (var jars = Files.list(AcceptanceSupport.client("monitoring-agents"))) {
            return jars.filter(jar -> jar.getFileName().toString().startsWith(prefix))
                    .findFirst()
                    .orElseThrow();
        }
    }

    static String get(String url) throws IOException {
        try (var in = URI.create(url).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
