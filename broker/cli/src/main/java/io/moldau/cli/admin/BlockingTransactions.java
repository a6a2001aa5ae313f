package io.moldau.cli.admin;

import io.moldau.broker.text.SuggestedCommands;
import io.moldau.cli.common.OfflinePartitions;
import io.moldau.cli.common.OffsetLookups;
import io.moldau.env.UnitFormat;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.TopicPartition;

/// Reports the transactions that block `read_committed` consumers of a topic: for each partition,
/// the oldest open transaction, its producer, its age and how it can be ended.
final class BlockingTransactions {
    private BlockingTransactions() {}

    /// Returns one line for each blocked partition.
    ///
    /// @param offline receives the partitions without a leader
    static List<String> describe(
            Admin admin, Collection<TopicPartition> partitions, OfflinePartitions offline)
            throws Exception {
        var idsByProducer = new HashMap<Long, String>();
        var lines = new ArrayList<String>();
        var states =
                offline.query(
                        admin,
                        partitions,
                        online -> admin.describeProducers(online)::partitionResult);
        for (var partition : states.keySet().stream().sorted(OffsetLookups.BY_NAME).toList()) {
            ProducerState oldest = null;
            for (var producer : states.get(partition).activeProducers()) {
                if (producer.currentTransactionStartOffset().isPresent()
                        && (oldest == null || startOffset(producer) < startOffset(oldest))) {
                    oldest = producer;
                }
            }
            if (oldest != null) {
                if (idsByProducer.isEmpty()) {
                    for (var listing : admin.listTransactions().all().get()) {
                        idsByProducer.put(listing.producerId(), listing.transactionalId());
                    }
                }
                lines.add(
                        describePartition(
                                admin, partition, oldest, idsByProducer.get(oldest.producerId())));
            }
        }
        return lines;
    }

    private static long startOffset(ProducerState producer) {
        return producer.currentTransactionStartOffset().getAsLong();
    }

    private static String describePartition(
            Admin admin, TopicPartition partition, ProducerState producer, String id)
            throws Exception {
        var prefix =
                "partition %s: read_committed consumers wait at offset %s for "
                        .formatted(partition.partition(), startOffset(producer));
        if (id == null) {
            return prefix
                    + "producer %s, which has no transactional id that you may describe. If a super user sees none either, abort it with kafka-transactions abort."
                            .formatted(producer.producerId());
        }
        try {
            var transaction = admin.describeTransactions(List.of(id)).description(id).get();
            long nowMs = System.currentTimeMillis();
            long sinceMs = transaction.transactionStartTimeMs().orElse(nowMs);
            return prefix
                    + "%s, open for %s; it is aborted after %s, or by moldau transactions abort %s."
                            .formatted(
                                    id,
                                    UnitFormat.duration(Math.max(0, nowMs - sinceMs)),
                                    UnitFormat.duration(transaction.transactionTimeoutMs()),
                                    SuggestedCommands.operand(id, "ID"));
        } catch (ExecutionException _) {
            return prefix + id + ".";
        }
    }
}
