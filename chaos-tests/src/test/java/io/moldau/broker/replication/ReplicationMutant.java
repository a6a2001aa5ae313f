package io.moldau.broker.replication;

import com.google.errorprone.annotations.Immutable;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.records.FetchHandler;
import io.moldau.broker.config.ConfigService;
import io.moldau.broker.replication.FollowerEffect.Open;
import io.moldau.broker.replication.FollowerEffect.TruncateTo;
import io.moldau.broker.replication.LeaderEffect.ProposeIsr;
import io.moldau.broker.replication.LeaderEvent.IsrProposalResult;
import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.env.Disk;
import io.moldau.env.sim.DiskOperation;
import io.moldau.env.sim.SimDisk;
import io.moldau.log.EpochEnd;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.IsrMember;
import io.moldau.metadata.PartitionImage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;

/// Known bugs of other systems, injected into replication. The simulator must detect each of them.
///
/// The enum is test code. It is in the production package so that it can override package-private
/// methods.
public enum ReplicationMutant implements MutationHooks {
    /// Commits based on the proposed ISR before the quorum has accepted it.
    COMMITS_ON_THE_PROPOSED_ISR(ReplicationMutant::proposedIsr, null),
    /// Forgets a proposal that gets no response (KAFKA-13218 and related bugs).
    DROPS_A_FAILED_PROPOSAL(ReplicationMutant::forgetsFailedProposals, null),
    /// Commits based only on the ISR in the metadata, ignoring replicas that may have joined since.
    COMMITS_ON_THE_KNOWN_ISR(ReplicationMutant::knownIsr, null),
    /// Commits while the partition is under min ISR (KIP-966).
    COMMITS_BELOW_MIN_ISR(ReplicationMutant::belowMinIsr, null),
    /// Treats a restarted follower as its previous incarnation (KAFKA-15221, KIP-903).
    IGNORES_NODE_EPOCHS(ReplicationMutant::noNodeEpoch, null),
    /// Assumes that a follower's log has not diverged.
    NEVER_DIVERGES(ReplicationMutant::neverDiverges, null),
    /// Truncates to the high watermark when it starts to follow (KIP-101).
    TRUNCATES_TO_THE_HIGH_WATERMARK(null, ReplicationMutant::truncatesToHighWatermark),
    /// Treats the first diverging epoch response as final (KAFKA-6361, KIP-279).
    CONVERGES_IN_ONE_STEP(null, ReplicationMutant::oneStep),
    /// Sends the log's latest epoch instead of the epoch of its last record (KAFKA-10706,
    /// KAFKA-15608).
    COMPARES_EPOCHS(null, ReplicationMutant::sendsLatestEpoch),
    /// Acknowledges records before the sync that the topic requires.
    ACKNOWLEDGES_BEFORE_THE_SYNC(
            ReplicationMutant::leaderAckingUnflushed, ReplicationMutant::followerAckingUnflushed),
    /// Only the followers do that, so that the leader's disk hides the bug if it survives.
    FOLLOWERS_ACKNOWLEDGE_BEFORE_THE_SYNC(null, ReplicationMutant::followerAckingUnflushed),
    /// Commits without a synced replica that has lost power, before the quorum knows that the
    /// leader has survived.
    COMMITS_ON_AN_UNCONFIRMED_ISR(ReplicationMutant::unconfirmedIsr, null),
    /// Reports a sync as complete before the data is durable.
    COMPLETES_SYNCS_EARLY(null, null) {

        @Override
        public Disk disk(SimDisk disk) {
            return disk.ignoring((order, _) -> order == DiskOperation.FORCE);
        }
    },
    /// Syncs file contents but not directory entries.
    SKIPS_DIRECTORY_SYNCS(null, null) {
        @Override
        public Disk disk(SimDisk disk) {
            return disk.ignoring((order, _) -> order == DiskOperation.SYNC_DIRECTORY);
        }
    },
    /// Recovery checks batch sizes but not checksums, and so keeps torn batches.
    KEEPS_TORN_BATCHES(null, null) {
        @Override
        public void beforeRecovery(SimDisk disk, Path root) {
            TornBatches.resealChecksums(disk, root);
        }
    },
    /// The controller waits indefinitely for the response to a lost command.
    WAITS_FOR_LOST_RESPONSES(null, null) {
        @Override
        public boolean waitsForLostResponses() {
            return true;
        }
    },
    /// Acts on metadata from before its own registration, and so resumes its previous leaderships.
    ACTS_BEFORE_ITS_REGISTRATION(null, null) {
        @Override
        public boolean actsBeforeRegistration() {
            return true;
        }
    },
    /// Restarts with lost records and does not report the unclean shutdown (KIP-966).
    HIDES_UNCLEAN_SHUTDOWNS(null, null) {
        @Override
        public boolean reportsUncleanShutdown() {
            return false;
        }
    },
    /// After a power cut, elects the last known leader without comparing the logs, as Kafka does.
    ELECTS_THE_LAST_KNOWN_LEADER(null, null) {
        @Override
        public int featureLevel() {
            return FeatureLevel.LOG_COMPARISONS.number() - 1;
        }
    },
    /// Records the machine's reboot locally before the cluster knows of it. If the node is killed
    /// in between, it registers as cleanly shut down.
    CLEARS_UNCLEAN_SHUTDOWNS_EARLY(null, null) {
        @Override
        public boolean clearsUncleanShutdownTooEarly() {
            return true;
        }
    },
    /// Creates its replicas again in the empty mount point of an unmounted disk, and trusts that
    /// disk when it is back.
    USES_AN_EMPTY_MOUNT_POINT(null, null) {
        @Override
        public boolean pinsDirectories() {
            return false;
        }
    },
    /// Acknowledges a produce when only the leader has the record.
    ACKNOWLEDGES_BEFORE_COMMIT(null, null) {
        @Override
        public boolean acknowledgesBeforeCommit() {
            return true;
        }
    },
    /// Starts new replicas at the log start offset, even if that is inside a batch.
    STARTS_REPLICAS_INSIDE_A_BATCH(ReplicationMutant::ignoresBatchBoundaries, null),
    /// Responds to DeleteRecords when only the leader has deleted the records, so that they
    /// reappear under the next leader.
    ACKNOWLEDGES_DELETIONS_EARLY(null, null) {
        @Override
        public boolean acknowledgesDeletionsEarly() {
            return true;
        }
    },
    /// The leader uses a per-node `min.insync.replicas`, while elections use the cluster's value.
    USES_A_PER_NODE_MIN_ISR(null, null) {
        @Override
        public int minIsr(TopicPartition name, ClusterImage image, ConfigService settings) {
            var own =
                    image.configs(new ConfigResource(ConfigResource.Type.TOPIC, name.topic()))
                            .get(MIN_ISR);
            var node = Integer.toString(settings.current().nodeId());
            var ofNode =
                    image.configs(new ConfigResource(ConfigResource.Type.BROKER, node))
                            .get(MIN_ISR);
            return own != null || ofNode == null
                    ? super.minIsr(name, image, settings)
                    : Integer.parseInt(ofNode);
        }
    },
    /// Fills the last bytes of a response with a partial batch, on which a consumer stalls.
    RETURNS_PARTIAL_BATCHES(null, null) {
        @Override
        public RequestHandler<FetchRequestData, FetchResponseData> fetchHandler(
                FetchHandler production) {
            return new PartialBatchFetchHandler(production);
        }
    },
    /// Appends a retried batch as if it were new.
    APPENDS_DUPLICATE_BATCHES(null, null) {
        @Override
        public boolean deduplicatesRetries() {
            return false;
        }
    };

