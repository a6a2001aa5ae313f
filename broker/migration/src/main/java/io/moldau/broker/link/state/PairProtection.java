package io.moldau.broker.link.state;

import io.moldau.broker.config.ReadProtection;
import io.moldau.metadata.Acls;
import io.moldau.proto.link.CopiedState;
import java.util.ArrayList;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// Compares who may read the records in the two clusters. Each holds all records at some time, so
/// neither may be weaker. The ACLs are copied, so only the settings of the brokers can differ.
@NullMarked
final class PairProtection {
    /// Stands for the topics that are created later. Only the ACLs for all topics match it.
    private static final String LATER_TOPICS = "a topic that is created later";

    private PairProtection() {}

    /// Describes a client that may read in only one cluster if both have the ACLs of `there`.
    static Optional<String> exposure(CopiedState.Brokers here, ClusterState there) {
        var other = there.brokers();
        if (protectionOf(here, Acls.EMPTY).equals(protectionOf(other, Acls.EMPTY))) {
            return Optional.empty();
        }
        var acls = there.indexedAcls();
        var topics = new ArrayList<>(there.topics().keySet());
        topics.add(LATER_TOPICS);
        var local = protectionOf(here, acls);
        var remote = protectionOf(other, acls);
        return local.exposureOf(topics, remote)
                .map("in this cluster, "::concat)
                .or(() -> remote.exposureOf(topics, local).map("in the other cluster, "::concat))
                .map(text -> text.replace("because this cluster", "because it"));
    }

    private static ReadProtection protectionOf(CopiedState.Brokers brokers, Acls acls) {
        return new ReadProtection(
                brokers.getRequiresLogin(),
                brokers.getHasAuthorizer() ? acls : null,
                brokers.getAllowsIfNoAcl());
    }
}
