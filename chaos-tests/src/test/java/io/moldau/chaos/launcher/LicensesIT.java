package io.moldau.chaos.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.CliInvocation;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LicensesIT {
    @TempDir Path repository;

    @Test
    void printsTheTextsOfJarsAndOfShadedNativeAndVendoredCode() {
        var run = CliInvocation.run("licenses");

        assertThat(run.exitStatus()).isZero();
        assertThat(run.output())
                .contains("END OF TERMS AND CONDITIONS", "Apache Kafka\nCopyright", "QOS.ch")
                .contains("Apache Ratis Thirdparty", "Coda Hale", "Yann Collet", "Jason Miller")
                .contains("AWS SDK for Java 2.0", "MIT No Attribution");
    }

    @Test
    void packagingRejectsUnknownAndNonPermissiveLicenses() throws Exception {
        // given
        artifact("parent", "<licenses><license><name>GPL-3.0</name></license></licenses>");
        var classPath =
                String.join(
                        File.pathSeparator,
                        artifact(
                                "good", "<licenses><license><name>MIT</name></license></licenses>"),
                        artifact("undeclared", ""),
                        artifact(
                                "child",
                                "<parent><groupId>g</groupId><artifactId>parent</artifactId><version>1</version></parent>"));
        var shaded =
                artifact(
                        "all",
                        "",
                        "good/A.class",
                        "javax/annotation/concurrent/C.class",
                        "good/shaded/other/B.class",
                        "good/libother.so",
                        "io/moldau/vendor/other.js");
        var libraries =
                Files.writeString(
                        repository.resolve("libraries.txt"),
                        """
                        Good | Apache-2.0 | | good/ javax/annotation/
                        Mislabeled | MIT | copying.txt | good/
                        Copyleft | MPL-2.0 | | good/
                        Removed | Apache-2.0 | | removed/
                        """);
        Files.writeString(repository.resolve("copying.txt"), "GNU GENERAL PUBLIC LICENSE");
        var checkout = AcceptanceSupport.checkout();
        var output = repository.resolve("LICENSES.txt");
        var line = new ArrayList<>(AcceptanceSupport.java("256m"));
        Stream.of(
                        checkout.resolve("deploy/src/main/packaging/CollectLicenses.java"),
                        checkout.resolve("LICENSE"),
                        libraries,
                        shaded,
                        repository,
                        classPath,
                        output)
                .forEach(argument -> line.add(argument.toString()));

        // when
        var process = new ProcessBuilder(line).redirectErrorStream(true).start();

        // then
        assertThat(new String(process.getInputStream().readAllBytes(), UTF_8))
                .contains(
                        "undeclared-1.jar: the license is unknown",
                        "child-1.jar: 'GPL-3.0' is not a known permissive license",
                        "good/shaded/other/: the license is unknown",
                        "good/libother.so: the license is unknown",
                        "vendor/other.js: the license is unknown",
                        "Copyleft: 'MPL-2.0' is not a known permissive license",
                        "Copyleft: the license text is missing",
                        "Mislabeled: the text mentions",
                        "concurrent/: the license is unknown",
                        "Removed: not bundled")
                .doesNotContain("Good:", "good-1.jar", "good/:");
        assertThat(process.waitFor()).isEqualTo(1);
        assertThat(output).doesNotExist();
    }

    /// Writes a POM and a jar to the repository, and returns the jar's path.
    private String artifact(String name, String pom, String... entries) throws IOException {
        var directory = Files.createDirectories(repository.resolve("g", name, "1"));
        Files.writeString(directory.resolve(name + "-1.pom"), "<project>" + pom + "</project>");
        var jar = directory.resolve(name + "-1.jar");
        try (var zip = new ZipOutputStream(Files.newOutputStream(jar))) {
            for (var entry : entries) {
                zip.putNextEntry(new ZipEntry(entry));
            }
        }
        return jar.toString();
    }
}
