package dev.quorumgate.admin.cli.backup;

import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.recovery.ApplyFaults;
import dev.quorumgate.cluster.recovery.DirectorySummary;
import dev.quorumgate.cluster.recovery.RecoveryPlan;
import dev.quorumgate.cluster.recovery.RunningVoters;
import dev.quorumgate.cluster.recovery.SkippedCommand;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** Formats a recovery plan for the {@code recover} commands. */
final class RecoveryReport {
    private static final String MANUAL_REFERENCE = "see 'An entry cannot be applied' in docs/reference/recovery.md";

    private RecoveryReport() {}

    static Report of(RecoveryPlan plan, RunningVoters runningVoters) {
        DirectorySummary best = plan.bestDirectory();
        Report report = new Report()
                .addField("cluster_id", Cell.of(best.identity().clusterId()))
                .addField("best", Cell.of(best.directory().toString()))
                .addField("node", Cell.of(best.identity().node()))
                .addField("index", Cell.of(plan.lastEntry().index()))
                .addField("term", Cell.of(plan.lastEntry().term()))
                .addField("groups", Cell.of(best.contents().groups()))
                .addField("series", Cell.of(best.contents().pushedSeries()))
                .addField("hash", Cell.ofHash(best.contents().hash()))
                .addField("voters", memberNamesCell(plan.configuration().voters()))
                .addField("majority", Cell.of(plan.quorumSize()))
                .addField("voters_here", memberNamesCell(plan.intactVoters()))
                .addField("voters_missing", memberNamesCell(plan.missingVoters()))
                .addField("voters_answering", memberNamesCell(runningVoters.respondingVoters()))
                .addField("lost", Cell.of(plan.describeDataLoss()));
        Report.Section directories = report.addSection("folders")
                .addColumn("folder")
                .addColumn("node")
                .addNumberColumn("last_term")
                .addNumberColumn("last_index")
                .addNumberColumn("snapshot_index", "SNAPSHOT")
                .addNumberColumn("groups")
                .addNumberColumn("series")
                .addColumn("hash")
                .addColumn("damage");
        for (DirectorySummary summary : plan.summaries()) {
            directories.addRow(
                    Cell.of(summary.directory().toString()),
                    Cell.of(summary.identity().node()),
                    Cell.of(summary.lastEntry().term()),
                    Cell.of(summary.lastEntry().index()),
                    Cell.ofCount(summary.snapshotIndex().orElse(-1)),
                    Cell.of(summary.contents().groups()),
                    Cell.of(summary.contents().pushedSeries()),
                    Cell.ofHash(summary.contents().hash()),
                    listCell(summary.problems(), "; "));
        }
        Report.Section voters = report.addSection("answers")
                .addColumn("voter")
                .addColumn("address")
                .addColumn("answer");
        for (RunningVoters.Response response : runningVoters.responses()) {
            voters.addRow(
                    Cell.of(response.voter().name()),
                    Cell.of(response.voter().adminAddress()),
                    Cell.of(response.describe()));
        }
        addSkippedCommands(report, best.faults());
        return report;
    }

    static void addSkippedCommands(Report report, ApplyFaults faults) {
        Report.Section skipped = report.addSection("skipped")
                .addNumberColumn("index", "SKIPPED IN ENTRY")
                .addColumn("time")
                .addColumn("kind")
                .addColumn("groups")
                .addColumn("source")
                .addColumn("users")
                .addColumn("error");
        for (SkippedCommand command : faults.skipped()) {
            skipped.addRow(
                    Cell.of(command.index()),
                    Cell.of(command.time().truncatedTo(ChronoUnit.MILLIS).toString()),
                    Cell.of(command.kind()),
                    listCell(command.groups(), " "),
                    Cell.of(command.source()),
                    listCell(command.users(), ", "),
                    Cell.of(command.error()));
        }
        faults.remainingError().ifPresent(error -> report.addField("remaining_error", Cell.of(error)));
    }

    /** Returns advice for the operator when the Raft log contains commands that cannot be applied. */
    static String adviceForFaults(ApplyFaults faults) {
        return faults.describeFirstFault() + ". "
                + faults.remainingError()
                        .map(RecoveryReport::describeRemainingError)
                        .orElse("To keep everything except the listed commands, run 'quorumgate recover apply' with"
                                + " --skip-failed and --yes; " + MANUAL_REFERENCE);
    }

    static String describeRemainingError(String error) {
        return "A recovered cluster would stop again at its next entry: " + error + "; " + MANUAL_REFERENCE;
    }

    private static Cell memberNamesCell(List<Member> members) {
        return listCell(members.stream().map(Member::name).toList(), ", ");
    }

    private static Cell listCell(List<String> items, String separator) {
        return Cell.of(items, items.isEmpty() ? "-" : String.join(separator, items));
    }
}
