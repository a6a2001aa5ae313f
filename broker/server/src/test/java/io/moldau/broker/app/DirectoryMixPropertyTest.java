package io.moldau.broker.app;

import static io.moldau.broker.app.DataFixture.admin;
import static io.moldau.broker.app.DataFixture.contents;
import static io.moldau.broker.app.DataFixture.copy;
import static io.moldau.broker.app.DataFixture.createAndFill;
import static io.moldau.broker.app.DataFixture.delete;
import static io.moldau.broker.app.DataFixture.produce;
import static io.moldau.broker.app.DataFixture.records;
import static io.moldau.broker.app.DataFixture.remove;
import static io.moldau.broker.app.DataFixture.start;
import static io.moldau.broker.app.DataFixture.strays;
import static io.moldau.broker.app.DataFixture.value;
import static io.moldau.broker.app.DataFixture.writeKafkaDirectory;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.exit.ExitReason;
import io.moldau.broker.app.exit.StartupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.BeforeContainer;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;

/// A real node starts on random mixes of its own, old, foreign and empty directories. No record
/// disappears unless its topic was deleted, and a rejected start writes nothing.
class DirectoryMixPropertyTest {
    private static final Pattern VALUE = Pattern.compile("(own|twin|other|kafka)/[a-z]+-[01];");
    private static final Map<String, String> FIXED_ID =
            Map.of("moldau.cluster.id", DataFixture.KAFKA_CLUSTER);
    private static final List<String> FIRST_DISKS =
            List.of(
                    "own/a", "own/a", "own/a", "old/a", "old/a", "twin/a", "other/a", "own/b",
                    "empty");
    private static final List<String> OTHER_DISKS =
            List.of(
                    "own/b", "own/b", "own/b", "old/b", "old/b", "old/a", "own/a", "twin/b",
                    "other/b", "kafka", "empty");

    private static Path root;
    private static int started;
    private static int rejected;
    private static int withStrays;

    /// An additional modification of a disk.
    enum Change {
        NONE,
        /// The operator has deleted `meta.properties` to override a rejection.
        OVERRIDDEN,
        /// It was last used by a release that wrote no generation and no list of replicas.
        EARLIER_RELEASE
    }

    record DiskImage(String source, Change change) {}

    /// `own` has the topics `kept`, `recent` and a second `reused`. `old` is an earlier copy of it,
    /// with `kept` and the first `reused`, which was deleted since. `twin` is another cluster with
    /// the same cluster id and node id.
    @BeforeContainer
    static void prepareDisks() throws Exception {
        root = Files.createTempDirectory("directory-mix");
        try (var node = start(FIXED_ID, image("own/a"), image("own/b"))) {
            createAndFill(node, "kept", "own");
            createAndFill(node, "reused", "deleted");
        }
        copy(image("own"), image("old"));
        try (var node = start(image("own/a"), image("own/b"))) {
            delete(node, "reused");
            createAndFill(node, "reused", "own");
            createAndFill(node, "recent", "own");
            produce(node, "kept", 0, value("own", "later", 0));
            produce(node, "kept", 1, value("own", "later", 1));
        }
        for (var name : List.of("twin", "other")) {
            try (var node =
                    start(
                            name.equals("twin") ? FIXED_ID : Map.of(),
                            image(name + "/a"),
                            image(name + "/b"))) {
                createAndFill(node, "kept", name);
            }
        }
        writeKafkaDirectory(image("kafka"));
        Files.createDirectories(image("empty"));
    }

    private static Path image(String name) {
        return root.resolve("images").resolve(name);
    }

    @AfterContainer
    static void coveredEachOutcome() throws IOException {
        remove(root);
        assertThat(List.of(started, rejected, withStrays)).allMatch(count -> count >= 5);
    }

    @Provide
    Arbitrary<List<DiskImage>> mixes() {
        return Arbitraries.randomValue(random -> {
            var mix = new ArrayList<DiskImage>();
            var common = Change.values()[random.nextInt(Change.values().length)];
            for (int i = 0, count = 2 + random.nextInt(2); i < count; i++) {
                var sources = i == 0 ? FIRST_DISKS : OTHER_DISKS;
                var change =
                        random.nextInt(4) > 0
                                ? common
                                : Change.values()[random.nextInt(Change.values().length)];
                mix.add(new DiskImage(sources.get(random.nextInt(sources.size())), change));
            }
            return mix;
        });
    }

    @Property(tries = 60, seed = "20261226", shrinking = ShrinkingMode.OFF)
    void noRecordDisappearsUnlessItsTopicWasDeleted(@ForAll("mixes") List<DiskImage> mix)
            throws Exception {
        var machine = root.resolve("machine");
        remove(machine);
        var logDirs = new Path[mix.size()];
        for (int i = 0; i < logDirs.length; i++) {
            logDirs[i] = machine.resolve("disk" + i);
            mount(mix.get(i), logDirs[i]);
        }
        var files = contents(machine);
        var values = values(machine);

        try {
            readEverything(logDirs);
        } catch (StartupException e) {
            rejected++;
            assertThat(e.reason()).isIn(ExitReason.DATA_DIRECTORY, ExitReason.OTHER_CLUSTER);
            assertThat(contents(machine).equals(files)).as("nothing is written").isTrue();
            return;
        }
        start(logDirs).close(); // The first start must not create a reason to delete.

        started++;
        withStrays += strays(logDirs).isEmpty() ? 0 : 1;
        assertThat(mix).noneMatch(disk -> disk.source().equals("kafka"));
        assertThat(values(machine)).containsExactlyInAnyOrderElementsOf(values);
    }

    /// Reads every partition, because logs are opened on first use. Accepts the loss of missing
    /// logs.
    private static void readEverything(Path[] logDirs) throws Exception {
        try (var node = start(logDirs);
                var admin = admin(node)) {
            var ends = new HashMap<TopicPartition, OffsetSpec>();
            for (var topic : admin.listTopics().names().get()) {
                ends.put(new TopicPartition(topic, 0), OffsetSpec.latest());
                ends.put(new TopicPartition(topic, 1), OffsetSpec.latest());
            }
            admin.electLeaders(ElectionType.UNCLEAN, null).all().get();
            admin.listOffsets(ends).all().get();
        }
    }

    private static void mount(DiskImage disk, Path target) throws IOException {
        copy(image(disk.source()), target);
        var removed =
                switch (disk.change()) {
                    case NONE -> List.<String>of();
                    case OVERRIDDEN -> List.of("meta.properties");
                    case EARLIER_RELEASE ->
                            List.of(
                                    "generation.properties",
                                    "quorum/generation.properties",
                                    "quorum/assigned-replicas");
                };
        for (var name : removed) {
            Files.deleteIfExists(target.resolve(name));
        }
    }

    /// Returns each copy of each record, except those of the deleted topic.
    private static List<String> values(Path machine) throws IOException {
        return VALUE.matcher(records(machine)).results().map(MatchResult::group).toList();
    }
}
