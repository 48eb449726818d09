package dev.quorumgate.state.delta;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.view.Group;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Visits the groups that match a selector in key order, and pauses when the command has used its work budget.
 * Single-use.
 */
public final class GroupScan {
    /** The lowest possible grouping key, because a job name is never empty. */
    public static final GroupingKey FIRST_KEY = GroupingKey.ofJob("\0");

    /** The cost of visiting a group, which is usually a CPU cache miss. */
    private static final long VISIT_STEPS = 1;

    private final GroupsDelta delta;
    private final long pauseAtSteps;
    private @Nullable GroupingKey resumeKey;

    /**
     * Creates a scan.
     *
     * @param pauseAtSteps the number of work units that the command may use before the scan pauses
     */
    public GroupScan(GroupsDelta delta, long pauseAtSteps) {
        this.delta = delta;
        this.pauseAtSteps = pauseAtSteps;
    }

    /**
     * Scans the groups, starting at the key {@code from}. The visitor may modify the group that it receives.
     *
     * @param prefilter a filter that is tested before the selector, whose patterns may be slow
     * @return the key at which to resume, or empty if the scan is complete
     */
    public Optional<GroupingKey> run(
            GroupSelector selector, GroupingKey from, Predicate<Group> prefilter, Consumer<Group> visitor) {
        Optional<String> job = selector.exactJobName();
        GroupingKey first = job.map(GroupingKey::ofJob)
                .filter(lowest -> lowest.compareTo(from) > 0)
                .orElse(from);
        delta.byKey().visitFrom(first, (key, group) -> {
            if (job.isPresent() && !key.job().equals(job.get())) {
                return false;
            }
            if (delta.workMeter().hasUsedUnits(pauseAtSteps)) {
                resumeKey = key;
                return false;
            }
            delta.workMeter().spendExempt(VISIT_STEPS, 0);
            if (prefilter.test(group) && delta.matcher().matches(selector, key)) {
                visitor.accept(group);
            }
            return true;
        });
        return Optional.ofNullable(resumeKey);
    }
}
