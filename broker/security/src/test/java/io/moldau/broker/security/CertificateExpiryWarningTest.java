package io.moldau.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class CertificateExpiryWarningTest {
    private final CertificateExpiryWarning warning = new CertificateExpiryWarning("replace it");

    private long[] daysWithAWarning(LongStream daysLeft) {
        return daysLeft.filter(days -> warning.check(new CertificateValidity("SSL", days)))
                .toArray();
    }

    @Test
    void warnsThirtyAndSevenDaysBeforeExpiryAndAtExpiry() {
        assertThat(daysWithAWarning(LongStream.iterate(400, days -> days > -10, days -> days - 1)))
                .containsExactly(29, 6, -1);
    }

    @Test
    void warnsAgainForARenewedCertificate() {
        assertThat(daysWithAWarning(LongStream.of(3, 2, 365, 29))).containsExactly(3, 29);
    }
}
