package dev.quorumgate.admin.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TableRendererTest {
    @Test
    void indentsMultilineValuesAndEscapesNewlinesInRows() {
        Report report = new Report()
                .addField("text", Cell.of("an error\nm x\u001b\n  ^"))
                .addField("series", Cell.of(0));
        report.addSection("jobs").addColumn("job").addRow(Cell.of("a\nb"));

        assertThat(TableRenderer.write(report, false).lines())
                .containsExactly(
                        "text    an error", "        m x\\u001b", "          ^", "series  0", "", "JOB", "a\\nb");
    }

    @Test
    void hidesOptionalColumnsAndWrapsCellsToFit() {
        Report report = jobsReport("backup", "etl");

        assertThat(report.fitToWidth(34, List.of("groups"))).containsExactly("GROUPS");
        assertThat(TableRenderer.write(report, false).lines())
                .containsExactly(
                        "JOB     FAILURE",
                        "backup  the run has not ended",
                        "        within 1h",
                        "etl     the run has not ended",
                        "        within 1h");
    }

    @Test
    void keepsTableUnchangedWithinWidth() {
        Report report = jobsReport("a", "b");

        assertThat(report.fitToWidth(80, List.of("groups"))).isEmpty();
        assertThat(TableRenderer.write(report, false)).isEqualTo(TableRenderer.write(jobsReport("a", "b"), false));
    }

    @Test
    void keepsAllColumnsOfSingleRow() {
        Report report = jobsReport("backup");

        assertThat(report.fitToWidth(40, List.of("groups"))).isEmpty();
        assertThat(TableRenderer.write(report, false).lines()).contains("JOB      backup", "GROUPS   1");
    }

    @Test
    void neverTruncatesNamesAtAnyWidth() {
        for (int width = 1; width < 200; width++) {
            Report report = jobsReport("𝒳".repeat(150), "a\u001b\nb");
            report.fitToWidth(width, List.of("groups"));
            String table = TableRenderer.write(report, false);

            assertThat(table.lines().mapToInt(TableRenderer::measureWidth).max().orElseThrow())
                    .isLessThanOrEqualTo(Math.max(width, "JOB  FAILURE".length()));
            assertThat(table.replaceAll("[ -~\n]", "")).isEqualTo("𝒳".repeat(150));
        }
    }

    private static Report jobsReport(String... names) {
        Report report = new Report();
        Report.Section jobs = report.addSection("jobs")
                .addColumn("job")
                .addNumberColumn("groups")
                .addColumn("due")
                .addColumn("failure");
        for (String name : names) {
            jobs.addRow(Cell.of(name), Cell.of(1), Cell.empty(), Cell.of("the run has not ended within 1h"));
        }
        return report;
    }
}
