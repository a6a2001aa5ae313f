package io.moldau.chaos.link;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.moldau.chaos.check.HistoryFileChecker;
import io.moldau.chaos.history.HistoryWriter;
import io.moldau.chaos.history.MicroOp;
import io.moldau.chaos.history.Operation.Stage;
import io.moldau.chaos.history.OperationValue;
import io.moldau.chaos.workload.NumberedProducer;
import io.moldau.chaos.workload.NumberedProducer.Write;
import io.moldau.testing.TestClients;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.common.TopicPartition;

/// Compares what producers were told with the committed records of a pair's primary, and with the
/// records that its clusters have saved.
final class PairLedger {
    private record Stored(long offset, long number) {}

    private final LinkedCluster primary;
    private final List<NumberedProducer> producers;
    private final TopicPartition compacted;
    private final Map<TopicPartition, List<Stored>> logs = new LinkedHashMap<>();
    private final Map<TopicPartition, Map<Long, Long>> offsetsByNumber = new HashMap<>();
    private final Map<TopicPartition, List<Stored>> saved = new HashMap<>();

    /// @param compacted its records may be replaced, so only the latest of each key is checked
    PairLedger(LinkedCluster primary, List<NumberedProducer> producers, TopicPartition compacted) {
        this.primary = primary;
        this.producers = producers;
        this.compacted = compacted;
        var clients = TestClients.of(primary.bootstrap()).readCommitted();
        producers.stream()
                .flatMap(producer -> uncompacted(producer).stream())
                .distinct()
                .forEach(partition -> {
                    var log =
                            clients.read(partition).stream()
                                    .map(each -> new Stored(each.offset(), numberOf(each.value())))
                                    .toList();
                    logs.put(partition, log);
                    saved.put(partition, new ArrayList<>());
                    var offsets = offsetsByNumber.computeIfAbsent(partition, _ -> new HashMap<>());
                    log.forEach(each -> offsets.put(each.number(), each.offset()));
                });
    }

    private static long numberOf(String value) {
        return Long.parseLong(value.strip());
    }

    private List<TopicPartition> uncompacted(NumberedProducer producer) {
        return producer.partitions().stream().filter(each -> !each.equals(compacted)).toList();
    }

    /// Adds the records that `moldau produce` would import from a cluster's export.
    void addSaved(LinkedCluster cluster) throws IOException {
        var json = new JsonMapper();
        for (var topic : logs.keySet().stream().map(TopicPartition::topic).distinct().toList()) {
            var lines = cluster.run("strays export " + topic).lines();
            for (var line : lines.filter(each -> each.startsWith("{")).toList()) {
                var record = json.readTree(line);
                if (!record.path("transaction").asText().matches("aborted|pending")) {
                    saved.get(new TopicPartition(topic, record.get("partition").asInt()))
                            .add(
                                    new Stored(
                                            record.get("offset").asLong(),
                                            numberOf(record.get("value").asText())));
                }
            }
        }
    }

    long savedRecords() {
        return saved.values().stream().mapToLong(List::size).sum();
    }

    private boolean isInLog(NumberedProducer producer, Write write) {
        return offsetsByNumber.get(producer.partitions().getFirst()).containsKey(write.number());
    }

    /// @param mayBeResent true for a write that was in flight during a failover. Its client can
    ///   have sent it to both clusters.
    void checkEachRecordIsKeptOnce(Predicate<Write> mayBeResent) {
        var faults = new ArrayList<String>();
        for (var producer : producers) {
            boolean isAtomic = producer.kind() != NumberedProducer.Kind.JAVA_IDEMPOTENT;
            for (var write : producer.writes()) {
                for (var partition :
                        write.isAcknowledged()
                                ? uncompacted(producer)
                                : List.<TopicPartition>of()) {
                    boolean isInLog = offsetsByNumber.get(partition).containsKey(write.number());
                    long copies =
                            saved.get(partition).stream()
                                    .filter(each -> each.number() == write.number())
                                    .count();
                    if (isInLog
                            ? copies > (!isAtomic && mayBeResent.test(write) ? 1 : 0)
                            : copies != 1) {
                        faults.add(
                                "%s %s in %s: in the log %s, saved %s times"
                                        .formatted(
                                                producer.kind(),
                                                write,
                                                partition,
                                                isInLog,
                                                copies));
                    }
                }
            }
        }
        assertThat(faults).isEmpty();
    }