    private static final String MIN_ISR = "min.insync.replicas";

    private record LeaderArgs(
            int nodeId,
            PartitionImage image,
            ReplicaLog log,
            ReplicationSettings settings,
            long nowMs) {}

    private record FollowerArgs(
            PartitionImage image, ReplicaLog log, ReplicationSettings settings, long nowMs) {}

    @Immutable
    private interface LeaderFactory {
        LeaderReplica create(LeaderArgs args);
    }

    @Immutable
    private interface FollowerFactory {
        FollowerReplica create(FollowerArgs args);
    }

    private final LeaderFactory leaderFactory;
    private final FollowerFactory followerFactory;

    ReplicationMutant(LeaderFactory leaderFactory, FollowerFactory followerFactory) {
        this.leaderFactory = leaderFactory == null ? CorrectLeader::new : leaderFactory;
        this.followerFactory = followerFactory == null ? CorrectFollower::new : followerFactory;
    }

    @Override
    public LeaderReplica leader(
            int nodeId,
            PartitionImage image,
            ReplicaLog log,
            ReplicationSettings settings,
            long nowMs) {
        return leaderFactory.create(new LeaderArgs(nodeId, image, log, settings, nowMs));
    }

    @Override
    public FollowerReplica follower(
            PartitionImage image, ReplicaLog log, ReplicationSettings settings, long nowMs) {
        return followerFactory.create(new FollowerArgs(image, log, settings, nowMs));
    }

