package io.moldau.broker.link.copy;

import io.moldau.broker.client.ClusterClient;
import io.moldau.broker.client.RemoteMetadata;
import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.Signal;
import io.moldau.broker.partition.PartitionLookup;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.env.HostPort;
import io.moldau.env.Tasks;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.ReportProgress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.stream.Gatherers;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs one link on one node. It keeps a task for each linked partition that the node leads,
/// assigns the tasks to the sessions of the source's leaders, and reports their progress to the
/// quorum.
public final class LinkWorker implements Runnable {
    private static final Logger LOGGER = LoggerFactory.getLogger(LinkWorker.class);
    private static final long TICK_MS = 100;
    private static final long CUTOVER_TICK_MS = 25;

    /// Keeps a command below the size limit of the quorum even if each entry describes a problem.
    private static final int REPORT_ENTRIES_MAX = 1_000;

    /// A node that dies or hangs cannot withdraw its reports, so they expire.
    private static final long REPORTS_VALID_MS = 15_000;

    private static final long RENEWAL_INTERVAL_MS = 5_000;

    private record SessionKey(HostPort broker, boolean isReversed) {}

    private final LinkContext link;
    private final ReplicaManager replicaManager;
    private final BiConsumer<ClusterImage, Link> promoter;
    private final ReportSchedule reports;
    private final Signal signal = new Signal();
    private final LongAdder copiedBytes = new LongAdder();
    private final Map<TopicPartition, PartitionTask> tasks = new ConcurrentHashMap<>();
    private final Map<SessionKey, BrokerSession<?>> sessions = new HashMap<>();
    private final PromotedEnds promotedEnds = new PromotedEnds();

    private @Nullable CopyContext context;
    private volatile @Nullable ClusterClient metadataClient;
    private boolean wasPaused;
    private CompletableFuture<?> report = CompletableFuture.completedFuture(null);
    private CompletableFuture<?> endsReport = CompletableFuture.completedFuture(null);

    /// @param promoter takes this node's next steps of a forced promotion
    public LinkWorker(
            LinkContext link,
            ReplicaManager replicaManager,
            BiConsumer<ClusterImage, Link> promoter) {
        this.promoter = promoter;
        this.link = link;
        this.replicaManager = replicaManager;
        this.reports = new ReportSchedule(link.nowMs());
    }

    @Override
    public void run() {
        while (!signal.isStopped()) {

            var image = replicaManager.image();
            var current = image.links().link(link.name());
            if (current != null) {
                Tasks.runSafely(() -> runOnce(current, image), LOGGER, "link worker failed");
            }
            signal.await(current != null && current.hasCutover() ? CUTOVER_TICK_MS : TICK_MS);
        }
        closeConnections();
    }

    private void runOnce(Link current, ClusterImage image) {
        if (context == null || !context.source.settings().equals(current.getSettings())) {
            closeConnections();
            context =
                    new CopyContext(
                            link,
                            new SourceConfig(link.name(), current.getSettings()),
                            replicaManager,
                            copiedBytes);
        }
        if (wasPaused != current.getPaused()) {
            wasPaused = current.getPaused();
            tasks.values().forEach(PartitionTask::cancel);
            sessions.values().forEach(session -> session.signal.wake());
        }
        updateTasks(current, image);
        if (Pairs.is(current, PairRole.PROMOTING)) {
            closeConnections(); // A session may be waiting for the lost primary.
            promoter.accept(image, current);
            return;
        }
        if (endsReport.isDone()) {
            endsReport = submit(promotedEndsIn(image));
        }
        if (tasks.isEmpty()) {
            closeConnections();
            return;
        }
        long nowMs = link.nowMs();
        var unassigned =
                tasks.values().stream().filter(task -> task.needsAssignment(nowMs)).toList();
        if (!unassigned.isEmpty()) {
            assign(current, unassigned);
        }
        if (report.isDone()
                && (current.hasCutover()
                        || reports.takeTurn(
                                nowMs, tasks.size(), () -> hasJustCaughtUp(current, image)))) {
            reportProgress();
        }
    }

    /// Returns true if no partition has lag, and the reports do not show that yet.
    private boolean hasJustCaughtUp(Link current, ClusterImage image) {
        long nowMs = link.nowMs();
        boolean isNews = false;
        for (var task : tasks.values()) {
            var topic = image.links().topic(task.name().topic());
            if (topic == null || !task.progress.hasCaughtUp(nowMs)) {
                return false;
            }
            isNews |=
                    task.progress.isAheadOf(
                            Links.progressOf(topic, task.name().partition()),
                            Pairs.isCutRequested(current));
        }
        return isNews;
    }

