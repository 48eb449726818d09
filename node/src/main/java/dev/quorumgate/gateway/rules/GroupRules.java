package dev.quorumgate.gateway.rules;

import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The rules in effect for one group, and the resulting expiry time.
 *
 * @param appliedRules the matching rules that determine a setting or have a limit, in document order
 * @param expiry when the group loses its metrics (or its push time, if it has already expired), unless it is pushed
 *     again
 */
public record GroupRules(List<AppliedRule> appliedRules, Optional<Instant> expiry, boolean isSum) {
    /**
     * A rule that is in effect for a group.
     *
     * @param number the rule's position in the document, starting at 1
     * @param settings the settings that no earlier rule overrides, formatted as {@code key: value}
     */
    public record AppliedRule(int number, String selector, List<String> settings) {
        @Override
        public String toString() {
            return "rule " + number + " " + selector + ": " + String.join(", ", settings);
        }
    }

    public static GroupRules of(StateView view, Group group) {
        Rules rules = view.rules().document();
        Set<RuleKey> resolvedKeys = EnumSet.noneOf(RuleKey.class);
        List<AppliedRule> appliedRules = new ArrayList<>();
        for (int i = 0; i < rules.list().size(); i++) {
            Rule rule = rules.list().get(i);
            List<String> settings =
                    rule.selector().matches(group.key()) ? RuleKey.describe(rule, resolvedKeys::add) : List.of();
            if (!settings.isEmpty()) {
                appliedRules.add(new AppliedRule(i + 1, rule.selector().toString(), settings));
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
