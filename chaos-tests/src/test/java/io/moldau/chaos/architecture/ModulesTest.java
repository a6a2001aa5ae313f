package io.moldau.chaos.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Checkout;
import io.moldau.testing.PackageCycles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The rules that no module can check alone.
class ModulesTest {
    /// Maven does not prevent these cycles, because some packages have classes in several modules.
    @Test
    void packagesOfTheBrokerFormNoCycleAcrossModules() throws IOException {
        assertThat(PackageCycles.inModules(brokerModules())).isEmpty();
    }

    @Test
    void everyModuleOfTheBrokerChecksItsImports() throws IOException {
        assertThat(brokerModules())
                .isNotEmpty()
                .allSatisfy(module ->
                        assertThat(Checkout.sources(module, "test"))
                                .anyMatch(file -> file.toString().endsWith("ImportsTest.java")));
    }

    private static List<Path> brokerModules() throws IOException {
        return Checkout.modules(Checkout.path("broker")).stream()
                .filter(module -> Files.exists(module.resolve("src/main/java")))
                .toList();
    }
}
