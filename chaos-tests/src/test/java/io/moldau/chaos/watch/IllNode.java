package io.moldau.chaos.watch;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.Sources;
import io.moldau.chaos.run.Acceptance;
import io.moldau.chaos.run.Authority;
import io.moldau.env.Clock;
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
final class IllNode implements AutoCloseable {
    private static final String SEGMENT_BYTES = Integer.toString(1 << 20);

    private final Path folder;
    private final Authority authority;
    private final int port = Acceptance.freePort();
    private final int adminPort = Acceptance.freePort();
    private volatile long aheadMs;
    private BrokerNode node;

    IllNode(Path folder) throws Exception {
        this.folder = folder;
        authority = new Authority(folder.resolve("certificates"));
        certify(60);
        start(Map.of());
    }

    private void start(Map<String, String> more) {
        var settings = new HashMap<>(more);
        settings.put(
                "listeners",
                "PLAINTEXT://127.0.0.1:%s,SSL://127.0.0.1:0".formatted(Integer.toString(port)));
        settings.put("ssl.keystore.type", "PEM");
        settings.put("ssl.keystore.location", certificate().toString());
        settings.put("cluster.listen", "127.0.0.1:0");
        settings.put("admin.listen", admin());
        settings.put("log.dirs", directory("a") + "," + directory("b"));
        settings.put("log.segment.bytes", SEGMENT_BYTES);
        settings.put("log.scrub.interval.ms", "500");
        settings.put("group.initial.rebalance.delay.ms", "0");
        settings.put("offsets.retention.check.interval.ms", "200");
        var sources = new Sources(Map.of(), Map.of(), settings);
        node = BrokerNode.start(BrokerConfig.load(sources), new AheadClock());
    }

    /// The system clock, with [#aheadMs] added to the wall-clock time.
    private final class AheadClock implements Clock {
        @Override
        public long wallMs() {
            return Clock.system().wallMs() + aheadMs;
        }

        @Override
        public long monotonicNanos() {
            return Clock.system().monotonicNanos();
        }
    }

    String bootstrap() {
        return "127.0.0.1:" + port;
    }

    String admin() {
        return "127.0.0.1:" + adminPort;
    }

    private Path certificate() {
        return folder.resolve("node.pem");
    }

    private Path directory(String name) {
        return folder.resolve(name);
    }

    void setAhead(long ms) {
        aheadMs = ms;
    }

    /// Installs a certificate that is valid for `days` days.
    void certify(int days) throws Exception {
        Files.writeString(certificate(), authority.issue(days));
    }

    /// Flips a bit in the oldest segment of the topic's first partition.
    void damage(String topic) throws IOException {
        Path segment;
        try (var files =
                Stream.of("a", "b")
                        .map(name -> directory(name).resolve(topic + "-0"))
                        .filter(Files::isDirectory)
                        .flatMap(IllNode::list)) {
            segment =
                    files.filter(file -> file.toString().endsWith(".log"))
                            .min(Path::compareTo)
                            .orElseThrow();
        }
        try (var file =
                FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long position = file.size() / 2;
            var one = ByteBuffer.allocate(1);
            file.read(one, position);
            one.put(0, (byte) (one.get(0) ^ 8));
            file.write(one.flip(), position);
        }
    }

    private static Stream<Path> list(Path folder) {
        try (var files = Files.list(folder)) {
            return files.toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Restarts the node with `disk.min.free.bytes` set to `part` times the current free space.
    void keepFree(double part) throws IOException {
        node.close();
        long free = Files.getFileStore(folder).getUsableSpace();
        start(Map.of("disk.min.free.bytes", Long.toString((long) (free * part))));
    }

    /// Simulates the failure of the second data directory by renaming it.
    void loseDisk() throws IOException {
        Files.move(directory("b"), directory("lost"));
    }

    @Override
    public void close() {
        node.close();
    }
}
