package io.moldau.chaos.sim;

import com.google.errorprone.annotations.Immutable;
import io.moldau.broker.group.consumer.Heartbeat;
import io.moldau.chaos.sim.world.Rules;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ConsumerGroupImage;
import io.moldau.metadata.ConsumerGroupImage.Member;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ChangeConsumerGroup;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataMachine;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Bugs injected around the coordinator of consumer groups (KIP-848). The simulator must detect
/// each of them.
enum ConsumerMutant implements Rules {
    /// Treats a partition as revoked before its owner has confirmed the revocation.
    GIVES_AWAY_WHAT_IS_STILL_READ(store -> store) {
        @Override
        public Heartbeat report(Heartbeat report) {
            return report.memberEpoch() > 0 ? owningNothing(report) : report;
        }
    },
    /// Sends an assignment to a member before it is durable.
    TELLS_BEFORE_IT_IS_SAVED(store -> new HastyStore(store, ChangeConsumerGroup.class)),
    /// A deposed coordinator keeps changing the group.
    IS_NOT_FENCED(Unfenced::new),
    /// Treats every commit as coming from a current member in its current epoch.
    ACCEPTS_COMMITS_OF_FENCED_MEMBERS(store -> store) {
        @Override
        public Committer committer(String memberId, int epoch, ConsumerGroupImage saved) {
            if (saved == null || saved.members().isEmpty()) {
                return new Committer(memberId, epoch);
            }
            var member = saved.members().values().iterator().next();
            return new Committer(member.memberId(), member.epoch());
        }
    },
    /// Does not load the members that joined through another coordinator.
    FORGETS_MEMBERS_AT_A_TAKEOVER(OwnGroups::new),
    /// Loads an outdated group epoch after a failover.
    LOSES_EPOCHS_AT_A_TAKEOVER(OlderEpochs::new),
    /// Persists the members without their assignments.
    FORGETS_OWNERS_AT_A_TAKEOVER(NoPartitions::new),
    /// Omits one member from every fifth save.
    FORGETS_A_MEMBER(Forgetful::new),
    /// Keeps members that have left or were fenced in the metadata.
    KEEPS_THOSE_WHO_ARE_GONE(NoFarewell::new),
    /// Reports every fifth save as successful without submitting it.
    LOSES_A_SAVE(Careless::new),
    /// Resubmits the previous save after the current one.
    REPEATS_AN_OLD_SAVE(Repeating::new);

    /// Wraps the metadata store that the coordinator uses.
    @Immutable
    private interface Change {
        MetadataStore of(MetadataStore store);
    }

    private final Change change;

    ConsumerMutant(Change wrapper) { this.change = wrapper; }

    @Override
    public MetadataStore groupStore(MetadataStore store) {
        return change.of(store);
    }

    private static Heartbeat owningNothing(Heartbeat report) {
        return new Heartbeat(
                report.memberId(),
                report.memberEpoch(),
                report.instanceId(),
                report.rackId(),
                report.rebalanceTimeoutMs(),
                report.topics(),
                report.topicRegex(),
                report.assignor(),
                Optional.of(Set.of()),
                report.clientId(),
                report.clientHost());
    }

    private static final class Unfenced extends ChangedStore {
        Unfenced(MetadataStore store) {
            super(store);
        }

        @Override
        public CompletableFuture<Outcome> submit(MetadataCommand command) {
            return store.submit(
                    command instanceof ChangeConsumerGroup change
                            ? new ChangeConsumerGroup(
                                    change.group(),
                                    change.epoch(),
                                    change.stateTimestampMs(),
                                    change.changed(),
                                    change.removed(),
                                    change.isWhole(),
                                    MetadataCommand.ANY_COORDINATOR)
                            : command);
        }
    }

    private static final class OwnGroups extends ChangedStore {
        private final Set<String> saved = new HashSet<>();

        OwnGroups(MetadataStore store) {
            super(store);
        }

        @Override
        public CompletableFuture<Outcome> submit(MetadataCommand command) {
            if (command instanceof ChangeConsumerGroup change) {
                saved.add(change.group());
            }
            return store.submit(command);
        }

