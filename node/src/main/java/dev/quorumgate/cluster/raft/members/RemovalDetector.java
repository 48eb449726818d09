package dev.quorumgate.cluster.raft.members;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.raft.base.NodeFaults;
import dev.quorumgate.cluster.raft.base.PeerLink;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.cluster.raft.ratis.RatisDivision;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.proto.peer.IsMemberReply;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Detects that this node was removed from the cluster. Ratis does not report that: a removed voter learns it only when it asks for votes,
 * a member without a vote never does, and a removed leader just stops. So the leader notifies a removed member, and a node asks the
 * other members when it hears from no leader or when Ratis has stopped. Their answers count only if they are from a committed
 * configuration.
 */
public final class RemovalDetector implements NodeFaults {
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration SILENCE = Duration.ofSeconds(5);
    /** How often the other members are asked after a report of a removal, before that report is ignored. */
    private static final int QUESTIONS = 30;

    /** How often the members are asked whether Ratis stopped because of a removal. */
    private static final int LAST_QUESTIONS = 4;

    private static final Duration LAST_PAUSE = Duration.ofMillis(500);

    private final String clusterId;
    private final Path storage;
    private final PeerLink link;
    private final NodeFaults faults;
    private final AtomicReference<@Nullable RatisDivision> division = new AtomicReference<>();
    private final AtomicBoolean asking = new AtomicBoolean();
    private final AtomicBoolean isReported = new AtomicBoolean();
    private volatile boolean hasBeenMember;
    private volatile String suspect = "";
    private final AtomicInteger questionsLeft = new AtomicInteger();
    private long heardNanos = System.nanoTime();

    /** @param faults receives the removal, and all other faults that are reported here */
    public RemovalDetector(String clusterId, RaftSettings settings, PeerLink link, NodeFaults faults) {
        this.clusterId = clusterId;
        this.storage = settings.storage();
        this.hasBeenMember = settings.joinState() == RaftSettings.JoinState.MEMBER;
        this.link = link;
        this.faults = faults;
    }

    /** Begins to watch, once Ratis is running. */
    public void begin(RatisDivision started) {
        division.set(started);
    }

    /** Called about once a second, by one thread. */
    public void check() {
        RatisDivision now = division.get();
        hasBeenMember |= now != null && now.isMember();
        if (now == null || hearsLeader(now)) {
            heardNanos = System.nanoTime();
        }
        if (questionsLeft.get() > 0 || System.nanoTime() - heardNanos >= SILENCE.toNanos()) {
            ask();
        }
    }

    /** A member without a vote keeps the last leader that it knows, even if that one is silent. */
    private static boolean hearsLeader(RatisDivision division) {
        return division.leaderSilence()
                .filter(silence -> silence.compareTo(SILENCE) < 0)
                .isPresent();
    }

    /** Another node reports that this node was removed. The other members have to confirm it. */
    public void check(String by) {
        suspect = by;
        questionsLeft.set(QUESTIONS);
        ask();
    }

    private void ask() {
        if (asking.compareAndSet(false, true)) {
            questionsLeft.updateAndGet(left -> Math.max(0, left - 1));
            Futures.whenDone(removedAt(), (index, failure) -> {
                asking.set(false);
                if (index != null && index.isPresent()) {
                    reportRemoval(index.get());
                }
            });
        }
    }

    /**
     * Ratis has stopped, or there is another fault. Ratis also stops for a removal that was never committed, so the other members have to
     * confirm it. If none of them does, the node asks again at its next start.
     */
    @Override
    public void report(Fault fault, String detail) {
        if (fault != Fault.RAFT_STOPPED && fault != Fault.REMOVED) {
            faults.report(fault, detail);
        } else {
            explain(detail, LAST_QUESTIONS);
        }
    }

    private void explain(String detail, int questions) {
        Futures.whenDone(removedAt(), (index, failure) -> {
            if (index != null && index.isPresent()) {
                reportRemoval(index.get());
            } else if (questions > 1) {
                Futures.whenDone(
                        new CompletableFuture<Boolean>()
                                .completeOnTimeout(true, LAST_PAUSE.toMillis(), TimeUnit.MILLISECONDS),
                        (done, never) -> explain(detail, questions - 1));
            } else if (!isReported.get()) {
                faults.report(Fault.RAFT_STOPPED, detail);
            }
        });
    }

    private void reportRemoval(long index) {
        if (!isReported.compareAndSet(false, true)) {
            return;
        }
        RatisDivision now = division.get();
        String self = now == null ? "" : ", " + now.self().name() + ",";
        faults.report(
                Fault.REMOVED,
                "this node" + self + " was removed from cluster " + clusterId + " at log index " + index
                        + (suspect.isEmpty() ? "" : " by " + suspect) + "; its data in '" + storage
                        + "' is kept. To rejoin, give it an empty --storage.path and start it with --cluster.join=HOST:ADMINPORT of a member");
    }

    /** The log index of a later, committed configuration without this node; empty for none. */
    private CompletableFuture<Optional<Long>> removedAt() {
        RatisDivision now = division.get();
        if (now == null) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        ClusterConfiguration known = now.members();
        boolean isIncluded = known.has(now.self());
        if (!hasBeenMember) {
            return CompletableFuture.completedFuture(Optional.empty()); // the other members do not know this node yet
        }
        if (!isIncluded && known.index() <= now.commitIndex()) {
            return CompletableFuture.completedFuture(Optional.of(known.index()));
        }
        List<CompletableFuture<Optional<Long>>> responses = Stream.concat(
                        now.previousVoters().stream(), known.all().stream())
                .filter(peer -> !peer.id().equals(now.self()))
                .distinct()
                .map(peer -> link.isMember(peer, now.self(), ASK_TIMEOUT)
                        .thenApply(reply -> removal(reply, known.index()))
                        .exceptionally(failure -> Optional.empty()))
                .toList();
        return CompletableFuture.allOf(responses.toArray(new CompletableFuture<?>[0]))
                .thenApply(done -> responses.stream()
                        .map(CompletableFuture::join)
                        .flatMap(Optional::stream)
                        .findFirst());
    }

    private static Optional<Long> removal(IsMemberReply reply, long knownIndex) {
        return !reply.getMember() && reply.getConfigurationIndex() >= knownIndex
                ? Optional.of(reply.getConfigurationIndex())
                : Optional.empty();
    }
}
