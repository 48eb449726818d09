package dev.quorumgate.state.command;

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
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * One replicated write. It has every input of {@code CommandExecutor.apply} except the time, which is in the batch. So the result is the
 * same on every node, whatever its flags are.
 */
public sealed interface Command {
    /** Dispatches by kind. A new kind of command breaks the build until each caller handles it. */
    <R> R match(Cases<R> cases);

    /** One method for each kind of command. */
    interface Cases<R> {
        R push(Push push);

        R pushGroups(PushGroups pushes);

        R recordFailure(RecordFailure failure);

        R noteRefusal(NoteRefusal refusal);

        R ping(Ping ping);

        R export(Export export);

        R delete(Delete delete);

        R deleteMatching(DeleteMatching delete);

        R deleteGroups(DeleteGroups delete);

        R wipe(Wipe wipe);

        R restore(Restore restore);

        R changeSeries(ChangeSeries change);

        R restoreSeries(RestoreSeries restore);

        R setRules(SetRules change);

        R expire(Expire expire);

        R resume(Resume resume);

        R request(Request request);

        R keyedPush(KeyedPush keyed);
    }

    /** A command for any number of items, which {@code MultiEntryCommandRunner} sends in parts. */
    sealed interface InParts extends Command {
        int itemCount();

        long bytesOf(int item);

        /**
         * Returns the same command for some of the items. Further parts follow unless {@code to} is the number of items.
         *
         * @param id from the outcome of an earlier part
         */
        Command part(int from, int to, OptionalLong id);
    }

    /** A command whose items are groups. */
    sealed interface ForKeys extends InParts {
        List<GroupingKey> keys();

        @Override
        default int itemCount() {
            return keys().size();
        }

        @Override
        default long bytesOf(int item) {
            return keys().get(item).encoded().length;
        }
    }

    /**
     * When another gateway accepted a push and last refused one, in Unix nanoseconds. Times after that of the log entry are
     * replaced by it. If the group was pushed or deleted here later, it does not change.
     *
     * @param failedAtNanos 0 for never
     * @param undoesDeletion whether a group that was deleted here later is stored nevertheless
     * @param addsToTotals whether the values are added to totals that were pushed here, once
     * @param saved present if the push is a group of a backup, which has rules of its own
     */
    record Times(
            long pushedAtNanos,
            long failedAtNanos,
            boolean undoesDeletion,
            boolean addsToTotals,
            Optional<GroupBackupState> saved) {
        public Times(long pushedAtNanos, long failedAtNanos, boolean undoesDeletion, boolean addsToTotals) {
            this(pushedAtNanos, failedAtNanos, undoesDeletion, addsToTotals, Optional.empty());
        }

        public Times(long pushedAtNanos, long failedAtNanos) {
            this(pushedAtNanos, failedAtNanos, false, false);
        }

        public Times notAfter(long nanos) {
            return new Times(
                    Math.max(0, Math.min(pushedAtNanos, nanos)),
                    Math.max(0, Math.min(failedAtNanos, nanos)),
                    undoesDeletion,
                    addsToTotals,
                    saved);
        }
    }

    /** The families that a push replaces. */
    enum Scope {
        /** PUT: all families of the group. */
        GROUP,
        /** POST: the families whose names are in the push. */
        NAMED_FAMILIES
    }

    /**
     * A push that is consistent in itself.
     *
     * @param families sorted by name, with unique names; a family without metrics removes the stored one of that name
     * @param checked whether to refuse the push if it contradicts other groups
     * @param limits the push is refused if more than this would be stored, checked or not
     * @param source address of the client, {@code host:port}, for the failure record and {@code RecentPushers}
     * @param imported empty unless the push is an import
     */
    record Push(
            GroupingKey key,
            List<MetricFamily> families,
            Scope scope,
            boolean checked,
            StoreLimits limits,
            String source,
            Optional<Times> imported)
            implements Command {
        public Push {
            families = List.copyOf(families);
        }

        /** Returns the same push as an import from a gateway that accepted it at these times. */
        public Push importedWith(Times times) {
            return new Push(key, families, scope, checked, limits, source, Optional.of(times));
        }

        @Override
        public <R> R match(Cases<R> cases) {
            return cases.push(this);
        }
    }

