package io.moldau.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RouteTableTest {
    private final Route route =
            Route.unrestricted("/groups/{group}/rebalances", _ -> AdminResponse.line(200, "ok"))
                    .withAlias("/groups");
    private final RouteTable table = new RouteTable(List.of(route));

    @ParameterizedTest
    @CsvSource({"orders,orders", "a%2Fb,a/b", "a+b%20c,a+b c", "%C3%A4,\u00e4"})
    void decodesAPathParameter(String encoded, String group) {
        var match = table.find("/groups/" + encoded + "/rebalances").orElseThrow();

        assertThat(match.parameters()).isEqualTo(Map.of("group", group));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/groups/", "/groupsx", "/groups/a", "/groups/a/b/rebalances"})
    void matchesOnlyWholePaths(String path) {
        assertThat(table.find(path)).isEmpty();
    }

    @Test
    void anAliasHasTheSameRouteButIsNotDocumented() {
        assertThat(table.find("/groups").orElseThrow().route()).isSameAs(route);
        assertThat(table.documentedPaths()).containsExactly("/groups/{group}/rebalances");
    }

    @Test
    void rejectsADuplicatePath() {
        assertThatThrownBy(() -> new RouteTable(List.of(route, route)))
                .hasMessageContaining("duplicate route");
    }
}
