package io.moldau.chaos.workload;

import io.moldau.chaos.history.Edn.Keyword;
import io.moldau.chaos.history.HistoryWriter;
import io.moldau.chaos.history.Operation;
import io.moldau.chaos.history.Operation.Stage;
import io.moldau.chaos.history.OperationAnnotations;
import io.moldau.chaos.history.OperationValue;
import io.moldau.chaos.timeline.FaultSpan;
import io.moldau.chaos.timeline.LoadSample;
import io.moldau.chaos.timeline.RunClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/// Runs the clients of a run, from the first record to the final read.
public final class Workload implements AutoCloseable {
    private static final int CONSUMERS = 2;
    private static final int FINAL_READERS = 3;
    private static final int RATE_PER_PRODUCER = 1_000;

    /// A record that is still missing from a log this long after the cluster has recovered is
    /// considered lost.
    private static final Duration LOG_END_TIMEOUT = Duration.ofSeconds(20);

    /// Longer than any timeout of a transactional producer.
    private static final Duration ALL_PARTITIONS_TIMEOUT = Duration.ofSeconds(45);

    /// The name prefix of the topics that hold the records of a run.
    private static final String TOPIC_PREFIX = "chaos-";

    private final WorkloadConfig config;

    private final List<LoadTopic> topics;
    private final Path historyFile;
    private final Path metadataFile;
    private final HistoryWriter history;
    private final HistoryWriter metadataHistory;
    private final WorkloadContext context;
    private final WorkloadClients clients;
    private final StallObserver observer;
    private final Random random;

    private Workload(WorkloadConfig config, RunClock clock) {
        this.config = config;

        random = new Random(config.seed());
        topics = topicsOf(config);
        historyFile = config.directory().resolve("history.edn");
        metadataFile = config.directory().resolve("metadata.edn");
        history = HistoryWriter.open(historyFile, clock::nanos);
        metadataHistory = HistoryWriter.open(metadataFile, clock::nanos);
        var keys = new KeySpace(topics);
        var meter = new LoadMeter(clock, this::lag);
        context = new WorkloadContext(config, clock, history, keys, meter);
        clients = new WorkloadClients(context, metadataHistory);
        observer = new StallObserver(context);
    }

    static List<LoadTopic> topicsOf(WorkloadConfig config) {
        return IntStream.range(0, config.topics())
                .mapToObj(i -> new LoadTopic(TOPIC_PREFIX + i, config.partitions()))
                .toList();
    }

    /// Creates the topics and starts all clients.
    ///
    /// @throws IllegalStateException if the topics cannot be created
    public static Workload start(WorkloadConfig config, RunClock clock) {
        WorkloadTopicCreator.create(config, TOPIC_PREFIX);
        var workload = new Workload(config, clock);
        workload.begin();
        return workload;
    }

    private void begin() {
        recordKeyMapping();
        context.meter().start();
        context.coordinators().start();
        observer.begin();
        if (config.kinds().contains(WorkloadKind.ASSIGN)
                || config.kinds().contains(WorkloadKind.GROUP)
                || config.kinds().contains(WorkloadKind.SHARE)) {
            int producers = 2 + config.recordsPerSecond() / RATE_PER_PRODUCER;
            clients.startProducers(producers, random);
        }
        if (config.kinds().contains(WorkloadKind.ASSIGN)) {
            clients.startConsumers(CONSUMERS, random);
        }
        if (config.kinds().contains(WorkloadKind.GROUP)) {
            clients.startGroups(random);
        }
        if (config.kinds().contains(WorkloadKind.TXN)) {
            clients.startTransactionalClients(random);
        }
        if (config.kinds().contains(WorkloadKind.SHARE)) {
            clients.startShareGroup(random);
        }
        if (config.kinds().contains(WorkloadKind.METADATA)) {
            clients.startAdmins(random);
        }
        if (config.kinds().contains(WorkloadKind.SCHEMAS)) {
            clients.startSchemaClients(random);
        }
        clients.startPythonClients(config.kinds(), random);
    }

    private void recordKeyMapping() {
        for (int key = 0; key < context.keys().size(); key++) {
            history.comment("key " + key + " is " + context.keys().partition(key));
        }
    }

    private long lag() {
        return clients.lag();
    }

    /// Returns the topics whose partitions faults may reassign and elect leaders for.
    public List<LoadTopic> topics() {
        return topics;
    }

    /// Starts a probe for a cluster of this size, whose failures are comments in the history. The
    /// caller must close it before [#finish].
    public AvailabilityProbe startProbe(int nodes) {
        return AvailabilityProbe.start(config, nodes, context.clock(), history::comment);
    }

