package io.moldau.broker.admin.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.GeneratedSection;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The documents that are derived from the route table.
class ApiDocumentTest {
    @Test
    void theManualListsEveryRoute() throws IOException {
        var rows =
                ApiRoutes.all().stream()
                        .map(route ->
                                List.of(
                                        GeneratedSection.code(route.toString()),
                                        route.summary(),
                                        route.permission().description()))
                        .toList();

        new GeneratedSection("reference/admin-api.md", "routes")
                .verify(GeneratedSection.table(List.of("Route", "Purpose", "Permission"), rows));
    }

    @Test
    void openApiDefinesEverySchemaThatItRefersTo() {
        var document = OpenApi.document();

        var referenced =
                Pattern.compile("#/components/schemas/(\\w+)")
                        .matcher(document)
                        .results()
                        .map(match -> match.group(1))
                        .distinct()
                        .toList();

        assertThat(referenced)
                .contains("TopicSummaryPage", "TopicRecord")
                .allMatch(name -> document.contains("\"" + name + "\":{\"properties\""));
        assertThat(document).contains("\"offset\":{\"format\":\"int64\",\"type\":\"string\"}");
    }
}
