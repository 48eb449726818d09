package dev.quorumgate.admin.cli.base;

import dev.quorumgate.common.text.Quantities;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads how long a command may wait, in the format of the node's flags and rules. */
public final class DurationConverter implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
        return read(text, Duration.ofDays(1), "500ms, 15s or 1m30s, up to 24h");
    }

    /** Reads how far a command looks into the past. */
    public static final class Age implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return read(text, Duration.ofDays(3650), "10m, 1h30m or 7d, up to 3650d");
        }
    }

    private static Duration read(String text, Duration max, String expected) {
        return Quantities.duration(text)
                .filter(each -> each.toMillis() > 0 && each.compareTo(max) <= 0)
                .orElseThrow(() -> new TypeConversionException(
                        "expected a duration such as " + expected + ", got '" + text + "'"));
    }
}
