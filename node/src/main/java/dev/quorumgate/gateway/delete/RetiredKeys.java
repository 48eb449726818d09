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
final class RetiredKeys {
    private final Retirement request;
    private final StateView view;
    private final Permissions permissions;
    private final JobEvaluator judge;
    private final Optional<GroupingKey> address;
    private final List<GroupingKey> seen;

    RetiredKeys(Retirement request, StateView view, Permissions permissions) {
        this.request = request;
        this.view = view;
        this.permissions = permissions;
        this.judge = judgeFor(view, permissions);
        this.address = request.address(judge);
        this.seen = judge.keysOf(request.job(), address);
    }

    private static JobEvaluator judgeFor(StateView view, Permissions reader) {
        return new JobEvaluator(view.permitted(reader, Permission.SCRAPE), reader, Instant.now());
    }

    /** Returns the selected grouping keys that the client may both delete and scrape. */
    List<GroupingKey> visible() {
        return seen.stream()
                .filter(key -> permissions.may(Permission.DELETE, key))
                .toList();
    }

    /** Returns the selected grouping keys that the client may delete, including keys that it may not scrape. */
    List<GroupingKey> deletable() {
        Set<GroupingKey> keys = new TreeSet<>(seen);
        if (!permissions.mayAll(Permission.SCRAPE)) {
            keys.addAll(judgeFor(view, Permissions.of(Permission.SCRAPE, permissions.selectors(Permission.DELETE)))
                    .keysOf(request.job(), address));
        }
        return keys.stream()
                .filter(key -> permissions.may(Permission.DELETE, key))
                .toList();
    }

    /**
     * Returns the permission error for the first selected group that the client may scrape but not delete, or empty if
     * there is no such group.
     */
    Optional<String> denial() {
        return seen.stream()
                .flatMap(key -> permissions.denial(Permission.DELETE, key).stream())
                .findFirst();
    }

    RequestException notFound() {
        return request.notFound(judge);
    }

    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        denial().ifPresent(why -> warnings.add("some groups were not deleted: " + why));
        List<GroupingKey> retired = visible();
        List<GroupingKey> remaining = new ArrayList<>(judge.keysOf(request.job(), Optional.empty()));
        remaining.removeAll(Set.copyOf(retired));
        if (!retired.isEmpty() && request.staysExpected(view.rules().document(), retired, remaining)) {
            warnings.add("a rule still expects the job, so it will be overdue; remove its schedule from the rules");
        }
        long displaced = DeletionService.displacedBy(
                retired.stream()
                        .flatMap(key -> Stream.ofNullable(view.byKey().get(key)))
                        .toList(),
                view);
        if (displaced > 0) {
            warnings.add("this evicts an earlier version of " + displaced
                    + " of these groups from the trash, with its totals");
        }
        return warnings;
    }
}
