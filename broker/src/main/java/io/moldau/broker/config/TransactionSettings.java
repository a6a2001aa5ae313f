package io.moldau.broker.config;

import static io.moldau.broker.config.Setting.ofInt;
import static io.moldau.broker.config.Setting.ofType;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;

/// Transactions.
final class TransactionSettings {
    static final List<Setting> ALL =
            List.of(
                    ofInt(
                                    "transaction.max.timeout.ms",
                                    900_000,
                                    "The longest time-out that a transactional producer may ask"
                                            + " for.")
                            .allowing(Range.atLeast(1)),
                    ofInt(
                                    "transaction.abort.timed.out.transaction.cleanup.interval.ms",
                                    10_000,
                                    "The longest pause between two checks for transactions that have exceeded"
                                            + " their time-out. The check runs at least once a second.")
                            .allowing(Range.atLeast(1)),
                    ofInt(
                                    "transactional.id.expiration.ms",
                                    604_800_000,
                                    "How long a transactional id is remembered that nobody uses.")
                            .allowing(Range.atLeast(1)),
                    ofInt(
                                    "transaction.remove.expired.transaction.cleanup.interval.ms",
                                    3_600_000,
                                    "How often transactional ids are looked for that nobody uses.")
                            .allowing(Range.atLeast(1)),
                    ofInt(
                                    "transaction.state.log.num.partitions",
                                    50,
                                    "How many partitions __transaction_state shows; the transactions"
                                            + " themselves live in the metadata quorum.")
                            .allowing(Range.atLeast(1)),
                    ofType(
                                    "transaction.state.log.replication.factor",
                                    ConfigDef.Type.SHORT,
                                    3,
                                    "The replication factor of __transaction_state, capped by the"
                                            + " nodes that are there.")
                            .allowing(Range.atLeast(1)),
                    ofInt(
                                    "transaction.state.log.segment.bytes",
                                    104857600,
                                    "segment.bytes of __transaction_state.")
                            .allowing(Range.atLeast(1)));

    private TransactionSettings() {}
}
