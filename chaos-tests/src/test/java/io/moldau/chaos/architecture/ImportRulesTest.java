package io.moldau.chaos.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.Location;
import io.moldau.testing.Checkout;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/// Enforces which package may import which.
///
/// A package belongs to the layer that lists it or its nearest parent, so a new subpackage needs no
/// entry. Packages of one layer may import each other, provided that they form no cycle.
class ImportRulesTest {
    private static final String TABLE =
            """
            layer     | packages under io.moldau           | may import
            chaos     | chaos                              | cli app endpoints api services replicas quorum metadata log base
            cli       | cli                                | app endpoints api services metadata log base
            app       | broker.app                         | endpoints api services replicas quorum metadata log base
            endpoints | broker.net broker.admin            | api services replicas quorum metadata log base
            api       | broker.api broker.limits           | services replicas quorum metadata log base
            services  | broker                             | replicas quorum metadata log base
            replicas  | broker.partition broker.storage    | metadata log base
                      | broker.replica broker.replication  |
                      | broker.disk                        |
            quorum    | quorum                             | metadata base
            metadata  | metadata                           | base
            log       | log                                | base
            base      | env peer proto broker.shard        |
                      | broker.logging broker.text         |
                      | broker.traffic                     |
            """;

    private static final String ROOT = "io.moldau.";
    private static final List<String> MODULES =
            List.of("raft-log", "metadata-quorum", "broker", "chaos-tests");

    /// Captures the path of the top-level class to which a class file belongs.
    private static final Pattern CLASS_FILE =
            Pattern.compile(".*/(io/moldau/[\\w/]+)[^/]*\\.class");

    private static final Map<String, String> LAYER_BY_PACKAGE = new HashMap<>();
    private static final Map<String, Set<String>> ALLOWED_BY_LAYER = new HashMap<>();
    static final Set<String> LAYERS = ALLOWED_BY_LAYER.keySet();

    private static JavaClasses classes;

    @BeforeAll
    static void parseTable() {
        var layer = "";
        for (var row : TABLE.lines().skip(1).toList()) {
            var cells = row.split("\\|", -1);
            layer = cells[0].isBlank() ? layer : cells[0].strip();
            for (var name : words(cells[1])) {
                LAYER_BY_PACKAGE.put(ROOT + name, layer);
            }
            ALLOWED_BY_LAYER
                    .computeIfAbsent(layer, self -> new HashSet<>(Set.of(self)))
                    .addAll(words(cells[2]));
        }
    }

    @BeforeAll
    static void importMainClasses() throws IOException {
        var sources = mainSources();
        // The rules need only the names of library classes, and loading them would be slow.
        ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
        classes =
                new ClassFileImporter()
                        .withImportOption(location -> sources.contains(sourceOf(location)))
                        .importPackages("io.moldau");
    }

    @AfterAll
    static void releaseClasses() {
        classes = null;
    }

    @ParameterizedTest
    @FieldSource("LAYERS")
    void layerImportsOnlyWhatTheTableAllows(String layer) {
        var allowed = ALLOWED_BY_LAYER.get(layer);
        DescribedPredicate<JavaClass> inLayer =
                DescribedPredicate.describe(
                        "are in layer " + layer, type -> layerOf(type).equals(layer));
        DescribedPredicate<JavaClass> forbidden =
                DescribedPredicate.describe(
                        "are outside the layers " + allowed,
                        type ->
                                type.getPackageName().startsWith(ROOT)
                                        && !allowed.contains(layerOf(type)));

        noClasses().that(inLayer).should().dependOnClassesThat(forbidden).check(classes);
    }

    @Test
    void coreDoesNotImportMigrationOrAdministration() {
        String[] outsideCore = {
            "..broker.link..", "..broker.kafkaimport..", "..broker.admin..", "..broker.app.."
        };

        noClasses()
                .that()
                .resideInAPackage("io.moldau.broker..")
                .and()
                .resideOutsideOfPackages(outsideCore)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(outsideCore)
                .check(classes);
    }

    @Test
    void everyPackageBelongsToALayer() {
        assertThat(classes).filteredOn(type -> layerOf(type).isEmpty()).isEmpty();
    }

    @Test
    void recordsOfTheAdminApiImportNoServerCode() {
        noClasses()
                .that()
                .resideInAnyPackage("..admin.model", "..admin.json")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("io\\.moldau\\.(quorum|broker\\.(?!text|admin\\.(model|json))).*")
                .check(classes);
    }

    /// The exceptions are clients, values and pure functions that the server also uses.
    @Test
    void remoteCommandsImportNoServerCode() {
        var shared =
                String.join(
                        "|",
                        "(text|admin.model|admin.json|admin.route).\\w+",
                        "access.(AclEvaluator|AclValidation|HostPattern|Resource)",
                        "access.(AuthorizationRequest|AuthorizationResult)",
                        "config.(Authorizers|ConfigProviders|InvalidSettingException|SuperUsers)",
                        "link.(client.ClusterClient|client.RemoteMetadata|common.CopyDefects)",
                        "link.compare.(Acceptance|Comparisons|Findings|Verdict)",
                        "share.DeadLetterHeaders");

        noClasses()
                .that()
                .haveNameMatching("io\\.moldau\\.cli\\.(?!node|dev|aot|Main).*")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("io\\.moldau\\.broker\\.(?!(" + shared + ")\\b).*")
                .check(classes);
    }

    @Test
    void packagesFormNoCycle() {
        slices().matching("io.moldau.(**)").should().beFreeOfCycles().check(classes);
    }

    /// Returns the layer of a class, or an empty string if it has none.
    private static String layerOf(JavaClass type) {
        for (var name = type.getPackageName();
                name.startsWith(ROOT);
                name = name.substring(0, name.lastIndexOf('.'))) {
            if (LAYER_BY_PACKAGE.containsKey(name)) {
                return LAYER_BY_PACKAGE.get(name);
            }
        }
        return "";
    }

    /// Returns the relative paths of the main source files. They distinguish main classes from the
    /// test classes and generated classes that are also on the class path.
    private static Set<String> mainSources() throws IOException {
        var sources = new HashSet<String>();
        for (var module : MODULES) {
            for (var file : Checkout.sources(Checkout.path(module), "main")) {
                sources.add(file.toString().replaceFirst(".*/src/main/java/", ""));
            }
        }
        return sources;
    }

    private static String sourceOf(Location location) {
        var matcher = CLASS_FILE.matcher(location.asURI().toString());
        return matcher.matches() ? matcher.group(1) + ".java" : "";
    }

    private static Set<String> words(String cell) {
        return Arrays.stream(cell.split(" "))
                .filter(word -> !word.isEmpty())
                .collect(Collectors.toSet());
    }
}
