package dev.quorumgate.http.json;

import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.gateway.jobs.Fault;
import dev.quorumgate.gateway.jobs.Job;
import dev.quorumgate.gateway.jobs.JobList;
import dev.quorumgate.gateway.jobs.PastRun;
import dev.quorumgate.gateway.query.JobQuery;
import dev.quorumgate.gateway.rules.RuleKey;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.view.Groups;
import java.time.ZoneOffset;
import java.util.List;
import tools.jackson.core.JsonGenerator;

/** Writes jobs and refused pushes for {@code /api/v2}. Times are in UTC. */
public final class JobsV2 {
    private JobsV2() {}

    public static JsonDocument jobs(Groups view, ClusterView members, JobQuery query, JobList jobs) {
        Timestamps times = new Timestamps(ZoneOffset.UTC);
        return JsonDocument.of(json -> {
            json.writeStartObject();
            json.writeName("jobs").writeStartArray();
            jobs.page(query.offset(), query.limit()).forEach(job -> write(json, job, times));
            json.writeEndArray();
            json.writeNumberProperty("total", jobs.size());
            writeUnreachable(json, members);
            json.writeNumberProperty("applied_index", view.position().appliedIndex());
            json.writeEndObject();
        });
    }

    /** Returns the refused pushes of a job; of all jobs for an empty name. */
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
        json.writeNumberProperty("group_count", job.groups());
        json.writeNumberProperty("failing_group_count", job.failingGroups());
        json.writeStringProperty("push_time", job.pushTimeNanos() == 0 ? null : times.format(job.pushTimeNanos()));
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
        job.runs().forEach(run -> write(json, run, times));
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
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, Job.Expectation expectation, Timestamps times) {
        json.writeStartObject();
        json.writeStringProperty("source", expectation.source());
        json.writeStringProperty("origin", expectation.origin().word());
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

    private static void write(JsonGenerator json, Fault fault, Timestamps times) {
        json.writeStartObject();
        json.writeStringProperty("time", times.format(fault.timeNanos()));
        json.writeStringProperty("reason", fault.reason());
        json.writeStringProperty("source", fault.source());
        json.writeStringProperty("cause", fault.cause().word());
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
        job.description()
                .ifPresentOrElse(
                        known -> {
                            MetricJson.writeLabels(
                                    json.writeStartObject(), known.key().labels());
                            json.writeStringProperty("time", times.format(known.sinceNanos()))
                                    .writeStringProperty("source", known.source())
                                    .writeName("settings")
                                    .writeStartArray();
                            RuleKey.describe(known.settings()).forEach(json::writeString);
                            json.writeEndArray().writeEndObject();
                        },
                        json::writeNull);
    }

    private static void writeOutput(JsonGenerator json, Fault fault, Timestamps times) {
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

    private static void write(JsonGenerator json, PastRun run, Timestamps times) {
        json.writeStartObject();
        json.writeStringProperty("time", times.format(run.time()));
        json.writeStringProperty("result", run.result().word());
        run.duration().ifPresent(duration -> json.writeNumberProperty("duration_seconds", duration.toMillis() / 1e3));
        run.group().ifPresent(key -> MetricJson.writeLabels(json, key.labels()));
        if (!run.reason().isEmpty()) {
            json.writeStringProperty("reason", run.reason());
        }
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
        json.writeName("unreachable_members").writeStartArray();
        members.silentNames().forEach(json::writeString);
        json.writeEndArray();
    }
}
