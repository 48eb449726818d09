package dev.quorumgate.admin.cli.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.admin.cli.group.GroupRestoreCommand;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class DurationConverterTest {
    @Test
    void sinceOptionAcceptsDaysAndWeeks() {
        Duration since = new CommandLine(new GroupRestoreCommand())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .parseArgs("--since", "1w1d")
                .matchedOptionValue("--since", Duration.ZERO);

        assertThat(since).hasDays(8);
    }

    @Test
    void rejectsDurationsOverOneDay() {
        assertThat(new DurationConverter().convert("1d")).hasHours(24);
        assertThatThrownBy(() -> new DurationConverter().convert("2d")).hasMessageContaining("up to 24h");
    }
}
