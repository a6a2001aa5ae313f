package io.moldau.broker.tiering;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.group.InMemoryMetadataStore;
import io.moldau.broker.objectstore.StoreException;
import io.moldau.broker.tiering.owner.NamedStore;
import io.moldau.broker.tiering.owner.OwnerContext;
import io.moldau.broker.tiering.owner.StoreOwner;
import io.moldau.env.Disk;
import io.moldau.env.ManualClock;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.ChangeBackups;
import io.moldau.metadata.MetadataCommand.ChangeTiering;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.SetClusterId;
import io.moldau.metadata.Outcome;
import io.moldau.proto.backup.BackupChange;
import io.moldau.proto.backup.BackupRequest;
import io.moldau.proto.backup.FailAttempt;
import io.moldau.proto.backup.Failure;
import io.moldau.proto.tiering.Claim;
import io.moldau.proto.tiering.ConfirmClaim;
import io.moldau.proto.tiering.MoveChange;
import io.moldau.proto.tiering.ProposeClaim;
import io.moldau.proto.tiering.StoreChange;
import io.moldau.proto.tiering.TieringChange;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A node resumes its work on the store after others have continued without it.
class PausedOwnerTest {
    private final InMemoryMetadataStore metadata = new InMemoryMetadataStore();
    private final MemoryStore store = new MemoryStore();
    private final MemoryStore next = new MemoryStore();
    private final ManualClock clock = new ManualClock();

    private StoreOwner owner(int nodeId) {
        return new StoreOwner(
                new OwnerContext(
                        nodeId,
                        metadata,
                        new NamedStore("test", "test", store),
                        new NamedStore("next", "next", next),
                        new TieringOptions(
                                Path.of("cache"),
                                () -> 0,
                                1,
                                1_000,
                                1_000,
                                10,
                                1_000,
                                1_000,
                                () -> 1_000,
                                () -> 1,
                                () -> Long.MAX_VALUE,
                                () -> Long.MAX_VALUE),
                        new TieringWorkers(
                                Runnable::run,
                                Runnable::run,
                                Runnable::run,
                                clock,
                                Disk.system(),
                                () -> 1)));
    }

    private void change(BackupChange.Builder change) {
        assertThat(metadata.apply(new ChangeBackups(change.build())))
                .isInstanceOf(Outcome.Accepted.class);
    }

    private void requestBackup(long id) {
        change(BackupChange.newBuilder().setRequest(BackupRequest.newBuilder().setId(id)));
    }

    private Outcome apply(StoreChange.Builder change) {
        return metadata.apply(
                new ChangeTiering(TieringChange.newBuilder().setStore(change).build()));
    }

    private Outcome move(int pause, MoveChange.Builder change) {
        return apply(StoreChange.newBuilder().setMove(change.setId(1).setPause(pause)));
    }

    private void pauseWrites(int pause) {
        move(pause, MoveChange.newBuilder().setPaused(true));
        for (var node : metadata.image().brokers()) {
            move(pause, MoveChange.newBuilder().setReadyNodeEpoch(node.nodeEpoch()));
        }
    }

    @BeforeEach
    void useStore() {
        clock.advance(1_000);
        metadata.apply(new SetClusterId("east"));
        metadata.apply(new RaiseFeatureLevel("east", FeatureLevel.NEWEST));
        metadata.withNode(2);
        requestBackup(1);
    }

    @Test
    void deletesNothingOnceAnotherClusterHasClaimedTheStore() throws IOException {
        var owner = owner(1);
        owner.tick();
        clock.advance(1_000);
        store.objects.put("east/backups/metadata/1", new byte[1]);
        owner.store().delete("east/backups/metadata/1");
        store.objects.put("east/backups/metadata/2", new byte[1]);
        store.objects.put("east/claims/00000000000000000002-00000000000000ff", new byte[1]);
        clock.advance(1_000);

        assertThatThrownBy(() -> owner.store().delete("east/backups/metadata/2"))
                .isInstanceOf(StoreException.class);

        assertThat(store.objects)
                .containsKey("east/backups/metadata/2")
                .doesNotContainKey("east/backups/metadata/1");
    }

    @Test
    void aCopyFromAnEarlierPauseOfTheWritesDoesNotCompleteAMove() {
        owner(1).tick();
        move(0, MoveChange.newBuilder().setBegin(7));
        pauseWrites(1);
        var claim = Claim.newBuilder().setSequence(2).build();
        apply(
                StoreChange.newBuilder()
                        .setPropose(
                                ProposeClaim.newBuilder()
                                        .setClaim(claim)
                                        .setWrittenSequence(1)
                                        .setForMove(true)));
        move(1, MoveChange.newBuilder().setPaused(false));
        pauseWrites(2);

        assertThat(move(1, MoveChange.newBuilder().setComplete(claim)))
                .isInstanceOf(Outcome.Rejected.class);

        assertThat(move(2, MoveChange.newBuilder().setComplete(claim)))
                .isInstanceOf(Outcome.Accepted.class);
    }

    @Test
    void theTimeInWhichANodeDidNotRunDoesNotFailAMove() {
        owner(1).tick();
        next.objects.put("east/claims/move-0000000000000001", new byte[1]);
        move(0, MoveChange.newBuilder().setBegin(7));
        move(1, MoveChange.newBuilder().setPaused(true));
        var owner = owner(2);
        owner.tick();

        clock.advance(600_000);
        owner.tick();

        assertThat(metadata.image().tieredLogs().state().getStore().hasMove()).isTrue();
        for (int second = 0; second < 120; second++) {
            clock.advance(1_000);
            owner.tick();
        }
        assertThat(metadata.image().tieredLogs().state().getStore().getFailedMove().getError())
                .startsWith("The nodes [1] have not");
    }

    @Test
    void aClaimIsNotDeletedWhileItsWriterCanStillConfirmIt() {
        // Node 1 proposes and writes a claim, and is paused before it confirms that.
        metadata.hold();
        owner(1).tick();
        metadata.releaseFirst();
        metadata.dropInFlight();
        metadata.release();
        var claim = metadata.image().tieredLogs().state().getStore().getProposed(0);
        assertThat(store.objects).hasSize(1);
        metadata.fence(1);
        change(
                BackupChange.newBuilder()
                        .setFail(
                                FailAttempt.newBuilder()
                                        .setPermanent(true)
                                        .setFailure(Failure.newBuilder().setRequestId(1))));
        var successor = owner(2);
        successor.tick();
        requestBackup(2);

        apply(StoreChange.newBuilder().setConfirm(ConfirmClaim.newBuilder().setClaim(claim)));
        clock.advance(1_000);
        successor.tick();

        assertThat(successor.obstacle()).isNull();
        assertThat(successor.mayWrite()).isTrue();
    }
}
