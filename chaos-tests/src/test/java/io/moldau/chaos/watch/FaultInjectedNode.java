package io.moldau.chaos.watch;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.env.TestCertificateAuthority;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/// An in-process node into which a test injects one fault after another. It has two data
/// directories and a TLS listener.
final class FaultInjectedNode implements AutoCloseable {
    private static final String SEGMENT_BYTES = Integer.toString(1 << 20);

    private final Path home;
    private final TestCertificateAuthority authority;
    private final int port = AcceptanceSupport.freePort();
    private final int adminPort = AcceptanceSupport.freePort();
    private final InProcessNodes nodes = new InProcessNodes();

    FaultInjectedNode(Path directory) throws Exception {
        this.home = directory;
        authority = new TestCertificateAuthority(directory.resolve("certificates"));
        installCertificate(60);
        start(Map.of());
    }

    private void start(Map<String, String> overrides) {
        var settings = new HashMap<>(overrides);
        settings.put(
                "listeners",
                "PLAINTEXT://127.0.0.1:%s,SSL://127.0.0.1:0".formatted(Integer.toString(port)));
        settings.put("ssl.keystore.type", "PEM");
        settings.put("ssl.keystore.location", certificate().toString());
        settings.put("admin.listen", adminAddress());
        settings.put("log.dirs", directory("a") + "," + directory("b"));
        settings.put("log.segment.bytes", SEGMENT_BYTES);
        settings.put("log.scrub.interval.ms", "500");
        settings.put("group.initial.rebalance.delay.ms", "0");
        settings.put("offsets.retention.check.interval.ms", "200");
        nodes.start(1, settings);
    }

    String bootstrap() {
        return "127.0.0.1:" + port;
    }

    String adminAddress() {
        return "127.0.0.1:" + adminPort;
    }

    private Path certificate() {
        return home.resolve("node.pem");
    }

    private Path directory(String name) {
        return home.resolve(name);
    }

    void setClockOffset(long ms) {
        nodes.clockOffsetMs().set(ms);
    }

    /// Installs a certificate that is valid for `days` days.
    void installCertificate(int days) throws Exception {
        Files.writeString(certificate(), authority.issue(days));
    }

    /// Flips a bit in the oldest segment of the topic's first partition.
    void corruptSegment(String topic) throws IOException {
        Path segment;
        try (var files =
                Stream.of("a", "b")
                        .map(name -> directory(name).resolve(topic + "-0"))
                        .filter(Files::isDirectory)
                        .flatMap(FaultInjectedNode::list)) {
            segment =
                    files.filter(file -> file.toString().endsWith(".log"))
                            .min(Path::compareTo)
                            .orElseThrow();
        }
        try (var file =
                FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long position = file.size() / 2;
            var oneByte = ByteBuffer.allocate(1);
            file.read(oneByte, position);
            oneByte.put(0, (byte) (oneByte.get(0) ^ 8));
            file.write(oneByte.flip(), position);
        }
    }

    private static Stream<Path> list(Path directory) {
        try (var files = Files.list(directory)) {
            return files.toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Restarts the node with `disk.min.free.bytes` set to `factor` times the current free space.
    void restartWithMinFreeSpace(double factor) throws IOException {
        nodes.stop(1);
        long free = Files.getFileStore(home).getUsableSpace();
        start(Map.of("disk.min.free.bytes", Long.toString((long) (free * factor))));
    }

    /// Simulates the failure of the second data directory by renaming it.
    void failSecondDirectory() throws IOException {
        Files.move(directory("b"), directory("lost"));
    }

    @Override
    public void close() {
        nodes.stop(1);
        nodes.close();
    }
}
