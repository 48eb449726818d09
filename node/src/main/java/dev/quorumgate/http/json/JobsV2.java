package dev.quorumgate.http.json;

import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.gateway.delete.PauseRequest;
import dev.quorumgate.gateway.delete.Retirement;
import dev.quorumgate.gateway.jobs.JobEvaluator;
import dev.quorumgate.gateway.jobs.JobList;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.model.PastRun;
import dev.quorumgate.gateway.query.JobQuery;
import dev.quorumgate.gateway.rules.RuleKey;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.view.StateView;
import java.time.ZoneOffset;
import java.util.List;
import tools.jackson.core.JsonGenerator;

/** Builds the {@code /api/v2} JSON responses for jobs and refused pushes. Times are in UTC. */
public final class JobsV2 {
    private static final int LISTED_GROUPS_MAX = 100;

    private JobsV2() {}

    public static JsonDocument buildJobList(
            StateView view, ClusterView members, JobQuery query, JobEvaluator evaluator, JobList jobs) {
        Timestamps timestamps = new Timestamps(ZoneOffset.UTC);
        return JsonDocument.of(json -> {
            json.writeStartObject();
            json.writeName("jobs").writeStartArray();
            selectPage(query, evaluator, jobs).forEach(job -> writeJob(json, job, timestamps));
            json.writeEndArray();
            json.writeNumberProperty("total", jobs.size());
            writeUnreachableMembers(json, members);
            json.writeNumberProperty("applied_index", view.position().appliedIndex());
            json.writeEndObject();
        });
    }

    /**
     * Returns the requested page of jobs. Checks and run output are included only if the query names a job, because
     * they would make a list too large.
     */
    public static List<Job> selectPage(JobQuery query, JobEvaluator evaluator, JobList jobs) {
        return jobs.page(query.offset(), query.limit()).stream()
                .map(job -> query.job().isEmpty()
                        ? job
                        : evaluator.findJob(job.name()).orElse(job))
                .toList();
    }

    /**
     * Builds one element of the job list. The CLI also uses this method, so that its JSON output always matches the
     * API.
     */
    public static JsonDocument buildJobEntry(Job job) {
        return JsonDocument.of(json -> writeJob(json, job, new Timestamps(ZoneOffset.UTC)));
    }

    public static JsonDocument buildRetirementPreview(StateView view, Retirement.Preview preview) {
        return JsonDocument.of(json -> {
            json.writeStartObject().writeBooleanProperty("dry_run", true);
            if (preview.isPartial()) {
                json.writeBooleanProperty("partial", true);
            }
            json.writeNumberProperty("matching", preview.keys().size());
            json.writeName("groups").writeStartArray();
            preview.keys().stream().limit(LISTED_GROUPS_MAX).forEach(key -> writeGroupingKey(json, key));
            json.writeEndArray();
            writeStringArray(json, "warnings", preview.warnings());
            json.writeNumberProperty("applied_index", view.position().appliedIndex());
            json.writeEndObject();
        });
    }

    public static JsonDocument buildRetirementResult(Retirement.Result result) {
        return JsonDocument.of(json -> {
            json.writeStartObject().writeNumberProperty("deleted", result.groups());
            if (result.notRestorable() > 0) {
                json.writeNumberProperty("not_restorable", result.notRestorable());
            }
            result.deletionId().ifPresent(id -> json.writeNumberProperty("deletion", id));
            writeStringArray(json, "warnings", result.warnings());
            json.writeEndObject();
        });
    }

    public static JsonDocument buildPauseResult(PauseRequest.Result result) {
        return JsonDocument.of(json -> {
            json.writeStartObject().writeNumberProperty("checks", result.checks());
            json.writeStringProperty(
                    "until",
                    result.until().map(new Timestamps(ZoneOffset.UTC)::format).orElse(null));
            json.writeEndObject();
        });
    }

