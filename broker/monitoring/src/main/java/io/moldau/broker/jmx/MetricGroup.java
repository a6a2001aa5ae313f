package io.moldau.broker.jmx;

import java.util.Objects;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.metrics.Gauge;
import org.apache.kafka.common.metrics.Measurable;
import org.apache.kafka.common.metrics.MetricValueProvider;

/// Adds the metrics of one group and set of tags to the registry of `kafka-clients`.
interface MetricGroup {
    int CLIENT_TAGS_LENGTH_MAX = 1_000;

    /// Bounds the memory of tags that a client chooses.
    static boolean fitsInName(String first, String second) {
        return first.length() + second.length() <= CLIENT_TAGS_LENGTH_MAX;
    }

    void add(String name, MetricValueProvider<?> provider);

    /// Reports an unknown value as NaN, as Kafka does. Reporters do not expect null.
    default void gauge(String name, Supplier<?> value) {
        add(
                name,
                (Gauge<Object>)
                        (_, _) -> Objects.<Object>requireNonNullElse(value.get(), Double.NaN));
    }

    default void measure(String name, DoubleSupplier value) {
        add(name, (Measurable) (_, _) -> value.getAsDouble());
    }
}
