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
    private static final String MANUAL = "see 'An entry cannot be applied' in docs/operating/recovery.md";

    private RecoveryReport() {}

    static Report of(RecoveryPlan plan, RunningVoters presence) {
        DirectorySummary best = plan.best();
        Report report = new Report()
                .fact("cluster_id", Cell.of(best.identity().clusterId()))
                .fact("best", Cell.of(best.directory().toString()))
                .fact("node", Cell.of(best.identity().node()))
                .fact("index", Cell.of(plan.last().index()))
                .fact("term", Cell.of(plan.last().term()))
                .fact("groups", Cell.of(best.contents().groups()))
                .fact("series", Cell.of(best.contents().pushedSeries()))
                .fact("hash", Cell.hash(best.contents().hash()))
                .fact("voters", names(plan.configuration().voters()))
                .fact("majority", Cell.of(plan.majority()))
                .fact("voters_here", names(plan.intact()))
                .fact("voters_missing", names(plan.missing()))
                .fact("voters_answering", names(presence.answering()))
                .fact("lost", Cell.of(plan.loss()));
        Report.Section directories = report.section("folders")
                .column("folder")
                .column("node")
                .number("last_term")
                .number("last_index")
                .number("snapshot_index", "SNAPSHOT")
                .number("groups")
                .number("series")
                .column("hash")
                .column("damage");
        for (DirectorySummary survey : plan.surveys()) {
            directories.row(
                    Cell.of(survey.directory().toString()),
                    Cell.of(survey.identity().node()),
                    Cell.of(survey.last().term()),
                    Cell.of(survey.last().index()),
                    Cell.count(survey.snapshotIndex().orElse(-1)),
                    Cell.of(survey.contents().groups()),
                    Cell.of(survey.contents().pushedSeries()),
                    Cell.hash(survey.contents().hash()),
                    list(survey.damage(), "; "));
        }
        Report.Section voters =
                report.section("answers").column("voter").column("address").column("answer");
        for (RunningVoters.Response response : presence.responses()) {
            voters.row(
                    Cell.of(response.voter().name()),
                    Cell.of(response.voter().adminAddress()),
                    Cell.of(response.text()));
        }
        addSkipped(report, best.faults());
        return report;
    }

    static void addSkipped(Report report, ApplyFaults faults) {
        Report.Section skipped = report.section("skipped")
                .number("index", "SKIPPED IN ENTRY")
                .column("time")
                .column("kind")
                .column("groups")
                .column("source")
                .column("users")
                .column("error");
        for (SkippedCommand each : faults.skipped()) {
            skipped.row(
                    Cell.of(each.index()),
                    Cell.of(each.time().truncatedTo(ChronoUnit.MILLIS).toString()),
                    Cell.of(each.kind()),
                    list(each.groups(), " "),
                    Cell.of(each.source()),
                    list(each.users(), ", "),
                    Cell.of(each.error()));
        }
        faults.remaining().ifPresent(error -> report.fact("remaining_error", Cell.of(error)));
    }

    /** Returns advice for the operator when the Raft log contains commands that cannot be applied. */
    static String advice(ApplyFaults faults) {
        return faults.first() + ". "
                + faults.remaining()
                        .map(RecoveryReport::stopsAgain)
                        .orElse("To keep everything except the listed commands, run 'quorumgate recover apply' with"
                                + " --skip-failed and --yes; " + MANUAL);
    }

    static String stopsAgain(String error) {
        return "A recovered cluster would stop again at its next entry: " + error + "; " + MANUAL;
    }

    private static Cell names(List<Member> members) {
        return list(members.stream().map(Member::name).toList(), ", ");
    }

    private static Cell list(List<String> all, String separator) {
        return Cell.of(all, all.isEmpty() ? "-" : String.join(separator, all));
    }
}
