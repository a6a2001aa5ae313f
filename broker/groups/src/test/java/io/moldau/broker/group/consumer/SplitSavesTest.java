package io.moldau.broker.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.common.HeartbeatGroupEntry;
import io.moldau.metadata.ConsumerGroupImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.codec.CommandCodec;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/// Saves a consumer group whose changes exceed one command.
class SplitSavesTest {
    private static final int MEMBERS = 8;

    /// Three such subscriptions fill a command.
    private static List<String> longSubscription(int variant) {
        return List.of("t", variant + "x".repeat((int) HeartbeatGroupEntry.COMMAND_BYTES / 3));
    }

    @Property(tries = 6, seed = "1")
    void everyCommandFitsAndLeavesEachPartitionOneOwner(@ForAll long seed) {
        var random = new Random(seed);
        var fixture = ConsumerGroupFixture.stable(24, "first");
        fixture.savesAtOnce = false;
        for (int step = 0; step < 30; step++) {
            if (fixture.clients.size() < MEMBERS) {
                fixture.client("m" + random.nextInt(1_000_000)).topics =
                        longSubscription(random.nextInt(3));
            } else {
                fixture.clients.get(random.nextInt(MEMBERS)).leaves();
            }
            var changing = fixture.clients.get(random.nextInt(fixture.clients.size()));
            changing.topics = longSubscription(random.nextInt(3));
            changing.sendsFullRequest = true;
            Collections.shuffle(fixture.clients, random);
            fixture.clients.forEach(ConsumerGroupFixture.Client::heartbeats);
            for (int i = random.nextInt(3); i > 0 && fixture.group.mayBeginSave(); i--) {
                boolean isKnown = random.nextInt(4) > 0;
                save(fixture, isKnown || random.nextBoolean(), isKnown);
            }
        }
        while (fixture.group.mayBeginSave()) {
            save(fixture, true, true);
        }

        assertThat(fixture.store.image().consumerGroup("g").members().values())
                .containsExactlyInAnyOrderElementsOf(
                        fixture.group.view().members().stream()
                                .map(ConsumerGroupView.Member::image)
                                .toList());
    }

    private static void save(ConsumerGroupFixture fixture, boolean isApplied, boolean isKnown) {
        var command = fixture.group.beginSave(MetadataCommand.ANY_COORDINATOR);
        var encoded = CommandCodec.encode(command);
        assertThat((long) encoded.getSerializedSize())
                .isLessThan(3 * HeartbeatGroupEntry.COMMAND_BYTES / 2);
        if (isApplied) {
            fixture.store.apply(CommandCodec.decode(encoded));
        }
        fixture.group.onSaveCompleted(isKnown);
        assertThat(fixture.store.image().consumerGroup("g").members().values())
                .flatExtracting(ConsumerGroupImage.Member::partitions)
                .doesNotHaveDuplicates();
    }
}
