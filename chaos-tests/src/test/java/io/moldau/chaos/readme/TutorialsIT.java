package io.moldau.chaos.readme;

import io.moldau.chaos.cluster.LoopDisk;
import io.moldau.chaos.differential.SharedKafka;
import io.moldau.chaos.packages.Shell;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.env.FreePorts;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.Tier;
import io.moldau.testing.Tutorial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Runs the tutorials in docs/start as written, but on free ports, and compares the output that
/// they show. `ExamplesIT` of the test kit runs first-application.md, which needs that library.
@Tag(Tier.FULL)
class TutorialsIT {
    private static final Pattern PORT = Pattern.compile("(?<=:)\\d{4,5}\\b");

    /// Kept after a failure, for the output of the nodes in `logs`.
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void firstClusterSurvivesAKill() throws Exception {
        int port = firstPortForDev();
        var page =
                page("first-cluster.md", Map.of(9092, port, 9093, port + 1, 9094, port + 2))
                        .replace(
                                "moldau dev -n 3",
                                "moldau dev -n 3 --override admin.listen=127.0.0.1:0 --port "
                                        + port);

        run(page, directory, "MOLDAU_BOOTSTRAP=localhost:" + port);
    }

    @Test
    void topicAndGroupLeaveKafka() throws Exception {
        try (var kafka = SharedKafka.acquire()) {
            int kafkaPort = kafka.awaitServing();
            var ports = Map.of(9092, kafkaPort, 19092, AcceptanceSupport.freePort());

            run(
                    page("leaving-kafka.md", ports),
                    directory,
                    "MOLDAU_ADMIN_LISTEN=none",
                    "MOLDAU_CLUSTER_LISTEN=127.0.0.1:" + AcceptanceSupport.freePort());
        }
    }

    /// The nodes get a disk, because the check fails for data in a temporary directory.
    @Test
    void productionClusterPassesItsCheck() throws Exception {
        Prerequisites.requireLoopback("127.0.0.3");
        Shell.in(directory).requireProgram("openssl");
        var ports =
                Map.of(
                        9092, AcceptanceSupport.freePort(),
                        9094, AcceptanceSupport.freePort(),
                        9644, AcceptanceSupport.freePort());
        var disk = directory.resolve("disk");
        try (var _ = LoopDisk.mount(disk)) {
            run(page("production.md", ports), disk);
        }
    }

    /// `moldau dev` uses consecutive ports for clients, and those 100 above them between nodes.
    private static int firstPortForDev() {
        return IntStream.generate(AcceptanceSupport::freePort)
                .filter(port ->
                        IntStream.of(1, 2, 100, 101, 102)
                                .allMatch(offset -> FreePorts.isFree(port + offset)))
                .findFirst()
                .orElseThrow();
    }

    /// @param ports the replacements of the ports in the page's addresses
    private static String page(String name, Map<Integer, Integer> ports) throws IOException {
        var text = Files.readString(AcceptanceSupport.checkout().resolve("docs/start/" + name));
        return PORT.matcher(text)
                .replaceAll(match -> {
                    int port = Integer.parseInt(match.group());
                    return ports.getOrDefault(port, port).toString();
                });
    }

    /// @param variables further environment variables, as `NAME=VALUE`
    private void run(String page, Path workingDirectory, String... variables) throws Exception {
        var bin = AcceptanceSupport.executable().getParent();
        var shell =
                Shell.in(workingDirectory)
                        .through(
                                List.of(
                                        "env",
                                        "PATH=" + bin + ":" + System.getenv("PATH"),
                                        "JAVA_HOME=" + System.getProperty("java.home"),
                                        "KAFKA_HEAP_OPTS=-Xmx256m",
                                        "XDG_CONFIG_HOME=" + directory.resolve("config"),
                                        "XDG_DATA_HOME=" + directory.resolve("data")))
                        .through(List.of(variables));
        Tutorial.run(page, directory.resolve("logs"), shell::start);
    }
}
