package io.moldau.broker.app;

import io.moldau.broker.access.AclValidation;
import io.moldau.broker.access.Authorizer;
import io.moldau.broker.access.Denials;
import io.moldau.broker.access.HostPatternSupport;
import io.moldau.broker.access.PluginAuthorizer;
import io.moldau.broker.api.AccessControl;
import io.moldau.broker.api.AclStore;
import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.ReadableTopics;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.config.Authorizers;
import io.moldau.broker.config.ConfigService;
import io.moldau.broker.config.ListenerSpec;
import io.moldau.broker.group.TopicAuthorizer;
import io.moldau.broker.guard.AccessGuard;
import io.moldau.broker.guard.Guard;
import io.moldau.broker.guard.PluginGuard;
import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
import io.moldau.quorum.MetadataQuorum;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sets up the authorization that the settings configure. Without an authorizer, requests go
/// directly to their handlers.
final class AccessWiring {
    private static final String USER = KafkaPrincipal.USER_TYPE + ":";

    private static final Logger LOGGER = LoggerFactory.getLogger(AccessWiring.class);
    private static final int LOGGED_ACLS_MAX = 20;

    private final Denials denials;
    private final Optional<Guard> guard;
    private final AclStore acls;

    /// @param plugin the authorizer plug-in, if the settings name one
    AccessWiring(
            ConfigService settings,
            MetadataQuorum quorum,
            MetadataAccess metadata,
            Optional<PluginAuthorizer> plugin,
            Clock clock) {
        denials = new Denials(clock);
        var config = settings.current();
        BooleanSupplier createsTopics =
                () -> settings.current().getBoolean("auto.create.topics.enable");
        boolean isEnforced = config.find(Authorizers.SETTING).isPresent();
        if (plugin.isPresent()) {
            var protocols =
                    config.listeners().stream()
                            .collect(
                                    Collectors.toMap(
                                            ListenerSpec::name, ListenerSpec::securityProtocol));
            var pluginGuard =
                    new PluginGuard(
                            plugin.get(), protocols, denials, quorum::image, createsTopics, clock);
            guard = Optional.of(pluginGuard);
            acls = pluginGuard.acls();
            logUnusedAcls(quorum.image());
        } else if (isEnforced) {
            guard =
                    Optional.of(
                            new AccessGuard(
                                    authorizer(settings, quorum::image),
                                    denials,
                                    quorum::image,
                                    createsTopics));
            acls = new AccessControl(metadata, config.nodeId(), true);
            logIneffectiveAcls(quorum.image());
        } else {
            guard = Optional.empty();
            acls = new AccessControl(metadata, config.nodeId(), false);
        }
        if (isEnforced) {
            quorum.onPublished(new HostPatternSupport(config.nodeId(), quorum));
        }
    }

    private static void logUnusedAcls(ClusterImage image) {
        if (!image.accessRules().isEmpty()) {
            LOGGER.atWarn()
                    .log(
                            "the ACLs in the cluster metadata do not apply on this node: it uses an authorizer plug-in");
        }
    }

    /// Logs stored ACLs that can never match. Older versions accepted such ACLs.
    private static void logIneffectiveAcls(ClusterImage image) {
        image.accessRules().inOrder().stream()
                .filter(acl -> AclValidation.problem(acl).isPresent())
                .limit(LOGGED_ACLS_MAX)
                .forEach(acl ->
                        LOGGER.atWarn()
                                .addKeyValue("acl", acl)
                                .addKeyValue("reason", AclValidation.problem(acl).orElseThrow())
                                .log("stored ACL has no effect"));
    }

    private static Authorizer authorizer(ConfigService settings, Supplier<ClusterImage> image) {
        var superUsers = Authorizer.superUsers(settings.current().getString("super.users"));
        return new Authorizer(
                () -> image.get().accessRules(),
                principal -> superUsers.contains(principal) || isAdmin(principal, image.get()),
                settings.current().getBoolean("allow.everyone.if.no.acl.found"));
    }

    private static boolean isAdmin(String principal, ClusterImage image) {
        if (image.users().isEmpty() || !principal.startsWith(USER)) {
            return false;
        }
        var user = image.user(principal.substring(USER.length()));
        return user != null && user.admin();
    }

    AclStore acls() {
        return acls;
    }

    TopicAuthorizer topicAuthorizer(RequestContext client) {
        return guard.map(control -> control.topicAuthorizer(client))
                .orElse(TopicAuthorizer.ALLOW_ALL);
    }

    ReadableTopics readableTopics() {
        return guard.map(Guard::readableTopics).orElse(ReadableTopics.ALL);
    }

    List<RequestHandler<?, ?>> inFrontOf(List<RequestHandler<?, ?>> handlers) {
        return guard.map(control -> control.inFrontOf(handlers)).orElse(handlers);
    }

    Denials denials() {
        return denials;
    }
}
