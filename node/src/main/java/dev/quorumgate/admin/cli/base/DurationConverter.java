package dev.quorumgate.admin.cli.base;

import dev.quorumgate.common.text.Quantities;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a timeout flag of up to 24 hours, with the same duration syntax as node flags and rules. */
public final class DurationConverter implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
        return parse(text, Duration.ofDays(1), "500ms, 15s or 1m30s, up to 24h");
    }

    /** Parses a maximum age, such as the value of {@code --since}, of up to 3650 days. */
    public static final class AgeConverter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return parse(text, Duration.ofDays(3650), "10m, 1h30m or 7d, up to 3650d");
        }
    }

    private static Duration parse(String text, Duration max, String expected) {
        return Quantities.parseDuration(text)
                .filter(each -> each.toMillis() > 0 && each.compareTo(max) <= 0)
                .orElseThrow(() -> new TypeConversionException(
                        "expected a duration such as " + expected + ", got '" + text + "'"));
    }
}
