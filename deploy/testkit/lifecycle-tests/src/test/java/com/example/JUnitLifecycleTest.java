package com.example;

import static com.example.Samples.failures;
import static com.example.Samples.pass;
import static com.example.Samples.see;
import static com.example.Samples.seen;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testkit.MoldauCluster;
import io.moldau.testkit.junit.BootstrapServers;
import io.moldau.testkit.junit.ClientProperties;
import io.moldau.testkit.junit.MoldauTest;
import io.moldau.testkit.junit.MoldauTest.Scope;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test runs the sample above it. The build does not run static nested classes itself. */
class JUnitLifecycleTest {
    private static void assertClosed(List<MoldauCluster> uses, int useCount, int clusterCount) {
        assertThat(uses).hasSize(useCount).allMatch(MoldauCluster::isClosed);
        assertThat(Set.copyOf(uses)).hasSize(clusterCount);
    }

    @MoldauTest
    @ParameterizedClass
    @ValueSource(ints = {1, 2})
    static class Parameterized {
        @BootstrapServers static String servers;
        @Parameter int value;

        @Test
        void test(MoldauCluster cluster) {
            see(cluster, servers);
        }

        @Nested
        class Inner {
            @RepeatedTest(2)
            void test(MoldauCluster cluster) {
                see(cluster, servers);
            }
        }
    }

    @Test
    void parameterizedClassHasOneCluster() {
        assertClosed(pass(Parameterized.class), 6, 1);
    }

    @MoldauTest
    @TestInstance(Lifecycle.PER_CLASS)
    static class OneInstance {
        @BootstrapServers String servers;

        @BeforeAll
        void before(MoldauCluster cluster) {
            see(cluster, servers);
        }

        @Test
        void test() {}
    }

    @Test
    void fieldOfASharedInstanceIsSetForBeforeAll() {
        assertClosed(pass(OneInstance.class), 1, 1);
    }

    @MoldauTest
    @TestInstance(Lifecycle.PER_CLASS)
    @ParameterizedClass
    @ValueSource(ints = 1)
    static class OwnClusterOfAMethod {
        @BootstrapServers String servers;
        @Parameter int value;

        @RepeatedTest(1)
        @MoldauTest
        void test(MoldauCluster cluster) {
            see(cluster, servers);
        }

        @AfterParameterizedClassInvocation(injectArguments = false)
        void afterInvocation(MoldauCluster cluster) {
            see(cluster, servers);
        }

        @AfterAll
        void after(MoldauCluster cluster) {
            see(cluster, servers);
        }
    }

    @Test
    void fieldReturnsToTheClusterOfTheClassAfterAMethod() {
        assertClosed(pass(OwnClusterOfAMethod.class), 3, 2);
    }

    abstract static class Base {
        @BootstrapServers static String servers;

        @AfterAll
        static void after(MoldauCluster cluster) {
            see(cluster, servers);
        }

        @Test
        void test() {}
    }

    @MoldauTest
    static class OwnClusterOfANestedClass extends Base {
        @Nested
        @MoldauTest
        class Inner extends Base {}
    }

    @Test
    void inheritedFieldReturnsToTheClusterOfTheClassAfterANestedClass() {
        assertClosed(pass(OwnClusterOfANestedClass.class), 2, 2);
    }

    @MoldauTest(scope = Scope.TEST)
    @Execution(ExecutionMode.CONCURRENT)
    static class ParallelConstructors {
        static final CyclicBarrier BOTH = new CyclicBarrier(2);

        final String servers;

        ParallelConstructors(MoldauCluster cluster) {
            see(cluster);
            servers = cluster.bootstrapServers();
        }

        @RepeatedTest(2)
        void test(MoldauCluster cluster) throws Exception {
            BOTH.await(2, TimeUnit.MINUTES);
            see(cluster, servers);
        }

        /** JUnit creates an instance for it, but calls no callback. */
        @Test
        @Disabled
        void disabled() {}
    }

    @Test
    void constructorGetsTheClusterOfItsTest() {
        assertClosed(pass(ParallelConstructors.class), 5, 3);
    }

