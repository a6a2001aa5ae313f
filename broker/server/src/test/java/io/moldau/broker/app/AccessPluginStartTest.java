package io.moldau.broker.app;

import static io.moldau.broker.app.ExamplePlugins.AUTHORIZER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.testing.TestClients;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessPluginStartTest {
    @TempDir static Path directory;
    private static ExamplePlugins plugins;

    @TempDir Path testDirectory;

    @BeforeAll
    static void compile() throws Exception {
        plugins =
                ExamplePlugins.compile(
                        directory,
                        Map.of(
                                "ClusterMetadataAuthorizer.java",
                                "package org.apache.kafka.metadata.authorizer; public interface"
                                        + " ClusterMetadataAuthorizer {}",
                                "Derived.java",
                                "package example; public class Derived extends ExampleAuthorizer"
                                        + " implements"
                                        + " org.apache.kafka.metadata.authorizer.ClusterMetadataAuthorizer"
                                        + " {}",
                                "Absent.java",
                                "package org.apache.kafka.metadata.authorizer; public interface Absent {}",
                                "Unloadable.java",
                                "package example; public class Unloadable extends ExampleAuthorizer"
                                        + " implements org.apache.kafka.metadata.authorizer.Absent {}"));
    }

    private BrokerNode start(Map<String, String> settings) {
        return InProcessNodes.startNode(plugins.settings(testDirectory.resolve("data"), settings));
    }

    @ParameterizedTest
    @CsvSource({
        "authorizer.class.name, com.example.Missing, was not found",
        "authorizer.class.name, example.ExampleTopicPolicy, does not implement",
        "authorizer.class.name, example.Derived, would run without ACLs",
        "create.topic.policy.class.name, com.example.Missing, was not found",
        "alter.config.policy.class.name, example.ExampleTopicPolicy, does not implement"
    })
    void anUnusableClassStopsTheStartBeforeAnythingIsWritten(
            String setting, String className, String cause) {
        assertThatThrownBy(() -> start(Map.of(setting, className)))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContainingAll(setting, className, cause);

        assertThat(testDirectory).isEmptyDirectory();
    }

    /// The executable lacks Kafka's authorizer package. The class path of this test has it, so the
    /// plug-in implements an interface that the package does not contain.
    @Test
    void aMetadataAuthorizerIsRecognizedWithoutKafkasServerJars() throws Exception {
        var example = Files.createDirectories(testDirectory.resolve("classes/example"));
        for (var name : List.of("Unloadable.class", "ExampleAuthorizer.class")) {
            Files.copy(plugins.classes().resolve("example").resolve(name), example.resolve(name));
        }
        var settings =
                new ExamplePlugins(example.getParent())
                        .settings(
                                testDirectory.resolve("data"),
                                Map.of("authorizer.class.name", "example.Unloadable"));
        var config = InProcessNodes.config(settings);

        assertThatThrownBy(() -> AccessSettingsValidator.validate(config))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("would run without ACLs");
    }

    @ParameterizedTest
    @CsvSource({
        "example.ExampleAuthorizer, early.start.listeners, OTHER, OTHER",
        "example.ExampleAuthorizer, example.mode, misconfigured, example.url is missing",
        "example.ExampleAuthorizer, example.mode, unavailable, no backend",
        "kafka.security.authorizer.AclAuthorizer, super.users, User:a;root, write User:root"
    })
    void anAuthorizerThatCannotStartStopsTheNode(
            String className, String key, String value, String cause) {
        assertThatThrownBy(() -> start(Map.of("authorizer.class.name", className, key, value)))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void onlyEarlyListenersServeUntilTheAuthorizerIsReady() throws Exception {
        var events = plugins.events(AUTHORIZER);
        events.clear();
        var settings =
                Map.of(
                        "authorizer.class.name", AUTHORIZER,
                        "example.mode", "loading",
                        "listeners", "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
                        "early.start.listeners", "plaintext");
        var starting =
                CompletableFuture.supplyAsync(() -> start(settings), Thread::startVirtualThread);
        CompletableFuture<Void> loaded = plugins.field(AUTHORIZER, "LOADED");
        try {
            assertThat(events.poll(60, TimeUnit.SECONDS)).isEqualTo("configure node 1");
            int earlyPort = portIn(events.take());
            int latePort = portIn(events.take());
            try (var early = TestClients.of("127.0.0.1:" + earlyPort).admin();
                    var late = Admin.create(ExamplePlugins.client(latePort, "root"))) {
                assertThat(early.describeCluster().nodes().get()).hasSize(1);
                assertThatThrownBy(() ->
                                late.describeCluster(new DescribeClusterOptions().timeoutMs(500))
                                        .nodes()
                                        .get())
                        .hasCauseInstanceOf(TimeoutException.class);
                assertThat(starting).isNotDone();

                loaded.complete(null);

                assertThat(late.describeCluster().nodes().get()).hasSize(1);
            }
        } finally {
            loaded.complete(null);
            starting.get().close();
        }
    }

    private static int portIn(String event) {
        return Integer.parseInt(event.substring(event.lastIndexOf(' ') + 1));
    }
}
