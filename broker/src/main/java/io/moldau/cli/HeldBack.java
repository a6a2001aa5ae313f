package io.moldau.cli;

import io.moldau.log.explain.Amounts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.common.TopicPartition;

/// Reports the transactions that block `read_committed` consumers of a topic: for each partition,
/// the oldest open transaction, its producer, its age and how it can be ended.
final class HeldBack {
    private HeldBack() {}

    /// Returns one line for each blocked partition.
    ///
    /// @param only the partitions to check; empty for all
    static List<String> in(Admin admin, String topic, List<Integer> only) throws Exception {
        var partitions = new ArrayList<TopicPartition>();
        for (var partition : GroupOffsets.selected(admin, List.of(topic))) {
            if (only.isEmpty() || only.contains(partition.partition())) {
                partitions.add(partition);
            }
        }
        var names = new HashMap<Long, String>();
        var lines = new ArrayList<String>();
        var asked = admin.describeProducers(partitions);
        for (var partition : partitions) {
            ProducerState oldest = null;
            for (var producer : asked.partitionResult(partition).get().activeProducers()) {
                if (producer.currentTransactionStartOffset().isPresent()
                        && (oldest == null || startOf(producer) < startOf(oldest))) {
                    oldest = producer;
                }
            }
            if (oldest != null) {
                if (names.isEmpty()) {
                    names.putAll(names(admin));
                }
                lines.add(sentence(admin, partition, oldest, names.get(oldest.producerId())));
            }
        }
        return lines;
    }

    private static long startOf(ProducerState producer) {
        return producer.currentTransactionStartOffset().getAsLong();
    }

    private static Map<Long, String> names(Admin admin) throws Exception {
        var names = new HashMap<Long, String>();
        for (TransactionListing listing : admin.listTransactions().all().get()) {
            names.put(listing.producerId(), listing.transactionalId());
        }
        return names;
    }

    private static String sentence(
            Admin admin, TopicPartition partition, ProducerState producer, String id)
            throws Exception {
        var what =
                "partition %s: read_committed consumers wait at offset %s for "
                        .formatted(partition.partition(), startOf(producer));
        if (id == null) {
            return what
                    + "producer %s, which has no known transactional id; abort it with kafka-transactions abort."
                            .formatted(producer.producerId());
        }
        try {
            var transaction = admin.describeTransactions(List.of(id)).description(id).get();
            long nowMs = System.currentTimeMillis();
            long sinceMs = transaction.transactionStartTimeMs().orElse(nowMs);
            return what
                    + "%s, open for %s; it is aborted after %s, or by moldau transactions abort %s."
                            .formatted(
                                    id,
                                    Amounts.time(Math.max(0, nowMs - sinceMs)),
                                    Amounts.time(transaction.transactionTimeoutMs()),
                                    id);
        } catch (ExecutionException _) {
            return what + id + ".";
        }
    }
}
