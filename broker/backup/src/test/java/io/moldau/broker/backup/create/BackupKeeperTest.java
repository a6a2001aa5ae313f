package io.moldau.broker.backup.create;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.backup.format.BackupKeys;
import io.moldau.broker.backup.format.BackupStore;
import io.moldau.broker.backup.format.KeyRing;
import io.moldau.broker.backup.work.BackupContext;
import io.moldau.broker.backup.work.BackupOptions;
import io.moldau.broker.group.InMemoryMetadataStore;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.storage.AssignedReplicas;
import io.moldau.broker.storage.LogManager;
import io.moldau.broker.tiering.Activity;
import io.moldau.broker.tiering.StoreAccess;
import io.moldau.broker.tiering.TieringFailure;
import io.moldau.env.Clock;
import io.moldau.log.LogConfig;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.OffsetTable;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import io.moldau.metadata.SubmittedCommand;
import io.moldau.metadata.backup.Backups;
import io.moldau.metadata.decision.ClusterRecovery;
import io.moldau.metadata.machine.MetadataState;
import io.moldau.proto.backup.Attempt;
import io.moldau.proto.backup.Backup;
import io.moldau.proto.backup.BackupRequest;
import io.moldau.proto.backup.BackupState;
import io.moldau.proto.backup.NodeKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the adoption after `moldau recover`, and deposed nodes. The simulator covers the rest, and
/// `StoreOwnershipTest` the claims that precede an adoption .
class BackupKeeperTest {
    @TempDir Path root;
    private final InMemoryMetadataStore metadata = new InMemoryMetadataStore();
    private BackupFixture fixture;
    private BackupStore store;
    private BackupContext context;
    private BackupKeeper keeper;

