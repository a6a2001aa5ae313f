package io.moldau.metadata.codec;

import static io.moldau.metadata.codec.RandomCommands.IDS;
import static io.moldau.metadata.codec.RandomCommands.KINDS;
import static io.moldau.metadata.codec.RandomCommands.NAMES;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.MetadataCommand.InitProducerId;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RestoreTopic;
import io.moldau.metadata.MetadataCommand.TrashTopic;
import io.moldau.metadata.MetadataCommand.TxnOffsetCommit;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.TopicCommits;
import io.moldau.metadata.machine.MetadataState;
import io.moldau.proto.backup.BackupState;
import io.moldau.proto.backup.Restore;
import io.moldau.testing.Tier;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Keys with equal hash codes are in the order of their insertion, which a snapshot does not keep.
/// Neither the state nor an outcome may depend on that order. `-Dmoldau.order.seeds` sets the
/// number of seeds.
class MapOrderPropertyTest {
    private static final int SEEDS =
            Integer.getInteger("moldau.order.seeds", Tier.runsWholeMatrices() ? 500 : 40);
    private static final int COMMANDS_PER_KIND = 3;

    private final Set<FieldDescriptor> acceptedKinds = new HashSet<>();
    private final List<MetadataCommand> applied = new ArrayList<>();
    private MetadataState original;
    private MetadataState restarting;

    @Test
    void aNodeThatRestartsFromSnapshotsAgreesWithOneThatNeverDoes() throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            run(new Random(new SplittableRandom(seed).nextLong()));
        }

        assertThat(KINDS)
                .as(
                        "commands that were never accepted; RandomCommands must draw valid values for them")
                .filteredOn(kind -> !acceptedKinds.contains(kind))
                .isEmpty();
    }

    @Test
    void aTransactionCommitsTheOffsetsOfCollidingGroupsForATopicInTheTrash() throws IOException {
        startCluster();
        apply(new InitProducerId("job", 60_000, null, 1));
        var producer = original.image().transactions().get("job").producer();
        var commits =
                new TopicCommits(
                        IDS.getFirst(),
                        NAMES.getFirst(),
                        List.of(new PartitionCommit(0, 5, -1, "")));
        for (var group : List.of("job-c0", "job-an")) {
            var offsets = new CommitOffsets(group, 1, -1, List.of(commits), -1);
            apply(new TxnOffsetCommit("job", producer, true, offsets.toBlock(), 1));
        }
        restart();
        apply(new TrashTopic(IDS.getFirst(), 2, 1_000));

        apply(new EndTransaction("job", producer, true, true, 3));

        apply(new RestoreTopic(IDS.getFirst()));
        assertThat(restarting.offsets().groups()).containsOnly("job-c0", "job-an");
    }

    /// A seed omits half of the kinds, so that the results of the others are not always undone.
    private void run(Random random) throws IOException {
        var kinds = new ArrayList<FieldDescriptor>();
        KINDS.stream()
                .filter(_ -> random.nextBoolean())
                .forEach(kind -> kinds.addAll(Collections.nCopies(COMMANDS_PER_KIND, kind)));
        Collections.shuffle(kinds, random);
        var commands = new RandomCommands(random);
        // Only a cluster without nodes accepts the offers of an import.
        startWithoutNodes();
        applyRandom(
                kinds.stream().filter(kind -> kind.getName().equals("kafka_import")).toList(),
                commands,
                random);
        startCluster();
        openTransaction(commands);
        if (random.nextInt(4) == 0) {
            List.of(original, restarting).forEach(MapOrderPropertyTest::beginRestore);
        }
        applyRandom(kinds, commands, random);
    }

    private void applyRandom(List<FieldDescriptor> kinds, RandomCommands commands, Random random)
            throws IOException {
        for (var kind : kinds) {
            var command = commands.draw(kind, original);
            if (command.isPresent()) {
                apply(command.get());
                acceptedKinds.add(kind);
            }
            if (random.nextInt(3) == 0) {
                restart();
            }
        }
    }

    private void startWithoutNodes() {
        applied.clear();
        original = new MetadataState();
        restarting = new MetadataState();
    }

    private void startCluster() {
        startWithoutNodes();
        for (int id = 1; id <= 3; id++) {
            apply(Images.node(id, id, null));
            apply(Images.unfence(id, original.image()));
        }
        apply(new RaiseFeatureLevel("", FeatureLevel.NEWEST));
        for (int i = 0; i < 2; i++) {
            apply(CreateTopic.withAutomaticPlacement(NAMES.get(i), IDS.get(i), 2, 2, Map.of(), 1));
        }
    }

    /// Random commands rarely add the offsets of several groups to one transaction.
    private void openTransaction(RandomCommands commands) {
        var id = NAMES.getFirst();
        apply(new InitProducerId(id, 60_000, null, 1));
        var producer = original.image().transactions().get(id).producer();
        for (int i = 0; i < 6; i++) {
            apply(new TxnOffsetCommit(id, producer, true, commands.offsets().toBlock(), 1));
        }
    }

    private static void beginRestore(MetadataState state) {
        var restore = Restore.newBuilder().setId(1).setPublished(true).setWholeCluster(true);
        var backups = state.image().backups().with(BackupState.newBuilder().setRestore(restore));
        state.restoreImage(new ImageEdit(state.image()).backups(backups).build());
    }

    private void apply(MetadataCommand command) {
        applied.add(command);
        assertThat(restarting.apply(command))
                .as("the outcome of the last of %s", applied)
                .isEqualTo(original.apply(command));
        assertAgreement();
    }

    private void restart() throws IOException {
        var snapshot = new ByteArrayOutputStream();
        SnapshotCodec.write(restarting, snapshot);
        restarting = new MetadataState();
        SnapshotCodec.read(restarting, new ByteArrayInputStream(snapshot.toByteArray()));
        assertAgreement();
    }

    private void assertAgreement() {
        assertThat(checksum(restarting))
                .as("the checksum after %s", applied)
                .isEqualTo(checksum(original));
    }

    private static Map<String, Integer> checksum(MetadataState state) {
        try (var offsets = state.offsetTable().capture()) {
            return StateChecksum.of(state.image(), offsets).parts();
        }
    }
}
