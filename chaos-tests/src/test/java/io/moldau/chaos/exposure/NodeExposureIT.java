package io.moldau.chaos.exposure;

import io.moldau.broker.app.ExposurePage;
import io.moldau.broker.app.ExposurePage.Entry;
import io.moldau.chaos.packages.Packages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Compares the sockets and files of real nodes with `docs/reference/exposure.md`.
@EnabledOnOs(OS.LINUX)
class NodeExposureIT {
    private static final String SECURITY = "docs/operate/security.md";
    private static final List<Entry> FILES = new ArrayList<>();

    private static Map<String, String> byDefault;
    private static Map<String, String> whenSecured;
    private static Map<String, String> withFeatures;

    @BeforeAll
    static void observe(@TempDir Path directory) throws Exception {
        try (var secured = new ObservedNode(directory.resolve("secured"));
                var node = new ObservedNode(directory.resolve("default"))) {
            startAsTheManualSecuresIt(secured);
            startWithFeatures(node);
            node.awaitServing();
            node.runBeside(ExposureWorkload.class);
            withFeatures = observeAndStop(node);

            node.start("exec moldau start");
            whenSecured = observeAndStop(secured);
            byDefault = observeAndStop(node);
        }
    }

    private static void startAsTheManualSecuresIt(ObservedNode node) throws Exception {
        Files.writeString(
                node.file("WORK/server.properties"),
                Packages.blockWith(SECURITY, "listeners=SASL_SSL"));
        node.start(
                "export MOLDAU_ADMIN_PASSWORD=admins-own\n"
                        + Packages.blockWith(SECURITY, "--admin-user")
                                .replace("\nmoldau", "\nexec moldau"));
    }

    private static void startWithFeatures(ObservedNode node) throws Exception {
        Files.writeString(
                node.file("WORK/server.properties"),
                """
                schema.registry.listen=127.0.0.1:8081
                http.produce.listen=127.0.0.1:8082
                remote.storage.url=%s
                backup.key.file=%s
                """
                        .formatted(
                                node.file("STORE").toUri(),
                                Files.writeString(node.file("backup.key"), "k".repeat(32))));
        node.start("export JMX_PORT=9999; exec moldau start --config server.properties");
    }

    /// Returns the node's sockets.
    private static Map<String, String> observeAndStop(ObservedNode node) throws Exception {
        node.awaitServing();
        var sockets = node.sockets();
        // The codecs are extracted in the background, and must be gone after the stop.
        node.files().stream().filter(file -> !isExtractedCodec(file)).forEach(FILES::add);
        node.stop();
        FILES.addAll(node.files());
        return sockets;
    }

    private static boolean isExtractedCodec(Entry file) {
        return file.name().startsWith("TMP/snappy") || file.name().startsWith("TMP/libzstd");
    }

    @Test
    void theSocketsAreListed() {
        ExposurePage.assertLists("Ports", List.of(byDefault, whenSecured, withFeatures));
    }

    @Test
    void theFilesAreListed() {
        var inputs = List.of("WORK/server.properties", "WORK/node.pem", "WORK/trusted.pem");

        ExposurePage.assertMatches(
                "Files", FILES.stream().filter(file -> !inputs.contains(file.name())).toList());
    }
}
