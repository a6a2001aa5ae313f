package io.moldau.broker.security;

import static io.moldau.broker.security.ListenerContext.LOGIN;
import static io.moldau.broker.security.ListenerContext.LOGIN_HANDLER;
import static io.moldau.broker.security.ListenerContext.SERVER_HANDLER;

import io.moldau.broker.setting.InvalidSettingException;
import java.net.InetAddress;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Predicate;
import javax.security.auth.Subject;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginException;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import javax.security.sasl.SaslServerFactory;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.Login;
import org.apache.kafka.common.security.authenticator.AbstractLogin.DefaultLoginCallbackHandler;
import org.apache.kafka.common.security.authenticator.DefaultLogin;
import org.apache.kafka.common.security.authenticator.SaslServerCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslServer;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;
import org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The server side of one SASL mechanism on one listener, with its callback handler and its login.
///
/// Source: KIP-43 (custom mechanisms), KIP-86 (callback handlers).
final class ServerMechanism implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(ServerMechanism.class);
    private static final String USER_OPTION = "user_";

    private final MechanismConfig config;
    private final Map<String, Object> plainPasswords;
    private final AuthenticationPluginExecutor executor;
    private final Deque<AutoCloseable> plugins = new ConcurrentLinkedDeque<>();
    private final ServerFactory serverFactory;
    private final boolean mayBlock;

    /// @throws InvalidSettingException if a plug-in or the login fails
    ServerMechanism(MechanismConfig config, ScramUsers users, DelegationTokens tokens) {
        this.config = config;
        plainPasswords = plainPasswords(config);
        executor = config.listener().newExecutor();
        var failed =
                "Listener %s cannot enable %s".formatted(config.listener().name(), config.name());
        try {
            serverFactory = executor.configure(failed, () -> open(users, tokens));
        } catch (InvalidSettingException invalid) {
            close();
            throw invalid;
        }
        boolean inMemory =
                config.name().equals(MechanismNames.PLAIN) || ScramMechanism.isScram(config.name());
        mayBlock = !inMemory || config.handlerClass().isPresent() || mayHaveCustomServer();
    }

    private ServerFactory open(ScramUsers users, DelegationTokens tokens) throws Exception {
        var name = config.name();
        if (name.equals(MechanismNames.GSSAPI)) {
            var subject = login(KerberosMechanism.acceptorEntries(config.jaas()));
            return KerberosMechanism.serverFactory(
                    config, subject, customHandler().orElse(KerberosMechanism::authorize));
        }
        var custom = JaasEntries.custom(config.jaas());
        // A login module registers the provider of its mechanism, so it comes first.
        var subject = custom.isEmpty() ? new Subject() : login(custom);
        var factory = mayHaveCustomServer() ? customFactory() : Optional.<SaslServerFactory>empty();
        if (factory.isPresent()) {
            return customServerFactory(factory.get(), subject);
        }
        if (ScramMechanism.isScram(name)) {
            return scram(ScramMechanism.forMechanismName(name), users, tokens);
        }
        if (!config.isBuiltIn()) {
            throw new InvalidSettingException(
                    "sasl.enabled.mechanisms cannot contain %s: neither the login module in %s nor security.providers provides a server for it."
                            .formatted(name, config.key(JaasEntries.SETTING)));
        }
        var handler = handler();
        return name.equals(MechanismNames.PLAIN)
                ? _ -> new PlainSaslServer(handler)
                : _ -> new OAuthBearerSaslServer(handler);
    }

    private ServerFactory scram(
            ScramMechanism mechanism, ScramUsers users, DelegationTokens tokens) {
        if (config.handlerClass().isPresent()) {
            var handler = handler();
            var configs = config.configs();
            return _ -> new ScramSaslServer(mechanism, configs, handler);
        }
        boolean listsUsers =
                config.jaas().stream()
                        .filter(entry ->
                                entry.getLoginModuleName().equals(ScramLoginModule.class.getName()))
                        .flatMap(entry -> entry.getOptions().keySet().stream())
                        .anyMatch(option -> option.startsWith(USER_OPTION));
        if (listsUsers) {
            LOGGER.atWarn()
                    .addKeyValue("listener", config.listener().name())
                    .addKeyValue("mechanism", config.name())
                    .log(
                            "the user_NAME options of a SCRAM login module define no users: create"
                                    + " them with --add-scram or moldau users add");
        }
        return _ -> new ScramServer(mechanism, users, tokens);
    }

    private boolean mayHaveCustomServer() {
        return !config.isBuiltIn()
                || !JaasEntries.custom(config.jaas()).isEmpty()
                || config.listener().hasSecurityProviders();
    }

    /// The factory that Kafka would use for the mechanism, unless that is Kafka's own.
    private Optional<SaslServerFactory> customFactory() {
        var configs = config.configs();
        return Collections.list(Sasl.getSaslServerFactories()).stream()
                .filter(factory ->
                        !factory.getClass().getName().startsWith("org.apache.kafka.common."))
                .filter(factory ->
                        List.of(factory.getMechanismNames(configs)).contains(config.name()))
                .findFirst();
    }

    private ServerFactory customServerFactory(SaslServerFactory factory, Subject subject) {
        var handler = handler();
        var configs = config.configs();
        return local ->
                Subject.callAs(
                        subject,
                        () ->
                                factory.createSaslServer(
                                        config.name(),
                                        "kafka",
                                        local.getHostName(),
                                        configs,
                                        handler));
    }

    private CallbackHandler handler() {
        return switch (config.name()) {
            case MechanismNames.OAUTHBEARER ->
                    configured(
                            OAuthTokens.requireSignature(
                                    config, OAuthTokens.createHandler(config)));
            case MechanismNames.PLAIN ->
                    customHandler().orElseGet(() -> configured(new PlainServerCallbackHandler()));
            default -> customHandler().orElseGet(() -> configured(new SaslServerCallbackHandler()));
        };
    }

    private Optional<CallbackHandler> customHandler() {
        return config.handlerClass()
                .map(_ -> configured(create(SERVER_HANDLER, AuthenticateCallbackHandler.class)));
    }

    private <T> T create(String setting, Class<T> type) {
        return config.listener().create(config.prefixed(setting), type);
    }

    private boolean isSet(String setting) {
        return config.listener().pluginClass(config.prefixed(setting)).isPresent();
    }

    private AuthenticateCallbackHandler configured(AuthenticateCallbackHandler handler) {
        plugins.push(handler::close);
        handler.configure(config.configs(), config.name(), entriesForHandlers());
        return handler;
    }

    /// Kafka does not start without a JAAS entry, so handlers rely on there being one.
    private List<AppConfigurationEntry> entriesForHandlers() {
        if (!config.jaas().isEmpty()) {
            return config.jaas();
        }
        var module =
                switch (config.name()) {
                    case MechanismNames.PLAIN -> PlainLoginModule.class;
                    case MechanismNames.OAUTHBEARER -> OAuthBearerLoginModule.class;
                    default -> ScramLoginModule.class;
                };
        return List.of(
                new AppConfigurationEntry(
                        module.getName(), LoginModuleControlFlag.REQUIRED, Map.of()));
    }

    private Subject login(List<AppConfigurationEntry> entries) throws LoginException {
        var handler =
                configured(
                        isSet(LOGIN_HANDLER)
                                ? create(LOGIN_HANDLER, AuthenticateCallbackHandler.class)
                                : new DefaultLoginCallbackHandler());
        var login = isSet(LOGIN) ? create(LOGIN, Login.class) : new DefaultLogin();
        plugins.push(login::close);
        var configuration =
                new Configuration() {
                    @Override
                    public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
                        return entries.toArray(AppConfigurationEntry[]::new);
                    }
                };
        login.configure(config.configs(), "KafkaServer", configuration, handler);
        login.login();
        return login.subject();
    }

    String name() {
        return config.name();
    }

    /// Returns a thread-safe test of whether the credential of a completed exchange is still valid,
    /// given the mechanism as it is configured then. A plug-in's credentials cannot be tested.
    Predicate<ServerMechanism> validityOf(SaslServer completed) {
        if (completed instanceof ScramServer scram) {
            var validity = scram.validity();
            return _ -> validity.getAsBoolean();
        }
        if (completed instanceof PlainSaslServer) {
            var user = completed.getAuthorizationID();
            var password = plainPasswords.get(user);
            return current -> Objects.equals(password, current.plainPasswords.get(user));
        }
        return _ -> true;
    }

    /// Returns the users that the JAAS entry of PLAIN lists.
    Set<String> plainUsers() {
        return plainPasswords.keySet();
    }

    /// Whether the users are those of the cluster metadata or of the JAAS entry, and no others.
    boolean hasKnownUsers() {
        return !mayBlock;
    }

    private static Map<String, Object> plainPasswords(MechanismConfig config) {
        var passwords = new HashMap<String, Object>();
        if (config.name().equals(MechanismNames.PLAIN)) {
            for (var entry : config.jaas()) {
                entry.getOptions()
                        .forEach((option, password) -> {
                            if (option.startsWith(USER_OPTION)) {
                                passwords.putIfAbsent(
                                        option.substring(USER_OPTION.length()), password);
                            }
                        });
            }
        }
        return passwords;
    }

    /// Whether this instance can serve `changed` too.
    boolean matches(MechanismConfig changed) {
        return config.dynamicValues().equals(changed.dynamicValues());
    }

    /// The threads on which its servers must be created and called; empty if they never block.
    Optional<AuthenticationPluginExecutor> executor() {
        return mayBlock ? Optional.of(executor) : Optional.empty();
    }

    SaslServer createServer(InetAddress local, boolean isHttp)
            throws SaslException, NoSuchAlgorithmException {
        return isHttp ? serverFactory.createForHttp(local) : serverFactory.create(local);
    }

    @Override
    public void close() {
        for (var plugin = plugins.poll(); plugin != null; plugin = plugins.poll()) {
            executor.close(plugin);
        }
    }
}
