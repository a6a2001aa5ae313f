package io.moldau.broker.link;

import static io.moldau.broker.text.NameLists.summary;

import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.Signal;
import io.moldau.broker.link.schema.SchemaIds;
import io.moldau.broker.link.source.SourceAccess;
import io.moldau.broker.link.source.SourceSchemaIds;
import io.moldau.broker.link.sync.AccessSync;
import io.moldau.broker.link.sync.CatchUp;
import io.moldau.broker.link.sync.SourceCheck;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.LinkDisplay;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.schema.IdRanges;
import io.moldau.metadata.schema.SubjectImage;
import io.moldau.proto.link.AlterLink;
import io.moldau.proto.link.CreateLink;
import io.moldau.proto.link.CreateRequest;
import io.moldau.proto.link.DeleteLink;
import io.moldau.proto.link.DeleteRequest;
import io.moldau.proto.link.DescribeRequest;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.LinkResponse;
import io.moldau.proto.link.LinkSettings;
import io.moldau.proto.link.LinkedTopic;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;

/// The requests that create, describe, alter and delete a link. They block.
record LinkOperations(LinkContext link) {
    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9._-]{1,64}");
    private static final int SETTINGS_BYTES_MAX = 1024 * 1024;
    private static final long FENCE_WAIT_MS = 5_000;
    private static final long FENCE_POLL_MS = 50;

    LinkResponse.Builder describe(DescribeRequest request) throws LinkException {
        if (!link.name().isEmpty()) {
            link.requireLink();
        }
        var response = LinkResponse.newBuilder();
        if (request.hasSchemaIds()) {
            return response.setSchemaIds(SchemaIds.list(link.image(), request.getSchemaIds()));
        }
        if (request.getAwaitsCopies()) {
            response.setWaitingFor(CatchUp.await(link, request.getFromPeer()));
        }
        var image = link.image();
        response.addAllSchemaIdRanges(image.schemas().ranges().inUse());
        for (var each : new TreeMap<>(image.links().links()).values()) {
            if (link.name().isEmpty() || link.name().equals(each.getName())) {
                var display = new LinkDisplay(each, image, link.clock().wallMs());
                response.addLinks(display.link());
                if (!request.getWithoutTopics()) {
                    display.topics().stream()
                            .filter(topic -> topic.getState() != LinkedTopic.State.DELETED)
                            .forEach(response::addTopics);
                }
            }
        }
        return response;
    }

    static void checkName(String name) throws LinkException {
        if (!NAME.matcher(name).matches()) {
            throw new LinkException(
                    "The name of a link has 1 to 64 ASCII letters, digits, '.', '_' and '-'.");
        }
    }

    LinkResponse.Builder create(CreateRequest request) throws LinkException {
        checkName(link.name());
        if (request.hasStandby()) {
            PairSetup.checkSettings(request.getSettings());
        } else if (link.link() != null) {
            throw new LinkException("The link %s already exists.".formatted(link.name()));
        }
        var response = LinkResponse.newBuilder();
        var settings =
                withoutUnsupported(request.getSettings(), response).toBuilder()
                        .setAllowsWeakerProtection(
                                request.getAllowsWeakerProtection()
                                        && link.image().supports(FeatureLevel.STANDBY_PAIRS))
                        .build();
        CutoverOperations.compile(settings.getTopics());
        var source = new SourceConfig(link.name(), settings);
        var checked =
                SourceCheck.run(
                        link, source, request.getAllowsWeakerProtection(), request.hasStandby());
        var create =
                LinkChange.newBuilder()
                        .setCreate(
                                CreateLink.newBuilder()
                                        .setSettings(settings)
                                        .setSourceClusterId(checked.clusterId())
                                        .addAllSchemaIdRanges(SourceSchemaIds.rangesOf(source))
                                        .setSeed(ThreadLocalRandom.current().nextInt()));
        if (request.hasStandby()) {
            if (link.image().links().pairLink() == null
                    && link.image().schemas().subjects().values().stream()
                            .anyMatch(SubjectImage::hasSettings)) {
                response.addNotices(
                        "The settings, modes, aliases and associations of this cluster's schema registry are replaced by those of the primary.");
            }
            var standby = withoutUnsupported(request.getStandby(), LinkResponse.newBuilder());
            response.addAllNotices(
                    new PairSetup(link)
                            .create(create.getCreateBuilder(), standby, request.getDryRun()));
        } else if (request.getDryRun()) {
            link.validate(create);
        } else {
            link.apply(create);
        }
        if (!request.hasStandby()
                && link.image().schemas().schemas().keySet().stream()
                        .anyMatch(key -> key.id() < IdRanges.FIRST_ID)) {
            response.addNotices(
                    "This cluster's schema registry has ids that the source's may have for other schemas. Before consumers of the copies use it, compare both with 'moldau schemas import --dry-run'.");
        }
        return response.addAllNotices(checked.notices()).putAllSelected(checked.partitionCounts());
    }

    private static LinkSettings withoutUnsupported(
            LinkSettings settings, LinkResponse.Builder response) throws LinkException {
        if (settings.getSerializedSize() > SETTINGS_BYTES_MAX) {
            throw new LinkException(
                    "The settings of a link must be smaller than 1 MiB; trust fewer certificates.");
        }
        var ignored =
                settings.getClientConfigMap().keySet().stream()
                        .filter(name -> !SourceConfig.isSupported(name))
                        .toList();
        if (!ignored.isEmpty()) {
            // Not their names: a stray line of a password would be one.
            response.addNotices(
                    "Settings other than those for the connection and its security are ignored; the file has %s."
                            .formatted(ignored.size()));
        }
        var supported = settings.toBuilder();
        ignored.forEach(supported::removeClientConfig);
        return supported.build();
    }

    LinkResponse.Builder alter(AlterLink request) throws LinkException {
        var current = link.requireLink();
        var response = LinkResponse.newBuilder();
        var connection = withoutUnsupported(request.getConnection(), response);
        if (current.hasPair()) {
            PairSetup.checkClientId(connection.getClientConfigMap());
        }
        if (request.getReplaceClientConfig() || !connection.getBootstrapServers().isEmpty()) {
            checkConnection(current, connection, request.getReplaceClientConfig());
        }

        var failed = link.topicNames(topic -> !topic.getFailure().isEmpty());
        link.apply(LinkChange.newBuilder().setAlter(request.toBuilder().setConnection(connection)));
        if (!request.getPaused() && !failed.isEmpty()) {
            response.addNotices(
                    "These topics had failed, and may fail again: %s. 'moldau link status %s' shows the result of the retry."
                            .formatted(summary(failed), link.name()));
        }
        return response;
    }

    private void checkConnection(Link current, LinkSettings connection, boolean replacesConfig)
            throws LinkException {
        var settings = current.getSettings().toBuilder();
        if (replacesConfig) {
            settings.clearClientConfig().putAllClientConfig(connection.getClientConfigMap());
        }
        if (!connection.getBootstrapServers().isEmpty()) {
            settings.setBootstrapServers(connection.getBootstrapServers());
        }
        // Otherwise a client with Alter on the cluster could have the password sent to any address.
        if (!replacesConfig
                && !settings.getBootstrapServers()
                        .equals(current.getSettings().getBootstrapServers())
                && settings.getClientConfigMap().keySet().stream()
                        .anyMatch(name -> name.startsWith("sasl."))) {
            throw new LinkException(
                    "The stored SASL credentials are not sent to a new address: add --source-config.");
        }
        var clusterId = SourceCheck.clusterIdOf(new SourceConfig(link.name(), settings.build()));
        if (!clusterId.equals(current.getSourceClusterId())) {
            throw new LinkException(
                    "The address belongs to the cluster %s, but the link's source is %s."
                            .formatted(clusterId, current.getSourceClusterId()));
        }
    }

    /// Without the link, nobody would repair a fence that a late request has changed.
    private void awaitFenceWrites() throws LinkException {
        var timer = new Signal();
        for (long endMs = link.nowMs() + FENCE_WAIT_MS; ; timer.await(FENCE_POLL_MS)) {
            var pending = link.requireLink().getPendingWrites();
            if (pending.getFencesCount() == 0 || pending.getNodeIdsCount() == 0) {
                return;
            }
            if (link.nowMs() - endMs >= 0) {
                throw new LinkException(
                        "Node %s may still change the ACLs that deny writes in the source. Repeat the command when that node is running, or has been removed from the cluster."
                                .formatted(pending.getNodeIds(0)));
            }
        }
    }

    LinkResponse.Builder delete(DeleteRequest request) throws LinkException {
        awaitFenceWrites();
        var current = link.requireLink();
        var response = LinkResponse.newBuilder();
        if (current.hasPair()) {
            response.addNotices(new PairSetup(link).leave(current, request.getDeleteTopics()));
        }
        var fenced = link.topicNames(LinkedTopic::getFenced);
        var reversed = link.topicNames(Links::isReversed);
        var failed = link.topicNames(topic -> Links.isCopy(topic) && !topic.getFailure().isEmpty());
        if (!request.getDeleteTopics() && !failed.isEmpty()) {
            throw new LinkException(
                    "These topics have failed, and may hold records that the source no longer has: %s. Keep them with 'moldau link promote --force --topics', or delete all topics that are not promoted with --delete-topics."
                            .formatted(summary(failed)));
        }
        boolean hasDeletedCopies = false;
        if (request.getDeleteTopics() && !current.hasCutover() && !link.requireLink().hasPair()) {
            // Paused, the link does not create them again.
            link.apply(LinkChange.newBuilder().setAlter(AlterLink.newBuilder().setPaused(true)));
            for (var topic : link.topics()) {
                if (Links.isCopy(topic) || topic.getState() == LinkedTopic.State.RETURNED) {
                    LinkContext.await(
                            link.submit(new DeleteTopic(Uuid.fromString(topic.getTopicId()))));
                    response.putSelected(topic.getName(), topic.getProgressCount());
                }
            }
            hasDeletedCopies = AccessSync.deleteCopies(link, link.requireLink());
        }
        link.apply(LinkChange.newBuilder().setDelete(DeleteLink.getDefaultInstance()));
        if (AccessSync.hasCopies(current)) {
            response.addNotices(
                    hasDeletedCopies
                            ? "The ACLs and quotas that the link had copied were deleted too."
                            : "The ACLs and quotas that the link has copied stay, and no longer follow the source.");
        }
        if (!fenced.isEmpty()) {
            response.addNotices(
                    "The source keeps the ACLs that deny Write to User:* on %s. To remove one, run: %s"
                            .formatted(
                                    summary(fenced), SourceAccess.fenceRemoval(fenced.getFirst())));
        }
        if (!reversed.isEmpty()) {
            response.addNotices(
                    "The write-back of %s ended without --finish. The source may lack records that this cluster has, so clients cannot return to it."
                            .formatted(summary(reversed)));
        }
        if (response.getSelectedCount() > 0) {
            response.addNotices(
                    "Deleted here: %s.".formatted(summary(response.getSelectedMap().keySet())));
        }
        return response;
    }
}