    @BeforeEach
    void open() throws IOException {
        fixture = new BackupFixture(root);
        store = fixture.store;
        metadata.apply(new MetadataCommand.SetClusterId(store.keys().clusterId()));
        metadata.apply(
                new MetadataCommand.RaiseFeatureLevel(
                        metadata.image().clusterId(), FeatureLevel.MINIMUM));
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    /// Gives the keeper metadata that was recovered from a copy with these backups.
    private RecoveredMetadata recover(Backup... known) {
        var backups = Backups.EMPTY.with(BackupState.newBuilder().setLastNumber(known.length));
        for (var backup : known) {
            backups = backups.with(backup);
        }
        var copy = new ImageEdit(metadata.image()).backups(backups).build();
        int nodeId = copy.firstLiveBroker();
        var recovered = new RecoveredMetadata();
        recovered.state.restoreImage(
                new ImageEdit(copy)
                        .backups(
                                ClusterRecovery.recover(
                                                copy, nodeId, Uuid.randomUuid(), Set.of(), 0)
                                        .image()
                                        .backups())
                        .build());
        var clock = Clock.system();
        var replicas =
                new ReplicaManager(
                        nodeId,
                        Shards.driven(1, "test", clock),
                        new LogManager(List.of(), AssignedReplicas.inMemory(), _ -> Runnable::run),
                        clock,
                        _ -> LogConfig.defaults(),
                        (_, _) -> 1);
        var options =
                new BackupOptions(
                        1_000,
                        10,
                        1_000,
                        1_000,
                        1_000,
                        1,
                        1,
                        () -> Long.MAX_VALUE,
                        () -> new BackupOptions.Schedule(-1, 1, null, -1, Long.MAX_VALUE));
        context =
                new BackupContext(
                        replicas,
                        recovered,
                        store.store(),
                        new ProvedOwnership(),
                        _ -> store.store(),
                        () -> KeyRing.of("0123456789abcdefghijklmnopqrstuvwxyzABCDEFG="),
                        _ -> LogConfig.defaults(),
                        _ -> CompletableFuture.completedFuture(List.of()),
                        options,
                        Runnable::run,
                        Runnable::run,
                        clock,
                        () -> 1);
        keeper = new BackupKeeper(context);
        return recovered;
    }

    /// The state of a broker after its claim has been written.
    private record ProvedOwnership() implements StoreAccess {
        @Override
        public boolean isFound() {
            return true;
        }

        @Override
        public boolean hasClaim(long sequence) {
            return true;
        }

        @Override
        public boolean mayWrite() {
            return true;
        }

        @Override
        public boolean mayDelete() {
            return true;
        }

        @Override
        public boolean isPreparing() {
            return false;
        }

        @Override
        public @Nullable String obstacle() {
            return null;
        }

        @Override
        public void tick() {}

        @Override
        public Stream<TieringFailure> failures() {
            return Stream.empty();
        }
    }

    private static final class RecoveredMetadata implements MetadataStore {
        final MetadataState state = new MetadataState();
        int commands;

        @Override
        public ClusterImage image() {
            return state.image();
        }

        @Override
        public CommittedOffsets offsets() {
            return state.offsets();
        }

        @Override
        public CompletableFuture<?> barrier() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<Outcome> submit(Role role, MetadataCommand command) {
            commands++;
            return CompletableFuture.completedFuture(
                    state.apply(SubmittedCommand.at(image(), role, command), 1));
        }
    }

    private Backup backup(long number) {
        return Backup.newBuilder().setNumber(number).setClusterId(store.keys().clusterId()).build();
    }

    /// The manifest has 300 KB.
    private Backup stored(long number) throws IOException {
        var backup =
                backup(number).toBuilder()
                        .setMetadata(store.write(BackupKeys.METADATA + number, new byte[1]))
                        .setRequest(
                                BackupRequest.newBuilder()
                                        .addAllTopics(Collections.nCopies(1_500, "t".repeat(200))))
                        .build();
        store.writeManifest(backup);
        return backup;
    }

    @Test
    void theBackupsOfTheLostQuorumAreAdoptedBeforeTheSweep() throws IOException {
        var recovered = recover(backup(1), stored(2));
        var all = List.of(stored(2), stored(3), stored(4), stored(5));
        store.write(BackupKeys.METADATA + 6, new byte[1]);

        keeper.tick(recovered.image());
        keeper.tick(recovered.image());

        assertThat(recovered.image().backups().complete()).isEqualTo(all);
        assertThat(recovered.commands).as("no command has all manifests").isEqualTo(2);
        assertThat(store.sizes(store.keys().of("backups/")))
                .as("the attempt without a manifest is swept")
                .hasSize(2 * all.size());
    }

    @Test
    void aManifestThatArrivesAfterTheDeletionOfItsBackupIsDeleted() throws IOException {
        var quorum = recover();
        keeper.tick(quorum.image());
        var publishing = stored(1).toBuilder().setState(Backup.State.PUBLISHING).build();
        store.store().delete(store.keys().manifest(BackupKeys.idOf(publishing)));
        var state = BackupState.newBuilder().setLastNumber(1).setSettledNumber(1);
        setBackups(quorum, Backups.EMPTY.with(state).with(publishing));
        var outdated = quorum.image();
        setBackups(quorum, Backups.EMPTY.with(state));

        keeper.tick(outdated);

        assertThat(store.sizes(store.keys().manifest(""))).isEmpty();
    }

    private static void setBackups(RecoveredMetadata quorum, Backups backups) {
        quorum.state.restoreImage(new ImageEdit(quorum.image()).backups(backups).build());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyTheCurrentKeeperExpiresABackup(boolean isCurrent) {
        var quorum = recover();
        var scheduled =
                backup(1).toBuilder().setRequest(BackupRequest.newBuilder().setScheduled(true));
        setBackups(
                quorum,
                Backups.EMPTY
                        .with(BackupState.newBuilder().setLastNumber(2).setSettledNumber(2))
                        .with(scheduled.build())
                        .with(scheduled.setNumber(2).build()));
        var image = quorum.image();
        if (!isCurrent) {
            quorum.state.apply(new MetadataCommand.FenceNode(1, image.node(1).nodeEpoch()));
        }

        keeper.tick(image);

        assertThat(quorum.image().backups().published()).hasSize(isCurrent ? 1 : 2);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aCoordinatorGivesUpTheRequestOnlyDuringItsOwnAttempt(long currentAttempt) {
        var quorum = recover();
        // The node has reported that it has no key, which ends a request for good.
        var state =
                BackupState.newBuilder()
                        .setRequest(BackupRequest.newBuilder().setId(5))
                        .addKeys(NodeKeys.newBuilder().setNodeId(1).setNumber(1));
        setBackups(quorum, Backups.EMPTY.with(state.setAttempt(Attempt.newBuilder().setNumber(1))));
        var cut = quorum.image();
        var coordinator = new AttemptCoordinator(context, cut, new OffsetTable().capture());
        setBackups(
                quorum,
                Backups.EMPTY.with(
                        state.setAttempt(Attempt.newBuilder().setNumber(currentAttempt))));

        coordinator.tick(cut);

        assertThat(quorum.image().backups().state().hasRequest()).isEqualTo(currentAttempt != 1);
    }

    @Test
    void aSweepWithAnOldStateKeepsLaterBackups() throws IOException {
        var outdated =
                Backups.EMPTY.with(BackupState.newBuilder().setLastNumber(2).setSettledNumber(1));
        store.write(BackupKeys.METADATA + 1, new byte[1]);
        stored(2);
        stored(3);

        assertThat(BackupSweep.run(store, outdated)).isEqualTo(1);

        assertThat(store.sizes(store.keys().of("backups/"))).hasSize(4);
    }

    @Test
    void aStoreWithoutAnyKnownBackupIsNotAdopted() {
        var recovered = recover(backup(1));

        keeper.tick(recovered.image());

        assertThat(recovered.image().backups().suspendsDeletion()).isTrue();
        assertThat(keeper.activities().map(Activity::failure).filter(Objects::nonNull))
                .singleElement()
                .asString()
                .contains("remote.storage.url");
    }
}
