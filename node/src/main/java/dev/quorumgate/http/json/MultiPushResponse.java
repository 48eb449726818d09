package dev.quorumgate.http.json;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.gateway.push.DryRun;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.core.JsonGenerator;

/** Builds the JSON response to a multi-group push or its dry run. */
public final class MultiPushResponse {
    private MultiPushResponse() {}

    /** Builds the response to a request whose pushes were all stored. */
    public static JsonDocument buildAcceptedResult(List<GroupingKey> keys, NameRules nameRules) {
        return JsonDocument.of(json -> {
            json.writeStartObject();
            json.writeBooleanProperty("dry_run", false);
            json.writeBooleanProperty("accepted", true);
            json.writeName("results").writeStartArray();
            for (GroupingKey key : keys) {
                json.writeStartObject();
                GroupsV2.writeLabelsAndPath(json, key, nameRules);
                json.writeStringProperty("status", "accepted");
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeEndObject();
        });
    }

    /** Builds the dry-run response, which reports the outcome that each push would have. */
    public static JsonDocument buildDryRunResult(DryRun dryRun, NameRules nameRules) {
        List<Command.Push> pushes = dryRun.pushes();
        Outcome outcome = dryRun.outcome();
        return JsonDocument.of(json -> {
            json.writeStartObject();
            json.writeBooleanProperty("dry_run", true);
            json.writeBooleanProperty("accepted", outcome instanceof Outcome.Accepted);
            json.writeName("results").writeStartArray();
            for (int i = 0; i < pushes.size(); i++) {
                json.writeStartObject();
                GroupsV2.writeLabelsAndPath(json, pushes.get(i).key(), nameRules);
                if (outcome instanceof Outcome.Rejected rejected) {
                    json.writeStringProperty("status", i == rejected.position() ? "rejected" : "not_applied");
                    json.writeStringProperty(
                            "reason",
                            i == rejected.position() ? rejected.reason().text() : "");
                } else {
                    json.writeStringProperty("status", "accepted");
                    writeGroupChanges(json, dryRun.before(), dryRun.after(), pushes.get(i));
                }
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeNumberProperty("applied_index", dryRun.before().position().appliedIndex());
            json.writeEndObject();
        });
    }

    /**
     * Writes which families a push adds, replaces and removes in its group.
     *
     * @param after the state after all pushes of the request
     */
    private static void writeGroupChanges(JsonGenerator json, StateView before, StateView after, Command.Push push) {
        Set<String> namesBefore = sortedFamilyNames(before, push.key());
        Set<String> namesAfter = sortedFamilyNames(after, push.key());
        Set<String> pushedNames = new TreeSet<>(CodePointOrder.INSTANCE);
        push.families().stream()
                .map(MetricFamily::name)
                .filter(namesAfter::contains)
                .forEach(pushedNames::add);
        Group group = before.byKey().get(push.key());
        json.writeBooleanProperty("creates_group", group == null);
        writeNames(json, "added_families", setDifference(pushedNames, namesBefore));
        writeNames(json, "replaced_families", setDifference(pushedNames, setDifference(pushedNames, namesBefore)));
        writeNames(json, "removed_families", setDifference(namesBefore, namesAfter));
    }

    private static Set<String> sortedFamilyNames(StateView view, GroupingKey key) {
        Group group = view.byKey().get(key);
        Set<String> names = new TreeSet<>(CodePointOrder.INSTANCE);
        if (group != null) {
            names.addAll(group.familyNames());
        }
        return names;
    }

    private static Set<String> setDifference(Set<String> names, Set<String> excluded) {
        Set<String> difference = new TreeSet<>(CodePointOrder.INSTANCE);
        difference.addAll(names);
        difference.removeAll(excluded);
        return difference;
    }

    private static void writeNames(JsonGenerator json, String property, Collection<String> names) {
        json.writeName(property).writeStartArray();
        names.forEach(json::writeString);
        json.writeEndArray();
    }
}