    @MoldauTest
    @TestInstance(Lifecycle.PER_CLASS)
    static class FailingConstructor {
        FailingConstructor(MoldauCluster cluster) {
            see(cluster);
            throw new IllegalStateException("expected");
        }

        @Test
        void test() {}
    }

    @Test
    void clusterIsClosedAfterAConstructorFails() {
        assertThat(failures(FailingConstructor.class)).hasSize(1);
        assertClosed(seen(), 1, 1);
    }

    @MoldauTest(scope = Scope.TEST)
    static class ArgumentsFromACluster {
        static List<Integer> nodes(MoldauCluster cluster) {
            see(cluster);
            return cluster.nodeIds();
        }

        @ParameterizedTest
        @MethodSource("nodes")
        void test(int node, MoldauCluster cluster) {
            see(cluster);
        }
    }

    @Test
    void clusterOfAMethodSourceIsClosed() {
        assertClosed(pass(ArgumentsFromACluster.class), 2, 2);
    }

    @MoldauTest(scope = Scope.TEST)
    static class ClientInAField {
        @AutoClose AutoCloseable client;

        @Test
        void test(MoldauCluster cluster) {
            client = () -> see(cluster);
        }
    }

    @Test
    void clusterOutlivesTheClientsThatJUnitCloses() {
        assertClosed(pass(ClientInAField.class), 1, 1);
    }

    @MoldauTest
    @TestInstance(Lifecycle.PER_CLASS)
    static class ChangedSettings {
        @ClientProperties static Map<String, Object> shared;
        @ClientProperties Map<String, Object> own;

        @BeforeAll
        static void beforeAll() {
            shared.put("acks", "1");
        }

        @BeforeEach
        void before() {
            assertThat(own.put("acks", "0")).isNull();
        }

        @RepeatedTest(2)
        void test(MoldauCluster cluster) {
            see(cluster);
            assertThat(shared).containsEntry("acks", "1");
            assertThat(own).containsEntry("acks", "0");
        }
    }

    @Test
    void changesToInjectedSettingsLastForTheirClassOrTest() {
        assertClosed(pass(ChangedSettings.class), 2, 1);
    }

    @MoldauTest
    static class FailingDynamically {
        @TestFactory
        DynamicTest tests() {
            return DynamicTest.dynamicTest("generated", () -> assertThat(1).isZero());
        }
    }

    @Test
    void failedDynamicTestPrintsTheBrokerLog() {
        var original = System.err;
        var printed = new ByteArrayOutputStream();
        System.setErr(new PrintStream(printed, true));
        try {
            assertThat(failures(FailingDynamically.class)).hasSize(1);
        } finally {
            System.setErr(original);
        }
        assertThat(printed.toString()).contains("Moldau's log during generated");
    }

    @MoldauTest(settings = "num.partitons=3")
    static class Misspelled {
        @Test
        void test() {}
    }

    @Test
    void misspelledSettingFailsTheTest() {
        assertThat(failures(Misspelled.class))
                .singleElement()
                .asString()
                .contains("num.partitons", "the most similar one is num.partitions");
    }

    @MoldauTest(topics = "orders")
    static class Plain {
        @Test
        void test(MoldauCluster cluster) {
            see(cluster);
        }
    }

    @Test
    void brokerUsesTheBundledRuntimeAndItsAotCache() throws Exception {
        pass(Plain.class);

        var runtimes = Path.of(System.getenv("XDG_CACHE_HOME"), "moldau", "runtimes").toRealPath();
        var broker =
                ProcessHandle.current()
                        .descendants()
                        .filter(process -> process.info().command().orElse("").endsWith("/java"))
                        .findAny()
                        .orElseThrow();
        var java = Path.of(broker.info().command().orElseThrow());
        assertThat(java).startsWith(runtimes);
        // The packages can be built without caches.
        var cache = java.resolve("../../../moldau.aot").normalize();
        assertThat(Files.readString(Path.of("/proc/" + broker.pid() + "/maps")))
                .contains(Files.exists(cache) ? cache.toString() : "classes_coh.jsa");
    }
}
