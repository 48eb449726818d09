package dev.quorumgate.gateway.rules;

import dev.quorumgate.gateway.checks.KeyPatterns;
import dev.quorumgate.gateway.schedule.Schedule;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.select.SelectorMatcher;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Finds rules whose schedule is shared by several recurring checks. A run of any of these checks satisfies the
 * schedule, so a check that stops running does not trigger the rule's alert.
 */
public final class SharedScheduleCheck {
    /**
     * The number of finished pings from which a group counts as recurring. Fewer may be the stages or retries of a
     * single run.
     */
    private static final int PINGS_MIN = 4;

    private record RuleAndJob(int ruleIndex, String job) {}

    private SharedScheduleCheck() {}

    /**
     * Returns a warning for each rule whose schedule several checks share. Skips groups with an explicit
     * {@code each_group} or {@code run_labels} setting, because any sharing is then intentional.
     */
    public static List<String> findWarnings(Rules newRules, StateView view) {
        List<Optional<Duration>> intervals = newRules.list().stream()
                .map(rule -> rule.schedule().flatMap(Schedule::of).map(Schedule::interval))
                .toList();
        Map<RuleAndJob, GroupingKey> firstGroups = new HashMap<>();
        Set<GroupingKey> seenCheckKeys = new HashSet<>();
        Map<Integer, String> warnings = new TreeMap<>();
        BiConsumer<GroupingKey, Group> visitor = (key, group) -> {
            int ruleIndex = newRules.findRuleIndex(key, Rule::schedule);
            if (ruleIndex >= 0
                    && !warnings.containsKey(ruleIndex)
                    && sharesScheduleByDefault(key, newRules)
                    && intervals
                            .get(ruleIndex)
                            .filter(interval -> isRecurring(group, interval, seenCheckKeys))
                            .isPresent()) {
                GroupingKey firstKey = firstGroups.computeIfAbsent(new RuleAndJob(ruleIndex, key.job()), any -> key);
                if (!KeyPatterns.toCheckKey(firstKey).equals(KeyPatterns.toCheckKey(key))) {
                    warnings.put(ruleIndex, formatWarning(ruleIndex + 1, firstKey, key));
                }
            }
        };
        view.byKey().forEachEntry(visitor);
        view.history().tombstones().byKey().forEachEntry((key, group) -> {
            if (group.isExpired()) {
                visitor.accept(key, group);
            }
        });
        return List.copyOf(warnings.values());
    }

    private static boolean sharesScheduleByDefault(GroupingKey key, Rules rules) {
        return rules.findSetting(key, Rule::eachGroup, SelectorMatcher.DIRECT).isEmpty()
                && rules.findSetting(key, Rule::runLabels, SelectorMatcher.DIRECT)
                        .isEmpty();
    }

    /**
     * Returns whether the group belongs to a check that has run repeatedly, and has not set {@code run_labels} in a
     * ping.
     *
     * @param seenCheckKeys the wildcard check keys of the groups visited so far; updated by this method
     */
    private static boolean isRecurring(Group group, Duration interval, Set<GroupingKey> seenCheckKeys) {
        GroupingKey checkKey = KeyPatterns.toCheckKey(group.key());
        boolean hasRepeated = group.runs().pings().finishedRuns().size() >= PINGS_MIN
                || group.runIntervals().lastNanos() - group.runIntervals().firstNanos() >= interval.toNanos() / 2;
        return group.runs().settings().runLabels().isEmpty()
                && (hasRepeated || (!checkKey.equals(group.key()) && !seenCheckKeys.add(checkKey)));
    }

    private static Stream<String> findGeneratedLabels(GroupingKey key) {
        List<Label> checkLabels = KeyPatterns.toCheckKey(key).labels();
        return key.labels().stream()
                .filter(label -> !checkLabels.contains(label))
                .map(Label::name);
    }

    private static String formatWarning(int ruleNumber, GroupingKey firstKey, GroupingKey secondKey) {
        List<String> generatedLabels = Stream.concat(findGeneratedLabels(firstKey), findGeneratedLabels(secondKey))
                .distinct()
                .toList();
        String advice = KeyPatterns.withoutLabels(firstKey, generatedLabels)
                        .equals(KeyPatterns.withoutLabels(secondKey, generatedLabels))
                ? "give each a rule of its own"
                : "add run_labels: " + generatedLabels;
        List<String> varyingLabels = Stream.concat(firstKey.labels().stream(), secondKey.labels().stream())
                .filter(label -> generatedLabels.contains(label.name())
                        || !firstKey.labels().contains(label)
                        || !secondKey.labels().contains(label))
                .map(Label::name)
                .distinct()
                .toList();
        return "several checks share the schedule of rule " + ruleNumber + ", such as "
                + Label.format(KeyPatterns.toCheckKey(firstKey).labels()) + " and "
                + Label.format(KeyPatterns.toCheckKey(secondKey).labels())
                + ", so a run of any of them satisfies the schedule; to alert on each, " + advice
                + "; if they do the same work, add run_labels: " + varyingLabels;
    }
}
