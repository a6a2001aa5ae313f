package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofBoolean;
import static io.moldau.broker.config.definition.Setting.ofList;
import static io.moldau.broker.config.definition.Setting.ofString;
import static io.moldau.broker.config.definition.Setting.optionalString;
import static io.moldau.broker.config.definition.Setting.password;
import static io.moldau.broker.config.definition.Setting.withoutDefault;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ValidString;

/// Defines the settings for TLS listeners. The prefix `listener.name.NAME.` overrides a setting for
/// one listener.
public final class TlsSettings {
    public static final Setting KEY_PASSWORD =
            password("ssl.key.password", "The password of the private key, if the key has its own.")
                    .perBroker();

    public static final List<Setting> ALL =
            List.of(
                    optionalString(
                                    "ssl.keystore.location",
                                    "The key store file with this node's certificate and private"
                                            + " key. If the file changes, new connections use it within"
                                            + " a second.")
                            .perBroker(),
                    optionalString(
                                    "ssl.keystore.key.location",
                                    "The PEM file with the private key, if the PEM file of ssl.keystore.location has only the certificates, as with tls.key and tls.crt of a Kubernetes secret. Both are reloaded. Kafka does not have this setting.")
                            .perBroker(),
                    ofString(
                                    "ssl.keystore.type",
                                    "JKS",
                                    "The format of the key store: JKS, PKCS12 or PEM.")
                            .perBroker(),
                    password(
                                    "ssl.keystore.password",
                                    "The password of the key store; not used with PEM.")
                            .perBroker(),
                    KEY_PASSWORD,
                    password(
                                    "ssl.keystore.key",
                                    "The private key as PEM text in PKCS#8, PKCS#1 or SEC1 format,"
                                            + " instead of a key store file. Requires"
                                            + " ssl.keystore.type=PEM.")
                            .perBroker(),
                    password(
                                    "ssl.keystore.certificate.chain",
                                    "The certificate chain for ssl.keystore.key, as PEM text.")
                            .perBroker(),
                    optionalString(
                                    "ssl.truststore.location",
                                    "The trust store file against which client certificates are"
                                            + " verified.")
                            .perBroker(),
                    ofString(
                                    "ssl.truststore.type",
                                    "JKS",
                                    "The format of the trust store: JKS, PKCS12 or PEM.")
                            .perBroker(),
                    password(
                                    "ssl.truststore.password",
                                    "The password of the trust store; not used with PEM.")
                            .perBroker(),
                    password(
                                    "ssl.truststore.certificates",
                                    "The trusted certificates as PEM text, instead of a trust store"
                                            + " file. Requires ssl.truststore.type=PEM.")
                            .perBroker(),
                    ofString(
                                    "ssl.client.auth",
                                    "none",
                                    "Whether clients authenticate with a certificate. On an SSL"
                                            + " listener, ssl.principal.mapping.rules derives the"
                                            + " principal from the certificate. On a SASL_SSL listener,"
                                            + " SASL determines the principal, and this setting applies"
                                            + " only with the listener's prefix.")
                            .withValidator(ValidString.in("required", "requested", "none"))
                            .perBroker(),
                    ofString(
                            "ssl.principal.mapping.rules",
                            "DEFAULT",
                            "The rules that map the distinguished name of a client certificate to a"
                                    + " user name, such as RULE:^CN=(.*?),.*$/$1/L. The first matching"
                                    + " rule applies. DEFAULT takes the whole distinguished name."),
                    ofList(
                                    "ssl.enabled.protocols",
                                    "TLSv1.2,TLSv1.3",
                                    "The TLS versions that clients may use.")
                            .perBroker(),
                    ofList(
                                    "ssl.cipher.suites",
                                    "",
                                    "The cipher suites that clients may use; if empty, the JVM's"
                                            + " defaults.")
                            .perBroker(),
                    ofString(
                                    "ssl.protocol",
                                    "TLSv1.3",
                                    "The protocol name with which the SSLContext is created.")
                            .perBroker(),
                    optionalString(
                                    "ssl.provider",
                                    "The Java security provider for TLS; if not set, the JVM's"
                                            + " default.")
                            .perBroker(),
                    ofString(
                                    "ssl.keymanager.algorithm",
                                    "SunX509",
                                    "The algorithm of the KeyManagerFactory, which selects the"
                                            + " node's key.")
                            .perBroker(),
                    ofString(
                                    "ssl.trustmanager.algorithm",
                                    "PKIX",
                                    "The algorithm of the TrustManagerFactory, which verifies"
                                            + " certificates.")
                            .perBroker(),
                    optionalString(
                                    "ssl.secure.random.implementation",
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
                    optionalString(
                            "security.providers",
                            "SecurityProviderCreator plug-ins, separated by commas. Their providers"
                                    + " are installed ahead of Java's."));

    private TlsSettings() {}
}
