package io.moldau.broker.app;

import io.moldau.broker.app.directory.DataDirectories;
import io.moldau.broker.app.directory.DataInspection;
import io.moldau.broker.app.directory.MetaProperties;
import io.moldau.broker.app.exit.StartupException;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.peer.PeerChannels;
import io.moldau.quorum.MetadataQuorum;
import io.moldau.quorum.bootstrap.DiscoveryResponse.MemberProgress;
import io.moldau.quorum.bootstrap.KnownProgress;
import io.moldau.quorum.bootstrap.KnownProgressRecorder;
import io.moldau.quorum.bootstrap.ProgressQuery;
import io.moldau.quorum.bootstrap.RollbackGuard;
import io.moldau.quorum.common.PeerGuard;
import io.moldau.quorum.ratis.QuorumIdentity;
import io.moldau.quorum.ratis.StoredMetadata;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a node whose metadata was rolled back out of the quorum. It has forgotten votes and
/// entries that it has acknowledged, so it could help to elect a leader that lacks them. If all of
/// its directories are from the same copy, only the other nodes can know.
///
/// The node asks those that are running before it starts its quorum, so that it changes nothing if
/// they know. The [RollbackGuard] covers those that it meets later.
final class RollbackCheck {
    private static final Logger LOGGER = LoggerFactory.getLogger(RollbackCheck.class);

    private final BrokerConfig config;
    private final DataInspection data;
    private final DataDirectories directories;
    private final KnownProgress known;

    RollbackCheck(StartPlan plan, DataDirectories directories, Uuid directoryId) {
        this.config = plan.cluster().config();
        this.data = plan.data();
        this.directories = directories;
        this.known = new KnownProgress(config.quorumDir(), directoryId);
    }

    /// Returns what this node knows of each other member.
    ///
    /// @param quorum null until the node has caught up
    List<MemberProgress> progress(@Nullable MetadataQuorum quorum) {
        return known.toReport(quorum);
    }

    /// @param onRolledBack receives the message with which the node must stop
    PeerGuard guard(Consumer<String> onRolledBack) {
        return new RollbackGuard(
                directories::history,
                known::of,
                evidence -> onRolledBack.accept(rejection(evidence)));
    }

    KnownProgressRecorder recorder(MetadataQuorum quorum) {
        return new KnownProgressRecorder(known, quorum);
    }

    /// Must run before the quorum starts.
    ///
    /// @throws StartupException if another node knows of more than the metadata directory has
    void run(QuorumIdentity self, PeerChannels channels) {
        var others =
                Stream.concat(self.voters().stream(), self.observers().stream())
                        .filter(member -> !member.directoryId().equals(self.directoryId()))
                        .toList();
        if (!known.load() && !others.isEmpty()) {
            readRegistrations(self);
        }
        ProgressQuery.of(self.directoryId(), ProgressQuery.addressesFor(self), channels)
                .forEach(this::check);
    }

    /// For the first start after an upgrade. It is too slow for every start.
    private void readRegistrations(QuorumIdentity self) {
        try {
            known.update(StoredMetadata.read(config.quorumDir(), self).image(), Map.of());
        } catch (IOException | RuntimeException e) {
            // The quorum reads the same files next, and reports what is wrong with them.
            LOGGER.atDebug().setCause(e).log("cannot read the stored registrations");
        }
    }

    private void check(MemberProgress progress) {
        var evidence = directories.history().contradiction(progress, hasCommitted(progress));
        if (evidence.isPresent()) {
            throw StartupException.dataDirectory(rejection(evidence.get()));
        }
    }

    private boolean hasCommitted(MemberProgress progress) {
        try {
            return !directories.verdict().metadataMayBeCopy()
                    || data.hasMetadataUpTo(progress.commitIndex());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String rejection(String evidence) {
        var files =
                config.logDirs().stream()
                        .map(directory -> directory.resolve(MetaProperties.FILE).toString())
                        .collect(Collectors.joining(" and "));
        return "the metadata in %s is an older copy, as after a restore from a backup or a snapshot (%s): put the current directories back. If they are lost, delete %s and %s, and start with --join; the node then joins as a new member and keeps its assigned replicas. If the other voters are not a majority, use moldau recover instead"
                .formatted(config.quorumDir(), evidence, config.quorumDir(), files);
    }
}
