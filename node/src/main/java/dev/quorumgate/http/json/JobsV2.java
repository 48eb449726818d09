package dev.quorumgate.http.json;

import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.gateway.jobs.Job;
import dev.quorumgate.gateway.jobs.JobList;
import dev.quorumgate.gateway.jobs.Schedule;
import dev.quorumgate.gateway.query.JobQuery;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.Groups;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import tools.jackson.core.JsonGenerator;

/** Writes jobs and refused pushes for {@code /api/v2}. Times are in UTC. */
public final class JobsV2 {
    private JobsV2() {}

    public static JsonDocument jobs(Groups view, ClusterView members, JobQuery query, Instant now) {
        JobList jobs = query.jobs(view, members, now);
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
        job.schedule().ifPresentOrElse(schedule -> write(json, schedule, times), json::writeNull);
        json.writeName("last_failure");
        GroupsV2.writeFailure(json, job.failure().orElse(Group.Failure.NEVER), times);
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, Schedule schedule, Timestamps times) {
        json.writeStartObject();
        json.writeNumberProperty("interval_seconds", schedule.interval().toSeconds());
        json.writeBooleanProperty("regular", schedule.isRegular());
        json.writeStringProperty("due_time", times.format(schedule.due()));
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