    private static class CorrectLeader extends LeaderReplica {
        CorrectLeader(LeaderArgs args) {
            super(args.nodeId(), args.image(), args.log(), args.settings(), args.nowMs());
        }
    }

    private static class CorrectFollower extends FollowerReplica {
        CorrectFollower(FollowerArgs args) {
            super(args.image(), args.log(), args.settings(), args.nowMs());
        }
    }

    private static LeaderReplica proposedIsr(LeaderArgs args) {
        return new CorrectLeader(args) {
            private Set<Integer> proposed;

            @Override
            public List<LeaderEffect> step(LeaderEvent event, long nowMs) {
                var effects = super.step(event, nowMs);
                for (var effect : effects) {
                    if (effect instanceof ProposeIsr proposal) {
                        proposed = new HashSet<>();
                        for (IsrMember member : proposal.isr()) {
                            proposed.add(member.nodeId());
                        }
                    }
                }
                return effects;
            }

            @Override
            boolean isRequiredForCommit(FollowerProgress follower) {
                return proposed == null
                        ? super.isRequiredForCommit(follower)
                        : proposed.contains(follower.node);
            }
        };
    }

    private static LeaderReplica forgetsFailedProposals(LeaderArgs args) {
        return new CorrectLeader(args) {
            private boolean forgets;

            @Override
            public List<LeaderEffect> step(LeaderEvent event, long nowMs) {
                forgets |= event instanceof IsrProposalResult(_, var accepted) && !accepted;
                return super.step(event, nowMs);
            }

            @Override
            boolean isRequiredForCommit(FollowerProgress follower) {
                return forgets ? follower.inIsr() : super.isRequiredForCommit(follower);
            }
        };
    }

    private static LeaderReplica knownIsr(LeaderArgs args) {
        return new CorrectLeader(args) {
            @Override
            boolean isRequiredForCommit(FollowerProgress follower) {
                return follower.inIsr();
            }
        };
    }

    private static LeaderReplica belowMinIsr(LeaderArgs args) {
        return new CorrectLeader(args) {
            @Override
            boolean hasMinIsr() {
                return true;
            }
        };
    }

    private static LeaderReplica unconfirmedIsr(LeaderArgs args) {
        return new CorrectLeader(args) {
            @Override
            boolean needsConfirmation() {
                return false;
            }
        };
    }

    private static LeaderReplica noNodeEpoch(LeaderArgs args) {
        return new CorrectLeader(args) {
            @Override
            boolean isSameIncarnation(FollowerProgress follower, long nodeEpoch) {
                return true;
            }
        };
    }

    private static LeaderReplica neverDiverges(LeaderArgs args) {
        return new CorrectLeader(args) {
            @Override
            EpochEnd divergence(long fetchOffset, int lastFetchedEpoch, boolean mayBeElected) {
                return fetchOffset > log.logEndOffset()
                        ? super.divergence(fetchOffset, lastFetchedEpoch, mayBeElected)
                        : null;
            }
        };
    }

    /// Returns a follower whose effects are rewritten by `change`.
    private static FollowerReplica withRewrittenEffects(
            FollowerArgs args,
            BiFunction<FollowerEffect, ReplicaLog, List<FollowerEffect>> change) {
        return new CorrectFollower(args) {
            @Override
            public List<FollowerEffect> step(FollowerEvent event, long nowMs) {
                var effects = new ArrayList<FollowerEffect>();
                for (var effect : super.step(event, nowMs)) {
                    effects.addAll(change.apply(effect, args.log()));
                }
                return effects;
            }
        };
    }

