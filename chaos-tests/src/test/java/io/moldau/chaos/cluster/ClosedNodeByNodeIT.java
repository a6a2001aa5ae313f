package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.load.DeliveryChecker;
import io.moldau.chaos.load.Positions;
import io.moldau.chaos.load.Producers;
import io.moldau.chaos.load.Records;
import io.moldau.chaos.load.SteadyGroup;
import io.moldau.chaos.released.ReleasedVersion;
import io.moldau.chaos.released.ReleasedVersion.Release;
import io.moldau.chaos.released.ReleasedVersion.Version;
import io.moldau.chaos.run.Authority;
import io.moldau.chaos.run.LatinDigits;
import io.moldau.chaos.run.Topics;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Upgrades an unsecured cluster of the released version under load, then enables encryption,
/// authentication and ACLs with rolling restarts, following `docs/security.md`.
@Timeout(300)
@ExtendWith(LatinDigits.class)
class ClosedNodeByNodeIT {
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 3;
    private static final String GROUP = "readers";
    private static final String OPEN = "PLAINTEXT";
    private static final List<String> CLOSED = List.of("SASL_SSL");
    private static final List<String> BOTH = List.of(OPEN, "SASL_SSL");

    @TempDir Path folder;
    private Authority authority;

    private static Map<String, String> with(Map<String, String> settings, String... more) {
        var all = new HashMap<>(settings);
        for (int i = 0; i < more.length; i += 2) {
            all.put(more[i], more[i + 1]);
        }
        return all;
    }

    private Map<String, String> encrypted() throws Exception {
        authority = new Authority(folder.resolve("certificates"));
        var file = Files.writeString(folder.resolve("node.pem"), authority.issue());
        return Map.of(
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.location",
                file.toString(),
                "sasl.enabled.mechanisms",
                "SCRAM-SHA-512");
    }

    @Test
    void noRecordFailsOnTheWayFromAnOpenClusterToAClosedOne() throws Exception {
        // given
        var encrypted = encrypted();
        var guarded =
                with(
                        encrypted,
                        "authorizer.class.name",
                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users",
                        "User:admin");
        var shop = authority.login("shop", "shops-own");
        var admin = authority.login("admin", "admins-own");
        var version = ReleasedVersion.beside("closed", Release.LAST);
        version.runs(Version.RELEASED);
        try (var nodes = new LocalNodes(folder)) {
            nodes.startReleased(version.executable(), OPEN);
            var open = nodes.bootstrap(OPEN);
            var closed = nodes.bootstrap("SASL_SSL");
            Topics.create(
                    open,
                    new NewTopic(TOPIC, PARTITIONS, (short) LocalNodes.COUNT)
                            .configs(Map.of("min.insync.replicas", "2")));
            var first = new Clients(open, "open", Map.of());
            var second = new Clients(closed, "shop", shop);
            try (first;
                    second) {
                first.start();

                // when
                try (var view = new ClusterView(open)) {
                    nodes.restart(BOTH, encrypted, () -> settle(view, first));
                    view.finishUpgrade();
                    addUsers(view.admin());
                    second.start();
                }
                first.close();
                try (var view = new ClusterView(closed, admin)) {
                    nodes.restart(
                            BOTH,
                            with(guarded, "allow.everyone.if.no.acl.found", "true"),
                            () -> settle(view, second));
                    allow(view.admin(), ResourceType.TOPIC, TOPIC);
                    allow(view.admin(), ResourceType.GROUP, GROUP);
                    nodes.restart(CLOSED, guarded, () -> settle(view, second));
                }
            }

            // then
            try (var asked = new ClusterView(closed, admin)) {
                var history = new ArrayList<>(first.producers.history());
                history.addAll(second.producers.history());
                history.addAll(second.group.promises());
                history.addAll(Positions.of(asked.admin(), GROUP, TOPIC, PARTITIONS));
                history.addAll(Records.readBack(closed, TOPIC, PARTITIONS, admin));
                assertThat(DeliveryChecker.check(history)).isEmpty();
            }
            assertThat(Stream.of(first, second).flatMap(Clients::failures)).isEmpty();
        }
    }

    private static void settle(ClusterView view, Clients clients) {
        view.awaitFullIsr(TOPIC);
        clients.awaitProgress();
    }

    private static void addUsers(Admin admin) throws Exception {
        var kind = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
        admin.alterUserScramCredentials(
                        List.of(
                                new UserScramCredentialUpsertion("admin", kind, "admins-own"),
                                new UserScramCredentialUpsertion("shop", kind, "shops-own")))
                .all()
                .get();
    }

    private static void allow(Admin admin, ResourceType type, String name) throws Exception {
        var rule =
                new AclBinding(
                        new ResourcePattern(type, name, PatternType.LITERAL),
                        new AccessControlEntry(
                                "User:shop", "*", AclOperation.ALL, AclPermissionType.ALLOW));
        admin.createAcls(List.of(rule)).all().get();
    }

    /// A producer and a group member that connect through one listener.
    private static final class Clients implements AutoCloseable {
        private final String address;
        private final Map<String, Object> login;
        private final Producers producers;
        private SteadyGroup group;

        private Clients(String address, String name, Map<String, Object> login) {
            this.address = address;
            this.login = login;
            var settings = new HashMap<>(login);
            settings.put("client.id", name);
            producers = new Producers(address, TOPIC, PARTITIONS, settings);
        }

        private void start() {
            producers.start(1);
            group = new SteadyGroup(address, GROUP, TOPIC, 1, login);
        }

        private void awaitProgress() {
            long now = System.nanoTime();
            long commits = group.commitCount();
            await("progress on every partition")
                    .atMost(Duration.ofMinutes(1))
                    .until(() ->
                            producers.allAcknowledgedSince(now) && group.commitCount() > commits);
        }

        private Stream<String> failures() {
            return Stream.concat(producers.failures().stream(), group.failures().stream());
        }

        @Override
        public void close() {
            producers.close();
            if (group != null) {
                group.close();
            }
        }
    }
}