    /**
     * Builds the list of a job's refused pushes.
     *
     * @param job the job name, or an empty string for all jobs
     */
    public static JsonDocument buildRefusedPushList(ClusterView members, String job) {
        Timestamps timestamps = new Timestamps(ZoneOffset.UTC);
        return JsonDocument.of(json -> {
            json.writeStartObject();
            json.writeName("refused_pushes").writeStartArray();
            members.refusedPushes(job).forEach(push -> writeRefusedPush(json, push, timestamps));
            json.writeEndArray();
            writeUnreachableMembers(json, members);
            json.writeEndObject();
        });
    }

    private static void writeJob(JsonGenerator json, Job job, Timestamps timestamps) {
        json.writeStartObject();
        json.writeStringProperty("job", job.name());
        writeUnlessEmpty(json, "display_name", job.displayName());
        json.writeStringProperty("state", job.state().lowerCaseName());
        json.writeStringProperty("explanation", job.explanation());
        json.writeNumberProperty("check_count", job.checkCount());
        json.writeNumberProperty("paused_check_count", job.pausedCheckCount());
        job.pause().ifPresent(pause -> writePause(json, pause, timestamps));
        json.writeNumberProperty("group_count", job.groupCount());
        json.writeNumberProperty("failing_group_count", job.failingCheckCount());
        json.writeStringProperty("push_time", job.pushTimeNanos() == 0 ? null : timestamps.format(job.pushTimeNanos()));
        json.writeStringProperty(
                "last_success_time", job.lastSuccess().map(timestamps::format).orElse(null));
        json.writeName("schedule");
        job.expectation().ifPresentOrElse(expectation -> writeSchedule(json, expectation, timestamps), json::writeNull);
        json.writeName("last_failure");
        job.failure().ifPresentOrElse(failure -> writeFailure(json, failure, timestamps), json::writeNull);
        json.writeName("last_output");
        job.lastOutput().ifPresentOrElse(failure -> writeRunOutput(json, failure, timestamps), json::writeNull);
        json.writeStringProperty(
                "running_since", job.runningSince().map(timestamps::format).orElse(null));
        writeOverdueGroups(json, job.overdueChecks(), timestamps);
        json.writeName("runs").writeStartArray();
        job.runs()
                .forEach(run ->
                        writeRun(json, run, /* withOutput= */ !job.checks().isEmpty(), timestamps));
        json.writeEndArray();
        writeFlakyGroupsAndSettings(json, job, timestamps);
        json.writeName("warnings").writeStartArray();
        job.warnings()
                .forEach(entry -> json.writeStartObject()
                        .writeStringProperty("time", timestamps.format(entry.timeNanos()))
                        .writeStringProperty("text", entry.warning().formatMessage())
                        .writeEndObject());
        json.writeEndArray();
        json.writeStringProperty("suggested_rule", job.suggestedRule().orElse(null));
        if (!job.checks().isEmpty()) {
            writeStringArray(json, "grouping_notes", job.groupingHints());
            json.writeName("checks").writeStartArray();
            job.checks().forEach(check -> writeCheck(json, check, timestamps));
            json.writeEndArray();
        }
        json.writeEndObject();
    }

