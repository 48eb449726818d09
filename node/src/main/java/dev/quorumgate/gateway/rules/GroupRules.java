package dev.quorumgate.gateway.rules;

import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The rules in effect for one group, and the resulting expiry time.
 *
 * @param appliedRules the matching rules that determine a setting or have a limit, in document order
 * @param expiry when the group loses its metrics (or its push time, if it has already expired), unless it is pushed
 *     again
 */
public record GroupRules(List<AppliedRule> appliedRules, Optional<Instant> expiry, boolean isSum) {
    /**
     * A rule that is in effect for a group, as one client may see it.
     *
     * @param number the rule's position in the document, starting at 1
     * @param id the rule's file and line, or its number if the document is a single file
     * @param selector the rule's selector, or {@link #SHARED}
     * @param settings the settings that no earlier rule overrides, formatted as {@code key: value}
     */
    public record AppliedRule(int number, String id, String selector, List<String> settings) {
        /** Replaces the selector of a rule that may also match groups that the client may not scrape. */
        public static final String SHARED = "(shared)";

        /** Matches the settings whose values cannot contain the name of a job, metric or label. */
        private static final Pattern NAMELESS_SETTING = Pattern.compile(
                "(expire_after|keep_push_time|expire_series_after|schedule|timezone|expected_every|grace|each_group"
                        + "|max_duration|fail_after|aggregate|max_groups|max_series): .*");

        /** Describes a rule to a client. A shared rule loses every name, because it could be another team's. */
        public static AppliedRule of(Rules rules, int position, List<String> settings, Permissions permissions) {
            Rule rule = rules.list().get(position);
            String id = rules.lines().identifyRule(position);
            return permissions.isAllowedForAll(Permission.SCRAPE, rule.selector())
                    ? new AppliedRule(position + 1, id, rule.selector().toString(), settings)
                    : new AppliedRule(
                            position + 1,
                            id,
                            SHARED,
                            settings.stream()
                                    .map(setting ->
                                            NAMELESS_SETTING.matcher(setting).matches()
                                                    ? setting
                                                    : setting.split(":", 2)[0] + ": (hidden)")
                                    .toList());
        }

        public boolean isShared() {
            return selector.equals(SHARED);
        }

        @Override
        public String toString() {
            return "rule " + id + " " + selector + ": " + String.join(", ", settings);
        }
    }

    public static GroupRules of(StateView view, Group group, Permissions permissions) {
        Rules rules = view.rules().document();
        Set<String> resolved = new HashSet<>();
        List<AppliedRule> appliedRules = new ArrayList<>();
        for (int i : rules.index().findMatches(group.key())) {
            Rule rule = rules.list().get(i);
            List<String> settings = RuleKey.describe(rule, resolved::add);
            if (!settings.isEmpty()) {
                appliedRules.add(AppliedRule.of(rules, i, settings, permissions));
            }
        }
        // The leader advances the expiry clock every few seconds, so the last log entry is recent.
        Instant lastEntryTime =
                Instant.ofEpochSecond(0, view.position().timeNanos()).truncatedTo(ChronoUnit.SECONDS);
        return new GroupRules(
                appliedRules,
                view.rules().timeUntilExpiry(group).map(remaining -> lastEntryTime.plusSeconds(remaining.toSeconds())),
                group.isAggregated(rules));
    }
}
