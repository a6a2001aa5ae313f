package io.moldau.chaos.sim.metadata;

import io.moldau.chaos.sim.world.Luck;
import io.moldau.chaos.sim.world.Timeline;
import io.moldau.chaos.sim.world.World;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.Outcome;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Submits the commands of one node incarnation with the guarantees of the production submitter:
/// they are committed at most once and in submission order, even if messages are lost. After a
/// timeout, the outcome is unknown. The command may still commit, before all later commands, or be
/// dropped if it has not been sent yet.
public final class CommandQueue {
    private static final long PATIENCE_MS = 400;

    /// @param command null for a read barrier
    private record Entry(@Nullable MetadataCommand command, Reply reply) {}

    private final Member sender;
    private final long life;
    private final SimMetadata metadata;
    private final Timeline timeline;
    private final Luck luck;
    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private boolean scheduled;
    private boolean unsent;

    public CommandQueue(Member sender, SimMetadata metadata, World world) {
        this.sender = sender;
        this.life = sender.life();
        this.metadata = metadata;
        this.timeline = world.timeline();
        luck = new Luck(world.mix().seed(), 20_000 + sender.id() * 1_000L + life);
    }

    /// @param onReply receives null if the outcome of the command is unknown
    public void submit(@Nullable MetadataCommand command, Consumer<@Nullable Outcome> onReply) {
        var reply = new Reply(onReply);
        var entry = new Entry(command, reply);
        entries.add(entry);
        timeline.in(PATIENCE_MS, () -> sender.deliver(life, () -> giveUp(entry)));
        schedule();
    }

    private void giveUp(Entry entry) {
        boolean mayHaveLeft = entry.equals(entries.peek()) && !unsent;
        if (entries.contains(entry) && !mayHaveLeft && luck.chance(0.5)) {
            entries.remove(entry);
        }
        entry.reply().give(null);
    }

    private void schedule() {
        if (!scheduled && !entries.isEmpty()) {
            scheduled = true;
            long detourMs = metadata.detourMs();
            unsent = detourMs > 0;
            timeline.in(luck.below(3) + detourMs, this::pump);
        }
    }

    private void pump() {
        scheduled = false;
        if (!sender.lives(life) && (unsent || luck.chance(0.5))) {
            entries.clear(); // The process exited before sending them.
            return;
        }
        if (sender.lives(life) && sender.isIsolated()) {
            scheduled = true;
            timeline.in(25, this::pump);
            return;
        }
        var entry = entries.poll();
        if (entry == null) {
            return; // All entries have timed out.
        }
        var outcome = entry.command() == null ? SEEN : metadata.decide(entry.command());
        int index = metadata.newestIndex();
        if (!metadata.losesAnswer()) {
            timeline.in(
                    luck.below(3),
                    () ->
                            sender.deliver(
                                    life,
                                    () -> {
                                        sender.apply(index);
                                        entry.reply().give(outcome);
                                    }));
        }
        schedule();
    }

    private static final Outcome SEEN = new Outcome.Done();

    /// A callback that runs at most once.
    private static final class Reply {
        private @Nullable Consumer<@Nullable Outcome> waiting;

        Reply(Consumer<@Nullable Outcome> waiting) {
            this.waiting = waiting;
        }

        void give(@Nullable Outcome outcome) {
            var told = waiting;
            waiting = null;
            if (told != null) {
                told.accept(outcome);
            }
        }
    }
}
