package io.moldau.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImportRulesTest {
    @Test
    void reportsMissingEntriesAsARuleThatAllowsThem() {
        var type = type("a.A", "io.moldau.b.B$Nested", "org.apache.ratis.R", "java.util.List");

        var violations = check("", type);

        assertThat(violations)
                .containsExactly(
                        """
                        a: [ratis] b
                            # io.moldau.a.A uses org.apache.ratis.R
                            # io.moldau.a.A uses io.moldau.b.B\
                        """);
        assertThat(check(violations.getFirst(), type)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "b, io.moldau.b.B, true",
        "b, io.moldau.b.c.C, false",
        "b.*, io.moldau.b.B, true",
        "b.*, io.moldau.b.c.C, true",
        "b.*, io.moldau.bc.C, false",
        "*, io.netty.N, false",
        "[com.example], com.example.E, true",
        "[kafka], org.apache.kafka.common.Uuid, true",
        "[kafka], org.apache.kafka.common.utils.Utils, false",
        "[kafka], org.apache.kafka.common.protocol.Errors, false",
        "[kafka], org.apache.kafka.common.security.authenticator.LoginManager, false",
        "[kafka], org.apache.kafka.clients.consumer.internals.Fetcher, false"
    })
    void entryAllowsOnlyWhatItNames(String entry, String used, boolean allowed) {
        assertThat(check("a: " + entry, type("a.A", used)).isEmpty()).isEqualTo(allowed);
    }

    @Test
    void packageHasTheEntriesOfItsTreesButNotOfItsParent() {
        var rules = "@group: b # comment\n    c\na.*: @group\na: d";
        var child = type("a.x.X", "io.moldau.b.B", "io.moldau.c.C", "io.moldau.d.D");

        assertThat(check(rules, type("a.A"), child))
                .singleElement()
                .asString()
                .startsWith("a.x: d\n");
    }

    @Test
    void rejectsMalformedRules() {
        assertThatThrownBy(() -> check("a b")).hasMessageContaining("a b");
        assertThatThrownBy(() -> check("a: @unknown")).hasMessageContaining("Define @unknown");
    }

    @Test
    void reportsAPureClassThatNoLongerExists() {
        assertThat(check("pure: a.Old", type("a.New")))
                .containsExactly("No class of this module matches a.Old");
    }

    @Test
    void reportsACycleThatTheRulesAllow() {
        var violations =
                check(
                        "*: *",
                        type("a.A", "io.moldau.b.B"),
                        type("b.B", "io.moldau.c.C"),
                        type("c.C", "io.moldau.b.D"));

        assertThat(violations)
                .containsExactly(
                        "Package cycle: io.moldau.b.B uses io.moldau.c.C, io.moldau.c.C uses io.moldau.b.D");
    }

    @Test
    void purePackageExemptsOnlyTheNamedClasses() {
        var violations =
                check(
                        "pure: a\nimpure: a.Shell",
                        type("a.Core$1", "java.time.Clock"),
                        type("a.Shell", "java.time.Clock"));

        assertThat(violations)
                .containsExactly("io.moldau.a.Core must be pure, but uses java.time.Clock");
    }

    @Test
    void findsClocksThreadsRandomnessAndFiles() throws IOException {
        assertThat(SideEffects.of(compiled(Impure.class)))
                .containsExactlyInAnyOrder(
                        "java.lang.System.nanoTime()",
                        "java.time.Instant.now()",
                        "java.util.Random.<init>()",
                        "java.lang.Thread",
                        "java.nio.file.Files");
    }

    @Test
    void seededRandomnessIsPure() throws IOException {
        assertThat(SideEffects.of(compiled(Pure.class))).isEmpty();
    }

    @Test
    void findsTypeArgumentsAndArrayElements() throws IOException {
        assertThat(compiled(Pure.class).types()).contains("java.util.BitSet", "java.util.Locale");
    }

    @Test
    void readsOnlyTheMainClassesOfTheModule() throws IOException {
        assertThat(ClassReferences.ofModule(Checkout.path("broker/env")))
                .extracting(ClassReferences::name)
                .contains("io.moldau.env.sim.SimDisk", "io.moldau.env.Clock")
                .noneMatch(name -> name.endsWith("Test") || name.contains(".broker."));
    }

    interface Impure {
        default List<Object> run(Path file) {
            LongSupplier clock = System::nanoTime;
            return List.of(
                    clock, Instant.now(), new Random(), Thread.currentThread(), Files.exists(file));
        }
    }

    interface Pure {
        List<BitSet> declared(Locale[] locales);

        default int run(long seed) {
            return new Random(seed).nextInt();
        }
    }

    private static List<String> check(String rules, ClassReferences... classes) {
        return new ImportRules(rules).violations(List.of(classes));
    }

    private static ClassReferences type(String name, String... used) {
        return ClassReferences.parse(
                ClassFile.of()
                        .build(
                                ClassDesc.of("io.moldau." + name),
                                builder -> {
                                    for (var each : used) {
                                        builder.withField("field", ClassDesc.of(each), 0);
                                    }
                                }));
    }

    private static ClassReferences compiled(Class<?> type) throws IOException {
        try (var in = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            return ClassReferences.parse(in.readAllBytes());
        }
    }
}
