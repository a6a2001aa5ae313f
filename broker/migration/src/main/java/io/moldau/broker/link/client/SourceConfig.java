package io.moldau.broker.link.client;

import com.google.re2j.Pattern;
import io.moldau.broker.client.ClusterClient;
import io.moldau.broker.text.ClientRegex;
import io.moldau.env.UrlSecrets;
import io.moldau.proto.link.LinkSettings;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;

/// Creates the clients for a link's source, and describes their failures without credentials.
public final class SourceConfig {
    private static final Set<String> CONNECTION_SETTINGS =
            Set.of(
                    "security.protocol",
                    "client.id",
                    "client.dns.lookup",
                    "request.timeout.ms",
                    "default.api.timeout.ms",
                    "socket.connection.setup.timeout.ms");

    private static final Pattern SECRET_NAME =
            Pattern.compile("password|secret|jaas|keystore\\.key");
    private static final Pattern SEPARATORS = Pattern.compile("[\\s=;\"']+");

    /// The words of a JAAS entry that are not secret.
    private static final Pattern JAAS_SYNTAX =
            Pattern.compile("required|username|password|true|false|.*LoginModule");

    private final String link;
    private final LinkSettings settings;
    private final Pattern topics;

    /// @throws com.google.re2j.PatternSyntaxException if the expression for the topics is invalid
    public SourceConfig(String link, LinkSettings settings) {
        this.link = link;
        this.settings = settings;
        this.topics = ClientRegex.compile(settings.getTopics());
    }

    /// Returns true if a link uses the client setting. Config providers and the locations of stores
    /// would let a client use the node's files, such as its private key.
    public static boolean isSupported(String name) {
        return CONNECTION_SETTINGS.contains(name)
                || (name.startsWith("ssl.") && !name.endsWith(".location"))
                || name.startsWith("sasl.");
    }

    public static boolean isSecret(String name) {
        return SECRET_NAME.matcher(name).find();
    }

    public LinkSettings settings() {
        return settings;
    }

    /// The protocol does not reveal whether the source also has a listener without a login.
    public boolean logsIn() {
        var client = settings.getClientConfigMap();
        var protocol = client.getOrDefault("security.protocol", "").strip();
        return protocol.regionMatches(true, 0, "SASL", 0, 4)
                || (protocol.equalsIgnoreCase("SSL") && client.containsKey("ssl.keystore.key"));
    }

    /// Returns true if the link copies a topic with this name.
    public boolean selects(String topic) {
        return topics.matches(topic);
    }

    /// Returns true unless both IDs are known and differ.
    public static boolean isSameTopic(String recordedId, Uuid currentId) {
        return currentId.equals(Uuid.ZERO_UUID)
                || recordedId.equals(Uuid.ZERO_UUID.toString())
                || recordedId.equals(currentId.toString());
    }

    public ClusterClient newClient() throws IOException {
        return create(() -> new ClusterClient(properties()));
    }

    public Admin newAdmin() throws IOException {
        return create(() -> Admin.create(properties()));
    }

    private <T> T create(Supplier<T> factory) throws IOException {
        try {
            return factory.get();
        } catch (KafkaException | IllegalArgumentException | SecurityException e) {
            // The cause is omitted, because it may quote the credentials.
            throw new IOException(
                    "the client settings cannot be used: " + redact(ClusterClient.rootMessage(e)));
        }
    }

    private Map<String, Object> properties() {
        var properties = new HashMap<String, Object>();
        properties.put("client.id", "moldau-link-" + link);
        properties.put("request.timeout.ms", "15000");
        properties.put("default.api.timeout.ms", "15000");
        properties.put("socket.connection.setup.timeout.ms", "5000");
        properties.put("enable.metrics.push", "false");
        properties.put("metric.reporters", "");
        settings.getClientConfigMap()
                .forEach((name, value) -> {
                    if (isSupported(name)) {
                        properties.put(name, value);
                    }
                });
        properties.put("bootstrap.servers", settings.getBootstrapServers());
        return properties;
    }

    /// Returns the reason for a failure, for a status or a log.
    public String describe(Throwable failure) {
        return failure instanceof IOException && failure.getMessage() != null
                ? UrlSecrets.hide(failure.getMessage())
                : redact(ClusterClient.rootMessage(failure));
    }

    /// Removes every word of a secret setting, because a syntax error may quote any of them.
    private String redact(String message) {
        var redacted = UrlSecrets.hide(message);
        for (var setting : settings.getClientConfigMap().entrySet()) {
            if (isSecret(setting.getKey())) {
                for (var word : SEPARATORS.split(setting.getValue())) {
                    if (!word.isEmpty() && !JAAS_SYNTAX.matches(word)) {
                        redacted = hide(word, redacted);
                    }
                }
            }
        }
        // The JAAS parser splits an unquoted password at other characters too.
        return redacted.contains("JAAS") || redacted.contains("Value not specified for key")
                ? "sasl.jaas.config is missing or invalid; it needs a login module, a flag, quoted values and a final semicolon"
                : redacted;
    }

    private static String hide(String word, String text) {
        return text.replaceAll(
                "(?<!\\w)" + java.util.regex.Pattern.quote(word) + "(?!\\w)", "[hidden]");
    }
}