    /// A write that a failover has moved to the saved records counts as failed.
    void checkHistory(Path file) {
        var keys = List.copyOf(logs.keySet());
        try (var history = HistoryWriter.open(file, System::nanoTime)) {
            for (var producer : producers) {
                int process = history.newProcess();
                for (var write : producer.writes()) {
                    var sends = new ArrayList<MicroOp>();
                    var sent = new ArrayList<MicroOp>();
                    for (var partition : uncompacted(producer)) {
                        int key = keys.indexOf(partition);
                        sends.add(new MicroOp.Send(key, write.number()));
                        if (write.isAcknowledged()) {
                            sent.add(
                                    new MicroOp.Sent(
                                            key, write.number(), write.offsets().get(partition)));
                        }
                    }
                    var f =
                            producer.kind() == NumberedProducer.Kind.JAVA_IDEMPOTENT
                                    ? "send"
                                    : "txn";
                    var invoked = new OperationValue.MicroOps(sends);
                    history.invoke(process, f, invoked);
                    if (!write.isAcknowledged()) {
                        history.complete(process, Stage.INFO, f, invoked, "");
                        process = history.newProcess();
                    } else if (isInLog(producer, write)) {
                        history.succeed(process, f, new OperationValue.MicroOps(sent));
                    } else {
                        history.complete(process, Stage.FAIL, f, invoked, "saved");
                    }
                }
            }
            var batches = new ArrayList<MicroOp.Batch>();
            logs.forEach((partition, log) ->
                    batches.add(
                            new MicroOp.Batch(
                                    keys.indexOf(partition),
                                    log.stream()
                                            .map(each ->
                                                    new MicroOp.PolledRecord(
                                                            each.offset(), each.number()))
                                            .toList())));
            int reader = history.newProcess();
            history.invoke(reader, "poll", OperationValue.of(new MicroOp.Poll()));
            history.succeed(reader, "poll", OperationValue.of(new MicroOp.Polled(batches)));
        }
        var result = HistoryFileChecker.check(file);
        assertThat(result.anomalies()).isEmpty();
        assertThat(result.unseen()).isZero();
    }

    /// The latest values and the committed offsets must be those of the transactions in the log.
    void checkStateOf(NumberedProducer producer, LinkedCluster cluster) {
        var first = producer.partitions().getFirst();
        var values = new TreeMap<String, Long>();
        var offsets = new TreeMap<String, Long>();
        var groups = new HashMap<String, ListConsumerGroupOffsetsSpec>();
        for (var write : producer.writes()) {
            groups.put(write.group(), new ListConsumerGroupOffsetsSpec());
            if (isInLog(producer, write)) {
                values.put(write.key(), write.number());
                offsets.put(write.group(), offsetsByNumber.get(first).get(write.number()) + 1);
            }
        }
        var latest = new TreeMap<String, Long>();
        cluster.read(compacted.topic())
                .forEach(each -> latest.put(each.key(), numberOf(each.value())));
        assertThat(latest).as("the latest values").isEqualTo(values);
        var committed = new TreeMap<String, Long>();
        try (var admin = cluster.admin()) {
            TestClients.get(admin.listConsumerGroupOffsets(groups).all())
                    .forEach((group, each) ->
                            each.values().forEach(offset -> committed.put(group, offset.offset())));
        }
        assertThat(committed).as("the committed offsets").isEqualTo(offsets);
    }

    void checkLogsOf(LinkedCluster standby) {
        for (var topic : logs.keySet().stream().map(TopicPartition::topic).distinct().toList()) {
            assertThat(standby.values(topic).stream().sorted())
                    .as(topic)
                    .isEqualTo(primary.values(topic).stream().sorted().toList());
        }
    }
}
