package io.moldau.broker.admin.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.env.HostPort;
import java.net.InetAddress;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PageAccessTest {
    @ParameterizedTest
    @CsvSource({
        "false, false, 127.0.0.1:9644, NONE",
        "false, false, 0.0.0.0:9644, SEGMENTS",
        "false, true, 127.0.0.1:9644, ALL",
        "false, true, , NONE",
        "true, true, 0.0.0.0:9644, NONE"
    })
    void followsTheAccessToThePages(
            boolean hasAuthorizer, boolean requiresLogin, String endpoint, PageAccess expected) {
        var access =
                PageAccess.of(
                        hasAuthorizer,
                        requiresLogin,
                        Optional.ofNullable(endpoint).map(HostPort::parse),
                        address -> HostPort.isLoopback(address.host()));

        assertThat(access).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "NONE, 127.0.0.1, true, ''",
        "SEGMENTS, 127.0.0.1, true, /topics/{topic}/segments",
        "SEGMENTS, 192.0.2.1, false, ''",
        "ALL, 192.0.2.1, true, /topics/{topic}/segments",
        "ALL, 192.0.2.1, false, ''",
        "ALL, 127.0.0.1, false, /groups/{group} /groups/{group}/offsets /groups/{group}/rebalances"
                + " /groups/{group}/offset-history",
        "ALL, 127.0.0.1, true, /groups/{group} /groups/{group}/offsets /groups/{group}/rebalances"
                + " /groups/{group}/offset-history /topics/{topic}/segments /clients /clients/usage"
                + " /acls/denials"
    })
    void allowsOnlyTheReadsThatHaveAPage(
            PageAccess access, String client, boolean isForThisNodeOnly, String paths) {
        var address = InetAddress.ofLiteral(client);

        assertThat(ApiRoutes.all())
                .filteredOn(route -> access.allows(route, address, isForThisNodeOnly))
                .allMatch(route -> route.method().equals("GET"))
                .extracting(route -> route.path())
                .containsExactlyInAnyOrder(paths.isEmpty() ? new String[0] : paths.split(" ", -1));
    }
}
