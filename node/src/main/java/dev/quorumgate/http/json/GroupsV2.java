package dev.quorumgate.http.json;

import dev.quorumgate.gateway.query.GroupPage;
import dev.quorumgate.gateway.query.GroupPath;
import dev.quorumgate.gateway.query.GroupQuery;
import dev.quorumgate.gateway.query.GroupSize;
import dev.quorumgate.gateway.request.Redactor;
import dev.quorumgate.gateway.rules.GroupRules;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.StateView;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JsonGenerator;

/** Builds the {@code /api/v2} JSON responses for listing, reading and deleting groups. Times are in UTC. */
public final class GroupsV2 {
    /** The maximum number of groups listed in a dry-run response. */
    private static final int LISTED_GROUPS_MAX = 100;

    private static final String APPLIED_INDEX = "applied_index";

    private final JsonGenerator json;
    private final NameRules nameRules;
    private final Timestamps timestamps = new Timestamps(ZoneOffset.UTC);

    private GroupsV2(JsonGenerator json, NameRules nameRules) {
        this.json = json;
        this.nameRules = nameRules;
    }

    /**
     * Builds one page of the list of groups that match the query.
     *
     * @param nameRules the label name rules, which determine how a group's URL path is encoded
     * @throws SelectorTooExpensiveException if matching the query's regular expressions takes too long
     */
    public static JsonDocument buildGroupList(
            StateView view, GroupQuery query, Permissions permissions, NameRules nameRules)
            throws SelectorTooExpensiveException {
        GroupPage page = GroupPage.of(view, query);
        return JsonDocument.of(json -> {
            GroupsV2 writer = new GroupsV2(json, nameRules);
            json.writeStartObject();
            json.writeName("groups").writeStartArray();
            for (Group group : page.groups()) {
                json.writeStartObject();
                writer.writeSummary(group, new Redactor(permissions));
                writer.writeRules(GroupRules.of(view, group, permissions));
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeNumberProperty("total", page.total());
            page.nextCursor().ifPresent(cursor -> json.writeStringProperty("next_cursor", cursor));
            json.writeNumberProperty(APPLIED_INDEX, view.position().appliedIndex());
            json.writeEndObject();
        });
    }

    /**
     * Builds the response that describes one group and its metric families.
     *
     * @param includeValues true to include each family's series and their values
     */
    public static JsonDocument buildGroupDetails(
            StateView view, Group group, boolean includeValues, Permissions permissions, NameRules nameRules) {
        return JsonDocument.of(json -> {
            GroupsV2 writer = new GroupsV2(json, nameRules);
            json.writeStartObject();
            writer.writeSummary(group, new Redactor(permissions));
            writer.writeRules(GroupRules.of(view, group, permissions));
            json.writeName("families").writeStartArray();
            group.families().toList().forEach(groupFamily -> writer.writeFamily(groupFamily, includeValues));
            json.writeEndArray();
            json.writeNumberProperty(APPLIED_INDEX, view.position().appliedIndex());
            json.writeEndObject();
        });
    }

    public static Optional<Group> findGroup(StateView view, GroupingKey key) {
        return Optional.ofNullable(view.byKey().get(key));
    }

    /**
     * Builds the dry-run response that lists the groups that a deletion would remove.
     *
     * @param isPartial true if the client may delete groups that it may not scrape, which the list omits
     */
    public static JsonDocument buildDeletionPreview(
            StateView view, List<Group> matching, boolean isPartial, NameRules nameRules) {
        return JsonDocument.of(json -> {
            json.writeStartObject();
            json.writeBooleanProperty("dry_run", true);
            if (isPartial) {
                json.writeBooleanProperty("partial", true);
            }
            json.writeNumberProperty("matching", matching.size());
            json.writeName("groups").writeStartArray();
            for (Group group : matching.subList(0, Math.min(LISTED_GROUPS_MAX, matching.size()))) {
                json.writeStartObject();
                writeLabelsAndPath(json, group.key(), nameRules);
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeNumberProperty(APPLIED_INDEX, view.position().appliedIndex());
            json.writeEndObject();
        });
    }

    public static JsonDocument buildDeletionResult(long deletedCount, int notRestorable) {
        return JsonDocument.of(json -> {
            json.writeStartObject();
            json.writeNumberProperty("deleted", deletedCount);
            if (notRestorable > 0) {
                json.writeNumberProperty("not_restorable", notRestorable);
            }
            json.writeEndObject();
        });
    }

    /**
     * Writes a group's {@code labels} and {@code path} properties. The path is null if no URL path can identify the
     * group.
     */
    static void writeLabelsAndPath(JsonGenerator json, GroupingKey key, NameRules nameRules) {
        MetricJson.writeLabels(json, key.labels());
        json.writeName("path");
        GroupPath.of(key, nameRules).ifPresentOrElse(json::writeString, json::writeNull);
    }

    private void writeFailure(Group group, Redactor redactor) {
        Group.Failure failure = group.failure();
        if (failure.timeNanos() == 0) {
            json.writeNull();
            return;
        }
        json.writeStartObject();
        json.writeStringProperty("time", timestamps.format(failure.timeNanos()));
        json.writeStringProperty("reason", redactor.redactReason(group.key(), failure.reason()));
        json.writeStringProperty("source", redactor.redactAddress(group.key(), failure.source()));
        json.writeEndObject();
    }

    private void writeSummary(Group group, Redactor redactor) {
        writeLabelsAndPath(json, group.key(), nameRules);
        json.writeName("push_time");
        if (group.pushTimeNanos() == 0) {
            json.writeNull();
        } else {
            json.writeString(timestamps.format(group.pushTimeNanos()));
        }
        json.writeBooleanProperty("last_push_successful", group.isLastPushSuccessful());
        json.writeName("last_failure");
        writeFailure(group, redactor);
        GroupSize size = GroupSize.of(group);
        json.writeNumberProperty("family_count", group.families().size());
        json.writeNumberProperty("series_count", size.series());
        json.writeNumberProperty("bytes", size.bytes());
        if (group.isExpired()) {
            json.writeBooleanProperty("expired", true);
        }
    }

    private void writeRules(GroupRules rules) {
        json.writeBooleanProperty("aggregated", rules.isSum());
        json.writeStringProperty(
                "expiry_time", rules.expiry().map(timestamps::format).orElse(null));
        json.writeName("rules").writeStartArray();
        for (GroupRules.AppliedRule rule : rules.appliedRules()) {
            json.writeStartObject();
            json.writeNumberProperty("number", rule.number());
            json.writeStringProperty("match", rule.selector());
            json.writeName("settings").writeStartArray();
            rule.settings().forEach(json::writeString);
            json.writeEndArray();
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private void writeFamily(GroupFamily groupFamily, boolean includeValues) {
        MetricFamily family = groupFamily.family();
        json.writeStartObject();
        json.writeStringProperty("name", family.name());
        json.writeStringProperty("type", family.type().lowerCaseName());
        json.writeStringProperty("help", family.metadata().help().orElse(""));
        json.writeStringProperty("unit", family.metadata().unit().orElse(""));
        json.writeNumberProperty("series_count", family.metricCount());
        json.writeNumberProperty("bytes", family.byteCount());
        json.writeStringProperty("push_time", timestamps.format(groupFamily.pushedAtNanos()));
        if (includeValues) {
            json.writeName("metrics");
            MetricJson.writeSeriesArray(json, family);
        }
        json.writeEndObject();
    }
}
