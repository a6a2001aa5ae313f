package io.moldau.broker.link.state;

import static io.moldau.broker.text.NameLists.summary;

import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.peer.PeerClient;
import io.moldau.broker.link.source.SourceCluster;
import io.moldau.broker.text.NameLists;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.JoinRequest;
import io.moldau.proto.link.LinkRequest;
import io.moldau.proto.link.LinkSettings;
import io.moldau.proto.link.PeerRequest;
import io.moldau.proto.link.ReadStateResponse;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Checks that this cluster can become, or remain, the standby of a primary: that it gets all of
/// its state, loses none of its own, and stays usable for the primary.
@NullMarked
public final class StandbyCheck {
    private final LinkContext link;
    private final SourceConfig config;
    private final ReadStateResponse response;
    private final ClusterState primary;
    private final ClusterState here;

    /// Reads the primary's state, without keys.
    public StandbyCheck(LinkContext link, PeerClient peer, JoinRequest join) throws LinkException {
        this.link = link;
        this.config = peer.config();
        if (LinkLogin.revealsSecret(config.settings(), join.getClientConfigMap())) {
            throw new LinkException(
                    "The primary needs the credentials for this cluster, but they are sent only over TLS. Use a listener with TLS in --from and --source-config.");
        }
        var request =
                PeerRequest.newBuilder()
                        .setClusterId(link.image().clusterId())
                        .setInspectState(join);
        this.response =
                peer.send(LinkRequest.newBuilder().setLink(link.name()).setPeer(request))
                        .getPeer()
                        .getCopiedState();
        this.primary =
                ClusterState.decode(
                        response.getPartsList().stream()
                                .map(ReadStateResponse.Part::getState)
                                .toList());
        this.here = ClusterState.of(link);
    }

    /// Returns what the operator must know.
    ///
    /// @param standby how the primary connects to this cluster
    public List<String> run(LinkSettings standby, boolean allowsWeakerProtection)
            throws LinkException {
        var notices = new ArrayList<String>();
        checkKeys(standby);
        var exposure = PairProtection.exposure(here.brokers(), primary);
        if (exposure.isPresent() && !allowsWeakerProtection) {
            throw new LinkException(
                    "Both clusters of a pair hold all records, but one has less protection: %s. Protect them alike, or add --allow-weaker-protection."
                            .formatted(exposure.get()));
        }
        checkLogin();
        checkTopics();
        var current = link.link();
        if (current == null
                || !current.hasPair()
                || response.getSerial() < Pairs.serialOf(current.getPair())) {
            checkOwnState(notices);
        }
        notices.addAll(StateComparison.notCopied(here, primary));
        return notices.stream()
                .map(text ->
                        text.endsWith(".")
                                ? text
                                : Character.toUpperCase(text.charAt(0)) + text.substring(1) + ".")
                .toList();
    }

    private void checkKeys(LinkSettings standby) throws LinkException {
        if (!response.getKeysProblem().isEmpty()) {
            throw new LinkException(
                    "The primary's users cannot be copied: %s. Use a listener with TLS in --from and --source-config."
                            .formatted(response.getKeysProblem()));
        }
        if (!primary.users().isEmpty() && !LinkLogin.isConfidential(standby)) {
            throw new LinkException(
                    "After a switchover, the users could not be copied from this cluster: %s. Use a listener with TLS in --standby-address and --standby-config."
                            .formatted(StateService.NOT_CONFIDENTIAL));
        }
    }

    /// The primary's list of topics would omit those that the link's user may not describe.
    private void checkTopics() throws LinkException {
        try (var source = new SourceCluster(config)) {
            var denied = source.unreadableTopics(primary.topics().keySet());
            if (!denied.isEmpty()) {
                throw new LinkException(
                        "A standby copies all topics, but the link's user lacks Read or DescribeConfigs on these of the primary: %s. Allow both on all topics."
                                .formatted(summary(denied)));
            }
        }
    }

    private void checkLogin() throws LinkException {
        var login = new LinkLogin(response.getLogin(), link.settings().get());
        if (login.hasStalePassword()) {
            throw new LinkException(
                    "This cluster gets the primary's users, so the primary could not log in here as %s. Give that user the same password in the primary, or use another one in --standby-config."
                            .formatted(login.user()));
        }
        if (!login.isAuthorized(primary.users(), primary.acls())) {
            throw new LinkException(
                    "This cluster gets the primary's ACLs, so the primary could not use it as %s. Allow that user ClusterAction and Alter on the cluster in the primary, or add it to super.users here."
                            .formatted(login.login().getPrincipal()));
        }
    }

    private void checkOwnState(List<String> notices) throws LinkException {
        var own = OwnState.of(here, primary, false);
        // The settings of topics are those of copies, which follow the source already.
        var lost =
                new OwnState(
                                own.topics(),
                                own.users(),
                                List.of(),
                                own.acls(),
                                own.quotas(),
                                OwnState.resourceSettingsOf(here, primary))
                        .describe();
        if (!lost.isEmpty()) {
            throw new LinkException(
                    "A standby has only what its primary has, so this cluster would lose: %s. Create the same in the primary, or delete it here."
                            .formatted(NameLists.abbreviate(lost)));
        }
        if (!own.changedUsers().isEmpty()) {
            notices.add(
                    "These users of this cluster get the primary's passwords and rights, and their own passwords stop working: %s."
                            .formatted(summary(own.changedUsers())));
        }
    }
}
