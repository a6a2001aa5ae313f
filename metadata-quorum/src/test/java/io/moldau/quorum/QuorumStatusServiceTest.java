package io.moldau.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.moldau.proto.quorum.DescribeRequest;
import io.moldau.proto.quorum.QuorumDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class QuorumStatusServiceTest {
    private static final QuorumStatus STATUS = new QuorumStatus(2, 7, 42, List.of(), List.of());

    /// Records the responses and the final status of a call.
    private static final class Caller implements StreamObserver<QuorumDescription> {
        private final List<QuorumDescription> responses = new ArrayList<>();
        private Status finalStatus = Status.UNKNOWN;

        @Override
        public void onNext(QuorumDescription description) {
            responses.add(description);
        }

        @Override
        public void onError(Throwable failure) {
            finalStatus = Status.fromThrowable(failure);
        }

        @Override
        public void onCompleted() {
            finalStatus = Status.OK;
        }
    }

    private static Caller describe(String clusterId, Optional<QuorumStatus> status) {
        var caller = new Caller();
        new QuorumStatusService("ours", () -> status)
                .describe(DescribeRequest.newBuilder().setClusterId(clusterId).build(), caller);
        return caller;
    }

    @Test
    void returnsUnavailableBeforeTheQuorumHasStarted() {
        var caller = describe("ours", Optional.empty());

        assertThat(caller.finalStatus.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(caller.responses).isEmpty();
    }

    @Test
    void returnsTheNodesStatus() {
        var caller = describe("ours", Optional.of(STATUS));

        assertThat(caller.finalStatus.getCode()).isEqualTo(Status.Code.OK);
        assertThat(caller.responses)
                .singleElement()
                .satisfies(response ->
                        assertThat(QuorumStatusService.read(response)).isEqualTo(STATUS));
    }

    @Test
    void rejectsARequestFromAnotherCluster() {
        assertThat(describe("another", Optional.of(STATUS)).finalStatus.getCode())
                .isEqualTo(Status.Code.PERMISSION_DENIED);
    }
}
