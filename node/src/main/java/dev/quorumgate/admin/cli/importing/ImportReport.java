package dev.quorumgate.admin.cli.importing;

import dev.quorumgate.admin.cli.base.CliMessages;
import dev.quorumgate.admin.cli.importing.GroupUploader.Pushed;
import dev.quorumgate.admin.cli.importing.GroupUploader.Result;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.CellStyle;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.PushReply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Builds the CLI output of a Pushgateway import: the number of groups per result, and a list of groups sorted by
 * grouping key.
 */
final class ImportReport {
    /**
     * The maximum number of table rows per import result. Rejected groups are always listed, because each needs
     * attention.
     */
    private static final int ROWS_MAX = 20;

    private final List<Pushed> groups;
    private final boolean isDryRun;
    private final List<Pushed> listed = new ArrayList<>();

    /**
     * Creates a report.
     *
     * @param isForPeople true to limit the rows per result and omit unchanged groups
     */
    ImportReport(List<Pushed> groups, boolean isDryRun, boolean isForPeople) {
        this.groups = groups;
        this.isDryRun = isDryRun;
        for (Result result : Result.values()) {
            long tableRows = result == Result.UNCHANGED ? 0 : ROWS_MAX;
            long rows = !isForPeople || result == Result.REFUSED ? Long.MAX_VALUE : tableRows;
            with(result).sorted(Comparator.comparing(Pushed::key)).limit(rows).forEach(listed::add);
        }
        listed.sort(Comparator.comparing(Pushed::key));
    }

    long count(Result result) {
        return with(result).count();
    }

    /** Returns the number of groups omitted from the table because of the row limit. */
    long unlisted() {
        return Math.max(0, groups.size() - count(Result.UNCHANGED) - listed.size());
    }

    Report of(ImportSource source, ImportWarnings losses) {
        Report report = new Report()
                .fact("source", Cell.of(source.name()))
                .fact("source_version", Cell.of(source.version()))
                .fact("dry_run", Cell.of(isDryRun))
                .fact("stored", stored(), total(Result.STORED))
                .fact(
                        "series",
                        Cell.of(with(Result.STORED).mapToLong(Pushed::series).sum()))
                .fact("unchanged", total(Result.UNCHANGED))
                .fact("newer_here", "pushed here since", total(Result.PUSHED_SINCE))
                .fact("deleted_here", "deleted here since", total(Result.DELETED_SINCE))
                .fact("refused", total(Result.REFUSED));
        Report.Section section = report.section("groups")
                .column("group")
                .number("families")
                .number("series")
                .column("result");
        for (Pushed each : listed) {
            section.row(
                    CliMessages.group(GroupUploader.labels(each.key())),
                    Cell.of(each.families()),
                    Cell.of(each.series()),
                    result(each));
        }
        losses.appendTo(report);
        return report;
    }

    /** Returns a warning for each way in which the import leaves aggregated totals incomplete. */
    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        long kept = count(PushReply.OwnTotals.KEPT);
        long replaced = count(PushReply.OwnTotals.REPLACED);
        if (kept > 0) {
            warnings.add("warning: the totals of " + kept
                    + " groups lack the imported counts, because they have newer pushes in this cluster;"
                    + " --add-to-totals adds those counts, so do not use it if an earlier version has imported them");
        }
        if (replaced > 0) {
            warnings.add("warning: the totals of " + replaced + " groups " + (isDryRun ? "would be" : "were")
                    + " replaced, including the counts that were pushed to this cluster"
                    + (isDryRun ? "; --add-to-totals keeps those counts" : ""));
        }
        long apart = count(PushReply.OwnTotals.APART);
        if (apart > 0) {
            warnings.add("warning: " + apart
                    + " groups have labels that drop_labels removes, so pushes do not add to their series"
                    + (isDryRun ? "; --add-to-totals removes the labels" : ""));
        }
        return warnings;
    }

    private long count(PushReply.OwnTotals effect) {
        return groups.stream().filter(group -> group.totals() == effect).count();
    }

    private Cell result(Pushed group) {
        return switch (group.totals()) {
            case KEPT -> Cell.of("has totals of its own, not changed; --add-to-totals adds to them");
            case REPLACED -> Cell.of(stored() + ", in place of totals that were pushed here");
            case ADDED_TO -> Cell.of(isDryRun ? "would be added to the totals" : "added to the totals");
            case IMPORTED_BEFORE -> Cell.of("the totals have an earlier import, not changed");
            case APART -> Cell.of(stored() + ", with labels that pushes lose");
            default -> usualResult(group);
        };
    }

    private Cell usualResult(Pushed group) {
        return switch (group.result()) {
            case STORED -> Cell.of(stored());
            case UNCHANGED -> Cell.of("unchanged");
            case PUSHED_SINCE -> Cell.of("pushed here since, not changed");
            case DELETED_SINCE -> Cell.of("deleted here since; --undo-deletions copies it");
            case REFUSED -> Cell.of("refused: " + group.refusal()).in(CellStyle.BAD);
        };
    }

    private String stored() {
        return isDryRun ? "would be stored" : "stored";
    }

    private Cell total(Result result) {
        long count = count(result);
        return Cell.of(count, CliMessages.groups(count));
    }

    private Stream<Pushed> with(Result result) {
        return groups.stream().filter(group -> group.result() == result);
    }
}
