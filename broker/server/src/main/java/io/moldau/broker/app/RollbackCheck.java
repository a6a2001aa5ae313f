package io.moldau.broker.app;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.peer.PeerChannels;
import io.moldau.quorum.MetadataQuorum;
import io.moldau.quorum.QuorumIdentity;
import io.moldau.quorum.QuorumMember;
import io.moldau.quorum.bootstrap.DiscoveryResponse.MemberProgress;
import io.moldau.quorum.bootstrap.ProgressQuery;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Keeps a node whose metadata was rolled back out of the quorum. It has forgotten votes and
/// entries that it has acknowledged, so it could help to elect a leader that lacks them. If all of
/// its directories are from the same copy, only the other nodes can know.
final class RollbackCheck {
    private final BrokerConfig config;
    private final DataInspection data;
    private final boolean mayBeCopy;

    /// @param mayBeCopy false if the metadata is certainly what the previous process has left
    RollbackCheck(StartPlan plan, boolean mayBeCopy) {
        this.config = plan.cluster().config();
        this.data = plan.data();
        this.mayBeCopy = mayBeCopy;
    }

    /// Returns what this node knows of each registered member.
    static List<MemberProgress> progressIn(MetadataQuorum quorum) {
        var commitIndexes = quorum.commitIndexes();
        return quorum.image().nodes().values().stream()
                .map(node ->
                        new MemberProgress(
                                node.directoryId(),
                                node.incarnation(),
                                commitIndexes.getOrDefault(node.directoryId(), -1L)))
                .toList();
    }

    /// Must run before the quorum starts.
    ///
    /// @throws StartupException if another node knows of more than the metadata directory has
    void run(QuorumIdentity self, PeerChannels channels) {
        var others =
                Stream.concat(self.voters().stream(), self.observers().stream())
                        .filter(member -> !member.directoryId().equals(self.directoryId()))
                        .map(QuorumMember::address)
                        .filter(Objects::nonNull)
                        .toList();
        ProgressQuery.of(self.directoryId(), others, channels).forEach(this::check);
    }

    private void check(MemberProgress known) {
        long registered = DirectoryGeneration.numberIn(known.incarnation());
        var stored = data.generation().filter(own -> own.number() < registered);
        if (stored.isPresent()) {
            throw rejected(
                    "it has generation %s, but the node has run with generation %s"
                            .formatted(stored.get().number(), registered));
        }
        try {
            if (mayBeCopy
                    && known.commitIndex() > 0
                    && !data.hasMetadataUpTo(known.commitIndex())) {
                throw rejected(
                        "its log ends before offset %s, which the node has acknowledged"
                                .formatted(known.commitIndex()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private StartupException rejected(String evidence) {
        var files =
                config.logDirs().stream()
                        .map(directory -> directory.resolve(MetaProperties.FILE).toString())
                        .collect(Collectors.joining(" and "));
        return StartupException.dataDirectory(
                "the metadata in %s is an older copy, as after a restore from a backup or a snapshot (%s): put the current directories back. If they are lost, delete %s and %s, and start with --join; the node then joins as a new member and keeps its assigned replicas"
                        .formatted(config.quorumDir(), evidence, config.quorumDir(), files));
    }
}
