package io.moldau.broker.replication;

import io.moldau.metadata.MetadataCommand.IsrMember;
import io.moldau.metadata.PartitionImage;
import java.util.HashSet;
import java.util.List;
import java.util.Scanner;
import java.util.Set;

/// Drives node 1 as the leader of replicas 1, 2 and 3 in epoch 5, with `min.insync.replicas` set to
/// 2. Node n has node epoch 10 * n, and sessions are numbered from 1 in the order of the open
/// requests.
final class LeaderTranscript extends Transcript {
    static final int EPOCH = 5;

    private final ListLog log;
    private final Set<Integer> fenced = new HashSet<>();
    private final Set<Integer> impaired = new HashSet<>();
    private PartitionImage image;
    private LeaderReplica leader;
    private int minIsr = 2;
    private long session;
    private long lastProposal;

    private LeaderTranscript(ListLog log, List<Integer> isr) {
        this.log = log.inEpoch(EPOCH);
        image = new PartitionImage(1, EPOCH, 0, List.of(1, 2, 3), isr, List.of(), List.of());
        leader = new LeaderReplica(1, image, log, ReplicationSettings.DEFAULT, nowMs);
        publishMetadata();
        output.clear();
    }

    static LeaderTranscript with(ListLog log, Integer... isr) {
        return new LeaderTranscript(log, List.of(isr));
    }

    LeaderTranscript minIsr(int newMinIsr) {
        minIsr = newMinIsr;
        publishMetadata();
        return this;
    }

    long highWatermark() {
        return leader.highWatermark();
    }

    @Override
    void execute(String command, Scanner arguments) {
        switch (command) {
            case "append" -> {
                log.append(EPOCH, arguments.nextInt());
                step(LeaderEvent.Appended.EVENT);
            }
            case "flush" -> {
                log.flush();
                step(LeaderEvent.Appended.EVENT);
            }
            case "open" -> open(arguments.nextInt(), arguments);
            case "ack" -> {
                int node = arguments.nextInt();
                long offset = arguments.nextLong();
                long ackSession = arguments.hasNextLong() ? arguments.nextLong() : session;
                long start = log.logStartOffset();
                if (arguments.hasNext("from")) {
                    arguments.next();
                    start = arguments.nextLong();
                }
                step(new LeaderEvent.Acknowledged(node, ackSession, offset, start));
            }
            case "delete" -> log.logStart(arguments.nextLong());
            case "electable" -> output.add("electable " + electable());
            case "successors" ->
                    output.add(leader.haveSuccessorsTruncated() ? "truncated" : "may differ");
            case "lost" -> step(new LeaderEvent.FollowerDisconnected(arguments.nextInt(), session));
            case "isr" -> metadata(image.replicas(), nodes(arguments.next()));
            case "elr" -> elr(nodes(arguments.next()));
            case "replicas" -> metadata(nodes(arguments.next()), nodes(arguments.next()));
            case "fence" -> {
                fenced.add(arguments.nextInt());
                publishMetadata();
            }
            case "impair" -> {
                impaired.add(arguments.nextInt());
                publishMetadata();
            }
            case "recover" -> {
                impaired.remove(arguments.nextInt());
                publishMetadata();
            }
            case "unfence" -> {
                fenced.remove(arguments.nextInt());
                publishMetadata();
            }
            case "accepted" -> step(new LeaderEvent.IsrProposalResult(lastProposal, true));
            case "rejected" -> step(new LeaderEvent.IsrProposalResult(lastProposal, false));
            case "wait" -> {
                nowMs += arguments.nextLong();
                if (leader.needsTicks()) {
                    step(LeaderEvent.Tick.EVENT);
                }
            }
            case "delayed" -> log.delay(arguments.nextLong());
            case "overloaded" -> log.delayShard(arguments.nextLong());
            case "deposed" -> depose();
            default -> throw new IllegalArgumentException(command);
        }
    }

    /// Parses `open 2 at 7 after 4`, optionally with `in EPOCH` and `nodeEpoch NODE_EPOCH` to
    /// override the defaults.
    private void open(int node, Scanner arguments) {
        long at = 0;
        int after = -1;
        int epoch = EPOCH;
        long nodeEpoch = node * 10L;
        while (arguments.hasNext()) {
            switch (arguments.next()) {
                case "at" -> at = arguments.nextLong();
                case "after" -> after = arguments.nextInt();
                case "in" -> epoch = arguments.nextInt();
                case "nodeEpoch" -> nodeEpoch = arguments.nextLong();
                default -> throw new IllegalArgumentException();
            }
        }
        step(new LeaderEvent.FollowerOpened(node, nodeEpoch, ++session, epoch, at, after));
    }

    private List<Integer> electable() {
        return image.replicas().stream().filter(leader::mayBeElected).toList();
    }

    private void metadata(List<Integer> replicas, List<Integer> isr) {
        image =
                new PartitionImage(
                        1, EPOCH, image.partitionEpoch() + 1, replicas, isr, List.of(), List.of());
        publishMetadata();
    }

    private void elr(List<Integer> elr) {
        image =
                new PartitionImage(
                        1,
                        EPOCH,
                        image.partitionEpoch() + 1,
                        image.replicas(),
                        image.isr(),
                        elr,
                        List.of());
        publishMetadata();
    }

    private void depose() {
        var next =
                new PartitionImage(
                        2,
                        EPOCH + 1,
                        image.partitionEpoch() + 1,
                        image.replicas(),
                        image.isr(),
                        List.of(),
                        List.of());
        step(new LeaderEvent.MetadataChanged(next, this::epochOf, minIsr));
    }

    private void publishMetadata() {
        var nodes =
                new NodeEpochs() {
                    @Override
                    public long epochOf(int node) {
                        return LeaderTranscript.this.epochOf(node);
                    }

                    @Override
                    public boolean isExcludedFromIsr(int node, int isrSize) {
                        return impaired.contains(node);
                    }
                };
        step(new LeaderEvent.MetadataChanged(image, nodes, minIsr));
    }

    private long epochOf(int node) {
        return fenced.contains(node) ? NodeEpochs.NOT_ELIGIBLE : node * 10L;
    }

    private void step(LeaderEvent event) {
        for (var effect : leader.step(event, nowMs)) {
            output.add(
                    switch (effect) {
                        case LeaderEffect.Accept(var node, _, var from) ->
                                "accept %s from %s".formatted(node, from);
                        case LeaderEffect.Truncate(var node, _, var epoch, var end) ->
                                "truncate %s: epoch %s ends at %s".formatted(node, epoch, end);
                        case LeaderEffect.Reject(var node, _, var error, _) ->
                                "reject %s: %s".formatted(node, error);
                        case LeaderEffect.HighWatermark(var offset) -> "committed " + offset;
                        case LeaderEffect.ProposeIsr proposal -> proposed(proposal);
                    });
        }
    }

    private String proposed(LeaderEffect.ProposeIsr proposal) {
        lastProposal = proposal.proposalId();
        return "propose %s in %s"
                .formatted(
                        proposal.isr().stream().map(IsrMember::nodeId).toList(),
                        proposal.partitionEpoch());
    }
}
