package io.moldau.chaos.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import io.moldau.broker.app.ExposurePage;
import io.moldau.chaos.run.AcceptanceSupport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares the Dockerfile, the Compose files and the rendered chart with
/// `docs/reference/exposure.md`.
class DeploymentExposureTest {
    private static final Path CONTAINER = AcceptanceSupport.checkout().resolve("deploy/container");
    private static final Pattern INSTALL =
            Pattern.compile("install -d [^&\n]*?-m (\\d+) ([^&\n]*)");
    private static final Pattern MKDIR = Pattern.compile("mkdir (?:-p )?([^&\n]*)");

    /// Objects of these kinds open nothing by themselves. Any other kind needs an entry.
    private static final Set<String> CLOSED_KINDS =
            Set.of(
                    "ConfigMap",
                    "Job",
                    "NetworkPolicy",
                    "Pod",
                    "PodDisruptionBudget",
                    "PodMonitor",
                    "PrometheusRule",
                    "ServiceAccount",
                    "StatefulSet",
                    "ValidatingAdmissionPolicy",
                    "ValidatingAdmissionPolicyBinding");

    @TempDir static Path directory;
    private static List<RenderedChart> charts;

    @BeforeAll
    static void render() throws Exception {
        charts =
                List.of(
                        RenderedChart.of(directory, Tool.CHART.resolve("values.yaml"), ""),
                        RenderedChart.of(
                                directory, Tool.example("secured"), "schemaRegistry=true"));
    }

    @Test
    void thePortsAndDirectoriesOfTheDockerfileAreListed() throws IOException {
        var text = Files.readString(CONTAINER.resolve("Dockerfile")).replace("\\\n", "");
        var found = new TreeMap<String, String>();
        for (var line : text.lines().filter(line -> !line.startsWith("#")).toList()) {
            var words = List.of(line.split(" +", -1));
            if (List.of("EXPOSE", "VOLUME").contains(words.getFirst())) {
                words.stream().skip(1).forEach(word -> add(found, word, words.getFirst()));
            }
            INSTALL.matcher(line)
                    .results()
                    .forEach(match -> addAll(found, match.group(2), match.group(1)));
            MKDIR.matcher(line).results().forEach(match -> addAll(found, match.group(1), "755"));
        }

        ExposurePage.assertLists("Image", List.of(found));
    }

    @Test
    void thePortsThatTheComposeFilesPublishAreListed() throws Exception {
        var found = new TreeMap<String, String>();
        try (var files = Files.newDirectoryStream(CONTAINER, "*.{yaml,yml}")) {
            for (var file : files) {
                var compose = YamlDocuments.parse(directory, Files.readString(file)).getFirst();
                for (var service : compose.path("services").properties()) {
                    addPublished(found, service.getKey(), service.getValue());
                }
            }
        }

        ExposurePage.assertLists("Compose files", List.of(found));
    }

    private static void addPublished(Map<String, String> found, String name, JsonNode service) {
        if (service.has("network_mode")) {
            add(found, name, "network_mode: " + service.get("network_mode").asText());
        }
        for (var port : service.path("ports")) {
            var text = port.isValueNode() ? port.asText() : port.toString();
            var withDefaults = text.replaceAll("\\$\\{\\w+:?-([^}]*)}", "$1");
            add(
                    found,
                    name + ":" + withDefaults.replaceFirst(".*:", ""),
                    withDefaults.startsWith("127.") ? "Loopback" : "All interfaces");
        }
    }

    @Test
    void thePortsOfThePodsAreListed() {
        assertListed("Ports of the pods", DeploymentExposureTest::portsOf);
    }

    @Test
    void theServicesAndOtherObjectsThatGiveAccessAreListed() {
        assertListed("Services and roles", DeploymentExposureTest::objectsOf);
    }

    @Test
    void theSecretsAreListed() {
        assertListed("Secrets", DeploymentExposureTest::secretsOf);
    }

    private static void assertListed(
            String heading, Function<RenderedChart, Map<String, String>> observer) {
        ExposurePage.assertLists(heading, charts.stream().map(observer).toList());
    }

