package dev.quorumgate.admin.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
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

    @Test
    void hidesOptionalColumnsAndWrapsCellsToFit() {
        Report report = jobs("backup", "etl");

        assertThat(report.fitTo(34, List.of("groups"))).containsExactly("GROUPS");
        assertThat(Table.write(report, false).lines())
                .containsExactly(
                        "JOB     FAILURE",
                        "backup  the run has not ended",
                        "        within 1h",
                        "etl     the run has not ended",
                        "        within 1h");
    }

    @Test
    void leavesATableThatFits() {
        Report report = jobs("a", "b");

        assertThat(report.fitTo(80, List.of("groups"))).isEmpty();
        assertThat(Table.write(report, false)).isEqualTo(Table.write(jobs("a", "b"), false));
    }

    @Test
    void keepsAllColumnsOfASingleRow() {
        Report report = jobs("backup");

        assertThat(report.fitTo(40, List.of("groups"))).isEmpty();
        assertThat(Table.write(report, false).lines()).contains("JOB      backup", "GROUPS   1");
    }

    @Test
    void cutsNoNameAtAnyWidth() {
        for (int width = 1; width < 200; width++) {
            Report report = jobs("𝒳".repeat(150), "a\u001b\nb");
            report.fitTo(width, List.of("groups"));
            String table = Table.write(report, false);

            assertThat(table.lines().mapToInt(Table::width).max().orElseThrow())
                    .isLessThanOrEqualTo(Math.max(width, "JOB  FAILURE".length()));
            assertThat(table.replaceAll("[ -~\n]", "")).isEqualTo("𝒳".repeat(150));
        }
    }

    private static Report jobs(String... names) {
        Report report = new Report();
        Report.Section jobs = report.section("jobs")
                .column("job")
                .number("groups")
                .column("due")
                .column("failure");
        for (String name : names) {
            jobs.row(Cell.of(name), Cell.of(1), Cell.nothing(), Cell.of("the run has not ended within 1h"));
        }
        return report;
    }
}
