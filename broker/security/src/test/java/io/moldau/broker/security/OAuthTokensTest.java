package io.moldau.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.setting.InvalidSettingException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.oauthbearer.JwtValidator;
import org.apache.kafka.common.security.oauthbearer.JwtValidatorException;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OAuthTokensTest {
    private static final String PACKAGE = "org.apache.kafka.common.security.oauthbearer.";
    private static final String JAAS =
            "~oauthbearer.sasl.jaas.config=" + PACKAGE + "OAuthBearerLoginModule required ";
    private static final String HANDLER = "~oauthbearer.sasl.server.callback.handler.class=";
    private static final String UNSIGNED = TestTokens.unsigned("admin", "kafka");

    private static TestTokens tokens;

    @BeforeAll
    static void createKeys(@TempDir Path directory) throws Exception {
        tokens = new TestTokens(directory);
    }

    private static TestListener listener(String... lines) {
        var all = Stream.concat(Stream.of("sasl.enabled.mechanisms=OAUTHBEARER"), Stream.of(lines));
        return new TestListener("SASL_PLAINTEXT", all.toArray(String[]::new));
    }

    private static TestListener validating(String prefix, String... more) {
        var lines =
                Stream.of(
                        prefix + "sasl.oauthbearer.jwks.endpoint.url=" + tokens.keys().toUri(),
                        prefix + "sasl.oauthbearer.expected.audience=kafka",
                        prefix + "sasl.oauthbearer.expected.issuer=" + TestTokens.ISSUER,
                        JAAS + ";");
        return listener(Stream.concat(lines, Stream.of(more)).toArray(String[]::new));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "~", "~oauthbearer."})
    void aJwksUrlTurnsValidationOnInEverySpelling(String prefix) {
        try (var listener = validating(prefix)) {
            assertThat(listener.bearer(tokens.token("ann", "kafka"))).contains("ann");
            assertThat(listener.bearer(tokens.token("ann", "other"))).isEmpty();
            assertThat(listener.bearer(UNSIGNED)).isEmpty();
        }
    }

    @Test
    void theMechanismOverridesTheListenerWhichOverridesTheBroker() {
        try (var listener =
                validating(
                        "",
                        "~sasl.oauthbearer.expected.audience=listener",
                        "~oauthbearer.sasl.oauthbearer.expected.audience=mechanism",
                        "~sasl.oauthbearer.sub.claim.name=aud")) {
            assertThat(listener.bearer(tokens.token("ann", "mechanism"))).contains("mechanism");
            assertThat(listener.bearer(tokens.token("ann", "listener"))).isEmpty();
            assertThat(listener.bearer(tokens.token("ann", "kafka"))).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "OAuthBearerValidatorCallbackHandler",
                "secured.OAuthBearerValidatorCallbackHandler",
                "internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler"
            })
    void kafkasHandlersOfAllReleasesValidateWithTheJwksUrl(String handler) {
        try (var listener = validating("~oauthbearer.", HANDLER + PACKAGE + handler)) {
            assertThat(listener.bearer(tokens.token("ann", "kafka"))).contains("ann");
            assertThat(listener.bearer(UNSIGNED)).isEmpty();
        }
    }

    public static final class Lenient extends OAuthBearerUnsecuredValidatorCallbackHandler {}

    @Test
    void aPluginCannotAcceptUnsignedTokensOnAListenerWithAJwksUrl() {
        try (var without = listener(HANDLER + Lenient.class.getName());
                var with = validating("", HANDLER + Lenient.class.getName())) {
            assertThat(without.bearer(UNSIGNED)).contains("admin");
            assertThat(with.bearer(UNSIGNED)).isEmpty();
        }
    }

    @Test
    void unsignedTokensAreAcceptedWithKafkasUnsecuredConfiguration() {
        try (var listener =
                listener(
                        JAAS + "unsecuredLoginStringClaim_sub=broker;",
                        "listener.name.other.sasl.oauthbearer.jwks.endpoint.url=file:/keys")) {
            assertThat(listener.bearer(UNSIGNED)).contains("admin");
            assertThat(
                            ListenerSecurity.validate(
                                    listener.config.listeners().getFirst(), listener.config))
                    .containsExactly("OAUTHBEARER (unsigned tokens)");
        }
    }

    @Test
    void withoutAJaasEntryUnsignedTokensAreNotAccepted() {
        assertThatThrownBy(OAuthTokensTest::listener)
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("listener.name.ext.oauthbearer.sasl.jaas.config");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                HANDLER + PACKAGE + "OAuthBearerValidatorCallbackHandler",
                HANDLER + "example.Missing",
                JAAS + "clientId=broker;",
                JAAS + "unsecuredLoginStringClaim_sub=a oauth.jwks.endpoint.uri=\"file:/keys\";",
                "sasl.server.callback.handler.class=example.Handler",
                "~sasl.server.callback.handler.class=example.Handler",
                "~sasl.oauthbearer.jwks.endpoint.url=",
                "oauthbearer.sasl.oauthbearer.jwks.endpoint.url=file:/keys",
                "listener.name.EXT.sasl.oauthbearer.jwks.endpoint.url=file:/keys",
                "listener.name.typo.oauthbearer.sasl.oauthbearer.jwks.endpoint.url=file:/keys",
            })
    void validationThatCannotTakeEffectFailsStartup(String line) {
        assertThatThrownBy(() -> listener(JAAS + ";", line))
                .isInstanceOf(InvalidSettingException.class);
    }

    @Test
    void aValidatorThatIgnoresSignaturesContradictsAJwksUrl() {
        var validator = "sasl.oauthbearer.jwt.validator.class=" + PACKAGE + "ClientJwtValidator";

        assertThatThrownBy(() -> validating("", validator))
                .hasMessageContaining("does not verify signatures");
    }

    public static final class OneToken implements JwtValidator {
        private Object expected;

        @Override
        public void configure(
                Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> jaas) {
            expected = configs.get("example.token");
        }

        @Override
        public OAuthBearerToken validate(String token) {
            if (!token.equals(expected)) {
                throw new JwtValidatorException("unknown token");
            }
            return new BasicOAuthBearerToken(token, Set.of(), Long.MAX_VALUE / 2, "robot", 0L);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "~", "~oauthbearer."})
    void aJwtValidatorPluginDecides(String prefix) {
        try (var listener =
                listener(
                        prefix + "sasl.oauthbearer.jwt.validator.class=" + OneToken.class.getName(),
                        "example.token=opaque")) {
            assertThat(listener.bearer("opaque")).contains("robot");
            assertThat(listener.bearer(UNSIGNED)).isEmpty();
        }
    }
}
