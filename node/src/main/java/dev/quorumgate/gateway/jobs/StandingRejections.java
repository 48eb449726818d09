package dev.quorumgate.gateway.jobs;

import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the rejected requests that may explain why a job's runs are missing. They come from the members' memory, and
 * change no state, because anybody can cause a 401.
 *
 * @param pushes the refused pushes that the client may see, newest first
 */
public record StandingRejections(List<RefusedPush> pushes, StateView view) {
    /** Returns a job's latest rejection that no run has followed, unless the job already fails because of it. */
    public Optional<RefusedPush> findForJob(Job job) {
        long oldestRunNanos = job.overdueChecks().oldest().stream()
                .mapToLong(Job.OverdueCheck::lastRunNanos)
                .reduce(job.pushTimeNanos(), Math::min);
        return ofJob(job.name())
                .filter(push ->
                        isAfter(push, findGroup(push).map(Group::lastRunNanos).orElse(oldestRunNanos)))
                .filter(push -> isAboutAccess(push)
                        || job.failure()
                                .filter(failure -> failure.cause() == FailureCause.Cause.REFUSED)
                                .isEmpty())
                .findFirst();
    }

    /** Returns the latest rejection of a job that does not exist. */
    public Optional<RefusedPush> findForMissingJob(String job) {
        return ofJob(job).findFirst();
    }

    /** Returns the latest rejection since a group's last run, except for those of the job's other groups. */
    Optional<RefusedPush> findForGroup(GroupingKey key, long lastRunNanos) {
        return ofJob(key.job())
                .filter(push -> isAfter(push, lastRunNanos)
                        && findGroup(push)
                                .filter(group -> !group.key().equals(key))
                                .isEmpty())
                .findFirst();
    }

    /** Says why a request was rejected, without anything that its sender has chosen. */
    public static String describeCause(RefusedPush push) {
        String cause = push.status() == RefusalReason.UNAUTHORIZED.status()
                ? "a missing or wrong password"
                : push.status() == RefusalReason.FORBIDDEN.status()
                        ? "the user may not push with these labels"
                        : "an invalid label or body, or a limit";
        return "status " + push.status() + " (" + cause + ")";
    }

    private static boolean isAboutAccess(RefusedPush push) {
        return push.status() == RefusalReason.UNAUTHORIZED.status()
                || push.status() == RefusalReason.FORBIDDEN.status();
    }

    /** An outage of the cluster has its own alerts, and a load balancer may have retried the request. */
    private Stream<RefusedPush> ofJob(String job) {
        return pushes.stream()
                .filter(push -> push.status() < RefusalReason.UNAVAILABLE.status()
                        && !job.isEmpty()
                        && push.job().equals(job));
    }

    private Optional<Group> findGroup(RefusedPush push) {
        return push.key().filter(any -> push.hasCompleteKey()).map(view.byKey()::get);
    }

    private static boolean isAfter(RefusedPush push, long nanos) {
        return push.time().isAfter(Instant.ofEpochSecond(0, nanos));
    }
}