    private static Map<String, String> portsOf(RenderedChart chart) {
        var found = new TreeMap<String, String>();
        var policies = ofKind(chart, "NetworkPolicy").toList();
        for (var object : chart.objects()) {
            boolean isHostNetwork = object.findPath("hostNetwork").asBoolean();
            for (var port : object.findParents("containerPort")) {
                var name = port.path("name").asText() + "/" + port.get("containerPort").asText();
                if (isHostNetwork || port.has("hostPort")) {
                    add(found, name, "host");
                }
                if (policies.isEmpty()) {
                    add(found, name, "any pod");
                }
                policies.stream()
                        .flatMap(policy -> policy.at("/spec/ingress").valueStream())
                        .filter(rule -> covers(rule, port))
                        .flatMap(DeploymentExposureTest::sourcesOf)
                        .forEach(source -> add(found, name, source));
                found.putIfAbsent(name, "nobody");
            }
        }
        return found;
    }

    /// A rule without ports applies to all of them.
    private static boolean covers(JsonNode rule, JsonNode port) {
        return rule.path("ports").isEmpty()
                || rule.path("ports").findValues("port").stream()
                        .anyMatch(value ->
                                value.equals(port.get("name"))
                                        || value.equals(port.get("containerPort")));
    }

    private static Stream<String> sourcesOf(JsonNode rule) {
        if (rule.path("from").isEmpty()) {
            return Stream.of("anyone");
        }
        return rule.path("from")
                .valueStream()
                .map(source ->
                        switch (source.toString().replace("\"", "")) {
                            case "{podSelector:{matchLabels:{app:moldau}}}" -> "nodes";
                            case "{podSelector:{matchLabels:{app:moldau-job}}}" -> "jobs";
                            case "{podSelector:{}}" -> "own namespace";
                            case "{namespaceSelector:{matchLabels:{kubernetes.io/metadata.name:monitoring}}}" ->
                                    "namespace monitoring";
                            default -> source.toString();
                        });
    }

    private static Map<String, String> objectsOf(RenderedChart chart) {
        var found = new TreeMap<String, String>();
        for (var object : chart.objects()) {
            var kind = object.path("kind").asText();
            var name = kind + " " + nameOf(object).replaceFirst("-\\d+(?=-|$)", "-N");
            if (kind.equals("Service")) {
                var ports = object.at("/spec/ports").findValuesAsText("port");
                add(
                        found,
                        name,
                        (object.at("/spec/type").asText("ClusterIP")
                                        + (object.at("/spec/externalIPs").isEmpty()
                                                ? ""
                                                : " with external IPs")
                                        + " "
                                        + String.join(" ", ports))
                                .strip());
            } else if (!CLOSED_KINDS.contains(kind) && !kind.equals("Secret")) {
                add(found, name, accessOf(object));
            }
        }
        return found;
    }

    private static String accessOf(JsonNode object) {
        if (object.has("subjects")) {
            return String.join(" ", object.get("subjects").findValuesAsText("name"));
        }
        if (object.has("rules")) {
            return object.get("rules")
                    .valueStream()
                    .map(rule -> rule.path("verbs") + " " + rule.path("resources"))
                    .collect(Collectors.joining(" and "))
                    .replaceAll("[\\[\\]\"]", "");
        }
        return "created";
    }

    /// Returns the kinds of the objects that contain or refer to each secret.
    private static Map<String, String> secretsOf(RenderedChart chart) {
        var found = new TreeMap<String, String>();
        ofKind(chart, "Secret").forEach(secret -> add(found, nameOf(secret), "created"));
        for (var object : chart.objects()) {
            var references =
                    Stream.of("secret", "secretKeyRef", "secretRef", "basicAuth", "authorization")
                            .flatMap(field -> object.findValues(field).stream())
                            .flatMap(reference ->
                                    Stream.of("name", "secretName")
                                            .flatMap(field ->
                                                    reference.findValuesAsText(field).stream()));
            references.forEach(name -> add(found, name, object.path("kind").asText()));
        }
        return found;
    }

    private static Stream<JsonNode> ofKind(RenderedChart chart, String kind) {
        return chart.objects().stream().filter(object -> object.path("kind").asText().equals(kind));
    }

    private static String nameOf(JsonNode object) {
        return object.at("/metadata/name").asText();
    }

    private static void addAll(Map<String, String> found, String names, String value) {
        Stream.of(names.strip().split(" +", -1)).forEach(name -> add(found, name, value));
    }

    /// Adds `value` to the sorted list of a name's values.
    private static void add(Map<String, String> found, String name, String value) {
        var values = new TreeSet<>(Set.of(value));
        if (found.containsKey(name)) {
            values.addAll(List.of(found.get(name).split(", ", -1)));
        }
        found.put(name, String.join(", ", values));
    }
}
