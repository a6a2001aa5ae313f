package io.moldau.broker.link.sync;

import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.source.SourceAccess;
import io.moldau.broker.link.source.SourceCluster;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.jspecify.annotations.NullMarked;

/// Finds out whether a [SourceFence] can work. Changes nothing.
@NullMarked
public final class FenceCheck {
    static final String ALTERNATIVE =
            "To promote without a fence, add --leave-source-open; records that the source receives later are then never copied";

    private FenceCheck() {}

    /// @throws LinkException unless the link can deny writes to the topics
    public static void run(SourceConfig config, List<String> topics) throws LinkException {
        // Unlike an admin client, this one fails at once.
        try (var client = config.newClient()) {
            client.metadata(List.of());
        } catch (IOException e) {
            throw new LinkException(
                    "The source cannot be reached (%s), so nothing was promoted. If it is lost, --force promotes without it and leaves it open; records may then be missing."
                            .formatted(config.describe(e)));
        }
        try (var source = new SourceCluster(config)) {
            checkPermissions(source, topics);
        } catch (LinkException e) {
            throw new LinkException(
                    "Nothing was promoted, because writes to the source cannot be denied: %s. %s."
                            .formatted(e.getMessage(), ALTERNATIVE));
        }
    }

    private static void checkPermissions(SourceCluster source, List<String> topics)
            throws LinkException {
        var described = source.admin().describeAcls(AclBindingFilter.ANY).values();
        if (SourceCluster.attempt(described).failure() instanceof SecurityDisabledException) {
            throw new LinkException("it has no authorizer");
        }
        var existing = Set.copyOf(source.get(described, "read its ACLs"));
        var options = new DescribeClusterOptions().includeAuthorizedOperations(true);
        var allowed =
                source.get(
                        source.admin().describeCluster(options).authorizedOperations(),
                        "read the link's permissions");
        if (allowed != null
                && !allowed.contains(AclOperation.ALTER)
                && !topics.stream().map(SourceAccess::fenceOf).allMatch(existing::contains)) {
            throw new LinkException(
                    "the link's user needs the operation Alter on the source's cluster");
        }
    }

    /// Returns true if the link may no longer describe one of the topics. The first ACL of a topic
    /// ends the access that `allow.everyone.if.no.acl.found` gives.
    static boolean isLockedOut(SourceCluster source, Collection<String> fenced) {
        return source.admin().describeTopics(fenced).topicNameValues().values().stream()
                .anyMatch(topic ->
                        SourceCluster.attempt(topic).failure()
                                instanceof TopicAuthorizationException);
    }
}
