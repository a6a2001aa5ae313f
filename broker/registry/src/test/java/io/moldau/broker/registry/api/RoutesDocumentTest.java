package io.moldau.broker.registry.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RoutesDocumentTest {
    private static final Pattern ROUTE = Pattern.compile("`([A-Z, ]+|\\*) (/[^`]*)`");

    @Test
    void theManualListsEveryRouteAsServedOrRejected() throws IOException {
        var documented = new ArrayList<String>();
        for (var line : Files.readAllLines(Path.of("../../docs/develop/schemas.md"))) {
            var cells = line.split("\\|", -1);
            if (line.startsWith("| `") && cells.length > 2) {
                ROUTE.matcher(cells[1])
                        .results()
                        .forEach(route ->
                                Stream.of(route.group(1).split(", "))
                                        .forEach(method ->
                                                documented.add(
                                                        "%s %s %s"
                                                                .formatted(
                                                                        method,
                                                                        route.group(2),
                                                                        !cells[2].contains(
                                                                                "Rejected")))));
            }
        }

        assertThat(documented)
                .containsExactlyInAnyOrderElementsOf(
                        RegistryRoutes.of("id").all().stream()
                                .map(route ->
                                        "%s %s %s"
                                                .formatted(
                                                        route.method(),
                                                        route.path(),
                                                        route.isServed()))
                                .toList());
    }
}
