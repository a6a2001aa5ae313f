package io.moldau.metadata.link.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand.ChangeLink;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.link.Pairs;
import io.moldau.metadata.machine.MetadataMachine;
import io.moldau.metadata.machine.MetadataState;
import io.moldau.proto.link.CreateLink;
import io.moldau.proto.link.Handover;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.Pair;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.PairChange.Step;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.PairState;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/// Two clusters that run the real decisions of a pair. Their logs are lists of numbers.
///
/// A step is one command, write or copy, and keeps nothing in memory. Each command stays in flight
/// for ever, so it can be lost, repeated or overtaken, as after a crash of its sender.
final class PairModel {
    private static final int FETCH_RECORDS = 4;
    private static final Step STEP = Step.getDefaultInstance();

    final Cluster first = new Cluster(PairRole.PRIMARY);
    final Cluster second = new Cluster(PairRole.STANDBY);
    final List<String> trace = new ArrayList<>();
    int switchovers;
    int failbacks;

    private final Set<Command> inFlight = new LinkedHashSet<>();
    private Command lastSent;
    private final List<Integer> acknowledged = new ArrayList<>();
    private boolean wasForced;

    private record Command(Cluster receiver, PairChange change) {}

    final class Cluster {
        final List<Integer> log = new ArrayList<>();
        final List<Integer> saved = new ArrayList<>();
        private ClusterImage image;
        private int handoverId;

        Cluster(PairRole role) {
            var state = new MetadataState();
            state.apply(Images.node(1, FeatureLevel.NEWEST, null));
            state.apply(new RaiseFeatureLevel("", FeatureLevel.NEWEST));
            var own = PairState.newBuilder().setPairId("id").setRole(role);
            var create = CreateLink.newBuilder().setPair(Pair.newBuilder().setOwn(own));
            state.apply(
                    new ChangeLink(
                            LinkChange.newBuilder().setLink("dr").setCreate(create).build()));
            image = state.image();
        }

        Link link() {
            return image.links().link("dr");
        }

        PairState state() {
            return link().getPair().getOwn();
        }

        boolean is(PairRole role) {
            return Pairs.is(link(), role);
        }

        boolean acceptsWrites() {
            return Pairs.acceptsWrites(link().getPair());
        }

        Cluster peer() {
            return this == first ? second : first;
        }

        /// The cluster restarts from a snapshot after every command.
        private void apply(PairChange change) {
            var command = LinkChange.newBuilder().setLink("dr").setPair(change).build();
            var decision = MetadataMachine.decide(new ChangeLink(command), image);
            var links = Links.of(decision.image().links().toSnapshot());
            image = new ImageEdit(decision.image()).links(links).build();
            if (!(decision.outcome() instanceof Outcome.Rejected)) {
                wasForced |= change.hasBeginPromotion();
                switchovers += change.hasHandOver() ? 1 : 0;
                failbacks += change.hasEndFailback() ? 1 : 0;
                trace.add("%s: %s -> %s".formatted(this, change.getKindCase(), describe()));
            }
        }

        private String describe() {
            return "%s %s %s".formatted(state().getRole(), state().getEpoch(), log);
        }

        @Override
        public String toString() {
            return this == first ? "first" : "second";
        }
    }

    /// What the operator, a client, a controller or the network can do.
    enum Action {
        WRITE,
        COPY,
        ANNOUNCE,
        EXCHANGE,
        BEGIN_SWITCHOVER,
        CANCEL_HANDOVER,
        CONTINUE,
        REDELIVER,
        FORCE
    }

    void step(Action action, Random random) {
        var cluster = random.nextBoolean() ? first : second;
        lastSent = null;
        switch (action) {
            case WRITE -> write(cluster);
            case COPY -> copy(cluster);
            case ANNOUNCE ->
                    send(
                            cluster,
                            cluster.peer(),
                            PairChange.newBuilder().setObserve(cluster.state()));
            case EXCHANGE -> {
                exchange(cluster);
                assertThat(first.acceptsWrites() && second.acceptsWrites())
                        .as("two primaries")
                        .isFalse();
            }
            case BEGIN_SWITCHOVER -> beginSwitchover(cluster);
            case CANCEL_HANDOVER -> cancelHandover(cluster);
            case CONTINUE -> continueOperation(cluster);
            case REDELIVER ->
                    inFlight.stream()
                            .filter(_ -> random.nextInt(3) == 0)
                            .toList()
                            .forEach(PairModel::deliver);
            case FORCE -> send(cluster, cluster, PairChange.newBuilder().setBeginPromotion(STEP));
        }
        if (lastSent != null && random.nextBoolean()) {
            deliver(lastSent);
        }
    }