    private void updateTasks(Link current, ClusterImage image) {
        var wanted = new HashSet<TopicPartition>();
        for (var topic : image.links().topics().values()) {
            var local = image.topic(topic.getName());
            if (local == null || !topic.getLink().equals(link.name()) || !Links.isActive(topic)) {
                continue;
            }
            if (current.hasPair()
                    && (!Pairs.mayCopy(current) || topic.getSourceTopicId().isEmpty())) {
                continue;
            }
            for (int i = 0; i < local.partitions().size(); i++) {
                var state = local.partitions().get(i);
                if (state.leader() == replicaManager.nodeId()
                        && replicaManager.findLeader(local.id(), i, state.leaderEpoch())
                                instanceof PartitionLookup.Found(var partition)) {
                    wanted.add(partition.name());
                    var task = tasks.get(partition.name());
                    if (task != null
                            && (task.leaderEpoch != state.leaderEpoch()
                                    || !task.partition.equals(partition)
                                    || !task.topic
                                            .getSourceTopicId()
                                            .equals(topic.getSourceTopicId())
                                    || task.topic.getState() != topic.getState())) {
                        task.cancel();
                    }
                    // A session may still have a write in flight until it has released the task.
                    if (task == null || isFinished(task)) {
                        tasks.put(
                                partition.name(),
                                new PartitionTask(
                                        topic, partition, state.leaderEpoch(), link.nowMs()));
                    }
                }
            }
        }
        tasks.values().stream()
                .filter(task -> !wanted.contains(task.name()))
                .forEach(PartitionTask::cancel);
        tasks.values().removeIf(task -> isFinished(task) && !wanted.contains(task.name()));
    }

    private List<ReportProgress.Entry> promotedEndsIn(ClusterImage image) {
        for (var topic : image.links().topics().values()) {
            var local = image.topic(topic.getName());
            if (local == null
                    || !topic.getLink().equals(link.name())
                    || topic.getState() != LinkedTopic.State.PROMOTED) {
                continue;
            }
            for (int i = 0; i < local.partitions().size(); i++) {
                int epoch = local.partitions().get(i).leaderEpoch();
                if (local.partitions().get(i).leader() == replicaManager.nodeId()
                        && replicaManager.findLeader(local.id(), i, epoch)
                                instanceof PartitionLookup.Found(var partition)) {
                    promotedEnds.add(topic, partition, epoch);
                }
            }
        }
        return promotedEnds.takeReports();
    }

    private static boolean isFinished(PartitionTask task) {
        return task.isCancelled() && task.source() == null;
    }

    private void assign(Link current, List<PartitionTask> unassigned) {
        try {
            var metadata = fetchMetadata(unassigned);
            if (!metadata.clusterId().equals(current.getSourceClusterId())) {
                throw new IOException(
                        "the address belongs to the cluster %s, but the link's source is %s"
                                .formatted(metadata.clusterId(), current.getSourceClusterId()));
            }
            unassigned.forEach(task -> assign(task, metadata));
            var unused = new HashSet<>(sessions.keySet());
            unused.removeIf(key -> metadata.brokers().contains(key.broker()));
            unused.stream().filter(this::isIdle).forEach(key -> sessions.remove(key).stop());
        } catch (IOException e) {
            unassigned.forEach(task -> task.release(context.source.describe(e), link.nowMs()));
        }
    }

    private boolean isIdle(SessionKey key) {
        return tasks.values().stream()
                .map(PartitionTask::source)
                .noneMatch(leader -> leader != null && leader.address().equals(key.broker()));
    }

    private RemoteMetadata fetchMetadata(List<PartitionTask> unassigned) throws IOException {
        var client = metadataClient;
        if (client == null) {
            client = context.source.newClient();
            metadataClient = client;
        }
        return client.metadata(
                unassigned.stream().map(task -> task.name().topic()).distinct().toList());
    }

    private void assign(PartitionTask task, RemoteMetadata metadata) {
        try {
            var leader = metadata.leaderOf(task.name());
            if (!SourceConfig.isSameTopic(task.topic.getSourceTopicId(), leader.topicId())) {
                throw new IOException("the topic has another ID"); // The controller fails it.
            }
            task.assign(leader);
            sessions.computeIfAbsent(
                            new SessionKey(leader.address(), task.isReversed()), this::startSession)
                    .add(task);
        } catch (IOException e) {
            task.release("in the source, " + e.getMessage(), link.nowMs());
        }
    }

