package io.moldau.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.history.HistoryReader;
import io.moldau.chaos.history.HistoryWriter;
import io.moldau.chaos.history.MicroOp.Send;
import io.moldau.chaos.history.MicroOp.Sent;
import io.moldau.chaos.history.Operation;
import io.moldau.chaos.history.Operation.Stage;
import io.moldau.chaos.history.OperationValue;
import io.moldau.chaos.timeline.RunClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartitionSenderTest {
    @TempDir private Path directory;

    private final MockProducer<byte[], byte[]> producer =
            new MockProducer<>(false, null, new ByteArraySerializer(), new ByteArraySerializer());

    @Test
    void operationCompletesWhenAllItsRecordsAreAcknowledged() {
        // given
        var operations =
                run(sender -> {
                    sender.send(producer, 2);
                    producer.completeNext();
                    assertThat(sender.isBusy()).isTrue();
                    producer.completeNext();
                    assertThat(sender.isBusy()).isFalse();
                });

        // then
        assertThat(operations.getFirst().value())
                .isEqualTo(OperationValue.of(new Send(0, 0), new Send(0, 1)));
        assertThat(operations.getLast().type()).isEqualTo(Stage.OK);
        assertThat(operations.getLast().value())
                .isEqualTo(OperationValue.of(new Sent(0, 0, 0), new Sent(0, 1, 1)));
    }

    @Test
    void unknownOutcomeRetiresTheProcessNumber() {
        // when
        var operations =
                run(sender -> {
                    sender.send(producer, 2);
                    producer.completeNext();
                    producer.errorNext(new TimeoutException("delivery"));
                    sender.send(producer, 1);
                    producer.completeNext();
                });

        // then
        assertThat(operations)
                .extracting(Operation::type)
                .containsExactly(Stage.INVOKE, Stage.INFO, Stage.INVOKE, Stage.OK);
        assertThat(operations.get(1).value())
                .isEqualTo(OperationValue.of(new Sent(0, 0, 0), new Send(0, 1)));
        assertThat(operations.get(2).process()).isNotEqualTo(operations.get(1).process());
        assertThat(operations.get(2).value()).isEqualTo(OperationValue.of(new Send(0, 2)));
    }

    @Test
    void recordThatWasNeverSentIsADefiniteFailure() {
        // given
        producer.sendException = new RecordTooLargeException("too large");

        // when
        var operations = run(sender -> sender.send(producer, 2));

        // then
        assertThat(operations.getLast().type()).isEqualTo(Stage.FAIL);
        assertThat(operations.getLast().annotations().error()).contains("too large");
    }

    private interface Scenario {
        void apply(PartitionSender sender);
    }

    private List<Operation> run(Scenario scenario) {
        var file = directory.resolve("history.edn");
        var clock = RunClock.start();
        var keys = new KeySpace(List.of(new LoadTopic("chaos-0", 1)));
        try (var history = HistoryWriter.open(file, clock::nanos);
                var meter = new LoadMeter(clock, () -> 0)) {
            scenario.apply(
                    new PartitionSender(
                            new WorkloadContext(config(), clock, history, keys, meter), 0));
        }
        var read = new ArrayList<Operation>();
        HistoryReader.read(file, read::add);
        return read;
    }

    private WorkloadConfig config() {
        return new WorkloadConfig(
                "127.0.0.1:1",
                directory,
                1,
                100,
                1,
                1,
                (short) 1,
                Map.of(),
                Set.of(),
                Map.of(),
                false);
    }
}
