package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.app.directory.NodeRecovery;
import io.moldau.broker.app.exit.StartupException;
import io.moldau.cli.CommandResult;
import io.moldau.env.TestCertificateAuthority;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes that start or join with less protection for clients than they or their cluster had.
class MissingProtectionTest {
    private static final String SASL = "listeners=SASL_PLAINTEXT://127.0.0.1:0";
    private static final String BOTH = SASL + ",PLAINTEXT://127.0.0.1:0";
    private static final String ACLS =
            " authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";
    private static final String ALLOW = " allow.everyone.if.no.acl.found=true";
    private static final String SECRET = " cluster.secret=0123456789abcdef0123456789abcdef";
    private static final String REMOVE = " client.protection.remove=";

    @TempDir Path data;
    private final InProcessNodes nodes = new InProcessNodes();

    @AfterEach
    void stopNodes() {
        nodes.close();
    }

    /// @param pairs separated by spaces
    private Map<String, String> settings(String directory, String pairs) {
        var settings = new HashMap<String, String>();
        settings.put("log.dirs", data.resolve(directory).toString());
        settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-512");
        for (var pair : pairs.strip().split(" +", -1)) {
            if (!pair.isEmpty()) {
                var parts = pair.split("=", 2);
                settings.put(parts[0], parts[1]);
            }
        }
        return settings;
    }

    private void restart(String pairs) {
        nodes.stop(1);
        nodes.start(1, settings("alone", pairs));
    }

    private void join(int id, String directory, String pairs) {
        var settings = settings(directory, pairs + SECRET + " node.id=" + id);
        settings.putAll(nodes.joinSettings(id, 1));
        nodes.start(id, settings);
    }

    private List<String> removalWarnings(String pairs) {
        return CapturedLog.linesWith("starting without the protection", () -> restart(pairs));
    }

    private void assertNeedsRemoval(Runnable start, String names) {
        assertThatThrownBy(start::run)
                .isInstanceOf(StartupException.class)
                .hasMessageContaining(REMOVE + names + ".");
    }

    @Test
    void securedNodeStartsWithoutItsSettingsOnlyIfTheLossIsNamed() {
        restart(SASL + ACLS);

        assertNeedsRemoval(() -> restart(""), "authentication,authorizer");
        assertNeedsRemoval(
                () -> StartProtectionCheck.runOffline(InProcessNodes.config(settings("alone", ""))),
                "authentication,authorizer");
        assertNeedsRemoval(() -> restart(REMOVE + "authorizer"), "authentication,authorizer");
        assertThat(removalWarnings(REMOVE + "authentication,authorizer"))
                .singleElement()
                .asString()
                .contains("authentication,authorizer");
        assertThat(removalWarnings("")).isEmpty();

        assertThatThrownBy(() -> restart(SASL + REMOVE + "authentication"))
                .hasMessageContaining("client.protection.remove has authentication");
    }

    @Test
    void stepsOfSecuringNeedNothingAndTheirRollbackIsExplicit() {
        restart("");
        restart(BOTH);
        restart(BOTH + ACLS + ALLOW);
        restart(SASL + ACLS);

        var names = "authentication:PLAINTEXT,deny-by-default";
        assertNeedsRemoval(() -> restart(BOTH + ACLS + ALLOW), names);
        restart(BOTH + ACLS + ALLOW + REMOVE + names);

        assertNeedsRemoval(() -> restart(BOTH + REMOVE + names), "authorizer");
    }

    @Test
    void portBetweenNodesIsNotOpenedByAStartThatIsStopped() throws Exception {
        restart(SASL + SECRET);

        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertNeedsRemoval(
                    () -> restart("cluster.listen=127.0.0.1:" + taken.getLocalPort()),
                    "authentication");
        }
    }

    @Test
    void requiredCertificateIsLostNeitherByADeletionNorWithItsFile() throws Exception {
        var keys = new TestCertificateAuthority(data.resolve("ca")).pem("node");
        var trusted = Files.copy(keys, data.resolve("trusted.pem"));
        var tls =
                "listeners=PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0 ssl.keystore.type=PEM ssl.keystore.location="
                        + keys;
        restart(tls);
        var prefix = "listener.name.ssl.ssl.";
        var set = "configs set broker 1 " + prefix;
        run(
                set
                        + "client.auth=required %struststore.type=PEM %<struststore.location=%s"
                                .formatted(prefix, trusted));

        assertThat(command("configs delete broker 1 " + prefix + "client.auth").text())
                .contains("first set " + prefix + "client.auth=none");
        assertNeedsRemoval(
                () -> restart("listeners=PLAINTEXT://127.0.0.1:0"), "authentication,encryption");
        Files.move(trusted, data.resolve("moved"));
        assertThatThrownBy(() -> restart(tls)).hasMessageContaining("Only the dynamic settings");

        Files.move(data.resolve("moved"), trusted);
        restart(tls);
        run(set + "client.auth=none");
        run("configs delete broker 1 " + prefix + "client.auth");
        restart(tls);
    }

    private CommandResult command(String line) {
        return CommandResult.of(line + " -b " + nodes.bootstrap());
    }

    private void run(String line) {
        command(line).assertSuccess();
    }

    @Test
    void recoveryKeepsTheProtection() throws Exception {
        restart(SASL + ACLS);
        nodes.stop(1);

        try (var recovery = NodeRecovery.open(InProcessNodes.config(settings("alone", "")))) {
            recovery.recover(recovery.plan(Set.of(), System.currentTimeMillis()));
        }

        assertNeedsRemoval(() -> restart(ACLS), "authentication");
    }

    @Test
    void nodeWithTheSecretJoinsOnlyWithTheProtectionOfTheCluster() {
        join(1, "first", SASL + ACLS);
        await().atMost(TestNodes.TIMEOUT).until(() -> nodes.areReady(1));

        assertNeedsRemoval(() -> join(2, "second", ""), "authentication,authorizer");
        assertNeedsRemoval(() -> join(2, "second", SASL + ACLS + ALLOW), "deny-by-default");
        assertThat(nodes.node(1).image().nodes()).containsOnlyKeys(1);

        join(2, "second", SASL + ACLS);
        await().atMost(TestNodes.TIMEOUT).until(() -> nodes.areReady(2));
        nodes.stop(2);

        assertNeedsRemoval(() -> join(2, "wiped", SASL), "authorizer");
    }

    /// It would otherwise keep every later upgrade from being finalized.
    @Test
    void refusedNodeCanBeRemovedFromTheQuorum() {
        join(1, "first", ACLS + ALLOW);
        await().atMost(TestNodes.TIMEOUT).until(() -> nodes.areReady(1));
        assertNeedsRemoval(() -> join(2, "second", ""), "authorizer");

        await().atMost(TestNodes.TIMEOUT).untilAsserted(() -> run("nodes remove 2"));

        await().atMost(TestNodes.TIMEOUT)
                .until(() -> command("nodes remove 2").text().contains("There is no node 2"));
    }
}
