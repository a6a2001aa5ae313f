package io.moldau.chaos.sim.network;

import io.moldau.broker.replication.stream.IncomingFrame;
import io.moldau.broker.replication.stream.StreamListener;
import io.moldau.chaos.sim.world.Mark;
import io.moldau.chaos.sim.world.SimContext;
import io.moldau.proto.replication.Hello;
import java.util.ArrayList;
import java.util.List;

/// Tracks the replication streams between nodes. Streams that have ended are removed lazily.
public final class SimStreams {
    private final SimContext context;
    private final SimNetwork network;
    private final List<SimStream> streams = new ArrayList<>();

    public SimStreams(SimContext context, SimNetwork network) {
        this.context = context;
        this.network = network;
    }

    public SimStream open(
            SimPeer source, SimPeer target, Hello hello, StreamListener<IncomingFrame> follower) {
        var stream = new SimStream(context.scheduler(), network, source, target, follower);
        streams.removeIf(SimStream::hasEnded);
        for (var earlier : streams) {
            if (earlier.source().id() == source.id() && earlier.target().id() == target.id()) {
                context.mark(Mark.FOLLOWER_RESTARTS_UNNOTICED, earlier.isOpenAfterSourceRestart());
            }
        }
        streams.add(stream);
        stream.start(hello);
        return stream;
    }

    /// Breaks all streams of an exited process. The kernel closes its sockets, so its peers usually
    /// notice quickly. If the machine is down or the link is cut, they notice only after a timeout.
    public void breakStreamsOf(SimProcess node) {
        for (var stream : streams) {
            boolean isSource = stream.source().id() == node.id();
            if (isSource || stream.target().id() == node.id()) {
                var peer = isSource ? stream.target() : stream.source();
                boolean silent = node.isMachineDown() || network.isCut(node, peer);
                long ms = silent ? network.failureDetectionMs() : network.delayMs();
                stream.breakIn(ms, ms);
            }
        }
    }

    public List<SimStream> all() {
        return streams;
    }
}
