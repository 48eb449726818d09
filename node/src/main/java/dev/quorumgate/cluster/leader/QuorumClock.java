package dev.quorumgate.cluster.leader;

import dev.quorumgate.cluster.model.QuorumSafety;
import dev.quorumgate.cluster.reports.LocalState;
import dev.quorumgate.cluster.reports.MemberStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * The time that a quorum of the voters agrees with. The leader stamps log entries with it, because cluster time never
 * decreases, so one wrong timestamp would age all data for good.
 *
 * <p><b>Invariant:</b> this clock runs on the monotonic clock, and jumps only to catch up with the log, or if the wall
 * clocks of a quorum are all later or all earlier. It then jumps to the nearest of them. A minority can therefore not
 * move it, and of two clocks that disagree, the one that has not jumped prevails. While the local wall clock is within
 * {@link #TOLERANCE} of this time, it is returned unchanged.
 *
 * <p>Followers keep this clock too, so a new leader need not wait for it. Thread-safe.
 */
public final class QuorumClock implements InstantSource {
    /** Clocks that differ by no more than this agree. */
    static final Duration TOLERANCE = Duration.ofMillis(500);

    private final InstantSource wallClock;
    private final LongSupplier nanoTime;

    /** Each clock is represented by its origin: the time that it showed when the monotonic clock was 0. */
    private Instant origin;

    private List<MemberStatus.Response> otherVoters = List.of();
    private boolean isVoter;
    private int quorumSize = 1;
    private OptionalLong waitingSinceNanos = OptionalLong.empty();

    private record Reading(Instant time, Duration localSkew, boolean hasQuorum) {}

    public QuorumClock(InstantSource wallClock, LongSupplier nanoTime) {
        this.wallClock = wallClock;
        this.nanoTime = nanoTime;
        this.origin = Instant.EPOCH.minusNanos(nanoTime.getAsLong());
    }

    @Override
    public Instant instant() {
        return read().time;
    }

    /**
     * Returns false while the time may be far behind: after a start or a suspend, until a quorum has reported its
     * clocks. Gives up after a few seconds, because a late timestamp is better than a lost push.
     */
    public synchronized boolean isSettled() {
        Reading reading = read();
        if (reading.hasQuorum || reading.localSkew.isZero()) {
            return true;
        }
        long now = nanoTime.getAsLong();
        waitingSinceNanos = OptionalLong.of(waitingSinceNanos.orElse(now));
        return now - waitingSinceNanos.getAsLong() > MemberStatus.RECENT_AGE_MAX.toNanos();
    }

    /** Returns how far the local wall clock is ahead, or zero if it agrees or no quorum has reported. */
    Duration localSkew() {
        Reading reading = read();
        return reading.hasQuorum ? reading.localSkew : Duration.ZERO;
    }

    synchronized void update(LocalState local, List<MemberStatus> others) {
        otherVoters = others.stream()
                .filter(other -> other.isVoter() && other.recentReport().isPresent())
                .flatMap(voter -> voter.lastResponse().stream())
                .toList();
        isVoter = local.members().isVoter(local.self());
        quorumSize = QuorumSafety.quorumSizeOf(local.members().voters().size());
        origin = Collections.max(List.of(origin, local.clusterTime().minusNanos(nanoTime.getAsLong())));
        read();
    }

    private synchronized Reading read() {
        Instant localTime = wallClock.instant();
        long now = nanoTime.getAsLong();
        Instant localOrigin = localTime.minusNanos(now);
        List<Instant> votes = collectVotes(localOrigin);
        boolean hasQuorum = votes.size() >= quorumSize;
        if (hasQuorum) {
            Instant lowerBound = votes.get(votes.size() - quorumSize);
            Instant upperBound = votes.get(quorumSize - 1);
            origin = Collections.min(List.of(Collections.max(List.of(origin, lowerBound)), upperBound));
            waitingSinceNanos = OptionalLong.empty();
        }
        return isBetween(localOrigin, origin, origin)
                ? new Reading(localTime, Duration.ZERO, hasQuorum)
                : new Reading(origin.plusNanos(now), Duration.between(origin, localOrigin), hasQuorum);
    }

    /** Returns the origins of the voters' clocks in ascending order. A clock that agrees counts as the local one. */
    private List<Instant> collectVotes(Instant localOrigin) {
        List<Instant> votes = new ArrayList<>(isVoter ? List.of(localOrigin) : List.of());
        for (MemberStatus.Response response : otherVoters) {
            Instant originAtRequest = response.requestedAt().minusNanos(response.requestedNanos());
            // If the local clock has jumped since, the monotonic clock may have missed a suspend.
            if (isBetween(localOrigin, originAtRequest, originAtRequest)) {
                Instant earliest = response.report().wallClockTime().minusNanos(response.receivedNanos());
                boolean agrees = isBetween(localOrigin, earliest, earliest.plus(response.roundTripTime()));
                votes.add(agrees ? localOrigin : earliest);
            }
        }
        Collections.sort(votes);
        return votes;
    }

    private static boolean isBetween(Instant time, Instant earliest, Instant latest) {
        return !time.isBefore(earliest.minus(TOLERANCE)) && !time.isAfter(latest.plus(TOLERANCE));
    }
}
