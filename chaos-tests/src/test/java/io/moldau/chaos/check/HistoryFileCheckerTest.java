package io.moldau.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.history.HistoryWriter;
import io.moldau.chaos.history.MicroOp.Send;
import io.moldau.chaos.history.OperationValue;
import io.moldau.chaos.timeline.FaultSpan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Each invalid history is a fixed test resource that contains exactly one kind of anomaly.
class HistoryFileCheckerTest {
    private static final String RELEASED_FIRST_LINE = "; key 0 is chaos-0-0";
    private static final String CURRENT_FIRST_LINE = "; Moldau history, format 2";

    @TempDir private Path directory;

    @Test
    void findsNoAnomalyInAValidHistory() {
        // when
        var result = HistoryFileChecker.check(history("good"));

        // then
        assertThat(result.anomalies()).isEmpty();
        assertThat(result.acknowledgedRecords()).isEqualTo(3);
        assertThat(result.readRecords()).isEqualTo(4);
        assertThat(result.unseen()).isZero();
        assertThat(result.operations().get("send").get("ok")).isEqualTo(2);
        assertThat(result.operations().get("send").get("fail")).isEqualTo(1);
        assertThat(result.operations().get("send").get("info")).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({
        "lost-write, lost-write, 1",
        "duplicate, duplicate, 3",
        "aborted-read, aborted-read, 3",
        "aborted-read-before-the-failure, aborted-read, 3",
        "precommitted-read, precommitted-read, 1",
        "torn-transaction, torn-transaction, 1",
        "G1c, G1c, 3",
        "inconsistent-offsets, inconsistent-offsets, 5",
        "nonmonotonic-send, nonmonotonic-send, 1",
        "nonmonotonic-poll, nonmonotonic-poll, 5",
        "poll-skip, poll-skip, 2",
        "unseen, unseen, 1",
        "unexpected-write, unexpected-write, 1",
        "commit-went-back, commit-went-back, 5",
        "group-poll-skip, poll-skip, 3",
        "read-before-commit, G1c, 5",
        "G1c-with-unknown-outcomes, G1c, 3",
        "G1c-in-real-time-through-two-transactions, G1c, 5",
        "aborted-read-inside-an-aborted-transaction, aborted-read, 3",
        "moved-with-unknown-outcome, duplicate, 1",
        "reordered-with-unknown-outcome, nonmonotonic-send, 1",
        "skip-after-an-abort, poll-skip, 11",
        "skip-after-an-assign, poll-skip, 13",
        "skip-inside-an-aborted-transaction, poll-skip, 7",
        "malformed-history, malformed-history, 2"
    })
    void reportsTheKindAndIndexOfAnAnomaly(String file, String label, long index) {
        // when
        var result = HistoryFileChecker.check(history(file));

        // then
        assertThat(result.counts().keySet()).containsExactly(label);
        assertThat(result.anomalies().getFirst().kind().label()).isEqualTo(label);
        assertThat(result.anomalies().getFirst().index()).isEqualTo(index);
    }

    /// `UNOWNED_POLL` is not found in history files. `GroupChecker` reports it, and
    /// `GroupCheckerTest` has its history. Only `RestoreChecker` reports the other two, and
    /// `RestoreCheckerTest` has theirs.
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"UNOWNED_POLL", "MISMATCHED_COMMIT", "HANGING_TRANSACTION"})
    void everyKindOfAnomalyHasAHistory(Anomaly.Kind kind) throws IOException {
        // given
        assertThat(HistoryFileCheckerTest.class.getResource(kind.label() + ".edn"))
                .as("test resource %s.edn", kind.label())
                .isNotNull();
        var file = history(kind.label());

        // when
        var result =
                kind == Anomaly.Kind.NOT_LINEARIZABLE
                        ? HistoryFileChecker.check(writeHistory(""), file, List.of())
                        : HistoryFileChecker.check(file);

        // then
        assertThat(result.counts()).containsOnlyKeys(kind.label());
    }

    @Test
    void aSendWithAnUnknownOutcomeMayBeAnAbortedTransaction() {
        // when
        var result =
                HistoryFileChecker.check(history("send-in-a-transaction-with-unknown-outcome"));

        // then
        assertThat(result.anomalies()).isEmpty();
        assertThat(result.acknowledgedRecords()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {RELEASED_FIRST_LINE, CURRENT_FIRST_LINE})
    void anOffsetInASendOfOurWorkloadsIsAnAcknowledgement(String firstLine) throws IOException {
        // given
        var file = withFirstLine(firstLine, "send-in-a-transaction-with-unknown-outcome");

        // when
        var result = HistoryFileChecker.check(file);

        // then
        assertThat(result.counts()).containsOnlyKeys("lost-write");
    }

    @Test
    void aReleasedWorkloadMayMoveAfterAnAssignOrAnAbort() throws IOException {
        // given
        var file = withFirstLine(RELEASED_FIRST_LINE, "unrecorded-position-changes");

        // when
        var result = HistoryFileChecker.check(file);

        // then
        assertThat(result.anomalies()).isEmpty();
    }

    @Test
    void theCurrentWorkloadMustRecordEveryPositionChange() throws IOException {
        // given
        var file = withFirstLine(CURRENT_FIRST_LINE, "unrecorded-position-changes");

        // when
        var result = HistoryFileChecker.check(file);

        // then
        assertThat(result.counts()).containsOnlyKeys("nonmonotonic-poll", "poll-skip");
    }

    @Test
    void anOperationInFlightAtTheEndIsNoUnavailability() {
        // given
        var file = directory.resolve("history.edn");
        var nanos = new AtomicLong();
        try (var history = HistoryWriter.open(file, () -> nanos.addAndGet(10_000_000_000L))) {
            history.invoke(0, "send", OperationValue.of(new Send(1, 7)));
        }

        // when
        var result = HistoryFileChecker.check(file);

        // then
        assertThat(result.unavailableIntervals()).isEmpty();
    }

    @Test
    void excerptContainsOnlyTheLostRecord() {
        // when
        var lost = HistoryFileChecker.check(history("lost-write")).anomalies().getFirst();

        // then
        assertThat(lost.detail())
                .isEqualTo(
                        "value 7 of key 1 was acknowledged at offset 0 but never read; the highest"
                                + " offset read is 1");
        assertThat(lost.excerpt())
                .containsExactly(
                        "{:index 0, :time 1000000, :process 0, :type :invoke, :f :send, :value"
                                + " [[:send 1 7]]}",
                        "{:index 1, :time 2000000, :process 0, :type :ok, :f :send, :value [[:send"
                                + " 1 [0 7]]]}");
    }

    @Test
    void excerptContainsOnlyTheRelevantRecordsOfAPoll() {
        // when
        var skip = HistoryFileChecker.check(history("nonmonotonic-poll")).anomalies().getFirst();

        // then
        assertThat(skip.excerpt())
                .containsExactly(
                        "{:index 3, :time 6000000, :process 1, :type :ok, :f :poll, :value [[:poll"
                                + " {1 [[0 7] [1 8]]}]]}",
                        "{:index 5, :time 8000000, :process 1, :type :ok, :f :poll, :value [[:poll"
                                + " {1 [[0 7]]}]]}");
    }

    @Test
    void countsAllAnomaliesAndRetainsTheFirstFew() throws IOException {
        // given
        var text = new StringBuilder();
        for (int i = 0; i < 50; i++) {
            text.append(
                    """
                    {:index %s, :time %s, :process 0, :type :invoke, :f :poll, :value [[:poll]]}
                    {:index %s, :time %s, :process 0, :type :ok, :f :poll, :value [[:poll {1 [[%s %s]]}]]}
                    """
                            .formatted(i * 2, i, i * 2 + 1, i, i, i));
        }

        // when
        var result = HistoryFileChecker.check(writeHistory(text.toString()));

        // then
        assertThat(result.counts()).containsEntry("unexpected-write", 50L);
        assertThat(result.anomalies()).hasSize(Findings.RETAINED_PER_KIND);
    }

    @Test
    void acceptsLinearizableTopicOperations() throws IOException {
        // when
        var result = HistoryFileChecker.check(writeHistory(""), history("linearizable"), List.of());

        // then
        assertThat(result.anomalies()).isEmpty();
        assertThat(result.operations().get("delete-topic"))
                .containsEntry("info", 1L)
                .containsEntry("fail", 1L);
    }

    @Test
    void oneTopicCannotBeCreatedTwice() throws IOException {
        // when
        var result =
                HistoryFileChecker.check(writeHistory(""), history("not-linearizable"), List.of());

        // then
        assertThat(result.counts()).containsEntry("not-linearizable", 1L);
        assertThat(result.anomalies().getFirst().excerpt()).hasSize(4);
    }

    @Test
    void aPartitionIsUnavailableFromItsFirstUnacknowledgedSendToTheNextAcknowledgement()
            throws IOException {
        // given: a send times out after two seconds, and the next one is acknowledged at 3.5 s
        var history =
                writeHistory(
                        """
                        {:index 0, :time 0, :process 0, :type :invoke, :f :send, :value [[:send 1 0]]}
                        {:index 1, :time 1000000, :process 0, :type :ok, :f :send, :value [[:send 1 [0 0]]]}
                        {:index 2, :time 1000000000, :process 0, :type :invoke, :f :send, :value [[:send 1 1]]}
                        {:index 3, :time 3000000000, :process 0, :type :info, :f :send, :value [[:send 1 1]]}
                        {:index 4, :time 3100000000, :process 1, :type :invoke, :f :send, :value [[:send 1 2]]}
                        {:index 5, :time 3500000000, :process 1, :type :ok, :f :send, :value [[:send 1 [1 2]]]}
                        {:index 6, :time 3600000000, :process 2, :type :invoke, :f :poll, :value [[:poll]]}
                        {:index 7, :time 3700000000, :process 2, :type :ok, :f :poll, :value [[:poll {1 [[0 0] [1 2]]}]]}
                        """);
        var faults =
                List.of(
                        new FaultSpan("kill", "node 1", 900_000_000L, 2_000_000_000L, ""),
                        new FaultSpan("kill", "node 2", 3_550_000_000L, 3_550_000_000L, ""));

        // when
        var result = HistoryFileChecker.check(history, writeHistory("", "metadata.edn"), faults);

        // then
        assertThat(result.anomalies()).isEmpty();
        assertThat(result.unavailableIntervals())
                .containsExactly(
                        new HistoryCheckResult.UnavailableInterval(
                                1, 1_000_000_000L, 3_500_000_000L));
        assertThat(result.recoveries())
                .containsExactly(
                        new HistoryCheckResult.Recovery(0, 2_600_000_000L),
                        new HistoryCheckResult.Recovery(1, HistoryCheckResult.Recovery.NEVER));
    }

    private Path withFirstLine(String firstLine, String name) throws IOException {
        return writeHistory(firstLine + "\n" + Files.readString(history(name)));
    }

    private Path writeHistory(String text) throws IOException {
        return writeHistory(text, "history.edn");
    }

    private Path writeHistory(String text, String name) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private static Path history(String name) {
        try {
            return Path.of(HistoryFileCheckerTest.class.getResource(name + ".edn").toURI());
        } catch (URISyntaxException e) {
            throw new UncheckedIOException(new IOException(e));
        }
    }
}
