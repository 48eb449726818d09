package dev.quorumgate.http.pages.view;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnitsTest {
    @ParameterizedTest(name = "{0} {2}")
    @CsvSource({
        "backup_bytes, '', 29687012345, 27.6 GiB", "sent_bytes_total, '', 1048575, 1.0 MiB",
                "delta_bytes, '', -2048, -2.0 KiB", "size, bytes, 1536, 1.5 KiB",
        "run_seconds, '', 412, 6 min 52 s", "run_seconds_sum, '', 11100, 3 h 5 min", "run_seconds, '', 172800, 2 d",
                "run_seconds, '', 0.25, 250 ms",
        "latency_ms, '', 12500, 12.5 s", "small_bytes, '', 1023, ''", "run_seconds, '', NaN, ''",
                "run_seconds_count, '', 412, ''",
        "sent_bytes_per_second, '', 4096, ''", "last_success_timestamp_seconds, '', 1.7e9, ''"
    })
    void formatsValueInHumanReadableUnit(String name, String unit, double value, String expected) {
        assertThat(Units.formatWithUnit(name, unit, value).orElse("")).isEqualTo(expected);
    }
}
