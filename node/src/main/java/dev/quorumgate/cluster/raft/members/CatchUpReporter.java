package dev.quorumgate.cluster.raft.members;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.Membership.ChangeProgress;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.raft.ratis.RatisDivision;
import dev.quorumgate.cluster.raft.write.BarrierAppender;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Reports the progress of a membership change until it is complete. */
final class CatchUpReporter {
    private static final long INTERVAL_MILLIS = 250;

    /** The number of consecutive reports without progress after which an empty log entry is appended. */
    private static final int STALLED_REPORTS_MAX = 4;

    private final RatisDivision division;
    private final BarrierAppender barriers;
    private final SingleThreadExecutor executor;
    private final ClusterConfiguration oldConfiguration;
    private final Optional<Member> newMember;
    private final Consumer<ChangeProgress> listener;
    private final CompletableFuture<Long> changeResult;
    private long previousMatchIndex = -1;
    private int stalledReports;

    /**
     * Creates a reporter for one membership change.
     *
     * @param oldConfiguration the configuration before the change
     * @param newMember the new member that must catch up first, if any
     * @param changeResult completes when the change finishes
     */
    CatchUpReporter(
            RatisDivision division,
            BarrierAppender barriers,
            SingleThreadExecutor executor,
            ClusterConfiguration oldConfiguration,
            Optional<Member> newMember,
            Consumer<ChangeProgress> listener,
            CompletableFuture<Long> changeResult) {
        this.division = division;
        this.barriers = barriers;
        this.executor = executor;
        this.oldConfiguration = oldConfiguration;
        this.newMember = newMember;
        this.listener = listener;
        this.changeResult = changeResult;
    }

    void reportProgress() {
        if (!changeResult.isDone()) {
            ChangeProgress progress = currentProgress();
            listener.accept(progress);
            appendIfStalled(progress);
            executor.schedule(INTERVAL_MILLIS, this::reportProgress);
        }
    }

    /**
     * Appends an empty entry if the new member makes no progress. A Ratis leader learns a member's last log index only
     * from its responses to entries. Without writes, an up-to-date new member would never send a response, and the
     * change would never complete.
     */
    private void appendIfStalled(ChangeProgress progress) {
        boolean isStalled =
                progress.phase() == ChangeProgress.Phase.CATCHING_UP && progress.memberIndex() == previousMatchIndex;
        stalledReports = isStalled ? stalledReports + 1 : 0;
        previousMatchIndex = progress.memberIndex();
        if (newMember.isPresent() && stalledReports >= STALLED_REPORTS_MAX) {
            stalledReports = 0;
            Futures.whenDone(barriers.append(), (index, failure) -> {}); // a later report retries
        }
    }

    private ChangeProgress currentProgress() {
        long lastIndex = division.lastIndex();
        long matchIndex = division.followers().stream()
                .filter(follower -> newMember.isPresent()
                        && follower.getPeerId().equals(newMember.get().id().toString()))
                .flatMap(follower -> NodeReport.lagOf(follower).stream())
                .mapToLong(lag -> lastIndex - lag)
                .findFirst()
                .orElse(-1);
        return new ChangeProgress(
                division.members().index() == oldConfiguration.index()
                        ? ChangeProgress.Phase.CATCHING_UP
                        : ChangeProgress.Phase.COMMITTING,
                lastIndex,
                matchIndex);
    }
}