    private static FollowerReplica truncatesToHighWatermark(FollowerArgs args) {
        return withRewrittenEffects(
                args,
                (effect, log) -> {
                    if (effect instanceof Open open && open.fetchOffset() > log.highWatermark()) {
                        long to = Math.max(log.highWatermark(), log.logStartOffset());
                        int last = log.epochBefore(to);
                        return List.of(
                                new TruncateTo(to),
                                new Open(open.session(), open.leaderEpoch(), to, last));
                    }
                    return List.of(effect);
                });
    }

    private static FollowerReplica oneStep(FollowerArgs args) {
        return new CorrectFollower(args) {
            @Override
            long truncationOffset(int epoch, long endOffset) {
                return endOffset;
            }

            @Override
            Open reopenAfterTruncation(long target, long nowMs) {
                var open = super.reopenAfterTruncation(target, nowMs);
                return new Open(open.session(), open.leaderEpoch(), open.fetchOffset(), -1);
            }
        };
    }

    private static FollowerReplica sendsLatestEpoch(FollowerArgs args) {
        return withRewrittenEffects(
                args,
                (effect, log) ->
                        List.of(
                                effect instanceof Open open
                                        ? new Open(
                                                open.session(),
                                                open.leaderEpoch(),
                                                open.fetchOffset(),
                                                log.latestEpoch())
                                        : effect));
    }

    private static LeaderReplica leaderAckingUnflushed(LeaderArgs args) {
        var log = new UnflushedAckLog(args.log());
        return new CorrectLeader(
                new LeaderArgs(args.nodeId(), args.image(), log, args.settings(), args.nowMs()));
    }

    private static LeaderReplica ignoresBatchBoundaries(LeaderArgs args) {
        var log = new UnalignedLog(args.log());
        return new CorrectLeader(
                new LeaderArgs(args.nodeId(), args.image(), log, args.settings(), args.nowMs()));
    }

    private static FollowerReplica followerAckingUnflushed(FollowerArgs args) {
        var log = new UnflushedAckLog(args.log());
        return new CorrectFollower(
                new FollowerArgs(args.image(), log, args.settings(), args.nowMs()));
    }

    /// Reports all records as ackable, whether or not they are flushed.
    private static final class UnflushedAckLog extends DelegatingLog {
        UnflushedAckLog(ReplicaLog log) {
            super(log);
        }

        @Override
        public long ackableEndOffset() {
            return log.logEndOffset();
        }
    }

    /// Treats every offset, including the log start offset, as a batch boundary.
    private static final class UnalignedLog extends DelegatingLog {
        UnalignedLog(ReplicaLog log) {
            super(log);
        }

        @Override
        public long batchStart(long offset) {
            return offset;
        }

        @Override
        public long truncationPoint(long offset) {
            return offset;
        }
    }

    private static class DelegatingLog implements ReplicaLog {
        final ReplicaLog log;

        DelegatingLog(ReplicaLog log) {
            this.log = log;
        }

        @Override
        public long deletedUpTo() {
            return log.deletedUpTo();
        }

        @Override
        public long firstOpenOffset() {
            return log.firstOpenOffset();
        }

        @Override
        public long diskDelayMs() {
            return log.diskDelayMs();
        }

        @Override
        public long shardDelayMs() {
            return log.shardDelayMs();
        }

        @Override
        public long logStartOffset() {
            return log.logStartOffset();
        }

        @Override
        public long logEndOffset() {
            return log.logEndOffset();
        }

        @Override
        public long batchStart(long offset) {
            return log.batchStart(offset);
        }

        @Override
        public long truncationPoint(long offset) {
            return log.truncationPoint(offset);
        }

        @Override
        public long ackableEndOffset() {
            return log.ackableEndOffset();
        }

        @Override
        public long highWatermark() {
            return log.highWatermark();
        }

        @Override
        public long expiredUpTo() {
            return log.expiredUpTo();
        }

        @Override
        public int latestEpoch() {
            return log.latestEpoch();
        }

        @Override
        public int epochBefore(long offset) {
            return log.epochBefore(offset);
        }

        @Override
        public EpochEnd endOffsetFor(int epoch) {
            return log.endOffsetFor(epoch);
        }
    }
}
