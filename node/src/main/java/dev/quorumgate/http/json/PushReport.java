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
public final class PushReport {
    private PushReport() {}

    /** Builds the response to a request whose pushes were all stored. */
    public static JsonDocument stored(List<GroupingKey> keys, NameRules names) {
        return JsonDocument.of(json -> {
            json.writeStartObject();
            json.writeBooleanProperty("dry_run", false);
            json.writeBooleanProperty("accepted", true);
            json.writeName("results").writeStartArray();
            for (GroupingKey key : keys) {
                json.writeStartObject();
                GroupsV2.writeName(json, key, names);
                json.writeStringProperty("status", "accepted");
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeEndObject();
        });
    }

    /** Builds the dry-run response, which reports the outcome that each push would have. */
    public static JsonDocument tried(DryRun run, NameRules names) {
        List<Command.Push> pushes = run.pushes();
        Outcome outcome = run.outcome();
        return JsonDocument.of(json -> {
            json.writeStartObject();
            json.writeBooleanProperty("dry_run", true);
            json.writeBooleanProperty("accepted", outcome instanceof Outcome.Accepted);
            json.writeName("results").writeStartArray();
            for (int i = 0; i < pushes.size(); i++) {
                json.writeStartObject();
                GroupsV2.writeName(json, pushes.get(i).key(), names);
                if (outcome instanceof Outcome.Rejected rejected) {
                    json.writeStringProperty("status", i == rejected.position() ? "rejected" : "not_applied");
                    json.writeStringProperty("reason", i == rejected.position() ? rejected.reason() : "");
                } else {
                    json.writeStringProperty("status", "accepted");
                    writeEffect(json, run.before(), run.after(), pushes.get(i));
                }
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeNumberProperty("applied_index", run.before().position().appliedIndex());
            json.writeEndObject();
        });
    }

    /**
     * Writes which families a push adds, replaces and removes in its group.
     *
     * @param after the state after all pushes of the request
     */
    private static void writeEffect(JsonGenerator json, StateView before, StateView after, Command.Push push) {
        Set<String> held = names(before, push.key());
        Set<String> kept = names(after, push.key());
        Set<String> pushed = new TreeSet<>(CodePointOrder.INSTANCE);
        push.families().stream().map(MetricFamily::name).filter(kept::contains).forEach(pushed::add);
        Group group = before.byKey().get(push.key());
        json.writeBooleanProperty("creates_group", group == null);
        writeNames(json, "added_families", without(pushed, held));
        writeNames(json, "replaced_families", without(pushed, without(pushed, held)));
        writeNames(json, "removed_families", without(held, kept));
    }

    private static Set<String> names(StateView view, GroupingKey key) {
        Group group = view.byKey().get(key);
        Set<String> names = new TreeSet<>(CodePointOrder.INSTANCE);
        if (group != null) {
            names.addAll(group.familyNames());
        }
        return names;
    }

    private static Set<String> without(Set<String> names, Set<String> others) {
        Set<String> rest = new TreeSet<>(CodePointOrder.INSTANCE);
        rest.addAll(names);
        rest.removeAll(others);
        return rest;
    }

    private static void writeNames(JsonGenerator json, String property, Collection<String> names) {
        json.writeName(property).writeStartArray();
        names.forEach(json::writeString);
        json.writeEndArray();
    }
}
