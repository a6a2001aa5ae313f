package io.moldau.chaos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.NetworkNamespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Does for a pod template what a kubelet does, with a process instead of the container: it
/// resolves the variables, writes the volumes' files, and runs the probes and the hook.
///
/// The pod has its own network namespace, so addresses and ports are unchanged. It has no file
/// system of its own: the paths of Moldau's volumes get a prefix. The user, the read-only root and
/// the resource limits are not applied.
final class ProcessPod {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\((\\w+)\\)");
    private static final Pattern VOLUME_PATH = Pattern.compile("/(etc|var/lib)/moldau");

    private final ProcessPods cluster;
    private final RenderedChart chart;
    private final JsonNode template;
    private final Map<String, String> fields;
    private final JsonNode spec;
    private final JsonNode container;
    private final NetworkNamespace network;
    private final String address;
    private final Path root;
    private final Map<String, String> environment;
    private final Process process;

    /// Starts the pod.
    ///
    /// @param fields the values of the downward API, by their field paths
    ProcessPod(
            ProcessPods cluster,
            RenderedChart chart,
            JsonNode template,
            NetworkNamespace network,
            Map<String, String> fields,
            Path root)
            throws IOException {
        this.cluster = cluster;
        this.chart = chart;
        this.template = template;
        this.fields = fields;
        this.spec = template.path("spec");
        this.container = spec.at("/containers/0");
        this.network = network;
        this.address = fields.get("status.podIP");
        this.root = Files.createDirectories(root);
        environment = new HashMap<>(cluster.imageEnvironment());
        for (var variable : container.path("env")) {
            valueOf(variable, fields)
                    .ifPresent(value -> environment.put(variable.path("name").asText(), value));
        }
        for (var mount : container.path("volumeMounts")) {
            mount(
                    mount.path("name").asText(),
                    Files.createDirectories(Path.of(root + mount.path("mountPath").asText())));
        }
        var command =
                new ArrayList<>(
                        List.of(
                                "sh",
                                AcceptanceSupport.checkout()
                                        .resolve("deploy/container/entrypoint")
                                        .toString()));
        container.path("args").forEach(argument -> command.add(expand(argument.asText())));
        process = network.start(environment, command, root.resolve("log"));
    }

    private Optional<String> valueOf(JsonNode variable, Map<String, String> fields) {
        if (variable.has("value")) {
            return Optional.of(expand(variable.path("value").asText()));
        }
        if (variable.at("/valueFrom/configMapKeyRef/optional").asBoolean()) {
            return Optional.empty(); // There is no earlier release.
        }
        var secret = variable.at("/valueFrom/secretKeyRef");
        var value =
                secret.isMissingNode()
                        ? fields.get(variable.at("/valueFrom/fieldRef/fieldPath").asText())
                        : cluster.secret(secret.path("name").asText(), false)
                                .get(secret.path("key").asText());
        assertThat(value != null || secret.path("optional").asBoolean())
                .as("%s", variable)
                .isTrue();
        return Optional.ofNullable(value);
    }

    /// As in Kubernetes, a reference to a variable that is not defined earlier stays as it is.
    private String expand(String text) {
        var moved =
                VOLUME_PATH
                        .matcher(text)
                        .replaceAll(Matcher.quoteReplacement(root.toString()) + "$0");
        return REFERENCE
                .matcher(moved)
                .replaceAll(found ->
                        Matcher.quoteReplacement(
                                environment.getOrDefault(found.group(1), found.group())));
    }

    private void mount(String name, Path directory) throws IOException {
        var volume =
                spec.path("volumes")
                        .valueStream()
                        .filter(each -> each.path("name").asText().equals(name))
                        .findFirst();
        if (volume.isEmpty()) {
            Files.createDirectories(directory.resolve("lost+found")); // A volume claim.
        } else if (volume.get().has("projected")) {
            for (var source : volume.get().at("/projected/sources")) {
                writeFiles(source, directory);
            }
        } else {
            writeFiles(volume.get(), directory);
        }
    }

