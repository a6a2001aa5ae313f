package io.moldau.cli.link;

import io.moldau.env.TestCertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/// Two nodes with authorizers, whose link logs in with SCRAM over TLS and is no super user. The
/// test administers them through a listener without a login.
final class SecuredPair implements AutoCloseable {
    static final String LINK_PASSWORD = "link-secret";

    final LinkNode first;
    final LinkNode second;
    private final Locale locale = Locale.getDefault();
    private final Path directory;
    private final TestCertificateAuthority authority;

    /// @param secondSettings additional settings of the second node, as `key=value`
    SecuredPair(Path directory, String... secondSettings) throws Exception {
        // Kafka's client formats the numbers of SCRAM with the locale's digits.
        Locale.setDefault(Locale.ROOT);
        this.directory = directory;
        authority = new TestCertificateAuthority(directory.resolve("certificates"));
        first = start("first");
        second = start("second", secondSettings);
        addLinkUser(first, "link");
        addLinkUser(second, "link");
    }

    private LinkNode start(String name, String... overrides) throws Exception {
        var settings =
                new ArrayList<>(
                        List.of(
                                "listeners=PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:0",
                                "sasl.enabled.mechanisms=SCRAM-SHA-256",
                                "ssl.keystore.type=PEM",
                                "ssl.keystore.location=" + authority.pem(name),
                                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                                "super.users=User:ANONYMOUS",
                                "audit.log.file=" + auditLog(name)));
        settings.addAll(List.of(overrides));
        return new LinkNode(directory.resolve(name), settings.toArray(String[]::new));
    }

    Path auditLog(String node) {
        return directory.resolve(node + ".audit");
    }

    static void addLinkUser(LinkNode node, String user) throws Exception {
        setPassword(node, user, LINK_PASSWORD);
        for (var operation : List.of("ClusterAction", "Alter")) {
            node.run(
                    "acls allow --principal %s --operation %s --cluster"
                            .formatted(user, operation));
        }
        node.run("acls allow --principal %s --operation Read --topic *".formatted(user));
        node.run("acls allow --principal %s --operation DescribeConfigs --topic *".formatted(user));
        node.run("acls allow --principal %s --operation Describe --group *".formatted(user));
    }

    static void setPassword(LinkNode node, String user, String password) throws Exception {
        var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
        node.admin()
                .alterUserScramCredentials(
                        List.of(new UserScramCredentialUpsertion(user, credential, password)))
                .all()
                .get();
    }

    private Map<String, String> login(String user, String password) {
        return Map.of(
                "security.protocol",
                "SASL_SSL",
                "sasl.mechanism",
                "SCRAM-SHA-256",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(user, password),
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                authority.trusted().toString());
    }

    Path loginFile(String user, String password) throws IOException {
        var lines = login(user, password).entrySet().stream().map(Object::toString).toList();
        return Files.write(directory.resolve(user + ".properties"), lines);
    }

    /// Returns the command that makes the second node the standby of the first.
    String create(String linkPassword) throws IOException {
        return "link create dr --standby --from %s --source-config %s --standby-address %s"
                .formatted(first.address(1), loginFile("link", linkPassword), second.address(1));
    }

    /// Creates the pair and waits for the first copy.
    String create() throws IOException {
        var output = second.run(create(LINK_PASSWORD));
        second.run("link status dr --wait");
        return output;
    }

    KafkaConsumer<String, String> consumer(LinkNode node, String user, String password) {
        var settings = new HashMap<>(login(user, password));
        settings.put("bootstrap.servers", node.address(1));
        return node.consumer(settings);
    }

    boolean acceptsLogin(LinkNode node, String user, String password) {
        try (var consumer = consumer(node, user, password)) {
            consumer.listTopics();
            return true;
        } catch (SaslAuthenticationException _) {
            return false;
        }
    }

    /// The topic must have a record.
    boolean allowsRead(LinkNode node, String user, String password, String topic) {
        try (var consumer = consumer(node, user, password)) {
            var partitions = List.of(new TopicPartition(topic, 0));
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            return !consumer.poll(Duration.ofSeconds(30)).isEmpty();
        } catch (TopicAuthorizationException _) {
            return false;
        }
    }

    @Override
    public void close() {
        second.close();
        first.close();
        Locale.setDefault(locale);
    }
}
