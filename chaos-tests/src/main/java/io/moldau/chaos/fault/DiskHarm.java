package io.moldau.chaos.fault;

import io.moldau.chaos.run.OwnNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;

/// Injects faults into the disk of one node, in most cases while the node is stopped.
///
/// The broker guarantees that records survive as long as a majority of their replicas do. A disk
/// fault therefore affects only one node and has three preconditions: all replicas are in sync, the
/// quorum has all its voters, and earlier corruption on other nodes has been detected. The last one
/// is needed because a replica with undetected corruption is still in the ISR. The [Plan] ensures
/// that no other process is down at the same time.
final class DiskHarm {
    private static final Duration WHOLE_WITHIN = Duration.ofSeconds(20);
    private static final Duration SCRUBBED_WITHIN = Duration.ofSeconds(40);
    private static final long LOOK_EVERY_MS = 100;

    private DiskHarm() {}

    /// Modifies the data directory of a stopped node and returns a description of the change.
    @FunctionalInterface
    interface Damage {
        String doTo(Path data, Strike strike) throws IOException;
    }

    private static void awaitWhole(Strike strike) throws IOException, InterruptedException {
        awaitScrubbed(strike);
        if (!strike.scene().eye().awaitWhole(WHOLE_WITHIN)) {
            throw new Skipped("not all replicas were in sync");
        }
        if (!AdminHarm.isQuorumWhole(strike.scene())) {
            throw new Skipped("the metadata quorum was missing voters");
        }
    }

    private static void awaitScrubbed(Strike strike) throws IOException, InterruptedException {
        var own = strike.scene().own();
        long endNanos = System.nanoTime() + SCRUBBED_WITHIN.toNanos();
        for (int id : own.ids()) {
            while (!LogFiles.isScrubbed(own.data(id))) {
                if (strike.scene().isOver() || System.nanoTime() - endNanos > 0) {
                    throw new Skipped("earlier corruption may still be undetected");
                }
                strike.scene().hold(LOOK_EVERY_MS);
            }
        }
    }

    private interface Work {
        void run(OwnNodes own, int id) throws Exception;
    }

    private static void onOne(Strike strike, Work work) throws Exception {
        var scene = strike.scene();
        var own = scene.own();
        var ids = scene.take(scene.aimed(strike.fault().aim(), strike.luck()));
        if (ids.isEmpty()) {
            throw new Skipped("the node is in use by another fault");
        }
        try {
            awaitWhole(strike);
            strike.begin(Strike.nodes(ids));
            work.run(own, ids.iterator().next());
        } finally {
            scene.giveBack(ids);
        }
    }

    /// Stops a node, cleanly or with SIGKILL, corrupts its data directory and restarts it.
    static void damage(Strike strike, boolean onlyKill, Damage damage) throws Exception {
        onOne(strike, (own, id) -> damage(strike, own, id, onlyKill, damage));
    }

    private static void damage(Strike strike, OwnNodes own, int id, boolean onlyKill, Damage damage)
            throws Exception {
        try {
            if (onlyKill || strike.luck().nextBoolean()) {
                own.kill(id);
            } else {
                own.stop(id);
                strike.say("clean shutdown");
            }
            strike.say(damage.doTo(own.data(id), strike));
            LogFiles.forgetScrub(own.data(id));
            strike.hold();
        } finally {
            own.start(id);
        }
    }

    /// Copies the logs of a node, lets the node run for a while, and then replaces its logs with
    /// the stale copy.
    static void oldPiece(Strike strike) throws Exception {
        onOne(
                strike,
                (own, id) -> {
                    var copies = Files.createTempDirectory("moldau-chaos-copy");
                    try {
                        try {
                            own.kill(id);
                            LogFiles.copyPartitions(own.data(id), copies);
                        } finally {
                            own.start(id);
                        }
                        awaitWhole(strike);
                        strike.hold();
                        damage(
                                strike,
                                own,
                                id,
                                true,
                                (data, _) -> LogFiles.putBack(copies, data, strike.luck()));
                    } finally {
                        OwnNodes.delete(copies);
                    }
                });
    }

    static void full(Strike strike) throws Exception {
        var scene = strike.scene();
        var own = scene.own();
        var disk = own.smallDisk().orElseThrow(() -> new Skipped("a size-limited file system is not available on this machine"));
        int id = own.ids().getLast();
        var ids = scene.take(Set.of(id));
        if (ids.isEmpty()) {
            throw new Skipped("the node is in use by another fault");
        }
        try {
            awaitWhole(strike);
            strike.begin(Strike.nodes(ids));
            disk.shrink();
            strike.hold();
        } finally {
            disk.grow();
            scene.giveBack(ids);
        }
    }
}
