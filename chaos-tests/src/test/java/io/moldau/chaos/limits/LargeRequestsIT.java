package io.moldau.chaos.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.Tier;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Sends the largest requests of every API to a node with a heap of 512 MB, while another client is
/// served.
///
/// By default the node's limits are scaled down and only outcomes are checked. With
/// `-Dmoldau.limits.full=true` the node has the default limits, and the times are checked and
/// printed. `-Dmoldau.limits.apis=OffsetFetch,Metadata` selects APIs.
class LargeRequestsIT {
    private static final boolean FULL = Boolean.getBoolean("moldau.limits.full");
    private static final String APIS = System.getProperty("moldau.limits.apis", "");
    private static final int FRAME_BYTES = FULL ? 100 << 20 : 1 << 20;
    private static final int ENTRIES = FULL ? 120_000 : 2_000;
    private static final int KEYED_ENTRIES = FULL ? 12_000 : 1_000;
    private static final int RESOURCES = FULL ? 10_000 : 200;
    private static final int TOPICS = FULL ? 2_500 : 100;
    private static final Set<ApiKeys> TOPIC_CHANGES =
            Set.of(ApiKeys.CREATE_TOPICS, ApiKeys.DELETE_TOPICS, ApiKeys.CREATE_PARTITIONS);

    /// The number of entries reserved for the elements that enclose the large array.
    private static final int ENCLOSING = 3;

    private static final long REQUEST_MS_MAX = 10_000;
    private static final long OTHER_CLIENT_MS_MAX = 5_000;
    private static final long PRINTED_MS_MIN = 500;
    private static final int TIMEOUT_MS = 60_000;

    private final ByteBuffer buffer = ByteBuffer.allocate(FRAME_BYTES);
    private final byte[] probe =
            Arrays.copyOf(
                    new LargeRequest(ApiKeys.METADATA, (short) 1, ".topics")
                            .write(buffer, 1, LargeRequest.Entries.REPEATED)
                            .array(),
                    buffer.limit());
    private final List<Result> results = new ArrayList<>();
    private final List<Result> slow = new ArrayList<>();
    private BrokerProcess broker;

    /// @param cpuMs the CPU time of the node's process, including compilation and garbage
    ///   collection
    private record Result(
            String request, boolean served, long ms, long otherClientMs, long cpuMs) {}

    @Test
    @Tag(Tier.FULL)
    void noRequestStopsTheNode() throws Exception {
        var launch =
                AcceptanceSupport.launch("large-requests")
                        .withEnvironment(
                                Map.of(
                                        "MOLDAU_JVM_OPTS",
                                        FULL ? "-Xmx512m" : "-Xmx512m -XX:TieredStopAtLevel=1"))
                        .withOverrides(
                                "group.initial.rebalance.delay.ms=0",
                                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                                "super.users=User:ANONYMOUS");
        if (!FULL) {
            launch =
                    launch.withOverrides(
                            "socket.request.max.bytes=" + FRAME_BYTES,
                            "max.request.entries=" + ENTRIES,
                            "max.request.keyed.entries=" + KEYED_ENTRIES,
                            "max.request.resources=" + RESOURCES,
                            "max.request.topics=" + TOPICS,
                            "auto.create.topics.max.in.flight=20");
        }
        try (var started = BrokerProcess.start(launch)) {
            broker = started;
            // A new node responds only to ApiVersions until it has registered.
            await().atMost(Duration.ofMillis(TIMEOUT_MS))
                    .until(() -> exchange(probe, probe.length) != null);
            var requests = requests();
            for (var request : requests) {
                assertThat(send(request, request.capacity(buffer), LargeRequest.Entries.EMPTY))
                        .as("%s is served", request)
                        .isFalse();
            }
            report("the most entries that fit a frame");
            for (var request : requests) {
                sendAdmitted(request, LargeRequest.Entries.DISTINCT);
                sendAdmitted(request, LargeRequest.Entries.REPEATED);
            }
            report("the most entries that the limits admit");

            assertThat(broker.logText())
                    .contains("exceeds max.request.entries")
                    .doesNotContain("OutOfMemoryError", "request failed");
            broker.kill();
        }
        assertThat(slow).isEmpty();
    }

