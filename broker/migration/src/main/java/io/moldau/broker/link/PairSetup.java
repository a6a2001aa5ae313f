package io.moldau.broker.link;

import io.moldau.broker.client.StandbyAccess;
import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.peer.PeerClient;
import io.moldau.broker.link.schema.SchemaComparison;
import io.moldau.broker.link.state.StandbyCheck;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.CreateLink;
import io.moldau.proto.link.JoinRequest;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.LinkRequest;
import io.moldau.proto.link.LinkSettings;
import io.moldau.proto.link.Pair;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.PeerRequest;
import io.moldau.proto.link.PeerResponse;
import io.moldau.proto.link.StateRecord;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// Creates and ends a pair. The primary stores it first, and a repeated command completes an
/// interrupted one.
@NullMarked
record PairSetup(LinkContext link) {
    private static final String ALL_TOPICS = ".*";

    static void checkSettings(LinkSettings settings) throws LinkException {
        checkClientId(settings.getClientConfigMap());
        if (!settings.getTopics().equals(ALL_TOPICS)
                || settings.getSkipAcls()
                || settings.getSkipQuotas()
                || settings.getSkipOffsets()) {
            throw new LinkException(
                    "A standby copies everything, so --standby excludes --topics and --skip.");
        }
    }

    /// The clusters must reach each other in every role.
    static void checkClientId(Map<String, String> clientConfig) throws LinkException {
        var clientId = clientConfig.get("client.id");
        if (clientId != null && !StandbyAccess.isAdministrator(clientId)) {
            throw new LinkException(
                    "The client.id of a pair must begin with %s, because a standby disconnects applications. Change or remove the setting."
                            .formatted(StandbyAccess.CLIENT_ID_PREFIX));
        }
    }

    /// Runs in the standby, and returns what the operator must know.
    ///
    /// @param standby how the primary connects to this cluster
    List<String> create(CreateLink.Builder create, LinkSettings standby, boolean isDryRun)
            throws LinkException {
        checkClientId(standby.getClientConfigMap());
        var existing = link.link();
        var known = existing == null ? Pair.getDefaultInstance() : existing.getPair();
        link.validate(LinkChange.newBuilder().setCreate(create.setPair(known)));
        if (!known.hasOwn()) {
            SchemaComparison.requireNoneOfItsOwn(
                    link, new SourceConfig(link.name(), create.getSettings()));
        }
        var join =
                JoinRequest.newBuilder()
                        .setBootstrapServers(standby.getBootstrapServers())
                        .putAllClientConfig(standby.getClientConfigMap())
                        .setThrottleBytes(create.getSettings().getThrottleBytes())
                        .setStateSerial(Pairs.serialOf(known))
                        .setAllowsWeakerProtection(create.getSettings().getAllowsWeakerProtection())
                        .setEarlyProducerIdEnd(earlyProducerIdEnd())
                        .setDryRun(isDryRun);
        var request =
                PeerRequest.newBuilder()
                        .setClusterId(link.image().clusterId())
                        .setState(known.getOwn())
                        .setJoin(join);
        PeerResponse joined;
        List<String> notices;
        try (var peer = new PeerClient(new SourceConfig(link.name(), create.getSettings()))) {
            notices =
                    new StandbyCheck(link, peer, join.build())
                            .run(standby, join.getAllowsWeakerProtection());
            joined =
                    peer.send(LinkRequest.newBuilder().setLink(link.name()).setPeer(request))
                            .getPeer();
        }
        var primary = joined.getState();
        if (!isDryRun) {
            create.setPair(
                    Pair.newBuilder()
                            .setOwn(primary.toBuilder().setRole(PairRole.STANDBY))
                            .setPeer(primary)
                            .setSharedProducerIdEnd(joined.getSharedProducerIdEnd())
                            .setSinceMs(link.clock().wallMs()));
            link.apply(LinkChange.newBuilder().setCreate(create));
        }
        return notices;
    }

    /// A cluster that has no range of producer IDs yet takes one when it becomes a standby.
    private long earlyProducerIdEnd() {
        var image = link.image();
        long next = image.parts().nextProducerId();
        return next < Links.PRODUCER_ID_FLOOR ? next : image.links().earlyProducerIdEnd();
    }

