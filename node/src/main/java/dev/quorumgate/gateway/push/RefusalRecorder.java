package dev.quorumgate.gateway.push;

import dev.quorumgate.cluster.log.CommandLog;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.concurrent.RateLimit;
import dev.quorumgate.common.concurrent.SuspendAwareInstant;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.CommandAppender;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.runs.RefusedGroups;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The only entrance for a refused push. It has the {@link PushMonitor} count, log and list the refusal on this node. It also replicates the
 * reason, so that the job is failing on all nodes and after restarts. A flood of bad pushes must not fill the Raft log, so repetitions are not
 * replicated, and the rate is limited for each user and job. Thread-safe.
 */
final class RefusalRecorder {
    /** The answer waits for the record, so that the next push of the client comes after it. A record that is later than this is dropped. */
    private static final Duration WAIT = CommandAppender.HELD;

    /** The same refusal is recorded again after this time. */
    private static final Duration REPEATED_WITHIN = Duration.ofMinutes(1);

    private static final int REASON_LENGTH_MAX = 1000;
    private static final int KEY_BYTES_MAX = 1000;

    /** The others are no fault of the job, or the client may not push to the group. */
    private static final Set<RefusalReason> FAULTS = EnumSet.of(
            RefusalReason.MALFORMED,
            RefusalReason.PUSH_LIMIT,
            RefusalReason.TOO_LARGE,
            RefusalReason.INCONSISTENT,
            RefusalReason.NOT_ADDABLE,
            RefusalReason.KEY_REUSED,
            RefusalReason.STORE_LIMIT,
            RefusalReason.RULE_LIMIT,
            RefusalReason.GROUP_TOO_LARGE);

    private final StateReader reader;
    private final CommandLog log;
    private final NameRules names;
    private final Optional<PushMonitor> monitor;
    private final RateLimit ofUser = new RateLimit(Duration.ofMillis(50), 500, System::nanoTime);
    private final RateLimit ofJob = new RateLimit(Duration.ofMillis(500), 100, System::nanoTime);

    RefusalRecorder(StateReader reader, CommandLog log, NameRules names, Optional<PushMonitor> monitor) {
        this.reader = reader;
        this.log = log;
        this.names = names;
        this.monitor = monitor;
    }

    /** Returns the same result, once it is recorded if it has to be. */
    CompletableFuture<PushResult> record(Client client, PushResult result) {
        if (!(result instanceof PushResult.Refused refused)) {
            return CompletableFuture.completedFuture(result);
        }
        recordLocally(client, refused.refusal());
        return replicate(client, refused.refusal(), result);
    }

    /** Records a refusal without making its job fail. */
    void recordLocally(Client client, RequestException refusal) {
        monitor.ifPresent(shown -> shown.count(client, refusal));
    }

    /** Records the end of a whole export, after {@link #recordResource} for each of its resources. */
    CompletableFuture<ExportResult> recordExport(Client client, CompletableFuture<ExportResult> export) {
        return export.whenComplete((result, failure) -> {
            if (failure == null) {
                monitor.ifPresent(shown -> shown.count(client, result));
            } else if (Futures.cause(failure) instanceof RequestException refusal) {
                recordLocally(client, refusal);
            }
        });
    }

    /** The state machine records the refusal of some points. If all were refused, it may not have seen them, or have no group for them. */
    CompletableFuture<ExportResult> recordResource(Client client, ExportResult result) {
        return result.refusals().isEmpty() || result.refused().count() - result.forgotten() < result.points()
                ? CompletableFuture.completedFuture(result)
                : replicate(client, result.refusals().get(0).refusal(), result);
    }

    private <T> CompletableFuture<T> replicate(Client client, RequestException refusal, T result) {
        if (!FAULTS.contains(refusal.reason())) {
            return CompletableFuture.completedFuture(result);
        }
        Optional<GroupingKey> key = refusal.key()
                .filter(each -> (each.encoded().length <= KEY_BYTES_MAX
                                || reader.latest().byKey().get(each) != null)
                        && MultiPushItem.improperName(each.names(), names).isEmpty()
                        && client.permissions(reader.latest()).may(Permission.PUSH, each));
        if (key.isEmpty()) {
            return CompletableFuture.completedFuture(result);
        }
        Command.NoteRefusal note = new Command.NoteRefusal(
                key.get(), Utf16.cut(refusal.explanation(), REASON_LENGTH_MAX), client.source());
        // This node may not have seen yet that a later push has ended the failure.
        CompletableFuture<Boolean> isKnown = has(reader.latest(), note)
                ? reader.linearizable().thenApply(view -> has(view, note))
                : CompletableFuture.completedFuture(false);
        SuspendAwareInstant begun = SuspendAwareInstant.now();
        return isKnown.thenCompose(known -> known || !admits(client, note)
                        ? CompletableFuture.completedFuture(Outcome.ACCEPTED)
                        : log.append(client.signed(note), () -> !begun.isPast(WAIT)))
                .orTimeout(WAIT.toMillis(), TimeUnit.MILLISECONDS)
                .handleAsync((outcome, failure) -> result, client.executor());
    }

    private boolean admits(Client client, Command.NoteRefusal note) {
        return ofJob.tryAcquire(List.of(client.userNames(), note.key().job())) && ofUser.tryAcquire(client.userNames());
    }

    private static boolean has(StateView view, Command.NoteRefusal note) {
        GroupingKey key = view.rules()
                .document()
                .aggregationOf(note.key())
                .map(sum -> sum.keyOfTotals(note.key()))
                .orElse(note.key());
        Group group = view.byKey().get(key);
        Optional<Run> last = group == null
                ? Optional.ofNullable(view.history().refused().byKey().get(key)).map(RefusedGroups.Entry::refusal)
                : group.runs().problem();
        return last.filter(run -> run.detail().equals(note.reason())
                        && Instant.ofEpochSecond(0, run.timeNanos())
                                .plus(REPEATED_WITHIN)
                                .isAfter(Instant.now()))
                .isPresent();
    }
}
