package io.moldau.broker.link.sync;

import io.moldau.broker.config.ReadProtection;
import io.moldau.broker.config.definition.AccessSettings;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.source.SourceCluster;
import io.moldau.metadata.Acls;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.jspecify.annotations.NullMarked;

/// Rejects a new link whose copies more clients could read than the topics of its source.
@NullMarked
record ProtectionCheck(LinkContext link, SourceCluster source) {
    /// Stands for the topics that the source creates later. Only the ACLs for all topics match it.
    private static final String LATER_TOPICS = "a topic that the source creates later";

    void run(Collection<String> topics) throws LinkException {
        var local = ReadProtection.of(link.image(), link.settings().get());
        var described =
                SourceCluster.attempt(source.admin().describeAcls(AclBindingFilter.ANY).values());
        var readable = described.value();
        // With --skip acls, the link may be unable to read them. This cluster's then stand in.
        var acls = readable == null ? link.image().acls() : Acls.EMPTY.plusAll(readable);
        var original =
                new ReadProtection(
                        source.config().logsIn(),
                        described.failure() instanceof SecurityDisabledException ? null : acls,
                        local.allowsIfNoAcl() && allowsIfNoAcl());
        var here = local.acls();
        var copy =
                here == null || readable == null || source.config().settings().getSkipAcls()
                        ? local
                        : new ReadProtection(
                                local.requiresLogin(),
                                here.plusAll(readable),
                                local.allowsIfNoAcl());
        var names = new ArrayList<>(topics);
        names.add(LATER_TOPICS);
        var exposure = copy.exposureOf(names, original);
        if (exposure.isPresent()) {
            throw new LinkException(
                    "The copies would have less protection than the source's topics: %s. Protect this cluster like the source, or add --allow-weaker-protection.%s"
                            .formatted(
                                    exposure.get(),
                                    local.allowsIfNoAcl()
                                                    && here != null
                                                    && original.acls() != null
                                                    && !original.allowsIfNoAcl()
                                            ? " The source's allow.everyone.if.no.acl.found counts as false unless the source shows it, which Kafka does not."
                                            : ""));
        }
    }

    /// Returns false if the source does not show the setting.
    private boolean allowsIfNoAcl() throws LinkException {
        var nodes = source.get(source.admin().describeCluster().nodes(), "reach the source");
        for (var node : nodes) {
            var broker = new ConfigResource(ConfigResource.Type.BROKER, node.idString());
            var config =
                    SourceCluster.attempt(source.admin().describeConfigs(List.of(broker)).all())
                            .value();
            if (config != null) {
                var entry =
                        config.getOrDefault(broker, new Config(List.of()))
                                .get(AccessSettings.ALLOW_EVERYONE_IF_NO_ACL_FOUND.name());
                return entry != null && Boolean.parseBoolean(entry.value());
            }
        }
        return false;
    }
}
