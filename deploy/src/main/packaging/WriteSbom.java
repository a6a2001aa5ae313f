import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;

/// Writes the software bill of materials of the packages, in CycloneDX 1.6: the runtime, the jars in
/// the executable, and the Maven artifacts that those jars shade. It has no time and no random id,
/// so it is reproducible.
///
///     java WriteSbom.java VERSION EXECUTABLE RUNTIME REPOSITORY CLASS_PATH OUTPUT
class WriteSbom {
    static void main(String[] args) throws IOException, NoSuchAlgorithmException {
        var components = new ArrayList<Map<String, Object>>();
        for (var element : args[4].split(File.pathSeparator)) {
            var jar = element.endsWith(".jar") ? BundledJar.read(Path.of(element)) : null;
            if (jar != null && !jar.isMoldau()) {
                components.add(library(jar, Path.of(args[3])));
            }
        }
        components.sort(Comparator.comparing(component -> (String) component.get("purl")));
        components.addFirst(runtime(Path.of(args[2])));

        var moldau = component("application", "moldau", args[0], "pkg:generic/moldau@" + args[0]);
        moldau.put("licenses", List.of(Map.of("expression", "Apache-2.0")));
        moldau.put("hashes", hashes(Path.of(args[1])));
        var root = moldau.get("bom-ref");
        var references = components.stream().map(component -> component.get("bom-ref")).toList();

        var bom = new TreeMap<String, Object>();
        bom.put("bomFormat", "CycloneDX");
        bom.put("specVersion", "1.6");
        bom.put("version", 1);
        bom.put("metadata", Map.of("component", moldau));
        bom.put("components", components);
        bom.put("dependencies", List.of(Map.of("ref", root, "dependsOn", references)));
        // Native and copied code has no version that the build could read; LICENSES.txt names it.
        bom.put(
                "compositions",
                List.of(Map.of("aggregate", "incomplete", "assemblies", List.of(root))));
        var id = UUID.nameUUIDFromBytes(Json.format(bom).getBytes(UTF_8));
        bom.put("serialNumber", "urn:uuid:" + id);
        Files.writeString(Path.of(args[5]), Json.format(bom) + "\n");
    }

    private static Map<String, Object> runtime(Path directory) throws IOException {
        var release = new TreeMap<String, String>();
        for (var line : Files.readAllLines(directory.resolve("release"))) {
            var parts = line.replace("\"", "").split("=", 2);
            release.put(parts[0], parts[1]);
        }
        var version = release.get("JAVA_VERSION");
        var runtime = component("platform", "openjdk", version, "pkg:generic/openjdk@" + version);
        // The name under which vulnerability databases list OpenJDK, whoever built it.
        runtime.put("cpe", "cpe:2.3:a:oracle:openjdk:%s:*:*:*:*:*:*:*".formatted(version));
        runtime.put(
                "licenses",
                List.of(Map.of("expression", "GPL-2.0-only WITH Classpath-exception-2.0")));
        runtime.put(
                "properties",
                release.entrySet().stream()
                        .map(line -> Map.of("name", line.getKey(), "value", line.getValue()))
                        .toList());
        return runtime;
    }

    private static Map<String, Object> library(BundledJar jar, Path repository)
            throws IOException, NoSuchAlgorithmException {
        var version = jar.file().getParent();
        var artifact = version.getParent();
        var group = repository.toRealPath().relativize(artifact.getParent().toRealPath());
        var library =
                mavenArtifact(
                        group.toString().replace(File.separatorChar, '.'),
                        artifact.getFileName().toString(),
                        version.getFileName().toString());
        var shaded = shadedIn(jar, library.get("purl"));
        // The jars of one artifact for several platforms have the same coordinates.
        library.put("bom-ref", jar.name());
        library.put("hashes", hashes(jar.file()));
        library.put(
                "licenses",
                jar.declaredLicenses(repository).stream()
                        .map(name -> Map.of("license", Map.of("name", name)))
                        .toList());
        if (!shaded.isEmpty()) {
            library.put("components", shaded);
        }
        return library;
    }

    private static List<Map<String, Object>> shadedIn(BundledJar jar, Object ownPurl)
            throws IOException {
        var shaded = new TreeMap<Object, Map<String, Object>>();
        try (var zip = new ZipFile(jar.file().toFile())) {
            for (var entry : Collections.list(zip.entries())) {
                if (!entry.getName().matches("META-INF/maven/.*/pom\\.properties")) {
                    continue;
                }
                var pom = new Properties();
                pom.load(zip.getInputStream(entry));
                var artifact =
                        mavenArtifact(
                                pom.getProperty("groupId"),
                                pom.getProperty("artifactId"),
                                pom.getProperty("version"));
                shaded.put(artifact.get("purl"), artifact);
            }
            shaded.remove(ownPurl);
            // Libraries that Maven did not build, such as gRPC, are only in this list.
            var dependencies = zip.getEntry("META-INF/DEPENDENCIES");
            if (!shaded.isEmpty() && dependencies != null) {
                var text = new String(zip.getInputStream(dependencies).readAllBytes(), UTF_8);
                Pattern.compile("([\\w.-]+):([\\w.-]+):(?:jar|bundle):(\\S+)")
                        .matcher(text)
                        .results()
                        .map(found -> mavenArtifact(found.group(1), found.group(2), found.group(3)))
                        .forEach(artifact -> shaded.put(artifact.get("purl"), artifact));
            }
        }
        shaded.forEach((purl, artifact) -> artifact.put("bom-ref", jar.name() + "!" + purl));
        return List.copyOf(shaded.values());
    }

    private static Map<String, Object> mavenArtifact(String group, String name, String version) {
        var purl = "pkg:maven/%s/%s@%s".formatted(group, name, version);
        var artifact = component("library", name, version, purl);
        artifact.put("group", group);
        return artifact;
    }

    private static Map<String, Object> component(
            String type, String name, String version, String purl) {
        return new TreeMap<>(
                Map.of(
                        "type", type, "name", name, "version", version, "purl", purl, "bom-ref",
                        purl));
    }

    private static List<Map<String, String>> hashes(Path file)
            throws IOException, NoSuchAlgorithmException {
        var digest = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file));
        return List.of(Map.of("alg", "SHA-256", "content", HexFormat.of().formatHex(digest)));
    }
}
