package dev.quorumgate.gateway.rules;

import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.metrics.sum.Increment;
import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.SourceLines;
import dev.quorumgate.state.runs.PingGauges;
import dev.quorumgate.state.select.SelectorMatcher;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * A protection of the stored rules that new rules would remove without saying so: the access section, a file, a scope,
 * or a setting without which the next push overwrites a stored total. A file that was written for another purpose looks
 * the same.
 *
 * @param file the file that had it, or an empty string
 * @param subject what the new rules lack
 * @param consequence what would happen
 * @param placement how to add the line. A rule must come last, or it could override rules that keep totals
 * @param explicitForm the line with which the new rules would state the change
 */
public record Omission(String file, String subject, String consequence, String placement, String explicitForm) {
    private static final int COUNT_MAX = 20;
    private static final int NAME_LENGTH_MAX = 250;

    /** Returns the omissions in the order of the stored groups, with one for each rule or summed gauge. */
    public static List<Omission> findAll(StateView view, Rules newRules) {
        Rules oldRules = view.rules().document();
        Set<Omission> found = new LinkedHashSet<>();
        if (newRules.access().isEmpty() && oldRules.restrictsAccess()) {
            found.add(new Omission(
                    "",
                    "the access section",
                    "every client would get all permissions",
                    "write",
                    "access: [{user: '*', may: admin}]"));
        }
        for (String file : findMissingFiles(oldRules, newRules)) {
            found.add(new Omission(
                    file,
                    "the file " + RulesWriter.quote(file),
                    "its rules and access entries would no longer apply",
                    "keep the file with the content",
                    "rules: []"));
        }
        for (String file : findFilesThatLoseScope(oldRules, newRules)) {
            found.add(new Omission(
                    "",
                    "the scope of " + RulesWriter.quote(file),
                    "its rules and access entries would apply to all groups",
                    "write in the operator's file",
                    "scopes: {" + RulesWriter.quote(file) + ": '{}'}"));
        }
        for (String user : findUsersLostBySplit(oldRules, newRules)) {
            found.add(new Omission(
                    "",
                    "the access entries of " + RulesWriter.quote(user),
                    "that user would lose all permissions",
                    "add an entry that matches nothing",
                    "- {user: " + RulesWriter.quote(user) + ", match: '{job=\"\"}', may: push}"));
        }
        if (oldRules.hasAggregation()) {
            view.byKey().forEachEntry((key, group) -> {
                if (!group.isExpired() && found.size() < COUNT_MAX) {
                    found.addAll(findForGroup(group, oldRules, newRules));
                }
            });
        }
        return found.stream().limit(COUNT_MAX).toList();
    }

    /** Returns the files that are gone, as in a half-updated directory, unless other files have all their entries. */
    private static Set<String> findMissingFiles(Rules oldRules, Rules newRules) {
        Set<String> files = new TreeSet<>();
        addFilesOfLostEntries(oldRules.list(), oldRules.lines().rules(), newRules.list(), files);
        addFilesOfLostEntries(oldRules.access(), oldRules.lines().access(), newRules.access(), files);
        files.remove("");
        RulesText.split(newRules.text()).forEach(part -> files.remove(part.file()));
        return files;
    }

    /** Returns the files that had a scope, and are no longer listed, as when the operator's file is lost. */
    private static List<String> findFilesThatLoseScope(Rules oldRules, Rules newRules) {
        return RulesText.split(newRules.text()).stream()
                .map(RulesText.Part::file)
                .filter(file -> oldRules.lines().isRestricted(file)
                        && !newRules.lines().scopes().containsKey(file))
                .toList();
    }

    /** When a single file becomes a directory, only a lost user shows that a team's file is missing. */
    private static List<String> findUsersLostBySplit(Rules oldRules, Rules newRules) {
        return RulesText.hasFiles(oldRules.text())
                        || !RulesText.hasFiles(newRules.text())
                        || newRules.access().isEmpty()
                ? List.of()
                : oldRules.access().stream()
                        .map(Grant::user)
                        .filter(user -> newRules.grantsOf(user).isEmpty())
                        .toList();
    }

    private static <T> void addFilesOfLostEntries(
            List<T> before, List<SourceLines.Line> lines, List<T> after, Set<String> files) {
        Set<T> kept = new HashSet<>(after);
        IntStream.range(0, lines.size())
                .filter(i -> !kept.contains(before.get(i)))
                .forEach(i -> files.add(lines.get(i).file()));
    }

    private static List<Omission> findForGroup(Group group, Rules oldRules, Rules newRules) {
        int position = oldRules.findRuleIndex(group.key(), Rule::aggregation);
        Optional<Aggregation> before = position < 0
                ? Optional.empty()
                : oldRules.list().get(position).aggregation().filter(Aggregation::isEnabled);
        if (before.isEmpty()) {
            return List.of();
        }
        Optional<Aggregation> after = newRules.findSetting(group.key(), Rule::aggregation, SelectorMatcher.DIRECT);
        if (after.isEmpty()) {
            String match = RulesWriter.quote(oldRules.list().get(position).selector());
            return findEffectOfRemoval(group, before.get()).stream()
                    .map(effect -> new Omission(
                            oldRules.lines().fileOfRule(position),
                            "the aggregation rule for " + match,
                            effect,
                            "add as the last rule",
                            "- {match: " + match + ", aggregate: false}"))
                    .toList();
        }
        List<Omission> gauges = new ArrayList<>();
        if (after.get().isEnabled() && before.get().sumsGauges() && !after.equals(before)) {
            for (GroupFamily stored : group.families().toList()) {
                MetricFamily family = stored.family();
                if (Increment.isSummed(family, before.get())
                        && !Increment.isSummed(family, after.get())
                        && !after.get().hasGaugeMode(family.name())) {
                    String name = quoteName(family);
                    gauges.add(new Omission(
                            oldRules.lines().fileOfRule(position),
                            "the mode of the summed gauge " + name,
                            "the next push would overwrite its total",
                            "add to its rule",
                            "gauges: {" + name + ": last}"));
                }
            }
        }
        return gauges;
    }

    /**
     * Returns what would happen to a group's values without its aggregation rule, or empty if nothing would. OTLP
     * exports are summed without a rule, so only its gauge modes and dropped labels matter to them.
     */
    static Optional<String> findEffectOfRemoval(Group group, Aggregation rule) {
        List<GroupFamily> families = group.families().toList();
        if (!group.hasExports()
                || families.stream()
                        .anyMatch(stored -> !stored.origin().isExport() && !PingGauges.isPingGauge(stored.name()))) {
            return Optional.of("the next push would overwrite its totals");
        }
        if (!rule.droppedLabels().isEmpty()) {
            return Optional.of("exports would keep the labels in drop_labels, and start new totals");
        }
        return families.stream()
                .filter(stored -> stored.origin().isExport())
                .map(GroupFamily::family)
                .filter(family -> !GaugeMode.isIgnoredFor(family.type()) && rule.hasGaugeMode(family.name()))
                .findFirst()
                .map(gauge -> "the next export would overwrite the gauge " + quoteName(gauge) + " without its mode");
    }

    private static String quoteName(MetricFamily family) {
        return RulesWriter.quote(Utf16.truncate(family.name(), NAME_LENGTH_MAX));
    }

    public String describeEffect() {
        return "without " + subject + ", " + consequence;
    }

    /** Returns one line that names the omission and its remedies. */
    public String describe() {
        return describeEffect() + ". Copy it from 'rules get'; or, only if you want that effect, " + placement + ": "
                + explicitForm;
    }
}