    /// Tries each limit in descending order. Repeated keys may be rejected at any of them.
    private void sendAdmitted(LargeRequest request, LargeRequest.Entries entries) throws Exception {
        if (!request.isTags() && !send(request, ENTRIES - ENCLOSING, entries)) {
            send(request, KEYED_ENTRIES, entries);
        }
        if (TOPIC_CHANGES.contains(request.key())) {
            send(request, TOPICS, entries);
        }
        boolean served = send(request, RESOURCES, entries);
        assertThat(served || entries == LargeRequest.Entries.REPEATED)
                .as("%s is served", request)
                .isTrue();
    }

    /// The oldest and the newest version of every API that the node advertises.
    private List<LargeRequest> requests() throws IOException {
        var frame =
                new LargeRequest(ApiKeys.API_VERSIONS, (short) 0, ".")
                        .write(buffer, 0, LargeRequest.Entries.EMPTY);
        var body = ByteBuffer.wrap(exchange(buffer.array(), frame.limit())).position(Integer.BYTES);
        var requests = new ArrayList<LargeRequest>();
        for (var api :
                new ApiVersionsResponseData(new ByteBufferAccessor(body), (short) 0).apiKeys()) {
            var key = ApiKeys.forId(api.apiKey());
            if (!APIS.isEmpty() && !List.of(APIS.split(",", -1)).contains(key.name)) {
                continue;
            }
            short oldest = (short) Math.max(api.minVersion(), key.oldestVersion());
            Stream.of(oldest, api.maxVersion())
                    .distinct()
                    .forEach(version -> requests.addAll(LargeRequest.allOf(key, version)));
        }
        return requests;
    }

    /// @return true if the node responded, false if it closed the connection
    private boolean send(LargeRequest request, int count, LargeRequest.Entries entries)
            throws Exception {
        var frame = request.write(buffer, count, entries);
        var name = "%s, %s %s".formatted(request, count, entries);
        long startCpuMs = cpuMs();
        long startNs = System.nanoTime();
        var sent = new FutureTask<>(() -> exchange(buffer.array(), frame.limit()) != null);
        Thread.ofPlatform().start(sent);
        long otherClientMs = 0;
        do {
            long probed = System.nanoTime();
            assertThatCode(() -> assertThat(exchange(probe, probe.length)).isNotNull())
                    .as("another client is served during %s", name)
                    .doesNotThrowAnyException();
            otherClientMs = Math.max(otherClientMs, msSince(probed));
        } while (!awaitBriefly(sent));
        var result =
                new Result(name, sent.get(), msSince(startNs), otherClientMs, cpuMs() - startCpuMs);
        results.add(result);
        if (FULL && Math.max(result.ms(), result.cpuMs()) >= PRINTED_MS_MIN) {
            System.out.println(result);
        }
        return result.served();
    }

    private long cpuMs() {
        return ProcessHandle.of(broker.pid())
                .flatMap(process -> process.info().totalCpuDuration())
                .map(Duration::toMillis)
                .orElse(0L);
    }

    private static boolean awaitBriefly(Future<?> sent) throws Exception {
        try {
            sent.get(10, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException _) {
            return false;
        }
    }

    /// Returns the response, or null if the node closed the connection.
    private byte[] exchange(byte[] frame, int length) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), broker.port())) {
            socket.setSoTimeout(TIMEOUT_MS);
            socket.getOutputStream().write(frame, 0, length);
            var in = new DataInputStream(socket.getInputStream());
            var response = new byte[in.readInt()];
            in.readFully(response);
            return response;
        } catch (EOFException _) {
            return null;
        }
    }

    private static long msSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    private void report(String title) {
        if (FULL) {
            System.out.println(
                    "%s requests with %s; the slowest:".formatted(results.size(), title));
            for (var order :
                    List.of(
                            Comparator.comparingLong(Result::ms),
                            Comparator.comparingLong(Result::otherClientMs))) {
                results.stream().sorted(order.reversed()).limit(10).forEach(System.out::println);
                System.out.println();
            }
            results.stream()
                    .filter(result ->
                            result.ms() > REQUEST_MS_MAX
                                    || result.otherClientMs() > OTHER_CLIENT_MS_MAX)
                    .forEach(slow::add);
        }
        results.clear();
    }
}