    /// Prepares the deletion of the link in this cluster, and returns what remains to be done.
    String leave(Link current, boolean deletesTopics) throws LinkException {
        var name = link.name();
        var pair = current.getPair();
        if (Pairs.is(current, PairRole.STANDBY)) {
            if (!deletesTopics) {
                throw new LinkException(
                        "A standby has only copies. Delete them too with --delete-topics. To keep them as an independent cluster, delete the link in the primary, and then run 'moldau link promote %1$s --force' and 'moldau link delete %1$s' here."
                                .formatted(name));
            }
            link.apply(
                    current,
                    PairChange.newBuilder().setLeave(PairChange.Step.getDefaultInstance()));
            return "The copied users, ACLs, quotas and schemas stay. The primary reports a missing standby until it gets a new one, or its link is deleted too.";
        }
        if (deletesTopics && Pairs.is(current, PairRole.PRIMARY)) {
            throw new LinkException(
                    "This cluster is the primary, so its topics are no copies. Repeat the command without --delete-topics, and use that option in the standby.");
        }
        if (pair.getContact().getPeerHasLeft()) {
            return "The other cluster had already left the pair.";
        }
        return pair.getPeer().getEpoch() < pair.getOwn().getEpoch()
                ? "The former primary has not learned of the promotion, and can no longer be fenced. If it runs again, keep clients away from it."
                : "The other cluster keeps its link and rejects writes. Delete the link there too.";
    }

    /// Runs in the primary. If only the standby still has the pair, that one continues.
    PeerResponse.Builder join(PeerRequest request) throws LinkException {
        LinkOperations.checkName(link.name());
        var join = request.getJoin();
        var existing = link.link();
        var state = existing != null ? existing.getPair().getOwn() : request.getState();
        var own = state.toBuilder().setRole(PairRole.PRIMARY);
        if (own.getPairId().isEmpty()) {
            own.setPairId(Uuid.randomUuid().toString());
        }
        var links = link.image().links();
        long sharedIdEnd =
                Math.max(
                        join.getEarlyProducerIdEnd(),
                        Math.max(links.earlyProducerIdEnd(), links.sharedProducerIdEnd()));
        var pair =
                Pair.newBuilder()
                        .setOwn(own)
                        .setSinceMs(link.clock().wallMs())
                        .setSharedProducerIdEnd(sharedIdEnd);
        if (!request.getState().getPairId().isEmpty()) {
            pair.setPeer(request.getState());
        }
        if (existing != null && !existing.getSourceClusterId().equals(request.getClusterId())) {
            checkLost(existing);
        }
        var settings =
                LinkSettings.newBuilder()
                        .setBootstrapServers(join.getBootstrapServers())
                        .putAllClientConfig(join.getClientConfigMap())
                        .setThrottleBytes(join.getThrottleBytes())
                        .setAllowsWeakerProtection(join.getAllowsWeakerProtection())
                        .setTopics(ALL_TOPICS);
        var create =
                LinkChange.newBuilder()
                        .setCreate(
                                CreateLink.newBuilder()
                                        .setSettings(settings)
                                        .setSourceClusterId(request.getClusterId())
                                        .setPair(pair));
        if (join.getDryRun()) {
            link.validate(create);
        } else {
            link.apply(create);
            link.apply(
                    link.requireLink(),
                    PairChange.newBuilder()
                            .setRecordState(
                                    StateRecord.newBuilder().setSerial(join.getStateSerial())));
        }
        return PeerResponse.newBuilder().setSharedProducerIdEnd(sharedIdEnd);
    }

    /// A new standby replaces only one that does not respond.
    private void checkLost(Link existing) throws LinkException {
        var config = new SourceConfig(link.name(), existing.getSettings());
        try (var peer = new PeerClient(config)) {
            peer.call(link, PeerRequest.newBuilder());
        } catch (LinkException _) {
            return;
        }
        throw new LinkException(
                "The primary already has a standby at %s, and can have only one. Delete the link there first."
                        .formatted(existing.getSettings().getBootstrapServers()));
    }
}
