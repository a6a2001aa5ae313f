package io.moldau.chaos.javaclient;

import java.util.List;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.NodeApiVersions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.internals.TransactionManager;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.utils.internals.AppInfoParser;
import org.jspecify.annotations.NullMarked;

/// Selects and reports the transaction version of a Java producer, for which it has no setting.
@NullMarked
public final class JavaClient {
    private JavaClient() {}

    /// Returns a name such as `Java 4.4.0`.
    public static String name() {
        return "Java " + AppInfoParser.getVersion();
    }

    /// Makes a producer behave as with a cluster whose `transaction.version` is 1: it adds its
    /// partitions itself and keeps its epoch, like the Java client before 4.0. Must be called
    /// before `initTransactions`.
    ///
    /// The producer uses the finalized features with the highest epoch that any node has reported,
    /// so no response replaces these.
    public static void useTransactionVersion1(KafkaProducer<?, ?> producer) {
        var version1 =
                new FinalizedFeatureKey()
                        .setName("transaction.version")
                        .setMinVersionLevel((short) 1)
                        .setMaxVersionLevel((short) 1);
        var features = new NodeApiVersions(List.of(), List.of(), List.of(version1), Long.MAX_VALUE);
        field(producer, "apiVersions", ApiVersions.class).update("no node", features);
    }

    /// The result is valid after `initTransactions`.
    public static boolean usesTransactionVersion2(KafkaProducer<?, ?> producer) {
        return field(producer, "transactionManager", TransactionManager.class)
                .isTransactionV2Enabled();
    }

    private static <T> T field(KafkaProducer<?, ?> producer, String name, Class<T> type) {
        try {
            var field = KafkaProducer.class.getDeclaredField(name);
            field.setAccessible(true);
            return type.cast(field.get(producer));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot read KafkaProducer." + name, e);
        }
    }
}
