package dev.quorumgate.state.view;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.command.DeletionKind;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.PushTimeGauges;
import dev.quorumgate.state.rules.FailureCondition;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.runs.PingGauges;
import dev.quorumgate.state.runs.PingHistory;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.runs.RunIntervals;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A stored group: the metric families, timestamps and runs of one grouping key.
 *
 * @param createdSequence the sequence number of the command that created the group
 * @param pushSequence the sequence number of the last push or restore, or 0 if there was none since
 *     {@link LogFormat#BOUNDED_WORK}
 * @param pushTimeNanos the time of the last successful push in Unix nanoseconds, or 0 for never
 * @param failure the time and reason of the last failed push
 * @param sources the hosts that last replaced the group
 * @param families the pushed families, excluding the {@link PushTimeGauges}
 * @param renewedNanos the {@link ExpiryClock} time of the last push, restore or expiry, or 0 if expiry was disabled
 * @param isExpired true if the metrics have expired, and only the timestamps remain
 * @param hasExports true if the group holds totals from OTLP exports, which are aggregated without a rule
 * @param isRenamed true if {@code instance=""} was removed from the key; pushes to the former key still reach the group
 */
public record Group(
        GroupingKey key,
        long createdSequence,
        long pushSequence,
        long pushTimeNanos,
        Failure failure,
        RecentPushers sources,
        GroupFamilies families,
        long renewedNanos,
        boolean isExpired,
        boolean hasExports,
        boolean isRenamed,
        RunHistory runs,
        RunIntervals runIntervals) {
    /**
     * A group's last refused push.
     *
     * @param timeNanos the time in Unix nanoseconds, or 0 for never
     * @param reason the error message for the client, truncated to {@link #REASON_LENGTH_MAX} characters
     * @param source the client's address
     */
    public record Failure(long timeNanos, Reason reason, String source) {
        public static final int REASON_LENGTH_MAX = 2000;

        public static final Failure NEVER = new Failure(0, Reason.NONE, "");

        public Failure {
            reason = reason.truncate(REASON_LENGTH_MAX);
        }
    }

    /** Returns a group to which nothing was pushed yet. */
    public static Group empty(GroupingKey key, long createdSequence) {
        return new Group(
                key,
                createdSequence,
                0,
                0,
                Failure.NEVER,
                RecentPushers.NONE,
                GroupFamilies.empty(),
                0,
                false,
                false,
                false,
                RunHistory.NONE,
                RunIntervals.NONE);
    }

    /** Returns the sorted names of the pushed families. */
    public List<String> familyNames() {
        return families.names();
    }

    /** Returns the family with this name, which may be one of {@link PushTimeGauges}; null if the group has none. */
    public @Nullable GroupFamily family(String name) {
        return PushTimeGauges.isReservedName(name)
                ? new GroupFamily(metrics(name), createdSequence, 0, 0)
                : families.get(name);
    }

    public @Nullable GroupFamily familyTestedBy(FailureCondition condition) {
        GroupFamily exactMatch = families.get(condition.metric());
        return exactMatch != null ? exactMatch : families.get(condition.distributionName());
    }

    /** Returns the metrics of the named family, which must exist in this group. */
    public MetricFamily metrics(String name) {
        if (name.equals(PushTimeGauges.PUSH_TIME.name())) {
            return PushTimeGauges.pushTimeGauge(key, pushTimeNanos);
        }
        if (name.equals(PushTimeGauges.FAILURE_TIME.name())) {
            return PushTimeGauges.failureTimeGauge(key, failure.timeNanos);
        }
        return Objects.requireNonNull(families.metrics(name), name);
    }

    /**
     * Returns a fingerprint that changes whenever the named family's metrics change, and is cheaper than reading them.
     * It may also change with other families. The family must exist in this group.
     */
    public long fingerprint(String name) {
        if (name.equals(PushTimeGauges.PUSH_TIME.name())) {
            return pushTimeNanos;
        }
        return name.equals(PushTimeGauges.FAILURE_TIME.name()) ? failure.timeNanos : families.fingerprint(name);
    }

    /**
     * Returns whether the group holds a successful, unexpired push, rather than only a record of a failed or expired
     * push.
     */
    public boolean wasPushed() {
        return !isExpired && (pushTimeNanos != 0 || families.size() > 0);
    }

    /** Returns when the last run ended, with a push or a ping, in Unix nanoseconds; 0 for never. */
    public long lastRunNanos() {
        long last =
                Math.max(runIntervals.lastNanos(), pushTimeNanos == runIntervals.emptyPushNanos() ? 0 : pushTimeNanos);
        List<Run> pings = runs.pings().finishedRuns();
        return pings.isEmpty()
                ? last
                : Math.max(last, pings.get(pings.size() - 1).timeNanos());
    }

    /**
     * Returns whether this group tombstone is still expected to run, whatever the rules say. Job-wide settings alone do
     * not make a group that deleted itself expected.
     */
    public boolean isStillExpected() {
        return isExpired || (runs.pingSettings().isPresent() && !isDeletedBySelector());
    }

    /** Returns whether this group tombstone's failures still count. Before log format 13, a deletion cleared them. */
    public boolean retainsFailures() {
        return isExpired || runs.deletion() != DeletionKind.NONE;
    }

    public boolean isDeletedBySelector() {
        return runs.deletion() == DeletionKind.BY_SELECTOR;
    }

    /** Returns the run intervals, deriving them from the last run time if none are stored, as after a single run. */
    public RunIntervals effectiveRunIntervals() {
        return runIntervals.isEmpty() && lastRunNanos() != 0 ? RunIntervals.of(lastRunNanos()) : runIntervals;
    }

    /**
     * Returns when a metric was last pushed, in Unix nanoseconds, or 0 if the group has no pushed metrics. Unlike the
     * push time, this ignores pings.
     */
    public long metricsPushNanos() {
        return familyNames().stream().allMatch(PingGauges::isPingGauge)
                ? 0
                : families.toList().stream()
                        .filter(family -> !PingGauges.isPingGauge(family.name()))
                        .mapToLong(GroupFamily::pushedAtNanos)
                        .max()
                        .orElse(0);
    }

    /**
     * Returns the start time of the oldest run in the ping history or, without pings, the time of the last push
     * attempt.
     */
    public long firstRunNanos() {
        return Stream.concat(
                        runs.pings().finishedRuns().stream().map(Run::startOrEndNanos),
                        runs.pings().openStarts().stream().map(PingHistory.Start::timeNanos))
                .min(Comparator.naturalOrder())
                .orElse(Math.max(pushTimeNanos, failure.timeNanos));
    }

    /**
     * Returns whether the group's values are totals, because of a rule or OTLP exports. The state machine must not call
     * this method, because its rule matching is not metered.
     */
    public boolean isAggregated(Rules rules) {
        return hasExports || rules.aggregationOf(key).isPresent();
    }

    /**
     * Returns whether the group has exports from before log format 13, so that it is unknown which families they wrote.
     */
    public boolean lacksOrigins() {
        return hasExports
                && families.toList().stream()
                        .noneMatch(family -> family.origin().isExport());
    }

    /** Returns whether the last push succeeded; also true if there was no push. */
    public boolean isLastPushSuccessful() {
        return failure.timeNanos <= pushTimeNanos;
    }

    public Group with(GroupFamilies next) {
        return toBuilder().families(next).build();
    }

    public Builder toBuilder() {
        return new Builder(this);
    }

    /** Builds a modified copy of a group. */
    public static final class Builder {
        private GroupingKey key;
        private long createdSequence;
        private long pushSequence;
        private long pushTimeNanos;
        private Failure failure;
        private RecentPushers sources;
        private GroupFamilies families;
        private long renewedNanos;
        private boolean isExpired;
        private boolean hasExports;
        private boolean isRenamed;
        private RunHistory runs;
        private RunIntervals runIntervals;

        private Builder(Group group) {
            key = group.key;
            createdSequence = group.createdSequence;
            pushSequence = group.pushSequence;
            pushTimeNanos = group.pushTimeNanos;
            failure = group.failure;
            sources = group.sources;
            families = group.families;
            renewedNanos = group.renewedNanos;
            isExpired = group.isExpired;
            hasExports = group.hasExports;
            isRenamed = group.isRenamed;
            runs = group.runs;
            runIntervals = group.runIntervals;
        }

        public Builder key(GroupingKey next) {
            isRenamed |= key.labels().contains(GroupingKey.NO_INSTANCE) && !next.hasLabel("instance");
            key = next;
            return this;
        }

        public Builder createdSequence(long sequence) {
            createdSequence = sequence;
            return this;
        }

        public Builder pushSequence(long sequence) {
            pushSequence = sequence;
            return this;
        }

        /** Records a push, and clears the expired flag. */
        public Builder recordPush(long sequence, long timeNanos) {
            pushSequence = sequence;
            pushTimeNanos = timeNanos;
            isExpired = false;
            return this;
        }

        /** Marks the group as expired, which removes its metrics but keeps its timestamps. */
        public Builder markExpired() {
            families = GroupFamilies.empty();
            isExpired = true;
            hasExports = false;
            return this;
        }

        public Builder failure(Failure next) {
            failure = next;
            return this;
        }

        public Builder sources(RecentPushers next) {
            sources = next;
            return this;
        }

        public Builder families(GroupFamilies next) {
            families = next;
            return this;
        }

        public Builder renewedNanos(long nanos) {
            renewedNanos = nanos;
            return this;
        }

        public Builder hasExports(boolean next) {
            hasExports = next;
            return this;
        }

        public Builder runs(RunHistory next) {
            runs = next.isEmpty() ? RunHistory.NONE : next;
            return this;
        }

        public Builder runIntervals(RunIntervals next) {
            runIntervals = next;
            return this;
        }

        public Group build() {
            return new Group(
                    key,
                    createdSequence,
                    pushSequence,
                    pushTimeNanos,
                    failure,
                    sources,
                    families,
                    renewedNanos,
                    isExpired,
                    hasExports,
                    isRenamed,
                    runs,
                    runIntervals);
        }
    }

    /**
     * Returns this group's contribution to the state hash; families are hashed separately. Excludes the failure reason,
     * which later versions may reword, and the recent pushers, which an earlier version does not store.
     */
    public long hash() {
        long hash = Hash64.mix(Hash64.mix(key.hash64(), createdSequence), pushTimeNanos);
        hash = Hash64.mix(hash, failure.timeNanos);
        hash = Hash64.mix(hash, Hash64.of(failure.source));
        // Versions without these fields must get the same hash.
        hash = pushSequence == 0 ? hash : Hash64.mix(hash, pushSequence);
        hash = hasExports ? Hash64.mix(hash, 1) : hash;
        hash = isRenamed ? Hash64.mix(hash, 2) : hash;
        hash = runs.isEmpty() ? hash : Hash64.mix(hash, runs.hash());
        hash = runIntervals.isEmpty() ? hash : Hash64.mix(hash, runIntervals.hash());
        return renewedNanos == 0 && !isExpired ? hash : Hash64.mix(Hash64.mix(hash, renewedNanos), isExpired ? 1 : 0);
    }
}
