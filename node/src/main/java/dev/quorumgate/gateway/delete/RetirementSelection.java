package dev.quorumgate.gateway.delete;

import dev.quorumgate.gateway.jobs.JobEvaluator;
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
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds the grouping keys that a request to retire a job or check selects. Errors and warnings reveal only groups that
 * the client may scrape.
 */
final class RetirementSelection {
    private final Retirement request;
    private final StateView view;
    private final Permissions permissions;
    private final JobEvaluator evaluator;
    private final Optional<GroupingKey> checkKey;
    private final List<GroupingKey> readableKeys;

    RetirementSelection(Retirement request, StateView view, Permissions permissions) {
        this.request = request;
        this.view = view;
        this.permissions = permissions;
        this.evaluator = newEvaluator(view, permissions);
        this.checkKey = request.resolveCheckKey(evaluator);
        this.readableKeys = evaluator.findKeysToRetire(request.job(), checkKey);
    }

    private static JobEvaluator newEvaluator(StateView view, Permissions readPermissions) {
        return new JobEvaluator(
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
            keys.addAll(newEvaluator(view, Permissions.of(Permission.SCRAPE, permissions.selectors(Permission.DELETE)))
                    .findKeysToRetire(request.job(), checkKey));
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
        List<GroupingKey> remaining = new ArrayList<>(evaluator.findKeysToRetire(request.job(), Optional.empty()));
        remaining.removeAll(Set.copyOf(retired));
        if (!retired.isEmpty() && request.isStillExpectedByRule(view.rules().document(), retired, remaining)) {
            warnings.add("a rule still expects the job, so it will be overdue; remove its schedule from the rules");
        }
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
}
