package io.moldau.testkit.spring;

import io.moldau.testkit.MoldauCluster;
import io.moldau.testkit.junit.AnnotatedClusters;
import io.moldau.testkit.junit.MoldauTest;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.util.ClassUtils;

/// Starts the cluster of an application context. Equality is part of the key of Spring's context
/// cache, so tests with equal annotations share the context and the cluster.
record MoldauContextCustomizer(MoldauTest annotation) implements ContextCustomizer {
    private static final String CLUSTER_BEAN = "moldauCluster";
    private static final String EMBEDDED_KAFKA =
            "org.springframework.kafka.test.EmbeddedKafkaBroker";

    @Override
    public void customizeContext(
            ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
        var beans = (DefaultSingletonBeanRegistry) context.getBeanFactory();
        var parent = context.getParent();
        MoldauCluster cluster;
        if (parent != null && parent.containsBean(CLUSTER_BEAN)) {
            cluster = parent.getBean(CLUSTER_BEAN, MoldauCluster.class);
        } else {
            UnaryOperator<String> placeholders = context.getEnvironment()::resolvePlaceholders;
            cluster = AnnotatedClusters.start(annotation, placeholders);
            beans.registerSingleton(CLUSTER_BEAN, cluster);
            // Registered first, so it is destroyed after the application's clients.
            beans.registerDisposableBean(CLUSTER_BEAN, cluster::close);
            if (ClassUtils.isPresent(EMBEDDED_KAFKA, getClass().getClassLoader())) {
                MoldauEmbeddedKafkaBroker.register(beans, cluster, annotation, placeholders);
            }
        }
        context.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource(CLUSTER_BEAN, properties(cluster)));
    }

    private static Map<String, Object> properties(MoldauCluster cluster) {
        var properties = new HashMap<String, Object>();
        properties.put("spring.kafka.bootstrap-servers", cluster.bootstrapServers());
        properties.put("spring.embedded.kafka.brokers", cluster.bootstrapServers());
        var security = cluster.clientProperties();
        security.remove("bootstrap.servers");
        security.forEach((name, value) -> properties.put("spring.kafka.properties." + name, value));
        return properties;
    }
}
