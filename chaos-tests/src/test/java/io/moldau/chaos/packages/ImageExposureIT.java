package io.moldau.chaos.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.ExposurePage;
import io.moldau.chaos.exposure.ListeningSockets;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the image without settings, and compares the container with `docs/reference/exposure.md`.
@Tag(Tier.FULL)
class ImageExposureIT {
    /// Lists the files of the node's user, except for the test's own, the empty mount points and
    /// the content of the data directory, which other tests list.
    private static final String LIST_FILES =
            """
            find / \\( -path /proc -o -path /sys -o -path /tmp/node.pid -o -path '/tmp/kafka-logs/*' \\) -prune \\
                -o -user 1001 \\( -type f -o -type d ! -perm 775 \\) -printf '%p %m\\n' 2>/dev/null || true
            """;

    @Test
    void thePortsAndFilesOfAContainerAreListed(@TempDir Path directory) throws Exception {
        assertThat(Packages.directory()).isNotEmptyDirectory();
        var engine = new ContainerEngine("image-exposure");
        try {
            engine.build(AcceptanceSupport.checkout(), "moldau");
            var node = engine.start("moldau");
            node.awaitHealthy();

            var found = new TreeMap<>(ListeningSockets.ofInternet(node.shell(), directory));
            node.shell()
                    .run(LIST_FILES)
                    .lines()
                    .map(line -> line.split(" ", 2))
                    .forEach(fields -> found.put(fields[0], fields[1]));

            ExposurePage.assertLists("Running container", List.of(found));
        } finally {
            engine.destroy();
        }
    }
}
