package io.moldau.chaos.sim;

import com.google.errorprone.annotations.Immutable;
import io.moldau.chaos.sim.world.Rules;
import io.moldau.env.sim.SimDisk;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.BeginProducer;
import io.moldau.metadata.MetadataCommand.CommitBlock;
import io.moldau.metadata.MetadataCommand.CommitInTransaction;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.MetadataCommand.Marker;
import io.moldau.metadata.MetadataCommand.NoteMarkers;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/// Bugs injected into a node's submission of transaction commands, and into its index of aborted
/// transactions. The simulator must detect each of them.
public enum TransactionMutant implements Rules {
    /// Acknowledges a transaction commit before the quorum has committed the command.
    TELLS_OF_COMMITS_TOO_EARLY(TransactionMutant::early),
    /// Ends whichever transaction is open for the transactional ID, regardless of the producer
    /// epoch (KIP-890).
    ENDS_WHAT_IS_OPEN(TransactionMutant::anyEpoch),
    /// Does not bump the producer epoch at the end of a transaction, although the client relies on
    /// it (KAFKA-17754).
    KEEPS_THE_EPOCH(TransactionMutant::sameEpoch),
    /// Initializes a new producer without aborting the previous producer's open transaction.
    INHERITS_WHAT_IS_OPEN(TransactionMutant::heir),
    /// Reports success for the `EndTxn` request of a fenced producer.
    FORGIVES_THE_FENCED(TransactionMutant::forgiving),
    /// Confirms transaction markers without writing them.
    FORGETS_MARKERS(TransactionMutant::withoutMarkers),
    /// Turns some aborts into commits.
    COMMITS_WHAT_IS_GIVEN_UP(TransactionMutant::commitsAll),
    /// Commits offsets when they are sent, instead of when their transaction commits.
    SHOWS_OFFSETS_TOO_EARLY(TransactionMutant::offsetsAtOnce),
    /// Acknowledges offsets without adding them to the transaction.
    FORGETS_OFFSETS(TransactionMutant::withoutOffsets),
    /// Commits the offsets of an aborted transaction.
    MOVES_OFFSETS_ALL_THE_SAME(TransactionMutant::offsetsOfTheAborted),
    /// Counts an unconfirmed marker for the producer's next transaction as well.
    MARKS_THE_WRONG_EPOCH(TransactionMutant::nextEpochToo),
    /// Skips the marker of a partition whose leader has changed.
    FORGETS_A_PARTITION_AT_A_TAKEOVER(TransactionMutant::withoutTakenOver),
    /// Loses the aborted transaction indexes at each restart.
    LOSES_WHAT_WAS_ABORTED(MetadataStore::submit) {
        @Override
        public void beforeRecovery(SimDisk disk, Path root) {
            for (var folder : disk.list(root)) {
                disk.list(root.resolve(folder)).stream()
                        .filter(name -> name.endsWith(".txnindex"))
                        .forEach(name -> disk.delete(root.resolve(folder, name)));
            }
        }
    },
    /// Fetches offsets without a read barrier, and so misses commits that another node has
    /// acknowledged.
    TELLS_OLD_OFFSETS(MetadataStore::submit) {
        @Override
        public MetadataStore transactionStore(MetadataStore store) {
            return new ChangedStore(store) {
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
        return new ChangedStore(store) {
            @Override
            public CompletableFuture<Outcome> submit(MetadataCommand command) {
                return submission.submit(store, command);
            }
        };
    }

    private static CompletableFuture<Outcome> early(MetadataStore store, MetadataCommand command) {
        var decided = store.submit(command);
        return command instanceof EndTransaction end && end.isCommit()
                ? CompletableFuture.completedFuture(new Outcome.ProducerBegun(next(end.producer())))
                : decided;
    }

    private static ProducerEpoch next(ProducerEpoch producer) {
        return new ProducerEpoch(producer.producerId(), (short) (producer.epoch() + 1));
    }

    private static CompletableFuture<Outcome> anyEpoch(
            MetadataStore store, MetadataCommand command) {
        if (command instanceof EndTransaction end) {
            var known = store.image().transactions().get(end.transactionalId());
            if (known != null && known.open() != null) {
                return store.submit(ending(end, known.producer(), end.isCommit(), true));
            }
        }
        return store.submit(command);
    }

    private static EndTransaction ending(
            EndTransaction end, ProducerEpoch producer, boolean isCommit, boolean nextEpoch) {
        return new EndTransaction(
                end.transactionalId(), producer, isCommit, nextEpoch, end.nowMs());
    }

    private static CompletableFuture<Outcome> sameEpoch(
            MetadataStore store, MetadataCommand command) {
        return store.submit(
                command instanceof EndTransaction end
                        ? ending(end, end.producer(), end.isCommit(), false)
                        : command);
    }

    private static CompletableFuture<Outcome> heir(MetadataStore store, MetadataCommand command) {
        if (command instanceof BeginProducer begin) {
            var known = store.image().transactions().get(begin.transactionalId());
            if (known != null && known.open() != null) {
                return CompletableFuture.completedFuture(
                        new Outcome.ProducerBegun(known.producer()));
            }
        }
        return store.submit(command);
    }

    private static CompletableFuture<Outcome> forgiving(
            MetadataStore store, MetadataCommand command) {
        return store.submit(command)
                .thenApply(outcome ->
                        command instanceof EndTransaction end && outcome instanceof Outcome.Refused
                                ? new Outcome.ProducerBegun(next(end.producer()))
                                : outcome);
    }

    private static CompletableFuture<Outcome> withoutMarkers(
            MetadataStore store, MetadataCommand command) {
        return forgetting(store, command, _ -> true);
    }

    private static CompletableFuture<Outcome> withoutTakenOver(
            MetadataStore store, MetadataCommand command) {
        return forgetting(store, command, id -> isTakenOver(id, store));
    }

    private static boolean isTakenOver(PartitionId id, MetadataStore store) {
        return store.image().topic(id.topicId()).partitions().get(id.partition()).leaderEpoch() > 0;
    }

    private static CompletableFuture<Outcome> nextEpochToo(
            MetadataStore store, MetadataCommand command) {
        if (command instanceof EndTransaction end && end.producer().epoch() > 0) {
            var producer = end.producer();
            var previous = new ProducerEpoch(producer.producerId(), (short) (producer.epoch() - 1));
            var decided = store.image().transactions().decided(previous);
            if (decided != null) {
                return forgetting(store, command, decided.unmarked()::contains);
            }
        }
        return store.submit(command);
    }

    private static CompletableFuture<Outcome> forgetting(
            MetadataStore store, MetadataCommand command, Predicate<PartitionId> isForgotten) {
        var decided = store.submit(command);
        if (command instanceof EndTransaction end) {
            var known = store.image().transactions().get(end.transactionalId());
            if (known != null && known.open() != null) {
                var markers = new ArrayList<Marker>();
                known.open().partitions().stream()
                        .filter(isForgotten)
                        .forEach(partition -> markers.add(new Marker(end.producer(), partition)));
                var _ = store.submit(new NoteMarkers(markers));
            }
        }
        return decided;
    }

    private static CompletableFuture<Outcome> commitsAll(
            MetadataStore store, MetadataCommand command) {
        return store.submit(
                command instanceof EndTransaction end && end.nowMs() % 7 == 0
                        ? ending(end, end.producer(), true, true)
                        : command);
    }

    private static CompletableFuture<Outcome> offsetsAtOnce(
            MetadataStore store, MetadataCommand command) {
        if (command instanceof CommitInTransaction commit) {
            var _ = store.submit(new CommitBlock(commit.offsets()));
        }
        return store.submit(command);
    }

    private static CompletableFuture<Outcome> withoutOffsets(
            MetadataStore store, MetadataCommand command) {
        return command instanceof CommitInTransaction
                ? CompletableFuture.completedFuture(new Outcome.Done())
                : store.submit(command);
    }

    private static CompletableFuture<Outcome> offsetsOfTheAborted(
            MetadataStore store, MetadataCommand command) {
        if (command instanceof EndTransaction end && !end.isCommit()) {
            var known = store.image().transactions().get(end.transactionalId());
            if (known != null && known.open() != null) {
                for (var commits : known.open().offsets().values()) {
                    for (var commit : commits) {
                        var _ = store.submit(new CommitBlock(commit.block()));
                    }
                }
            }
        }
        return store.submit(command);
    }
}
