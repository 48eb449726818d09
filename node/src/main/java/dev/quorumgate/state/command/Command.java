package dev.quorumgate.state.command;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.model.DataPointKey;
import dev.quorumgate.metrics.model.ExportedFamily;
import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.RefusedPoints;
import dev.quorumgate.metrics.model.StreamIds;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.Selection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * A replicated write. A command carries every input that {@code CommandExecutor.apply} needs except the time, which is
 * in the batch. The result is therefore the same on every node, regardless of the node's flags.
 */
public sealed interface Command {
    /**
     * Calls the visitor method for this command's type. A new command type does not compile until every visitor handles
     * it.
     */
    <R> R accept(Visitor<R> visitor);

    /** A visitor with one method per command type. */
    interface Visitor<R> {
        R visitPush(Push push);

        R visitPushGroups(PushGroups pushes);

        R visitRecordFailure(RecordFailure failure);

        R visitRecordRefusal(RecordRefusal refusal);

        R visitPing(Ping ping);

        R visitExport(Export export);

        R visitDelete(Delete delete);

        R visitDeleteMatching(DeleteMatching delete);

        R visitDeleteGroups(DeleteGroups delete);

        R visitWipe(Wipe wipe);

        R visitRestore(Restore restore);

        R visitChangeSeries(ChangeSeries change);

        R visitRestoreSeries(RestoreSeries restore);

        R visitSetRules(SetRules change);

        R visitExpire(Expire expire);

        R visitResume(Resume resume);

        R visitRequest(Request request);

        R visitKeyedPush(KeyedPush keyed);

        R visitSetPauses(SetPauses pauses);
    }

    /** A command with any number of items, which {@code MultiEntryCommandRunner} sends in chunks. */
    sealed interface Chunked extends Command {
        int itemCount();

        long itemBytes(int item);

        /**
         * Returns this command restricted to the items in {@code [from, to)}. More chunks follow unless {@code to}
         * equals the item count.
         *
         * @param id the operation ID from an earlier chunk's outcome, or empty for the first chunk
         */
        Command chunk(int from, int to, OptionalLong id);
    }

    /** A chunked command whose items are grouping keys. */
    sealed interface ChunkedByKey extends Chunked {
        List<GroupingKey> keys();

        @Override
        default int itemCount() {
            return keys().size();
        }

        @Override
        default long itemBytes(int item) {
            return keys().get(item).encoded().length;
        }
    }

    /**
     * The original timestamps and the options of an imported push. The timestamps are the source gateway's last
     * accepted and last rejected push, in Unix nanoseconds, and are capped at the log entry's time. By default, an
     * import does not change a group that was pushed or deleted locally at a later time.
     *
     * @param failedAtNanos the time of the last rejected push, or 0 if there was none
     * @param undoesDeletion true to store the group even if it was deleted locally at a later time
     * @param addsToTotals true to add the values, once, to locally pushed totals
     * @param backupState the group's additional state if it comes from a backup, which is imported with different
     *     semantics
     */
    record ImportMetadata(
            long pushedAtNanos,
            long failedAtNanos,
            boolean undoesDeletion,
            boolean addsToTotals,
            Optional<GroupBackupState> backupState) {
        public ImportMetadata(long pushedAtNanos, long failedAtNanos, boolean undoesDeletion, boolean addsToTotals) {
            this(pushedAtNanos, failedAtNanos, undoesDeletion, addsToTotals, Optional.empty());
        }

        public ImportMetadata(long pushedAtNanos, long failedAtNanos) {
            this(pushedAtNanos, failedAtNanos, false, false);
        }

        public ImportMetadata withTimesCappedAt(long nanos) {
            return new ImportMetadata(
                    Math.max(0, Math.min(pushedAtNanos, nanos)),
                    Math.max(0, Math.min(failedAtNanos, nanos)),
                    undoesDeletion,
                    addsToTotals,
                    backupState);
        }
    }

    /** Determines which stored families a push replaces. */
    enum Scope {
        /** Replaces all families of the group, as PUT does. */
        GROUP,
        /** Replaces only the pushed families, as POST does. */
        NAMED_FAMILIES
    }

