package io.moldau.chaos.sim.metadata;

import io.moldau.chaos.sim.world.EventScheduler;
import io.moldau.chaos.sim.world.FaultCounts;
import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimContext;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ChangeConsumerGroup;
import io.moldau.metadata.MetadataCommand.ChangeStreamsGroup;
import io.moldau.metadata.MetadataCommand.CommitBlock;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.DeleteOffsets;
import io.moldau.metadata.MetadataCommand.SaveGroup;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import io.moldau.metadata.SubmittedCommand;
import io.moldau.metadata.decision.Decision;
import io.moldau.metadata.machine.MetadataMachine;
import io.moldau.metadata.machine.RoleFence;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Simulates the metadata quorum. Commands have a total order and are applied as in production, but
/// commands and responses may be lost, and a command may be duplicated.
public final class SimMetadataQuorum {
    private static final long TIMEOUT_MS = 400;

    private final EventScheduler scheduler;
    private final FaultCounts faultCounts;
    private final SimRandom random;
    private final Scenario scenario;
    private final MutationHooks hooks;
    private final List<ClusterImage> images = new ArrayList<>();
    private final List<MetadataCommand> commands = new ArrayList<>();
    private final List<Long> commitTimesMs = new ArrayList<>();

    /// For each index, the latest index at or before it whose command affects replicas.
    private final List<Integer> replicaChanges = new ArrayList<>();

    private final List<MetadataFollower> followers = new ArrayList<>();
    private BiConsumer<ClusterImage, MetadataCommand> imageChecker = (_, _) -> {};
    private final List<CommandListener> listeners = new ArrayList<>();
    private final List<SubmissionListener> submissionListeners = new ArrayList<>();
    private boolean healed;
    private long term;

    /// Receives every committed command, whether it was accepted or rejected.
    public interface CommandListener {
        /// @param before the image to which the command was applied
        void onCommandCommitted(MetadataCommand command, Outcome outcome, ClusterImage before);
    }

    /// A command of a node.
    ///
    /// @param image the metadata that the node had applied when it submitted the command
    public record Submission(SubmittedCommand submitted, int nodeId, ClusterImage image) {
        static Submission of(MetadataFollower sender, SubmittedCommand command) {
            return new Submission(command, sender.id(), sender.image());
        }
    }

    /// Like [CommandListener], for the commands of nodes.
    public interface SubmissionListener {
        void onCommitted(Submission submission, Outcome outcome, ClusterImage before);
    }

    public SimMetadataQuorum(SimContext context, ClusterImage initialImage) {
        scheduler = context.scheduler();
        faultCounts = context.faultCounts();
        scenario = context.scenario();
        hooks = context.hooks();
        random = new SimRandom(scenario.seed(), 3);
        images.add(initialImage.at(0));
        replicaChanges.add(0);
    }

    /// Adds a node that receives all later metadata updates.
    public void addFollower(MetadataFollower follower) {
        followers.add(follower);
    }

    /// @param checker receives each new image that affects replicas, with its command, before any
    ///   node does
    public void setImageChecker(BiConsumer<ClusterImage, MetadataCommand> checker) {
        imageChecker = checker;
    }

    public void listen(CommandListener listener) {
        listeners.add(listener);
    }

    public void listenToSubmissions(SubmissionListener listener) {
        submissionListeners.add(listener);
    }

    public ClusterImage latestImage() {
        return images.getLast();
    }

    public int latestIndex() {
        return images.size() - 1;
    }

    public ClusterImage image(int index) {
        return images.get(index);
    }

    /// Returns the command at `index`. The first command has index 1.
    public MetadataCommand command(int index) {
        return commands.get(index - 1);
    }

    /// Returns how long ago the command after `index` was committed, or 0 if there is none.
    public long waitingMs(int index) {
        return index < latestIndex() ? scheduler.nowMs() - commitTimesMs.get(index) : 0;
    }

    /// Returns whether a command after `before`, up to and including `index`, affects replicas.
    public boolean affectsReplicas(int before, int index) {
        return replicaChanges.get(index) > before;
    }

    /// Returns the role of a controller that has just been elected.
    public Role.Controller startTerm() {
        return new Role.Controller(++term);
    }

    public void heal() {
        healed = true;
    }

    /// Returns the additional delay of a command that is lost and resent, or 0 if it is not lost.
    long retryDelayMs() {
        return shouldInject(SimFault.COMMAND_LOSS, 0.1) ? random.between(20, 900) : 0;
    }

    boolean losesResponse() {
        return shouldInject(SimFault.COMMAND_LOSS, 0.05);
    }

    private boolean shouldInject(SimFault fault, double probability) {
        boolean injected = !healed && scenario.has(fault) && random.chance(probability);
        if (injected) {
            faultCounts.increment(fault);
        }
        return injected;
    }

    /// @param sender receives the response only after it has applied the command
    /// @param reply receives null if the outcome of the command is unknown
    public void submit(
            MetadataFollower sender, SubmittedCommand command, Consumer<@Nullable Outcome> reply) {
        long incarnation = sender.incarnation();
        if (shouldInject(SimFault.COMMAND_LOSS, 0.15) || sender.isIsolated()) {
            timeOut(sender, incarnation, reply);
            return;
        }
        var submission = Submission.of(sender, command);
        sender.onSubmitted();
        Runnable send = () -> respond(sender, incarnation, commit(submission), reply);
        if (sender.pausedForMs() > 0) {
            sender.deliverOffShard(incarnation, send);
            return;
        }
        scheduler.schedule(random.below(3), send);
        if (shouldInject(SimFault.COMMAND_DUPLICATE, 0.25)) {
            scheduler.schedule(random.between(1, 1500), () -> commit(submission));
        }
    }

