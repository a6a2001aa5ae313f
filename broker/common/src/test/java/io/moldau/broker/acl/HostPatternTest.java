package io.moldau.broker.acl;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.Random;
import org.apache.kafka.server.authorizer.internals.CidrUtils;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostPatternTest {
    @ParameterizedTest
    @CsvSource({
        "127.0.0.0/8, 127.0.0.1, true",
        "127.9.9.9/8, 127.0.0.1, true",
        "127.000.000.000/08, 127.0.0.1, true",
        "10.0.0.0/24, 10.0.0.255, true",
        "10.0.0.0/24, 10.0.1.0, false",
        "0.0.0.0/0, 192.0.2.1, true",
        "0.0.0.0/0, 0:0:0:0:0:0:0:1, false",
        "::/0, 127.0.0.1, false",
        "::1, 0:0:0:0:0:0:0:1, true",
        "[::1], 0:0:0:0:0:0:0:1, true",
        "[::1]/128, 0:0:0:0:0:0:0:2, false",
        "2001:DB8::/32, 2001:db8:0:0:0:0:0:7, true",
        "::ffff:10.0.0.1, 10.0.0.1, true",
        "::ffff:a00:1, 10.0.0.1, true",
        "::ffff:10.0.0.0/104, 10.9.9.9, true",
        "::ffff:10.0.0.0/104, 11.0.0.0, false",
        "fe80::/10, fe80:0:0:0:0:0:0:1%2, true",
        "fe80::1, fe80:0:0:0:0:0:0:1%eth0, true",
        "fe80::1%2, fe80:0:0:0:0:0:0:1%2, true",
        "fe80::1%2, fe80:0:0:0:0:0:0:1%3, false",
        "localhost, 127.0.0.1, false"
    })
    void addressesAreComparedByValue(String pattern, String client, boolean matches) {
        assertThat(HostPattern.matches(pattern, client)).isEqualTo(matches);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "localhost",
                "localhost/8",
                "10.0.0.*",
                " 10.0.0.1",
                "/10.0.0.1",
                "10.1",
                "10.0.0.256",
                "10.0.0.1:9092",
                "10.0.0.0/33",
                "10.0.0.0/255.0.0.0",
                "10.0.0.1,10.0.0.2",
                "::/129",
                "[::1",
                ":",
                "::ffff:0:0/95"
            })
    void otherTextIsInvalid(String pattern) {
        assertThat(HostPattern.isValid(pattern)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 16})
    void rangesMatchAsInKafka(int addressBytes) throws Exception {
        var random = new Random(1);
        for (int i = 0; i < 2_000; i++) {
            var bytes = new byte[addressBytes];
            random.nextBytes(bytes);
            var range =
                    InetAddress.getByAddress(bytes).getHostAddress()
                            + "/"
                            + random.nextInt(addressBytes * 8 + 1);
            bytes[random.nextInt(addressBytes)] ^= (byte) (1 << random.nextInt(8));
            var client = InetAddress.getByAddress(bytes).getHostAddress();

            assertThat(HostPattern.matches(range, client))
                    .as("%s in %s", client, range)
                    .isEqualTo(CidrUtils.isInRange(client, range));
        }
    }
}
