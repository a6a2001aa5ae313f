package io.moldau.broker.quota.value;

import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.broker.setting.SettingUnits;
import io.moldau.metadata.QuotaKey;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/// Parses and formats the names and values of quotas. The cluster checks their range.
@NullMarked
public final class QuotaValues {
    private static final List<String> SIZE_UNITS = List.of("", "KiB", "MiB", "GiB", "TiB");

    private QuotaValues() {}

    /// @throws InvalidSettingException there is no such quota
    public static QuotaKey key(String name) {
        return QuotaKey.forName(name)
                .orElseThrow(() ->
                        new InvalidSettingException(
                                "There is no quota %s. The quotas are %s."
                                        .formatted(name, allNames())));
    }

    private static String allNames() {
        return Arrays.stream(QuotaKey.values())
                .map(QuotaKey::toString)
                .collect(Collectors.joining(", "));
    }

    /// Parses a number, which may end with the [#unit]. A byte rate can be a size, such as `10MiB`.
    ///
    /// @throws InvalidSettingException the text is not such a value
    public static double parse(QuotaKey key, String text) {
        var name = key.toString();
        var amount = text.strip();
        if (amount.endsWith(unit(key))) {
            amount = amount.substring(0, amount.length() - unit(key).length()).strip();
        }
        try {
            return new BigDecimal(SettingUnits.toPlain(Map.of(name, amount)).get(name))
                    .doubleValue();
        } catch (NumberFormatException _) {
            throw new InvalidSettingException(
                    "Invalid value %s for %s: use a number%s."
                            .formatted(
                                    text,
                                    name,
                                    isByteRate(key) ? ", or a size such as 10MiB" : ""));
        }
    }

    /// Returns the exact value, such as `10MiB` or `0.5`, as [#parse] reads it.
    public static String format(QuotaKey key, double value) {
        int unit = 0;
        double amount = value;
        while (isByteRate(key) && amount % 1024 == 0 && unit < SIZE_UNITS.size() - 1) {
            amount /= 1024;
            unit++;
        }
        return number(amount).toPlainString() + SIZE_UNITS.get(unit);
    }

    /// Returns the value without a needless fraction or exponent.
    public static BigDecimal number(double value) {
        return new BigDecimal(BigDecimal.valueOf(value).stripTrailingZeros().toPlainString());
    }

    /// Returns what may follow a value: `%` or `/s`.
    public static String unit(QuotaKey key) {
        return key == QuotaKey.REQUEST_PERCENTAGE ? "%" : "/s";
    }

    private static boolean isByteRate(QuotaKey key) {
        return key == QuotaKey.PRODUCER_BYTE_RATE || key == QuotaKey.CONSUMER_BYTE_RATE;
    }
}
