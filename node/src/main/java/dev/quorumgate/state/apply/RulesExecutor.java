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
import dev.quorumgate.state.view.EntryWorkMeter;
import java.util.ArrayList;
import java.util.List;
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

    Outcome set(Command.SetRules change, long sequence) {
        if (delta.backlog().rules().isPresent()) {
            return new Outcome.Deferred();
        }
        if (change.isOutdatedBy(delta.rules().document(), delta.rules().version())) {
            return new Outcome.Outdated();
        }
        Rules next = change.rules();
        return next.equals(delta.rules().document()) ? Outcome.ACCEPTED : advance(uncounted(next, sequence));
    }

    Outcome resume(Backlog.RuleChange change) {
        Outcome outcome = advance(change);
        if (outcome.equals(Outcome.ACCEPTED)) {
            delta.setBacklog(delta.backlog().completed(new Backlog.Result(change.id(), 0, 0)));
        }
        return outcome;
    }

    private Outcome advance(Backlog.RuleChange change) {
        Backlog.RuleChange counted = count(delta, change);
        if (counted.rule() < counted.document().list().size()) {
            delta.setBacklog(delta.backlog().with(counted));
            return Outcome.Unfinished.inBacklog(change.id());
        }
        delta.setRules(delta.rules()
                .replacedBy(change.document(), entry.timeNanos(), entry.format().expectsJobsByInterval())
                .with(counted.usage()));
        return Outcome.ACCEPTED;
    }

    static Backlog.RuleChange uncounted(Rules document, long id) {
        return new Backlog.RuleChange(id, document, ActiveRules.noUsage(document), 0, GroupScan.FIRST);
    }

    /**
     * Counts the groups and series of each rule that has limits, until done or until the command must pause. Processing
     * one rule at a time makes the best use of the selector match cache.
     */
    static Backlog.RuleChange count(GroupsDelta delta, Backlog.RuleChange change) {
        List<Rule> rules = change.document().list();
        List<ActiveRules.Usage> usage = new ArrayList<>(change.usage());
        GroupingKey next = change.next();
        for (int i = change.rule(); i < rules.size(); i++) {
            Optional<GroupingKey> paused =
                    rules.get(i).hasLimits() ? count(delta, rules.get(i).selector(), next, usage, i) : Optional.empty();
            if (paused.isPresent()) {
                return new Backlog.RuleChange(change.id(), change.document(), usage, i, paused.get());
            }
            next = GroupScan.FIRST;
        }
        return new Backlog.RuleChange(change.id(), change.document(), usage, rules.size(), next);
    }

    private static Optional<GroupingKey> count(
            GroupsDelta delta, GroupSelector selector, GroupingKey from, List<ActiveRules.Usage> usage, int rule) {
        return new GroupScan(delta, EntryWorkMeter.SLICE_STEPS)
                .run(
                        selector,
                        from,
                        group -> !group.isExpired(),
                        group ->
                                usage.set(rule, usage.get(rule).plus(new ActiveRules.Usage(1, delta.seriesOf(group)))));
    }
}
