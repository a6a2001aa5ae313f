package io.moldau.broker.link.sync;

import static io.moldau.broker.text.NameLists.summary;

import io.moldau.broker.link.client.MoldauRequests;
import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.source.GroupList;
import io.moldau.broker.link.source.SourceCluster;
import io.moldau.broker.link.source.TopicConfigs;
import io.moldau.metadata.FeatureLevel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.quota.ClientQuotaFilter;

/// Checks a source before a link is created: whether the link can read what it must, and what it
/// cannot copy.
public final class SourceCheck {
    /// Kafka 2.8 has this version of Metadata, which added topic IDs.
    private static final int METADATA_VERSION_MIN = 10;

    /// @param partitionCounts the selected topics
    public record Result(
            String clusterId, Map<String, Integer> partitionCounts, List<String> notices) {}

    private final LinkContext link;
    private final SourceCluster source;
    private final List<String> notices = new ArrayList<>();

    private SourceCheck(LinkContext link, SourceCluster source) {
        this.link = link;
        this.source = source;
    }

    public static Result run(
            LinkContext link, SourceConfig config, boolean allowsWeakerProtection, boolean isPair)
            throws LinkException {
        var clusterId = clusterIdOf(config);
        boolean hasOwnId = clusterId.equals(link.image().clusterId());
        if (isPair && hasOwnId) {
            throw new LinkException(
                    "--from and -b both name the cluster %s. -b must name the new standby, which needs a cluster ID of its own."
                            .formatted(clusterId));
        }
        try (var source = new SourceCluster(config)) {
            var check = new SourceCheck(link, source);
            var partitionCounts = check.checkTopics(remedyForExistingTopics(isPair, hasOwnId));
            if (isPair) {
                check.requireGroups();
            } else {
                check.checkGroups();
                check.checkAccess();
                check.notices.add(
                        "Broker and group settings, delegation tokens and transactional IDs are not copied; transactional producers get new producer IDs here.");
                if (canBePrimary(config)) {
                    check.notices.add(
                            "The source is a Moldau cluster: for a standby that also has its passwords and schemas, and can exchange roles with it, repeat the command with --standby.");
                }
            }
            if (!allowsWeakerProtection && !isPair) {
                new ProtectionCheck(link, source).run(partitionCounts.keySet());
            }
            return new Result(clusterId, partitionCounts, check.notices);
        }
    }

    /// A cluster that was imported from the source has its ID.
    private static String remedyForExistingTopics(boolean isPair, boolean hasOwnId) {
        if (hasOwnId) {
            return "The source has this cluster's ID: check that --from and -b name different clusters.";
        }
        return isPair
                ? "A new standby must be empty: check that -b names it, and --from the primary."
                : "Delete them here, or exclude them with --topics.";
    }

    private static boolean canBePrimary(SourceConfig config) {
        try (var client = config.newClient()) {
            return FeatureLevel.STANDBY_PAIRS.isIn(
                    MoldauRequests.highestLevel(client, client.anyBroker()));
        } catch (IOException _) {
            return false; // Only a hint depends on it.
        }
    }

    /// Connects to an advertised broker. Unlike an admin client, this fails at once, with the
    /// cause.
    public static String clusterIdOf(SourceConfig config) throws LinkException {
        try (var client = config.newClient()) {
            var metadata = client.metadata(List.of());
            if (client.version(client.anyBroker(), ApiKeys.METADATA, METADATA_VERSION_MIN)
                    < METADATA_VERSION_MIN) {
                throw new LinkException("The source is older than Kafka 2.8; upgrade it first.");
            }
            IOException failure = null;
            for (var broker : metadata.brokers()) {
                try {
                    client.versionsOf(broker);
                    return metadata.clusterId();
                } catch (IOException e) {
                    failure = e;
                }
            }
            throw new LinkException(
                    "The source responds, but the addresses that it advertises are not usable from this cluster (%s): check its advertised.listeners."
                            .formatted(failure == null ? "there are none" : failure.getMessage()));
        } catch (IOException e) {
            throw new LinkException(
                    "Cannot use the source: %s. Check the address, and the security settings in --source-config."
                            .formatted(config.describe(e)));
        }
    }

