package io.moldau.chaos.workload;

import io.moldau.chaos.history.Edn.Keyword;
import io.moldau.chaos.history.HistoryWriter;
import io.moldau.chaos.history.Notes;
import io.moldau.chaos.history.Operation;
import io.moldau.chaos.history.Operation.Stage;
import io.moldau.chaos.history.Value;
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
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// Runs the clients of a run, from the first record to the final read.
public final class Workload implements AutoCloseable {
    private static final int READERS = 2;
    private static final int LAST_READERS = 3;
    private static final int RECORDS_OF_A_SENDER = 1_000;

    /// A record that is still missing from a log this long after the cluster has recovered is
    /// considered lost.
    private static final Duration LOST_AFTER = Duration.ofSeconds(20);

    /// Longer than any timeout of a transactional producer.
    private static final Duration CHOSEN_WITHIN = Duration.ofSeconds(45);

    /// The name prefix of the topics that hold the records of a run.
    private static final String TOPIC_PREFIX = "chaos-";

    private final WorkloadPlan plan;
    private final RunClock clock;
    private final List<LoadTopic> topics;
    private final Path historyFile;
    private final Path metadataFile;
    private final HistoryWriter history;
    private final HistoryWriter metadataHistory;
    private final Scene scene;
    private final GroupProgress progress;
    private final Crew crew;
    private final StallObserver observer;
    private final Random random;

    private Workload(WorkloadPlan plan, RunClock clock) {
        this.plan = plan;
        this.clock = clock;
        random = new Random(plan.seed());
        topics =
                IntStream.range(0, plan.topics())
                        .mapToObj(i -> new LoadTopic(TOPIC_PREFIX + i, plan.partitions()))
                        .toList();
        historyFile = plan.folder().resolve("history.edn");
        metadataFile = plan.folder().resolve("metadata.edn");
        history = HistoryWriter.open(historyFile, clock::nanos);
        metadataHistory = HistoryWriter.open(metadataFile, clock::nanos);
        var keys = new KeySpace(topics);
        progress = new GroupProgress(keys);
        var meter = new LoadMeter(clock, this::lag);
        scene = new Scene(plan, clock, history, keys, meter);
        crew = new Crew(scene, metadataHistory, progress);
        observer = new StallObserver(scene);
    }

    /// Creates the topics and starts all clients.
    ///
    /// @throws IllegalStateException if the topics cannot be created
    public static Workload start(WorkloadPlan plan, RunClock clock) {
        TopicMaker.make(plan, TOPIC_PREFIX);
        var workload = new Workload(plan, clock);
        workload.begin();
        return workload;
    }

    private void begin() {
        noteKeys();
        scene.meter().start();
        observer.begin();
        if (plan.kinds().contains(WorkloadKind.ASSIGN)
                || plan.kinds().contains(WorkloadKind.GROUP)) {
            int senders = 2 + plan.recordsPerSecond() / RECORDS_OF_A_SENDER;
            crew.startSenders(senders, random);
        }
        if (plan.kinds().contains(WorkloadKind.ASSIGN)) {
            crew.startReaders(READERS, random);
        }
        if (plan.kinds().contains(WorkloadKind.GROUP)) {
            crew.startGroups(random);
        }
        if (plan.kinds().contains(WorkloadKind.TXN)) {
            crew.startTransactors(random);
        }
        if (plan.kinds().contains(WorkloadKind.METADATA)) {
            crew.startAdmins(random);
        }
        crew.startOthers(plan.kinds(), random);
    }

    private void noteKeys() {
        for (int key = 0; key < scene.keys().size(); key++) {
            history.note("key " + key + " is " + scene.keys().partition(key));
        }
    }

    private long lag() {
        return plan.kinds().contains(WorkloadKind.GROUP) ? progress.lag() : 0;
    }

    /// Returns the topics whose partitions faults may reassign and elect leaders for.
    public List<LoadTopic> topics() {
        return topics;
    }

    /// Requests that one client crash. It restarts shortly afterwards.
    ///
    /// @return the name of the client, or an empty string if there is none
    public String crashOne(long seed) {
        return crew.crashOne(new Random(seed));
    }

    /// Records a fault in the history after it has ended, as Jepsen's nemesis does.
    public void noteFault(FaultSpan fault) {
        var said = new LinkedHashMap<Object, Object>();
        said.put(new Keyword("target"), fault.target());
        said.put(new Keyword("began"), fault.beganNanos());
        said.put(new Keyword("ended"), fault.endedNanos());
        said.put(new Keyword("said"), fault.said());
        history.complete(
                Operation.NEMESIS, Stage.INFO, fault.kind(), new Value.Other(said), Notes.NONE);
    }

    /// Returns the sample of the last full second.
    public LoadSample sample() {
        return scene.meter().last();
    }

    /// Stops the producers, waits for outstanding responses, lets the group catch up, and reads all
    /// partitions from the beginning. All replicas must be in sync.
    ///
    /// @param timeout applies separately to catching up and to reading
    public WorkloadResult finish(Duration timeout) {
        if (plan.kinds().contains(WorkloadKind.TXN)) {
            awaitRecordsEverywhere();
        }
        crew.stopSending();
        boolean nothingCut = awaitLogEnds();
        boolean caughtUp = crew.awaitGroups(System.nanoTime() + timeout.toNanos());
        crew.stopReading();
        boolean complete = readAll(System.nanoTime() + timeout.toNanos());
        crew.describeTopics(timeout);
        close();
        return new WorkloadResult(
                historyFile,
                metadataFile,
                scene.meter().samples(),
                crew.skipped(),
                nothingCut && caughtUp && complete,
                observer.stalls(),
                List.copyOf(scene.problems()));
    }

    /// Waits until every partition has acknowledged another record. Transactions choose partitions
    /// at random, and a partition without a send since the last fault would be reported as not
    /// recovered.
    private void awaitRecordsEverywhere() {
        long deadlineNanos = System.nanoTime() + CHOSEN_WITHIN.toNanos();
        for (int key = 0; key < scene.keys().size(); key++) {
            long end = scene.keys().acknowledgedEnd(key);
            while (scene.keys().acknowledgedEnd(key) == end
                    && System.nanoTime() - deadlineNanos < 0) {
                Threads.pause(Duration.ofMillis(10));
            }
        }
    }

    private boolean awaitLogEnds() {
        try (var consumer =
                new KafkaConsumer<>(
                        ClientSettings.consumer(plan, "log-ends"),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            return LogEnds.await(consumer, scene.keys(), LOST_AFTER);
        }
    }

    private boolean readAll(long deadlineNanos) {
        var reads = new ArrayList<LastRead>();
        var threads = new ArrayList<Thread>();
        for (int i = 0; i < LAST_READERS; i++) {
            int first = i;
            var keys =
                    IntStream.range(0, scene.keys().size())
                            .filter(key -> key % LAST_READERS == first)
                            .boxed()
                            .toList();
            if (!keys.isEmpty()) {
                var read = new LastRead(scene, keys, deadlineNanos);
                reads.add(read);
                threads.add(read.start("last-read-" + i));
            }
        }
        threads.forEach(Threads::join);
        return reads.stream().allMatch(LastRead::complete);
    }

    /// Closes all remaining clients and the histories.
    @Override
    public void close() {
        crew.close();
        observer.close();
        scene.meter().close();
        history.close();
        metadataHistory.close();
    }

    /// Returns the clock that all parts of the run share.
    public RunClock clock() {
        return clock;
    }
}
