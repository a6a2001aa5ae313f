package io.moldau.broker.objectstore.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.Proxy;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProxiesTest {
    @Test
    void theAddressOfAnExemptNameWithAnUnderscoreHasNoProxy() {
        var variables =
                Map.of("HTTP_PROXY", "http://me:secret@proxy.test:3128", "NO_PROXY", "my_store");
        var proxies =
                new Proxies(new AwsEnvironment(new S3Settings("s3.", "url", Map.of()), variables));

        var url =
                proxies.replace(
                        URI.create("http://my_store:9000/logs"),
                        URI.create("http://192.0.2.7:9000/logs"));

        assertThat(proxies.select(url)).containsExactly(Proxy.NO_PROXY);
        assertThat(proxies.authorization(url)).isEmpty();
        assertThat(proxies.hostFor(URI.create("http://192.0.2.8:9000/logs")))
                .contains("proxy.test");
    }
}
