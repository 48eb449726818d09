package dev.quorumgate.state.apply;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.delta.GroupScan;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.view.ActiveRules;
import dev.quorumgate.state.view.Backlog;
import dev.quorumgate.state.view.EntryWorkLimiter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Applies rule changes. Enforcing limits requires the number of groups and series that each rule matches. Counting them
 * can span several log entries, and the old rules stay in effect until the count is complete.
 */
final class RulesExecutor {
    private final EntryContext entry;
    private final GroupsDelta delta;

    RulesExecutor(EntryContext entry) {
        this.entry = entry;
        this.delta = entry.groups();
    }

    Outcome setRules(Command.SetRules change, long sequence) {
        if (delta.backlog().rules().isPresent()) {
            return new Outcome.Deferred();
        }
        if (change.isOutdatedBy(delta.rules().document(), delta.rules().version())) {
            return new Outcome.RulesOutdated();
        }
        Rules newRules = change.rules();
        return newRules.equals(delta.rules().document())
                ? Outcome.ACCEPTED
                : advanceRuleChange(newRuleChange(newRules, sequence));
    }

    Outcome resume(Backlog.RuleChange change) {
        Outcome outcome = advanceRuleChange(change);
        if (outcome.equals(Outcome.ACCEPTED)) {
            delta.setBacklog(delta.backlog().complete(new Backlog.Result(change.id(), 0, 0)));
        }
        return outcome;
    }

    private Outcome advanceRuleChange(Backlog.RuleChange change) {
        Backlog.RuleChange counted =
                countUsage(delta, change, entry.format().indexesRules() ? findCurrentUsage() : Map.of());
        if (counted.ruleIndex() < counted.document().list().size()) {
            delta.setBacklog(delta.backlog().with(counted));
            return Outcome.Unfinished.pausedInBacklog(change.id());
        }
        delta.setRules(delta.rules()
                .withDocument(
                        change.document(),
                        entry.timeNanos(),
                        entry.format().expectsJobsByInterval(),
                        entry.format().expectsListedJobs())
                .with(counted.usage()));
        return Outcome.ACCEPTED;
    }

    /** Returns the usage of the limits in effect, by selector. */
    private Map<GroupSelector, ActiveRules.Usage> findCurrentUsage() {
        ActiveRules current = delta.rules();
        Map<GroupSelector, ActiveRules.Usage> usage = new HashMap<>();
        for (int i : current.document().limitedRules()) {
            usage.put(
                    current.document().list().get(i).selector(), current.usage().get(i));
        }
        return usage;
    }

    static Backlog.RuleChange newRuleChange(Rules document, long id) {
        return new Backlog.RuleChange(id, document, ActiveRules.zeroUsage(document), 0, GroupScan.FIRST_KEY);
    }

    /**
     * Counts the groups and series of each rule that has limits, until done or until the command must pause. Processing
     * one rule at a time makes the best use of the selector match cache.
     *
     * @param known the usage of the selectors that need no counting
     */
    static Backlog.RuleChange countUsage(
            GroupsDelta delta, Backlog.RuleChange change, Map<GroupSelector, ActiveRules.Usage> known) {
        List<Rule> rules = change.document().list();
        List<ActiveRules.Usage> usage = new ArrayList<>(change.usage());
        GroupingKey nextKey = change.nextKey();
        for (int i = change.ruleIndex(); i < rules.size(); i++) {
            ActiveRules.Usage counted =
                    rules.get(i).hasLimits() ? known.get(rules.get(i).selector()) : null;
            if (counted != null) {
                usage.set(i, counted);
            }
            Optional<GroupingKey> resumeKey = rules.get(i).hasLimits() && counted == null
                    ? countRuleUsage(delta, rules.get(i).selector(), nextKey, usage, i)
                    : Optional.empty();
            if (resumeKey.isPresent()) {
                return new Backlog.RuleChange(change.id(), change.document(), usage, i, resumeKey.get());
            }
            nextKey = GroupScan.FIRST_KEY;
        }
        return new Backlog.RuleChange(change.id(), change.document(), usage, rules.size(), nextKey);
    }

    private static Optional<GroupingKey> countRuleUsage(
            GroupsDelta delta, GroupSelector selector, GroupingKey from, List<ActiveRules.Usage> usage, int ruleIndex) {
        return new GroupScan(delta, EntryWorkLimiter.SLICE_UNITS)
                .run(
                        selector,
                        from,
                        group -> !group.isExpired(),
                        group -> usage.set(
                                ruleIndex,
                                usage.get(ruleIndex).plus(new ActiveRules.Usage(1, delta.countSeries(group)))));
    }
}
