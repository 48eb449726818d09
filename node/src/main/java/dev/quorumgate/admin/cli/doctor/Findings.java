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
    private final List<Finding> all = new ArrayList<>();

    public enum Level {
        OK(CellStyle.GOOD),
        WARNING(CellStyle.WARNING),
        ERROR(CellStyle.BAD);

        private final CellStyle mood;

        Level(CellStyle mood) {
            this.mood = mood;
        }

        private String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * One result of a {@code doctor} check.
     *
     * @param check the name of the check, such as "disk"
     * @param where the subject of the finding, such as a member or a scrape job
     * @param advice the suggested fix, or an empty string if no action is needed
     */
    public record Finding(String check, Level level, String where, String what, String advice) {}

    /** Adds an error for a member whose diagnostics request failed. */
    public void unasked(String member, String why) {
        error(
                "members",
                member,
                "it does not respond to the diagnostics request: " + why,
                "try again, or call " + "only this member with --endpoints");
    }

    void ok(String check, String where, String what) {
        all.add(new Finding(check, Level.OK, where, what, ""));
    }

    void warning(String check, String where, String what, String advice) {
        all.add(new Finding(check, Level.WARNING, where, what, advice));
    }

    void error(String check, String where, String what, String advice) {
        all.add(new Finding(check, Level.ERROR, where, what, advice));
    }

    /**
     * Adds an OK finding, unless the check has already added other findings.
     *
     * @param before the value of {@link #size} when the check started
     */
    void okUnlessMoreThan(int before, String check, String where, String what) {
        if (all.size() == before) {
            ok(check, where, what);
        }
    }

    int size() {
        return all.size();
    }

    public List<Finding> all() {
        return List.copyOf(all);
    }

    public boolean hasError() {
        return all.stream().anyMatch(each -> each.level == Level.ERROR);
    }

    /**
     * Returns a report of the errors, followed by the warnings. The report is not a table, because an advice column
     * would not fit on the screen.
     */
    Report problems() {
        Report report = new Report();
        all.stream()
                .filter(each -> each.level != Level.OK)
                .sorted(Comparator.comparing(Finding::level).reversed())
                .forEach(each -> report.fact(
                        each.check,
                        Cell.of(each.level.word() + "  " + each.where + ": " + each.what + "\nwhat to do: "
                                        + each.advice)
                                .in(each.level.mood)));
        return withCounts(report);
    }

    private Report withCounts(Report report) {
        long errors = count(Level.ERROR);
        long warnings = count(Level.WARNING);
        return report.fact("errors", Cell.of(errors).in(errors == 0 ? CellStyle.GOOD : CellStyle.BAD))
                .fact("warnings", Cell.of(warnings).in(warnings == 0 ? CellStyle.GOOD : CellStyle.WARNING))
                .fact("passed", Cell.of(count(Level.OK)));
    }

    /** Returns a report with a table of all findings. */
    public Report report() {
        Report report = withCounts(new Report());
        Report.Section section = report.section("findings")
                .column("check")
                .column("result")
                .column("where")
                .column("what", "FOUND")
                .column("advice", "WHAT TO DO");
        for (Finding each : all) {
            section.row(
                    Cell.of(each.check),
                    Cell.of(each.level.word()).in(each.level.mood),
                    Cell.of(each.where),
                    Cell.of(each.what),
                    Cell.of(each.advice));
        }
        return report;
    }

    private long count(Level level) {
        return all.stream().filter(each -> each.level == level).count();
    }
}
