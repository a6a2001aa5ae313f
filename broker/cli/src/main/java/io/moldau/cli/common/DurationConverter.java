package io.moldau.cli.common;

import io.moldau.broker.text.Durations;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Reads an option that is a number of seconds or minutes, or a duration with a unit. Java's parser
/// for numbers would read `1d` as 1.
public abstract class DurationConverter implements ITypeConverter<Double> {
    private final String unit;
    private final long unitMs;

    public static final class Seconds extends DurationConverter {
        public Seconds() {
            super("seconds", 1_000);
        }
    }

    public static final class Minutes extends DurationConverter {
        public Minutes() {
            super("minutes", 60_000);
        }
    }

    private DurationConverter(String unit, long unitMs) {
        this.unit = unit;
        this.unitMs = unitMs;
    }

    @Override
    public final Double convert(String text) {
        if (text.matches("[+-]?(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d+)?")) {
            return Double.valueOf(text);
        }
        return Durations.parseMs(text)
                .map(ms -> ms.doubleValue() / unitMs)
                .orElseThrow(() ->
                        new TypeConversionException(
                                "'%s' is neither a number of %s nor a duration in %s"
                                        .formatted(text, unit, Durations.UNITS)));
    }
}
