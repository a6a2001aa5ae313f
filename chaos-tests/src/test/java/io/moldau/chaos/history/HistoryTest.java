package io.moldau.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.chaos.history.MicroOp.Batch;
import io.moldau.chaos.history.MicroOp.Poll;
import io.moldau.chaos.history.MicroOp.Polled;
import io.moldau.chaos.history.MicroOp.PolledRecord;
import io.moldau.chaos.history.MicroOp.Send;
import io.moldau.chaos.history.MicroOp.Sent;
import io.moldau.chaos.history.Operation.Stage;
import io.moldau.chaos.history.OperationAnnotations.Rebalance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryTest {
    @TempDir private Path directory;

    @Test
    void writesTheDocumentedFormat() throws IOException {
        // given
        var file = directory.resolve("history.edn");
        var nanos = new AtomicLong();

        // when
        try (var history = HistoryWriter.open(file, () -> nanos.addAndGet(1_000_000))) {
            int process = history.newProcess();
            history.invoke(process, "send", OperationValue.of(new Send(1, 7)));
            history.complete(
                    process,
                    Stage.OK,
                    "send",
                    OperationValue.of(new Sent(1, 7, 0)),
                    OperationAnnotations.NONE);
        }

        // then
        assertThat(Files.readString(file))
                .isEqualTo(
                        """
                        ; Moldau history, format 2
                        {:index 0, :time 1000000, :process 0, :type :invoke, :f :send, :value [[:send 1 7]]}
                        {:index 1, :time 2000000, :process 0, :type :ok, :f :send, :value [[:send 1 [0 7]]]}
                        """);
    }

    @Test
    void aPollWithARebalanceFollowsAnAssignOfTheOtherKeys() throws IOException {
        // given
        var file = directory.resolve("history.edn");
        var polled = new Polled(List.of(new Batch(1, List.of(new PolledRecord(5, 7)))));
        var rebalances = List.of(new Rebalance(true, 0, List.of(1L)));

        // when
        try (var history = HistoryWriter.open(file, () -> 0)) {
            history.invoke(0, "poll", OperationValue.of(new Poll()));
            history.succeedGroupPoll(
                    0,
                    List.of(1L, 2L),
                    OperationValue.of(polled),
                    new OperationAnnotations("", rebalances, List.of(), ""));
        }

        // then
        assertThat(Files.readString(file))
                .endsWith(
                        """
                        {:index 1, :time 0, :process 0, :type :ok, :f :poll, :value [[:poll {}]]}
                        {:index 2, :time 0, :process 0, :type :invoke, :f :assign, :value [2]}
                        {:index 3, :time 0, :process 0, :type :ok, :f :assign, :value [2]}
                        {:index 4, :time 0, :process 0, :type :invoke, :f :poll, :value [[:poll]]}
                        {:index 5, :time 0, :process 0, :type :ok, :f :poll, :value [[:poll {1 [[5 7]]}]], \
                        :rebalance-log [{:f :assigned, :time 0, :keys [1]}]}
                        """);
    }

    @Test
    void closeCompletesAnOperationInFlightWithAnUnknownOutcome() {
        // given
        var file = directory.resolve("history.edn");
        var send = OperationValue.of(new Send(1, 7));

        // when
        try (var history = HistoryWriter.open(file, () -> 0)) {
            history.invoke(0, "send", send);
        }

        // then
        assertThat(readAll(file).getLast())
                .isEqualTo(
                        new Operation(
                                1, 0, 0, Stage.INFO, "send", send, OperationAnnotations.ABANDONED));
    }

    @Test
    void concurrentWritesAreOrderedByIndexAndTime() throws InterruptedException {
        // given
        var file = directory.resolve("history.edn");

        // when
        try (var history = HistoryWriter.open(file, System::nanoTime)) {
            var threads = new ArrayList<Thread>();
            for (int i = 0; i < 4; i++) {
                threads.add(Thread.startVirtualThread(() -> sendMany(history)));
            }
            for (var thread : threads) {
                thread.join();
            }
        }

        // then
        var read = readAll(file);
        assertThat(read).hasSize(800);
        for (int i = 1; i < read.size(); i++) {
            assertThat(read.get(i).index()).isEqualTo(i);
            assertThat(read.get(i).timeNanos()).isGreaterThanOrEqualTo(read.get(i - 1).timeNanos());
        }
    }

    private static void sendMany(HistoryWriter history) {
        int process = history.newProcess();
        for (int value = 0; value < 100; value++) {
            var send = OperationValue.of(new Send(process, value));
            history.invoke(process, "send", send);
            history.succeed(process, "send", send);
        }
    }

    @Test
    void parsesJepsenLinesWithFieldsInAnyOrder() {
        // when
        var op =
                HistoryReader.parse(
                        "#jepsen.history.Op{:type :ok, :f :send, :error nil, :value [[:send 3 [nil"
                                + " 7]] [:poll nil]], :time 5N, :process 12, :node \"n1\", :poll-ms"
                                + " 1000, :deps #{1 2}, :index 4}");

        // then
        assertThat(op.index()).isEqualTo(4);
        assertThat(op.process()).isEqualTo(12);
        assertThat(op.value()).isEqualTo(OperationValue.of(new Send(3, 7), new Poll()));
    }

    @Test
    void reportsTheLineNumberOfAParseError() throws IOException {
        // given
        var file = directory.resolve("history.edn");
        Files.writeString(
                file,
                """
                ; a comment

                {:index 0, :time 0, :process 0, :type :invoke, :f :send, :value [[:send 1 seven]]}
                """);

        // when / then
        assertThatThrownBy(() -> readAll(file))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("line 3")
                .hasMessageContaining("seven");
    }

    private static List<Operation> readAll(Path file) {
        var read = new ArrayList<Operation>();
        HistoryReader.read(file, read::add);
        return read;
    }

    @Test
    void nilErrorIsNoError() {
        var operation = HistoryReader.parse("{:type :ok, :f :poll, :error nil}");

        assertThat(operation.annotations().error()).isEmpty();
    }
}
