package io.moldau.chaos.harness;

import io.moldau.chaos.fuzz.SelfSignedCertificate;
import io.moldau.chaos.run.ClusterControl;
import io.moldau.chaos.workload.AvailabilityProbe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// The certificate, users and ACLs of a run with `--secure`, generated for that run.
///
/// The workload authenticates as a user with ACLs for its own resources. Faults are injected by a
/// super user.
final class RunSecurity {
    private static final String OPERATOR = "chaos-operator";
    private static final String CLIENT = "chaos-client";
    private static final String MECHANISM = "SCRAM-SHA-512";
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration RETRY_BACKOFF = Duration.ofMillis(200);

    private final Path pem;
    private final Map<String, String> passwords = Map.of(OPERATOR, secret(), CLIENT, secret());

    RunSecurity(Path directory) throws IOException {
        pem =
                Files.writeString(
                        Files.createDirectories(directory).resolve("node.pem"),
                        SelfSignedCertificate.pem());
    }

    private static String secret() {
        return UUID.randomUUID().toString();
    }

    /// Returns the options of a node that gets its users from a backup.
    List<String> restoredNodeArguments() {
        var arguments = new ArrayList<String>();
        List.of(
                        "ssl.keystore.type=PEM",
                        "ssl.keystore.location=" + pem,
                        "sasl.enabled.mechanisms=" + MECHANISM,
                        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users=User:" + OPERATOR,
                        "cluster.secret=" + secret())
                .forEach(setting -> arguments.addAll(List.of("--override", setting)));
        return arguments;
    }

    /// Returns the options of `moldau start`, which are the same for every node.
    List<String> nodeArguments() {
        var arguments = new ArrayList<>(restoredNodeArguments());
        passwords.forEach((user, password) ->
                arguments.addAll(
                        List.of(
                                "--add-scram",
                                "%s=[name=%s,password=%s]".formatted(MECHANISM, user, password))));
        return arguments;
    }

    Map<String, String> operatorSettings() {
        return settings(OPERATOR);
    }

    Map<String, String> clientSettings() {
        return settings(CLIENT);
    }

    /// The clients trust exactly the generated certificate, which names no host.
    private Map<String, String> settings(String user) {
        return Map.of(
                "security.protocol",
                "SASL_SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                pem.toString(),
                "ssl.endpoint.identification.algorithm",
                "",
                "sasl.mechanism",
                MECHANISM,
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(user, passwords.get(user)));
    }

    /// Creates the ACLs of the workload and waits until every node has them and both users.
    ///
    /// @throws IllegalStateException if that does not happen in time
    void grant(ClusterControl nodes) throws InterruptedException {
        var brokers =
                nodes.ids().stream()
                        .map(id -> new ConfigResource(ConfigResource.Type.BROKER, id.toString()))
                        .toList();
        long deadlineNanos = System.nanoTime() + READY_TIMEOUT.toNanos();
        while (true) {
            try (var operator = admin(nodes, OPERATOR);
                    var client = admin(nodes, CLIENT)) {
                operator.createAcls(workloadAcls()).all().get();
                // This ACL is created last and each node checks it locally, so a node that has it
                // also has the others.
                var last =
                        allow(ResourceType.CLUSTER, "kafka-cluster", AclOperation.DESCRIBE_CONFIGS);
                operator.createAcls(List.of(last)).all().get();
                client.describeConfigs(brokers).all().get();
                return;
            } catch (ExecutionException e) {
                if (System.nanoTime() - deadlineNanos > 0) {
                    throw new IllegalStateException("cannot create the ACLs: " + e.getCause(), e);
                }
                Thread.sleep(RETRY_BACKOFF);
            }
        }
    }

    private Admin admin(ClusterControl nodes, String user) {
        var settings = new HashMap<String, Object>(settings(user));
        settings.put("bootstrap.servers", nodes.bootstrap());
        return Admin.create(settings);
    }

    private static List<AclBinding> workloadAcls() {
        return List.of(
                allow(ResourceType.TOPIC, "chaos-", AclOperation.CREATE),
                allow(ResourceType.TOPIC, "chaos-", AclOperation.READ),
                allow(ResourceType.TOPIC, "chaos-", AclOperation.WRITE),
                allow(ResourceType.TOPIC, AvailabilityProbe.TOPIC, AclOperation.ALL),
                allow(ResourceType.TOPIC, "meta-", AclOperation.ALL),
                allow(ResourceType.TOPIC, "dlq.chaos", AclOperation.CREATE),
                allow(ResourceType.TOPIC, "dlq.chaos", AclOperation.READ),
                allow(ResourceType.GROUP, "chaos-", AclOperation.READ),
                allow(ResourceType.GROUP, "chaos-share-", AclOperation.ALTER_CONFIGS),
                allow(ResourceType.TRANSACTIONAL_ID, "transactor-", AclOperation.WRITE));
    }

    private static AclBinding allow(ResourceType type, String name, AclOperation operation) {
        var pattern = type == ResourceType.CLUSTER ? PatternType.LITERAL : PatternType.PREFIXED;
        return new AclBinding(
                new ResourcePattern(type, name, pattern),
                new AccessControlEntry("User:" + CLIENT, "*", operation, AclPermissionType.ALLOW));
    }
}