    private void writeFiles(JsonNode source, Path directory) throws IOException {
        var reference = source.has("secret") ? source.path("secret") : source.path("configMap");
        var name = reference.path(reference.has("secretName") ? "secretName" : "name").asText();
        var data = new HashMap<String, String>();
        if (source.has("secret")) {
            data.putAll(cluster.secret(name, reference.path("optional").asBoolean()));
        } else if (source.has("configMap")) {
            chart.find("ConfigMap", name)
                    .path("data")
                    .forEachEntry((key, value) -> data.put(key, value.asText()));
        }
        var files = new HashMap<>(data);
        if (reference.has("items") && !data.isEmpty()) {
            files.clear();
            reference
                    .path("items")
                    .forEach(item ->
                            files.put(
                                    item.path("path").asText(),
                                    data.get(item.path("key").asText())));
        }
        // The kubelet's files are links, so that it can replace all of them at once.
        var versioned = Files.createDirectories(directory.resolve("..data"));
        for (var file : files.entrySet()) {
            Files.writeString(versioned.resolve(file.getKey()), file.getValue());
            Files.createSymbolicLink(
                    directory.resolve(file.getKey()), Path.of("..data", file.getKey()));
        }
    }

    String address() {
        return address;
    }

    String log() throws IOException {
        return Files.readString(root.resolve("log"));
    }

    String hookLog() throws IOException {
        return Files.readString(root.resolve("hook.log"));
    }

    /// Requests a path from outside the pod, at the container port with that name.
    NetworkNamespace.Result get(String portName, String path) throws Exception {
        return get(portName, path, "");
    }

    /// @param login `USER:PASSWORD@`, or empty
    NetworkNamespace.Result get(String portName, String path, String login) throws Exception {
        var port =
                container
                        .path("ports")
                        .valueStream()
                        .filter(each -> each.path("name").asText().equals(portName))
                        .findFirst()
                        .orElseThrow();
        return cluster.run(
                "curl",
                "-sS",
                "--fail-with-body",
                "--insecure", // Like the kubelet.
                "--noproxy",
                "*",
                "%s://%s%s:%s%s"
                        .formatted(
                                container.at("/livenessProbe/httpGet/scheme").asText("HTTP"),
                                login,
                                address,
                                port.path("containerPort"),
                                path));
    }

    NetworkNamespace.Result probe(String name) throws Exception {
        var request = container.path(name).path("httpGet");
        return get(request.path("port").asText(), request.path("path").asText());
    }

    void awaitProbes() {
        for (var probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
            await(probe)
                    .atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofMillis(500))
                    .failFast(() -> assertThat(process.isAlive()).as(log()).isTrue())
                    .untilAsserted(() -> {
                        var response = probe(probe);
                        assertThat(response.status()).as(response.output()).isZero();
                    });
        }
    }

    /// Runs a command as `kubectl exec` does, and asserts that it succeeds.
    String exec(String line) throws Exception {
        var result = network.run(environment, List.of("sh", "-c", line));
        assertThat(result.status()).as("%s: %s", line, result.output()).isZero();
        return result.output();
    }

    Process startPreStopHook() throws IOException {
        var command =
                container.at("/lifecycle/preStop/exec/command").valueStream().map(JsonNode::asText);
        return network.start(environment, command.toList(), root.resolve("hook.log"));
    }

    /// Runs the hook, sends SIGTERM, and asserts a clean exit.
    void terminate() throws Exception {
        assertThat(startPreStopHook().waitFor(2, TimeUnit.MINUTES)).as("the hook ends").isTrue();
        process.destroy();
        awaitExit(0);
    }

    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /// Starts the stopped pod with its data. Only for a pod that mounts no files.
    ProcessPod startAgain(Map<String, String> changedFields) throws IOException {
        var next = new HashMap<>(fields);
        next.putAll(changedFields);
        return new ProcessPod(cluster, chart, template, network, next, root);
    }

    /// @return the log
    String awaitExit(int expectedStatus) throws Exception {
        assertThat(process.waitFor(3, TimeUnit.MINUTES)).as(log()).isTrue();
        assertThat(process.exitValue()).as(log()).isEqualTo(expectedStatus);
        return log();
    }
}
