package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofInt;
import static io.moldau.broker.config.definition.Setting.ofList;
import static io.moldau.broker.config.definition.Setting.ofType;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;

/// Defines the settings for transactions.
public final class TransactionSettings {

    public static final Setting MAX_TIMEOUT_MS =
            ofInt(
                            "transaction.max.timeout.ms",
                            900_000,
                            "The longest transaction timeout that a producer may request.")
                    .withValidator(Range.atLeast(1));
    public static final Setting ABORT_INTERVAL_MS =
            ofInt(
                            "transaction.abort.timed.out.transaction.cleanup.interval.ms",
                            10_000,
                            "The maximum interval between checks for timed-out"
                                    + " transactions. The check runs at least once a second.")
                    .withValidator(Range.atLeast(1));
    public static final Setting TRANSACTIONAL_ID_EXPIRATION_MS =
            ofInt(
                            "transactional.id.expiration.ms",
                            604_800_000,
                            "How long an unused transactional id is retained.")
                    .withValidator(Range.atLeast(1));
    public static final Setting EXPIRY_INTERVAL_MS =
            ofInt(
                            "transaction.remove.expired.transaction.cleanup.interval.ms",
                            3_600_000,
                            "The interval between checks for expired transactional ids.")
                    .withValidator(Range.atLeast(1));
    public static final Setting STATE_LOG_REPLICATION_FACTOR =
            ofType(
                            "transaction.state.log.replication.factor",
                            ConfigDef.Type.SHORT,
                            3,
                            "The replication factor of __transaction_state, capped by the"
                                    + " number of brokers.")
                    .withValidator(Range.atLeast(1));
    public static final Setting IMPORT_OUTCOMES =
            ofList(
                            "import.transaction.outcomes",
                            "",
                            "Decides the imported records whose outcome Kafka's logs do"
                                    + " not prove. Set it only if the first start after moldau"
                                    + " import asks for it.")
                    .withValidator(SettingValidators.IMPORT_OUTCOMES);

    public static final List<Setting> ALL =
            List.of(
                    MAX_TIMEOUT_MS,
                    ABORT_INTERVAL_MS,
                    TRANSACTIONAL_ID_EXPIRATION_MS,
                    EXPIRY_INTERVAL_MS,
                    ofInt(
                                    "transaction.state.log.num.partitions",
                                    50,
                                    "The number of partitions of __transaction_state, whose leaders"
                                            + " coordinate the transactions. The transaction state"
                                            + " itself is stored in the metadata quorum.")
                            .withValidator(Range.atLeast(1)),
                    STATE_LOG_REPLICATION_FACTOR,
                    ofInt(
                                    "transaction.state.log.segment.bytes",
                                    104857600,
                                    "The segment.bytes of __transaction_state.")
                            .withValidator(Range.atLeast(1)),
                    IMPORT_OUTCOMES);

    private TransactionSettings() {}
}
