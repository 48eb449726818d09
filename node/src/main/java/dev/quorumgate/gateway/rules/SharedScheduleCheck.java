package dev.quorumgate.gateway.rules;

import dev.quorumgate.gateway.address.KeyPatterns;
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

    private record Sharing(int position, String job) {}

    private SharedScheduleCheck() {}

    /**
     * Returns a warning for each rule whose schedule several checks share. Skips groups with an explicit
     * {@code each_group} or {@code run_labels} setting, because any sharing is then intentional.
     */
    public static List<String> of(Rules next, StateView view) {
        List<Optional<Duration>> intervals = next.list().stream()
                .map(rule -> rule.timing().flatMap(Schedule::of).map(Schedule::interval))
                .toList();
        Map<Sharing, GroupingKey> firstGroups = new HashMap<>();
        Set<GroupingKey> addresses = new HashSet<>();
        Map<Integer, String> warnings = new TreeMap<>();
        BiConsumer<GroupingKey, Group> visitor = (key, group) -> {
            int position = next.positionOf(key, Rule::timing);
            if (position >= 0
                    && !warnings.containsKey(position)
                    && isShared(key, next)
                    && intervals
                            .get(position)
                            .filter(interval -> isLasting(group, interval, addresses))
                            .isPresent()) {
                GroupingKey first = firstGroups.computeIfAbsent(new Sharing(position, key.job()), any -> key);
                if (!KeyPatterns.address(first).equals(KeyPatterns.address(key))) {
                    warnings.put(position, warning(position + 1, first, key));
                }
            }
        };
        view.byKey().forEachEntry(visitor);
        view.history().gone().byKey().forEachEntry((key, group) -> {
            if (group.isExpired()) {
                visitor.accept(key, group);
            }
        });
        return List.copyOf(warnings.values());
    }

    private static boolean isShared(GroupingKey key, Rules rules) {
        return rules.first(key, Rule::eachGroup, SelectorMatcher.DIRECT).isEmpty()
                && rules.first(key, Rule::runLabels, SelectorMatcher.DIRECT).isEmpty();
    }

    /**
     * Returns whether the group belongs to a check that has run repeatedly, and has not set {@code run_labels} in a
     * ping.
     *
     * @param addresses the wildcard check keys of the groups visited so far; updated by this method
     */
    private static boolean isLasting(Group group, Duration interval, Set<GroupingKey> addresses) {
        GroupingKey address = KeyPatterns.address(group.key());
        boolean hasRepeated = group.runs().pings().ended().size() >= PINGS_MIN
                || group.pace().lastNanos() - group.pace().firstNanos() >= interval.toNanos() / 2;
        return group.runs().settings().runLabels().isEmpty()
                && (hasRepeated || (!address.equals(group.key()) && !addresses.add(address)));
    }

    private static Stream<String> generatedLabels(GroupingKey key) {
        List<Label> address = KeyPatterns.address(key).labels();
        return key.labels().stream().filter(label -> !address.contains(label)).map(Label::name);
    }

    private static String warning(int rule, GroupingKey one, GroupingKey other) {
        List<String> generated = Stream.concat(generatedLabels(one), generatedLabels(other))
                .distinct()
                .toList();
        String setting = KeyPatterns.without(one, generated).equals(KeyPatterns.without(other, generated))
                ? "give each a rule of its own"
                : "add run_labels: " + generated;
        List<String> varying = Stream.concat(one.labels().stream(), other.labels().stream())
                .filter(label -> generated.contains(label.name())
                        || !one.labels().contains(label)
                        || !other.labels().contains(label))
                .map(Label::name)
                .distinct()
                .toList();
        return "several checks share the schedule of rule " + rule + ", such as "
                + Label.format(KeyPatterns.address(one).labels()) + " and "
                + Label.format(KeyPatterns.address(other).labels())
                + ", so a run of any of them satisfies the schedule; to alert on each, " + setting
                + "; if they do the same work, add run_labels: " + varying;
    }
}
