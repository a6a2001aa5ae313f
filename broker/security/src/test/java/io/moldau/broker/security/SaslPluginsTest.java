package io.moldau.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.setting.InvalidSettingException;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.spi.LoginModule;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.SecurityProviderCreator;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Callback handlers, login modules and security providers, and their life cycle.
class SaslPluginsTest {
    private static final List<String> EVENTS = new CopyOnWriteArrayList<>();
    private static final String PLAIN_JAAS =
            "~plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule"
                    + " required ";
    private static final Locale LOCALE = Locale.getDefault();

    /// Every user has the password that the key `example.password` sets.
    public static final class Passwords implements AuthenticateCallbackHandler {
        private String password;
        private Object label;

        @Override
        public void configure(
                Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> jaas) {
            password = (String) configs.get("example.password");
            label = jaas.getFirst().getOptions().get("label");
            EVENTS.add("configure " + label);
            if (password == null) {
                throw new NoClassDefFoundError("example/Dependency");
            }
        }

        @Override
        public void handle(Callback[] callbacks) {
            for (var callback : callbacks) {
                switch (callback) {
                    case PlainAuthenticateCallback plain ->
                            plain.authenticated(password.equals(new String(plain.password())));
                    case ScramCredentialCallback scram ->
                            scram.scramCredential(formatter().generateCredential(password, 4096));
                    case PasswordCallback stored -> stored.setPassword(password.toCharArray());
                    case AuthorizeCallback authorize -> authorize.setAuthorized(true);
                    default -> {}
                }
            }
        }

