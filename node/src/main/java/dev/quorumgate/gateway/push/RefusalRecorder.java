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
 * The single entry point for recording rejected pushes. Reports each rejection locally through {@link PushMonitor}, and
 * replicates its reason, so that the job is failing on all nodes and after restarts.
 *
 * <p>A flood of invalid pushes must not fill the Raft log, so duplicates are not replicated, and replication is
 * rate-limited per user and job. Thread-safe.
 */
final class RefusalRecorder {
    /**
     * How long the response waits for a rejection to be replicated, so that the client's next push is ordered after it.
     * A record that is delayed longer is dropped.
     */
    private static final Duration WAIT = CommandAppender.HELD;

    /** An identical rejection is not replicated again within this duration. */
    private static final Duration REPEATED_WITHIN = Duration.ofMinutes(1);

    private static final int REASON_LENGTH_MAX = 1000;
    private static final int KEY_BYTES_MAX = 1000;

    /**
     * The rejection reasons that mark a job as failing. Other reasons are not the job's error, or mean that the client
     * may not push to the group.
     */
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

    /** Records the result if it is a rejection, and then completes with the same result. */
    CompletableFuture<PushResult> record(Client client, PushResult result) {
        if (!(result instanceof PushResult.Refused refused)) {
            return CompletableFuture.completedFuture(result);
        }
        recordLocally(client, refused.refusal());
        return replicate(client, refused.refusal(), result);
    }

    /** Records a rejection on this node only, without marking the job as failing. */
    void recordLocally(Client client, RequestException refusal) {
        monitor.ifPresent(shown -> shown.count(client, refusal));
    }

    /** Records the outcome of a whole OTLP export, after {@link #recordResource} has handled each resource. */
    CompletableFuture<ExportResult> recordExport(Client client, CompletableFuture<ExportResult> export) {
        return export.whenComplete((result, failure) -> {
            if (failure == null) {
                monitor.ifPresent(shown -> shown.count(client, result));
            } else if (Futures.cause(failure) instanceof RequestException refusal) {
                recordLocally(client, refusal);
            }
        });
    }

    /**
     * Replicates the rejection of an OTLP resource if all its data points were rejected, because the state machine may
     * not have seen them, or may have no group for them. The state machine records partial rejections itself.
     */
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
        // This node may not yet have applied a later push that cleared the failure.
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
