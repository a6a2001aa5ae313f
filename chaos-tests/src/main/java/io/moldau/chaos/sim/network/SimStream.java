package io.moldau.chaos.sim.network;

import io.moldau.broker.replication.stream.IncomingFrame;
import io.moldau.broker.replication.stream.OutgoingFrame;
import io.moldau.broker.replication.stream.StreamConnection;
import io.moldau.broker.replication.stream.StreamListener;
import io.moldau.chaos.sim.world.EventScheduler;
import io.moldau.proto.replication.FollowerFrame;
import io.moldau.proto.replication.Hello;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/// A simulated replication stream from a follower to a leader. Frames in each direction are delayed
/// and arrive in order, unless the stream breaks first. The two sides detect its end independently.
public final class SimStream implements StreamConnection<FollowerFrame> {
    private static final String BROKEN = "the connection was closed";

    private final EventScheduler scheduler;
    private final SimNetwork network;
    private final SimPeer source;
    private final SimPeer target;
    private final long sourceIncarnation;
    private final long targetIncarnation;
    private final SimPipe toTarget;
    private final SimPipe toSource;
    private final StreamListener<IncomingFrame> follower;
    private @Nullable StreamListener<FollowerFrame> leader;
    private boolean endedAtSource;
    private boolean endedAtTarget;

    SimStream(
            EventScheduler scheduler,
            SimNetwork network,
            SimPeer source,
            SimPeer target,
            StreamListener<IncomingFrame> follower) {
        this.scheduler = scheduler;
        this.network = network;
        this.source = source;
        this.target = target;
        this.follower = follower;
        sourceIncarnation = source.incarnation();
        targetIncarnation = target.incarnation();
        toTarget = new SimPipe(scheduler, network, source, target, false);
        toSource = new SimPipe(scheduler, network, target, source, false);
    }

    /// Returns the follower's node.
    public SimPeer source() {
        return source;
    }

    public SimPeer target() {
        return target;
    }

    boolean hasEnded() {
        return endedAtSource && endedAtTarget;
    }

    /// Returns true if the leader's process still has this stream, although the follower's node has
    /// started another process.
    boolean isOpenAfterSourceRestart() {
        return leader != null
                && !endedAtTarget
                && target.incarnation() == targetIncarnation
                && source.incarnation() != sourceIncarnation;
    }

    void start(Hello hello) {
        boolean isReachable =
                target.isAlive()
                        && !network.isCut(source, target)
                        && !network.isCut(target, source);
        if (isReachable) {
            toTarget.send(this::accept);
        } else {
            breakIn(network.delayMs(), 0);
        }
        send(FollowerFrame.newBuilder().setHello(hello).build());
    }

    private void accept() {
        var sender = target.replicationSender();
        if (sender == null) {
            endedAtTarget = true;
            toSource.send(this::endAtSource);
        } else {
            leader = sender.accept(new LeaderEnd());
        }
    }

    @Override
    public void send(FollowerFrame frame) {
        if (!endedAtSource) {
            toTarget.send(() -> {
                if (leader != null && !endedAtTarget) {
                    leader.onFrame(frame);
                    target.drive();
                }
            });
        }
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public void close(String reason) {
        breakIn(0, network.delayMs());
    }

    /// Breaks the stream at each side after the given delay. Frames that arrive earlier are still
    /// delivered.
    public void breakIn(long sourceMs, long targetMs) {
        scheduler.schedule(sourceMs, this::endAtSource);
        scheduler.schedule(targetMs, this::endAtTarget);
    }

    private void endAtSource() {
        if (!endedAtSource) {
            endedAtSource = true;
            source.deliver(
                    sourceIncarnation,
                    () -> {
                        follower.onClosed(BROKEN);
                        source.drive();
                    });
        }
    }

    private void endAtTarget() {
        if (!endedAtTarget) {
            endedAtTarget = true;
            target.deliver(
                    targetIncarnation,
                    () -> {
                        if (leader != null) {
                            leader.onClosed(BROKEN);
                            target.drive();
                        }
                    });
        }
    }

    private final class LeaderEnd implements StreamConnection<OutgoingFrame> {
        /// Encodes and decodes the frame, as a real transport does, which releases its buffers.
        @Override
        public void send(OutgoingFrame frame) {
            var bytes = Unpooled.buffer(frame.recordsBytes());
            for (var part : frame.encode()) {
                bytes.writeBytes(part);
                part.release();
            }
            if (endedAtTarget) {
                return;
            }
            try {
                var arriving = IncomingFrame.decode(bytes);
                toSource.send(() -> {
                    if (!endedAtSource) {
                        follower.onFrame(arriving);
                        source.drive();
                    }
                });
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public void close(String reason) {
            endedAtTarget = true;
            toSource.send(SimStream.this::endAtSource);
        }
    }
}
