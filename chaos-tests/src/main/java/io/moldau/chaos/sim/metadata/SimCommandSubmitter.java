package io.moldau.chaos.sim.metadata;

import io.moldau.chaos.sim.metadata.SimMetadataQuorum.Submission;
import io.moldau.chaos.sim.world.EventScheduler;
import io.moldau.chaos.sim.world.SimContext;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.SubmittedCommand;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Submits the commands of one node incarnation with the guarantees of the production submitter:
/// they are committed at most once and in submission order, even if messages are lost. After a
/// timeout, the outcome is unknown. The command may still commit, before all later commands, or be
/// dropped if it has not been sent yet. A paused process sends nothing.
public final class SimCommandSubmitter {
    private static final long TIMEOUT_MS = 400;

    /// @param submission null for a read barrier
    private record Entry(@Nullable Submission submission, Reply reply) {}

    private final MetadataFollower sender;
    private final long incarnation;
    private final SimMetadataQuorum metadata;
    private final EventScheduler scheduler;
    private final SimRandom random;
    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private boolean scheduled;
    private boolean unsent;

    public SimCommandSubmitter(
            MetadataFollower sender, SimMetadataQuorum metadata, SimContext context) {
        this.sender = sender;
        this.incarnation = sender.incarnation();
        this.metadata = metadata;
        this.scheduler = context.scheduler();
        random =
                new SimRandom(
                        context.scenario().seed(), 20_000 + sender.id() * 1_000L + incarnation);
    }

    /// @param onReply receives null if the outcome of the command is unknown
    public void submit(@Nullable SubmittedCommand command, Consumer<@Nullable Outcome> onReply) {
        var reply = new Reply(onReply);
        var entry = new Entry(command == null ? null : Submission.of(sender, command), reply);
        entries.add(entry);
        if (command != null) {
            sender.onSubmitted();
        }
        scheduler.schedule(
                TIMEOUT_MS, () -> sender.deliverOffShard(incarnation, () -> onTimeout(entry)));
        schedule();
    }

    private void onTimeout(Entry entry) {
        boolean mayHaveBeenSent = entry.equals(entries.peek()) && !unsent;
        if (entries.contains(entry) && !mayHaveBeenSent && random.chance(0.5)) {
            entries.remove(entry);
        }
        entry.reply().complete(null);
    }

    private void schedule() {
        if (!scheduled && !entries.isEmpty()) {
            scheduled = true;
            long retryDelayMs = metadata.retryDelayMs();
            unsent = retryDelayMs > 0;
            scheduler.schedule(random.below(3) + retryDelayMs, this::sendNext);
        }
    }

    private void sendNext() {
        scheduled = false;
        if (!sender.isRunning(incarnation) && (unsent || random.chance(0.5))) {
            entries.clear(); // The process exited before sending them.
            return;
        }
        if (sender.isRunning(incarnation) && sender.isIsolated()) {
            scheduled = true;
            scheduler.schedule(25, this::sendNext);
            return;
        }
        if (sender.isRunning(incarnation) && sender.pausedForMs() > 0) {
            scheduled = true;
            unsent = true;
            scheduler.schedule(Math.min(25, sender.pausedForMs()), this::sendNext);
            return;
        }
        var entry = entries.poll();
        if (entry == null) {
            return; // All entries have timed out.
        }
        var outcome =
                entry.submission() == null ? BARRIER_REACHED : metadata.commit(entry.submission());
        if (!metadata.losesResponse() && !sender.hasHungMetadataDisk()) {
            metadata.deliverResponse(
                    sender, incarnation, random.below(3), () -> entry.reply().complete(outcome));
        }
        schedule();
    }

    private static final Outcome BARRIER_REACHED = new Outcome.Done();

    /// A callback that runs at most once.
    private static final class Reply {
        private @Nullable Consumer<@Nullable Outcome> callback;

        Reply(Consumer<@Nullable Outcome> callback) {
            this.callback = callback;
        }

        void complete(@Nullable Outcome outcome) {
            var pending = callback;
            callback = null;
            if (pending != null) {
                pending.accept(outcome);
            }
        }
    }
}
