package io.moldau.quorum;

import static io.moldau.quorum.TestCluster.CLUSTER;
import static org.awaitility.Awaitility.await;

import io.moldau.peer.PeerChannels;
import io.moldau.peer.PeerServer;
import io.moldau.quorum.ReplicaSampler.Sample;
import io.moldau.quorum.RunReport.Event;
import io.moldau.quorum.common.QuorumConfig;
import io.moldau.quorum.common.QuorumConfig.Group;
import io.moldau.quorum.common.QuorumConfig.Timeouts;
import io.moldau.quorum.common.QuorumMember;
import io.moldau.quorum.durability.Syncer;
import io.moldau.quorum.ratis.QuorumIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// A quorum node on a [FaultyNetwork]. Unlike one of [TestCluster], it starts without a majority,
/// and any thread can crash it at once. It has no address of its own.
final class CrashableNode {
    private static final Executor THREADS =
            task -> Thread.ofPlatform().daemon().name("test-node").start(task);

    /// The node between a start and the next crash. A crashed quorum takes a while to close, so an
    /// observation counts only if [#isRunning()] is still true after it.
    final class Incarnation {
        private final PeerServer server =
                PeerServer.open(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        Optional.empty());
        private final PeerChannels channels = PeerChannels.open(Optional.empty());
        private final AtomicBoolean hasCrashed = new AtomicBoolean();
        private final CompletableFuture<Void> stopped = new CompletableFuture<>();
        private final CompletableFuture<MetadataQuorum> caughtUp;
        private final MetadataQuorum quorum;
        private final ReplicaSampler sampler;

        private Incarnation(QuorumConfig config) {
            network.attach(id, server.address().getPort());
            var opened = new CompletableFuture<MetadataQuorum>();
            var withPeers = config.withPeers(server, channels);
            caughtUp =
                    CompletableFuture.supplyAsync(
                            () ->
                                    QuorumStartup.start(
                                            withPeers, new CountingDisk(), opened::complete),
                            THREADS);
            quorum = (MetadataQuorum) CompletableFuture.anyOf(opened, caughtUp).join();
            sampler = new ReplicaSampler(quorum);
        }

        int id() {
            return id;
        }

        MetadataQuorum quorum() {
            return quorum;
        }

        /// Completes when [MetadataQuorum#start] returns.
        CompletableFuture<?> caughtUp() {
            return caughtUp;
        }

        boolean isRunning() {
            return !hasCrashed.get();
        }

        MembershipEntry membership() {
            return sampler.membership();
        }

        Optional<Sample> sample() {
            return sampler.sample().filter(_ -> isRunning());
        }

        /// Does not wait until the quorum has closed.
        void crash(boolean losesPower) {
            if (!hasCrashed.compareAndSet(false, true)) {
                return;
            }
            network.detach(id);
            var durable = losesPower ? disk.powerOff() : null;
            disk.release();
            var _ = stopped.completeAsync(() -> close(durable), THREADS);
        }

        private Void close(TestDisk.@Nullable Image durable) {
            server.close();
            channels.close();
            // A start that is still waiting for a majority fails, and closes the quorum.
            quorum.fail("The node has crashed.");
            if (caughtUp.handle((_, failure) -> failure == null).join()) {
                quorum.close();
            }
            // Ratis may have begun to close by itself, and then still has its files open.
            await().forever()
                    .dontCatchUncaughtExceptions()
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .until(sampler::isClosed);
            if (durable != null) {
                disk.powerOn(durable);
            }
            return null;
        }
    }

    private final class CountingDisk implements Syncer {
        @Override
        public void sync(Path path) throws IOException {
            disk.sync(path);
            if (path.endsWith("tmp")) { // It holds a complete snapshot from the leader.
                report.count(Event.SNAPSHOTS_INSTALLED);
                report.step("  node %s installs a snapshot".formatted(id));
            }
        }

        @Override
        public void beforeLogSync() throws IOException {
            disk.beforeLogSync();
        }
    }

    final int id;
    final TestDisk disk;
    final QuorumMember member;
    private final FaultyNetwork network;
    private final RunReport report;
    private final QuorumConfig config;
    private volatile @Nullable Incarnation latest;

    CrashableNode(
            int id, Path dir, int snapshotThreshold, FaultyNetwork network, RunReport report) {
        this.id = id;
        this.disk = new TestDisk(dir);
        this.network = network;
        this.report = report;
        this.config =
                QuorumConfigs.withSnapshotsEvery(snapshotThreshold, dir, id)
                        .withGroup(new QuorumConfig.Group.Standalone(CLUSTER))
                        .withTimeouts(new Timeouts(Timeouts.MIN_MS, Timeouts.MIN_MS));
        try {
            member = new QuorumMember(id, QuorumIdentity.readOrCreate(dir).directoryId(), null);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    Optional<Incarnation> running() {
        return Optional.ofNullable(latest).filter(Incarnation::isRunning);
    }

    /// Returns when Ratis runs.
    Incarnation start(Group group) {
        awaitStop();
        var started = new Incarnation(config.withGroup(group));
        latest = started;
        return started;
    }

    /// Waits until the quorum has closed after a crash.
    void awaitStop() {
        var crashed = latest;
        if (crashed != null) {
            crashed.stopped.join();
        }
    }
}
