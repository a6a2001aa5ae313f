package io.moldau.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.history.HistoryWriter;
import io.moldau.chaos.history.MicroOp.Send;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.timeline.RunClock;
import io.moldau.testing.TestClients;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The Java client has no setting for its transaction version, so a new release could ignore the
/// workload's choice.
class TransactionVersionsIT {
    private static final int TRANSACTIONS = 3;

    @Test
    void onlyTheProducerOfVersion1KeepsItsEpoch(@TempDir Path directory) throws Exception {
        var clock = RunClock.start();
        try (var broker = AcceptanceSupport.startBroker("transaction-versions");
                var admin = TestClients.of(broker.bootstrap()).admin();
                var history = HistoryWriter.open(directory.resolve("history.edn"), clock::nanos)) {
            // given
            var config = config(broker.bootstrap(), directory);
            WorkloadTopicCreator.create(config, "chaos-");
            var keys = new KeySpace(Workload.topicsOf(config));
            var context =
                    new WorkloadContext(
                            config, clock, history, keys, new LoadMeter(clock, () -> 0));

            // when
            commitTransactions(context, "version-1", JavaProducerDriver::version1);
            commitTransactions(context, "version-2", JavaProducerDriver::current);

            // then
            var described =
                    admin.describeTransactions(List.of("version-1", "version-2")).all().get();
            assertThat(described.get("version-1").producerEpoch()).isZero();
            assertThat(described.get("version-2").producerEpoch()).isEqualTo(TRANSACTIONS);
            assertThat(context.clients())
                    .map(client -> client.replaceFirst(".* with ", ""))
                    .containsExactly("transaction version 1", "transaction version 2");
        }
    }

    private static void commitTransactions(
            WorkloadContext context, String id, TransactionalProducer.Library library) {
        try (var producer = new TransactionalProducer(context, id, library)) {
            producer.init();
            for (int i = 0; i < TRANSACTIONS; i++) {
                producer.begin();
                producer.send(List.of(new Send(0, context.keys().newValue(0))), (_, _) -> {});
                producer.commit();
            }
        }
    }

    private static WorkloadConfig config(String bootstrap, Path directory) {
        return new WorkloadConfig(
                bootstrap, directory, 0, 1, 1, 1, (short) 1, Map.of(), Set.of(), Map.of(), false);
    }
}
