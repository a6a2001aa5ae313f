package io.moldau.quorum.bootstrap;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.moldau.peer.PeerAddress;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.PeerSecret;
import io.moldau.proto.membership.GreetRequest;
import io.moldau.proto.membership.MembershipGrpc;
import io.netty.channel.ConnectTimeoutException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Sends discovery requests (the `Greet` RPC) to other nodes.
final class Greeter {
    private final PeerChannels channels;

    Greeter(PeerChannels channels) {
        this.channels = channels;
    }

    /// The result of a discovery request.
    sealed interface Reply {
        record Answered(Greeting greeting) implements Reply {}

        /// @param why a short description of the failure
        record Unanswered(String why) implements Reply {}
    }

    /// Sends a request. The future never fails; a failure is a [Reply.Unanswered].
    CompletableFuture<Reply> ask(PeerAddress address, long timeoutMs) {
        var reply = new CompletableFuture<Reply>();
        var request = GreetRequest.newBuilder().setDialled(Wire.of(address)).build();
        MembershipGrpc.newStub(channels.to(address))
                .withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS)
                .greet(
                        request,
                        new StreamObserver<>() {
                            @Override
                            public void onNext(io.moldau.proto.membership.Greeting greeting) {
                                reply.complete(new Reply.Answered(Wire.from(greeting)));
                            }

                            @Override
                            public void onError(Throwable failure) {
                                reply.complete(new Reply.Unanswered(describeFailure(failure)));
                            }

                            @Override
                            public void onCompleted() {
                                reply.complete(new Reply.Unanswered("empty response"));
                            }
                        });
        return reply;
    }

    private static String describeFailure(Throwable failure) {
        var root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return switch (root) {
            case UnknownHostException _ -> "unknown host";
            case ConnectTimeoutException _ -> "no response";
            case ConnectException _ -> "connection refused";
            default -> {
                var status = Status.fromThrowable(failure);
                yield PeerSecret.reason(status).orElseGet(() -> inWords(status.getCode()));
            }
        };
    }

    private static String inWords(Status.Code code) {
        return code == Status.Code.DEADLINE_EXCEEDED
                ? "no response"
                : code.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
