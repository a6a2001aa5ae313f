import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;

/// A jar that is merged into the executable.
///
/// @param texts the jar's license and notice files, by path
record BundledJar(Path file, boolean isMoldau, Map<String, String> texts) {
    private static final Pattern TEXT = Pattern.compile("(?i)(licen[cs]e|notice|copying)[^/]*$");

    static BundledJar read(Path file) throws IOException {
        try (var zip = new ZipFile(file.toFile())) {
            var texts = new TreeMap<String, String>();
            for (var entry : Collections.list(zip.entries())) {
                var name = entry.getName();
                if (!name.endsWith(".class") && TEXT.matcher(name).find()) {
                    texts.put(name, new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
                }
            }
            return new BundledJar(file, zip.getEntry("META-INF/maven/io.moldau/") != null, texts);
        }
    }

    String name() {
        return file.getFileName().toString();
    }

    String artifact() {
        return name().replaceFirst("-\\d.*", "");
    }

    /// Returns the licenses that the jar's POM declares or inherits.
    ///
    /// @param repository the local Maven repository, which has the POMs of all dependencies
    List<String> declaredLicenses(Path repository) throws IOException {
        var directory = file.getParent();
        while (Files.exists(pomIn(directory))) {
            var project = parse(pomIn(directory));
            var licenses = children(project, "licenses");
            var parents = children(project, "parent");
            if (!licenses.isEmpty() || parents.isEmpty()) {
                return licenses.stream()
                        .flatMap(list -> children(list, "license").stream())
                        .map(license -> text(license, "name"))
                        .toList();
            }
            var parent = parents.getFirst();
            directory =
                    repository.resolve(
                            text(parent, "groupId").replace('.', '/'),
                            text(parent, "artifactId"),
                            text(parent, "version"));
        }
        return List.of();
    }

    private static Path pomIn(Path version) {
        return version.resolve(
                "%s-%s.pom".formatted(version.getParent().getFileName(), version.getFileName()));
    }

    private static Node parse(Path pom) throws IOException {
        try {
            var factory = DocumentBuilderFactory.newDefaultInstance();
            factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            return factory.newDocumentBuilder().parse(pom.toFile()).getDocumentElement();
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException("cannot parse " + pom, e);
        }
    }

    private static List<Node> children(Node parent, String name) {
        var children = new ArrayList<Node>();
        for (var child = parent.getFirstChild(); child != null; child = child.getNextSibling()) {
            if (child.getNodeName().equals(name)) {
                children.add(child);
            }
        }
        return children;
    }

    private static String text(Node parent, String name) {
        var children = children(parent, name);
        return children.isEmpty() ? "" : children.getFirst().getTextContent().strip();
    }
}