    private void write(Cluster cluster) {
        if (cluster.acceptsWrites()) {
            cluster.log.add(acknowledged.size());
            acknowledged.add(acknowledged.size());
        }
    }

    /// A fetch does not depend on the role of the cluster that serves it.
    private static void copy(Cluster cluster) {
        var source = cluster.peer().log;
        if (Pairs.mayCopy(cluster.link()) && source.size() > cluster.log.size()) {
            int from = cluster.log.size();
            cluster.log.addAll(source.subList(from, Math.min(from + FETCH_RECORDS, source.size())));
        }
    }

    private void beginSwitchover(Cluster standby) {
        if (Pairs.mayCopy(standby.link())) {
            var handover = Handover.newBuilder().setId(++standby.handoverId);
            send(standby, standby.peer(), PairChange.newBuilder().setBeginHandover(handover));
        }
    }

    private void cancelHandover(Cluster primary) {
        int id = primary.link().getPair().getHandover().getId();
        send(primary, primary, PairChange.newBuilder().setCancelHandover(id));
    }

    private void continueOperation(Cluster cluster) {
        var change = PairChange.newBuilder();
        switch (cluster.state().getRole()) {
            case PRIMARY -> {
                int id = cluster.link().getPair().getHandover().getId();
                send(cluster, cluster, change.setFreeze(id));
            }
            case STANDBY -> {
                var handover = cluster.peer().link().getPair().getHandover();
                if (handover.getFrozen() && cluster.log.size() == cluster.peer().log.size()) {
                    send(cluster, cluster.peer(), change.setHandOver(handover.getId()));
                }
            }
            case PROMOTING -> {
                // The return to the last cut.
                truncate(cluster, Math.max(0, cluster.log.size() - 1));
                send(cluster, cluster, change.setEndPromotion(STEP));
            }
            case FENCED -> send(cluster, cluster, change.setBeginFailback(STEP));
            case REJOINING -> continueFailback(cluster);
            case UNRECOGNIZED -> throw new AssertionError();
        }
    }

    private void continueFailback(Cluster cluster) {
        var primary = cluster.peer();
        if (primary.is(PairRole.PRIMARY)
                && primary.state().getEpoch() == cluster.state().getEpoch()) {
            truncate(cluster, commonLength());
            send(cluster, cluster, PairChange.newBuilder().setEndFailback(STEP));
        }
    }

    private static void truncate(Cluster cluster, int length) {
        var removed = cluster.log.subList(length, cluster.log.size());
        cluster.saved.addAll(removed);
        removed.clear();
    }

    private int commonLength() {
        int length = 0;
        while (length < Math.min(first.log.size(), second.log.size())
                && first.log.get(length).equals(second.log.get(length))) {
            length++;
        }
        return length;
    }

    private void send(Cluster sender, Cluster receiver, PairChange.Builder change) {
        lastSent = new Command(receiver, change.setEpoch(sender.state().getEpoch()).build());
        inFlight.add(lastSent);
    }

    private static void deliver(Command command) {
        command.receiver().apply(command.change());
    }

    /// One request and its response.
    private static void exchange(Cluster caller) {
        caller.peer().apply(PairChange.newBuilder().setObserve(caller.state()).build());
        caller.apply(PairChange.newBuilder().setObserve(caller.peer().state()).build());
    }

    void checkSafety() {
        for (int record : acknowledged) {
            assertThat(List.of(first.log, first.saved, second.log, second.saved))
                    .as("the places of record %s", record)
                    .anyMatch(records -> records.contains(record));
        }
        for (var cluster : List.of(first, second)) {
            if (!wasForced && cluster.acceptsWrites()) {
                assertThat(cluster.peer().acceptsWrites()).as("two primaries").isFalse();
                assertThat(cluster.log).as("the primary's log").isEqualTo(acknowledged);
            }
            if (Pairs.mayCopy(cluster.link())
                    && cluster.state().getEpoch() == cluster.peer().state().getEpoch()) {
                assertThat(commonLength())
                        .as("the standby's common records")
                        .isEqualTo(cluster.log.size());
            }
        }
    }

    /// Lets the controllers work without faults. The operator only runs `link failback`.
    void recover() {
        for (int round = 0; round < 5; round++) {
            for (var cluster : List.of(first, second)) {
                exchange(cluster);
                lastSent = null;
                if (cluster.is(PairRole.PRIMARY)) {
                    cancelHandover(cluster);
                } else {
                    continueOperation(cluster);
                }
                Stream.ofNullable(lastSent).forEach(PairModel::deliver);
                acknowledged.forEach(_ -> copy(cluster));
            }
        }
    }
}
