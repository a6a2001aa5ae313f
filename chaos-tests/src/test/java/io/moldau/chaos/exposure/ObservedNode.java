package io.moldau.chaos.exposure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.app.ExposurePage.Entry;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.NetworkNamespace;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A node that is alone in a network namespace, with the umask 0 and with its own home, working and
/// temporary directories. Of the test's environment it gets only the `PATH`.
final class ObservedNode implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final List<String> ROOTS = List.of("HOME", "STORE", "TMP", "WORK");

    private final Path directory;
    private final NetworkNamespace network;
    private final Path log;
    private Process process;

    ObservedNode(Path directory) throws IOException {
        this.directory = directory;
        for (var root : ROOTS) {
            Files.createDirectories(directory.resolve(root));
        }
        Files.createSymbolicLink(
                Files.createDirectory(directory.resolve("bin")).resolve("moldau"),
                AcceptanceSupport.executable());
        log = directory.resolve("node.log");
        network = NetworkNamespace.create(directory);
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    /// @param script ends by replacing its shell with the node
    void start(String script) throws IOException {
        boolean hasCache =
                Files.exists(AcceptanceSupport.executable().resolveSibling("moldau.aot"));
        var command =
                List.of(
                        "env",
                        "-i",
                        "PATH=%s:%s".formatted(file("bin"), System.getenv("PATH")),
                        "JAVA_HOME=" + System.getProperty("java.home"),
                        "HOME=" + file("HOME"),
                        "TMPDIR=" + file("TMP"),
                        "MOLDAU_JVM_OPTS=-XX:TieredStopAtLevel=1 -Djava.io.tmpdir=%s -Duser.home=%s"
                                .formatted(file("TMP"), file("HOME")),
                        // Whether a node writes a class cache depends on how it was built.
                        "MOLDAU_AOT=" + (hasCache ? "" : "off"),
                        "XDG_CACHE_HOME=" + file("cache"),
                        "sh",
                        "-ec",
                        "cd \"$0\"; umask 0\n" + script,
                        file("WORK").toString());
        process = network.start(Map.of(), command, log);
    }

    void awaitServing() throws IOException {
        await().atMost(TIMEOUT)
                .until(() ->
                        !process.isAlive() || Files.readString(log).contains("console available"));
        assertThat(process.isAlive()).as("the node runs: %s", Files.readString(log)).isTrue();
        await("the port between nodes, which a single node opens last")
                .atMost(TIMEOUT)
                .until(() -> sockets().containsKey("tcp/9094"));
    }

    void runBeside(Class<?> program) throws Exception {
        var command = new ArrayList<>(AcceptanceSupport.java("256m"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), program.getName()));
        var result = network.run(Map.of(), command);
        assertThat(result.status()).as(result.output()).isZero();
    }

    Map<String, String> sockets() throws IOException {
        return ListeningSockets.of(Path.of("/proc/" + process.pid() + "/net"));
    }

    /// Returns the files with their modes. A temporary file counts as the one that it replaces.
    List<Entry> files() throws IOException {
        var files = new ArrayList<Entry>();
        for (var root : ROOTS) {
            addChildren(file(root), files);
        }
        return files;
    }

    /// Tolerates that the running node deletes files.
    private void addChildren(Path parent, List<Entry> files) throws IOException {
        var children = parent.toFile().listFiles();
        for (var child : children == null ? List.<File>of() : List.of(children)) {
            try {
                var path = child.toPath();
                var attributes =
                        Files.readAttributes(
                                path, "unix:mode,isDirectory", LinkOption.NOFOLLOW_LINKS);
                var name =
                        directory
                                .relativize(path)
                                .toString()
                                .replaceFirst("^(HOME/.local/share/moldau|WORK/data)", "DATA");
                files.add(
                        new Entry(
                                (boolean) attributes.get("isDirectory")
                                        ? name + "/"
                                        : name.replaceFirst("\\.tmp$", ""),
                                Integer.toOctalString((int) attributes.get("mode") & 07777)));
                addChildren(path, files);
            } catch (NoSuchFileException _) {
                // It was deleted after the listing.
            }
        }
    }

    void stop() throws InterruptedException {
        process.destroy();
        assertThat(process.waitFor(TIMEOUT)).isTrue();
    }

    @Override
    public void close() {
        network.close();
    }
}