    /**
     * Several pushes that take effect together or not at all. Each is checked after the ones before it. If one is refused, only
     * the failure time of its group changes, as for a single push.
     */
    record PushGroups(List<Push> pushes) implements Command {
        public PushGroups {
            pushes = List.copyOf(pushes);
        }

        @Override
        public <R> R match(Cases<R> cases) {
            return cases.pushGroups(this);
        }
    }

    /**
     * A push that contradicts itself. It changes the failure time of its group and nothing else.
     *
     * @param reason the text for the client
     * @param limits if there are any, no group is created for the failure time
     * @param source address of the client, {@code host:port}
     */
    record RecordFailure(GroupingKey key, String reason, StoreLimits limits, String source) implements Command {
        public RecordFailure {
            if (!Utf16.isWellFormed(reason)) {
                throw new IllegalArgumentException("a lone surrogate, which the log cannot store, in a reason");
            }
        }

        @Override
        public <R> R match(Cases<R> cases) {
            return cases.recordFailure(this);
        }
    }

    /**
     * A push that was refused for any fault of its own. It makes its job fail on all nodes, and changes nothing that a scrape shows.
     *
     * @param reason the text for the client, or its beginning
     * @param source address of the client, {@code host:port}
     */
    record NoteRefusal(GroupingKey key, String reason, String source) implements Command {
        @Override
        public <R> R match(Cases<R> cases) {
            return cases.noteRefusal(this);
        }
    }

    /** What a {@link Ping} reports. */
    enum Signal {
        START,
        /** Only output. */
        LOG,
        /** An end with an exit code. */
        EXIT,
        /** A failure without an exit code. */
        FAIL;

        public boolean isEnd() {
            return this == EXIT || this == FAIL;
        }
    }

    /**
     * The report of a run. The metrics that it sets are checked like those of a {@link Push}.
     *
     * @param runId the hash of the id of the run, or else of the idempotency key of an end; 0 for none
     * @param output the end of the text that came with it
     * @param host for display; it may be empty
     */
    record Ping(
            GroupingKey key,
            Signal signal,
            int exitCode,
            long runId,
            String output,
            String host,
            JobSettings settings,
            String error,
            boolean checked,
            StoreLimits limits,
            String source)
            implements Command {
        @Override
        public <R> R match(Cases<R> cases) {
            return cases.ping(this);
        }
    }

    /**
     * Points that one process has exported over OTLP. They are added to totals whatever the rules say, and a refused one does not affect the others.
     *
     * @param resourceLabels the names that the proposer has taken from the rules for {@code key}
     * @param process empty if the proposer knows only format 7
     * @param id the same for its retries; 0 if it has no deltas, so that a retry does no harm
     * @param isContinuation whether it is a later part of a large export, which must not end a problem that an earlier part has shown
     * @param refused the points that the proposer has left out
     * @param senderBytesMax the room for all that the cluster remembers about senders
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

        /** Returns a POST of these totals, with the checks and the source of this export. */
        public Push asPush(GroupingKey keyOfTotals, List<MetricFamily> totals) {
            return new Push(keyOfTotals, totals, Scope.NAMED_FAMILIES, checked, limits, source, Optional.empty());
        }