    /**
     * Stores a push that has been checked for internal consistency.
     *
     * @param families the pushed families, sorted by their unique names; an empty family removes the stored family of
     *     that name
     * @param checked true to reject the push if it conflicts with other groups
     * @param limits the cardinality limits, which apply even to an unchecked push
     * @param source the client's address as {@code host:port}, for the failure record and {@code RecentPushers}
     * @param imported the import metadata, or empty if the push is not an import
     * @param settings a ping without a result or output, which stores the job settings in the URL of an accepted push
     */
    record Push(
            GroupingKey key,
            List<MetricFamily> families,
            Scope scope,
            boolean checked,
            StoreLimits limits,
            String source,
            Optional<ImportMetadata> imported,
            Optional<Ping> settings)
            implements Command {
        public Push {
            families = List.copyOf(families);
        }

        public Push(
                GroupingKey key,
                List<MetricFamily> families,
                Scope scope,
                boolean checked,
                StoreLimits limits,
                String source,
                Optional<ImportMetadata> imported) {
            this(key, families, scope, checked, limits, source, imported, Optional.empty());
        }

        public Push withSettings(Optional<Ping> ping) {
            return new Push(key, families, scope, checked, limits, source, imported, ping);
        }

        /** Returns a copy of this push that is marked as an import, with the source gateway's timestamps. */
        public Push asImport(ImportMetadata metadata) {
            return new Push(key, families, scope, checked, limits, source, Optional.of(metadata));
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.visitPush(this);
        }
    }

    /**
     * Applies several pushes atomically. Each push is checked against the state that the preceding pushes leave. If a
     * push is rejected, only its group's failure time changes, as for a single push.
     */
    record PushGroups(List<Push> pushes) implements Command {
        public PushGroups {
            pushes = List.copyOf(pushes);
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.visitPushGroups(this);
        }
    }

    /**
     * Records the failure of an internally inconsistent push. Changes only the group's failure time and reason.
     *
     * @param reason the error message for the client
     * @param limits the cardinality limits; if any is set, no group is created to hold the failure time
     * @param source the client's address as {@code host:port}
     */
    record RecordFailure(GroupingKey key, Reason reason, StoreLimits limits, String source) implements Command {
        public RecordFailure {
            if (!Utf16.isWellFormed(reason.stored())) {
                throw new IllegalArgumentException("a lone surrogate, which the log cannot store, in a reason");
            }
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.visitRecordFailure(this);
        }
    }

