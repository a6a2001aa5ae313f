package io.moldau.metadata;

import java.util.Optional;

/// The quota types, with their Kafka configuration names.
public enum QuotaKey {
    /// Bytes of Produce requests per second.
    PRODUCER_BYTE_RATE("producer_byte_rate", Long.MAX_VALUE),
    /// Bytes of Fetch responses per second.
    CONSUMER_BYTE_RATE("consumer_byte_rate", Long.MAX_VALUE),
    /// Request processing time, as a percentage of one thread.
    REQUEST_PERCENTAGE("request_percentage"),
    /// Partitions created or deleted per second.
    CONTROLLER_MUTATION_RATE("controller_mutation_rate"),
    /// New connections per second. This is the only quota for IP entities.
    CONNECTION_CREATION_RATE("connection_creation_rate", Integer.MAX_VALUE);

    private final String configName;
    private final boolean isInteger;
    private final double max;

    QuotaKey(String configName) {
        this.configName = configName;
        this.isInteger = false;
        this.max = Double.MAX_VALUE;
    }

    /// Creates a key whose value must be an integer of at most `max`.
    QuotaKey(String configName, long max) {
        this.configName = configName;
        this.isInteger = true;
        this.max = max;
    }

    public static Optional<QuotaKey> forName(String name) {
        for (var key : values()) {
            if (key.configName.equals(name)) {
                return Optional.of(key);
            }
        }
        return Optional.empty();
    }

    /// Returns true if the value must be an integer.
    public boolean isInteger() {
        return isInteger;
    }

    public double max() {
        return max;
    }

    /// Returns the Kafka configuration name.
    @Override
    public String toString() {
        return configName;
    }
}
