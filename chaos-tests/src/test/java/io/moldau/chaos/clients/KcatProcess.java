package io.moldau.chaos.clients;

import static org.awaitility.Awaitility.await;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Runs kcat, with one process for each produce command and one for the group member. The member
/// commits offsets automatically, at the latest when it leaves.
final class KcatProcess implements ClientProcess {
    private static final int TIMEOUT_S = 120;
    private static final Duration IDLE = Duration.ofMillis(500);
    private static final Pattern REBALANCE =
            Pattern.compile(
                    "% Group \\S+ rebalanced \\(memberid [^)]*\\): (assigned|revoked): ?(.*)");
    private static final Pattern PARTITION = Pattern.compile("(\\S+) \\[(\\d+)]");

    private static final Pattern END =
            Pattern.compile("% Reached end of topic (.*) at offset \\d+");

    private final String bootstrap;
    private final Path log;
    private final MemberHistory history;
    private final Map<String, Long> positions = new HashMap<>();
    private final Set<String> readToEnd = ConcurrentHashMap.newKeySet();
    private Process member;
    private Thread outputReader;

    KcatProcess(String name, String bootstrap, Path log) {
        this.bootstrap = bootstrap;
        this.log = log;
        history = new MemberHistory(name);
    }

    @Override
    public Outcome transact(String topic, String group) {
        return new Outcome.Unsupported("kcat does not support transactions");
    }

    @Override
    public Outcome produce(String topic, String codec, long from, int count) {
        try {
            Files.createDirectories(log.getParent());
            var line =
                    new ArrayList<>(
                            List.of(
                                    "kcat",
                                    "-P",
                                    "-b",
                                    bootstrap,
                                    "-t",
                                    topic,
                                    "-K:",
                                    "-X",
                                    "acks=all"));
            if (!codec.equals("none")) {
                line.addAll(List.of("-z", codec));
            }
            var process =
                    new ProcessBuilder(line)
                            .redirectErrorStream(true)
                            .redirectOutput(log.toFile())
                            .start();
            try (var in = process.outputWriter(StandardCharsets.UTF_8)) {
                for (long i = from; i < from + count; i++) {
                    in.write(ClientDriver.keyOf(i) + ":" + ClientDriver.valueOf(i) + "\n");
                }
            }
            boolean exited = process.waitFor(TIMEOUT_S, TimeUnit.SECONDS);
            if (exited && process.exitValue() == 0) {
                return new Outcome.Done();
            }
            process.destroyForcibly();
            return new Outcome.Failed(Files.readString(log).strip());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void join(String group, List<String> topics) {
        var line =
                new ArrayList<>(
                        List.of("kcat", "-b", bootstrap, "-u", "-f", "record\t%t\t%p\t%o\n"));
        line.addAll(List.of("-X", "auto.offset.reset=earliest", "-X", "heartbeat.interval.ms=300"));
        line.addAll(List.of("-X", "session.timeout.ms=30000", "-X", "auto.commit.interval.ms=500"));
        line.addAll(List.of("-G", group));
        line.addAll(topics);
        try {
            member =
                    new ProcessBuilder(line)
                            .redirectErrorStream(true)
                            .start(); // One pipe preserves the order.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        outputReader = Thread.ofPlatform().daemon().start(this::readOutput);
    }

    private void readOutput() {
        try (var lines =
                        new BufferedReader(
                                new InputStreamReader(
                                        member.getInputStream(), StandardCharsets.UTF_8));
                var messages =
                        new PrintWriter(
                                Files.newBufferedWriter(
                                        Files.createDirectories(log.getParent())
                                                .resolve(log.getFileName())),
                                true)) {
            for (var line = lines.readLine(); line != null; line = lines.readLine()) {
                long nowMs = System.currentTimeMillis();
                if (!line.startsWith("record\t")) {
                    messages.println(nowMs + " " + line);
                }
                onLine(line, nowMs);
            }
        } catch (IOException e) {
            history.onEvent(
                    new String[] {"failed", "0", "cannot read the output: " + e.getMessage()});
        }
    }

    private void onLine(String line, long timeMs) {
        var rebalance = REBALANCE.matcher(line);
        if (line.startsWith("record\t")) {
            var fields = line.split("\t", -1);
            var partition = fields[1] + "-" + fields[2];
            long offset = Long.parseLong(fields[3]);
            history.onReceived(timeMs, partition, offset);
            positions.put(partition, offset + 1);
        } else if (END.matcher(line).matches()) {
            readToEnd.addAll(parsePartitions(line));
        } else if (rebalance.matches()) {
            readToEnd.clear();
            var partitions = parsePartitions(rebalance.group(2));
            if (rebalance.group(1).equals("assigned")) {
                history.onAssigned(timeMs, partitions);
            } else {
                history.onRevoked(timeMs, partitions);
                positions.keySet().removeAll(partitions);
            }
        }
    }

    /// Returns a predicate that is true while the value does not change.
    private static Predicate<Integer> unchanged() {
        var last = new AtomicInteger(-1);
        return count -> last.getAndSet(count) == count;
    }

    private static Set<String> parsePartitions(String text) {
        return PARTITION
                .matcher(text)
                .results()
                .map(match -> match.group(1) + "-" + match.group(2))
                .collect(Collectors.toSet());
    }

    /// Waits until kcat is idle before stopping it. On a signal, kcat drops records that it has
    /// fetched and already counts as consumed. It is also idle before its first fetch of a
    /// partition.
    @Override
    public void leave() {
        await("kcat has read its partitions")
                .atMost(Duration.ofSeconds(TIMEOUT_S))
                .until(() -> readToEnd.containsAll(history.assignment()));
        await("kcat is idle")
                .atMost(Duration.ofSeconds(TIMEOUT_S))
                .during(IDLE)
                .until(history::receivedCount, unchanged());
        var assignment = history.assignment();
        member.toHandle().destroy(); // Unlike Process.destroy(), this keeps the output open.
        try {
            if (!member.waitFor(TIMEOUT_S, TimeUnit.SECONDS)) {
                throw new IllegalStateException("kcat did not exit");
            }
            outputReader.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
        long now = System.currentTimeMillis();
        positions.forEach((partition, position) -> {
            if (assignment.contains(partition)) {
                history.onCommitted(now, partition, position);
            }
        });
    }

    @Override
    public void kill() {
        member.destroyForcibly();
    }

    @Override
    public MemberHistory history() {
        return history;
    }

    @Override
    public void close() {
        if (member != null) {
            member.destroyForcibly();
        }
    }
}
