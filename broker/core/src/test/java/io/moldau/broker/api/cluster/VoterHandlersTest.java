package io.moldau.broker.api.cluster;

import static io.moldau.broker.api.HandlerFixture.call;
import static io.moldau.broker.api.HandlerFixture.error;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.HandlerFixture;
import io.moldau.broker.api.cluster.VoterChanges.Result;
import io.moldau.broker.client.ForcedRemoval;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class VoterHandlersTest {
    private static final Uuid DIRECTORY = new Uuid(1, 2);
    private static final Result DONE = new Result(Errors.NONE, "");

    private final HandlerFixture fixture = new HandlerFixture();
    private final RecordingQuorum quorum = new RecordingQuorum();

    /// Records the calls and returns a preset result.
    private static final class RecordingQuorum implements VoterChanges {
        private final List<String> calls = new ArrayList<>();
        private final Queue<Result> firstResults = new ArrayDeque<>();
        private Result result = DONE;

        private CompletableFuture<Result> recordCall(String call) {
            calls.add(call);
            return CompletableFuture.completedFuture(
                    firstResults.isEmpty() ? result : firstResults.remove());
        }

        @Override
        public CompletableFuture<Result> addVoter(int nodeId, Optional<Uuid> directoryId) {
            return recordCall(
                    "add %s %s".formatted(nodeId, directoryId.map(Uuid::toString).orElse("")));
        }

        @Override
        public CompletableFuture<Result> removeVoter(
                int nodeId, Optional<Uuid> directoryId, boolean isForced) {
            return recordCall("remove %s%s".formatted(nodeId, isForced ? " by force" : ""));
        }

        @Override
        public boolean isMember(int nodeId) {
            return false;
        }

        @Override
        public CompletableFuture<Result> removeMember(int nodeId) {
            return recordCall("expel %s".formatted(nodeId));
        }
    }

    @Test
    void promotesAnObserverAtEveryVersion() {
        var handler = new AddRaftVoterHandler(fixture.metadata, quorum);
        for (int version = 0; version <= 1; version++) {
            var request =
                    new AddRaftVoterRequestData()
                            .setVoterId(2)
                            .setVoterDirectoryId(DIRECTORY)
                            .setClusterId(fixture.image().clusterId());
            assertThat(error(call(handler, version, request).errorCode())).isEqualTo(Errors.NONE);
        }
        assertThat(quorum.calls).containsExactly("add 2 " + DIRECTORY, "add 2 " + DIRECTORY);
    }

    @Test
    void returnsTheErrorOfTheQuorum() {
        // given
        quorum.result = new Result(Errors.VOTER_NOT_FOUND, "Node 9 is not a voter.");
        var handler = new RemoveRaftVoterHandler(fixture.metadata, quorum);

        // when
        var response = call(handler, 0, new RemoveRaftVoterRequestData().setVoterId(9));

        // then
        assertThat(error(response.errorCode())).isEqualTo(Errors.VOTER_NOT_FOUND);
        assertThat(response.errorMessage()).isEqualTo("Node 9 is not a voter.");
    }

    @Test
    void passesOnThatARemovalIsForced() {
        var handler = new RemoveRaftVoterHandler(fixture.metadata, quorum);

        call(handler, 0, ForcedRemoval.addTo(new RemoveRaftVoterRequestData().setVoterId(2)));

        assertThat(quorum.calls).containsExactly("remove 2 by force");
    }

    @Test
    void rejectsARequestForAnotherCluster() {
        var handler = new RemoveRaftVoterHandler(fixture.metadata, quorum);
        var request = new RemoveRaftVoterRequestData().setVoterId(1).setClusterId("another");

        var response = call(handler, 0, request);

        assertThat(error(response.errorCode())).isEqualTo(Errors.INCONSISTENT_CLUSTER_ID);
        assertThat(quorum.calls).isEmpty();
    }

    @Test
    void aNodeIsUnregisteredAfterItLeavesTheQuorum() {
        // given
        fixture.store.withNode(2).fence(2);
        var handler = new UnregisterBrokerHandler(fixture.metadata, quorum);

        // when
        var response = call(handler, 0, new UnregisterBrokerRequestData().setBrokerId(2));

        // then
        assertThat(error(response.errorCode())).isEqualTo(Errors.NONE);
        assertThat(quorum.calls).containsExactly("expel 2");
        assertThat(fixture.image().node(2)).isNull();
    }

    @Test
    void aNodeThatCannotLeaveTheQuorumStaysRegistered() {
        // given
        quorum.result = new Result(Errors.INVALID_REQUEST, "Node 2 is the only voter.");
        fixture.store.withNode(2);
        var handler = new UnregisterBrokerHandler(fixture.metadata, quorum);

        // when
        var response = call(handler, 0, new UnregisterBrokerRequestData().setBrokerId(2));

        // then
        assertThat(error(response.errorCode())).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(fixture.image().node(2)).isNotNull();
    }

    private Errors unregisterNode2() {
        fixture.store.withNode(2).fence(2);
        var handler = new UnregisterBrokerHandler(fixture.metadata, quorum);
        return error(
                call(handler, 0, new UnregisterBrokerRequestData().setBrokerId(2)).errorCode());
    }

    @Test
    void unregistrationContinuesAfterAnElection() {
        quorum.firstResults.add(new Result(Errors.NOT_CONTROLLER, ""));

        assertThat(unregisterNode2()).isEqualTo(Errors.NONE);
        assertThat(fixture.image().node(2)).isNull();
    }

    @Test
    void unregistrationWithoutAControllerFailsWithTheErrorThatClientsRetry() {
        quorum.result = new Result(Errors.NOT_CONTROLLER, "");

        assertThat(unregisterNode2()).isEqualTo(Errors.REQUEST_TIMED_OUT);
        assertThat(fixture.image().node(2)).isNotNull();
    }

    @Test
    void aNodeThatHasJustLeftTheQuorumIsUnregistered() {
        quorum.result = new Result(Errors.VOTER_NOT_FOUND, "");

        assertThat(unregisterNode2()).isEqualTo(Errors.NONE);
        assertThat(fixture.image().node(2)).isNull();
    }

    @Test
    void anUnknownNodeCannotBeUnregistered() {
        var handler = new UnregisterBrokerHandler(fixture.metadata, quorum);

        var response = call(handler, 0, new UnregisterBrokerRequestData().setBrokerId(77));

        assertThat(error(response.errorCode())).isEqualTo(Errors.BROKER_ID_NOT_REGISTERED);
        assertThat(quorum.calls).isEmpty();
    }
}
