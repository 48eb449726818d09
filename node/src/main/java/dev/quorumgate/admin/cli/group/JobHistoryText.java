package dev.quorumgate.admin.cli.group;

import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.state.runs.GroupFailures;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Formats the pauses and the latest failures of a job's checks, from their JSON API objects. */
final class JobHistoryText {
    private static final int FAILURES_MAX = GroupFailures.RUNS_MAX;

    private JobHistoryText() {}

    static List<String> describePauses(List<ApiObject> checks) {
        return checks.stream()
                .flatMap(check -> check.objectField("pause").map(pause -> describePause(check, pause)).stream())
                .distinct()
                .toList();
    }

    private static String describePause(ApiObject check, ApiObject pause) {
        String note = pause.stringField("note");
        return (pause.stringField("whole_job").equals("true") ? "the job" : check.stringField("id"))
                + " is paused until "
                + timeOf(pause, "until") + " by " + pause.stringField("user") + " from " + pause.stringField("source")
                + (note.isEmpty() ? "" : ": " + note);
    }

    /** Returns the lines that list the latest failures of all checks, newest first, each followed by its output. */
    static List<String> describeFailures(List<ApiObject> checks) {
        List<Map.Entry<ApiObject, ApiObject>> failures = checks.stream()
                .flatMap(check -> check.objectListField("failures").stream().map(run -> Map.entry(check, run)))
                .sorted(Comparator.comparing(
                        each -> Instant.parse(each.getValue().stringField("time")), Comparator.reverseOrder()))
                .toList();
        List<String> lines = new ArrayList<>(failures.isEmpty() ? List.of() : List.of("its last failures:"));
        failures.stream().limit(FAILURES_MAX).forEach(each -> {
            ApiObject run = each.getValue();
            String host = run.stringField("host");
            lines.add("  " + timeOf(run, "time")
                    + (checks.size() > 1 ? " " + each.getKey().stringField("id") : "")
                    + (host.isEmpty() ? "" : " on " + host)
                    + run.durationField("duration_seconds")
                            .map(time -> " after " + Cell.formatDuration(time))
                            .orElse("")
                    + ": " + run.stringField("reason").lines().findFirst().orElse(""));
            run.stringField("output").lines().forEach(line -> lines.add("    " + line));
        });
        if (failures.size() > FAILURES_MAX) {
            lines.add("showing " + FAILURES_MAX + " of " + failures.size()
                    + " failures; -o json shows those of each check");
        }
        return lines;
    }

    private static Instant timeOf(ApiObject object, String field) {
        return Instant.parse(object.stringField(field)).truncatedTo(ChronoUnit.SECONDS);
    }
}