    private Map<String, Integer> checkTopics(String remedy) throws LinkException {
        var names = source.selectedTopics();
        var existing = names.stream().filter(this::existsWithoutThisLink).toList();
        if (!existing.isEmpty()) {
            throw new LinkException(
                    "These topics already exist in this cluster: %s. %s"
                            .formatted(summary(existing), remedy));
        }
        var options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
        var topics =
                source.get(
                        source.admin().describeTopics(names, options).allTopicNames(),
                        "describe the source's topics");
        var configs = source.topicConfigs(names);
        var partitionCounts = new TreeMap<String, Integer>();
        var denied = new TreeSet<String>();
        var unsupported = new TreeSet<String>();
        for (var topic : topics.values()) {
            partitionCounts.put(topic.name(), topic.partitions().size());
            var config =
                    SourceCluster.attempt(configs.get(TopicConfigs.resourceOf(topic.name())))
                            .value();
            if (config == null || !SourceCluster.allowsCopy(topic)) {
                denied.add(topic.name());
            } else {
                unsupported.addAll(
                        TopicConfigs.of(config, link.settings().get(), Map.of()).unsupported());
            }
        }
        if (!denied.isEmpty()) {
            throw new LinkException(
                    "The link needs the operations Read and DescribeConfigs on these topics of the source: %s. Allow them, or exclude the topics with --topics."
                            .formatted(summary(denied)));
        }
        if (names.isEmpty()) {
            notices.add("No topic that the link may describe matches yet.");
        }
        if (!unsupported.isEmpty()) {
            notices.add(TopicSync.unsupportedSettings(unsupported));
        }
        if (topics.values().stream().anyMatch(topic -> topic.topicId().equals(Uuid.ZERO_UUID))) {
            notices.add(
                    "The source has no topic IDs, so a topic that is deleted and created again may go unnoticed; check with 'moldau link verify'.");
        }
        return partitionCounts;
    }

    private boolean existsWithoutThisLink(String name) {
        var linked = link.image().links().topic(name);
        return link.image().topic(name) != null
                && (linked == null || !linked.getLink().equals(link.name()));
    }

    /// A switchover compares the offsets of all groups.
    private void requireGroups() throws LinkException {
        var groups = source.get(source.admin().listGroups().valid(), "list the source's groups");
        var ids = groups.stream().map(GroupListing::groupId).toList();
        var denied = new TreeSet<String>();
        source.admin()
                .describeClassicGroups(ids)
                .describedGroups()
                .forEach((id, described) -> {
                    if (SourceCluster.attempt(described).failure()
                            instanceof GroupAuthorizationException) {
                        denied.add(id);
                    }
                });
        if (!denied.isEmpty()) {
            throw new LinkException(
                    "The link needs the operation Describe on all groups of the primary, and lacks it on %s of them."
                            .formatted(denied.size()));
        }
    }

    private void checkGroups() throws LinkException {
        if (!source.config().settings().getSkipOffsets()) {
            var listed = GroupList.read(source);
            listed.gaps().forEach(gap -> notices.add(OffsetSync.gapNotice(gap)));
            var shareGroups = listed.shareGroups();
            if (!shareGroups.isEmpty()) {
                notices.add(
                        "Only the start offsets of share groups are copied, so acknowledged records after them are delivered again: %s."
                                .formatted(summary(shareGroups)));
            }
        }
    }

    private void checkAccess() throws LinkException {
        var admin = source.admin();
        var settings = source.config().settings();
        var acls = SourceCluster.attempt(admin.describeAcls(AclBindingFilter.ANY).values());
        if (!settings.getSkipAcls() && !(acls.failure() instanceof SecurityDisabledException)) {
            if (acls.failure() != null) {
                throw denied("ACLs", "Describe", "acls", acls.failure());
            }
            if (!acls.value().isEmpty() && !link.settings().get().hasAuthorizer()) {
                notices.add(
                        "ACLs are copied, but this cluster does not enforce them until authorizer.class.name is set.");
            }
        }
        var quotas =
                SourceCluster.attempt(
                        admin.describeClientQuotas(ClientQuotaFilter.all()).entities());
        if (!settings.getSkipQuotas() && quotas.failure() != null) {
            throw denied("quotas", "DescribeConfigs", "quotas", quotas.failure());
        }
        var users = SourceCluster.attempt(admin.describeUserScramCredentials().users());
        if (users.value() == null) {
            notices.add(
                    "SCRAM users cannot be read through the protocol; create them here with 'moldau users add'.");
            return;
        }
        var missing =
                users.value().stream().filter(name -> link.image().user(name) == null).toList();
        if (!missing.isEmpty()) {
            notices.add(
                    "SCRAM passwords cannot be read through the protocol; create these users here with 'moldau users add': %s."
                            .formatted(summary(missing)));
        }
    }

    private LinkException denied(
            String subject, String operation, String skipValue, Throwable cause) {
        return new LinkException(
                "The link %s. Allow the operation %s on the source's cluster, or use --skip %s."
                        .formatted(
                                source.failure("read the source's " + subject, cause).getMessage(),
                                operation,
                                skipValue));
    }
}
