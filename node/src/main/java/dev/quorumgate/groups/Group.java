package dev.quorumgate.groups;

import dev.quorumgate.model.GroupingKey;
import dev.quorumgate.model.Hash64;
import dev.quorumgate.model.Utf16;
import java.util.List;

/**
 * One group: its times and the names of its families. {@link SharedFamily} has the families themselves, by name.
 *
 * @param since sequence number of the command that created the group
 * @param pushTimeNanos time of the last successful push in Unix nanoseconds; 0 for never
 * @param failure time and reason of the last failed push
 * @param sources the hosts that last replaced the group
 * @param familyNames sorted names of the families, without those of {@link TimeFamilies}
 * @param renewedNanos reading of the {@link ExpiryClock} at the last push, restore or expiry; 0 if expiry was off
 * @param isExpired whether the metrics have expired, and only the times are left
 */
public record Group(
        GroupingKey key,
        long since,
        long pushTimeNanos,
        Failure failure,
        RecentPushers sources,
        List<String> familyNames,
        long renewedNanos,
        boolean isExpired) {
    /**
     * The last refused push.
     *
     * @param timeNanos Unix nanoseconds; 0 for never
     * @param reason the text for the client, cut at {@link #REASON_LENGTH_MAX} characters
     * @param source address of the client
     */
    public record Failure(long timeNanos, String reason, String source) {
        public static final int REASON_LENGTH_MAX = 2000;

        public static final Failure NEVER = new Failure(0, "", "");

        public Failure {
            reason = Utf16.cut(reason, REASON_LENGTH_MAX);
        }
    }

    public Group {
        familyNames = List.copyOf(familyNames);
    }

    /** Returns whether the group has the result of a push. Otherwise it only records a failure or an expired push. */
    public boolean wasPushed() {
        return !isExpired && (pushTimeNanos != 0 || !familyNames.isEmpty());
    }

    /** Returns whether the last push succeeded; also true if there was no push. */
    public boolean isLastPushSuccessful() {
        return failure.timeNanos <= pushTimeNanos;
    }

    /** Returns the same group with another instance of an equal list of names. */
    Group withNames(List<String> equalNames) {
        return new Group(key, since, pushTimeNanos, failure, sources, equalNames, renewedNanos, isExpired);
    }

    Group with(Failure next) {
        return new Group(key, since, pushTimeNanos, next, sources, familyNames, renewedNanos, isExpired);
    }

    Group renewed(long nanos) {
        return new Group(key, since, pushTimeNanos, failure, sources, familyNames, nanos, isExpired);
    }

    Group expired(long nanos) {
        return new Group(key, since, pushTimeNanos, failure, sources, List.of(), nanos, true);
    }

    /**
     * Returns the part of this group in the state hash; its families have parts of their own. The reason of the failure is not
     * included, because a later version may have other texts, and neither are the sources, which an earlier version does not
     * store.
     */
    long hash() {
        long hash = Hash64.mix(Hash64.mix(key.hash64(), since), pushTimeNanos);
        hash = Hash64.mix(hash, failure.timeNanos);
        hash = Hash64.mix(hash, Hash64.of(failure.source));
        // Versions without expiry must get the same hash.
        return renewedNanos == 0 && !isExpired ? hash : Hash64.mix(Hash64.mix(hash, renewedNanos), isExpired ? 1 : 0);
    }
}
