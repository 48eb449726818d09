package dev.quorumgate.http.json;

import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.RefusedPush;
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
    private static final int NAMED_MAX = 100;

    private JobsV2() {}

    public static JsonDocument jobs(
            StateView view, ClusterView members, JobQuery query, JobEvaluator judge, JobList jobs) {
        Timestamps times = new Timestamps(ZoneOffset.UTC);
        return JsonDocument.of(json -> {
            json.writeStartObject();
            json.writeName("jobs").writeStartArray();
            page(query, judge, jobs).forEach(job -> write(json, job, times));
            json.writeEndArray();
            json.writeNumberProperty("total", jobs.size());
            writeUnreachable(json, members);
            json.writeNumberProperty("applied_index", view.position().appliedIndex());
            json.writeEndObject();
        });
    }

    /**
     * Returns the requested page of jobs. Checks and run output are included only if the query names a job, because
     * they would make a list too large.
     */
    public static List<Job> page(JobQuery query, JobEvaluator judge, JobList jobs) {
        return jobs.page(query.offset(), query.limit()).stream()
                .map(job -> query.job().isEmpty() ? job : judge.job(job.name()).orElse(job))
                .toList();
    }

    /**
     * Builds one element of the job list. The CLI also uses this method, so that its JSON output always matches the
     * API.
     */
    public static JsonDocument job(Job job) {
        return JsonDocument.of(json -> write(json, job, new Timestamps(ZoneOffset.UTC)));
    }

    public static JsonDocument wouldRetire(StateView view, Retirement.Preview preview) {
        return JsonDocument.of(json -> {
            json.writeStartObject().writeBooleanProperty("dry_run", true);
            if (preview.isPartial()) {
                json.writeBooleanProperty("partial", true);
            }
            json.writeNumberProperty("matching", preview.keys().size());
            json.writeName("groups").writeStartArray();
            preview.keys().stream().limit(NAMED_MAX).forEach(key -> writeGroup(json, key));
            json.writeEndArray();
            writeTexts(json, "warnings", preview.warnings());
            json.writeNumberProperty("applied_index", view.position().appliedIndex());
            json.writeEndObject();
        });
    }

    public static JsonDocument retired(Retirement.Done done) {
        return JsonDocument.of(json -> {
            json.writeStartObject().writeNumberProperty("deleted", done.groups());
            if (done.notRestorable() > 0) {
                json.writeNumberProperty("not_restorable", done.notRestorable());
            }
            done.deletion().ifPresent(id -> json.writeNumberProperty("deletion", id));
            writeTexts(json, "warnings", done.warnings());
            json.writeEndObject();
        });
    }

    /**
     * Builds the list of a job's refused pushes.
     *
     * @param job the job name, or an empty string for all jobs
     */
    public static JsonDocument refusedPushes(ClusterView members, String job) {
        Timestamps times = new Timestamps(ZoneOffset.UTC);
        return JsonDocument.of(json -> {
            json.writeStartObject();
            json.writeName("refused_pushes").writeStartArray();
            members.refusedPushes(job).forEach(push -> write(json, push, times));
            json.writeEndArray();
            writeUnreachable(json, members);
            json.writeEndObject();
        });
    }

    private static void write(JsonGenerator json, Job job, Timestamps times) {
        json.writeStartObject();
        json.writeStringProperty("job", job.name());
        json.writeStringProperty("state", job.state().word());
        json.writeStringProperty("explanation", job.explanation());
        json.writeNumberProperty("check_count", job.checkCount());
        json.writeNumberProperty("group_count", job.groups());
        json.writeNumberProperty("failing_group_count", job.failingGroups());
        json.writeStringProperty("push_time", job.pushTimeNanos() == 0 ? null : times.format(job.pushTimeNanos()));
        json.writeStringProperty(
                "last_success_time", job.lastSuccess().map(times::format).orElse(null));
        json.writeName("schedule");
        job.expectation().ifPresentOrElse(expectation -> write(json, expectation, times), json::writeNull);
        json.writeName("last_failure");
        job.failure().ifPresentOrElse(fault -> write(json, fault, times), json::writeNull);
        json.writeName("last_output");
        job.lastOutput().ifPresentOrElse(fault -> writeOutput(json, fault, times), json::writeNull);
        json.writeStringProperty(
                "running_since", job.runningSince().map(times::format).orElse(null));
        write(json, job.silent(), times);
        json.writeName("runs").writeStartArray();
        job.runs()
                .forEach(run -> write(json, run, /* withOutput= */ !job.checks().isEmpty(), times));
        json.writeEndArray();
        writeFlakyAndSettings(json, job, times);
        json.writeName("warnings").writeStartArray();
        job.warnings()
                .forEach(each -> json.writeStartObject()
                        .writeStringProperty("time", times.format(each.timeNanos()))
                        .writeStringProperty("text", each.warning().text())
                        .writeEndObject());
        json.writeEndArray();
        json.writeStringProperty("suggested_rule", job.suggestedRule().orElse(null));
        if (!job.checks().isEmpty()) {
            writeTexts(json, "grouping_notes", job.groupingNotes());
            json.writeName("checks").writeStartArray();
            job.checks().forEach(check -> write(json, check, times));
            json.writeEndArray();
        }
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, Job.CheckState check, Timestamps times) {
        json.writeStartObject();
        json.writeStringProperty("id", Label.format(check.address().labels()));
        MetricJson.writeLabels(json, check.address().labels());
        json.writeStringProperty("state", check.state().word());
        json.writeStringProperty("explanation", check.explanation());
        writeGroup(json.writeName("last_group"), check.lastGroup());
        json.writeStringProperty("push_time", check.lastRunNanos() == 0 ? null : times.format(check.lastRunNanos()));
        json.writeStringProperty(
                "last_success_time", check.lastSuccess().map(times::format).orElse(null));
        json.writeName("schedule");
        check.expectation().ifPresentOrElse(expectation -> write(json, expectation, times), json::writeNull);
        json.writeName("last_failure");
        check.failure().ifPresentOrElse(fault -> write(json, fault, times), json::writeNull);
        json.writeStringProperty("flaky", check.flaky().map(Job.Flaky::reason).orElse(null));
        json.writeBooleanProperty("silent", check.isSilent());
        json.writeStringProperty(
                "running_since", check.runningSince().map(times::format).orElse(null));
        json.writeName("runs").writeStartArray();
        check.runs().forEach(run -> write(json, run, /* withOutput= */ true, times));
        json.writeEndArray().writeName("description");
        check.description().ifPresentOrElse(known -> write(json, known, times), json::writeNull);
        json.writeName("advice").writeStartArray();
        check.advice()
                .forEach(advice -> json.writeStartObject()
                        .writeStringProperty("text", advice.sentence())
                        .writeStringProperty("parameter", advice.parameter())
                        .writeStringProperty("rule", advice.rule())
                        .writeEndObject());
        json.writeEndArray();
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, Job.Expectation expectation, Timestamps times) {
        json.writeStartObject();
        json.writeStringProperty("source", expectation.source());
        json.writeStringProperty("origin", expectation.origin().word());
        expectation.rule().ifPresent(number -> json.writeNumberProperty("rule", number));
        expectation.grace().ifPresent(grace -> json.writeNumberProperty("grace_seconds", grace.toSeconds()));
        json.writeStringProperty(
                "grace_origin", expectation.graceOrigin().map(Job.Origin::word).orElse("default"));
        expectation.cron().ifPresent(cron -> {
            json.writeStringProperty("cron", cron.cron().toString());
            json.writeStringProperty("timezone", cron.zone().getId());
        });
        json.writeNumberProperty(
                "interval_seconds", expectation.schedule().interval().toSeconds());
        json.writeBooleanProperty("regular", expectation.schedule().isRegular());
        json.writeStringProperty("next_time", times.format(expectation.due().expectedAt()));
        json.writeStringProperty("due_time", times.format(expectation.due().overdueAt()));
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, FailureCause fault, Timestamps times) {
        json.writeStartObject();
        json.writeStringProperty("time", times.format(fault.timeNanos()));
        json.writeStringProperty("reason", fault.reason());
        json.writeStringProperty("source", fault.source());
        json.writeStringProperty("cause", fault.cause().word());
        writeUnlessEmpty(json, "host", fault.host());
        MetricJson.writeLabels(json, fault.key().labels());
        json.writeEndObject();
    }

    private static void writeFlakyAndSettings(JsonGenerator json, Job job, Timestamps times) {
        json.writeName("flaky_groups").writeStartArray();
        for (Job.Flaky group : job.flaky()) {
            MetricJson.writeLabels(json.writeStartObject(), group.key().labels());
            json.writeStringProperty("reason", group.reason()).writeEndObject();
        }
        json.writeEndArray().writeName("description");
        job.description().ifPresentOrElse(known -> write(json, known, times), json::writeNull);
    }

    private static void write(JsonGenerator json, Job.Description description, Timestamps times) {
        MetricJson.writeLabels(json.writeStartObject(), description.key().labels());
        json.writeStringProperty("time", times.format(description.sinceNanos()));
        json.writeStringProperty("source", description.source());
        writeTexts(json, "settings", RuleKey.describe(description.settings()));
        json.writeEndObject();
    }

    private static void writeOutput(JsonGenerator json, FailureCause fault, Timestamps times) {
        json.writeStartObject();
        json.writeStringProperty("time", times.format(fault.timeNanos()));
        MetricJson.writeLabels(json, fault.key().labels());
        json.writeStringProperty("text", fault.output());
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, Job.SilentGroups silent, Timestamps times) {
        json.writeNumberProperty("overdue_group_count", silent.count());
        json.writeName("overdue_groups").writeStartArray();
        for (Job.Silent group : silent.first()) {
            json.writeStartObject();
            MetricJson.writeLabels(json, group.key().labels());
            json.writeStringProperty(
                    "push_time", group.lastRunNanos() == 0 ? null : times.format(group.lastRunNanos()));
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void write(JsonGenerator json, PastRun run, boolean withOutput, Timestamps times) {
        json.writeStartObject();
        json.writeStringProperty("time", times.format(run.time()));
        json.writeStringProperty("result", run.result().word());
        run.duration().ifPresent(duration -> json.writeNumberProperty("duration_seconds", duration.toMillis() / 1e3));
        run.group().ifPresent(key -> MetricJson.writeLabels(json, key.labels()));
        writeUnlessEmpty(json, "reason", run.reason());
        writeUnlessEmpty(json, "host", run.host());
        writeUnlessEmpty(json, "output", withOutput ? run.output() : "");
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, RefusedPush push, Timestamps times) {
        json.writeStartObject();
        json.writeStringProperty("time", times.format(push.time()));
        json.writeStringProperty("node", push.node());
        json.writeStringProperty("source", push.source());
        json.writeStringProperty("request", push.request());
        MetricJson.writeLabels(json, push.key().map(GroupingKey::labels).orElse(List.of()));
        json.writeNumberProperty("status", push.status());
        json.writeStringProperty("reason", push.reason());
        json.writeNumberProperty("count", push.count());
        json.writeEndObject();
    }

    private static void writeUnreachable(JsonGenerator json, ClusterView members) {
        writeTexts(json, "unreachable_members", members.silentNames());
    }

    private static void writeGroup(JsonGenerator json, GroupingKey key) {
        MetricJson.writeLabels(json.writeStartObject(), key.labels());
        json.writeEndObject();
    }

    private static void writeTexts(JsonGenerator json, String name, List<String> texts) {
        json.writeName(name).writeStartArray();
        texts.forEach(json::writeString);
        json.writeEndArray();
    }

    private static void writeUnlessEmpty(JsonGenerator json, String name, String text) {
        if (!text.isEmpty()) {
            json.writeStringProperty(name, text);
        }
    }
}
