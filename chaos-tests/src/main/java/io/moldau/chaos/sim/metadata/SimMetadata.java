package io.moldau.chaos.sim.metadata;

import io.moldau.chaos.sim.world.Fault;
import io.moldau.chaos.sim.world.Luck;
import io.moldau.chaos.sim.world.Mix;
import io.moldau.chaos.sim.world.Strikes;
import io.moldau.chaos.sim.world.Timeline;
import io.moldau.chaos.sim.world.World;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ChangeConsumerGroup;
import io.moldau.metadata.MetadataCommand.CommitBlock;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.DeleteOffsets;
import io.moldau.metadata.MetadataCommand.SaveGroup;
import io.moldau.metadata.MetadataMachine;
import io.moldau.metadata.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Simulates the metadata quorum. Commands have a total order and are applied as in production, but
/// commands and responses may be lost, and a command may be duplicated.
public final class SimMetadata {
    private static final long TIMEOUT_MS = 400;

    private final Timeline timeline;
    private final Strikes strikes;
    private final Luck luck;
    private final Mix mix;
    private final List<ClusterImage> images = new ArrayList<>();
    private final List<MetadataCommand> commands = new ArrayList<>();

    /// For each index, the latest index at or before it whose command affects replicas.
    private final List<Integer> replicaChanges = new ArrayList<>();

    private final List<Member> members = new ArrayList<>();
    private BiConsumer<ClusterImage, MetadataCommand> judge = (_, _) -> {};
    private final List<DecisionListener> listeners = new ArrayList<>();
    private boolean healed;

    /// Receives every committed command, whether it was accepted or rejected.
    public interface DecisionListener {
        /// @param before the image to which the command was applied
        void onDecided(MetadataCommand command, Outcome outcome, ClusterImage before);
    }

    public SimMetadata(World world, ClusterImage first) {
        timeline = world.timeline();
        strikes = world.strikes();
        mix = world.mix();
        luck = new Luck(mix.seed(), 3);
        images.add(first.at(0));
        replicaChanges.add(0);
    }

    /// Adds a node that receives all later metadata updates.
    public void join(Member member) {
        members.add(member);
    }

    /// @param imageJudge receives each new image that affects replicas, with its command, before
    ///     any node does
    public void judgedBy(BiConsumer<ClusterImage, MetadataCommand> imageJudge) {
        judge = imageJudge;
    }

    public void listen(DecisionListener decisionListener) {
        listeners.add(decisionListener);
    }

    public ClusterImage newest() {
        return images.getLast();
    }

    public int newestIndex() {
        return images.size() - 1;
    }

    public ClusterImage image(int index) {
        return images.get(index);
    }

    /// Returns the command at `index`. The first command has index 1.
    public MetadataCommand command(int index) {
        return commands.get(index - 1);
    }

    /// Returns whether a command after `before`, up to and including `index`, affects replicas.
    public boolean concernsReplicas(int before, int index) {
        return replicaChanges.get(index) > before;
    }

    public void heal() {
        healed = true;
    }

    /// Returns the additional delay of a command that is lost and resent, or 0 if it is not lost.
    long detourMs() {
        return strikes(Fault.COMMAND_LOSS, 0.1) ? luck.between(20, 900) : 0;
    }

    boolean losesAnswer() {
        return strikes(Fault.COMMAND_LOSS, 0.05);
    }

    private boolean strikes(Fault fault, double probability) {
        boolean hit = !healed && mix.has(fault) && luck.chance(probability);
        if (hit) {
            strikes.count(fault);
        }
        return hit;
    }

    /// @param sender receives the response only after it has applied the command
    /// @param reply receives null if the outcome of the command is unknown
    public void submit(Member sender, MetadataCommand command, Consumer<@Nullable Outcome> reply) {
        long life = sender.life();
        if (strikes(Fault.COMMAND_LOSS, 0.15) || sender.isIsolated()) {
            timeline.in(TIMEOUT_MS, () -> sender.deliver(life, () -> reply.accept(null)));
            return;
        }
        timeline.in(
                luck.below(3),
                () -> {
                    var outcome = decide(command);
                    int index = newestIndex();
                    answer(sender, life, index, outcome, reply);
                });
        if (strikes(Fault.COMMAND_AGAIN, 0.25)) {
            timeline.in(luck.between(1, 1500), () -> decide(command));
        }
    }

    /// Submits a command from outside the nodes, such as an admin request. It is never lost, and
    /// has no response.
    public void submit(MetadataCommand command) {
        timeline.in(luck.below(3), () -> decide(command));
    }

    /// Commits the commands consecutively, or none of them if any would be rejected.
    public void decideNow(List<MetadataCommand> commands) {
        var image = newest();
        for (var command : commands) {
            var decision = MetadataMachine.decide(command, image);
            if (!(decision.outcome() instanceof Outcome.Accepted)) {
                return;
            }
            image = decision.image();
        }
        commands.forEach(this::decide);
    }

    private void answer(
            Member sender, long life, int index, Outcome outcome, Consumer<Outcome> reply) {
        if (strikes(Fault.COMMAND_LOSS, 0.15)) {
            timeline.in(TIMEOUT_MS, () -> sender.deliver(life, () -> reply.accept(null)));
            return;
        }
        timeline.in(
                luck.below(3),
                () ->
                        sender.deliver(
                                life,
                                () -> {
                                    sender.apply(index);
                                    reply.accept(outcome);
                                }));
    }

    public Outcome decide(MetadataCommand command) {
        var before = newest();
        var decision = MetadataMachine.decide(command, before);
        timeline.note(
                1,
                images.size(),
                command.getClass().getSimpleName().hashCode(),
                0,
                () -> "committed %s: %s".formatted(command, decision.outcome()));
        boolean isOfGroups =
                decision.outcome() instanceof Outcome.Accepted
                        && isOfGroups(command)
                        && decision.image().transactions().equals(before.transactions());
        if (isOfGroups || decision.image().differsFrom(before)) {
            commands.add(command);
            images.add(decision.image().at(images.size()));
            replicaChanges.add(isOfGroups ? replicaChanges.getLast() : newestIndex());
            if (!isOfGroups) {
                judge.accept(newest(), command);
            }
            spread(newestIndex());
        }
        listeners.forEach(listener -> listener.onDecided(command, decision.outcome(), before));
        return decision.outcome();
    }

    private static boolean isOfGroups(MetadataCommand command) {
        return command instanceof CommitOffsets
                || command instanceof CommitBlock
                || command instanceof SaveGroup
                || command instanceof ChangeConsumerGroup
                || command instanceof DeleteOffsets
                || command instanceof DeleteGroup;
    }

    private void spread(int index) {
        for (var node : members) {
            long life = node.life();
            timeline.in(lagMs(node), () -> learn(node, life, index));
        }
    }

    private long lagMs(Member node) {
        boolean late = strikes(Fault.LAG, node.lateness());
        return late ? luck.between(5, 900) : luck.below(5);
    }

    private void learn(Member node, long life, int index) {
        if (node.isIsolated()) {
            timeline.in(25, () -> learn(node, life, index));
            return;
        }
        node.deliver(life, () -> node.apply(index));
    }
}
