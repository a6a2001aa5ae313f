package io.moldau.quorum.bootstrap;

import io.moldau.env.Clock;
import io.moldau.env.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stops a node that has lost its disk and then bootstrapped a cluster of its own, because its
/// settings name no other node. It learns that when a member of the former cluster expects a node
/// with its id at its address.
///
/// Such a request may also come from a node that was forgotten when a cluster was rebuilt. It
/// therefore never stops an established cluster: one that has a second member or is an hour old.
public final class SecondClusterCheck {
    private static final Logger LOGGER = LoggerFactory.getLogger(SecondClusterCheck.class);
    private static final Duration ESTABLISHED_AFTER = Duration.ofHours(1);

    /// Holds the time at which the node bootstrapped a cluster alone.
    private static final String BOOTSTRAPPED_FILE = "bootstrapped-at";

    /// Holds the message with which the node has stopped, so that a restart does not serve clients.
    private static final String STOPPED_FILE = "second-cluster";

    private final Path directory;
    private final Clock clock;
    private final Executor executor;
    private final Consumer<String> onSecondCluster;
    private final AtomicBoolean isChecking = new AtomicBoolean();
    private final Set<String> warnedClusters = ConcurrentHashMap.newKeySet();

    /// @param executor runs the checks, which wait for the disk
    /// @param onSecondCluster receives the message with which the node must stop
    public SecondClusterCheck(
            Path directory, Clock clock, Executor executor, Consumer<String> onSecondCluster) {
        this.directory = directory;
        this.clock = clock;
        this.executor = executor;
        this.onSecondCluster = onSecondCluster;
    }

    /// Called before the node first starts a cluster of which it is the only member. The file is
    /// not synced, which would delay the start; without it the cluster counts as established.
    public void onBootstrapped() {
        try {
            Files.writeString(directory.resolve(BOOTSTRAPPED_FILE), clock.wallMs() + "\n");
        } catch (IOException e) {
            LOGGER.atDebug().setCause(e).log("cannot store the time of the bootstrap");
        }
    }

    /// @throws BootstrapException if this check has stopped the node before
    public void checkNotStopped() {
        var file = directory.resolve(STOPPED_FILE);
        if (!Files.exists(file)) {
            return;
        }
        try {
            throw new BootstrapException(true, Files.readString(file).strip());
        } catch (IOException e) {
            throw new UncheckedIOException(file + " cannot be read", e);
        }
    }

    /// Handles a discovery request. Does not block.
    ///
    /// @param own this node's cluster
    /// @param members the current members of that cluster
    public void onExpected(
            ExpectedMember expected, InitialMembership own, List<ClusterPeer> members) {
        if (!own.isSeparateFrom(expected.cluster()) || !isChecking.compareAndSet(false, true)) {
            return;
        }
        boolean isAlone =
                members.size() == 1 && members.getFirst().nodeId() == expected.member().nodeId();
        executor.execute(() -> check(expected, isAlone));
    }

    private void check(ExpectedMember expected, boolean isAlone) {
        if (isAlone && isRecent()) {
            stop(expected);
            return;
        }
        if (warnedClusters.add(expected.cluster().clusterId())) {
            LOGGER.atWarn()
                    .addKeyValue("clusterId", expected.cluster().clusterId())
                    .addKeyValue("nodeId", expected.sender().nodeId())
                    .addKeyValue("address", expected.sender().address())
                    .log(
                            "a node of another cluster expects one of its members at this node's"
                                    + " address; stop that node if its cluster is obsolete");
        }
        isChecking.set(false);
    }

    private boolean isRecent() {
        try {
            var text = Files.readString(directory.resolve(BOOTSTRAPPED_FILE)).strip();
            return Math.abs(clock.wallMs() - Long.parseLong(text)) < ESTABLISHED_AFTER.toMillis();
        } catch (IOException | NumberFormatException unknown) {
            return false;
        }
    }

    private void stop(ExpectedMember expected) {
        var file = directory.resolve(STOPPED_FILE);
        var message =
                "this node has bootstrapped a second cluster, as after the loss of its disk: node %s at %s belongs to cluster %s, whose node %s had this address. %s To keep the new cluster instead, stop the nodes of the former one and delete %s"
                        .formatted(
                                expected.sender().nodeId(),
                                expected.sender().address(),
                                expected.cluster().clusterId(),
                                expected.member().nodeId(),
                                remedy(expected),
                                file);
        try {
            DurableFiles.write(file, message + "\n");
        } catch (IOException e) {
            LOGGER.atWarn().addKeyValue("file", file).setCause(e).log("failed to write the file");
        }
        onSecondCluster.accept(message);
    }

    private static String remedy(ExpectedMember expected) {
        var others =
                expected.voters().stream()
                        .filter(voter ->
                                !voter.directoryId().equals(expected.member().directoryId()))
                        .map(voter -> voter.address().toString())
                        .toList();
        if (others.size() > expected.voters().size() / 2) {
            return "Put its former directories back, or empty its data directories and start it with --join %s."
                    .formatted(String.join(",", others));
        }
        return "Put its former directories back. If they are lost, that cluster has no majority: stop its nodes, run moldau recover on one of them and start it, then empty this node's data directories and start it with --join and that node's address.";
    }
}
