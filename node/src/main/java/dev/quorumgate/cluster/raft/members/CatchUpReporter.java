package dev.quorumgate.cluster.raft.members;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.Membership.ChangeProgress;
import dev.quorumgate.cluster.raft.ratis.RatisDivision;
import dev.quorumgate.cluster.raft.write.BarrierAppender;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Reports the progress of a membership change until it is complete. */
final class CatchUpReporter {
    private static final long PAUSE_MILLIS = 250;

    /** The number of consecutive reports without progress after which an empty log entry is appended. */
    private static final int REPORTS_WITHOUT_PROGRESS = 4;

    private final RatisDivision division;
    private final BarrierAppender markers;
    private final SingleThreadExecutor thread;
    private final ClusterConfiguration from;
    private final Optional<Member> added;
    private final Consumer<ChangeProgress> listener;
    private final CompletableFuture<Long> changed;
    private long heldBefore = -1;
    private int reportsWithoutProgress;

    /**
     * Creates a reporter for one membership change.
     *
     * @param from the configuration before the change
     * @param added the new member that must catch up first, if any
     * @param changed completes when the change finishes
     */
    CatchUpReporter(
            RatisDivision division,
            BarrierAppender markers,
            SingleThreadExecutor thread,
            ClusterConfiguration from,
            Optional<Member> added,
            Consumer<ChangeProgress> listener,
            CompletableFuture<Long> changed) {
        this.division = division;
        this.markers = markers;
        this.thread = thread;
        this.from = from;
        this.added = added;
        this.listener = listener;
        this.changed = changed;
    }

    void reportProgress() {
        if (!changed.isDone()) {
            ChangeProgress now = now();
            listener.accept(now);
            appendIfStalled(now);
            thread.later(PAUSE_MILLIS, this::reportProgress);
        }
    }

    /**
     * Appends an empty entry if the new member makes no progress. A Ratis leader learns a member's last log index only
     * from its responses to entries. Without writes, an up-to-date new member would never send a response, and the
     * change would never complete.
     */
    private void appendIfStalled(ChangeProgress now) {
        boolean isStalled = now.phase() == ChangeProgress.Phase.CATCHING_UP && now.memberIndex() == heldBefore;
        reportsWithoutProgress = isStalled ? reportsWithoutProgress + 1 : 0;
        heldBefore = now.memberIndex();
        if (added.isPresent() && reportsWithoutProgress >= REPORTS_WITHOUT_PROGRESS) {
            reportsWithoutProgress = 0;
            Futures.whenDone(markers.append(), (index, failure) -> {}); // a later report retries
        }
    }

    private ChangeProgress now() {
        long last = division.lastIndex();
        long held = division.followers().stream()
                .filter(follower -> added.isPresent()
                        && follower.getPeerId().equals(added.get().id().toString()))
                .mapToLong(follower -> last - follower.getLagEntries())
                .findFirst()
                .orElse(-1);
        return new ChangeProgress(
                division.members().index() == from.index()
                        ? ChangeProgress.Phase.CATCHING_UP
                        : ChangeProgress.Phase.COMMITTING,
                last,
                held);
    }
}
