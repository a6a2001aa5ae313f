package io.moldau.broker.security;

import static io.moldau.broker.security.ListenerContext.JWT_VALIDATOR;
import static io.moldau.broker.security.ListenerContext.LOGIN_HANDLER;
import static io.moldau.broker.security.ListenerContext.SERVER_HANDLER;

import io.moldau.broker.setting.InvalidSettingException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.ClientJwtValidator;
import org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Chooses how a listener validates OAUTHBEARER tokens.
///
/// Kafka accepts unsigned tokens unless a callback handler is named. Here a JWKS URL or a validator
/// class is enough to turn validation on, and a listener with a JWKS URL never accepts them.
final class OAuthTokens {

    private static final Logger LOGGER = LoggerFactory.getLogger(OAuthTokens.class);
    private static final String JWKS_URL = "sasl.oauthbearer.jwks.endpoint.url";
    private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

    /// A key that is meant to turn validation on, however it is prefixed.
    private static final Pattern VALIDATION_KEY =
            Pattern.compile(
                    "(.*\\.)?%s|(listener\\.name\\.[^.]*\\.)?(oauthbearer\\.)?%s"
                            .formatted(Pattern.quote(JWKS_URL), Pattern.quote(SERVER_HANDLER)),
                    Pattern.CASE_INSENSITIVE);

    /// The JAAS options that configure the validation endpoint of Strimzi's handler.
    private static final List<String> VALIDATION_OPTIONS =
            List.of("oauth.jwks.endpoint.uri", "oauth.introspection.endpoint.uri");

    private OAuthTokens() {}

    /// @throws InvalidSettingException if the listener would accept unsigned tokens although Kafka
    ///   would not, or although a setting shows that the operator wants them validated
    static void validate(MechanismConfig config) {
        var validator = config.configs().get(JWT_VALIDATOR);
        if (jwksUrl(config).isPresent() && validator == ClientJwtValidator.class) {
            throw new InvalidSettingException(
                    "%s names %s, which does not verify signatures, but listener %s has a JWKS URL; remove %s."
                            .formatted(
                                    JWT_VALIDATOR,
                                    ClientJwtValidator.class.getName(),
                                    config.listener().name(),
                                    JWT_VALIDATOR));
        }
        if (acceptsUnsigned(config)) {
            rejectMisplacedValidation(config);
            requireUnsecuredLogin(config);
        } else if (jwksUrl(config).isEmpty()
                && validator == DefaultJwtValidator.class
                && config.handlerClass().orElse(null)
                        == OAuthBearerValidatorCallbackHandler.class) {
            throw new InvalidSettingException(
                    "%s names Kafka's token validator, which needs signing keys: set %s."
                            .formatted(config.key(SERVER_HANDLER), config.key(JWKS_URL)));
        }
    }

    static boolean acceptsUnsigned(MechanismConfig config) {
        var validator = config.configs().getOrDefault(JWT_VALIDATOR, DefaultJwtValidator.class);
        return jwksUrl(config).isEmpty()
                && validatingHandler(config).isEmpty()
                && (validator == DefaultJwtValidator.class
                        || validator == ClientJwtValidator.class);
    }

    private static Optional<Class<?>> validatingHandler(MechanismConfig config) {
        return config.handlerClass()
                .filter(type -> type != OAuthBearerUnsecuredValidatorCallbackHandler.class);
    }

    /// An empty value counts as set: it is more likely an unset variable than an attempt to disable
    /// validation.
    private static Optional<String> jwksUrl(MechanismConfig config) {
        return Optional.ofNullable((String) config.configs().get(JWKS_URL));
    }

    private static void rejectMisplacedValidation(MechanismConfig config) {
        var listener = config.listener();
        for (var key : listener.options().staticKeysNotForOtherListeners()) {
            if (VALIDATION_KEY.matcher(key).matches() && !key.equals(config.key(SERVER_HANDLER))) {
                throw new InvalidSettingException(
                        "%s does not apply to listener %s, which would accept unsigned tokens; set %s or %s."
                                .formatted(
                                        key,
                                        listener.name(),
                                        config.key(JWKS_URL),
                                        config.key(SERVER_HANDLER)));
            }
        }
        for (var entry : config.jaas()) {
            if (VALIDATION_OPTIONS.stream().anyMatch(entry.getOptions()::containsKey)) {
                throw new InvalidSettingException(
                        "The JAAS options of listener %s name an OAuth endpoint, but no handler reads them and unsigned tokens would be accepted; set %s."
                                .formatted(listener.name(), config.key(SERVER_HANDLER)));
            }
        }
    }

    /// Kafka starts only if the broker itself can log in with the entry.
    private static void requireUnsecuredLogin(MechanismConfig config) {
        if (config.jaas().size() != 1 || !canLogIn(config)) {
            throw new InvalidSettingException(
                    "Listener %s enables OAUTHBEARER but cannot validate tokens: set %s. To accept unsigned tokens in a test, set %s to org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub=\"admin\";"
                            .formatted(
                                    config.listener().name(),
                                    config.key(JWKS_URL),
                                    config.key(JaasEntries.SETTING)));
        }
    }

    private static boolean canLogIn(MechanismConfig config) {
        var options = config.jaas().getFirst().getOptions();
        var claim =
                options.get("unsecuredLoginPrincipalClaimName") instanceof String name
                        ? name
                        : "sub";
        return options.isEmpty()
                || options.containsKey("unsecuredLoginStringClaim_" + claim)
                || config.configs().containsKey(config.key(LOGIN_HANDLER));
    }

    /// The caller configures the handler.
    static AuthenticateCallbackHandler createHandler(MechanismConfig config) {
        if (acceptsUnsigned(config)) {
            LOGGER.atWarn()
                    .addKeyValue("listener", config.listener().name())
                    .log("unsigned tokens are accepted for any user: set " + JWKS_URL);
            return new OAuthBearerUnsecuredValidatorCallbackHandler();
        }
        jwksUrl(config).ifPresent(OAuthTokens::allow);
        return validatingHandler(config).isPresent()
                ? config.listener()
                        .create(config.prefixed(SERVER_HANDLER), AuthenticateCallbackHandler.class)
                : new OAuthBearerValidatorCallbackHandler();
    }

    /// Kafka's allow list guards against URLs from untrusted configurations. This URL is static.
    private static synchronized void allow(String url) {
        var allowed = System.getProperty(ALLOWED_URLS, "");
        if (!List.of(allowed.split(",", -1)).contains(url)) {
            System.setProperty(ALLOWED_URLS, allowed.isEmpty() ? url : allowed + "," + url);
        }
    }

    /// With a JWKS URL, a JWT without a signature is rejected before any plug-in sees it.
    static AuthenticateCallbackHandler requireSignature(
            MechanismConfig config, AuthenticateCallbackHandler handler) {
        return jwksUrl(config).isEmpty() ? handler : new SignatureRequired(handler);
    }

    private record SignatureRequired(AuthenticateCallbackHandler handler)
            implements AuthenticateCallbackHandler {
        @Override
        public void configure(
                Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> jaas) {
            handler.configure(configs, mechanism, jaas);
        }

        @Override
        public void handle(Callback[] callbacks) throws IOException, UnsupportedCallbackException {
            for (var callback : callbacks) {
                if (callback instanceof OAuthBearerValidatorCallback validation
                        && validation.tokenValue().endsWith(".")) {
                    validation.error("invalid_token", null, null);
                    return;
                }
            }
            handler.handle(callbacks);
        }

        @Override
        public void close() {
            handler.close();
        }
    }
}
