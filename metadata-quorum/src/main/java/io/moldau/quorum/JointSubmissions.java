package io.moldau.quorum;

import io.moldau.metadata.CommandCodec;
import io.moldau.metadata.MetadataCommand.ChangeIsr;
import io.moldau.metadata.MetadataCommand.ChangeIsrs;
import io.moldau.metadata.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Combines the ISR changes that a node's partition leaders submit at the same time into one
/// command. When a node with thousands of partitions restarts, the leader of each one adds it to
/// the ISR.
final class JointSubmissions {
    private JointSubmissions() {}

    /// Returns the submissions in the same order, with each run of consecutive [ChangeIsr] commands
    /// replaced by one [ChangeIsrs].
    static List<Submission> of(List<Submission> waiting) {
        var joint = new ArrayList<Submission>();
        int next = 0;
        while (next < waiting.size()) {
            int end = next + 1;
            if (isChange(waiting.get(next))) {
                while (end < waiting.size() && isChange(waiting.get(end))) {
                    end++;
                }
            }
            joint.add(end - next > 1 ? join(waiting.subList(next, end)) : waiting.get(next));
            next = end;
        }
        return joint;
    }

    private static boolean isChange(Submission submission) {
        return submission.command() instanceof ChangeIsr;
    }

    private static ChangeIsr change(Submission submission) {
        return (ChangeIsr) submission.command();
    }

    /// Groups the changes by topic. Changes to different partitions are independent, and the stable
    /// sort preserves the order of changes to one partition.
    private static Submission join(List<Submission> row) {
        var byTopic = new ArrayList<>(row);
        byTopic.sort(Comparator.comparing(submission -> change(submission).topicId()));
        var command = new ChangeIsrs(byTopic.stream().map(JointSubmissions::change).toList());
        var decided = new CompletableFuture<Outcome>();
        var _ = decided.whenComplete((outcome, failure) -> tell(byTopic, outcome, failure));
        return new Submission(
                command, CommandCodec.encode(command), decided, row.getFirst().deadlineNanos());
    }

    private static void tell(
            List<Submission> row, @Nullable Outcome outcome, @Nullable Throwable failure) {
        for (int i = 0; i < row.size(); i++) {
            var future = row.get(i).future();
            if (outcome instanceof Outcome.EachDecided(var outcomes)) {
                future.complete(outcomes.get(i));
            } else {
                future.completeExceptionally(
                        failure == null ? new IllegalStateException("the combined command has no outcome per change") : failure);
            }
        }
    }
}