    private static void writeCheck(JsonGenerator json, Job.CheckState check, Timestamps timestamps) {
        json.writeStartObject();
        json.writeStringProperty("id", Label.format(check.checkKey().labels()));
        MetricJson.writeLabels(json, check.checkKey().labels());
        json.writeStringProperty("state", check.state().lowerCaseName());
        json.writeStringProperty("explanation", check.explanation());
        check.pause().ifPresent(pause -> writePause(json, pause, timestamps));
        check.usualDuration()
                .ifPresent(duration -> json.writeNumberProperty("usual_duration_seconds", duration.toMillis() / 1e3));
        writeGroupingKey(json.writeName("last_group"), check.lastGroup());
        json.writeStringProperty(
                "push_time", check.lastRunNanos() == 0 ? null : timestamps.format(check.lastRunNanos()));
        json.writeStringProperty(
                "last_success_time", check.lastSuccess().map(timestamps::format).orElse(null));
        json.writeName("schedule");
        check.expectation()
                .ifPresentOrElse(expectation -> writeSchedule(json, expectation, timestamps), json::writeNull);
        json.writeName("last_failure");
        check.failure().ifPresentOrElse(failure -> writeFailure(json, failure, timestamps), json::writeNull);
        json.writeStringProperty(
                "flaky", check.flapping().map(Job.FlappingCheck::reason).orElse(null));
        json.writeBooleanProperty("silent", check.state() == Job.State.OVERDUE);
        json.writeStringProperty(
                "running_since", check.runningSince().map(timestamps::format).orElse(null));
        json.writeName("runs").writeStartArray();
        check.runs().forEach(run -> writeRun(json, run, /* withOutput= */ true, timestamps));
        json.writeEndArray().writeName("failures").writeStartArray();
        check.failures().forEach(run -> writeRun(json, run, /* withOutput= */ true, timestamps));
        json.writeEndArray().writeName("description");
        check.pingSettings()
                .ifPresentOrElse(description -> writePingSettings(json, description, timestamps), json::writeNull);
        json.writeName("advice").writeStartArray();
        check.advice()
                .ifPresent(advice -> json.writeStartObject()
                        .writeStringProperty("text", advice.message())
                        .writeStringProperty("parameter", advice.parameter())
                        .writeStringProperty("rule", advice.rule())
                        .writeEndObject());
        json.writeEndArray();
        json.writeEndObject();
    }

    private static void writePause(JsonGenerator json, Job.ActivePause pause, Timestamps timestamps) {
        json.writeName("pause").writeStartObject();
        json.writeStringProperty("since", timestamps.format(pause.since()));
        json.writeStringProperty("until", timestamps.format(pause.until()));
        json.writeBooleanProperty("whole_job", pause.isWholeJob());
        json.writeStringProperty("user", pause.user());
        json.writeStringProperty("source", pause.source());
        json.writeStringProperty("note", pause.note());
        json.writeEndObject();
    }

    private static void writeSchedule(JsonGenerator json, Job.Expectation expectation, Timestamps timestamps) {
        json.writeStartObject();
        json.writeStringProperty("source", expectation.scheduleSource());
        json.writeStringProperty("origin", expectation.origin().lowerCaseName());
        expectation.ruleNumber().ifPresent(number -> json.writeNumberProperty("rule", number));
        expectation.grace().ifPresent(grace -> json.writeNumberProperty("grace_seconds", grace.toSeconds()));
        json.writeStringProperty(
                "grace_origin",
                expectation.graceOrigin().map(Job.Origin::lowerCaseName).orElse("default"));
        expectation.cron().ifPresent(cron -> {
            json.writeStringProperty("cron", cron.cron().toString());
            json.writeStringProperty("timezone", cron.zone().getId());
        });
        json.writeNumberProperty(
                "interval_seconds", expectation.schedule().interval().toSeconds());
        json.writeBooleanProperty("regular", expectation.schedule().isRegular());
        json.writeStringProperty(
                "next_time", timestamps.format(expectation.due().expectedAt()));
        json.writeStringProperty("due_time", timestamps.format(expectation.due().overdueAt()));
        json.writeEndObject();
    }

    private static void writeFailure(JsonGenerator json, FailureCause failure, Timestamps timestamps) {
        json.writeStartObject();
        json.writeStringProperty("time", timestamps.format(failure.timeNanos()));
        json.writeStringProperty("reason", failure.reason());
        json.writeStringProperty("source", failure.source());
        json.writeStringProperty("cause", failure.cause().lowerCaseName());
        writeUnlessEmpty(json, "host", failure.host());
        MetricJson.writeLabels(json, failure.key().labels());
        json.writeEndObject();
    }

