package dev.quorumgate.admin.cli.importing;

import dev.quorumgate.admin.cli.base.CliMessages;
import dev.quorumgate.admin.cli.importing.BackupImport.Imported;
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
    private final boolean isForPeople;
    private final Map<Result, Long> results = new EnumMap<>(Result.class);
    private final Map<BackupEffect, Long> effects = new EnumMap<>(BackupEffect.class);
    private final List<Imported> listed = new ArrayList<>();
    private long groups;
    private long unlisted;
    private long series;
    private boolean hasExports;

    BackupImportReport(boolean isDryRun, boolean isForPeople) {
        this.isDryRun = isDryRun;
        this.isForPeople = isForPeople;
    }

    void add(Imported group) {
        Result result = classify(group);
        groups++;
        group.effects().forEach(effect -> effects.merge(effect, 1L, Long::sum));
        if (result == Result.STORED) {
            series += group.series();
            hasExports |= group.hasExports();
        }
        if (results.merge(result, 1L, Long::sum) <= (isForPeople ? TABLE_ROWS_MAX : DATA_ROWS_MAX)) {
            listed.add(group);
        } else {
            unlisted++;
        }
    }

    private static Result classify(Imported group) {
        if (group.refusal().isPresent()) {
            return Result.REFUSED;
        }
        if (hasChanged(group)) {
            return Result.STORED;
        }
        return group.effects().isEmpty() ? Result.UNCHANGED : Result.PUSHED_SINCE;
    }

    private static boolean hasChanged(Imported group) {
        return Stream.of(BackupEffect.STORED, BackupEffect.ADDED, BackupEffect.RUNS)
                .anyMatch(group.effects()::contains);
    }

    long groups() {
        return groups;
    }

    boolean hasRefusals() {
        return results.containsKey(Result.REFUSED);
    }

    /**
     * Builds the report from the groups added so far.
     *
     * @param rules the text of the cluster's current rules, for comparison with the backup's rules
     */
    Report of(BackupImport backup, String rules) {
        BackupManifest manifest = backup.outline().manifest();
        Report report = new Report()
                .fact("source", Cell.of(backup.file().toString()))
                .fact("source_version", Cell.of(manifest.version()))
                .fact("taken", Cell.time(manifest.taken(), Instant.now()))
                .fact("dry_run", Cell.of(isDryRun))
                .fact("stored", would("stored"), total(Result.STORED))
                .fact("series", Cell.of(series))
                .fact("unchanged", total(Result.UNCHANGED))
                .fact("newer_here", "pushed here since", total(Result.PUSHED_SINCE))
                .fact("refused", total(Result.REFUSED))
                .fact(
                        "totals_added",
                        "totals",
                        Cell.of(
                                count(BackupEffect.ADDED),
                                would("added") + " in " + count(BackupEffect.ADDED)
                                        + " groups that have started from zero since the backup"))
                .fact(
                        "runs_restored",
                        "runs",
                        Cell.of(
                                count(BackupEffect.RUNS),
                                would("restored") + " in " + count(BackupEffect.RUNS)
                                        + " groups, with their settings, and without unfinished runs"))
                .fact("rules_differ", "rules", rules(backup.outline().rest().rules(), rules));
        Report.Section section = report.section("groups")
                .column("group")
                .number("families")
                .number("series")
                .column("result");
        for (Imported each : listed) {
            section.row(
                    CliMessages.group(GroupUploader.labels(each.key())),
                    Cell.of(each.families()),
                    Cell.of(each.series()),
                    result(each));
        }
        return report;
    }

    private static Cell rules(String saved, String present) {
        if (saved.isBlank() || saved.equals(present)) {
            return Cell.of(
                    !saved.equals(present),
                    "not imported; the backup has " + (saved.isBlank() ? "none" : "the same rules"));
        }
        return Cell.of(
                        true,
                        "not imported, and they differ from the cluster's; totals need their aggregation rule,"
                                + " and 'backup inspect FILE --rules' prints the backup's rules")
                .in(CellStyle.WARNING);
    }

    List<String> messages() {
        List<String> messages = new ArrayList<>();
        if (count(BackupEffect.NEWER_IN_TRASH) > 0) {
            messages.add("warning: " + count(BackupEffect.NEWER_IN_TRASH)
                    + " groups were pushed between the backup and their deletion"
                    + (isDryRun
                            ? "; run 'quorumgate group restore' first, because the trash still has that state"
                            : ", and lack those pushes"));
        }
        if (count(BackupEffect.GAUGES_KEPT) > 0) {
            messages.add(
                    "warning: summed gauges in " + count(BackupEffect.GAUGES_KEPT)
                            + " groups keep their current values, because it is unknown whether they include the backup's values");
        }
        if (hasExports) {
            messages.add("OTLP senders are not imported. If this cluster was recreated,"
                    + " a process with cumulative values that has run since before the backup is counted twice;"
                    + " 'backup restore' avoids that");
        }
        if (!results.containsKey(Result.STORED) && !hasRefusals()) {
            messages.add(
                    "there is nothing to restore from this backup; if the data was lost before the backup, specify an older file");
        }
        if (unlisted > 0) {
            messages.add(unlisted + " more groups are not listed; --job and --match narrow the selection");
        }
        return messages;
    }

    private Cell result(Imported group) {
        if (group.refusal().isPresent()) {
            return Cell.of((hasChanged(group) ? "refused in part: " : "refused: ")
                            + group.refusal().get())
                    .in(CellStyle.BAD);
        }
        return Cell.of(
                group.effects().isEmpty()
                        ? "unchanged"
                        : group.effects().stream().map(this::text).collect(Collectors.joining("; ")));
    }

    private String text(BackupEffect effect) {
        return switch (effect) {
            case STORED -> would("stored");
            case ADDED -> would("added to the totals");
            case RUNS -> "runs " + would("restored");
            case PUSHED_SINCE -> "later pushes stay";
            case TOTALS_KEPT -> "totals that began before the backup stay";
            case GAUGES_KEPT -> "summed gauges stay";
            case NEWER_IN_TRASH -> "older than the deleted state";
        };
    }

    private String would(String participle) {
        return isDryRun ? "would be " + participle : participle;
    }

    private long count(BackupEffect effect) {
        return effects.getOrDefault(effect, 0L);
    }

    private Cell total(Result result) {
        long count = results.getOrDefault(result, 0L);
        return Cell.of(count, CliMessages.groups(count));
    }
}
