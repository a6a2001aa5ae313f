package io.moldau.broker.app;

import io.moldau.broker.access.BuiltInAuthorizer;
import io.moldau.broker.access.PluginAuthorizer;
import io.moldau.broker.access.RecentDenials;
import io.moldau.broker.acl.AclValidation;
import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.ReadableTopics;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.authz.BuiltInRequestAuthorizer;
import io.moldau.broker.api.authz.ClientPermissions;
import io.moldau.broker.api.authz.PluginRequestAuthorizer;
import io.moldau.broker.api.authz.RequestAuthorizer;
import io.moldau.broker.api.security.AclStore;
import io.moldau.broker.api.security.MetadataAclStore;
import io.moldau.broker.config.ConfigService;
import io.moldau.broker.config.ListenerSpec;
import io.moldau.broker.config.definition.AccessSettings;
import io.moldau.broker.config.definition.LogSettings;
import io.moldau.broker.group.TopicAuthorizer;
import io.moldau.broker.setting.SuperUsers;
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
final class AuthorizationSetup {
    private static final String USER = KafkaPrincipal.USER_TYPE + ":";

    private static final Logger LOGGER = LoggerFactory.getLogger(AuthorizationSetup.class);
    private static final int LOGGED_ACLS_MAX = 20;

    private final RecentDenials denials;
    private final Optional<RequestAuthorizer> guard;
    private final AclStore acls;
    private Optional<BuiltInAuthorizer> builtIn = Optional.empty();

    /// @param plugin the authorizer plug-in, if the settings name one
    AuthorizationSetup(
            ConfigService settings,
            MetadataQuorum quorum,
            MetadataAccess metadata,
            Optional<PluginAuthorizer> plugin,
            Clock clock) {
        denials = new RecentDenials(clock);
        var config = settings.current();
        BooleanSupplier autoCreatesTopics =
                () -> settings.current().getBoolean(LogSettings.AUTO_CREATE_TOPICS_ENABLE);
        if (plugin.isPresent()) {
            var protocols =
                    config.listeners().stream()
                            .collect(
                                    Collectors.toMap(
                                            ListenerSpec::name, ListenerSpec::securityProtocol));
            var pluginGuard =
                    new PluginRequestAuthorizer(
                            plugin.get(),
                            protocols,
                            denials,
                            quorum::image,
                            autoCreatesTopics,
                            clock);
            guard = Optional.of(pluginGuard);
            acls = pluginGuard.acls();
            logUnusedAcls(quorum.image());
        } else if (config.hasAuthorizer()) {
            builtIn = Optional.of(authorizer(settings, quorum::image));
            guard =
                    Optional.of(
                            new BuiltInRequestAuthorizer(
                                    builtIn.get(), denials, quorum::image, autoCreatesTopics));
            acls = new MetadataAclStore(metadata, true);
            logIneffectiveAcls(quorum.image());
        } else {
            guard = Optional.empty();
            acls = new MetadataAclStore(metadata, false);
        }
    }

    private static void logUnusedAcls(ClusterImage image) {
        if (!image.acls().isEmpty()) {
            LOGGER.atWarn()
                    .log(
                            "the ACLs in the cluster metadata do not apply on this node: it uses an"
                                    + " authorizer plug-in");
        }
    }

    /// Logs stored ACLs that can never match. Kafka's requests and older versions accept some.
    private static void logIneffectiveAcls(ClusterImage image) {
        image.acls().sorted().stream()
                .filter(acl -> AclValidation.storedProblem(acl).isPresent())
                .limit(LOGGED_ACLS_MAX)
                .forEach(acl ->
                        LOGGER.atWarn()
                                .addKeyValue("acl", acl)
                                .addKeyValue(
                                        "reason", AclValidation.storedProblem(acl).orElseThrow())
                                .log("stored ACL has no effect"));
    }

    private static BuiltInAuthorizer authorizer(
            ConfigService settings, Supplier<ClusterImage> image) {
        var superUsers = SuperUsers.parse(settings.current().getString(AccessSettings.SUPER_USERS));
        return new BuiltInAuthorizer(
                () -> image.get().acls(),
                principal -> superUsers.contains(principal) || isAdmin(principal, image.get()),
                settings.current().getBoolean(AccessSettings.ALLOW_EVERYONE_IF_NO_ACL_FOUND));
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
        return guard.map(active -> active.topicAuthorizer(client))
                .orElse(TopicAuthorizer.ALLOW_ALL);
    }

    ClientPermissions permissionsOf(RequestContext client) {
        return guard.map(active -> active.permissionsOf(client))
                .orElseGet(() -> ClientPermissions.allowAll(client));
    }

    /// Returns empty if the node has no authorizer or uses a plug-in.
    Optional<BuiltInAuthorizer> builtIn() {
        return builtIn;
    }

    ReadableTopics readableTopics() {
        return guard.map(RequestAuthorizer::readableTopics).orElse(ReadableTopics.ALL);
    }

    List<RequestHandler<?, ?>> wrap(List<RequestHandler<?, ?>> handlers) {
        return guard.map(active -> active.wrap(handlers)).orElse(handlers);
    }

    RecentDenials denials() {
        return denials;
    }
}
