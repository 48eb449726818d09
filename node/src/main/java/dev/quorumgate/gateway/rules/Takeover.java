package dev.quorumgate.gateway.rules;

import com.google.common.collect.Sets;
import com.google.common.primitives.Ints;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.SourceLines;
import dev.quorumgate.state.view.Group;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A change in one file that alters a setting of stored groups for which another file has rules. It is either a mistake,
 * such as a pattern that is too broad, or needs the consent of that file's team.
 *
 * <p>A rule for any job is a default, and claims no group. A scope entitles its file to override the files without one.
 *
 * @param file the changed file
 * @param cause the rule that was added, changed or removed, as a phrase
 */
public record Takeover(String file, String cause, String setting, String otherFile) {
    /** A group's value of a setting, and the position of the rule that sets it. */
    private record Decision(int position, Object value) {}

    /** Returns the takeovers, each with its groups in the given order. */
    static Map<Takeover, List<GroupingKey>> findAll(Rules oldRules, Rules newRules, List<Group> groups) {
        Map<Takeover, List<GroupingKey>> found = new LinkedHashMap<>();
        if (newRules.lines().rules().stream().anyMatch(SourceLines.Line::hasFile)) {
            // Most groups share their matching rules with many others.
            IdentityHashMap<Rule, Map<String, Object>> values = new IdentityHashMap<>();
            Map<List<List<Integer>>, List<Takeover>> byMatches = new HashMap<>();
            for (Group group : groups) {
                List<Integer> before = Ints.asList(oldRules.index().findMatches(group.key()));
                List<Integer> after = Ints.asList(newRules.index().findMatches(group.key()));
                byMatches
                        .computeIfAbsent(List.of(before, after), any -> find(oldRules, before, newRules, after, values))
                        .forEach(takeover -> found.computeIfAbsent(takeover, any -> new ArrayList<>())
                                .add(group.key()));
            }
        }
        return found;
    }

    /** Compares the settings of a group, given the positions of its rules in both documents. */
    private static List<Takeover> find(
            Rules oldRules,
            List<Integer> before,
            Rules newRules,
            List<Integer> after,
            IdentityHashMap<Rule, Map<String, Object>> values) {
        Map<String, Decision> oldSettings = decide(oldRules, before, values);
        Map<String, Decision> newSettings = decide(newRules, after, values);
        List<Takeover> found = new ArrayList<>();
        for (String setting : Sets.union(newSettings.keySet(), oldSettings.keySet())) {
            Decision old = oldSettings.get(setting);
            Decision next = newSettings.get(setting);
            if (old != null && next != null && old.value.equals(next.value)) {
                continue;
            }
            String file;
            String cause;
            if (next != null && (old == null || !hadRule(oldRules, before, newRules, next.position))) {
                file = newRules.lines().fileOfRule(next.position);
                cause = newRules.lines().nameRule(next.position);
            } else {
                int position = Objects.requireNonNull(old).position;
                file = oldRules.lines().fileOfRule(position);
                cause = "the change to the stored " + oldRules.lines().nameRule(position);
            }
            findOtherFile(file, newRules, after)
                    .ifPresent(other -> found.add(new Takeover(file, cause, setting, other)));
        }
        return found;
    }

    private static Map<String, Decision> decide(
            Rules rules, List<Integer> matches, IdentityHashMap<Rule, Map<String, Object>> values) {
        Map<String, Decision> settings = new LinkedHashMap<>();
        for (int position : matches) {
            values.computeIfAbsent(rules.list().get(position), RuleKey::valuesOf)
                    .forEach((setting, value) -> settings.putIfAbsent(setting, new Decision(position, value)));
        }
        return settings;
    }

    private static boolean hadRule(Rules oldRules, List<Integer> before, Rules newRules, int position) {
        return before.stream()
                .anyMatch(old -> oldRules.list().get(old).equals(newRules.list().get(position))
                        && oldRules.lines()
                                .fileOfRule(old)
                                .equals(newRules.lines().fileOfRule(position)));
    }

    private static Optional<String> findOtherFile(String file, Rules rules, List<Integer> matches) {
        SourceLines lines = rules.lines();
        return matches.stream()
                .filter(position -> !rules.list().get(position).selector().matchesAnyJob())
                .map(lines::fileOfRule)
                // The rules of a single file that becomes a directory had no owner.
                .filter(other -> !file.isEmpty() && !other.equals(file))
                .filter(other -> !lines.isRestricted(file) || lines.isRestricted(other))
                .findFirst();
    }

    /** Returns a warning that names the first of the affected groups. */
    public String describe(List<GroupingKey> groups) {
        return cause + " alters " + setting + " of " + groups.size() + (groups.size() == 1 ? " group" : " groups")
                + " for which " + otherFile + " has rules, such as "
                + Utf16.truncate(groups.get(0).toString(), 250);
    }
}
