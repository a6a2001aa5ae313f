package io.moldau.broker.config;

import static io.moldau.broker.config.Setting.ofBoolean;
import static io.moldau.broker.config.Setting.ofInt;
import static io.moldau.broker.config.Setting.ofLong;
import static io.moldau.broker.config.Setting.ofType;
import static io.moldau.broker.config.Setting.unset;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;

/// How clients of the listeners that ask for SASL prove who they are. As with [TlsSettings], each
/// can be set for one listener alone.
final class SaslSettings {
    static final List<Setting> ALL =
            List.of(
                    ofType(
                                    "sasl.enabled.mechanisms",
                                    ConfigDef.Type.LIST,
                                    "GSSAPI",
                                    "The mechanisms that clients may choose from: SCRAM-SHA-256,"
                                            + " SCRAM-SHA-512, PLAIN, OAUTHBEARER, GSSAPI, or one that a"
                                            + " login module provides. GSSAPI needs"
                                            + " gssapi.sasl.jaas.config: where it stands alone and has"
                                            + " none, both kinds of SCRAM are offered.")
                            .perBroker(),
                    unset(
                                    "sasl.jaas.config",
                                    ConfigDef.Type.PASSWORD,
                                    "The JAAS entry of one mechanism; as in Kafka, it is read only as"
                                            + " listener.name.NAME.MECHANISM.sasl.jaas.config. For PLAIN,"
                                            + " user_NAME=\"password\" defines a user. The file that the Java"
                                            + " property java.security.auth.login.config names is the"
                                            + " default.")
                            .perBroker(),
                    ofInt(
                            "sasl.server.max.receive.size",
                            524288,
                            "The largest request of a client that has not yet proved who it is."),
                    ofInt(
                                    "connection.failed.authentication.delay.ms",
                                    100,
                                    "How long a client waits to hear that it is not let in, which"
                                            + " makes guessing slow.")
                            .allowing(Range.atLeast(0)),
                    ofLong(
                            "connections.max.reauth.ms",
                            0,
                            "After how long a client has to prove again who it is; 0 for never,"
                                    + " unless its token expires."),
                    unset(
                            "sasl.oauthbearer.jwks.endpoint.url",
                            ConfigDef.Type.STRING,
                            "The https or file URL of the keys that tokens are signed with. A"
                                    + " listener that has it never accepts unsigned tokens."),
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
                                    "How long a connection waits for one call of a callback handler,"
                                            + " token validator, principal builder or SSL engine"
                                            + " factory before its authentication fails.")
                            .allowing(Range.atLeast(1)),
                    ofLong(
                            "sasl.oauthbearer.jwks.endpoint.refresh.ms",
                            3_600_000,
                            "How often these keys are read again."),
                    ofLong(
                            "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms",
                            100,
                            "The first pause after these keys could not be read."),
                    ofLong(
                            "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms",
                            10_000,
                            "The longest pause after these keys could not be read."),
                    ofType(
                            "sasl.oauthbearer.expected.audience",
                            ConfigDef.Type.LIST,
                            "",
                            "Whom tokens must be meant for, one of these."),
                    unset(
                            "sasl.oauthbearer.expected.issuer",
                            ConfigDef.Type.STRING,
                            "Who must have issued a token."),
                    ofBoolean(
                            "sasl.oauthbearer.allow.unverified.audience",
                            false,
                            "Whether tokens for anybody are taken, if"
                                    + " sasl.oauthbearer.expected.audience names nobody."),
                    ofBoolean(
                            "sasl.oauthbearer.allow.unverified.issuer",
                            false,
                            "Whether tokens of any issuer are taken, if"
                                    + " sasl.oauthbearer.expected.issuer names none."),
                    ofInt(
                            "sasl.oauthbearer.clock.skew.seconds",
                            30,
                            "How far the clock of the issuer may be off."),
                    ofType(
                            "sasl.oauthbearer.scope.claim.name",
                            ConfigDef.Type.STRING,
                            "scope",
                            "Where a token says what it is good for."),
                    ofType(
                            "sasl.oauthbearer.sub.claim.name",
                            ConfigDef.Type.STRING,
                            "sub",
                            "Where a token says whose it is."),
                    unset(
                                    "sasl.kerberos.service.name",
                                    ConfigDef.Type.STRING,
                                    "What clients call this service: the first part of the node's own"
                                            + " principal, kafka if not set. A node whose principal"
                                            + " differs says so at its start.")
                            .perBroker(),
                    ofType(
                                    "sasl.kerberos.principal.to.local.rules",
                                    ConfigDef.Type.LIST,
                                    "DEFAULT",
                                    "How a user's name is made of a Kerberos principal: rules such as"
                                            + " RULE:[1:$1@$0](.*@OTHER)s/@.*//, the first that fits;"
                                            + " DEFAULT takes the first part where the realm is the"
                                            + " node's.")
                            .perBroker(),
                    ofType(
                                    "sasl.mechanism.inter.broker.protocol",
                                    ConfigDef.Type.STRING,
                                    "GSSAPI",
                                    "Accepted, without effect: nodes talk on cluster.listen.")
                            .perBroker(),
                    ofType(
                            "sasl.mechanism.controller.protocol",
                            ConfigDef.Type.STRING,
                            "GSSAPI",
                            "Accepted, without effect: the metadata quorum is built in."));

    /// Kafka reads these only as `listener.name.NAME.MECHANISM.KEY`.
    ///
    /// All settings that name a class are read-only, so a client cannot make the broker load one.
    static final List<Setting> PER_MECHANISM_ONLY =
            List.of(
                    unset(
                            "sasl.server.callback.handler.class",
                            ConfigDef.Type.CLASS,
                            "The AuthenticateCallbackHandler plug-in that verifies credentials."),
                    unset(
                            "sasl.login.class",
                            ConfigDef.Type.CLASS,
                            "The Login plug-in for GSSAPI or a custom mechanism."),
                    unset(
                            "sasl.login.callback.handler.class",
                            ConfigDef.Type.CLASS,
                            "The callback handler of the login for GSSAPI or a custom mechanism."));

    private SaslSettings() {}
}
