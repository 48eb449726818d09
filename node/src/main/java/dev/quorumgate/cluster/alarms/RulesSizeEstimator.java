package dev.quorumgate.cluster.alarms;

import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.select.GroupSelector;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * Estimates the heap usage of rules, as a member decodes them from the log. The constants were fitted to measurements
 * on Java 17, and include the indexes. The result is within about 10%.
 */
public final class RulesSizeEstimator {
    private static final int RULE_BYTES = 380;
    private static final int GRANT_BYTES = 460;
    private static final int MATCHER_BYTES = 50;
    private static final int PATTERN_UNIT_BYTES = 45;
    private static final int EXPECTED_JOB_BYTES = 140;
    private static final int LISTED_JOB_BYTES = 160;
    private static final int CRON_BYTES = 200;
    private static final int CONDITION_BYTES = 70;
    private static final int PAIR_BYTES = 30;
    private static final int STRING_BYTES = 44;

    private RulesSizeEstimator() {}

    public static long estimateBytes(Rules rules) {
        return ofText(rules.text())
                + rules.list().stream().mapToLong(RulesSizeEstimator::ofRule).sum()
                + rules.access().stream().mapToLong(RulesSizeEstimator::ofGrant).sum();
    }

    /** One character beyond Latin-1 doubles the size of a string. */
    public static long ofText(String text) {
        return STRING_BYTES + text.length() * (text.chars().allMatch(each -> each <= 0xff) ? 1L : 2L);
    }

    public static long ofRule(Rule rule) {
        int jobBytes = EXPECTED_JOB_BYTES + (rule.selector().exactJobName().isEmpty() ? LISTED_JOB_BYTES : 0);
        Stream<String> names = Stream.of(
                        rule.resourceLabels(),
                        rule.levels(),
                        rule.runLabels(),
                        rule.lastSuccess().map(List::of),
                        rule.aggregation().map(each -> each.gauges().keySet()),
                        rule.aggregation().map(each -> each.droppedLabels()))
                .flatMap(setting -> setting.stream().flatMap(Collection::stream));
        return RULE_BYTES
                + ofSelector(rule.selector())
                + (long) jobBytes * rule.expectedJobs().size()
                + names.mapToLong(name -> PAIR_BYTES + ofText(name)).sum()
                + rule.schedule()
                        .filter(schedule -> schedule.hasCron())
                        .map(schedule -> CRON_BYTES + ofPair(schedule.cron(), schedule.zone()))
                        .orElse(0L)
                + rule.labels().orElse(List.of()).stream()
                        .mapToLong(label -> ofPair(label.name(), label.value()))
                        .sum()
                + rule.failedWhen().orElse(List.of()).stream()
                        .mapToLong(each -> CONDITION_BYTES
                                + ofText(each.metric())
                                + ofText(each.text())
                                + ofSelector(each.labels()))
                        .sum();
    }

    public static long ofGrant(Grant grant) {
        return GRANT_BYTES + ofText(grant.user()) + ofSelector(grant.selector());
    }

    private static long ofSelector(GroupSelector selector) {
        return selector.matchers().stream()
                .mapToLong(matcher -> MATCHER_BYTES
                        + ofText(matcher.name())
                        + ofText(matcher.value())
                        + PATTERN_UNIT_BYTES * matcher.estimatePatternSize())
                .sum();
    }

    private static long ofPair(String name, String value) {
        return PAIR_BYTES + ofText(name) + ofText(value);
    }
}
