package dev.quorumgate.gateway.delete;

import dev.quorumgate.gateway.jobs.JobEvaluator;
import dev.quorumgate.gateway.jobs.JobEvaluators;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.StateView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the grouping keys that a {@link Retirement} selects. Errors and warnings reveal only groups that
 * the client may scrape.
 */
final class RetirementSelection {
    private static final int WARNED_JOBS_MAX = 10;

    private final Retirement request;
    private final StateView view;
    private final Permissions permissions;
    private final JobEvaluators evaluators;
    private final JobEvaluator evaluator;
    private final Optional<GroupingKey> checkKey;
    private final List<GroupingKey> readableKeys;

    RetirementSelection(Retirement request, StateView view, Permissions permissions, JobEvaluators evaluators) {
        this.request = request;
        this.view = view;
        this.permissions = permissions;
        this.evaluators = evaluators;
        this.evaluator = newEvaluator(evaluators, view, permissions);
        this.checkKey = request.target().flatMap(target -> target.resolveCheckKey(evaluator));
        this.readableKeys = request.findKeys(evaluator, checkKey);
    }

    static JobEvaluator newEvaluator(JobEvaluators evaluators, StateView view, Permissions readPermissions) {
        return evaluators.forQuery(
                view.filterByPermission(readPermissions, Permission.SCRAPE), readPermissions, Instant.now());
    }

    /** Returns the selected grouping keys that the client may both delete and scrape. */
    List<GroupingKey> visibleKeys() {
        return readableKeys.stream()
                .filter(key -> permissions.isAllowed(Permission.DELETE, key))
                .toList();
    }

    /** Returns the selected grouping keys that the client may delete, including keys that it may not scrape. */
    List<GroupingKey> deletableKeys() {
        Set<GroupingKey> keys = new TreeSet<>(readableKeys);
        if (!permissions.isAllowedForAll(Permission.SCRAPE)) {
            keys.addAll(request.findKeys(
                    newEvaluator(
                            evaluators,
                            view,
                            Permissions.of(Permission.SCRAPE, permissions.selectors(Permission.DELETE))),
                    checkKey));
        }
        return keys.stream()
                .filter(key -> permissions.isAllowed(Permission.DELETE, key))
                .toList();
    }

    /**
     * Returns the permission error for the first selected group that the client may scrape but not delete, or empty if
     * there is no such group.
     */
    Optional<String> findPermissionError() {
        return readableKeys.stream()
                .flatMap(key -> permissions.checkForGroup(Permission.DELETE, key).stream())
                .findFirst();
    }

    RequestException notFoundError() {
        return request.notFoundError(evaluator);
    }

    List<String> collectWarnings() {
        List<String> warnings = new ArrayList<>();
        findPermissionError().ifPresent(reason -> warnings.add("some groups were not deleted: " + reason));
        List<GroupingKey> retired = visibleKeys();
        retired.stream()
                .collect(Collectors.groupingBy(GroupingKey::job, TreeMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .filter(job -> isStillExpectedByRule(job.getKey(), job.getValue()))
                .limit(WARNED_JOBS_MAX)
                .forEach(job -> warnings.add("a rule still expects the job"
                        + (request.target().isPresent() ? "" : " \"" + job.getKey() + "\"")
                        + ", so it will be overdue; remove its schedule from the rules"));
        long evictedCount = DeletionService.countTrashEvictions(
                retired.stream()
                        .flatMap(key -> Stream.ofNullable(view.byKey().get(key)))
                        .toList(),
                view);
        if (evictedCount > 0) {
            warnings.add("this evicts an earlier version of " + evictedCount + " of these groups from the trash");
        }
        return warnings;
    }

    private boolean isStillExpectedByRule(String job, List<GroupingKey> retired) {
        List<GroupingKey> remaining = new ArrayList<>(evaluator.findKeysToRetire(job, Optional.empty()));
        remaining.removeAll(Set.copyOf(retired));
        return request.isStillExpectedByRule(job, view.rules().document(), retired, remaining);
    }
}
