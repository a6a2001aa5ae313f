package io.moldau.quorum.submit;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AllocateProducerIds;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.SubmittedCommand;
import io.moldau.quorum.common.QuorumUnavailableException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs a submitter against a log that simulates leader changes: entries are lost, duplicated or
/// delayed, and many appends have an unknown outcome.
@Timeout(60)
class CommandSubmitterTest {
    private static final int COMMANDS = 300;

    private final ExecutorService log = Executors.newSingleThreadExecutor();
    private final AppliedBatches appliedBatches = new AppliedBatches();
    private final Queue<ByteString> delayed = new ArrayDeque<>();
    private final List<Long> applied = new ArrayList<>();
    private long index;

    @AfterEach
    void shutDownLog() {
        log.shutdownNow();
    }

    private static MetadataCommand command(long number) {
        return new AllocateProducerIds(1, number);
    }

    /// A node whose quorum failed during its start waited for ever for its first command.
    @Test
    void aSubmissionFailsIfTheSubmitterStopsWhileItLooksForTheLeader() {
        var stopping = new AtomicReference<CommandSubmitter>();
        stopping.set(
                new CommandSubmitter(
                        () -> {
                            // Another thread fails the window, and leaves the queue to this one.
                            stopping.get().stop("the quorum has failed");
                            return _ -> new CompletableFuture<>();
                        },
                        () -> 1,
                        10_000));

        assertThat(stopping.get().barrier()).isCompletedExceptionally();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void appliesEachCommandOnceAndInOrderDespiteLostAndDuplicatedEntries(long seed) {
        var random = new Random(seed);
        var submitter = new CommandSubmitter[1];
        EntryAppender faulty =
                new BatchingAppender(
                        entry -> append(entry, random, submitter[0]),
                        () -> 0,
                        () -> {},
                        System::nanoTime,
                        BatchingAppender::scheduleOnVirtualThread);
        submitter[0] = new CommandSubmitter(() -> faulty, () -> 1, 10_000);

        var outcomes = new ArrayList<CompletableFuture<Outcome>>();
        for (int number = 1; number <= COMMANDS; number++) {
            outcomes.add(submitter[0].submit(new SubmittedCommand(command(number))));
            if (number % 3 == 0) {
                outcomes.getLast().orTimeout(30, TimeUnit.SECONDS).join();
            }
        }
        CompletableFuture.allOf(outcomes.toArray(CompletableFuture[]::new))
                .orTimeout(30, TimeUnit.SECONDS)
                .join();

        assertThat(applied).hasSize(COMMANDS).isSorted().doesNotHaveDuplicates();
    }

    private CompletableFuture<Long> append(
            Message message, Random random, CommandSubmitter submitter) {
        var entry = message.getContent();
        if (log.isShutdown()) {
            return CompletableFuture.failedFuture(
                    new QuorumUnavailableException("the log is shut down"));
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    int fault = random.nextInt(10);
                    if (!delayed.isEmpty() && random.nextInt(3) == 0) {
                        apply(delayed.remove(), submitter);
                    }
                    if (fault < 6) {
                        apply(entry, submitter);
                        return index;
                    }
                    switch (fault) {
                        case 6 -> apply(entry, submitter);
                        case 7 -> delayed.add(entry);
                        case 8 -> {
                            apply(entry, submitter);
                            delayed.add(entry);
                        }
                        default -> {
                            // The entry is lost.
                        }
                    }
                    throw new QuorumUnavailableException("outcome unknown");
                },
                log);
    }

    /// Applies an entry as the state machine does.
    private void apply(ByteString entry, CommandSubmitter submitter) {
        index++;
        for (var part : SubmissionBatch.parts(entry)) {
            boolean accepted = appliedBatches.tryAdvance(part.submitter(), part.sequence());
            if (accepted) {
                applyBatch(part, submitter);
            }
            submitter.onApplied(part, accepted, appliedBatches);
        }
    }

    private void applyBatch(SubmissionBatch.Part part, CommandSubmitter submitter) {
        for (var command : part.commands()) {
            applied.add(((AllocateProducerIds) command.command()).nodeEpoch());
        }
        var own = submitter.localBatch(part.submitter(), part.sequence());
        if (own != null) {
            own.submissions()
                    .forEach(submission -> submission.future().complete(new Outcome.Done()));
        }
    }

    @Test
    void aCommandWithoutALeaderFailsAfterTheConfiguredTime() {
        var submitter = new CommandSubmitter(() -> null, () -> 1, 1_000);

        assertThat(submitter.barrier())
                .failsWithin(Duration.ofMinutes(1))
                .withThrowableThat()
                .withMessageContaining("within 1 s");
    }
}
