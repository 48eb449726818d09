package dev.quorumgate.gateway.jobs;

import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.Groups;
import dev.quorumgate.state.view.Trash;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * The groups whose last push was refused. The replicated state knows only of inconsistent pushes. Others, such as malformed ones, never reach the
 * log, and only the node that refused them has a record.
 */
public final class FailingGroups {
    private final Groups view;
    private final Map<GroupingKey, Group.Failure> unlogged = new HashMap<>();

    /** @param refused the records of all nodes */
    public FailingGroups(Groups view, List<RefusedPush> refused, Instant now) {
        this.view = view;
        for (RefusedPush push : refused) {
            // A client without rights must not make the job of another one fail.
            if (push.isFinal() && push.status() != 403 && push.key().isPresent()) {
                GroupingKey key = push.key().get();
                Group.Failure failure = new Group.Failure(nanos(push.time()), push.reason(), push.source());
                if (failure.timeNanos() > settledAt(key, now)) {
                    unlogged.merge(key, failure, FailingGroups::later);
                }
            }
        }
    }

    /** Returns why the last push to a group was refused; empty if it succeeded. */
    public Optional<Group.Failure> of(Group group) {
        Group.Failure local = unlogged.get(group.key());
        if (group.isLastPushSuccessful()) {
            return Optional.ofNullable(local);
        }
        return Optional.of(local == null ? group.failure() : later(local, group.failure()));
    }

    /** Visits the failing groups that do not exist, because none of their pushes was stored. */
    void forEachMissing(BiConsumer<GroupingKey, Group.Failure> action) {
        unlogged.forEach((key, failure) -> {
            if (view.byKey().get(key) == null) {
                action.accept(key, failure);
            }
        });
    }

    /** A push or a deletion ends a failure. A group that does not exist cannot be deleted, so its failure ends by itself. */
    private long settledAt(GroupingKey key, Instant now) {
        Group group = view.byKey().get(key);
        if (group != null) {
            return group.pushTimeNanos();
        }
        DeletedGroup deleted = view.history().trash().byKey().get(key);
        return Math.max(deleted == null ? 0 : deleted.deletedAtNanos(), nanos(now.minus(Trash.RETENTION)));
    }

    static Group.Failure later(Group.Failure one, Group.Failure other) {
        return one.timeNanos() >= other.timeNanos() ? one : other;
    }

    private static long nanos(Instant time) {
        return ChronoUnit.NANOS.between(Instant.EPOCH, time);
    }
}
