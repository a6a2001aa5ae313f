package io.moldau.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.CommandResult;
import io.moldau.cli.TestCommands;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.OutputTarget;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `moldau consume` moves no group past a record that it has not delivered.
class UndeliveredRecordsTest {
    private static final List<String> MIXED = List.of("1", "2", "not json", "4");
    private static final String FAST = " -X fetch.max.wait.ms=10";

    @TempDir static Path directory;
    private static InProcessNodes node;

    @BeforeAll
    static void start() {
        node =
                TestNodes.withApi(
                        directory,
                        1,
                        Map.of(
                                "group.share.min.record.lock.duration.ms", "1000",
                                "group.share.min.heartbeat.interval.ms", "100",
                                "group.share.heartbeat.interval.ms", "100"));
        create("mixed", MIXED);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static void create(String topic, List<String> values) {
        node.commands().run("topics create %s -p 1".formatted(topic));
        try (var producer = node.clients().producer()) {
            for (var value : values) {
                var _ = producer.send(new ProducerRecord<>(topic, value));
            }
        }
    }

    /// Returns the options that join a new group. A share group drops a record after its second
    /// delivery.
    private static String join(String option, String name) {
        var group = name + option;
        if (option.equals("--share")) {
            node.commands()
                    .run(
                            "configs set group %s share.auto.offset.reset=earliest share.delivery.count.limit=2"
                                    .formatted(group));
        }
        return option + " " + group + FAST;
    }

    private static CommandResult run(String line) {
        return CommandResult.of(line + " -b " + node.bootstrap());
    }

    @ParameterizedTest
    @ValueSource(strings = {"-G", "--share"})
    void stopsAtARecordOfAnotherFormatHoweverOftenItRuns(String option) {
        var consume = "consume mixed -e " + join(option, "format");

        var first = run(consume + " --value-format json");
        var later =
                IntStream.range(0, 2).mapToObj(_ -> run(consume + " --value-format json")).toList();

        assertThat(later).allMatch(result -> result.status() == ExitStatus.FAILURE);
        assertThat(node.commands().run(consume)).containsExactly("not json", "4");
        assertThat(first.status()).isEqualTo(ExitStatus.FAILURE);
        assertThat(first.text()).startsWith("1\n2\nmoldau: ").contains("--skip-undecodable");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-G", "--share"})
    void skipsSuchARecordOnRequest(String option) {
        var consume = "consume mixed -e " + join(option, "skip");

        var result = run(consume + " --value-format json --skip-undecodable");

        assertThat(result.text().lines()).containsSubsequence("1", "2", "4");
        assertThat(result.text()).contains("1 of 4 records could not be decoded");
        assertThat(node.commands().run(consume)).isEmpty();
    }

    @Test
    void anExportDeliversSuchARecordAsBytes() {
        var consume = "consume mixed -e " + join("-G", "export");

        var result = run(consume + " --value-format json --format json");

        assertThat(result.text()).contains("\"value\":\"not json\"", "\"offset\":3");
        assertThat(node.commands().run(consume)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"-G unmatched", "-X group.id=unmatched"})
    void refusesAFilterThatWouldCommitTheOtherRecords(String group) {
        var result = run("consume mixed -e --search 4 " + group);

        assertThat(result.status()).isEqualTo(ExitStatus.USAGE);
        assertThat(result.text()).contains("--skip-unmatched");
    }

    @Test
    void stopsAtARecordThatTheFilterCannotCompare() {
        var consume = "consume mixed -e " + join("-G", "filter");

        var result = run(consume + " --value-format json --filter value>1 --skip-unmatched");

        assertThat(result.text()).startsWith("2\nmoldau: ");
        assertThat(node.commands().run(consume)).containsExactly("not json", "4");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "consume mixed -o 3 -c 1 -X group.id=seek",
                "kafka-console-consumer --topic mixed --partition 0 --offset 3 --max-messages 1 --consumer-property group.id=seek"
            })
    void aStartOffsetDoesNotMoveTheGroupOfTheClientSettings(String line) {
        var group = "seek" + line.length();

        CommandResult.of(line.replace("seek", group) + " --bootstrap-server " + node.bootstrap())
                .assertSuccess();

        assertThat(node.commands().run("consume mixed -e -G " + group + FAST)).isEqualTo(MIXED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-G", "--share"})
    void failsIfTheOutputCannotBeWritten(String option) {
        var consume = "consume mixed -e " + join(option, "full");
        var full =
                new OutputStream() {
                    @Override
                    public void write(int b) throws IOException {
                        throw new IOException("No space left on device");
                    }
                };
        var session =
                new CliSession(
                        InputStream.nullInputStream(),
                        new PrintStream(full, false, UTF_8),
                        System.err,
                        false);

        int status = node.commands().status(session, consume);

        assertThat(status).isEqualTo(ExitStatus.FAILURE);
        assertThat(node.commands().run(consume)).isEqualTo(MIXED);
    }

    @Test
    void aResetDoesNotShiftAnOffsetThatTheGroupLacks() {
        var result = run("groups reset-offsets shifted --topic mixed --to +1 --execute");

        assertThat(result.text()).contains("Cannot shift the offset of mixed-0");
        assertThat(node.commands().run("consume mixed -e -G shifted" + FAST)).isEqualTo(MIXED);
    }

    /// A pipe whose reader takes the first bytes and exits. All writes succeed.
    private static final class ShortReader extends ByteArrayOutputStream implements OutputTarget {
        private final int bytes;

        ShortReader(int bytes) {
            this.bytes = bytes;
        }

        @Override
        public int unread() {
            return Math.max(0, size() - bytes);
        }

        @Override
        public boolean isAbandoned() {
            return size() >= bytes;
        }

        String consume(String line) {
            node.commands().run(sessionOf(this, this), line);
            return toString(UTF_8).substring(0, bytes);
        }
    }

    private static CliSession sessionOf(ByteArrayOutputStream out, OutputTarget target) {
        return new CliSession(
                InputStream.nullInputStream(),
                TestCommands.printingTo(out),
                System.err,
                false,
                target);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-G", "--share"})
    void eachRunContinuesAfterTheRecordsThatWereReadFromThePipe(String option) {
        var topic = "piped" + option;
        create(topic, List.of("a", "b", "c", "d", "e"));
        var consume = "consume %s -e %s".formatted(topic, join(option, "pipe"));

        var read =
                IntStream.range(0, 3).mapToObj(_ -> new ShortReader(2).consume(consume)).toList();

        assertThat(read).containsExactly("a\n", "b\n", "c\n");
        assertThat(node.commands().run(consume)).containsExactly("d", "e");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-G", "--share"})
    void failsIfTheFileCannotBeSynced(String option) {
        var consume = "consume mixed -e " + join(option, "sync");
        var failing =
                new OutputTarget() {
                    @Override
                    public boolean sync() {
                        return false;
                    }
                };

        int status =
                node.commands().status(sessionOf(new ByteArrayOutputStream(), failing), consume);

        assertThat(status).isEqualTo(ExitStatus.FAILURE);
        assertThat(node.commands().run(consume)).isEqualTo(MIXED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void acquiresNothingForAnOutputThatCannotTakeIt(boolean isFull) {
        var consume = "consume mixed -e " + join("--share", "unusable" + isFull);
        var out = new ByteArrayOutputStream();
        var unusable =
                new OutputTarget() {
                    @Override
                    public int unread() {
                        return isFull ? 0 : out.size();
                    }

                    @Override
                    public boolean isAbandoned() {
                        return !isFull;
                    }

                    @Override
                    public boolean isFull() {
                        return isFull;
                    }

                    @Override
                    public boolean sync() {
                        return !isFull;
                    }
                };

        var statuses =
                IntStream.range(0, 2)
                        .mapToObj(_ -> node.commands().status(sessionOf(out, unusable), consume))
                        .toList();

        assertThat(node.commands().run(consume)).isEqualTo(MIXED);
        assertThat(statuses).containsOnly(isFull ? ExitStatus.FAILURE : ExitStatus.OK);
    }

    @Test
    void namesARecordWhoseLastDeliveryWasNotRead() {
        node.commands().run("configs set group last share.auto.offset.reset=earliest");
        var err = new ByteArrayOutputStream();
        var statuses = new ArrayList<Integer>();

        for (int i = 0; i < 5; i++) {
            var reader = new ShortReader(1);
            var session =
                    new CliSession(
                            InputStream.nullInputStream(),
                            TestCommands.printingTo(reader),
                            TestCommands.printingTo(err),
                            false,
                            reader);
            statuses.add(node.commands().status(session, "consume mixed -e --share last" + FAST));
        }

        assertThat(statuses).containsExactly(0, 0, 0, 0, ExitStatus.FAILURE);
        assertThat(err.toString(UTF_8))
                .containsOnlyOnce("has dropped")
                .contains("moldau consume mixed -p 0 -o 0 -c 1");
        assertThat(node.commands().run("consume mixed -p 0 -o 0 -c 1")).containsExactly("1");
    }

    @Test
    void keepsTheLockOfARecordThatWaitsForASlowReader() {
        var consume = "consume mixed -c 1 " + join("--share", "slow");
        node.commands().run("configs set group slow--share share.record.lock.duration.ms=2000");
        var out = new ByteArrayOutputStream();
        var slow =
                new OutputTarget() {
                    private long waitingSinceNanos;

                    @Override
                    public int unread() {
                        if (waitingSinceNanos == 0) {
                            waitingSinceNanos = System.nanoTime();
                        }
                        long waitedNanos = System.nanoTime() - waitingSinceNanos;
                        return waitedNanos < TimeUnit.MILLISECONDS.toNanos(2500) ? out.size() : 0;
                    }
                };

        node.commands().run(sessionOf(out, slow), consume);

        assertThat(out.toString(UTF_8)).isEqualTo("1\n");
        assertThat(node.commands().run(consume)).containsExactly("2");
    }

    @Test
    void printsEachRecordOfALongShareRunOnce() {
        var values = IntStream.range(0, 1_200).mapToObj(Integer::toString).toList();
        create("long", values);
        var consume = "consume long " + join("--share", "long");

        var printed = new ArrayList<>(node.commands().run(consume + " -c 1100"));
        printed.addAll(node.commands().run(consume + " -e"));

        assertThat(printed).isEqualTo(values);
    }
}