        @Override
        public ClusterImage image() {
            var image = store.image();
            for (var group : List.copyOf(image.consumerGroups().keySet())) {
                if (!saved.contains(group)) {
                    var forget = new DeleteGroup(group, MetadataCommand.ANY_COORDINATOR);
                    image = MetadataMachine.decide(forget, image).image();
                }
            }
            return image;
        }
    }

    private static final class OlderEpochs extends ChangedStore {
        OlderEpochs(MetadataStore store) {
            super(store);
        }

        @Override
        public ClusterImage image() {
            var image = store.image();
            for (var group : List.copyOf(image.consumerGroups().values())) {
                var older =
                        new ChangeConsumerGroup(
                                group.groupId(),
                                Math.max(0, group.epoch() - 2),
                                group.stateTimestampMs(),
                                List.of(),
                                List.of(),
                                false,
                                MetadataCommand.ANY_COORDINATOR);
                image = MetadataMachine.decide(older, image).image();
            }
            return image;
        }
    }

    /// A store that modifies each save before submitting it.
    private abstract static class ChangedSaves extends ChangedStore {
        private int saves;

        ChangedSaves(MetadataStore store) {
            super(store);
        }

        /// @param number the number of the save, starting at 1
        abstract List<Member> changed(List<Member> members, int number);

        List<String> removed(List<String> ids) {
            return ids;
        }

        @Override
        public CompletableFuture<Outcome> submit(MetadataCommand command) {
            return store.submit(
                    command instanceof ChangeConsumerGroup change
                            ? new ChangeConsumerGroup(
                                    change.group(),
                                    change.epoch(),
                                    change.stateTimestampMs(),
                                    changed(change.changed(), ++saves),
                                    removed(change.removed()),
                                    change.isWhole(),
                                    change.coordinatorEpoch())
                            : command);
        }
    }

    private static final class NoPartitions extends ChangedSaves {
        NoPartitions(MetadataStore store) {
            super(store);
        }

        @Override
        List<Member> changed(List<Member> members, int number) {
            return members.stream().map(NoPartitions::owningNothing).toList();
        }

        private static Member owningNothing(Member member) {
            return new Member(
                    member.memberId(),
                    member.instanceId(),
                    member.rackId(),
                    member.clientId(),
                    member.clientHost(),
                    member.rebalanceTimeoutMs(),
                    member.topics(),
                    member.topicRegex(),
                    member.assignor(),
                    member.epoch(),
                    member.previousEpoch(),
                    Set.of(),
                    member.classic(),
                    Map.of());
        }
    }

    private static final class Forgetful extends ChangedSaves {
        Forgetful(MetadataStore store) {
            super(store);
        }

        @Override
        List<Member> changed(List<Member> members, int number) {
            return number % 5 == 0 && !members.isEmpty()
                    ? members.subList(1, members.size())
                    : members;
        }
    }

    private static final class NoFarewell extends ChangedSaves {
        NoFarewell(MetadataStore store) {
            super(store);
        }

        @Override
        List<Member> changed(List<Member> members, int number) {
            return members;
        }

        @Override
        List<String> removed(List<String> ids) {
            return List.of();
        }
    }

    private static final class Careless extends ChangedStore {
        private int saves;

        Careless(MetadataStore store) {
            super(store);
        }

        @Override
        public CompletableFuture<Outcome> submit(MetadataCommand command) {
            return command instanceof ChangeConsumerGroup && ++saves % 5 == 0
                    ? CompletableFuture.completedFuture(new Outcome.OffsetsCommitted(List.of()))
                    : store.submit(command);
        }
    }

    private static final class Repeating extends ChangedStore {
        private @Nullable ChangeConsumerGroup last;

        Repeating(MetadataStore store) {
            super(store);
        }

        @Override
        public CompletableFuture<Outcome> submit(MetadataCommand command) {
            var decided = store.submit(command);
            if (command instanceof ChangeConsumerGroup change) {
                if (last != null && last.group().equals(change.group())) {
                    var _ = store.submit(last);
                }
                last = change;
            }
            return decided;
        }
    }
}
