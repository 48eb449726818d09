package dev.quorumgate.admin.cli.doctor;

import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.CellStyle;
import dev.quorumgate.admin.cli.output.Report;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** The results of the checks, in their order. Used by one thread. */
public final class Findings {
    private final List<Finding> all = new ArrayList<>();

    /** The severity. */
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
     * A result.
     *
     * @param check kind of things that were checked
     * @param where such as a member, or a job in a file
     * @param advice empty if there is nothing to do
     */
    public record Finding(String check, Level level, String where, String what, String advice) {}

    /** Adds that a member could not be asked about itself. */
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

    /** Adds that everything is fine, unless the check has added a problem since there were {@code before} results. */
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

    /** Writes only the problems, with the errors first. They are no table, because its advice would be beyond the edge of the screen. */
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

    /** Writes all results as a table. */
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