        private static ScramFormatter formatter() {
            try {
                return new ScramFormatter(ScramMechanism.SCRAM_SHA_256);
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void close() {
            EVENTS.add("close " + label);
        }
    }

    public static final class CustomModule implements LoginModule {
        @Override
        public void initialize(
                Subject subject,
                CallbackHandler handler,
                Map<String, ?> state,
                Map<String, ?> options) {}

        @Override
        public boolean login() {
            return EVENTS.add("login");
        }

        @Override
        public boolean commit() {
            return true;
        }

        @Override
        public boolean abort() {
            return true;
        }

        @Override
        public boolean logout() {
            return true;
        }
    }

    public static final class NamedProvider implements SecurityProviderCreator {
        private String name;

        @Override
        public void configure(Map<String, ?> configs) {
            name = (String) configs.get("example.provider");
        }

        @Override
        public Provider getProvider() {
            return new Provider(name, "1", "for a test") {};
        }
    }

    @BeforeEach
    void reset() {
        // Kafka's SCRAM messages format numbers with the default locale.
        Locale.setDefault(Locale.ROOT);
        EVENTS.clear();
    }

    @AfterEach
    void restoreLocale() {
        Locale.setDefault(LOCALE);
    }

    private static TestListener listener(String mechanism, String... more) {
        var lines = new ArrayList<>(List.of(more));
        lines.add("sasl.enabled.mechanisms=" + mechanism);
        lines.add(
                "~%s.sasl.server.callback.handler.class=%s"
                        .formatted(mechanism.toLowerCase(Locale.ROOT), Passwords.class.getName()));
        return new TestListener("SASL_PLAINTEXT", lines.toArray(String[]::new));
    }

    /// The principals that an exchange with the password results in.
    private static List<String> authenticate(
            TestListener listener, String mechanism, String password) throws Exception {
        var principals = new ArrayList<String>();
        var authenticator =
                listener.authenticator(
                        mechanism, principal -> principals.add(principal.toString()));
        var client = client(mechanism, password);
        var token =
                client.hasInitialResponse() ? client.evaluateChallenge(new byte[0]) : new byte[0];
        while (authenticator.authenticate(token, Runnable::run).join()
                        instanceof SaslAuthenticator.Result.Token result
                && principals.isEmpty()) {
            token = client.evaluateChallenge(result.bytes());
        }
        return principals;
    }

    private static SaslClient client(String mechanism, String password) throws Exception {
        CallbackHandler credentials =
                callbacks -> {
                    for (var callback : callbacks) {
                        if (callback instanceof NameCallback name) {
                            name.setName("ann");
                        } else if (callback instanceof PasswordCallback secret) {
                            secret.setPassword(password.toCharArray());
                        }
                    }
                };
        return ScramMechanism.isScram(mechanism)
                ? new ScramSaslClient(ScramMechanism.forMechanismName(mechanism), credentials)
                : Sasl.createSaslClient(
                        new String[] {mechanism},
                        null,
                        "kafka",
                        "localhost",
                        Map.of(),
                        credentials);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256"})
    void aCallbackHandlerVerifiesCredentials(String mechanism) throws Exception {
        try (var listener =
                listener(mechanism, "example.password=right", PLAIN_JAAS + "user_ann=wrong;")) {
            assertThat(authenticate(listener, mechanism, "right")).containsExactly("User:ann");
            assertThat(authenticate(listener, mechanism, "wrong")).isEmpty();
        }
    }

    @Test
    void aCustomMechanismIsServedAfterItsLoginModuleHasRun() throws Exception {
        var jaas =
                "~cram-md5.sasl.jaas.config=\"%s\" required;"
                        .formatted(CustomModule.class.getName());

        try (var listener = listener("CRAM-MD5", "example.password=right", jaas)) {
            assertThat(EVENTS).startsWith("login");
            assertThat(authenticate(listener, "CRAM-MD5", "right")).containsExactly("User:ann");
            assertThat(authenticate(listener, "CRAM-MD5", "wrong")).isEmpty();
        }
    }

    @Test
    void aMechanismWithoutAServerFailsStartup() {
        var jaas =
                "~other.sasl.jaas.config=\"%s\" required;".formatted(CustomModule.class.getName());

        assertThatThrownBy(() -> listener("OTHER", jaas))
                .hasMessageContaining("provides a server for it");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "principal.builder.class=example.Missing",
                "~principal.builder.class=java.lang.String",
                "ssl.engine.factory.class=example.Missing",
                "security.providers=example.Missing",
                "~sasl.oauthbearer.jwt.validator.class=example.Missing",
                "~gssapi.sasl.login.class=example.Missing",
                "~plain.sasl.jaas.config=example.Missing required;",
                "~plain.sasl.jaas.config=com.sun.security.auth.module.JndiLoginModule required;",
            })
    void aClassThatCannotBeUsedFailsStartupAndNamesItsKey(String line) {
        var key = line.substring(0, line.indexOf('=')).replace("~", TestListener.PREFIX);

        assertThatThrownBy(() -> listener("PLAIN", "example.password=right", line))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining(key);
    }

    @Test
    void aHandlerThatFailsToConfigureIsClosedAndFailsStartup() {
        assertThatThrownBy(() -> listener("PLAIN", PLAIN_JAAS + "label=a;"))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("example/Dependency");
        assertThat(EVENTS).containsExactly("configure a", "close a");
    }

    @Test
    void handlersAreReusedUntilTheirSettingsChangeAndThenClosedOnce() {
        try (var listener = listener("PLAIN", "example.password=x", PLAIN_JAAS + "label=a;")) {
            listener.security.reconfigure(listener.changed("~ssl.protocol=TLSv1.2"));
            assertThat(listener.security.validationError(listener.changed(PLAIN_JAAS + "label=b;")))
                    .isEmpty();
            listener.security.reconfigure(listener.changed(PLAIN_JAAS + "label=c;"));
        }

        assertThat(String.join(", ", EVENTS))
                .isEqualTo("configure a, configure b, close b, configure c, close a, close c");
    }

    @Test
    void validationConfiguresNoHandler() {
        var config =
                TestListener.config(
                        "SASL_PLAINTEXT",
                        "sasl.enabled.mechanisms=PLAIN",
                        "~plain.sasl.server.callback.handler.class=" + Passwords.class.getName());

        assertThat(ListenerSecurity.validate(config.listeners().getFirst(), config))
                .containsExactly("PLAIN");
        assertThat(EVENTS).isEmpty();
    }

    @Test
    void theSessionLifetimeOfAMechanismOverridesTheListeners() {
        try (var listener =
                listener(
                        "PLAIN",
                        "example.password=x",
                        "connections.max.reauth.ms=1000",
                        "~connections.max.reauth.ms=2000",
                        "~plain.connections.max.reauth.ms=3000")) {
            var result =
                    listener.authenticator("PLAIN", _ -> {})
                            .authenticate("\0a\0x".getBytes(UTF_8), Runnable::run);

            assertThat(((SaslAuthenticator.Result.Token) result.join()).sessionMs())
                    .isEqualTo(3000);
        }
    }

    @Test
    void securityProvidersAreInstalledFirst() {
        try (var _ =
                new TestListener(
                        "PLAINTEXT",
                        "security.providers=" + NamedProvider.class.getName(),
                        "example.provider=Example")) {
            assertThat(Security.getProviders()[0].getName()).isEqualTo("Example");
        } finally {
            Security.removeProvider("Example");
        }
    }
}
