package io.moldau.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.metadata.MetadataCommand.CommitBlock;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.SubmittedCommand;
import io.moldau.quorum.submit.AppliedBatches;
import io.moldau.quorum.submit.CommandSubmitter;
import io.moldau.quorum.submit.SubmissionBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Runs a submitter against a log in which the test decides when each batch is applied.
class SubmitterEvictionTest {
    private static final int SUBMITTERS_MAX = 1000;

    private final Queue<ByteString> sent = new ConcurrentLinkedQueue<>();
    private final CommandSubmitter submitter =
            new CommandSubmitter(
                    () ->
                            batch -> {
                                sent.add(batch.getContent());
                                return new CompletableFuture<>();
                            },
                    () -> 1,
                    10_000);
    private final List<Long> applied = new ArrayList<>();
    private final AppliedBatches batches = new AppliedBatches();

    @AfterEach
    void stop() {
        submitter.stop("the test has ended");
    }

    @Test
    void appliesTheBatchesInFlightOnceAndInOrder() {
        applyUntil(submit(1));
        evict();

        var _ = submit(2);
        var _ = submit(3);
        var last = submit(4);
        var underTheOldId = List.copyOf(sent);
        applyUntil(last);
        underTheOldId.forEach(this::apply);

        assertThat(applied).containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    void doesNotResendABatchThatASnapshotMayInclude() {
        applyUntil(submit(1));
        var unknown = submit(2);
        applyElsewhere(sent.remove());
        evict();

        submitter.onSnapshotInstalled(batches);

        assertThatThrownBy(unknown::join).hasMessageContaining("outcome is unknown");
        applyUntil(submit(3));
        assertThat(applied).containsExactly(1L, 2L, 3L);
    }

    @Test
    void doesNotResendAFirstBatchThatASnapshotMayInclude() {
        var unknown = submit(1);
        applyElsewhere(sent.remove());
        evict();

        submitter.onSnapshotInstalled(batches);

        assertThatThrownBy(unknown::join).hasMessageContaining("outcome is unknown");
        applyUntil(submit(2));
        assertThat(applied).containsExactly(1L, 2L);
    }

    private CompletableFuture<Outcome> submit(long number) {
        return submitter.submit(
                new SubmittedCommand(new CommitOffsets("g", 0, -1, List.of(), (int) number)));
    }

    private void evict() {
        for (long other = 1; other <= SUBMITTERS_MAX; other++) {
            batches.tryAdvance(other, 1);
        }
    }

    private void applyUntil(CompletableFuture<Outcome> outcome) {
        await().atMost(TestCluster.TIMEOUT)
                .pollInSameThread()
                .until(() -> {
                    while (!sent.isEmpty()) {
                        apply(sent.remove());
                    }
                    return outcome.isDone();
                });
        assertThat(outcome).isCompleted();
    }

    private void apply(ByteString batch) {
        var part = SubmissionBatch.parts(batch).getFirst();
        boolean accepted = applyElsewhere(batch);
        var own = submitter.localBatch(part.submitter(), part.sequence());
        if (accepted && own != null) {
            own.submissions().forEach(each -> each.future().complete(new Outcome.Done()));
        }
        submitter.onApplied(part, accepted, batches);
    }

    /// Applies a batch without the submitter's knowledge.
    private boolean applyElsewhere(ByteString batch) {
        var part = SubmissionBatch.parts(batch).getFirst();
        boolean accepted = batches.tryAdvance(part.submitter(), part.sequence());
        if (accepted) {
            part.commands()
                    .forEach(each ->
                            applied.add(
                                    (long)
                                            ((CommitBlock) each.command())
                                                    .offsets()
                                                    .coordinatorEpoch()));
        }
        return accepted;
    }
}