        @Override
        public <R> R match(Cases<R> cases) {
            return cases.export(this);
        }
    }

    /**
     * The points of one metric in an {@link Export}.
     *
     * @param family in canonical form, except that neighbours can have the same labels
     * @param streams one for each point if they are cumulative; otherwise none
     * @param places one for each point if the export has a process
     */
    record Points(
            MetricFamily family,
            ExportedFamily.Temporality temporality,
            List<StreamIds> streams,
            List<DataPointKey> places) {
        public Points {
            if (streams.size() != (temporality == ExportedFamily.Temporality.CUMULATIVE ? family.metricCount() : 0)) {
                throw new IllegalArgumentException(streams.size() + " streams for " + family);
            }
        }
    }

    /** Deletes exactly this group with its times. It has no effect if there is no such group. */
    record Delete(GroupingKey key) implements Command {
        @Override
        public <R> R match(Cases<R> cases) {
            return cases.delete(this);
        }
    }

    /**
     * Deletes the groups that the selector matches. If they are many, the deletion continues in the {@code Backlog}.
     *
     * @param expectedCount if another number of groups matches, nothing is deleted
     * @param stepsMax for a deletion without a backlog: if the patterns need more steps of a {@link Selection}, nothing is deleted
     * @param seenSequence the position of the view in which the node has tried the selector and checked the count; groups that were created
     *     later are spared. Without it, the deletion takes effect at once, however long that takes
     */
    record DeleteMatching(GroupSelector selector, OptionalLong expectedCount, long stepsMax, OptionalLong seenSequence)
            implements Command {
        /** No limit on the steps. */
        public static final long UNLIMITED_STEPS = Long.MAX_VALUE;

        /**
         * Creates the deletion after its selector was tried in a linearizable view, and the expected number of groups matched.
         *
         * @param sequence the position of that view
         */
        public static DeleteMatching seenAt(long sequence, GroupSelector selector, OptionalLong expectedCount) {
            return new DeleteMatching(selector, expectedCount, Selection.STEPS_MAX, OptionalLong.of(sequence));
        }

        @Override
        public <R> R match(Cases<R> cases) {
            return cases.deleteMatching(this);
        }
    }

    /** What a {@link DeleteGroups} does with its keys. */
    enum Purpose {
        DELETE,
        /** A key needs no stored group. Its runs and settings go to the trash. */
        RETIRE,
        /** Only the runs of gone groups are dropped. The leader has found that no state depends on them. */
        FORGET
    }

    /**
     * Deletes those of these groups that exist. For choices that no selector expresses.
     *
     * @param deletion the deletion that this continues; groups that were pushed after its beginning are spared
     * @param hasMore whether another command will continue it
     */
    record DeleteGroups(List<GroupingKey> keys, Purpose purpose, OptionalLong deletion, boolean hasMore)
            implements ForKeys {
        public DeleteGroups {
            keys = List.copyOf(keys);
        }

        public DeleteGroups(List<GroupingKey> keys) {
            this(keys, Purpose.DELETE, OptionalLong.empty(), false);
        }

        public static DeleteGroups retiring(List<GroupingKey> keys) {
            return new DeleteGroups(keys, Purpose.RETIRE, OptionalLong.empty(), false);
        }

        @Override
        public Command part(int from, int to, OptionalLong id) {
            return new DeleteGroups(keys.subList(from, to), purpose, id.isPresent() ? id : deletion, to < keys.size());
        }

        @Override
        public <R> R match(Cases<R> cases) {
            return cases.deleteGroups(this);
        }
    }

    /** Deletes all groups. */
    record Wipe() implements Command {
        @Override
        public <R> R match(Cases<R> cases) {
            return cases.wipe(this);
        }
    }

    /** Brings groups back from the {@code Trash}. It skips those that later pushes have replaced, and those that would be refused as a {@link Push}. */
    record Restore(List<GroupingKey> keys, boolean checked, StoreLimits limits) implements ForKeys {
        public Restore {
            keys = List.copyOf(keys);
        }

        /** Creates a restore that is checked like the pushes to this node. */
        public static Restore of(List<GroupingKey> keys, PushRules rules) {
            return new Restore(keys, rules.checked(), rules.store());
        }

        @Override
        public Command part(int from, int to, OptionalLong id) {
            return new Restore(keys.subList(from, to), checked, limits);
        }

        @Override
        public <R> R match(Cases<R> cases) {
            return cases.restore(this);
        }
    }

    /** What becomes of the series of a {@link ChangeSeries}. */
    enum SeriesAction {
        /** They go to the trash. */
        DELETE,
        /** Those that are due are removed. */
        EXPIRE,
        /** They are added to the totals that have their labels without the empty ones. */
        MERGE,
        /** They are sums of levels, and lose the parts of processes that have fallen silent. */
        RECOUNT
    }

    /**
     * Changes those of these series that a group has. The proposer has chosen them in a view, with {@code SeriesChangeBuilder}.
     *
     * @param series each has a name, and labels without values; one without metrics stands for the whole family
     * @param deletion the deletion that this continues
     * @param hasMore whether another command will continue it
     */
    record ChangeSeries(
            GroupingKey key, SeriesAction action, List<MetricFamily> series, OptionalLong deletion, boolean hasMore)
            implements InParts {
        public ChangeSeries {
            series = List.copyOf(series);
        }

        @Override
        public int itemCount() {
            return series.size();
        }

        @Override
        public long bytesOf(int item) {
            return series.get(item).name().length() + series.get(item).byteCount();
        }

        @Override
        public Command part(int from, int to, OptionalLong id) {
            return new ChangeSeries(key, action, series.subList(from, to), id, to < series.size());
        }

        @Override
        public <R> R match(Cases<R> cases) {
            return cases.changeSeries(this);
        }
    }

    /** Brings series of one deletion back from the {@code Trash}. It is repeated until none is left, and checked like a {@link Push}. */
    record RestoreSeries(GroupingKey key, long deletion, boolean checked, StoreLimits limits) implements Command {
        @Override
        public <R> R match(Cases<R> cases) {
            return cases.restoreSeries(this);
        }
    }

    /**
     * Replaces the rules.
     *
     * @param ifVersion the version that the present rules must have
     */
    record SetRules(Rules rules, OptionalLong ifVersion) implements Command {
        public SetRules(Rules rules) {
            this(rules, OptionalLong.empty());
        }

        /** Returns whether it would undo a change that its author has not seen. */
        public boolean isOutdatedBy(Rules present, long version) {
            return ifVersion.orElse(version) != version && !rules.equals(present);
        }

        @Override
        public <R> R match(Cases<R> cases) {
            return cases.setRules(this);
        }
    }

    /**
     * Advances the {@code ExpiryClock}, and expires those of these groups that are due then.
     *
     * @param clockNanos the reading that the leader saw; at another one the clock stays, so that no time counts twice
     */
    record Expire(long clockNanos, long elapsedNanos, List<GroupingKey> keys) implements ForKeys {
        public Expire {
            keys = List.copyOf(keys);
        }

        @Override
        public Command part(int from, int to, OptionalLong id) {
            return new Expire(clockNanos, elapsedNanos, keys.subList(from, to));
        }

        @Override
        public <R> R match(Cases<R> cases) {
            return cases.expire(this);
        }
    }

    /**
     * Does the next step of some work in the {@code Backlog}. If that work is complete, the outcome is its result.
     *
     * @param id that of a deletion or of a change of the rules, or {@link #TRASH}
     */
    record Resume(long id) implements Command {
        /** Stands for the shrinking of the trash. No command has this sequence number. */
        public static final long TRASH = 0;

        @Override
        public <R> R match(Cases<R> cases) {
            return cases.resume(this);
        }
    }

    /**
     * A command of an HTTP client. Its rights are checked when it is applied, so a node that lags behind cannot use outdated rules.
     *
     * @param userNames the names of the client; none if it is anonymous
     * @param idempotencyKey a hash of the key that the client sent
     */
    record Request(Command command, List<String> userNames, Optional<UUID> idempotencyKey) implements Command {
        public Request {
            userNames = List.copyOf(userNames);
        }

        @Override
        public <R> R match(Cases<R> cases) {
            return cases.request(this);
        }
    }

    /** A push to the admin port, which has all rights, with the hash of its idempotency key. */
    record KeyedPush(Push push, UUID idempotencyKey) implements Command {
        @Override
        public <R> R match(Cases<R> cases) {
            return cases.keyedPush(this);
        }
    }
}
