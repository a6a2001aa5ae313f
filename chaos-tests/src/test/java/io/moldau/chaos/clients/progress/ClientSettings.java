package io.moldau.chaos.clients.progress;

import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.consumer.RoundRobinAssignor;
import org.apache.kafka.clients.consumer.StickyAssignor;

/// Draws the settings of clients from their documented ranges. A setting that makes a client wait
/// is capped at [#WAIT_MS_MAX], and a timeout is long enough for a busy machine.
record ClientSettings(Map<String, String> producer, Map<String, String> consumer) {
    static final int WAIT_MS_MAX = 1_000;

    private static final int MIB = 1 << 20;

    private record Table(Draws draws, Map<String, String> values) {
        Table(Draws draws) {
            this(draws, new TreeMap<>());
        }

        /// A setting keeps its default in half of the cases.
        Table range(String name, int min, int max) {
            return any(name, draws.scaled(min, max));
        }

        Table any(String name, Object... choices) {
            var value = draws.oneOf(choices).toString();
            return draws.chance(0.5) ? always(name, value) : this;
        }

        Table always(String name, Object value) {
            values.put(name, value.toString());
            return this;
        }
    }

    static ClientSettings draw(Draws draws, Application.Client client) {
        return client == Application.Client.JAVA ? java(draws) : librdkafka(draws);
    }

    private static Table javaConnection(Draws draws) {
        return new Table(draws)
                .any("client.id", "", "app", "x".repeat(2_000))
                .any("client.dns.lookup", "use_all_dns_ips")
                .range("connections.max.idle.ms", 5_000, 540_000)
                .any("enable.metrics.push", true, false)
                .range("metadata.max.age.ms", 500, 300_000)
                .any("metadata.recovery.strategy", "none", "rebootstrap")
                .range("metadata.recovery.rebootstrap.trigger.ms", 30_000, 300_000)
                .range("receive.buffer.bytes", 16_384, 4 * MIB)
                .range("send.buffer.bytes", 16_384, 4 * MIB)
                .range("reconnect.backoff.ms", 0, 200)
                .range("reconnect.backoff.max.ms", 200, WAIT_MS_MAX)
                .range("retry.backoff.ms", 10, 200)
                .range("retry.backoff.max.ms", 200, WAIT_MS_MAX)
                .range("request.timeout.ms", 15_000, 60_000)
                .range("socket.connection.setup.timeout.ms", 5_000, 10_000)
                .range("socket.connection.setup.timeout.max.ms", 10_000, 30_000);
    }

    private static ClientSettings java(Draws draws) {
        var producer =
                javaConnection(draws)
                        .range("batch.size", 0, MIB / 2)
                        .range("buffer.memory", 2 * MIB, 64 * MIB)
                        .any("compression.type", "none", "gzip", "snappy", "lz4", "zstd")
                        .range("compression.gzip.level", 1, 9)
                        .range("compression.lz4.level", 1, 17)
                        .range("compression.zstd.level", 1, 12)
                        .range("delivery.timeout.ms", 61_000, 120_000)
                        .range("linger.ms", 0, 100)
                        .range("max.block.ms", 30_000, 60_000)
                        .range("max.in.flight.requests.per.connection", 1, 5)
                        .range("max.request.size", MIB, 10 * MIB)
                        .range("metadata.max.idle.ms", 5_000, 300_000)
                        .any("partitioner.adaptive.partitioning.enable", true, false)
                        .range("partitioner.availability.timeout.ms", 0, WAIT_MS_MAX)
                        .any("partitioner.ignore.keys", true, false)
                        .range("retries", 100, Integer.MAX_VALUE - 1)
                        .range("transaction.timeout.ms", 60_000, 900_000);
        var consumer =
                javaConnection(draws)
                        .range("auto.commit.interval.ms", 10, 5_000)
                        .any("check.crcs", true, false)
                        .any("client.rack", "", "rack-1")
                        .range("default.api.timeout.ms", 30_000, 60_000)
                        .any("enable.auto.commit", true, false)
                        .any("exclude.internal.topics", true, false)
                        .range("fetch.max.bytes", 16_384, 100 * MIB)
                        .range("fetch.max.wait.ms", 10, WAIT_MS_MAX)
                        .any("fetch.min.bytes", draws.scaled(0, MIB), draws.scaled(MIB, 50 * MIB))
                        .any("group.remote.assignor", "uniform", "range")
                        .always("heartbeat.interval.ms", draws.scaled(100, WAIT_MS_MAX))
                        .any("isolation.level", "read_committed", "read_uncommitted")
                        .range("max.partition.fetch.bytes", 16_384, 50 * MIB)
                        .range("max.poll.interval.ms", 30_000, 300_000)
                        .range("max.poll.records", 1, 5_000)
                        .any(
                                "partition.assignment.strategy",
                                RangeAssignor.class.getName(),
                                RoundRobinAssignor.class.getName(),
                                StickyAssignor.class.getName(),
                                CooperativeStickyAssignor.class.getName())
                        .range("session.timeout.ms", 20_000, 1_800_000)
                        .any("share.acknowledgement.mode", "implicit", "explicit")
                        .any("share.acquire.mode", "batch_optimized", "record_limit");
        return new ClientSettings(withAcks(producer, draws), consumer.values());
    }

