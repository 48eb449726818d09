package dev.quorumgate.common.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QuantitiesTest {
    /** Each expected string is Go's output for the parsed input duration. */
    @ParameterizedTest(name = "{0} is {1}")
    @CsvSource({
        "0,0s",
        "0s,0s",
        "5m,5m0s",
        "1h,1h0m0s",
        "90s,1m30s",
        "3600.5s,1h0m0.5s",
        "1.5h,1h30m0s",
        ".5s,500ms",
        "1.s,1s",
        "+15s,15s",
        "1500us,1.5ms",
        "1500ns,1.5µs",
        "7ns,7ns",
        "2m1h,1h2m0s",
        "100h,100h0m0s",
    })
    void parsesAndFormatsDurationsLikeGo(String text, String formatted) {
        assertThat(Quantities.parseDuration(text).map(Quantities::formatGoDuration))
                .contains(formatted);
    }

    @ParameterizedTest(name = "{0} is {1}")
    @CsvSource({"1d,1d", "1.5d,1d12h", "2w1d30m,15d30m", "1y,365d"})
    void parsesPrometheusDurationUnits(String text, String formatted) {
        assertThat(Quantities.parseDuration(text).map(Quantities::formatShortDuration))
                .contains(formatted);
    }

    @Test
    void rejectsVeryLongDurationString() {
        assertThat(Quantities.parseDuration("1s".repeat(100_000))).isEmpty();
    }

    @ParameterizedTest(name = "\"{0}\"")
    @ValueSource(strings = {"", "5", "s", ".s", "-5s", "5 s", "5D", "1mo", "300y", "1e3s", "9999999h", "5S"})
    void rejectsInvalidDurations(String text) {
        assertThat(Quantities.parseDuration(text)).isEmpty();
    }
}
