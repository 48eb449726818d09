package dev.quorumgate.admin.cli.importing;

import dev.quorumgate.admin.cli.base.CliMessages;
import dev.quorumgate.admin.cli.importing.BackupImport.ImportedGroup;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.CellStyle;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.state.command.Hint.BackupEffect;
import dev.quorumgate.storage.backup.BackupManifest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the CLI output of a backup import. Counts all groups, but lists only a limited number per result. Not
 * thread-safe.
 */
final class BackupImportReport {
    private static final int TABLE_ROWS_MAX = 20;
    private static final int DATA_ROWS_MAX = 1000;

    private enum Result {
        STORED,
        UNCHANGED,
        PUSHED_SINCE,
        REFUSED
    }

    private final boolean isDryRun;
    private final boolean isTableOutput;
    private final Map<Result, Long> resultCounts = new EnumMap<>(Result.class);
    private final Map<BackupEffect, Long> effectCounts = new EnumMap<>(BackupEffect.class);
    private final List<ImportedGroup> listedGroups = new ArrayList<>();
    private long groupCount;
    private long unlistedCount;
    private long seriesCount;

    BackupImportReport(boolean isDryRun, boolean isTableOutput) {
        this.isDryRun = isDryRun;
        this.isTableOutput = isTableOutput;
    }

    void add(ImportedGroup group) {
        Result result = classify(group);
        groupCount++;
        group.effects().forEach(effect -> effectCounts.merge(effect, 1L, Long::sum));
        if (result == Result.STORED) {
            seriesCount += group.series();
        }
        if (resultCounts.merge(result, 1L, Long::sum) <= (isTableOutput ? TABLE_ROWS_MAX : DATA_ROWS_MAX)) {
            listedGroups.add(group);
        } else {
            unlistedCount++;
        }
    }

    private static Result classify(ImportedGroup group) {
        if (group.refusal().isPresent()) {
            return Result.REFUSED;
        }
        if (hasChanged(group)) {
            return Result.STORED;
        }
        return group.effects().isEmpty() ? Result.UNCHANGED : Result.PUSHED_SINCE;
    }

    private static boolean hasChanged(ImportedGroup group) {
        return Stream.of(BackupEffect.STORED, BackupEffect.ADDED, BackupEffect.RUNS)
                .anyMatch(group.effects()::contains);
    }

    long groupCount() {
        return groupCount;
    }

    boolean hasRefusals() {
        return resultCounts.containsKey(Result.REFUSED);
    }

    /**
     * Builds the report from the groups added so far.
     *
     * @param rules the text of the cluster's current rules, for comparison with the backup's rules
     */
    Report build(BackupImport backup, String rules) {
        BackupManifest manifest = backup.outline().manifest();
        Report report = new Report()
                .addField("source", Cell.of(backup.file().toString()))
                .addField("source_version", Cell.of(manifest.version()))
                .addField("taken", Cell.ofTime(manifest.takenAt(), Instant.now()))
                .addField("dry_run", Cell.of(isDryRun))
                .addField("stored", prefixIfDryRun("stored"), formatGroupCount(Result.STORED))
                .addField("series", Cell.of(seriesCount))
                .addField("unchanged", formatGroupCount(Result.UNCHANGED))
                .addField("newer_here", "pushed here since", formatGroupCount(Result.PUSHED_SINCE))
                .addField("refused", formatGroupCount(Result.REFUSED))
                .addField(
                        "totals_added",
                        "totals",
                        Cell.of(
                                countGroups(BackupEffect.ADDED),
                                prefixIfDryRun("added") + " in " + countGroups(BackupEffect.ADDED)
                                        + " groups that have started from zero since the backup"))
                .addField(
                        "runs_restored",
                        "runs",
                        Cell.of(
                                countGroups(BackupEffect.RUNS),
                                prefixIfDryRun("restored") + " in " + countGroups(BackupEffect.RUNS)
                                        + " groups, with their settings, and without unfinished runs"))
                .addField(
                        "rules_differ",
                        "rules",
                        formatRulesComparison(backup.outline().rest().rules().text(), rules));
        Report.Section section = report.addSection("groups")
                .addColumn("group")
                .addNumberColumn("families")
                .addNumberColumn("series")
                .addColumn("result");
        for (ImportedGroup group : listedGroups) {
            section.addRow(
                    CliMessages.labelsCell(GroupUploader.toProtoLabels(group.key())),
                    Cell.of(group.families()),
                    Cell.of(group.series()),
                    formatResult(group));
        }
        return report;
    }

    private static Cell formatRulesComparison(String backupRules, String currentRules) {
        if (backupRules.isBlank() || backupRules.equals(currentRules)) {
            return Cell.of(
                    !backupRules.equals(currentRules),
                    "not imported; the backup has " + (backupRules.isBlank() ? "none" : "the same rules"));
        }
        return Cell.of(
                        true,
                        "not imported, and they differ from the cluster's;"
                                + " 'backup inspect FILE --rules' prints the backup's rules")
                .withStyle(CellStyle.WARNING);
    }

    List<String> buildMessages() {
        List<String> messages = new ArrayList<>();
        if (countGroups(BackupEffect.NEWER_IN_TRASH) > 0) {
            messages.add("warning: " + countGroups(BackupEffect.NEWER_IN_TRASH)
                    + " groups were pushed between the backup and their deletion"
                    + (isDryRun
                            ? "; run 'quorumgate group restore' first, because the trash still has that state"
                            : ", and lack those pushes"));
        }
        if (countGroups(BackupEffect.GAUGES_KEPT) > 0) {
            messages.add(
                    "warning: summed gauges in " + countGroups(BackupEffect.GAUGES_KEPT)
                            + " groups keep their current values, because it is unknown whether they include the backup's values");
        }
        if (!resultCounts.containsKey(Result.STORED) && !hasRefusals()) {
            messages.add(
                    "there is nothing to restore from this backup; if the data was lost before the backup, specify an older file");
        }
        if (unlistedCount > 0) {
            messages.add(unlistedCount + " more groups are not listed; --job and --match narrow the selection");
        }
        return messages;
    }

    private Cell formatResult(ImportedGroup group) {
        if (group.refusal().isPresent()) {
            return Cell.of((hasChanged(group) ? "refused in part: " : "refused: ")
                            + group.refusal().get())
                    .withStyle(CellStyle.BAD);
        }
        return Cell.of(
                group.effects().isEmpty()
                        ? "unchanged"
                        : group.effects().stream().map(this::describeEffect).collect(Collectors.joining("; ")));
    }

    private String describeEffect(BackupEffect effect) {
        return switch (effect) {
            case STORED -> prefixIfDryRun("stored");
            case ADDED -> prefixIfDryRun("added to the totals");
            case RUNS -> "runs " + prefixIfDryRun("restored");
            case PUSHED_SINCE -> "later pushes stay";
            case TOTALS_KEPT -> "totals that began before the backup stay";
            case GAUGES_KEPT -> "summed gauges stay";
            case NEWER_IN_TRASH -> "older than the deleted state";
            case SENDERS_OVERLAP -> "processes have exported here too";
        };
    }

    private String prefixIfDryRun(String participle) {
        return isDryRun ? "would be " + participle : participle;
    }

    private long countGroups(BackupEffect effect) {
        return effectCounts.getOrDefault(effect, 0L);
    }

    private Cell formatGroupCount(Result result) {
        long count = resultCounts.getOrDefault(result, 0L);
        return Cell.of(count, CliMessages.formatGroupCount(count));
    }
}
