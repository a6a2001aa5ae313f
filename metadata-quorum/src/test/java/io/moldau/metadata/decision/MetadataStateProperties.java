package io.moldau.metadata.decision;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.codec.CommandCodec;
import io.moldau.metadata.codec.SnapshotCodec;
import io.moldau.metadata.codec.StateChecksum;
import io.moldau.metadata.machine.MetadataState;
import io.moldau.proto.metadata.Command;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/// Properties that must hold for any command sequence that a subclass generates.
abstract class MetadataStateProperties {
    @Provide
    abstract Arbitrary<List<MetadataCommand>> commands();

    /// Returns the state before the first command.
    MetadataState state() {
        return new MetadataState();
    }

    /// Decoding an encoded command returns an equal command.
    @Property(tries = 150)
    void commandsRoundTripThroughTheirEncoding(@ForAll("commands") List<MetadataCommand> commands)
            throws IOException {
        for (var command : commands) {
            var bytes = CommandCodec.encode(command).toByteArray();
            assertThat(CommandCodec.decode(Command.parseFrom(bytes))).isEqualTo(command);
        }
    }

    /// Restoring a snapshot and applying further commands gives the same bytes as applying all
    /// commands directly.
    @Property(tries = 150)
    void aRestoredStateBehavesLikeTheOriginal(
            @ForAll("commands") List<MetadataCommand> before,
            @ForAll("commands") List<MetadataCommand> after)
            throws IOException {
        var original = state();
        before.forEach(original::apply);
        original.advanceTo(before.size());
        var restored = new MetadataState();
        SnapshotCodec.read(restored, new ByteArrayInputStream(bytes(original)));

        for (var command : after) {
            assertThat(restored.apply(command)).isEqualTo(original.apply(command));
        }

        assertThat(restored.image().transactions()).isEqualTo(original.image().transactions());
        assertThat(bytes(restored)).isEqualTo(bytes(original));
    }

    /// A snapshot has the state at its capture, whatever is applied before it is written.
    @Property(tries = 100)
    void laterCommandsDoNotChangeACapturedState(
            @ForAll("commands") List<MetadataCommand> before,
            @ForAll("commands") List<MetadataCommand> after)
            throws IOException {
        var state = state();
        before.forEach(state::apply);
        var expected = bytes(state);
        var image = state.image();
        var out = new ByteArrayOutputStream();

        try (var offsets = state.offsetTable().capture()) {
            after.forEach(state::apply);
            SnapshotCodec.write(image, offsets, out);
        }

        assertThat(out.toByteArray()).isEqualTo(expected);
        var transactions = state.image().transactions();
        assertThat(transactions.active())
                .containsExactlyInAnyOrderElementsOf(
                        transactions.all().stream()
                                .filter(transaction -> transaction.openOrExpected(0) != null)
                                .toList());
    }

    /// A node that restarts from a snapshot at any time has the checksum of one that never does.
    @Property(tries = 100)
    void theChecksumDoesNotDependOnSnapshots(
            @ForAll("commands") List<MetadataCommand> commands, @ForAll long seed)
            throws IOException {
        var random = new Random(seed);
        var original = state();
        var restarting = state();

        for (var command : commands) {
            original.apply(command);
            restarting.apply(CommandCodec.decode(CommandCodec.encode(command)));
            restarting.advanceTo(restarting.image().appliedIndex() + 1);
            if (random.nextInt(5) == 0) {
                var snapshot = bytes(restarting);
                restarting = new MetadataState();
                SnapshotCodec.read(restarting, new ByteArrayInputStream(snapshot));
            }

            assertThat(checksum(restarting, 1)).isEqualTo(checksum(original, 2));
        }
    }

    private static StateChecksum checksum(MetadataState state, int controllerId) {
        try (var offsets = state.offsetTable().capture()) {
            return StateChecksum.of(state.image().withController(controllerId), offsets);
        }
    }

    private static byte[] bytes(MetadataState state) throws IOException {
        var out = new ByteArrayOutputStream();
        SnapshotCodec.write(state, out);
        return out.toByteArray();
    }
}