    /// Submits a command from outside the nodes, such as an admin request. It is never lost, and
    /// has no response.
    public void submit(MetadataCommand command) {
        scheduler.schedule(random.below(3), () -> commit(command));
    }

    /// Commits the commands consecutively, or none of them if any would be rejected.
    public void commitAllOrNone(List<MetadataCommand> commands) {
        var image = latestImage();
        for (var command : commands) {
            var decision = MetadataMachine.decide(command, image);
            if (!(decision.outcome() instanceof Outcome.Accepted)) {
                return;
            }
            image = decision.image();
        }
        commands.forEach(this::commit);
    }

    private void respond(
            MetadataFollower sender, long incarnation, Outcome outcome, Consumer<Outcome> reply) {
        if (shouldInject(SimFault.COMMAND_LOSS, 0.15) || sender.hasHungMetadataDisk()) {
            timeOut(sender, incarnation, reply);
            return;
        }
        deliverResponse(sender, incarnation, random.below(3), () -> reply.accept(outcome));
    }

    /// Runs `reply` after a delay, once the sender has applied all that is committed now.
    void deliverResponse(MetadataFollower sender, long incarnation, long delayMs, Runnable reply) {
        int index = latestIndex();
        Runnable onArrival =
                () -> {
                    sender.apply(index);
                    reply.run();
                };
        scheduler.schedule(delayMs, () -> whenApplying(sender, incarnation, onArrival));
    }

    /// Runs the action as soon as a pause no longer keeps the node from applying metadata.
    private void whenApplying(MetadataFollower node, long incarnation, Runnable action) {
        if (!node.isRunning(incarnation)) {
            return;
        }
        if (node.staleForMs() > 0) {
            scheduler.schedule(node.staleForMs(), () -> whenApplying(node, incarnation, action));
        } else {
            action.run();
        }
    }

    private void timeOut(
            MetadataFollower sender, long incarnation, Consumer<@Nullable Outcome> reply) {
        scheduler.schedule(
                TIMEOUT_MS, () -> sender.deliverOffShard(incarnation, () -> reply.accept(null)));
    }

    /// Commits a command from outside the nodes, which needs no role.
    public Outcome commit(MetadataCommand command) {
        return commit(command, MetadataMachine.decide(command, latestImage()));
    }

    Outcome commit(Submission submission) {
        var before = latestImage();
        var submitted = submission.submitted();
        var rejection =
                hooks.checksRole(submitted) ? RoleFence.check(submitted, before, term) : null;
        var outcome =
                rejection == null
                        ? commit(submitted.command())
                        : commit(submitted.command(), new Decision(before, rejection));
        submissionListeners.forEach(listener -> listener.onCommitted(submission, outcome, before));
        return outcome;
    }

    private Outcome commit(MetadataCommand command, Decision decision) {
        var before = latestImage();
        scheduler.recordEvent(
                1,
                images.size(),
                command.getClass().getSimpleName().hashCode(),
                0,
                () -> "committed %s: %s".formatted(command, decision.outcome()));
        boolean affectsOnlyGroups =
                decision.outcome() instanceof Outcome.Accepted
                        && isGroupCommand(command)
                        && decision.image().transactions().equals(before.transactions());
        if (affectsOnlyGroups || decision.image().differsFrom(before)) {
            commands.add(command);
            commitTimesMs.add(scheduler.nowMs());
            images.add(decision.image().at(images.size()));
            replicaChanges.add(affectsOnlyGroups ? replicaChanges.getLast() : latestIndex());
            if (!affectsOnlyGroups) {
                imageChecker.accept(latestImage(), command);
            }
            replicate(latestIndex());
        }
        listeners.forEach(
                listener -> listener.onCommandCommitted(command, decision.outcome(), before));
        return decision.outcome();
    }

    private static boolean isGroupCommand(MetadataCommand command) {
        return command instanceof CommitOffsets
                || command instanceof CommitBlock
                || command instanceof SaveGroup
                || command instanceof ChangeConsumerGroup
                || command instanceof ChangeStreamsGroup
                || command instanceof MetadataCommand.ShareCommand
                || command instanceof MetadataCommand.ExpireOffsets
                || command instanceof DeleteOffsets
                || command instanceof DeleteGroup;
    }

    private void replicate(int index) {
        for (var node : followers) {
            long incarnation = node.incarnation();
            scheduler.schedule(lagMs(node), () -> applyOn(node, incarnation, index));
        }
    }

    private long lagMs(MetadataFollower node) {
        boolean late = shouldInject(SimFault.LAG, node.lagProbability());
        return late ? random.between(5, 900) : random.below(5);
    }

    private void applyOn(MetadataFollower node, long incarnation, int index) {
        if (node.isIsolated() || node.hasHungMetadataDisk()) {
            scheduler.schedule(25, () -> applyOn(node, incarnation, index));
            return;
        }
        whenApplying(node, incarnation, () -> node.apply(index));
    }
}