    private BrokerSession<?> startSession(SessionKey key) {
        BrokerSession<?> session =
                key.isReversed()
                        ? new ReverseSession(context, key.broker(), signal::wake)
                        : new CopySession(context, key.broker(), signal::wake);
        session.start();
        return session;
    }

    private void reportProgress() {
        var image = link.image();
        boolean hasAges = image.supports(FeatureLevel.STANDBY_PAIRS);
        var entries = new ArrayList<ReportProgress.Entry>();
        for (var task : tasks.values()) {
            var topic = image.links().topic(task.name().topic());
            if (topic == null || task.isCancelled()) {
                continue;
            }
            var stored = Links.progressOf(topic, task.name().partition());
            var progress =
                    hasAges
                            ? task.progress.report(stored, task.leaderEpoch, link.nowMs())
                            : task.progress.current();
            if (!progress.equals(stored)) {
                entries.add(
                        ReportProgress.Entry.newBuilder()
                                .setTopicId(task.topic.getTopicId())
                                .setPartition(task.name().partition())
                                .setLeaderEpoch(task.leaderEpoch)
                                .setProgress(progress)
                                .build());
            }
        }
        report =
                hasAges
                        ? CompletableFuture.allOf(submit(entries), renewReports())
                        : submit(entries);
    }

    private CompletableFuture<?> renewReports() {
        var current = link.link();
        long untilMs = link.clock().wallMs() + REPORTS_VALID_MS + tasks.size();
        if (current == null
                || Math.abs(untilMs - current.getReportsValidUntilMsOrDefault(link.nodeId(), 0))
                        < RENEWAL_INTERVAL_MS) {
            return CompletableFuture.completedFuture(null);
        }
        var renewal = ReportProgress.newBuilder().putValidUntilMs(link.nodeId(), untilMs);
        return link.submit(LinkChange.newBuilder().setReportProgress(renewal));
    }

    private CompletableFuture<?> submit(List<ReportProgress.Entry> entries) {
        return CompletableFuture.allOf(
                entries.stream()
                        .gather(Gatherers.windowFixed(REPORT_ENTRIES_MAX))
                        .map(part -> ReportProgress.newBuilder().addAllEntries(part))
                        .map(command ->
                                link.submit(LinkChange.newBuilder().setReportProgress(command)))
                        .toArray(CompletableFuture<?>[]::new));
    }

    private void closeConnections() {
        sessions.values().forEach(BrokerSession::stop);
        closeSchemaGate();
        try {
            for (var session : sessions.values()) {
                session.join();
            }
        } catch (InterruptedException _) {
            signal.stop();
        }
        closeSchemaGate(); // A session may have opened it again in its last step.
        sessions.clear();
        tasks.clear();
        var client = metadataClient;
        metadataClient = null;
        if (client != null) {
            client.close();
        }
    }

    private void closeSchemaGate() {
        if (context != null) {
            context.closeSchemaGate();
        }
    }

    /// Makes the worker apply a metadata change at once. Thread-safe.
    public void wake() {
        signal.wake();
    }

    /// Makes [#run()] return soon. Thread-safe.
    public void stop() {
        signal.stop();
        var client = metadataClient;
        if (client != null) {
            client.abort();
        }
    }

    /// Thread-safe.
    public long copiedBytes() {
        return copiedBytes.sum();
    }

    /// Thread-safe.
    public Collection<LinkedTopicStats> stats() {
        long nowMs = link.nowMs();
        long wallMs = link.clock().wallMs();
        var byTopic = new HashMap<String, LinkedTopicStats>();
        for (var task : tasks.values()) {
            var progress = task.progress.current();
            long behindSinceMs = progress.getBehindSinceMs();
            var stats =
                    new LinkedTopicStats(
                            link.name(),
                            task.name().topic(),
                            task.progress.isLagKnown(nowMs),
                            Links.lagOf(progress),
                            behindSinceMs == 0 ? 0 : Math.max(0, wallMs - behindSinceMs),
                            task.progress.stalledMs(nowMs));
            byTopic.merge(stats.topic(), stats, LinkedTopicStats::plus);
        }
        return byTopic.values();
    }
}
