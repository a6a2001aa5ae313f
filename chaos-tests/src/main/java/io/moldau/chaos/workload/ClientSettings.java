package io.moldau.chaos.workload;

import java.util.HashMap;
import java.util.Map;

/// The configurations of the workload's Java clients. They mostly use the defaults, with shorter
/// timeouts so that they detect and report a failed node within seconds.
final class ClientSettings {
    /// After this time a producer expires a record, and the outcome of the operation is unknown.
    static final int DELIVERY_TIMEOUT_MS = 60_000;

    static final int TRANSACTION_TIMEOUT_MS = 20_000;

    /// The request timeout, the metadata age and as much again for reconnecting on a busy machine.
    static final int FAILOVER_MS = 40_000;

    private static final String REQUEST_TIMEOUT_MS = "10000";

    /// The request timeout of transactional producers and group members. It is short, so that they
    /// repeat a request at another coordinator during a pause of a few seconds.
    static final int COORDINATOR_TIMEOUT_MS = 3_000;

    /// Applies to requests but not to connecting, because a handshake with a node that has just
    /// started can take longer.
    static final int PROBE_TIMEOUT_MS = 3_000;

    private ClientSettings() {}

    static Map<String, Object> producer(WorkloadConfig config, String clientId) {
        var settings = common(config, clientId);
        settings.put("acks", "all");
        settings.put("enable.idempotence", "true");
        settings.put("delivery.timeout.ms", Integer.toString(DELIVERY_TIMEOUT_MS));
        settings.put("max.block.ms", "5000");
        // Kafka's default, which applications have; the commands' producers have a higher one.
        settings.put("max.request.size", "1048576");
        return settings;
    }

    static Map<String, Object> transactional(WorkloadConfig config, String transactionalId) {
        var settings = producer(config, transactionalId);
        var timeoutMs = Integer.toString(TRANSACTION_TIMEOUT_MS);
        settings.put("transactional.id", transactionalId);
        settings.put("transaction.timeout.ms", timeoutMs);
        settings.put("delivery.timeout.ms", timeoutMs);
        settings.put("max.block.ms", timeoutMs);
        return withCoordinatorTimeout(settings);
    }

    /// Returns the configuration of a member of a consumer group (KIP-848).
    static Map<String, Object> consumerProtocolMember(
            WorkloadConfig config, String clientId, String group) {
        var settings = consumer(config, clientId);
        settings.put("group.id", group);
        settings.put("group.protocol", "consumer");
        return withCoordinatorTimeout(settings);
    }

    static Map<String, Object> shareMember(
            WorkloadConfig config, String clientId, String group, boolean hasExactLimit) {
        var settings = common(config, clientId);
        settings.put("group.id", group);
        settings.put("share.acknowledgement.mode", "explicit");
        settings.put("share.acquire.mode", hasExactLimit ? "record_limit" : "batch_optimized");
        settings.put("max.poll.records", "50");
        return settings;
    }

    static Map<String, Object> consumer(WorkloadConfig config, String clientId) {
        var settings = common(config, clientId);
        settings.put("auto.offset.reset", "earliest");
        settings.put("enable.auto.commit", "false");
        settings.put("isolation.level", "read_committed");
        settings.put("max.poll.records", "500");
        settings.put("default.api.timeout.ms", "20000");
        return settings;
    }

    static Map<String, Object> classicMember(
            WorkloadConfig config, String clientId, String group, String assignor) {
        var settings = consumer(config, clientId);
        settings.put("group.id", group);
        settings.put("session.timeout.ms", "10000");
        settings.put("heartbeat.interval.ms", "2000");
        settings.put("partition.assignment.strategy", assignor);
        return withCoordinatorTimeout(settings);
    }

    private static Map<String, Object> withCoordinatorTimeout(Map<String, Object> settings) {
        settings.put("request.timeout.ms", Integer.toString(COORDINATOR_TIMEOUT_MS));
        return withConnectTimeout(settings, COORDINATOR_TIMEOUT_MS);
    }

    /// @param retries 0 if a retry would hide the outcome of the first attempt
    static Map<String, Object> admin(WorkloadConfig config, String clientId, int retries) {
        var settings = common(config, clientId);
        settings.put("retries", Integer.toString(retries));
        settings.put("default.api.timeout.ms", "15000");
        return settings;
    }

    static Map<String, Object> probeProducer(WorkloadConfig config) {
        var settings = probe(config, "probe");
        settings.put("request.timeout.ms", Integer.toString(PROBE_TIMEOUT_MS));
        settings.put("acks", "all");
        settings.put("enable.idempotence", "false");
        settings.put("linger.ms", "0");
        settings.put("delivery.timeout.ms", Integer.toString(2 * PROBE_TIMEOUT_MS));
        settings.put("max.block.ms", "100");
        settings.put("metadata.max.age.ms", "1000");
        return settings;
    }

    /// Returns the configuration of a client that a [CoordinatorFinder] uses.
    static Map<String, Object> coordinatorLookup(WorkloadConfig config, String clientId) {
        var settings = common(config, clientId);
        settings.put("request.timeout.ms", Integer.toString(PROBE_TIMEOUT_MS));
        settings.put("socket.connection.setup.timeout.ms", Integer.toString(2 * PROBE_TIMEOUT_MS));
        return settings;
    }

    static Map<String, Object> probe(WorkloadConfig config, String clientId) {
        var settings = common(config, clientId);
        settings.put("retry.backoff.max.ms", "250");
        return withConnectTimeout(settings, PROBE_TIMEOUT_MS);
    }

    /// A paused node accepts a connection, but completes no handshake. Meanwhile the client asks no
    /// other node for metadata, so it must do that before it reconnects.
    private static Map<String, Object> withConnectTimeout(Map<String, Object> settings, int ms) {
        settings.put("reconnect.backoff.ms", "500");
        settings.put("socket.connection.setup.timeout.ms", Integer.toString(ms));
        settings.put("socket.connection.setup.timeout.max.ms", Integer.toString(2 * ms));
        return settings;
    }

    private static Map<String, Object> common(WorkloadConfig config, String clientId) {
        var settings = new HashMap<String, Object>(config.security());
        settings.put("bootstrap.servers", config.bootstrap());
        settings.put("client.id", clientId);
        settings.put("request.timeout.ms", REQUEST_TIMEOUT_MS);
        settings.put("reconnect.backoff.max.ms", "500");
        settings.put("metadata.max.age.ms", "10000");
        return settings;
    }
}
