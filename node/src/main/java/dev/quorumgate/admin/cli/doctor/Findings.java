package dev.quorumgate.admin.cli.doctor;

import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.CellStyle;
import dev.quorumgate.admin.cli.output.Report;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Collects the results of the {@code doctor} checks, in insertion order. Not thread-safe. */
public final class Findings {
    private final List<Finding> findings = new ArrayList<>();

    public enum Severity {
        OK(CellStyle.GOOD),
        WARNING(CellStyle.WARNING),
        ERROR(CellStyle.BAD);

        private final CellStyle style;

        Severity(CellStyle style) {
            this.style = style;
        }

        private String lowerCaseName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * One result of a {@code doctor} check.
     *
     * @param check the name of the check, such as "disk"
     * @param location the subject of the finding, such as a member or a scrape job
     * @param advice the suggested fix, or an empty string if no action is needed
     */
    public record Finding(String check, Severity severity, String location, String message, String advice) {}

    /** Adds an error for a member whose diagnostics request failed. */
    public void addDiagnosticsFailure(String member, String reason) {
        addError(
                "members",
                member,
                "it does not respond to the diagnostics request: " + reason,
                "try again, or call " + "only this member with --endpoints");
    }

    void addOk(String check, String location, String message) {
        findings.add(new Finding(check, Severity.OK, location, message, ""));
    }

    void addWarning(String check, String location, String message, String advice) {
        findings.add(new Finding(check, Severity.WARNING, location, message, advice));
    }

    void addError(String check, String location, String message, String advice) {
        findings.add(new Finding(check, Severity.ERROR, location, message, advice));
    }

    /**
     * Adds an OK finding, unless the check has already added other findings.
     *
     * @param sizeBefore the value of {@link #size} when the check started
     */
    void addOkIfNoNewFindings(int sizeBefore, String check, String location, String message) {
        if (findings.size() == sizeBefore) {
            addOk(check, location, message);
        }
    }

    int size() {
        return findings.size();
    }

    public List<Finding> toList() {
        return List.copyOf(findings);
    }

    public boolean hasError() {
        return findings.stream().anyMatch(finding -> finding.severity == Severity.ERROR);
    }

    /**
     * Returns a report of the errors, followed by the warnings. The report is not a table, because an advice column
     * would not fit on the screen.
     */
    Report toProblemReport() {
        Report report = new Report();
        findings.stream()
                .filter(finding -> finding.severity != Severity.OK)
                .sorted(Comparator.comparing(Finding::severity).reversed())
                .forEach(finding -> report.addField(
                        finding.check,
                        Cell.of(finding.severity.lowerCaseName() + "  " + finding.location + ": " + finding.message
                                        + "\nwhat to do: " + finding.advice)
                                .withStyle(finding.severity.style)));
        return addCounts(report);
    }

    private Report addCounts(Report report) {
        long errors = count(Severity.ERROR);
        long warnings = count(Severity.WARNING);
        return report.addField("errors", Cell.of(errors).withStyle(errors == 0 ? CellStyle.GOOD : CellStyle.BAD))
                .addField("warnings", Cell.of(warnings).withStyle(warnings == 0 ? CellStyle.GOOD : CellStyle.WARNING))
                .addField("passed", Cell.of(count(Severity.OK)));
    }

    /** Returns a report with a table of all findings. */
    public Report toFullReport() {
        Report report = addCounts(new Report());
        Report.Section section = report.addSection("findings")
                .addColumn("check")
                .addColumn("result")
                .addColumn("where")
                .addColumn("what", "FOUND")
                .addColumn("advice", "WHAT TO DO");
        for (Finding finding : findings) {
            section.addRow(
                    Cell.of(finding.check),
                    Cell.of(finding.severity.lowerCaseName()).withStyle(finding.severity.style),
                    Cell.of(finding.location),
                    Cell.of(finding.message),
                    Cell.of(finding.advice));
        }
        return report;
    }

    private long count(Severity severity) {
        return findings.stream().filter(finding -> finding.severity == severity).count();
    }
}
