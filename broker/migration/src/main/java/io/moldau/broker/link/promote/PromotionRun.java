package io.moldau.broker.link.promote;

import static io.moldau.broker.text.NameLists.summary;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.rewind.Rewinds;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.link.Cuts;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkReport;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.PartitionPromotion;
import io.moldau.proto.link.ProducerMark;
import java.util.HashMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/// The controller's part of a forced promotion: it begins the rewinds that the leaders have
/// planned, and opens the cluster when all partitions are done. A new controller starts over.
@NullMarked
public final class PromotionRun {
    /// The time in which a reachable primary learns of the promotion, before this cluster opens.
    private static final long PEER_WAIT_MS = 2_000;

    /// After this time, a partition that is not done is a problem, or is left as it is.
    private static final long PARTITION_OVERDUE_MS = 10_000;

    private final LinkContext link;
    private final long startMs;

    public PromotionRun(LinkContext link) {
        this.link = link;
        this.startMs = link.nowMs();
    }

    /// Returns what the promotion waits for; nothing if it has ended.
    public LinkReport step(Link current) {
        try {
            var report = checkPartitions(current);
            var pair = current.getPair();
            if (report.getWaitingFor().isEmpty()
                    && pair.getPeer().getEpoch() < pair.getOwn().getEpoch()
                    && link.nowMs() - startMs < PEER_WAIT_MS) {
                report.setWaitingFor("the other cluster to stop its writes");
            }
            if (report.getWaitingFor().isEmpty()) {
                var end = PairChange.Step.getDefaultInstance();
                link.apply(current, PairChange.newBuilder().setEndPromotion(end));
            }
            return report.build();
        } catch (LinkException e) {
            return LinkReport.newBuilder().setProblem(e.getMessage()).build();
        }
    }

    private LinkReport.Builder checkPartitions(Link current) throws LinkException {
        var image = link.image();
        var targets = new HashMap<TopicPartition, Rewinds.Target>();
        var offline = new TreeSet<String>();
        var unfinished = new TreeSet<String>();
        for (var name : link.partitionsOf(link.topics().stream().filter(Links::isCopy).toList())) {
            var topic = image.links().topic(name.topic());
            var state = image.partition(name.topic(), name.partition());
            if (topic == null || state == null || Cuts.isPromoted(topic, name.partition())) {
                continue;
            }
            (state.leader() == PartitionImage.NO_LEADER ? offline : unfinished)
                    .add(name.toString());
            var plan = topic.getPartitionPromotionsMap().get(name.partition());
            if (plan != null && Cuts.needsRewind(plan)) {
                targets.put(name, targetOf(plan));
            }
        }
        boolean isLate = link.nowMs() - startMs >= PARTITION_OVERDUE_MS;
        var report = LinkReport.newBuilder();
        if (current.getPromotion().getKeepsRecords()) {
            // A leader that returns later aborts the open transactions by itself.
            return isLate || unfinished.isEmpty() ? report : awaitLeaders(report, unfinished);
        }
        var rewinds = Rewinds.request(link, current, targets);
        if (!offline.isEmpty()) {
            report.setWaitingFor("a leader of " + summary(offline))
                    .setProblem(
                            "there is no leader of %s in this cluster: start a node that has a replica"
                                    .formatted(summary(offline)));
        } else if (!rewinds.isDone()) {
            var names = rewinds.pending().stream().map(Object::toString).sorted().toList();
            report.setWaitingFor("the records after the cut to be saved in " + summary(names));
            rewinds.problems().stream().findFirst().ifPresent(report::setProblem);
        } else if (!unfinished.isEmpty()) {
            awaitLeaders(report, unfinished);
            if (isLate) {
                report.setProblem(
                        "the logs of %s are not checked and committed yet: 'moldau cluster health' shows whether replicas are missing"
                                .formatted(summary(unfinished)));
            }
        }
        return report;
    }

    private static LinkReport.Builder awaitLeaders(LinkReport.Builder report, Set<String> names) {
        return report.setWaitingFor("the leaders to check the logs of " + summary(names));
    }

    private static Rewinds.Target targetOf(PartitionPromotion plan) {
        return new Rewinds.Target(
                plan.getFromOffset(),
                plan.getFromOffset(),
                plan.getCommitsList().stream()
                        .map(ProducerMark::getProducerId)
                        .collect(Collectors.toSet()));
    }
}