    /// An application cannot tell whether `acks=0` has lost a record.
    private static Map<String, String> withAcks(Table producer, Draws draws) {
        boolean isIdempotent = draws.chance(0.7);
        return producer.always("enable.idempotence", isIdempotent)
                .always("acks", isIdempotent ? "all" : draws.oneOf("1", "all"))
                .values();
    }

    private static Table librdkafkaConnection(Draws draws) {
        return new Table(draws)
                .any("client.id", "app", "x".repeat(2_000))
                .range("reconnect.backoff.ms", 0, 200)
                .range("reconnect.backoff.max.ms", 200, WAIT_MS_MAX)
                .any("socket.keepalive.enable", true, false)
                .any("socket.nagle.disable", true, false)
                .range("socket.receive.buffer.bytes", 16_384, 4 * MIB)
                .range("socket.send.buffer.bytes", 16_384, 4 * MIB)
                .range("topic.metadata.refresh.fast.interval.ms", 10, 250)
                .range("topic.metadata.refresh.interval.ms", 500, 300_000)
                .any("topic.metadata.refresh.sparse", true, false);
    }

    private static ClientSettings librdkafka(Draws draws) {
        var producer =
                librdkafkaConnection(draws)
                        .range("batch.num.messages", 1, 1_000_000)
                        .range("batch.size", 1, 1_000_000)
                        .any("compression.type", "none", "gzip", "snappy", "lz4", "zstd")
                        .range("compression.level", 0, 9)
                        .range("linger.ms", 0, 100)
                        .range("max.in.flight", 1, 5)
                        .any(
                                "partitioner",
                                "random",
                                "consistent_random",
                                "murmur2_random",
                                "fnv1a_random")
                        .range("request.timeout.ms", 15_000, 60_000)
                        .range("retry.backoff.ms", 10, 200)
                        .range("sticky.partitioning.linger.ms", 0, 100);
        var consumer =
                librdkafkaConnection(draws)
                        .range("auto.commit.interval.ms", 10, 5_000)
                        .any("check.crcs", true, false)
                        .any("client.rack", "rack-1")
                        .any("enable.auto.commit", true, false)
                        .range("fetch.error.backoff.ms", 0, 500)
                        .range("fetch.max.bytes", 1_000_000, 90 * MIB)
                        .any("fetch.min.bytes", draws.scaled(1, MIB), draws.scaled(MIB, 50 * MIB))
                        .range("fetch.wait.max.ms", 10, WAIT_MS_MAX)
                        .always("heartbeat.interval.ms", draws.scaled(100, WAIT_MS_MAX))
                        .any("isolation.level", "read_committed", "read_uncommitted")
                        .range("max.partition.fetch.bytes", 16_384, 50 * MIB)
                        .any(
                                "partition.assignment.strategy",
                                "range",
                                "roundrobin",
                                "cooperative-sticky")
                        .range("session.timeout.ms", 20_000, 300_000);
        return new ClientSettings(withAcks(producer, draws), consumer.values());
    }
}
