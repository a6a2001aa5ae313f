package io.moldau.peer;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.StreamObserver;
import io.moldau.env.HostPort;
import io.moldau.metadata.NodeImage;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Calls the unary methods of one service on other nodes. Thread-safe.
@NullMarked
public final class PeerCaller<S extends AbstractStub<S>> {
    private final Function<Channel, S> newStub;
    private volatile @Nullable Function<HostPort, Channel> channels;

    public PeerCaller(Function<Channel, S> newStub) {
        this.newStub = newStub;
    }

    public void connect(Function<HostPort, Channel> peerChannels) {
        channels = peerChannels;
    }

    /// Fails with `UNAVAILABLE` before [#connect], and if the node is null or has no address.
    public <T> CompletableFuture<T> call(
            @Nullable NodeImage node, long timeoutMs, BiConsumer<S, StreamObserver<T>> method) {
        var address = node == null ? null : node.clusterAddress();
        var connected = channels;
        if (address == null || connected == null) {
            return CompletableFuture.failedFuture(Status.UNAVAILABLE.asException());
        }
        var stub =
                newStub.apply(connected.apply(address))
                        .withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS);
        return UnaryCalls.call(observer -> method.accept(stub, observer));
    }
}
