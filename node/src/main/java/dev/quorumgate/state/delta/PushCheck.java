package dev.quorumgate.state.delta;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.RefusalMessageBuilder;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.view.EntryWorkLimiter;
import dev.quorumgate.state.view.Refusal;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks the changes to one group against the limits, and for conflicts with other groups. The constructor takes a
 * savepoint, so it must run before the changes. Single-use.
 */
public final class PushCheck {
    private final GroupsDelta delta;
    private final GroupsDelta.Savepoint savepoint;
    private final boolean checksConsistency;
    private final StoreLimits limits;

    public PushCheck(GroupsDelta delta, boolean checksConsistency, StoreLimits limits) {
        this.delta = delta;
        this.savepoint = delta.savepoint();
        this.checksConsistency = checksConsistency;
        this.limits = limits;
    }

    /** Applies the changes, and returns null if they are accepted. Otherwise rolls them back and returns the reason. */
    public @Nullable Refusal applyOrRollBack(GroupingKey key, Runnable changes) {
        Refusal refusal;
        try {
            changes.run();
            refusal = validate(key);
        } catch (EntryWorkLimiter.LimitExceededException e) {
            refusal = Refusal.from(e, delta.workMeter());
        }
        if (refusal != null) {
            delta.rollBackTo(savepoint);
        }
        return refusal;
    }

    private @Nullable Refusal validate(GroupingKey key) {
        if (delta.nameIndex().isComparisonLimitExceeded()) {
            return new Refusal(
                    Outcome.Cause.INCONSISTENT, Reason.ofPublic(LegacyDuplicateSearch.LIMIT_EXCEEDED_MESSAGE));
        }
        Reason limitError = delta.checkLimits(savepoint, limits);
        if (limitError != null) {
            return new Refusal(Outcome.Cause.LIMIT, limitError);
        }
        Refusal ruleRefusal = delta.rules()
                .checkLimits(
                        savepoint.rules(),
                        () -> delta.countSeries(Objects.requireNonNull(delta.group(key))),
                        delta.format().namesRulesByFile());
        return ruleRefusal == null && checksConsistency ? checkConflicts(key) : ruleRefusal;
    }

    private @Nullable Refusal checkConflicts(GroupingKey key) {
        RefusalMessageBuilder conflicts = new RefusalMessageBuilder();
        ConflictMessages messages = new ConflictMessages(delta);
        for (MetricFamily family : delta.nameIndex().unexposedFamilies()) {
            conflicts.add(() -> messages.describeUnexposed(key, family));
        }
        for (NameIndexDelta.FamilyId other : delta.nameIndex().findNewlyHiddenFamilies(savepoint.nameIndex())) {
            conflicts.add(() -> messages.describeHiddenSeries(key, other.key(), other.name()));
        }
        return conflicts.isEmpty() ? null : new Refusal(Outcome.Cause.INCONSISTENT, conflicts.build());
    }
}
