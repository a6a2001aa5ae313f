package io.moldau.broker.security;

import static io.moldau.broker.security.ListenerContext.PRINCIPAL_BUILDER;

import io.moldau.broker.setting.InvalidSettingException;
import java.io.Closeable;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.SaslAuthenticationContext;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Builds the principals of one listener's connections, by the mapping rules or with the plug-in
/// that `principal.builder.class` names.
///
/// As in Kafka, each authentication has its own instance of the plug-in, which therefore need not
/// be thread-safe. Source: KIP-189.
final class ListenerPrincipalBuilder {
    static final ListenerPrincipalBuilder DEFAULT =
            new ListenerPrincipalBuilder(new DefaultKafkaPrincipalBuilder(null, null), null);

    private record Plugin(ListenerContext listener, AuthenticationPluginExecutor executor) {
        KafkaPrincipalBuilder create() {
            var builder = listener.create(PRINCIPAL_BUILDER, KafkaPrincipalBuilder.class);
            if (builder instanceof Configurable configurable) {
                configurable.configure(listener.configs());
            }
            return builder;
        }
    }

    private final KafkaPrincipalBuilder byRules;
    private final @Nullable Plugin plugin;

    private ListenerPrincipalBuilder(KafkaPrincipalBuilder byRules, @Nullable Plugin plugin) {
        this.byRules = byRules;
        this.plugin = plugin;
    }

    /// @param kerberos whether the listener has GSSAPI enabled
    /// @throws InvalidSettingException if the rules are invalid or the plug-in cannot be configured
    static ListenerPrincipalBuilder of(ListenerContext listener, boolean kerberos) {
        var byRules = byRules(listener, kerberos);
        var type = listener.pluginClass(PRINCIPAL_BUILDER);
        if (type.isEmpty() || type.get() == DefaultKafkaPrincipalBuilder.class) {
            return new ListenerPrincipalBuilder(byRules, null);
        }
        var plugin = new Plugin(listener, listener.newExecutor());
        var failed =
                "%s names %s, which cannot be configured"
                        .formatted(listener.keyOf(PRINCIPAL_BUILDER), type.get().getName());
        if (plugin.executor().configure(failed, plugin::create) instanceof Closeable first) {
            plugin.executor().close(first);
        }
        return new ListenerPrincipalBuilder(byRules, plugin);
    }

    /// @throws InvalidSettingException if the rules are invalid
    static KafkaPrincipalBuilder byRules(ListenerContext listener, boolean kerberos) {
        var shortNames = kerberos ? KerberosMechanism.shortNamer(listener.settings()) : null;
        var rules = (String) listener.settings().get("ssl.principal.mapping.rules");
        try {
            return new DefaultKafkaPrincipalBuilder(
                    shortNames, SslPrincipalMapper.fromRules(rules));
        } catch (IllegalArgumentException invalid) {
            throw new InvalidSettingException(
                    "Invalid value %s for ssl.principal.mapping.rules: %s."
                            .formatted(rules, invalid.getMessage()));
        }
    }

    /// The threads on which [#build] must run; empty if it may run on a network thread.
    Optional<AuthenticationPluginExecutor> executor() {
        return Optional.ofNullable(plugin).map(Plugin::executor);
    }

    /// Never blocks. Without a plug-in, the result is already complete.
    CompletableFuture<KafkaPrincipal> buildAsync(AuthenticationContext context) {
        if (plugin != null) {
            return plugin.executor().call(() -> build(context));
        }
        try {
            return CompletableFuture.completedFuture(build(context));
        } catch (RuntimeException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    KafkaPrincipal build(AuthenticationContext context) {
        var server = context instanceof SaslAuthenticationContext sasl ? sasl.server() : null;
        if (plugin == null && server instanceof ScramServer scram && scram.token() != null) {
            var owner = scram.token().owner();
            return new KafkaPrincipal(owner.getPrincipalType(), owner.getName(), true);
        }
        var principal = plugin == null ? byRules.build(context) : buildWith(plugin, context);
        if (server != null
                && ScramMechanism.isScram(server.getMechanismName())
                && server.getNegotiatedProperty(ScramServer.TOKEN_AUTH) instanceof String flag
                && Boolean.parseBoolean(flag)) {
            principal.tokenAuthenticated(true);
        }
        return principal;
    }

    private static KafkaPrincipal buildWith(Plugin plugin, AuthenticationContext context) {
        var builder = plugin.create();
        try {
            return Objects.requireNonNull(
                    builder.build(context), "the principal builder returned null");
        } finally {
            if (builder instanceof Closeable closeable) {
                Utils.closeQuietly(closeable, "principal builder");
            }
        }
    }
}
