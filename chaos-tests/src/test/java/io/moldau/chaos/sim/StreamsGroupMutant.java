package io.moldau.chaos.sim;

import io.moldau.broker.group.streams.StreamsHeartbeat;
import io.moldau.broker.group.streams.StreamsHeartbeat.MemberUpdate;
import io.moldau.broker.group.streams.StreamsHeartbeat.TaskReport;
import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ChangeStreamsGroup;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import io.moldau.metadata.streams.MemberTasks;
import io.moldau.metadata.streams.StreamsGroupChange;
import io.moldau.metadata.streams.StreamsGroupImage;
import io.moldau.metadata.streams.StreamsMemberImage;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/// Bugs injected around the coordinator of streams groups (KIP-1071). The simulator must detect
/// each of them.
enum StreamsGroupMutant implements MutationHooks {
    /// Treats every replica as caught up.
    MOVES_BEFORE_WARM_UP {
        @Override
        public StreamsHeartbeat heartbeat(StreamsHeartbeat heartbeat) {
            var tasks = heartbeat.tasks();
            return with(
                    heartbeat,
                    heartbeat.update(),
                    new TaskReport(tasks.owned(), tasks.offsets(), tasks.offsets()));
        }
    },

    /// Drops the end offsets, so that no warm-up completes.
    NEVER_COMPLETES_A_WARM_UP {
        @Override
        public StreamsHeartbeat heartbeat(StreamsHeartbeat heartbeat) {
            var tasks = heartbeat.tasks();
            return with(
                    heartbeat,
                    heartbeat.update(),
                    new TaskReport(tasks.owned(), tasks.offsets(), Map.of()));
        }
    },

    /// Treats an active task as revoked before its owner has confirmed the revocation.
    ACTIVATES_BEFORE_REVOCATION {
        @Override
        public StreamsHeartbeat heartbeat(StreamsHeartbeat heartbeat) {
            var tasks = heartbeat.tasks();
            var owned =
                    tasks.owned() == null
                            ? null
                            : new MemberTasks(
                                    Set.of(), tasks.owned().standby(), tasks.owned().warmup());
            return with(
                    heartbeat,
                    heartbeat.update(),
                    new TaskReport(owned, tasks.offsets(), tasks.endOffsets()));
        }
    },

    /// Treats every member as a process of its own.
    IGNORES_PROCESSES {
        @Override
        public StreamsHeartbeat heartbeat(StreamsHeartbeat heartbeat) {
            var sent = heartbeat.update();
            var update =
                    new MemberUpdate(
                            sent.instanceId(),
                            sent.rackId(),
                            sent.clientId(),
                            sent.clientHost(),
                            sent.rebalanceTimeoutMs(),
                            heartbeat.memberId(),
                            sent.endpoint(),
                            sent.tags());
            return with(heartbeat, update, heartbeat.tasks());
        }
    },

    /// Sends an assignment to a member before it is durable.
    ASSIGNS_BEFORE_IT_IS_DURABLE {
        @Override
        public MetadataStore groupStore(MetadataStore store) {
            return new EarlyAckStore(store, ChangeStreamsGroup.class);
        }
    },

    /// A deposed coordinator keeps changing the group.
    IS_NOT_FENCED {
        @Override
        public MetadataStore groupStore(MetadataStore store) {
            return rewriting(
                    store,
                    command ->
                            new ChangeStreamsGroup(
                                    command.change(), MetadataCommand.ANY_COORDINATOR));
        }
    },

    /// Does not save the tasks that members have yet to revoke.
    LOSES_REVOCATIONS_ON_FAILOVER {
        @Override
        public MetadataStore groupStore(MetadataStore store) {
            return rewriting(
                    store, command -> withMembers(command, StreamsGroupMutant::withoutRevocations));
        }
    },

    /// Treats every commit as coming from the member with the most active tasks.
    ACCEPTS_COMMITS_OF_FENCED_MEMBERS {
        @Override
        public Committer committer(String memberId, int epoch, StreamsGroupImage saved) {
            if (saved == null
                    || saved.members().isEmpty()
                    || saved.members().containsKey(memberId)) {
                return new Committer(memberId, epoch);
            }
            var member =
                    Collections.max(
                            saved.members().values(),
                            Comparator.comparingInt(each -> each.assigned().active().size()));
            return new Committer(member.memberId(), member.epoch());
        }
    };

    private static StreamsHeartbeat with(
            StreamsHeartbeat heartbeat, MemberUpdate update, TaskReport tasks) {
        return new StreamsHeartbeat(
                heartbeat.memberId(),
                heartbeat.memberEpoch(),
                heartbeat.topology(),
                update,
                tasks,
                heartbeat.endpointEpoch(),
                heartbeat.requestsShutdown(),
                heartbeat.isVersion1());
    }

    private static MetadataStore rewriting(
            MetadataStore delegate, UnaryOperator<ChangeStreamsGroup> rewrite) {
        return new DelegatingStore(delegate) {
            @Override
            public CompletableFuture<Outcome> submit(Role role, MetadataCommand command) {
                return store.submit(
                        role,
                        command instanceof ChangeStreamsGroup change
                                ? rewrite.apply(change)
                                : command);
            }
        };
    }

    private static ChangeStreamsGroup withMembers(
            ChangeStreamsGroup command, UnaryOperator<StreamsMemberImage> rewrite) {
        var change = command.change();
        return new ChangeStreamsGroup(
                new StreamsGroupChange(
                        change.groupId(),
                        change.header(),
                        change.topology(),
                        change.description(),
                        change.changed().stream().map(rewrite).toList(),
                        change.removed(),
                        change.replacesAllMembers()),
                command.coordinatorEpoch());
    }

    private static StreamsMemberImage withoutRevocations(StreamsMemberImage member) {
        var epochs = new HashMap<>(member.assignmentEpochs());
        epochs.keySet().retainAll(member.assigned().active());
        return new StreamsMemberImage(
                member.memberId(),
                member.metadata(),
                member.epoch(),
                member.previousEpoch(),
                member.assigned(),
                MemberTasks.NONE,
                epochs,
                member.planned(),
                member.target());
    }
}
