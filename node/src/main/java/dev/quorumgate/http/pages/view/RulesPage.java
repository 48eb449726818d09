package dev.quorumgate.http.pages.view;

import dev.quorumgate.gateway.query.SearchQuery;
import dev.quorumgate.gateway.rules.GroupRules;
import dev.quorumgate.gateway.rules.RuleKey;
import dev.quorumgate.gateway.rules.RulesPreview.RuleUsage;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import dev.quorumgate.state.view.ActiveRules;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The view model of the rules page, which lists each rule with the number of groups that it matches.
 *
 * @param isComplete true if the user may scrape all groups. Otherwise only rules that match the user's groups are
 *     listed, because other rules would reveal job names
 * @param file the path of {@code --rules.file}, if files govern the rules
 */
public record RulesPage(List<Row> rows, boolean isComplete, Optional<String> file) {
    /**
     * The table row of one rule.
     *
     * @param number the rule's 1-based position in the rules document
     * @param groupCount the number of the user's groups that the rule matches
     * @param limits the rule's limits, or none for a shared rule, whose usage includes other groups
     */
    public record Row(int number, String selector, List<String> settings, int groupCount, List<Limit> limits) {
        /** Returns null for a shared rule, because the URL would contain its selector. */
        public @Nullable String matchingGroupsUrl() {
            return selector.equals(GroupRules.AppliedRule.SHARED)
                    ? null
                    : Links.buildUrl("groups", "q", selector.equals("{}") ? "" : selector);
        }
    }

    /** A rule's group limit or series limit, with its current usage. */
    public record Limit(String unit, long used, long max) {
        public String percentUsed() {
            return max == 0 ? "100" : BarChart.formatPercent((double) Math.min(used, max), (double) max);
        }
    }

    public static RulesPage of(StateView view, Permissions permissions, Optional<String> file)
            throws SelectorTooExpensiveException {
        List<Row> rows = new ArrayList<>();
        List<Rule> rules = view.rules().document().list();
        List<RuleUsage> matches = RuleUsage.count(view.rules().document(), SearchQuery.ALL.findGroups(view));
        for (int i = 0; i < rules.size(); i++) {
            Rule rule = rules.get(i);
            int groupCount = Math.toIntExact(matches.get(i).groups());
            ActiveRules.Usage usage = view.rules().usage().get(i);
            List<Limit> limits = Stream.of(
                            new Limit("groups", usage.groups(), rule.limits().groups()),
                            new Limit("series", usage.series(), rule.limits().series()))
                    .filter(limit -> limit.max != StoreLimits.NONE)
                    .toList();
            if (groupCount > 0 || permissions.isAllowedForAll(Permission.SCRAPE)) {
                GroupRules.AppliedRule shown =
                        GroupRules.AppliedRule.of(i + 1, rule, RuleKey.describe(rule, unused -> true), permissions);
                rows.add(new Row(
                        i + 1, shown.selector(), shown.settings(), groupCount, shown.isShared() ? List.of() : limits));
            }
        }
        return new RulesPage(rows, permissions.isAllowedForAll(Permission.SCRAPE), file);
    }
}
