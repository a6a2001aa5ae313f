package io.moldau.broker.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.api.cluster.VoterChanges.Result;
import io.moldau.broker.group.InMemoryMetadataStore;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class QuorumVoterChangesTest {
    private final InMemoryMetadataStore store = new InMemoryMetadataStore().withNode(2);

    private CompletableFuture<Result> demote(CompletableFuture<Result> change) {
        return QuorumVoterChanges.demote(store, 2, () -> change);
    }

    private CompletableFuture<Result> promote(CompletableFuture<Result> change) {
        return QuorumVoterChanges.promote(store, 2, change);
    }

    private static CompletableFuture<Result> completed(Errors error) {
        return CompletableFuture.completedFuture(new Result(error, ""));
    }

    private boolean isObserverOnly() {
        return Objects.requireNonNull(store.image().node(2)).observerOnly();
    }

    @Test
    void aSuccessfulChangeKeepsTheFlag() {
        var success = new Result(Errors.NONE, "");

        assertThat(demote(CompletableFuture.completedFuture(success)).join()).isEqualTo(success);
        assertThat(isObserverOnly()).isTrue();
    }

    @Test
    void aRejectedChangeRestoresTheFlag() {
        var rejection = new Result(Errors.INVALID_REQUEST, "");

        assertThat(demote(CompletableFuture.completedFuture(rejection)).join())
                .isEqualTo(rejection);
        assertThat(isObserverOnly()).isFalse();
    }

    @Test
    void aChangeThatFailsWithAnExceptionRestoresTheFlag() {
        var failure = new IllegalStateException("unreachable");

        assertThatThrownBy(demote(CompletableFuture.failedFuture(failure))::join).hasCause(failure);
        assertThat(isObserverOnly()).isFalse();
    }

    @Test
    void anAdditionClearsTheFlagOnlyAfterItHasSucceeded() {
        demote(completed(Errors.NONE)).join();
        var change = new CompletableFuture<Result>();

        var addition = promote(change);
        assertThat(isObserverOnly()).isTrue();
        change.complete(new Result(Errors.NONE, ""));

        assertThat(addition.join().error()).isEqualTo(Errors.NONE);
        assertThat(isObserverOnly()).isFalse();
    }

    /// The node may be a voter now. With the flag, it would not be promoted again after an outage.
    @ParameterizedTest
    @EnumSource(
            value = Errors.class,
            names = {"NOT_CONTROLLER", "REQUEST_TIMED_OUT"})
    void anAdditionWithAnUnknownOutcomeClearsTheFlag(Errors error) {
        demote(completed(Errors.NONE)).join();

        var addition = promote(completed(error));

        assertThat(addition.join().error()).isEqualTo(error);
        assertThat(isObserverOnly()).isFalse();
    }

    @Test
    void aDuplicateAdditionKeepsTheFlagOfARemovalInProgress() {
        var change = new CompletableFuture<Result>();
        var removal = demote(change);

        var addition = promote(completed(Errors.DUPLICATE_VOTER));
        change.complete(new Result(Errors.NONE, ""));

        assertThat(addition.join().error()).isEqualTo(Errors.DUPLICATE_VOTER);
        assertThat(removal.join().error()).isEqualTo(Errors.NONE);
        assertThat(isObserverOnly()).isTrue();
    }
}
