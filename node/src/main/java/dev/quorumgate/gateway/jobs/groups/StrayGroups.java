package dev.quorumgate.gateway.jobs.groups;

import dev.quorumgate.gateway.checks.KeyPatterns;
import dev.quorumgate.gateway.jobs.policy.CheckKey;
import dev.quorumgate.gateway.jobs.policy.JobPolicy;
import dev.quorumgate.gateway.schedule.Deadline;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.ReasonParts;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.runs.PingHistory;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.RunIntervals;
import dev.quorumgate.state.view.Group;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds the groups whose own key would make a check that never runs again, and the existing check that each belongs to:
 *
 * <ul>
 *   <li>The pod of a manual run joins its CronJob. Kubernetes names it after the Job that the operator has created.
 *   <li>A failure whose result became a label, as in {@code /main/failure}, joins the same sender's successes.
 * </ul>
 *
 * @param ownCheck returns a group's check regardless of this class
 */
public record StrayGroups(Supplier<Stream<GroupRuns>> groups, Function<GroupRuns, CheckKey> ownCheck) {
    /** The number of checks in one place up to which their names are compared with that of each manual run. */
    private static final int COMPARED_MAX = 100;

    private static final List<String> SUCCESS_SUFFIXES = List.of("0", "success");

    /** What a group can be to another group's check. */
    enum Shape {
        CRON_JOB_POD,
        MISPLACED_RESULT,
        OTHER;

        static Shape of(Group group, GroupingKey checkKey, JobPolicy policy) {
            if (findMisplacedResult(group).isPresent()) {
                return MISPLACED_RESULT;
            }
            return policy.usesAutomaticGrouping()
                            && !checkKey.equals(group.key())
                            && group.key().labels().stream().anyMatch(KeyPatterns::isCronJobPod)
                    ? CRON_JOB_POD
                    : OTHER;
        }
    }

    /** The label that names a pod, and the other labels of its check. */
    private record Place(String podLabel, GroupingKey others) {
        static Place of(String podLabel, CheckKey check) {
            return new Place(podLabel, KeyPatterns.withoutPod(check.labels(), podLabel));
        }
    }

    /** The check of a CronJob, whose pod label is {@code name}, a wildcard, and for an indexed Job {@code index}. */
    private record CronJob(CheckKey check, String name, String index) {}

    /** Returns false if no group of a job with these policies can be a stray. */
    public static boolean mayExist(List<GroupPolicy> policies) {
        Set<Shape> shapes = EnumSet.noneOf(Shape.class);
        policies.forEach(policy -> shapes.add(policy.shape()));
        return shapes.size() > 1;
    }

    /** Returns the name of the label that may be the result of a group that has never done anything but fail. */
    private static Optional<String> findMisplacedResult(Group group) {
        PingHistory pings = group.runs().pings();
        return pings.lastFinishedRun()
                .flatMap(run -> ReasonParts.findLabelThatMayBeResult(run.reason()))
                .filter(name -> group.key().hasLabel(name)
                        && !name.equals(GroupingKey.JOB)
                        && pings.finishedRuns().stream().allMatch(Run::isFailure));
    }

    /** Returns the check of each stray group. */
    public Map<GroupingKey, CheckKey> findChecks() {
        Map<Place, List<CronJob>> cronJobs = new HashMap<>();
        Map<GroupingKey, List<GroupingKey>> failuresBySuccess = new HashMap<>();
        Set<Long> seen = new HashSet<>();
        groups.get().forEach(group -> {
            GroupPolicy policy = group.groupPolicy();
            if (policy.shape() == Shape.CRON_JOB_POD && seen.add(policy.checkKeyHash())) {
                addCronJob(group, cronJobs);
            } else if (policy.shape() == Shape.MISPLACED_RESULT) {
                successKeysOf(group.group())
                        .forEach(key -> failuresBySuccess
                                .computeIfAbsent(key, any -> new ArrayList<>())
                                .add(group.key()));
            }
        });
        Map<GroupingKey, CheckKey> checks = new HashMap<>();
        groups.get().forEach(group -> {
            failuresBySuccess
                    .getOrDefault(group.key(), List.of())
                    .forEach(failure -> checks.putIfAbsent(failure, ownCheck.apply(group)));
            if (!cronJobs.isEmpty() && mayBeManualRun(group)) {
                findCronJob(group, cronJobs).ifPresent(check -> checks.put(group.key(), check));
            }
        });
        return checks;
    }

    private static Stream<GroupingKey> successKeysOf(Group failure) {
        String name = findMisplacedResult(failure).orElseThrow();
        return SUCCESS_SUFFIXES.stream()
                .map(suffix -> GroupingKey.of(failure.key().labels().stream()
                        .map(label -> label.name().equals(name) ? new Label(name, suffix) : label)
                        .toList()));
    }

    private void addCronJob(GroupRuns pod, Map<Place, List<CronJob>> cronJobs) {
        CheckKey check = ownCheck.apply(pod);
        for (Label label : isGroupedAutomatically(pod) ? pod.key().labels() : List.<Label>of()) {
            if (KeyPatterns.isCronJobPod(label)) {
                String[] parts =
                        check.labels().asMap().getOrDefault(label.name(), "").split("-\\*(?=(-\\d+)?$)", -1);
                cronJobs.computeIfAbsent(Place.of(label.name(), check), any -> new ArrayList<>())
                        .add(new CronJob(check, parts[0], parts[parts.length - 1]));
            }
        }
    }

    /** A Job's pod ends with its first success. One that keeps reporting belongs to a DaemonSet, or is a host. */
    private boolean mayBeManualRun(GroupRuns group) {
        RunIntervals runs = group.group().runIntervals();
        return group.groupPolicy().shape() == Shape.OTHER
                && runs.lastNanos() - runs.firstNanos() < JobRunCounters.FIRST_RUN_LIMIT.toNanos()
                && Deadline.afterLongestGap(runs).isEmpty()
                && group.pings().finishedRuns().stream()
                                .filter(run -> !run.isFailure())
                                .count()
                        <= 1
                && isGroupedAutomatically(group);
    }

    private boolean isGroupedAutomatically(GroupRuns group) {
        return group.groupPolicy().jobPolicy().usesAutomaticGrouping()
                && ownCheck.apply(group).labels().hash64()
                        == group.groupPolicy().checkKeyHashOf(group.key());
    }

    /** Returns the only CronJob in the pod's place, or else the one whose name is part of the pod's name. */
    private Optional<CheckKey> findCronJob(GroupRuns pod, Map<Place, List<CronJob>> cronJobs) {
        for (Label label : pod.key().labels()) {
            Optional<String> job = KeyPatterns.findJobOfPod(label);
            List<CronJob> candidates = job.isEmpty() ? null : cronJobs.get(Place.of(label.name(), ownCheck.apply(pod)));
            if (candidates != null && candidates.size() <= COMPARED_MAX) {
                boolean isOnlyName =
                        candidates.stream().map(CronJob::name).distinct().count() == 1;
                return candidates.stream()
                        .filter(cronJob -> job.get().endsWith(cronJob.index)
                                && (isOnlyName || job.get().contains(cronJob.name)))
                        .max(Comparator.comparingInt(cronJob -> cronJob.name.length()))
                        .map(CronJob::check);
            }
        }
        return Optional.empty();
    }
}
