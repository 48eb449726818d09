package dev.quorumgate.state.delta;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.RefusalMessageBuilder;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.view.EntryWorkMeter;
import dev.quorumgate.state.view.Refusal;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks the changes to one group against the limits, and for conflicts with other groups. The constructor takes a
 * savepoint, so it must run before the changes. Single-use.
 */
public final class PushCheck {
    private final GroupsDelta delta;
    private final GroupsDelta.Savepoint before;
    private final boolean checksConsistency;
    private final StoreLimits limits;

    public PushCheck(GroupsDelta delta, boolean checksConsistency, StoreLimits limits) {
        this.delta = delta;
        this.before = delta.savepoint();
        this.checksConsistency = checksConsistency;
        this.limits = limits;
    }

    /** Applies the changes, and returns null if they are accepted. Otherwise rolls them back and returns the reason. */
    public @Nullable Refusal change(GroupingKey key, Runnable changes) {
        Refusal refusal;
        try {
            changes.run();
            refusal = refusal(key);
        } catch (EntryWorkMeter.ExceededException e) {
            refusal = Refusal.because(e, delta.work());
        }
        if (refusal != null) {
            delta.restore(before);
        }
        return refusal;
    }

    private @Nullable Refusal refusal(GroupingKey key) {
        if (delta.names().isTooMuchToCompare()) {
            return new Refusal(Outcome.Cause.INCONSISTENT, LegacyDuplicateSearch.TOO_MUCH);
        }
        String excess = delta.excess(before, limits);
        if (excess != null) {
            return new Refusal(Outcome.Cause.LIMIT, excess);
        }
        Refusal byRule =
                delta.rules().excess(before.rules(), () -> delta.seriesOf(Objects.requireNonNull(delta.group(key))));
        return byRule == null && checksConsistency ? conflicts(key) : byRule;
    }

    private @Nullable Refusal conflicts(GroupingKey key) {
        RefusalMessageBuilder conflicts = new RefusalMessageBuilder();
        ConflictMessages messages = new ConflictMessages(delta);
        for (MetricFamily family : delta.names().unexposed()) {
            conflicts.add(() -> messages.of(key, family));
        }
        for (NameIndexDelta.FamilyId other : delta.names().newlyWithheld(before.names())) {
            conflicts.add(() -> messages.takenFrom(key, other.key(), other.name()));
        }
        return conflicts.isEmpty() ? null : new Refusal(Outcome.Cause.INCONSISTENT, conflicts.text());
    }
}
