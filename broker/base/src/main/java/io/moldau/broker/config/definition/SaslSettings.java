package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofBoolean;
import static io.moldau.broker.config.definition.Setting.ofInt;
import static io.moldau.broker.config.definition.Setting.ofList;
import static io.moldau.broker.config.definition.Setting.ofLong;
import static io.moldau.broker.config.definition.Setting.ofString;
import static io.moldau.broker.config.definition.Setting.ofType;
import static io.moldau.broker.config.definition.Setting.optionalString;
import static io.moldau.broker.config.definition.Setting.password;
import static io.moldau.broker.config.definition.Setting.withoutDefault;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;

/// Defines the settings for SASL authentication. As with [TlsSettings], a listener prefix overrides
/// a setting for one listener.
public final class SaslSettings {
    public static final Setting SASL_MECHANISM_INTER_BROKER_PROTOCOL =
            ofString(
                    "sasl.mechanism.inter.broker.protocol",
                    "GSSAPI",
                    "The mechanism whose JAAS password authenticates nodes to each"
                            + " other if a SASL inter-broker listener protects the inter-node"
                            + " port; see cluster.protection. Only PLAIN and"
                            + " SCRAM can be used for that.");
    public static final Setting SASL_MECHANISM_CONTROLLER_PROTOCOL =
            ofString(
                    "sasl.mechanism.controller.protocol",
                    "GSSAPI",
                    "The mechanism whose JAAS password authenticates nodes to each other if"
                            + " a SASL controller listener protects the inter-node port; see"
                            + " cluster.protection. Only PLAIN and SCRAM can be used for"
                            + " that.");

    public static final List<Setting> ALL =
            List.of(
                    ofList(
                                    "sasl.enabled.mechanisms",
                                    "GSSAPI",
                                    "The SASL mechanisms that clients may use: SCRAM-SHA-256,"
                                            + " SCRAM-SHA-512, PLAIN, OAUTHBEARER, GSSAPI, or one that"
                                            + " a login module provides. GSSAPI requires"
                                            + " gssapi.sasl.jaas.config; if GSSAPI is the only"
                                            + " mechanism and has no JAAS entry, both SCRAM mechanisms"
                                            + " are enabled instead.")
                            .perBroker(),
                    password(
                                    "sasl.jaas.config",
                                    "The JAAS entry of one mechanism; as in Kafka, it is read only"
                                            + " as listener.name.NAME.MECHANISM.sasl.jaas.config. For"
                                            + " PLAIN, user_NAME=\"password\" defines a user. The file"
                                            + " that the Java property java.security.auth.login.config"
                                            + " names is the default.")
                            .perBroker(),
                    ofInt(
                            "sasl.server.max.receive.size",
                            524288,
                            "The maximum size of a request from a client that has not authenticated"
                                    + " yet."),
                    ofInt(
                                    "connection.failed.authentication.delay.ms",
                                    100,
                                    "How long the node delays its response to a failed"
                                            + " authentication, to slow down password guessing.")
                            .withValidator(Range.atLeast(0)),
                    ofLong(
                            "connections.max.reauth.ms",
                            0,
                            "The session lifetime after which a client must re-authenticate. With"
                                    + " 0, a session ends only when its token expires."),
                    optionalString(
                            "sasl.oauthbearer.jwks.endpoint.url",
                            "The https or file URL of the JSON Web Key Set (JWKS) that verifies"
                                    + " token signatures. A listener with this setting never accepts"
                                    + " unsigned tokens."),
                    ofType(
                            "sasl.oauthbearer.jwt.validator.class",
                            ConfigDef.Type.CLASS,
                            "org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator",
                            "The JwtValidator plug-in that validates OAUTHBEARER tokens."),
                    ofType(
                            "principal.builder.class",
                            ConfigDef.Type.CLASS,
                            "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder",
                            "The KafkaPrincipalBuilder plug-in that builds the principal of a"
                                    + " connection, on listeners of every protocol."),
                    ofLong(
                                    "authentication.plugin.timeout.ms",
                                    10_000,
                                    "How long a connection waits for one call of a callback"
                                            + " handler, token validator, principal builder or SSL"
                                            + " engine factory before its authentication fails.")
                            .withValidator(Range.atLeast(1)),
                    ofLong(
                            "sasl.oauthbearer.jwks.endpoint.refresh.ms",
                            3_600_000,
                            "The interval at which the JWKS is reloaded."),
                    ofLong(
                            "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms",
                            100,
                            "The initial backoff before a failed load of the JWKS is retried."),
                    ofLong(
                            "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms",
                            10_000,
                            "The maximum backoff before a failed load of the JWKS is retried."),
                    ofList(
                            "sasl.oauthbearer.expected.audience",
                            "",
                            "Accepted values of the JWT aud claim; a token must match one."),
                    optionalString(
                            "sasl.oauthbearer.expected.issuer",
                            "The required value of the JWT iss claim."),
                    ofBoolean(
                            "sasl.oauthbearer.allow.unverified.audience",
                            false,
                            "Whether tokens with any audience are accepted if"
                                    + " sasl.oauthbearer.expected.audience is empty."),
                    ofBoolean(
                            "sasl.oauthbearer.allow.unverified.issuer",
                            false,
                            "Whether tokens from any issuer are accepted if"
                                    + " sasl.oauthbearer.expected.issuer is not set."),
                    ofInt(
                            "sasl.oauthbearer.clock.skew.seconds",
                            30,
                            "The tolerated difference between the clocks of the issuer and this"
                                    + " node when a token's times are validated."),
                    ofString(
                            "sasl.oauthbearer.scope.claim.name",
                            "scope",
                            "The JWT claim that contains the token's scope."),
                    ofString(
                            "sasl.oauthbearer.sub.claim.name",
                            "sub",
                            "The JWT claim that contains the token's subject, which becomes the"
                                    + " principal name."),
                    optionalString(
                                    "sasl.kerberos.service.name",
                                    "The Kerberos service name that clients use, which is the first"
                                            + " component of the node's principal; kafka if not set."
                                            + " The node logs a warning at startup if its principal"
                                            + " does not match.")
                            .perBroker(),
                    ofList(
                                    "sasl.kerberos.principal.to.local.rules",
                                    "DEFAULT",
                                    "The rules that map a Kerberos principal to a user name, such"
                                            + " as `RULE:[1:$1@$0](.*@OTHER)s/@.*//`. The first matching"
                                            + " rule applies. DEFAULT takes the first component of a"
                                            + " principal in the node's default realm.")
                            .perBroker(),
                    SASL_MECHANISM_INTER_BROKER_PROTOCOL,
                    SASL_MECHANISM_CONTROLLER_PROTOCOL);

    /// Kafka reads these only as `listener.name.NAME.MECHANISM.KEY`.
    ///
    /// All settings that name a class are read-only, so a client cannot make the broker load one.
    public static final List<Setting> PER_MECHANISM_ONLY =
            List.of(
                    withoutDefault(
                            "sasl.server.callback.handler.class",
                            ConfigDef.Type.CLASS,
                            "The AuthenticateCallbackHandler plug-in that verifies credentials."),
                    withoutDefault(
                            "sasl.login.class",
                            ConfigDef.Type.CLASS,
                            "The Login plug-in for GSSAPI or a custom mechanism."),
                    withoutDefault(
                            "sasl.login.callback.handler.class",
                            ConfigDef.Type.CLASS,
                            "The callback handler of the login for GSSAPI or a custom mechanism."));

    private SaslSettings() {}
}
