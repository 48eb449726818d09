package dev.quorumgate.admin.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TableTest {
    @Test
    void indentsFurtherLinesOfAFactAndKeepsARowOnOneLine() {
        Report report =
                new Report().fact("text", Cell.of("an error\nm x\u001b\n  ^")).fact("series", Cell.of(0));
        report.section("jobs").column("job").row(Cell.of("a\nb"));

        assertThat(Table.write(report, false).lines())
                .containsExactly(
                        "text    an error", "        m x\\u001b", "          ^", "series  0", "", "JOB", "a\\nb");
    }
}
