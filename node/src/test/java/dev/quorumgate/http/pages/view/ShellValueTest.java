package dev.quorumgate.http.pages.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.metrics.model.Label;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Verifies that a ping command copied from the job page reports to the intended check when the check's labels contain a
 * wildcard.
 */
class ShellValueTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            instance | 3f2a9c1b7d4e         | *       | $(hostname)
            pod      | etl-29001440-x7k2p   | etl-*   | $(hostname)
            instance | agent                | ''      | $(hostname)
            date     | 2026-12-30           | *       | ${RUN_ID:?}
            instance | 20261230T02Z         | *       | ${RUN_ID:?}
            instance | etl-2026-12-30       | etl-*   | etl-${RUN_ID:?}
            instance | etl-2026-12-30T02:00 | etl-*   | etl-${RUN_ID:?}
            instance | $a b-20261230        | $a b-*  | %24a%20b-${RUN_ID:?}
            build    | 3f2a9c1b7d4e         | *       | ${RUN_ID:?}
            run_id   | 123456789012         | *       | ${RUN_ID:?}
            """)
    void usesHostnameOnlyForPodsAndContainers(String name, String value, String pattern, String expected) {
        assertThat(JobPage.toShellExpression(new Label(name, value), pattern)).isEqualTo(expected);
    }
}
