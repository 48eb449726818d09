package dev.quorumgate.admin.cli.importing;

import dev.quorumgate.admin.cli.base.CliMessages;
import dev.quorumgate.admin.cli.importing.GroupUploader.GroupResult;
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

    private final List<GroupResult> groups;
    private final boolean isDryRun;
    private final List<GroupResult> listedGroups = new ArrayList<>();

    /**
     * Creates a report.
     *
     * @param isTableOutput true to limit the rows per result and omit unchanged groups
     */
    ImportReport(List<GroupResult> groups, boolean isDryRun, boolean isTableOutput) {
        this.groups = groups;
        this.isDryRun = isDryRun;
        for (Result result : Result.values()) {
            long tableRows = result == Result.UNCHANGED ? 0 : ROWS_MAX;
            long rows = !isTableOutput || result == Result.REFUSED ? Long.MAX_VALUE : tableRows;
            filterByResult(result)
                    .sorted(Comparator.comparing(GroupResult::key))
                    .limit(rows)
                    .forEach(listedGroups::add);
        }
        listedGroups.sort(Comparator.comparing(GroupResult::key));
    }

    long countGroups(Result result) {
        return filterByResult(result).count();
    }

    /** Returns whether a group was rejected, or lost counts in a cluster whose upgrade from 0.6 is unfinished. */
    boolean hasFailures() {
        return countGroups(Result.REFUSED)
                        + countGroups(PushReply.OwnTotals.KEPT)
                        + countGroups(PushReply.OwnTotals.REPLACED)
                > 0;
    }

    /** Returns the number of groups omitted from the table because of the row limit. */
    long unlistedGroupCount() {
        return Math.max(0, groups.size() - countGroups(Result.UNCHANGED) - listedGroups.size());
    }

    Report build(ImportSource source, ImportWarnings warnings) {
        Report report = new Report()
                .addField("source", Cell.of(source.name()))
                .addField("source_version", Cell.of(source.version()))
                .addField("dry_run", Cell.of(isDryRun))
                .addField("stored", formatStoredLabel(), formatGroupCount(Result.STORED))
                .addField(
                        "series",
                        Cell.of(filterByResult(Result.STORED)
                                .mapToLong(GroupResult::series)
                                .sum()))
                .addField("unchanged", formatGroupCount(Result.UNCHANGED))
                .addField("newer_here", "pushed here since", formatGroupCount(Result.PUSHED_SINCE))
                .addField("deleted_here", "deleted here since", formatGroupCount(Result.DELETED_SINCE))
                .addField("refused", formatGroupCount(Result.REFUSED));
        Report.Section section = report.addSection("groups")
                .addColumn("group")
                .addNumberColumn("families")
                .addNumberColumn("series")
                .addColumn("result");
        for (GroupResult group : listedGroups) {
            section.addRow(
                    CliMessages.labelsCell(GroupUploader.toProtoLabels(group.key())),
                    Cell.of(group.families()),
                    Cell.of(group.series()),
                    formatResult(group));
        }
        warnings.appendTo(report);
        return report;
    }

    /** Returns the warnings about series that later pushes do not add to. */
    List<String> buildWarnings() {
        List<String> warnings = new ArrayList<>();
        long unmerged = countGroups(PushReply.OwnTotals.APART);
        if (unmerged > 0) {
            warnings.add("warning: " + unmerged
                    + " groups have labels that drop_labels removes, so pushes do not add to their series"
                    + (isDryRun ? "; --add-to-totals removes the labels" : ""));
        }
        return warnings;
    }

    private long countGroups(PushReply.OwnTotals effect) {
        return groups.stream().filter(group -> group.totals() == effect).count();
    }

    private Cell formatResult(GroupResult group) {
        return switch (group.totals()) {
            case KEPT -> Cell.of("has totals of its own, not changed; --add-to-totals adds to them");
            case REPLACED -> Cell.of(formatStoredLabel() + ", in place of totals that were pushed here");
            case ADDED_TO -> Cell.of(isDryRun ? "would be added to the totals" : "added to the totals");
            case IMPORTED_BEFORE -> Cell.of("the totals have an earlier import, not changed");
            case APART -> Cell.of(formatStoredLabel() + ", with labels that pushes lose");
            default -> formatDefaultResult(group);
        };
    }

    private Cell formatDefaultResult(GroupResult group) {
        return switch (group.result()) {
            case STORED -> Cell.of(formatStoredLabel());
            case UNCHANGED -> Cell.of("unchanged");
            case PUSHED_SINCE -> Cell.of("pushed here since, not changed");
            case DELETED_SINCE -> Cell.of("deleted here since; --undo-deletions copies it");
            case REFUSED -> Cell.of("refused: " + group.refusal()).withStyle(CellStyle.BAD);
        };
    }

    private String formatStoredLabel() {
        return isDryRun ? "would be stored" : "stored";
    }

    private Cell formatGroupCount(Result result) {
        long count = countGroups(result);
        return Cell.of(count, CliMessages.formatGroupCount(count));
    }

    private Stream<GroupResult> filterByResult(Result result) {
        return groups.stream().filter(group -> group.result() == result);
    }
}
