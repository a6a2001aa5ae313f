package io.moldau.chaos.sim.controller;

import io.moldau.broker.replica.ReplicationQuotas;
import io.moldau.chaos.sim.metadata.SimMetadataQuorum;
import io.moldau.chaos.sim.network.SimNetwork;
import io.moldau.chaos.sim.world.EventScheduler;
import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimContext;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.metadata.BalancerCommand.MoveReplicas;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.ChangeBalancer;
import io.moldau.metadata.Role;
import io.moldau.metadata.SubmittedCommand;
import io.moldau.metadata.balancer.BalancerStatus;
import io.moldau.quorum.balancer.BalancerCore;
import io.moldau.quorum.balancer.BalancerEffect;
import io.moldau.quorum.balancer.BalancerEvent;
import io.moldau.quorum.balancer.BalancerSettings;
import io.moldau.quorum.balancer.plan.Thresholds;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Runs the production [BalancerCore] for one period of a node's quorum leadership.
public final class SimBalancer {
    private static final long LOAD_TIMEOUT_MS = 300;

    private final EventScheduler scheduler;
    private final SimNetwork network;
    private final SimMetadataQuorum metadata;
    private final List<ControlledNode> nodes;
    private final ControlledNode host;
    private final Role role;
    private final long incarnation;
    private final BalancerSettings settings;
    private final BalancerCore core;
    private final MutationHooks hooks;
    private final DiskLimitChecker diskLimit;
    private ClusterImage image = ClusterImage.empty();
    private boolean isDeposed;

    SimBalancer(
            SimContext context,
            SimNetwork network,
            SimMetadataQuorum metadata,
            List<ControlledNode> nodes,
            ControlledNode host,
            Role role) {
        this.role = role;
        this.scheduler = context.scheduler();
        this.network = network;
        this.metadata = metadata;
        this.nodes = nodes;
        this.host = host;
        this.incarnation = host.incarnation();
        this.settings = settingsOf(context.scenario());
        this.core = new BalancerCore(settings);
        this.hooks = context.hooks();
        this.diskLimit = new DiskLimitChecker(settings.thresholds().diskLimitPercent());
    }

    /// Draws settings whose periods and sizes are on the scale of a simulation.
    public static BalancerSettings settingsOf(Scenario scenario) {
        var random = new SimRandom(scenario.seed(), 96);
        return new BalancerSettings(
                Optional.of(random.chance(0.9)),
                random.chance(0.9),
                random.between(100, 1200),
                random.between(100, 400),
                1 + random.below(2),
                random.between(5_000, 200_000),
                new Thresholds(10, random.between(0, 4_000), 85));
    }

    /// Returns the quotas that throttle the moves of a scenario with the balancer.
    public static ReplicationQuotas quotasOf(Scenario scenario) {
        long rate = scenario.hasBalancer() ? settingsOf(scenario).bytesPerSecond() : Long.MAX_VALUE;
        return new ReplicationQuotas(
                _ -> Map.of(), () -> Long.MAX_VALUE, () -> Long.MAX_VALUE, () -> rate);
    }

    void tick() {
        image = host.image();
        diskLimit.onTick(image);
        var used =
                new BalancerSettings(
                        settings.enable(),
                        settings.movesLeaders(),
                        settings.restoreAfterMs(),
                        settings.intervalMs(),
                        settings.movesPerNode(),
                        settings.bytesPerSecond(),
                        hooks.balancerThresholds(settings.thresholds(), image));
        step(new BalancerEvent.Tick(image, used));
    }

    void depose() {
        isDeposed = true;
    }

    public BalancerStatus status() {
        return core.describe(false, host.nowMs());
    }

    private void step(BalancerEvent event) {
        if (event instanceof BalancerEvent.LoadReported(int nodeId, var load)) {
            diskLimit.onReported(nodeId, load);
        }
        if (!isDeposed) {
            core.step(event, host.nowMs()).forEach(this::perform);
        }
    }

    private void perform(BalancerEffect effect) {
        switch (effect) {
            case BalancerEffect.RequestLoad(int nodeId) -> requestLoad(nodes.get(nodeId - 1));
            case BalancerEffect.Submit(var command) -> {
                if (command instanceof ChangeBalancer(MoveReplicas(var moves))) {
                    diskLimit.onSubmitted(moves, image);
                }
                metadata.submit(
                        host,
                        SubmittedCommand.at(image, role, command),
                        _ -> step(new BalancerEvent.CommandCompleted()));
            }
        }
    }

    private void requestLoad(ControlledNode node) {
        boolean responds =
                node.isAlive()
                        && node.pausedForMs() == 0
                        && !node.isIsolated()
                        && !network.isCut(host, node)
                        && !network.isCut(node, host);
        var event = new BalancerEvent.LoadReported(node.id(), responds ? node.load() : null);
        scheduler.schedule(
                responds ? network.delayMs() : LOAD_TIMEOUT_MS,
                () -> host.deliverOffShard(incarnation, () -> step(event)));
    }
}
