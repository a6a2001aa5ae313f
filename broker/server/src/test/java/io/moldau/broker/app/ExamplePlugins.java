package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.setting.Plugins;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import javax.tools.ToolProvider;
import org.apache.kafka.server.authorizer.Authorizer;

/// An authorizer and two policies, compiled against `kafka-clients` alone into a directory that is
/// not on the class path.
record ExamplePlugins(Path classes) {
    static final String AUTHORIZER = "example.ExampleAuthorizer";
    static final String TOPIC_POLICY = "example.ExampleTopicPolicy";
    static final String CONFIG_POLICY = "example.ExampleConfigPolicy";

    /// @param others additional sources by file name
    static ExamplePlugins compile(Path directory, Map<String, String> others) throws Exception {
        var classes = Files.createDirectories(directory.resolve("classes"));
        var clients =
                Path.of(
                        Authorizer.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toURI());
        var arguments =
                new ArrayList<>(
                        List.of("-proc:none", "-cp", clients.toString(), "-d", classes.toString()));
        var sources = new HashMap<>(others);
        for (var name : List.of("ExampleAuthorizer", "ExampleTopicPolicy", "ExampleConfigPolicy")) {
            try (var source =
                    ExamplePlugins.class.getResourceAsStream("plugins/" + name + ".java.txt")) {
                sources.put(
                        name + ".java", new String(source.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        for (var source : sources.entrySet()) {
            arguments.add(
                    Files.writeString(directory.resolve(source.getKey()), source.getValue())
                            .toString());
        }
        assertThat(
                        ToolProvider.getSystemJavaCompiler()
                                .run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        return new ExamplePlugins(classes);
    }

    /// Returns the settings of a node with a SASL listener for the users root, alice and bob.
    Map<String, String> settings(Path data, Map<String, String> overrides) {
        var settings = new HashMap<String, String>();
        settings.put("plugin.path", classes.toString());
        settings.put("listeners", "SASL_PLAINTEXT://127.0.0.1:0");
        settings.put("sasl.enabled.mechanisms", "PLAIN");
        settings.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
        settings.put(
                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required"
                        + " user_root=\"pw\" user_alice=\"pw\" user_bob=\"pw\";");
        settings.put("log.dir", data.toString());
        settings.put("offsets.topic.num.partitions", "1");
        settings.put("transaction.state.log.num.partitions", "1");
        settings.put("group.initial.rebalance.delay.ms", "0");
        settings.putAll(overrides);
        return settings;
    }

    static Map<String, Object> client(int port, String user) {
        return new HashMap<>(
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + port,
                        "security.protocol",
                        "SASL_PLAINTEXT",
                        "sasl.mechanism",
                        "PLAIN",
                        "sasl.jaas.config",
                        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"pw\";"
                                .formatted(user)));
    }

    /// Returns the events that a plug-in has recorded.
    BlockingQueue<String> events(String className) throws Exception {
        return field(className, "EVENTS");
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    <T> T field(String className, String name) throws Exception {
        var loader = Plugins.of(List.of(classes.toString())).loader();
        return (T) Class.forName(className, true, loader).getField(name).get(null);
    }
}
