package io.moldau.chaos.sim.network;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.moldau.chaos.sim.world.EventScheduler;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/// A simulated gRPC call between two nodes. Messages in each direction are delayed and arrive in
/// order, unless the call breaks first. The two sides detect the end of the call independently.
public final class SimGrpcCall<Q, R> extends ClientCall<Q, R> {
    private final EventScheduler scheduler;
    private final SimNetwork network;
    private final SimPeer source;
    private final SimPeer target;
    private final MethodDescriptor<Q, R> method;
    private final long sourceIncarnation;
    private final long targetIncarnation;
    private final SimPipe toTarget;
    private final SimPipe toSource;
    private Listener<R> clientListener;
    private ServerCall.@Nullable Listener<Q> serverListener;
    private boolean endedAtSource;
    private boolean endedAtTarget;

    SimGrpcCall(
            EventScheduler scheduler,
            SimNetwork network,
            SimPeer source,
            SimPeer target,
            MethodDescriptor<Q, R> method) {
        this.scheduler = scheduler;
        this.network = network;
        this.source = source;
        this.target = target;
        this.method = method;
        sourceIncarnation = source.incarnation();
        targetIncarnation = target.incarnation();
        toTarget = new SimPipe(scheduler, network, source, target, false);
        toSource = new SimPipe(scheduler, network, target, source, false);
    }

    /// Returns the calling node.
    public SimPeer source() {
        return source;
    }

    public SimPeer target() {
        return target;
    }

    boolean hasEnded() {
        return endedAtSource && endedAtTarget;
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
        clientListener = listener;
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
        var service = target.replicationService();
        if (service == null) {
            endedAtTarget = true;
            toSource.send(() -> endAtSource(Status.UNAVAILABLE));
            return;
        }
        var served = (ServerMethodDefinition<Q, R>) service.getMethod(method.getFullMethodName());
        serverListener = served.getServerCallHandler().startCall(new ServerSide(), headers);
    }

    @Override
    public void sendMessage(Q message) {
        if (!endedAtSource) {
            toTarget.send(() -> {
                if (serverListener != null && !endedAtTarget) {
                    serverListener.onMessage(message);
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
            if (serverListener != null && !endedAtTarget) {
                serverListener.onHalfClose();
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
        scheduler.schedule(sourceMs, () -> endAtSource(Status.UNAVAILABLE));
        scheduler.schedule(targetMs, this::endAtTarget);
    }

    private void endAtSource(Status status) {
        if (!endedAtSource) {
            endedAtSource = true;
            source.deliver(
                    sourceIncarnation,
                    () -> {
                        clientListener.onClose(status, new Metadata());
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
                        if (serverListener != null) {
                            serverListener.onCancel();
                            target.drive();
                        }
                    });
        }
    }

    /// The server side of the call.
    private final class ServerSide extends ServerCall<Q, R> {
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
                    clientListener.onMessage(arriving);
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
