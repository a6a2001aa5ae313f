package io.moldau.chaos.sim.network;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.moldau.chaos.sim.world.Timeline;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/// A simulated gRPC call between two nodes. Messages in each direction are delayed and arrive in
/// order, unless the call breaks first. The two sides detect the end of the call independently.
public final class SimCall<Q, R> extends ClientCall<Q, R> {
    private final Timeline timeline;
    private final SimNetwork network;
    private final Peer source;
    private final Peer target;
    private final MethodDescriptor<Q, R> method;
    private final long sourceLife;
    private final long targetLife;
    private final Pipe toTarget;
    private final Pipe toSource;
    private Listener<R> asking;
    private ServerCall.@Nullable Listener<Q> answering;
    private boolean endedAtSource;
    private boolean endedAtTarget;

    SimCall(
            Timeline timeline,
            SimNetwork network,
            Peer source,
            Peer target,
            MethodDescriptor<Q, R> method) {
        this.timeline = timeline;
        this.network = network;
        this.source = source;
        this.target = target;
        this.method = method;
        sourceLife = source.life();
        targetLife = target.life();
        toTarget = new Pipe(timeline, network, source, target, false);
        toSource = new Pipe(timeline, network, target, source, false);
    }

    /// Returns the calling node.
    public Peer source() {
        return source;
    }

    public Peer target() {
        return target;
    }

    boolean isOver() {
        return endedAtSource && endedAtTarget;
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
        asking = listener;
        boolean isReachable =
                target.isAlive()
                        && !network.isCut(source, target)
                        && !network.isCut(target, source);
        if (isReachable) {
            toTarget.send(() -> begin(headers));
        } else {
            breakIn(network.delayMs(), 0);
        }
    }

    @SuppressWarnings("unchecked") // Both nodes use the same service definition.
    private void begin(Metadata headers) {
        var service = target.streams();
        if (service == null) {
            endedAtTarget = true;
            toSource.send(() -> endAtSource(Status.UNAVAILABLE));
            return;
        }
        var served = (ServerMethodDefinition<Q, R>) service.getMethod(method.getFullMethodName());
        answering = served.getServerCallHandler().startCall(new Answer(), headers);
    }

    @Override
    public void sendMessage(Q message) {
        if (!endedAtSource) {
            toTarget.send(() -> {
                if (answering != null && !endedAtTarget) {
                    answering.onMessage(message);
                    target.drive();
                }
            });
        }
    }

    @Override
    public void request(int count) {
        // Flow control is not simulated.
    }

    @Override
    public void halfClose() {
        toTarget.send(() -> {
            if (answering != null && !endedAtTarget) {
                answering.onHalfClose();
            }
        });
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        breakIn(0, network.delayMs());
    }

    /// Breaks the call at each side after the given delay. Messages that arrive earlier are still
    /// delivered.
    public void breakIn(long sourceMs, long targetMs) {
        timeline.in(sourceMs, () -> endAtSource(Status.UNAVAILABLE));
        timeline.in(targetMs, this::endAtTarget);
    }

    private void endAtSource(Status why) {
        if (!endedAtSource) {
            endedAtSource = true;
            source.deliver(
                    sourceLife,
                    () -> {
                        asking.onClose(why, new Metadata());
                        source.drive();
                    });
        }
    }

    private void endAtTarget() {
        if (!endedAtTarget) {
            endedAtTarget = true;
            target.deliver(
                    targetLife,
                    () -> {
                        if (answering != null) {
                            answering.onCancel();
                            target.drive();
                        }
                    });
        }
    }

    /// The server side of the call.
    private final class Answer extends ServerCall<Q, R> {
        @Override
        public void request(int count) {
            // Flow control is not simulated.
        }

        @Override
        public void sendHeaders(Metadata headers) {
            // Headers are not used.
        }

        /// Serializes the message, as a real transport does, which releases its buffers.
        @Override
        public void sendMessage(R message) {
            var arriving = copyOf(message);
            toSource.send(() -> {
                if (!endedAtSource) {
                    asking.onMessage(arriving);
                    source.drive();
                }
            });
        }

        private R copyOf(R message) {
            try (var bytes = method.streamResponse(message)) {
                return method.parseResponse(bytes);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            endedAtTarget = true;
            toSource.send(() -> endAtSource(status));
        }

        @Override
        public boolean isCancelled() {
            return endedAtTarget;
        }

        @Override
        public MethodDescriptor<Q, R> getMethodDescriptor() {
            return method;
        }
    }
}