    /// Starts the fetchers of an idle topic. The caller must close them.
    public IdleFetchProbe startIdleFetches(int nodes) {
        return new IdleFetchProbe(config, nodes, context.clock());
    }

    /// Requests that one client crash. It restarts shortly afterwards.
    ///
    /// @return the name of the client, or an empty string if there is none
    public String crashOne(long seed) {
        return clients.crashOne(new Random(seed));
    }

    /// Returns the gate that the clients' calls to coordinators pass.
    public RequestGate requests() {
        return context.coordinators().gate();
    }

    /// Sets whether the cluster must reject the late requests of earlier transactions, which is the
    /// default. Otherwise a producer that has repeated a request continues with a new epoch.
    public void expectCoordinatorFencing(boolean isExpected) {
        context.coordinators().expectFencing(isExpected);
    }

    /// Records a fault in the history after it has ended, as Jepsen's nemesis does.
    public void recordFault(FaultSpan fault) {
        var fields = new LinkedHashMap<Object, Object>();
        fields.put(new Keyword("target"), fault.target());
        fields.put(new Keyword("began"), fault.startNanos());
        fields.put(new Keyword("ended"), fault.endNanos());
        fields.put(new Keyword("said"), fault.details());
        history.complete(
                Operation.NEMESIS,
                Stage.INFO,
                fault.kind(),
                new OperationValue.Other(fields),
                OperationAnnotations.NONE);
    }

    /// Returns the sample of the last full second.
    public LoadSample sample() {
        return context.meter().last();
    }

    /// Stops the producers, waits for outstanding responses, lets the group catch up, and reads all
    /// partitions from the beginning. All replicas must be in sync.
    ///
    /// @param timeout applies separately to catching up and to reading
    public WorkloadResult finish(Duration timeout) {
        return finish(timeout, () -> {});
    }

    /// @param beforeFinalRead runs when the other consumers have stopped
    public WorkloadResult finish(Duration timeout, Runnable beforeFinalRead) {
        if (config.kinds().contains(WorkloadKind.TXN)) {
            awaitRecordOnEveryPartition();
        }
        clients.stopProducing();
        boolean nothingTruncated = awaitLogEnds();
        boolean caughtUp = clients.awaitGroups(System.nanoTime() + timeout.toNanos());
        clients.stopConsuming();
        beforeFinalRead.run();
        boolean complete = readAll(System.nanoTime() + timeout.toNanos());
        clients.checkShareGroups(System.nanoTime() + timeout.toNanos());
        clients.checkSchemas(System.nanoTime() + timeout.toNanos());
        clients.describeTopics(timeout);
        close();
        return new WorkloadResult(
                historyFile,
                metadataFile,
                context.meter().samples(),
                List.copyOf(context.clients()),
                clients.skipped(),
                nothingTruncated && caughtUp && complete,
                observer.stalls(),
                List.copyOf(context.problems()));
    }

    /// Waits until every partition has acknowledged another record. Transactions choose partitions
    /// at random, and a partition without a send since the last fault would be reported as not
    /// recovered.
    private void awaitRecordOnEveryPartition() {
        long deadlineNanos = System.nanoTime() + ALL_PARTITIONS_TIMEOUT.toNanos();
        for (int key = 0; key < context.keys().size(); key++) {
            long end = context.keys().acknowledgedEnd(key);
            while (context.keys().acknowledgedEnd(key) == end
                    && System.nanoTime() - deadlineNanos < 0) {
                Threads.pause(Duration.ofMillis(10));
            }
        }
    }

    private boolean awaitLogEnds() {
        try (var consumer = context.newConsumer("log-ends")) {
            return LogEndOffsetCheck.await(consumer, context.keys(), LOG_END_TIMEOUT);
        }
    }

    private boolean readAll(long deadlineNanos) {
        var reads = new ArrayList<FinalRead>();
        var threads = new ArrayList<Thread>();
        for (int i = 0; i < FINAL_READERS; i++) {
            int first = i;
            var keys =
                    IntStream.range(0, context.keys().size())
                            .filter(key -> key % FINAL_READERS == first)
                            .boxed()
                            .toList();
            if (!keys.isEmpty()) {
                var read = new FinalRead(context, keys, deadlineNanos);
                reads.add(read);
                threads.add(read.start("last-read-" + i));
            }
        }
        threads.forEach(Threads::join);
        return reads.stream().allMatch(FinalRead::complete);
    }

    /// Closes all remaining clients and the histories.
    @Override
    public void close() {
        clients.close();
        context.coordinators().close();
        observer.close();
        context.meter().close();
        history.close();
        metadataHistory.close();
    }
}
