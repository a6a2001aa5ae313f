package io.moldau.broker.config;

import static io.moldau.broker.config.Setting.ofBoolean;
import static io.moldau.broker.config.Setting.ofType;
import static io.moldau.broker.config.Setting.unset;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ValidString;

/// Certificates and keys of the listeners that speak TLS. `listener.name.NAME.` before one of these
/// sets it for that listener alone.
final class TlsSettings {
    static final List<Setting> ALL =
            List.of(
                    unset(
                                    "ssl.keystore.location",
                                    ConfigDef.Type.STRING,
                                    "The file with this node's certificate and its key. A file that changes"
                                            + " is taken for new connections within a second.")
                            .perBroker(),
                    ofType(
                                    "ssl.keystore.type",
                                    ConfigDef.Type.STRING,
                                    "JKS",
                                    "What kind of file the key store is: JKS, PKCS12 or PEM.")
                            .perBroker(),
                    unset(
                                    "ssl.keystore.password",
                                    ConfigDef.Type.PASSWORD,
                                    "The password of the key store; a PEM file has none.")
                            .perBroker(),
                    unset(
                                    "ssl.key.password",
                                    ConfigDef.Type.PASSWORD,
                                    "The password of the private key, if it has one of its own.")
                            .perBroker(),
                    unset(
                                    "ssl.keystore.key",
                                    ConfigDef.Type.PASSWORD,
                                    "The private key itself instead of a file, as PEM in PKCS#8,"
                                            + " PKCS#1 or SEC1; ssl.keystore.type=PEM.")
                            .perBroker(),
                    unset(
                                    "ssl.keystore.certificate.chain",
                                    ConfigDef.Type.PASSWORD,
                                    "The certificates that belong to ssl.keystore.key, as PEM.")
                            .perBroker(),
                    unset(
                                    "ssl.truststore.location",
                                    ConfigDef.Type.STRING,
                                    "The file with the certificates that clients' own must come from.")
                            .perBroker(),
                    ofType(
                                    "ssl.truststore.type",
                                    ConfigDef.Type.STRING,
                                    "JKS",
                                    "What kind of file the trust store is: JKS, PKCS12 or PEM.")
                            .perBroker(),
                    unset(
                                    "ssl.truststore.password",
                                    ConfigDef.Type.PASSWORD,
                                    "The password of the trust store; a PEM file has none.")
                            .perBroker(),
                    unset(
                                    "ssl.truststore.certificates",
                                    ConfigDef.Type.PASSWORD,
                                    "The trusted certificates themselves instead of a file, as PEM;"
                                            + " ssl.truststore.type=PEM.")
                            .perBroker(),
                    ofType(
                                    "ssl.client.auth",
                                    ConfigDef.Type.STRING,
                                    "none",
                                    "Whether clients show a certificate too. Its name, by"
                                            + " ssl.principal.mapping.rules, is then who they are,"
                                            + " unless the listener asks for SASL.")
                            .allowing(ValidString.in("required", "requested", "none"))
                            .perBroker(),
                    ofType(
                            "ssl.principal.mapping.rules",
                            ConfigDef.Type.STRING,
                            "DEFAULT",
                            "How a user's name is made of a certificate's: rules such as"
                                    + " RULE:^CN=(.*?),.*$/$1/L, the first that fits; DEFAULT takes"
                                    + " the whole name."),
                    ofType(
                                    "ssl.enabled.protocols",
                                    ConfigDef.Type.LIST,
                                    "TLSv1.2,TLSv1.3",
                                    "The versions of TLS that clients may speak.")
                            .perBroker(),
                    ofType(
                                    "ssl.cipher.suites",
                                    ConfigDef.Type.LIST,
                                    "",
                                    "The cipher suites that clients may choose from; empty for Java's.")
                            .perBroker(),
                    ofType(
                                    "ssl.protocol",
                                    ConfigDef.Type.STRING,
                                    "TLSv1.3",
                                    "The name of the protocol that Java is asked for.")
                            .perBroker(),
                    unset(
                                    "ssl.provider",
                                    ConfigDef.Type.STRING,
                                    "The security provider that speaks TLS, if not Java's first.")
                            .perBroker(),
                    ofType(
                                    "ssl.keymanager.algorithm",
                                    ConfigDef.Type.STRING,
                                    "SunX509",
                                    "How Java chooses a key.")
                            .perBroker(),
                    ofType(
                                    "ssl.trustmanager.algorithm",
                                    ConfigDef.Type.STRING,
                                    "PKIX",
                                    "How Java checks a certificate.")
                            .perBroker(),
                    unset(
                                    "ssl.secure.random.implementation",
                                    ConfigDef.Type.STRING,
                                    "The source of random numbers, if not Java's own.")
                            .perBroker(),
                    ofBoolean(
                            "ssl.allow.dn.changes",
                            false,
                            "Whether a dynamic change may install a certificate with another"
                                    + " distinguished name. A replaced file may, unless this is"
                                    + " explicitly false."),
                    ofBoolean(
                            "ssl.allow.san.changes",
                            false,
                            "Whether a dynamic change may install a certificate that lacks one of the"
                                    + " current subject alternative names. A replaced file may, unless"
                                    + " this is explicitly false."),
                    unset(
                            "ssl.engine.factory.class",
                            ConfigDef.Type.CLASS,
                            "The SslEngineFactory plug-in that creates the TLS engines of listeners."),
                    unset(
                            "security.providers",
                            ConfigDef.Type.STRING,
                            "SecurityProviderCreator plug-ins, separated by commas. Their providers"
                                    + " are installed ahead of Java's."));

    private TlsSettings() {}
}
