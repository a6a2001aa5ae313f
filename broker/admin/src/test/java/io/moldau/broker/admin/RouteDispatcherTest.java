package io.moldau.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.cluster.Caller;
import io.moldau.broker.admin.route.Permission;
import io.moldau.broker.http.HttpMemory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RouteDispatcherTest {
    @ParameterizedTest
    @CsvSource({"ANONYMOUS,192.0.2.1,403", "ANONYMOUS,127.0.0.1,404", "ann,192.0.2.1,404"})
    void aListenerWithoutAnAuthorizerLooksUpNoPageForAnAnonymousRemoteClient(
            String user, String host, int status) {
        var caller =
                new Caller(
                        new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user),
                        "PLAINTEXT",
                        new InetSocketAddress(InetAddress.ofLiteral(host), 1));

        var response =
                new RouteDispatcher(1, List.of(), new NoLogin(true, true))
                        .respond(caller, "/metrics", HttpMemory.unlimited().forRequest(user));

        assertThat(response.getStatus()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({"API,true", "DIAGNOSTIC,true", "LOCAL_DIAGNOSTIC,false"})
    void withoutAnAuthorizerAListenerKeepsTheRulesOfTheOpenPages(
            Route.Access access, boolean allowed) {
        var route =
                Route.of("/page", access, Permission.None::new, _ -> AdminResponse.line(200, ""));

        assertThat(route.allowsRemoteAnonymous(new NoLogin(true, false, false))).isEqualTo(allowed);
    }

    @ParameterizedTest
    @CsvSource({
        "API,false,true",
        "API,true,false",
        "METRICS,false,false",
        "DIAGNOSTIC,false,false"
    })
    void anonymousRemoteClientsReadOnlyThePagesOfAnUnprotectedApi(
            Route.Access access, boolean isProtected, boolean allowed) {
        var route =
                Route.of("/page", access, Permission.None::new, _ -> AdminResponse.line(200, ""));

        assertThat(route.allowsRemoteAnonymous(new NoLogin(isProtected, true))).isEqualTo(allowed);
    }
}
