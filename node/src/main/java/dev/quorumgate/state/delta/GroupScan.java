package dev.quorumgate.state.delta;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.view.Group;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Visits the groups that a selector matches, in the order of their keys, until the command has to pause. For one use. */
public final class GroupScan {
    /** No key is lower, because a job is not empty. */
    public static final GroupingKey FIRST = GroupingKey.ofJob("\0");

    /** The next group is mostly not in the cache of the processor. */
    private static final long VISIT_STEPS = 1;

    private final GroupsDelta delta;
    private final long pauseAtSteps;
    private @Nullable GroupingKey next;

    /** @param pauseAtSteps the work of the command after which the scan pauses */
    public GroupScan(GroupsDelta delta, long pauseAtSteps) {
        this.delta = delta;
        this.pauseAtSteps = pauseAtSteps;
    }

    /**
     * Scans from a key on. The visitor may change the group that it gets.
     *
     * @param isWanted is asked before the selector, whose patterns may be slow
     * @return the key at which the scan has paused; empty if it is complete
     */
    public Optional<GroupingKey> run(
            GroupSelector selector, GroupingKey from, Predicate<Group> isWanted, Consumer<Group> visitor) {
        Optional<String> job = selector.onlyJob();
        GroupingKey first = job.map(GroupingKey::ofJob)
                .filter(lowest -> lowest.compareTo(from) > 0)
                .orElse(from);
        delta.byKey().visitFrom(first, (key, group) -> {
            if (job.isPresent() && !key.job().equals(job.get())) {
                return false;
            }
            if (delta.work().hasUsed(pauseAtSteps)) {
                next = key;
                return false;
            }
            delta.work().spendExcused(VISIT_STEPS, 0);
            if (isWanted.test(group) && delta.matching().matches(selector, key)) {
                visitor.accept(group);
            }
            return true;
        });
        return Optional.ofNullable(next);
    }
}
