package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.FirstFew;
import dev.quorumgate.gateway.schedule.LearnedSchedule;
import dev.quorumgate.gateway.schedule.Schedule;
import dev.quorumgate.state.runs.Runs;
import dev.quorumgate.state.select.HostName;
import dev.quorumgate.state.view.Group;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The groups of a job that differ only in their hosts. They may be a fleet, in which each host counts. Or each run has a new container, and the
 * latest one speaks for all. In doubt they are a fleet, because a false "ok" is worse than a false alarm.
 */
final class Succession {
    private static final long GENERATED_GAP_NANOS = Duration.ofMinutes(5).toNanos();

    /** The hosts of a new fleet look like containers in their first run, which may be spread over this time. */
    private static final long PLAIN_GAP_NANOS = Duration.ofHours(1).toNanos();

    private static final Comparator<JudgedGroup> OLDEST_FIRST =
            (one, other) -> one.group().since() != other.group().since()
                    ? Long.compare(one.group().since(), other.group().since())
                    : one.group().key().compareTo(other.group().key());

    /** The latest of the groups that have a result, the oldest one first. */
    private final List<JudgedGroup> settled;

    private @Nullable JudgedGroup oldest;
    private boolean hasLastingHost;
    private final Optional<Schedule> schedule;

    Succession(List<JudgedGroup> groups, Optional<Schedule> schedule) {
        FirstFew<JudgedGroup> latest = new FirstFew<>(OLDEST_FIRST.reversed(), Runs.KEPT);
        // The names of pods grow with time, so most of them are passed over in this direction.
        for (int i = groups.size() - 1; i >= 0; i--) {
            JudgedGroup each = groups.get(i);
            hasLastingHost = hasLastingHost || !each.isOneOff();
            if (each.isSettled()) {
                latest.offer(each);
                oldest = oldest == null || OLDEST_FIRST.compare(each, oldest) < 0 ? each : oldest;
            }
        }
        this.settled = latest.sorted().stream().sorted(OLDEST_FIRST).toList();
        this.schedule = schedule;
    }

    /** Returns whether a later container has done the work of this group again. */
    boolean replaces(Group group, HostName host) {
        int needed = host.isGenerated() ? 1 : 2;
        if (settled.size() < needed || (hasLastingHost && !host.isGenerated())) {
            return false;
        }
        if (settled.get(settled.size() - needed).group().since()
                <= (host.cronJob().isEmpty() ? Math.max(group.since(), group.pushSequence()) : group.since())) {
            return false;
        }
        return !host.cronJob().isEmpty()
                || latest().group().firstRunNanos() - Math.max(group.firstRunNanos(), group.lastRunNanos())
                        >= gapNanos(host);
    }

    /** Returns the time from which another container belongs to a later run. */
    private long gapNanos(HostName host) {
        long half = schedule.map(known -> known.interval().toNanos() / 2).orElse(GENERATED_GAP_NANOS);
        return host.isGenerated()
                        || schedule.filter(known -> !(known instanceof LearnedSchedule))
                                .isPresent()
                ? half
                : Math.max(half, PLAIN_GAP_NANOS);
    }

    /** Returns whether any group was replaced. */
    boolean isOfContainers() {
        return oldest != null
                && replaces(oldest.group(), HostName.of(oldest.group().key()));
    }

    JudgedGroup latest() {
        return settled.get(settled.size() - 1);
    }

    /**
     * Returns whether each of the latest containers has failed, the oldest one first.
     *
     * @param countsRetries false if only the last attempt of a run counts
     */
    List<Boolean> results(boolean countsRetries) {
        Map<Object, Boolean> byRun = new LinkedHashMap<>();
        for (JudgedGroup each : settled) {
            String slot = countsRetries ? "" : HostName.of(each.group().key()).slot();
            byRun.put(slot.isEmpty() ? each.group().key() : slot, each.fault() != null);
        }
        return List.copyOf(byRun.values());
    }
}