    private static void writeFlakyGroupsAndSettings(JsonGenerator json, Job job, Timestamps timestamps) {
        json.writeName("flaky_groups").writeStartArray();
        for (Job.FlappingCheck group : job.flapping()) {
            MetricJson.writeLabels(json.writeStartObject(), group.key().labels());
            json.writeStringProperty("reason", group.reason()).writeEndObject();
        }
        json.writeEndArray().writeName("description");
        job.pingSettings()
                .ifPresentOrElse(description -> writePingSettings(json, description, timestamps), json::writeNull);
    }

    private static void writePingSettings(JsonGenerator json, Job.DeclaredSettings description, Timestamps timestamps) {
        MetricJson.writeLabels(json.writeStartObject(), description.key().labels());
        json.writeStringProperty("time", timestamps.format(description.sinceNanos()));
        json.writeStringProperty("source", description.source());
        writeStringArray(json, "settings", RuleKey.describe(description.settings()));
        json.writeEndObject();
    }

    private static void writeRunOutput(JsonGenerator json, FailureCause failure, Timestamps timestamps) {
        json.writeStartObject();
        json.writeStringProperty("time", timestamps.format(failure.timeNanos()));
        MetricJson.writeLabels(json, failure.key().labels());
        json.writeStringProperty("text", failure.output());
        json.writeEndObject();
    }

    private static void writeOverdueGroups(JsonGenerator json, Job.OverdueChecks overdueGroups, Timestamps timestamps) {
        json.writeNumberProperty("overdue_group_count", overdueGroups.count());
        json.writeName("overdue_groups").writeStartArray();
        for (Job.OverdueCheck group : overdueGroups.oldest()) {
            json.writeStartObject();
            MetricJson.writeLabels(json, group.key().labels());
            json.writeStringProperty(
                    "push_time", group.lastRunNanos() == 0 ? null : timestamps.format(group.lastRunNanos()));
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void writeRun(JsonGenerator json, PastRun run, boolean withOutput, Timestamps timestamps) {
        json.writeStartObject();
        json.writeStringProperty("time", timestamps.format(run.time()));
        json.writeStringProperty("result", run.result().lowerCaseName());
        run.duration().ifPresent(duration -> json.writeNumberProperty("duration_seconds", duration.toMillis() / 1e3));
        run.group().ifPresent(key -> MetricJson.writeLabels(json, key.labels()));
        writeUnlessEmpty(json, "reason", run.reason());
        writeUnlessEmpty(json, "host", run.host());
        writeUnlessEmpty(json, "output", withOutput ? run.output() : "");
        json.writeEndObject();
    }

    private static void writeRefusedPush(JsonGenerator json, RefusedPush push, Timestamps timestamps) {
        json.writeStartObject();
        json.writeStringProperty("time", timestamps.format(push.time()));
        json.writeStringProperty("node", push.node());
        json.writeStringProperty("source", push.source());
        json.writeStringProperty("request", push.request());
        MetricJson.writeLabels(json, push.key().map(GroupingKey::labels).orElse(List.of()));
        json.writeNumberProperty("status", push.status());
        json.writeStringProperty("reason", push.reason().text());
        json.writeNumberProperty("count", push.count());
        json.writeEndObject();
    }

    private static void writeUnreachableMembers(JsonGenerator json, ClusterView members) {
        writeStringArray(json, "unreachable_members", members.unreachableMemberNames());
    }

    private static void writeGroupingKey(JsonGenerator json, GroupingKey key) {
        MetricJson.writeLabels(json.writeStartObject(), key.labels());
        json.writeEndObject();
    }

    private static void writeStringArray(JsonGenerator json, String name, List<String> values) {
        json.writeName(name).writeStartArray();
        values.forEach(json::writeString);
        json.writeEndArray();
    }

    private static void writeUnlessEmpty(JsonGenerator json, String name, String value) {
        if (!value.isEmpty()) {
            json.writeStringProperty(name, value);
        }
    }
}
