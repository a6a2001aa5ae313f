package io.moldau.chaos.sim;

import com.google.errorprone.annotations.Immutable;
import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.env.sim.SimDisk;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitBlock;
import io.moldau.metadata.MetadataCommand.ConfirmTxnMarkers;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.MetadataCommand.InitProducerId;
import io.moldau.metadata.MetadataCommand.TxnMarker;
import io.moldau.metadata.MetadataCommand.TxnOffsetCommit;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.Role;
import io.moldau.metadata.SubmittedCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/// Bugs injected into a node's submission of transaction commands, and into its index of aborted
/// transactions. The simulator must detect each of them.
public enum TransactionMutant implements MutationHooks {
    /// Acknowledges a transaction commit before the quorum has committed the command.
    ACKNOWLEDGES_COMMITS_EARLY(TransactionMutant::acknowledgeCommitEarly),
    /// Ends whichever transaction is open for the transactional ID, regardless of the producer
    /// epoch (KIP-890).
    IGNORES_THE_PRODUCER_EPOCH(TransactionMutant::endAnyEpoch),
    /// Does not bump the producer epoch at the end of a transaction, although the client relies on
    /// it (KAFKA-17754).
    KEEPS_THE_EPOCH(TransactionMutant::keepEpoch),
    /// Initializes a new producer without aborting the previous producer's open transaction.
    INHERITS_THE_OPEN_TRANSACTION(TransactionMutant::inheritOpenTransaction),
    /// Reports success for the `EndTxn` request of a fenced producer.
    ACKNOWLEDGES_A_FENCED_PRODUCER(TransactionMutant::hideRejection),
    /// Confirms transaction markers without writing them.
    SKIPS_MARKERS(TransactionMutant::skipAllMarkers),
    /// Turns some aborts into commits.
    COMMITS_INSTEAD_OF_ABORTING(TransactionMutant::commitSomeAborts),
    /// Commits offsets when they are sent, instead of when their transaction commits.
    COMMITS_OFFSETS_EARLY(TransactionMutant::commitOffsetsImmediately),
    /// Acknowledges offsets without adding them to the transaction.
    DROPS_OFFSETS(TransactionMutant::dropOffsets),
    /// Commits the offsets of an aborted transaction.
    COMMITS_ABORTED_OFFSETS(TransactionMutant::commitAbortedOffsets),
    /// Counts an unconfirmed marker for the producer's next transaction as well.
    MARKS_THE_WRONG_EPOCH(TransactionMutant::reusePreviousMarkers),
    /// Skips the marker of a partition whose leader has changed.
    SKIPS_A_MARKER_ON_LEADER_CHANGE(TransactionMutant::skipMarkersAfterLeaderChange),
    /// Accepts any sequence for the first batch of a transaction, so that the second batch can
    /// overtake it.
    ACCEPTS_ANY_FIRST_SEQUENCE(MetadataStore::submit) {
        @Override
        public boolean checksFirstSequence() {
            return false;
        }
    },
    /// Serves a connection that the producer has replaced (KAFKA-17754).
    SERVES_REPLACED_CONNECTIONS(MetadataStore::submit) {
        @Override
        public boolean numbersConnections() {
            return false;
        }
    },

    /// Accepts offsets on a connection that was open before the producer's last abort.
    TRUSTS_OPEN_CONNECTIONS(MetadataStore::submit) {
        @Override
        public boolean trustsOpenConnections() {
            return true;
        }
    },

    /// Loses the aborted transaction indexes at each restart, and the checksums that would show it.
    LOSES_TRANSACTION_INDEXES(MetadataStore::submit) {
        @Override
        public void beforeRecovery(SimDisk disk, Path root) {
            for (var directory : disk.list(root)) {
                disk.list(root.resolve(directory)).stream()
                        .filter(name ->
                                name.endsWith(".txnindex") || name.endsWith(".txnchecksums"))
                        .forEach(name -> disk.delete(root.resolve(directory, name)));
            }
        }
    },
    /// Fetches offsets without a read barrier, and so misses commits that another node has
    /// acknowledged.
    RETURNS_STALE_OFFSETS(MetadataStore::submit) {
        @Override
        public MetadataStore transactionStore(MetadataStore store) {
            return new DelegatingStore(store) {
                @Override
                public CompletableFuture<?> barrier() {
                    return CompletableFuture.completedFuture(null);
                }
            };
        }
    };

    @Immutable
    private interface Submission {
        CompletableFuture<Outcome> submit(MetadataStore store, MetadataCommand command);
    }

    private final Submission submission;

    TransactionMutant(Submission submission) {
        this.submission = submission;
    }

    @Override
    public MetadataStore transactionStore(MetadataStore store) {
        return new DelegatingStore(store) {
            @Override
            public CompletableFuture<Outcome> submit(Role role, MetadataCommand command) {
                return submission.submit(inRole(role, store), command);
            }
        };
    }

    /// The mutants report markers as the coordinator, which the quorum would reject.
    @Override
    public boolean checksRole(SubmittedCommand submitted) {
        return !(submitted.command() instanceof ConfirmTxnMarkers
                && submitted.role() instanceof Role.TransactionCoordinator);
    }

    /// Returns a store that submits every command in `role`.
    private static MetadataStore inRole(Role role, MetadataStore store) {
        return new DelegatingStore(store) {
            @Override
            public CompletableFuture<Outcome> submit(Role replaced, MetadataCommand command) {
                return store.submit(role, command);
            }
        };
    }

