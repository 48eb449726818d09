package dev.quorumgate.gateway.request;

import dev.quorumgate.cluster.model.RefusedPush;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Distinguishes senders that have no password from those that send it only on demand, such as PowerShell and wget.
 *
 * <p>A <em>challenge</em> is the 401 for a push without credentials. A <em>login</em> is a push with credentials, right
 * or wrong. A later login with the same fingerprint answers a challenge, on whichever member it arrives. Only
 * unanswered challenges are refused pushes. The replicated state cannot distinguish them: a push may name no group in
 * its path, and its retry may be rejected or leave no timestamp.
 *
 * <p>Both tables are bounded. If one overflows, a locked-out sender may be missed, but no other is blamed. Thread-safe.
 */
public final class Challenges {
    /** The interval at which callers should invoke {@link #settle}. */
    public static final long PERIOD_MILLIS = 500;

    /** The age at which an open challenge is listed. Nearly all retries have arrived by then. */
    static final Duration LIST_AFTER = Duration.ofSeconds(1);

    /** The age at which an open challenge counts as unanswered. A retry can wait in the queue of a load balancer. */
    static final Duration COUNT_AFTER = Duration.ofSeconds(30);

    /**
     * How long a forgotten login may answer any challenge. After that, the members have asked for it several times, and
     * a busy cluster would otherwise never count a challenge.
     */
    static final Duration FORGOTTEN_LOGIN_AGE_MAX = Duration.ofSeconds(3);

    static final int OPEN_MAX = 500;
    static final int LOGINS_MAX = 10_000;

    /** The challenges with one fingerprint, since the time of the first. */
    private record Open(
            long fingerprint, long sinceNanos, RefusedPush push, Consumer<RefusedPush> onUnanswered, boolean isListed) {
        Open with(RefusedPush latest, boolean listed) {
            return new Open(fingerprint, sinceNanos, latest, onUnanswered, listed);
        }
    }

    private final LongSupplier nanoTime;

    /** The open challenges by fingerprint, oldest first. */
    private final Map<Long, Open> open = new LinkedHashMap<>();

    /** The time of the last login by fingerprint, oldest first. Its own lock keeps 401s from delaying pushes. */
    private final Map<Long, Long> logins = new LinkedHashMap<>();

    /** The latest time at which a login that is not in {@link #logins} may have happened. */
    private long forgottenNanos;

    public Challenges(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.forgottenNanos = nanoTime.getAsLong() - COUNT_AFTER.toNanos();
    }

    /**
     * Records a challenge. Call this before sending the response.
     *
     * @param onUnanswered receives the push, with its count, if no login follows
     */
    public synchronized void add(long fingerprint, RefusedPush push, Consumer<RefusedPush> onUnanswered) {
        open.merge(
                fingerprint,
                new Open(fingerprint, nanoTime.getAsLong(), push, onUnanswered, false),
                (first, next) -> first.with(push.withCount(first.push.count() + 1), first.isListed));
        if (open.size() > OPEN_MAX) {
            // Drop the newest, or else no challenge of a flood would become old enough to count.
            List<Open> newestFirst = new ArrayList<>(open.values());
            Collections.reverse(newestFirst);
            open.remove(RefusedPush.findFirstOfBusiestHost(newestFirst, Open::push).fingerprint);
        }
    }

    public void recordLogin(long fingerprint) {
        synchronized (logins) {
            logins.remove(fingerprint);
            logins.put(fingerprint, nanoTime.getAsLong());
            if (logins.size() > LOGINS_MAX) {
                Map.Entry<Long, Long> oldest = logins.entrySet().iterator().next();
                forgottenNanos = oldest.getValue();
                logins.remove(oldest.getKey());
            }
        }
    }

    /**
     * Returns, for each fingerprint, the nanoseconds since this node may last have seen such a login. Unlike
     * timestamps, ages need no synchronized clocks.
     */
    public List<Long> loginAges(List<Long> fingerprints) {
        synchronized (logins) {
            long now = nanoTime.getAsLong();
            long unknownAge =
                    now - forgottenNanos <= FORGOTTEN_LOGIN_AGE_MAX.toNanos() ? now - forgottenNanos : Long.MAX_VALUE;
            return fingerprints.stream()
                    .map(logins::get)
                    .map(time -> time == null ? unknownAge : now - time)
                    .toList();
        }
    }

    /**
     * Discards the answered challenges, and reports those that have stayed open for too long.
     *
     * @param askMembers returns the {@link #loginAges} of each other member that responds; may block
     */
    public void settle(Function<List<Long>, List<List<Long>>> askMembers) {
        long startNanos = nanoTime.getAsLong();
        List<Long> fingerprints = openFingerprints();
        if (!fingerprints.isEmpty()) {
            List<List<Long>> ages = new ArrayList<>(askMembers.apply(fingerprints));
            ages.add(loginAges(fingerprints));
            removeSettled(fingerprints, ages, startNanos).forEach(each -> each.onUnanswered.accept(each.push));
        }
    }

    private synchronized List<Long> openFingerprints() {
        return List.copyOf(open.keySet());
    }

    /** Removes the answered and the unanswered challenges, and returns the latter. */
    private synchronized List<Open> removeSettled(List<Long> fingerprints, List<List<Long>> ages, long startNanos) {
        long now = nanoTime.getAsLong();
        List<Open> unanswered = new ArrayList<>();
        for (int i = 0; i < fingerprints.size(); i++) {
            int index = i;
            Open challenge = open.get(fingerprints.get(i));
            if (challenge == null) {
                continue;
            }
            // The members responded between startNanos and now. Each comparison assumes what favors the client.
            long openNanos = startNanos - challenge.sinceNanos;
            if (ages.stream().anyMatch(member -> member.get(index) <= now - challenge.sinceNanos)) {
                open.remove(challenge.fingerprint);
            } else if (openNanos >= COUNT_AFTER.toNanos()) {
                open.remove(challenge.fingerprint);
                unanswered.add(challenge);
            } else if (openNanos >= LIST_AFTER.toNanos()) {
                open.put(challenge.fingerprint, challenge.with(challenge.push, true));
            }
        }
        return unanswered;
    }

    /** Returns the pushes whose retry is late, but may still arrive. */
    public synchronized List<RefusedPush> listedPushes() {
        return open.values().stream().filter(Open::isListed).map(Open::push).toList();
    }
}
