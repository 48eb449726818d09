package dev.quorumgate.gateway.push;

import dev.quorumgate.cluster.log.CommandLog;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.concurrent.RateLimit;
import dev.quorumgate.common.concurrent.SuspendAwareInstant;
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
    private static final Duration REPLICATION_TIMEOUT = CommandAppender.DELAY_THRESHOLD;

    /** An identical rejection is not replicated again within this duration. */
    private static final Duration DEDUPLICATION_WINDOW = Duration.ofMinutes(1);

    private static final int REASON_LENGTH_MAX = 1000;
    private static final int KEY_BYTES_MAX = 1000;

    /**
     * The rejection reasons that mark a job as failing. Other reasons are not the job's error, or mean that the client
     * may not push to the group.
     */
    private static final Set<RefusalReason> JOB_ERRORS = EnumSet.of(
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
    private final NameRules nameRules;
    private final Optional<PushMonitor> monitor;
    private final RateLimit userRateLimit = new RateLimit(Duration.ofMillis(50), 500, System::nanoTime);
    private final RateLimit jobRateLimit = new RateLimit(Duration.ofMillis(500), 100, System::nanoTime);

    RefusalRecorder(StateReader reader, CommandLog log, NameRules nameRules, Optional<PushMonitor> monitor) {
        this.reader = reader;
        this.log = log;
        this.nameRules = nameRules;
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
        monitor.ifPresent(pushMonitor -> pushMonitor.recordRefusal(client, refusal));
    }

    void recordChallenge(Client client, RequestException refusal, long fingerprint) {
        monitor.ifPresent(pushMonitor -> pushMonitor.recordChallenge(client, refusal, fingerprint));
    }

    /** Records a push that will be rejected once clients need a current password. */
    void recordIfOutdated(Client client, GroupingKey key) {
        monitor.ifPresent(pushMonitor -> pushMonitor.recordIfOutdated(client, key));
    }

    void recordLogin(long fingerprint) {
        monitor.ifPresent(pushMonitor -> pushMonitor.recordLogin(fingerprint));
    }

    /** Records the outcome of a whole OTLP export, after {@link #recordResource} has handled each resource. */
    CompletableFuture<ExportResult> recordExport(Client client, CompletableFuture<ExportResult> export) {
        return export.whenComplete((result, failure) -> {
            if (failure == null) {
                monitor.ifPresent(pushMonitor -> pushMonitor.recordExport(client, result));
            } else if (Futures.unwrap(failure) instanceof RequestException refusal) {
                recordLocally(client, refusal);
            }
        });
    }

    /**
     * Replicates the rejection of an OTLP resource if all its data points were rejected, because the state machine may
     * not have seen them, or may have no group for them. The state machine records partial rejections itself.
     */
    CompletableFuture<ExportResult> recordResource(Client client, ExportResult result) {
        return result.refusals().isEmpty()
                        || result.refusedPoints().count() - result.evictedSenderPoints() < result.pointCount()
                ? CompletableFuture.completedFuture(result)
                : replicate(client, result.refusals().get(0).refusal(), result);
    }

    private <T> CompletableFuture<T> replicate(Client client, RequestException refusal, T result) {
        if (!JOB_ERRORS.contains(refusal.reason())) {
            return CompletableFuture.completedFuture(result);
        }
        Optional<GroupingKey> key = refusal.groupingKey()
                .filter(candidate -> (candidate.encoded().length <= KEY_BYTES_MAX
                                || reader.latestView().byKey().get(candidate) != null)
                        && MultiPushItem.findInvalidLabelName(candidate.labelNames(), nameRules)
                                .isEmpty()
                        && client.permissions(reader.latestView()).isAllowed(Permission.PUSH, candidate));
        if (key.isEmpty()) {
            return CompletableFuture.completedFuture(result);
        }
        Command.RecordRefusal command = new Command.RecordRefusal(
                key.get(), refusal.explanation().truncate(REASON_LENGTH_MAX), client.remoteAddress());
        // This node may not yet have applied a later push that cleared the failure.
        CompletableFuture<Boolean> duplicateCheck = isRecentlyRecorded(reader.latestView(), command)
                ? reader.readLinearizable().thenApply(view -> isRecentlyRecorded(view, command))
                : CompletableFuture.completedFuture(false);
        SuspendAwareInstant startTime = SuspendAwareInstant.now();
        return duplicateCheck
                .thenCompose(isDuplicate -> isDuplicate || !tryAcquirePermit(client, command)
                        ? CompletableFuture.completedFuture(Outcome.ACCEPTED)
                        : log.append(client.attachIdentity(command), () -> !startTime.hasElapsed(REPLICATION_TIMEOUT)))
                .orTimeout(REPLICATION_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .handleAsync((outcome, failure) -> result, client.executor());
    }

    private boolean tryAcquirePermit(Client client, Command.RecordRefusal command) {
        return jobRateLimit.tryAcquire(List.of(client.userNames(), command.key().job()))
                && userRateLimit.tryAcquire(client.userNames());
    }

    private static boolean isRecentlyRecorded(StateView view, Command.RecordRefusal command) {
        GroupingKey key = view.rules()
                .document()
                .aggregationOf(command.key())
                .map(aggregation -> aggregation.keyOfTotals(command.key()))
                .orElse(command.key());
        Group group = view.byKey().get(key);
        Optional<Run> lastFailure = group == null
                ? Optional.ofNullable(view.history().refusedGroups().byKey().get(key))
                        .map(RefusedGroups.Entry::refusal)
                : group.runs().lastPushFailure();
        return lastFailure
                .filter(run -> run.reason().text().equals(command.reason().text())
                        && Instant.ofEpochSecond(0, run.timeNanos())
                                .plus(DEDUPLICATION_WINDOW)
                                .isAfter(Instant.now()))
                .isPresent();
    }
}
