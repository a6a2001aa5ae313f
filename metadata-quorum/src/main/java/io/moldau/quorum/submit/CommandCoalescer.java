package io.moldau.quorum.submit;

import io.moldau.metadata.MetadataCommand.AlterPartition;
import io.moldau.metadata.MetadataCommand.AlterPartitionBatch;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.codec.CommandCodec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Combines the ISR changes that a node's partition leaders submit at the same time into one
/// command. When a node with thousands of partitions restarts, the leader of each one adds it to
/// the ISR.
final class CommandCoalescer {
    private CommandCoalescer() {}

    /// Returns the submissions in the same order, with each run of consecutive [AlterPartition]
    /// commands replaced by one [AlterPartitionBatch].
    static List<Submission> coalesce(List<Submission> waiting) {
        var coalesced = new ArrayList<Submission>();
        int next = 0;
        while (next < waiting.size()) {
            int end = next + 1;
            if (isChange(waiting.get(next))) {
                while (end < waiting.size() && isChange(waiting.get(end))) {
                    end++;
                }
            }
            coalesced.add(end - next > 1 ? combine(waiting.subList(next, end)) : waiting.get(next));
            next = end;
        }
        return coalesced;
    }

    private static boolean isChange(Submission submission) {
        return submission.command() instanceof AlterPartition;
    }

    private static AlterPartition change(Submission submission) {
        return (AlterPartition) submission.command();
    }

    /// Groups the changes by topic. Changes to different partitions are independent, and the stable
    /// sort preserves the order of changes to one partition.
    private static Submission combine(List<Submission> run) {
        var byTopic = new ArrayList<>(run);
        byTopic.sort(Comparator.comparing(submission -> change(submission).topicId()));
        var command =
                new AlterPartitionBatch(byTopic.stream().map(CommandCoalescer::change).toList());
        var result = new CompletableFuture<Outcome>();
        var _ = result.whenComplete((outcome, failure) -> completeEach(byTopic, outcome, failure));
        return new Submission(
                command, CommandCodec.encode(command), result, run.getFirst().deadlineNanos());
    }

    private static void completeEach(
            List<Submission> run, @Nullable Outcome outcome, @Nullable Throwable failure) {
        for (int i = 0; i < run.size(); i++) {
            var future = run.get(i).future();
            if (outcome instanceof Outcome.BatchOutcome(var outcomes)) {
                future.complete(outcomes.get(i));
            } else {
                future.completeExceptionally(
                        failure == null
                                ? new IllegalStateException(
                                        "the combined command has no outcome per change")
                                : failure);
            }
        }
    }
}