    /**
     * Records a push that was rejected because of a client error. The job is then reported as failing on all nodes, but
     * the scraped groups do not change.
     *
     * @param reason the error message for the client, possibly truncated
     * @param source the client's address as {@code host:port}
     */
    record RecordRefusal(GroupingKey key, Reason reason, String source) implements Command {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.visitRecordRefusal(this);
        }
    }

    /** The run event that a {@link Ping} reports. */
    enum Signal {
        START,
        /** The ping carries only log output. */
        LOG,
        /** The run ended with an exit code. */
        EXIT,
        /** The run failed without an exit code. */
        FAIL;

        public boolean isRunEnd() {
            return this == EXIT || this == FAIL;
        }
    }

    /**
     * Reports the start, output or end of a run. The gauges that a ping sets are checked like the metrics of a
     * {@link Push}.
     *
     * @param runId the hash of the run ID, or else of the final ping's idempotency key; 0 if there is neither
     * @param output the tail of the log output sent with the ping
     * @param host the host name to display, which may be empty
     * @param scheduleError why the ping's attempt to state a schedule failed, or empty
     * @param failureReason why the ping counts as a failure if its result could not be read, or else empty
     */
    record Ping(
            GroupingKey key,
            Signal signal,
            int exitCode,
            long runId,
            String output,
            String host,
            JobSettings settings,
            Reason error,
            Reason scheduleError,
            Reason failureReason,
            boolean checked,
            StoreLimits limits,
            String source)
            implements Command {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.visitPing(this);
        }
    }

    /**
     * Stores the data points that one process has exported over OTLP. They are aggregated regardless of the rules, and
     * a rejected point does not affect the others.
     *
     * @param resourceLabels the label names that the proposing node took from the rules to build {@code key}
     * @param process the exporting process, or empty if the proposing node supports only format 7
     * @param id the export's ID, which its retries share; 0 if it has no delta points, which makes a retry harmless
     * @param isContinuation true for a later chunk of a large export, which must not clear a problem that an earlier
     *     chunk reported
     * @param refused the points that the proposing node has already rejected
     * @param senderBytesMax the size limit for all state that the cluster keeps about senders
     */
    record Export(
            GroupingKey key,
            List<String> resourceLabels,
            Optional<ExportingProcess> process,
            List<Points> metrics,
            long id,
            boolean isContinuation,
            RefusedPoints refused,
            boolean checked,
            StoreLimits limits,
            long senderBytesMax,
            String source)
            implements Command {

        public List<MetricFamily> families() {
            return metrics.stream().map(Points::family).toList();
        }

        /** Returns a POST push of the given totals, with this export's check setting, limits and client address. */
        public Push asPush(GroupingKey keyOfTotals, List<MetricFamily> totals) {
            return new Push(keyOfTotals, totals, Scope.NAMED_FAMILIES, checked, limits, source, Optional.empty());
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.visitExport(this);
        }
    }

    /**
     * The data points of one metric in an {@link Export}.
     *
     * @param family the points in canonical form, except that adjacent series can have equal labels
     * @param streams the stream IDs of each point, or empty unless the points are cumulative
     * @param pointKeys the key of each point, if the export identifies its process
     * @param isUpDownCounter true if the points are the current values of a sum that can fall
     * @param hasMergedPoints true if some points are the sum of several that the export had for one series
     */
    record Points(
            MetricFamily family,
            ExportedFamily.Temporality temporality,
            List<StreamIds> streams,
            List<DataPointKey> pointKeys,
            boolean isUpDownCounter,
            boolean hasMergedPoints) {
        public Points {
            if (streams.size() != (temporality == ExportedFamily.Temporality.CUMULATIVE ? family.metricCount() : 0)) {
                throw new IllegalArgumentException(streams.size() + " streams for " + family);
            }
        }
    }

    /**
     * Deletes the group with exactly this key, including its push and failure times. Has no effect if the group does
     * not exist.
     */
    record Delete(GroupingKey key) implements Command {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.visitDelete(this);
        }
    }

    /**
     * Deletes the groups that a selector matches. A large deletion continues in the {@code Backlog}.
     *
     * @param expectedCount the number of groups that must match, or else nothing is deleted
     * @param stepsMax the limit on {@link Selection} matching steps for a deletion that does not use the backlog; if it
     *     is exceeded, nothing is deleted
     * @param seenSequence the sequence number of the view in which the receiving node tested the selector and checked
     *     the count; groups created later are not deleted. If empty, the deletion completes in one entry, however long
     *     that takes
     */
    record DeleteMatching(GroupSelector selector, OptionalLong expectedCount, long stepsMax, OptionalLong seenSequence)
            implements Command {
        /** The {@code stepsMax} value that disables the limit on selector matching. */
        public static final long UNLIMITED_STEPS = Long.MAX_VALUE;

        /**
         * Creates a deletion whose selector and expected count have been checked against a linearizable view.
         *
         * @param sequence the sequence number of the checked view
         */
        public static DeleteMatching asOfSequence(long sequence, GroupSelector selector, OptionalLong expectedCount) {
            return new DeleteMatching(selector, expectedCount, Selection.STEPS_MAX, OptionalLong.of(sequence));
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.visitDeleteMatching(this);
        }
    }

    /** The action that {@link DeleteGroups} applies to each key. */
    enum Purpose {
        DELETE,
        /** Retires the key by moving its runs and settings to the trash. The key does not need a stored group. */
        RETIRE,
        /** Removes only the group tombstone, after the leader has determined that no job state depends on it. */
        FORGET
    }

    /**
     * Deletes the listed groups, skipping any that do not exist. Used for sets of groups that no selector can express.
     *
     * @param deletionId the ID of the deletion that this command continues, if any; groups pushed after the deletion
     *     started are not deleted
     * @param hasMore true if another command will continue the deletion
     */
    record DeleteGroups(List<GroupingKey> keys, Purpose purpose, OptionalLong deletionId, boolean hasMore)
            implements ChunkedByKey {
        public DeleteGroups {
            keys = List.copyOf(keys);
        }

        public DeleteGroups(List<GroupingKey> keys) {
            this(keys, Purpose.DELETE, OptionalLong.empty(), false);
        }

        public static DeleteGroups forRetirement(List<GroupingKey> keys) {
            return new DeleteGroups(keys, Purpose.RETIRE, OptionalLong.empty(), false);
        }

        @Override
        public Command chunk(int from, int to, OptionalLong id) {
            return new DeleteGroups(
                    keys.subList(from, to), purpose, id.isPresent() ? id : deletionId, to < keys.size());
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.visitDeleteGroups(this);
        }
    }

    /** Deletes all groups. */
    record Wipe() implements Command {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.visitWipe(this);
        }
    }

    /**
     * Restores groups from the {@code Trash}. Skips groups that later pushes have replaced, and groups that would be
     * rejected as a {@link Push}.
     *
     * @param deletions the ID of the deletion to undo for each key, or an empty list for the latest deletions
     */
    record Restore(List<GroupingKey> keys, List<Long> deletions, boolean checked, StoreLimits limits)
            implements ChunkedByKey {
        public Restore {
            keys = List.copyOf(keys);
            deletions = List.copyOf(deletions);
            if (!deletions.isEmpty() && deletions.size() != keys.size()) {
                throw new IllegalArgumentException("a restore needs one deletion ID for each key");
            }
        }

        public Restore(List<GroupingKey> keys, boolean checked, StoreLimits limits) {
            this(keys, List.of(), checked, limits);
        }

        @Override
        public Command chunk(int from, int to, OptionalLong id) {
            return new Restore(
                    keys.subList(from, to),
                    deletions.isEmpty() ? deletions : deletions.subList(from, to),
                    checked,
                    limits);
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.visitRestore(this);
        }
    }

    /** The action that {@link ChangeSeries} applies to each series. */
    enum SeriesAction {
        /** Moves the series to the trash. */
        DELETE,
        /** Removes the series if its TTL has elapsed. */
        EXPIRE,
        /** Adds the series to the total that has the same labels, apart from empty labels. */
        MERGE,
        /** Recomputes a gauge sum without the contributions of inactive OTLP processes. */
        RECOUNT
    }

    /**
     * Applies an action to the listed series of a group, skipping any that do not exist. The proposing node selects the
     * series from a view with {@code SeriesChangeBuilder}.
     *
     * @param series the family names and series labels, without sample values; an empty family selects all its series
     * @param deletionId the ID of the deletion that this command continues, if any
     * @param hasMore true if another command will continue the operation
     */
    record ChangeSeries(
            GroupingKey key, SeriesAction action, List<MetricFamily> series, OptionalLong deletionId, boolean hasMore)
            implements Chunked {
        public ChangeSeries {
            series = List.copyOf(series);
        }

        @Override
        public int itemCount() {
            return series.size();
        }

        @Override
        public long itemBytes(int item) {
            return series.get(item).name().length() + series.get(item).byteCount();
        }

        @Override
        public Command chunk(int from, int to, OptionalLong id) {
            return new ChangeSeries(key, action, series.subList(from, to), id, to < series.size());
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.visitChangeSeries(this);
        }
    }

    /**
     * Restores the series of one deletion from the {@code Trash}, with the same checks as a {@link Push}. The command
     * is repeated until no series remain.
     */
    record RestoreSeries(GroupingKey key, long deletionId, boolean checked, StoreLimits limits) implements Command {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.visitRestoreSeries(this);
        }
    }

    /**
     * Pauses or resumes a job, or some of its checks. Only log format 14 and later have this command.
     *
     * @param checks the checks, or an empty list for the whole job. Resuming a job also resumes each of its checks
     * @param duration how long the pause lasts, in whole milliseconds, or zero to resume
     */
    record SetPauses(String job, List<PausedCheck> checks, Duration duration, String user, String source, String note)
            implements Command {
        public SetPauses {
            checks = List.copyOf(checks);
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.visitSetPauses(this);
        }
    }

    /**
     * A check in {@link SetPauses}.
     *
     * @param group one of its groups, for the permission check, because a check's key may lack labels that grants
     *     select
     */
    record PausedCheck(GroupingKey key, GroupingKey group) {}

    /**
     * Replaces the rules document.
     *
     * @param ifVersion the version that the current rules must have, or empty for an unconditional update
     */
    record SetRules(Rules rules, OptionalLong ifVersion) implements Command {
        public SetRules(Rules rules) {
            this(rules, OptionalLong.empty());
        }

        /** Returns whether this command would overwrite a rule change that its author has not seen. */
        public boolean isOutdatedBy(Rules current, long version) {
            return ifVersion.orElse(version) != version && !rules.equals(current);
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.visitSetRules(this);
        }
    }

    /**
     * Advances the {@code ExpiryClock}, and then expires the listed groups whose TTL has elapsed.
     *
     * @param clockNanos the clock value that the leader read; if the clock has changed since, it is not advanced, so
     *     that no interval counts twice
     */
    record Expire(long clockNanos, long elapsedNanos, List<GroupingKey> keys) implements ChunkedByKey {
        public Expire {
            keys = List.copyOf(keys);
        }

        @Override
        public Command chunk(int from, int to, OptionalLong id) {
            return new Expire(clockNanos, elapsedNanos, keys.subList(from, to));
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.visitExpire(this);
        }
    }

    /**
     * Continues a paused operation in the {@code Backlog}. Once the operation is complete, the outcome is its result.
     *
     * @param id the ID of a deletion or a rule change, or {@link #TRASH}
     */
    record Resume(long id) implements Command {
        /** The operation ID for shrinking the trash. No command has this sequence number. */
        public static final long TRASH = 0;

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.visitResume(this);
        }
    }

    /**
     * Wraps a command with the identity of its HTTP client. Permissions are checked when the command is applied, so a
     * lagging node cannot authorize it with outdated rules.
     *
     * @param userNames the client's user names, or empty if it is anonymous
     * @param idempotencyKey the hash of the idempotency key that the client sent, if any
     */
    record Request(Command command, List<String> userNames, Optional<UUID> idempotencyKey) implements Command {
        public Request {
            userNames = List.copyOf(userNames);
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.visitRequest(this);
        }
    }

    /** A push to the admin port, together with the hash of its idempotency key. The admin port has all permissions. */
    record KeyedPush(Push push, UUID idempotencyKey) implements Command {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.visitKeyedPush(this);
        }
    }
}
