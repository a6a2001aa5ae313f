package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testkit.MoldauCluster;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary.Failure;

/** Runs sample test classes, and records the clusters that they receive. */
final class Samples {
    private static final List<MoldauCluster> SEEN = new CopyOnWriteArrayList<>();

    private Samples() {}

    static void see(MoldauCluster cluster) {
        cluster.checkHealth();
        SEEN.add(cluster);
    }

    /** Also checks that an injected address is that of the cluster. */
    static void see(MoldauCluster cluster, Object servers) {
        see(cluster);
        assertThat(servers).isEqualTo(cluster.bootstrapServers());
    }

    static List<MoldauCluster> seen() {
        return List.copyOf(SEEN);
    }

    /** Runs samples that must pass, and returns their clusters in the order of their use. */
    static List<MoldauCluster> pass(Class<?>... samples) {
        var failures = failures(samples);
        if (!failures.isEmpty()) {
            throw new AssertionError("A sample failed: " + failures.get(0), failures.get(0));
        }
        return seen();
    }

    static List<Throwable> failures(Class<?>... samples) {
        SEEN.clear();
        var request =
                LauncherDiscoveryRequestBuilder.request()
                        .selectors(
                                Arrays.stream(samples)
                                        .map(DiscoverySelectors::selectClass)
                                        .toList())
                        .configurationParameters(
                                Map.of(
                                        "junit.jupiter.execution.parallel.enabled", "true",
                                        "junit.jupiter.execution.parallel.config.strategy", "fixed",
                                        "junit.jupiter.execution.parallel.config.fixed.parallelism",
                                                "4",
                                        "junit.jupiter.testmethod.order.default",
                                                "org.junit.jupiter.api.MethodOrderer$MethodName"));
        var listener = new SummaryGeneratingListener();
        LauncherFactory.create().execute(request.build(), listener);
        return listener.getSummary().getFailures().stream().map(Failure::getException).toList();
    }
}
