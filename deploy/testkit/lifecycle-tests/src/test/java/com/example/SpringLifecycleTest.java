package com.example;

import static com.example.Samples.failures;
import static com.example.Samples.pass;
import static com.example.Samples.see;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testkit.MoldauCluster;
import io.moldau.testkit.junit.BootstrapServers;
import io.moldau.testkit.junit.ClientProperties;
import io.moldau.testkit.junit.MoldauTest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.annotation.DirtiesContext.ClassMode;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.NestedTestConfiguration;
import org.springframework.test.context.NestedTestConfiguration.EnclosingConfiguration;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringExtension;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** Each test runs the sample above it. The context cache holds one context. */
class SpringLifecycleTest {
    @Configuration(proxyBeanMethods = false)
    static class Application {}

    /** The subclasses have a random password, because a new cluster may get the same port. */
    abstract static class Fields {
        @BootstrapServers static String servers;
        @ClientProperties static Map<String, Object> shared;
        @ClientProperties Map<String, Object> settings;

        void check(MoldauCluster cluster) {
            see(cluster, servers);
            assertThat(settings).isEqualTo(shared).isEqualTo(cluster.clientProperties());
        }

        @Test
        void first(MoldauCluster cluster) {
            check(cluster);
        }

        @Test
        void second(MoldauCluster cluster) {
            check(cluster);
        }
    }

    @SpringBootTest(classes = Application.class)
    @MoldauTest(users = "app=${random.uuid}")
    @DirtiesContext(classMode = ClassMode.AFTER_EACH_TEST_METHOD)
    static class DirtiedAfter extends Fields {}

    @Test
    void fieldsFollowAContextThatIsDirtiedAfterATest() {
        assertThat(pass(DirtiedAfter.class))
                .hasSize(2)
                .doesNotHaveDuplicates()
                .allMatch(MoldauCluster::isClosed);
    }

    /** In this order, the callbacks of Moldau run before those of Spring. */
    @MoldauTest(users = "app=${random.uuid}")
    @SpringBootTest(classes = Application.class)
    @DirtiesContext(classMode = ClassMode.BEFORE_EACH_TEST_METHOD)
    static class DirtiedBefore extends Fields {}

    @Test
    void fieldsFollowAContextThatIsDirtiedBeforeATest() {
        assertThat(pass(DirtiedBefore.class)).hasSize(2).doesNotHaveDuplicates();
    }

    @MoldauTest(users = "app=${random.uuid}")
    @SpringBootTest(classes = Application.class)
    @DirtiesContext(classMode = ClassMode.BEFORE_CLASS)
    @TestInstance(Lifecycle.PER_CLASS)
    static class DirtiedAroundOneInstance extends Fields {
        @BeforeAll
        @AfterAll
        void around(MoldauCluster cluster) {
            check(cluster);
        }

        @Test
        @DirtiesContext
        void third() {}
    }

    @Test
    void fieldsAreCurrentInBeforeAllAndAfterAll() {
        var uses = pass(DirtiedAroundOneInstance.class);

        assertThat(uses).hasSize(4);
        assertThat(uses.subList(0, 3)).containsOnly(uses.get(0)).doesNotContain(uses.get(3));
    }

    @SpringBootTest(classes = Application.class)
    @MoldauTest(
            topics = {"${app.topic}", "${app.other:payments}"},
            settings = "num.partitions=${app.partitions}",
            users = "app=${app.password}")
    static class Placeholders {
        @Test
        void ofTheClass(MoldauCluster cluster, @Autowired EmbeddedKafkaBroker broker)
                throws Exception {
            see(cluster);
            assertThat(broker.getTopics()).containsOnly("orders", "payments");
            assertThat(cluster.clientProperties().toString()).contains("secret");
            try (var admin = Admin.create(cluster.clientProperties())) {
                assertThat(admin.listTopics().names().get()).containsOnly("orders", "payments");
                var topic = new NewTopic("new", Optional.empty(), Optional.empty());
                assertThat(admin.createTopics(List.of(topic)).numPartitions("new").get())
                        .isEqualTo(4);
            }
        }

        @Test
        @MoldauTest(topics = "${app.topic}")
        void ofAMethod(MoldauCluster cluster) {
            see(cluster);
            assertThat(cluster.leader("orders", 0)).isOne();
        }
    }

    @Test
    void placeholdersAreResolved() {
        assertThat(pass(Placeholders.class)).hasSize(2);
    }

    @SpringJUnitConfig(Application.class)
    @MoldauTest(topics = "${app.missing}")
    static class MissingProperty {
        @Test
        void test() {}
    }

    @Test
    void topicWithAnUnknownPlaceholderIsExplained() {
        assertThat(failures(MissingProperty.class).get(0))
                .hasStackTraceContaining(
                        "${app.missing} of @MoldauTest has a placeholder without a value");
    }

    @SpringJUnitConfig(Application.class)
    @MoldauTest(topics = "${app.topic}")
    @TestPropertySource(properties = "app.topic=first")
    static class Cached {
        @Test
        void test(MoldauCluster cluster, @Autowired EmbeddedKafkaBroker broker) {
            see(cluster);
            assertThat(broker.getTopics()).hasSize(1).doesNotContain("${app.topic}");
        }
    }

    static class AlsoCached extends Cached {}

    @TestPropertySource(properties = "app.topic=second")
    static class Evicting extends Cached {}

    @Test
    void clusterIsCachedAndEvictedWithItsContext() {
        var uses = pass(Cached.class, AlsoCached.class, Evicting.class);

        assertThat(uses.get(0)).isSameAs(uses.get(1));
        assertThat(uses).map(MoldauCluster::isClosed).containsExactly(true, true, false);
    }

    @SpringJUnitConfig(Application.class)
    @MoldauTest
    static class PlainConstructor {
        PlainConstructor(MoldauCluster cluster, @BootstrapServers String servers) {
            see(cluster, servers);
        }

        @Test
        void test() {}
    }

    @SpringJUnitConfig(Application.class)
    @MoldauTest
    static class AutowiredConstructor {
        @Autowired
        AutowiredConstructor(MoldauCluster cluster) {
            see(cluster);
        }

        @Test
        void test() {}
    }

    @Test
    void constructorGetsTheClusterWithOrWithoutAutowiring() {
        var uses = pass(PlainConstructor.class, AutowiredConstructor.class);

        assertThat(uses).hasSize(2).containsOnly(uses.get(0));
    }

    @ContextConfiguration(classes = Application.class)
    @MoldauTest
    static class Registered {
        @RegisterExtension static final SpringExtension SPRING = new SpringExtension();

        @Test
        void test(MoldauCluster cluster, @Autowired EmbeddedKafkaBroker broker) {
            see(cluster, broker.getBrokersAsString());
        }
    }

    @Test
    void extensionInAFieldMakesASpringTest() {
        assertThat(pass(Registered.class)).hasSize(1);
    }

    @SpringJUnitConfig(Application.class)
    @MoldauTest
    static class Overridden {
        @Nested
        @NestedTestConfiguration(EnclosingConfiguration.OVERRIDE)
        @ContextConfiguration(classes = Application.class)
        class Inner {
            @Test
            void test(MoldauCluster cluster) {
                see(cluster);
            }
        }
    }

    @Test
    void nestedClassWithItsOwnConfigurationUsesTheEnclosingCluster() {
        assertThat(pass(Overridden.class)).hasSize(1);
    }
}
