package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofBoolean;
import static io.moldau.broker.config.definition.Setting.ofType;
import static io.moldau.broker.config.definition.Setting.withoutDefault;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ValidString;

/// Defines the settings for TLS listeners. The prefix `listener.name.NAME.` overrides a setting for
/// one listener.
public final class TlsSettings {
    public static final List<Setting> ALL =
            List.of(
                    withoutDefault(
                                    "ssl.keystore.location",
                                    ConfigDef.Type.STRING,
                                    "The key store file with this node's certificate and private"
                                            + " key. If the file changes, new connections use it within"
                                            + " a second.")
                            .perBroker(),
                    ofType(
                                    "ssl.keystore.type",
                                    ConfigDef.Type.STRING,
                                    "JKS",
                                    "The format of the key store: JKS, PKCS12 or PEM.")
                            .perBroker(),
                    withoutDefault(
                                    "ssl.keystore.password",
                                    ConfigDef.Type.PASSWORD,
                                    "The password of the key store; not used with PEM.")
                            .perBroker(),
                    withoutDefault(
                                    "ssl.key.password",
                                    ConfigDef.Type.PASSWORD,
                                    "The password of the private key, if the key has its own.")
                            .perBroker(),
                    withoutDefault(
                                    "ssl.keystore.key",
                                    ConfigDef.Type.PASSWORD,
                                    "The private key as PEM text in PKCS#8, PKCS#1 or SEC1 format,"
                                            + " instead of a key store file. Requires"
                                            + " ssl.keystore.type=PEM.")
                            .perBroker(),
                    withoutDefault(
                                    "ssl.keystore.certificate.chain",
                                    ConfigDef.Type.PASSWORD,
                                    "The certificate chain for ssl.keystore.key, as PEM text.")
                            .perBroker(),
                    withoutDefault(
                                    "ssl.truststore.location",
                                    ConfigDef.Type.STRING,
                                    "The trust store file against which client certificates are"
                                            + " verified.")
                            .perBroker(),
                    ofType(
                                    "ssl.truststore.type",
                                    ConfigDef.Type.STRING,
                                    "JKS",
                                    "The format of the trust store: JKS, PKCS12 or PEM.")
                            .perBroker(),
                    withoutDefault(
                                    "ssl.truststore.password",
                                    ConfigDef.Type.PASSWORD,
                                    "The password of the trust store; not used with PEM.")
                            .perBroker(),
                    withoutDefault(
                                    "ssl.truststore.certificates",
                                    ConfigDef.Type.PASSWORD,
                                    "The trusted certificates as PEM text, instead of a trust store"
                                            + " file. Requires ssl.truststore.type=PEM.")
                            .perBroker(),
                    ofType(
                                    "ssl.client.auth",
                                    ConfigDef.Type.STRING,
                                    "none",
                                    "Whether clients authenticate with a certificate. On an SSL"
                                            + " listener, ssl.principal.mapping.rules derives the"
                                            + " principal from the certificate. On a SASL_SSL listener,"
                                            + " SASL determines the principal, and this setting applies"
                                            + " only with the listener's prefix.")
                            .withValidator(ValidString.in("required", "requested", "none"))
                            .perBroker(),
                    ofType(
                            "ssl.principal.mapping.rules",
                            ConfigDef.Type.STRING,
                            "DEFAULT",
                            "The rules that map the distinguished name of a client certificate to a"
                                    + " user name, such as RULE:^CN=(.*?),.*$/$1/L. The first matching"
                                    + " rule applies. DEFAULT takes the whole distinguished name."),
                    ofType(
                                    "ssl.enabled.protocols",
                                    ConfigDef.Type.LIST,
                                    "TLSv1.2,TLSv1.3",
                                    "The TLS versions that clients may use.")
                            .perBroker(),
                    ofType(
                                    "ssl.cipher.suites",
                                    ConfigDef.Type.LIST,
                                    "",
                                    "The cipher suites that clients may use; if empty, the JVM's"
                                            + " defaults.")
                            .perBroker(),
                    ofType(
                                    "ssl.protocol",
                                    ConfigDef.Type.STRING,
                                    "TLSv1.3",
                                    "The protocol name with which the SSLContext is created.")
                            .perBroker(),
                    withoutDefault(
                                    "ssl.provider",
                                    ConfigDef.Type.STRING,
                                    "The Java security provider for TLS; if not set, the JVM's"
                                            + " default.")
                            .perBroker(),
                    ofType(
                                    "ssl.keymanager.algorithm",
                                    ConfigDef.Type.STRING,
                                    "SunX509",
                                    "The algorithm of the KeyManagerFactory, which selects the"
                                            + " node's key.")
                            .perBroker(),
                    ofType(
                                    "ssl.trustmanager.algorithm",
                                    ConfigDef.Type.STRING,
                                    "PKIX",
                                    "The algorithm of the TrustManagerFactory, which verifies"
                                            + " certificates.")
                            .perBroker(),
                    withoutDefault(
                                    "ssl.secure.random.implementation",
                                    ConfigDef.Type.STRING,
                                    "The SecureRandom algorithm for TLS; if not set, the JVM's"
                                            + " default.")
                            .perBroker(),
                    ofBoolean(
                            "ssl.allow.dn.changes",
                            false,
                            "Whether a dynamic change may install a certificate with a different"
                                    + " distinguished name. A replaced key store file may do so unless"
                                    + " this is explicitly false."),
                    ofBoolean(
                            "ssl.allow.san.changes",
                            false,
                            "Whether a dynamic change may install a certificate that lacks one of"
                                    + " the current subject alternative names. A replaced key store"
                                    + " file may do so unless this is explicitly false."),
                    withoutDefault(
                            "ssl.engine.factory.class",
                            ConfigDef.Type.CLASS,
                            "The SslEngineFactory plug-in that creates the TLS engines of"
                                    + " listeners."),
                    withoutDefault(
                            "security.providers",
                            ConfigDef.Type.STRING,
                            "SecurityProviderCreator plug-ins, separated by commas. Their providers"
                                    + " are installed ahead of Java's."));

    private TlsSettings() {}
}