    private static CompletableFuture<Outcome> acknowledgeCommitEarly(
            MetadataStore store, MetadataCommand command) {
        var future = store.submit(command);
        return command instanceof EndTransaction end && end.isCommit()
                ? CompletableFuture.completedFuture(
                        new Outcome.ProducerEpochAssigned(bumpEpoch(end.producer())))
                : future;
    }

    private static ProducerEpoch bumpEpoch(ProducerEpoch producer) {
        return new ProducerEpoch(producer.producerId(), (short) (producer.epoch() + 1));
    }

    private static CompletableFuture<Outcome> endAnyEpoch(
            MetadataStore store, MetadataCommand command) {
        if (command instanceof EndTransaction end) {
            var transaction = store.image().transactions().get(end.transactionalId());
            if (transaction != null && transaction.open() != null) {
                return store.submit(endCommand(end, transaction.producer(), end.isCommit(), true));
            }
        }
        return store.submit(command);
    }

    private static EndTransaction endCommand(
            EndTransaction end, ProducerEpoch producer, boolean isCommit, boolean nextEpoch) {
        return new EndTransaction(
                end.transactionalId(), producer, isCommit, nextEpoch, end.nowMs());
    }

    private static CompletableFuture<Outcome> keepEpoch(
            MetadataStore store, MetadataCommand command) {
        return store.submit(
                command instanceof EndTransaction end
                        ? endCommand(end, end.producer(), end.isCommit(), false)
                        : command);
    }

    private static CompletableFuture<Outcome> inheritOpenTransaction(
            MetadataStore store, MetadataCommand command) {
        if (command instanceof InitProducerId begin) {
            var transaction = store.image().transactions().get(begin.transactionalId());
            if (transaction != null && transaction.open() != null) {
                return CompletableFuture.completedFuture(
                        new Outcome.ProducerEpochAssigned(transaction.producer()));
            }
        }
        return store.submit(command);
    }

    private static CompletableFuture<Outcome> hideRejection(
            MetadataStore store, MetadataCommand command) {
        return store.submit(command)
                .thenApply(outcome ->
                        command instanceof EndTransaction end && outcome instanceof Outcome.Rejected
                                ? new Outcome.ProducerEpochAssigned(bumpEpoch(end.producer()))
                                : outcome);
    }

    private static CompletableFuture<Outcome> skipAllMarkers(
            MetadataStore store, MetadataCommand command) {
        return skipMarkers(store, command, _ -> true);
    }

    private static CompletableFuture<Outcome> skipMarkersAfterLeaderChange(
            MetadataStore store, MetadataCommand command) {
        return skipMarkers(store, command, id -> hasChangedLeader(id, store));
    }

    private static boolean hasChangedLeader(PartitionId id, MetadataStore store) {
        return store.image().topic(id.topicId()).partitions().get(id.partition()).leaderEpoch() > 0;
    }

    private static CompletableFuture<Outcome> reusePreviousMarkers(
            MetadataStore store, MetadataCommand command) {
        if (command instanceof EndTransaction end && end.producer().epoch() > 0) {
            var producer = end.producer();
            var previous = new ProducerEpoch(producer.producerId(), (short) (producer.epoch() - 1));
            var previousTransaction = store.image().transactions().decided(previous);
            if (previousTransaction != null) {
                return skipMarkers(store, command, previousTransaction.pendingMarkers()::contains);
            }
        }
        return store.submit(command);
    }

    private static CompletableFuture<Outcome> skipMarkers(
            MetadataStore store, MetadataCommand command, Predicate<PartitionId> isSkipped) {
        var future = store.submit(command);
        if (command instanceof EndTransaction end) {
            var transaction = store.image().transactions().get(end.transactionalId());
            if (transaction != null && transaction.open() != null) {
                var markers = new ArrayList<TxnMarker>();
                transaction.open().partitions().stream()
                        .filter(isSkipped)
                        .forEach(
                                partition -> markers.add(new TxnMarker(end.producer(), partition)));
                var _ = store.submit(new ConfirmTxnMarkers(markers));
            }
        }
        return future;
    }

    private static CompletableFuture<Outcome> commitSomeAborts(
            MetadataStore store, MetadataCommand command) {
        return store.submit(
                command instanceof EndTransaction end && end.nowMs() % 7 == 0
                        ? endCommand(end, end.producer(), true, true)
                        : command);
    }

    private static CompletableFuture<Outcome> commitOffsetsImmediately(
            MetadataStore store, MetadataCommand command) {
        if (command instanceof TxnOffsetCommit commit) {
            var _ = store.submit(new CommitBlock(commit.offsets()));
        }
        return store.submit(command);
    }

    private static CompletableFuture<Outcome> dropOffsets(
            MetadataStore store, MetadataCommand command) {
        return command instanceof TxnOffsetCommit
                ? CompletableFuture.completedFuture(new Outcome.Done())
                : store.submit(command);
    }

    private static CompletableFuture<Outcome> commitAbortedOffsets(
            MetadataStore store, MetadataCommand command) {
        if (command instanceof EndTransaction end && !end.isCommit()) {
            var transaction = store.image().transactions().get(end.transactionalId());
            if (transaction != null && transaction.open() != null) {
                for (var commits : transaction.open().offsets().values()) {
                    for (var commit : commits) {
                        var _ = store.submit(new CommitBlock(commit.block()));
                    }
                }
            }
        }
        return store.submit(command);
    }
}
