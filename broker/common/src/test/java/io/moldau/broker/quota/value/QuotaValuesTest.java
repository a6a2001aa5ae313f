package io.moldau.broker.quota.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.setting.InvalidSettingException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuotaValuesTest {
    @ParameterizedTest
    @CsvSource({
        "producer_byte_rate, 10MiB, 10485760, 10MiB",
        "producer_byte_rate, 1.5 mib/s, 1572864, 1536KiB",
        "consumer_byte_rate, 1e7, 10000000, 10000000",
        "consumer_byte_rate, 2048TiB, 2251799813685248, 2048TiB",
        "request_percentage, 12.5%, 12.5, 12.5",
        "controller_mutation_rate, 1024/s, 1024, 1024"
    })
    void readsAndWritesExactValues(String name, String text, double value, String formatted) {
        var key = QuotaValues.key(name);

        assertThat(QuotaValues.parse(key, text)).isEqualTo(value);
        assertThat(QuotaValues.format(key, value)).isEqualTo(formatted);
        assertThat(QuotaValues.parse(key, formatted)).isEqualTo(value);
    }

    @ParameterizedTest
    @CsvSource({
        "producer_byte_rate, 10MB, a power of 1000 or of 1024",
        "producer_byte_rate, 50%, a size such as 10MiB",
        "producer_byte_rate, NaN, use a number",
        "request_percentage, 10d, use a number",
        "connection_creation_rate, 1KiB, use a number",
        "producer_rate, 1, The quotas are producer_byte_rate"
    })
    void rejectsWhatItCouldMisread(String name, String text, String message) {
        assertThatThrownBy(() -> QuotaValues.parse(QuotaValues.key(name), text))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining(message);
    }
}
